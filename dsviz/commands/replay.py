"""A run that was found, as data: stored in a file, sent to somebody, made again and played.

``python -m dsviz hunt SYSTEM --json`` writes what `stored` returns; `recalled` makes the scenario
of it again, ``python -m dsviz replay FILE`` tells it.
"""

from __future__ import annotations

import copy
import dataclasses
import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from dsviz._files import check_output
from dsviz.check.random_search.found import Found
from dsviz.concepts._targets import Target, variants_of
from dsviz.errors import DsvizError
from dsviz.sim.faults import fault_from_dict
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario
from dsviz.texts import read_text
from dsviz.trace import Trace, _names

__all__ = ["recalled", "replay", "stored"]

VERSION = 2


def stored(target: Target, found: Found) -> dict[str, Any]:
    """Return what is needed to make the run again, as JSON can write it.

    The cluster is named, not copied: a system, a variant and the seed that its scenario was made
    for. Then come the seed of the run, its faults and the operations that are left.
    """
    return {
        "version": VERSION,
        "system": target.system,
        "variant": target.variant,
        "made_for": found.first_seed,
        "seed": found.seed,
        "duration": found.scenario.duration,
        "faults": [fault.to_dict() for fault in found.faults],
        "operations": {
            name: [dataclasses.asdict(op) for op in node.operations]
            for name, node in found.scenario.nodes.items()
            if isinstance(node, Client)
        },
    }


def recalled(data: dict[str, Any]) -> tuple[Scenario, int]:
    """Return (scenario, seed) of a run that `stored` wrote: ``Player(scenario, seed=seed)``.

    Raises DsvizError for what is no such run, and for a system or variant that does not exist.
    """
    with _reading():
        if (target := _model_of(data)) is None:
            raise DsvizError(_why_not_run(data))
        made = target.make(data["made_for"])
        nodes: dict[str, Any] = dict(made.nodes)
        for name, operations in data["operations"].items():
            nodes[name] = copy.copy(nodes[name])
            nodes[name].__dict__["operations"] = tuple(Op(**_frozen(op)) for op in operations)
        faults = tuple(map(fault_from_dict, data["faults"]))
        scenario = dataclasses.replace(made, nodes=nodes, faults=faults, duration=data["duration"])
        return scenario, int(data["seed"])


@contextmanager
def _reading() -> Iterator[None]:
    try:
        yield
    except (KeyError, TypeError, ValueError, AttributeError, RecursionError) as error:
        raise DsvizError(
            f"this is not a run saved by `hunt --json` ({type(error).__name__}: {error})"
        ) from None


def _model_of(data: dict[str, Any]) -> Target | None:
    """Return the model that a run was found on, or None if this release does not have it."""
    version = data.get("version", 1)
    if version not in (1, VERSION):
        raise DsvizError(f"this run has format version {version!r}; upgrade dsviz to open it")
    if not data["system"]:
        raise ValueError("it names no system")
    target = variants_of(data["system"]).get(data["variant"])
    # Version 1 ran other models, some of them under the same names.
    return target if version == VERSION else None


def _why_not_run(data: dict[str, Any]) -> str:
    return (
        f"this run is not replayed, because its model ({data['system']}, {data['variant']}) is no "
        "longer part of dsviz; commit 75bfdb57 can replay it"
    )


def _contents(data: dict[str, Any]) -> str:
    """Return everything that a stored run holds, without running it."""
    lines = [
        f"{data['system']}, {data['variant']}: seed {data['seed']}, "
        f"made for seed {data['made_for']}, {data['duration']:,g} ms",
        "Faults:" if data["faults"] else "No faults.",
        *(f"  {fault_from_dict(fault)}" for fault in data["faults"]),
    ]
    for client, operations in data["operations"].items():
        lines.append(f"Operations of {client}:" if operations else f"No operations of {client}.")
        lines += (f"  {Op(**_frozen(op))!r}" for op in operations)
    if data["sentence"]:
        lines.append(f"The check “{data['check']}” failed. {data['sentence']}")
    return "\n".join(lines)


def replay(path: Path, save: Path | None = None) -> int:
    """Print a stored run: its transcript, then what its checks say. Returns 1 when one fails.

    With `save`, the first run is also written there, as `dsviz.draw.export.save` does it. Reads
    what ``hunt --json`` wrote, or the JSON lines of any trace. Raises DsvizError for a file that
    is neither, or that cannot be read, and after printing a run whose model is gone.
    """
    if save is not None:
        from dsviz.draw.export import _check_name

        _check_name(save)
        check_output(save)
    text = read_text(path)
    if text.lstrip().startswith('{"dsviz"'):
        trace = Trace.from_jsonl(text)
        print(trace.transcript(), end="")
        _save(trace, [], save)
        return 0
    failed, reasons = False, []
    for data in _runs(path, text):
        with _reading():
            if _model_of(data) is None:
                print(_contents(data))
                reasons.append(_why_not_run(data))
                continue
        scenario, seed = recalled(data)
        trace = scenario.run(seed, views=bool(scenario._cast))
        print(_names.in_trace(trace).transcript())
        verdicts = scenario.judge(trace)
        _save(trace, verdicts, save)
        save = None
        for verdict in verdicts:
            failed = failed or verdict.status == "violated"
            print(
                dataclasses.replace(
                    verdict, sentence=_names.in_prose(trace._cast, verdict.sentence)
                )
            )
    if reasons:
        raise DsvizError("\n".join(reasons))
    return int(failed)


def _save(trace: Trace, verdicts: list[Any], path: Path | None) -> None:
    if path is not None:
        from dsviz.draw.export import _save_output

        _save_output(trace, path, verdicts)
        print(f"saved {path}")


def _runs(path: Path, text: str) -> list[dict[str, Any]]:
    try:
        read = json.loads(text)
    except RecursionError:
        raise DsvizError(f"{path} is nested too deeply to be a saved run") from None
    except ValueError as error:
        raise DsvizError(
            f"{path} is not valid JSON ({error}); pass a file written by `hunt --json`"
        ) from None
    items = read if isinstance(read, list) else [read]
    runs = [
        {"check": item.get("check"), "sentence": item.get("sentence"), **run}
        for item in items
        if isinstance(item, dict) and isinstance(run := item.get("run", item), dict)
        if "operations" in run
    ]
    if not runs:
        raise DsvizError(
            f"{path} contains no run: either the hunt found nothing, or `hunt --json` did not "
            "write this file"
        )
    return runs


def _frozen(op: dict[str, Any]) -> dict[str, Any]:
    """JSON has no tuples; the value of a cas is one."""
    value = op.get("value")
    return {**op, "value": tuple(value) if isinstance(value, list) else value}
