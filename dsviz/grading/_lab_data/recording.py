"""The reference solution's opening run and costs, recorded so that a lab needs no solution."""

from __future__ import annotations

import json
from collections.abc import Collection
from pathlib import Path
from statistics import median

from dsviz.content._cast import labels_in
from dsviz.errors import DsvizError
from dsviz.grading._lab_data import designs, locations
from dsviz.grading._lab_data.guide import Benchmark, Guide
from dsviz.grading.kit import packed
from dsviz.grading.lab import Classes, Lab
from dsviz.grading.run import bounded
from dsviz.grading.source import compiled, executed
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace, plain

SENT = ("deliver", "drop", "flight")
SEED = 1


def guide_of(lab: Lab) -> Guide:
    """Return a lab's guide. That of a declared lab has no steps, and nothing to show."""
    return lab._guide or Guide((), (*lab.classes,), None, Benchmark(_no_benchmark, ""))


def _no_benchmark(classes: Classes) -> Scenario:
    raise DsvizError("this lab has no benchmark; use check() and lab.search()")


def place(lab: Lab) -> Path:
    """Return the file that `make labs` writes."""
    return locations.folder_of(lab.slug) / "lab" / "recording.json"


def labels_of(lab: Lab) -> dict[str, dict[str, str]]:
    """Return what the players should know about a lab's data views."""
    return {} if lab.is_declared else labels_in(place(lab).parent)


def costs(lab: Lab, scenario: Scenario, seed: int = SEED) -> dict[str, str]:
    """Return what the learner's nodes spend on each operation in a run, by the row's label."""
    own = [name for name, node in scenario.nodes.items() if type(node).__name__ in lab.classes]
    return _costs(bounded(scenario, seed)[0], own, guide_of(lab).benchmark)


def _costs(trace: Trace, own: Collection[str], benchmark: Benchmark) -> dict[str, str]:
    if benchmark.latencies:
        done = benchmark.latencies(trace)
    else:
        ops = (op for op in trace.history() if op.f == benchmark.operation and op.status == "ok")
        done = [(op.return_ms or 0.0) - (op.call_ms or 0.0) for op in ops]
    messages = {row.data.id for row in trace if row.what in SENT and row.data.src in own}
    syncs = sum(row.what == "synced" and row.node in own for row in trace)
    noun = benchmark.noun or benchmark.operation
    labels = (f"Messages sent per {noun}", f"Disk syncs per {noun}", f"Median {noun} latency")
    if not done:
        tried = benchmark.latencies or trace.history()
        return dict.fromkeys(labels, "none succeeded" if tried else "no clients")
    latency = median(done)
    values = (f"{len(messages) / len(done):.1f}", f"{syncs / len(done):.1f}", f"{latency:,.0f} ms")
    return dict(zip(labels, values, strict=True))


def recording(lab: Lab) -> str:
    """Run the packed reference solution, and return the text of the file."""
    guide = guide_of(lab)
    if guide.demo is None:
        return designs.recording(lab, guide.workloads)
    classes: Classes = executed(compiled(packed.read(packed.place(lab.slug))))
    trace = guide.demo.scenario(classes).run(guide.demo.seed, views=True)
    parts = {
        "costs": costs(lab, guide.benchmark.scenario(classes)),
        "views": plain(trace.views),
        "trace": trace.to_jsonl(),
    }
    return json.dumps(parts, separators=(",", ":")) + "\n"


def recorded(lab: Lab) -> tuple[Trace, dict[str, str]]:
    """Return the opening run and the reference's costs."""
    try:
        parts = json.loads(place(lab).read_text(encoding="utf-8"))
    except FileNotFoundError:
        raise DsvizError(f"lab {lab.slug} has not been recorded yet; run `make labs`") from None
    trace = Trace.from_jsonl(parts["trace"])
    trace.views, trace._labels = parts["views"], labels_of(lab)
    return trace, parts["costs"]
