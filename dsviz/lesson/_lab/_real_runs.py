"""Runs a lab's code as real processes. Where there are none, it shows the reference's recording."""

from __future__ import annotations

import gzip
import json
import os
import sys
from pathlib import Path
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError
from dsviz.grading._lab_data import deployment, locations
from dsviz.grading._lab_data.recording import labels_of
from dsviz.grading.lab import Case, Lab
from dsviz.grading.run import bounded
from dsviz.lesson import _frontend
from dsviz.sim.node import Node
from dsviz.trace import Trace
from dsviz.widgets.kit._check_result import CheckResult, Outcome
from dsviz.widgets.player import Player

FILE = "real-run.json.gz"
NO_PROCESSES = "Real processes need an installation of the course on Linux, macOS or WSL 2."
ROWS = ("Writes per second", "Median latency (ms)", "p99 latency (ms)", "Failover gap (ms)")


def has_processes() -> bool:
    """Return whether real processes can run here, which they cannot in a browser."""
    return os.name == "posix" and sys.platform != "emscripten"


def place(lab: Lab) -> Path:
    """Return the file that `make real-runs` writes."""
    return locations.folder_of(lab.slug) / "lab" / FILE


def recorded(lab: Lab, part: str) -> Any:
    """Return a part of the recording."""
    try:
        return json.loads(gzip.decompress(place(lab).read_bytes()))[part]
    except (FileNotFoundError, KeyError):
        raise DsvizError(NO_PROCESSES) from None


def verdicts_of(case: Case, trace: Trace) -> list[Verdict]:
    """Return all verdicts, or only the first that is not ok: later ones rely on the earlier."""
    passed = []
    for check in case.scenario.checks:
        if (verdict := check(trace)).ok:
            passed.append(verdict)
        elif verdict.check not in case.waived:
            return [verdict]
    return passed


def show_run(case: Case, time_scale: float | None) -> Player:
    """Run a situation, display its result, and return its player."""
    from dsviz import real

    scale = deployment.time_scale_for(case.scenario) if time_scale is None else time_scale
    trace = real.run(case.scenario, case.seed, time_scale=scale)
    verdicts = verdicts_of(case, trace)
    about = description(case, scale)
    if all(verdict.ok for verdict in verdicts):
        outcome = Outcome("passed", "Your code passed as real processes.", about)
    else:
        said = (f"{verdicts[0].sentence.rstrip('.')}.", _advice(case, scale))
        outcome = Outcome("failed", "A check failed in this run.", (*said, *about))
    return _show(outcome, trace, verdicts, f"Your code as real processes: {case.name}")


def show_recording(lab: Lab) -> Player:
    """Display a note about the recorded run, and return its player."""
    run = recorded(lab, "run")
    trace = Trace.from_jsonl(run["trace"])
    trace.views, trace._labels = run["views"], labels_of(lab)
    verdicts = [Verdict(title, "ok", sentence) for title, sentence in run["passed"]]
    title = "This is a recording of the reference solution, not your code."
    outcome = Outcome("unfinished", title, (NO_PROCESSES, *run["about"]))
    return _show(outcome, trace, verdicts, f"Recorded from real processes: {run['name']}")


def description(case: Case, scale: float) -> tuple[str, ...]:
    """Say how a situation was run."""
    said = (
        f"The situation “{case.name}” ran on {len(case.scenario.nodes)} processes, with TCP "
        f"connections and real files. Each millisecond in the player took {scale:g} ms."
    )
    emulated = "The power failure was emulated by killing the process and dropping unsynced writes."
    loses_power = any(fault.label == "power loss" for fault in case.scenario.faults)
    return (said, emulated) if loses_power else (said,)


def _advice(case: Case, scale: float) -> str:
    trace, rests = bounded(case.scenario, case.seed)
    if not (rests and all(verdict.ok for verdict in verdicts_of(case, trace))):
        return "It also fails in the simulator, so start with the lab's complete check."
    return (
        "The same situation passes in the simulator. Either the real timing has exposed a bug, or "
        f"this machine missed a deadline of the lab: try again with `time_scale={4 * scale:g}`."
    )


def _show(outcome: Outcome, trace: Trace, verdicts: list[Verdict], title: str) -> Player:
    _frontend.display(CheckResult(outcome))
    player = Player.of(trace, verdicts, title=title, at=verdicts[0].at)
    player._has_still = False
    return player


def comparison(nodes: dict[str, Node], name: str) -> str:
    """Measure a store and etcd, and return a table. `name` is the heading of the store's column."""
    from tqdm import tqdm

    from dsviz.engines import etcd
    from dsviz.engines._hub import hub_problem
    from dsviz.real import _comparison as measure
    from dsviz.texts import progress_stream

    scale, sync_ms = deployment.TIME_SCALE, measure.measured_sync_ms()
    note = (
        f"The simulator assumed {measure.LOOPBACK_MS:g} ms for a message, and the measured "
        f"{sync_ms:.2f} ms for a sync."
    )
    with tqdm(total=3, desc="Measuring", leave=False, file=progress_stream()) as progress:
        columns = {"Simulated": measure.in_simulator(nodes, scale, sync_ms)}
        progress.update()
        columns[name] = measure.on_processes(nodes, scale)
        progress.update()
        if problem := hub_problem("an etcd without TLS") or etcd.available():
            note += f"\netcd was left out, because {problem}."
        else:
            version, found = measure.on_etcd()
            columns[f"etcd {version}"] = found
    lines = [" " * 20 + "".join(f"{heading:>13}" for heading in columns)]
    for label, *values in zip(ROWS, *columns.values(), strict=True):
        digits = 1 if "latency" in label else 0
        lines.append(f"{label:<20}" + "".join(f"{value:>13,.{digits}f}" for value in values))
    return "\n".join([*lines, "", note])
