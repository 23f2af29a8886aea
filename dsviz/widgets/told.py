"""What the player tells about its runs: tabs, the outcome table, where two futures part, why."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz._what_if import story
from dsviz._what_if.impact import Mark, Rank
from dsviz._what_if.words import ms
from dsviz.check.origin import origin
from dsviz.check.why import Why, why
from dsviz.draw import frames
from dsviz.trace import Trace, _names
from dsviz.widgets.differences import differences
from dsviz.widgets.futures import Faults, Future, State, called, changed


def tabs(script: Faults, state: State, _cast: Any = None) -> list[dict[str, Any]]:
    """Return the futures by name, and what was changed of the script."""
    if not state.futures:
        return []
    changes = ["", *(f" · {changed(script, faults, _cast)}" for faults in state.futures)]
    return [
        {
            "name": called(number) + change, "number": number,
            "shown": number == state.shown, "beside": number == state.beside,
        }
        for number, change in enumerate(changes)
    ]  # fmt: skip


def compared(first: Future, second: Future | None, names: Sequence[str]) -> dict[str, Any]:
    """Return the outcome of a run, or of two with what differs and where they part."""
    base = first.trace
    if second and second._what_if and first._what_if and not first._what_if.is_changed:
        base = second._what_if.baseline  # a what-if that has settled is longer than the original
    before = frames.measures(base, first.verdicts)
    if second is None:
        rows = [row | {"b": ""} for row in frames.compare(before, before)]
        return {"outcome": rows, "parting": None, "differences": []}
    parted = frames.first_divergence(base, second.trace)
    after = frames.measures(second.trace, second.verdicts)
    return {
        "outcome": frames.compare(before, after),
        "parting": parted and _parting(parted, base, second.trace),
        "differences": differences(base, second.trace, (names[0], names[1])),
        "compared_until": base.duration if base.duration != first.trace.duration else None,
    }


def answered(future: Future) -> dict[str, Any] | None:
    """Return what the users experienced in a what-if, as the page shows it."""
    answer, run = future._answer, future._what_if
    if answer is None or run is None:
        return None
    restarts = vars(future).get("_restarts")  # None until they have been tried
    lead = answer.changes[0]
    return {
        "shown": [
            {
                "text": one.text,
                "mark": str(one.mark or ""),
                "kind": one.mark and one.mark.name.lower(),
            }
            for one in answer.shown
        ],
        "check": lead.check,
        "failed": lead.mark in (Mark.FAILS, Mark.STILL_FAILS),
        "worse": lead.rank < Rank.AVOIDED,
        "down": answer.down,
        "details": answer.details,
        "untried": restarts is None and bool(answer.restartable),
        "restart": f"{answer.restart_label} at {ms(restarts[0].at)}" if restarts else "",
        "restart_at": restarts[0].at if restarts else None,
    }


def _parting(parted: Any, a: Trace, b: Trace) -> dict[str, Any]:
    """Return where two futures part, and what happens there in each.

    Where each has a fault that the other has not, those are what differs: the events only say that
    a node stops, whether its process was killed or its power failed.
    """
    own = [next((f for f in x.faults if f not in y.faults), None) for x, y in ((a, b), (b, a))]
    own = [fault and _names.in_fault(b._cast, fault, article=True) for fault in own]
    said = [parted.before, parted.after]
    if all(own):
        said = [str(fault) for fault in own]
    else:
        said = [
            str(fault) if fault and text and text.endswith(" stops") and fault.label != "crash"
            else text for fault, text in zip(own, said, strict=True)
        ]  # fmt: skip
    said = [text and _names.in_label(b._cast, text) for text in said]
    return {"t": parted.time, "a": said[0], "b": said[1]}


NOT_COMPARED: dict[str, Any] = {"outcome": [], "parting": None, "differences": []}


def explained(found: Why, future: Future) -> dict[str, Any]:
    """Return an explanation as the page shows it; events by their places in the columns."""
    cast, trace = future.trace._cast, _names.in_trace(future.trace)
    named = why(trace, found.operation.id) if cast else found

    def words(event: Any) -> str:
        return _names.capitalized(cast, frames.event_words(event))

    steps = [{"t": frames.tidy(event.time), "text": words(event)} for event in named.steps]
    return {
        "origin": _names.capitalized(cast, origin(trace, named)),
        "summary": _names.capitalized(cast, named.summary),
        "violation": _violation_of(found.operation.id, future),
        "steps": steps,
        "missing": [words(event) for event in named.missing],
        "rows": future.rows_of(found.steps),
        "missing_rows": future.rows_of(found.missing),
        "operation": found.operation.id,
    }


def _violation_of(operation: int, future: Future) -> str:
    """Return the violation that an operation is part of, and its cause. It may have succeeded."""
    row = future.columns["ops"]["id"].index(operation)
    for number, lamp in enumerate(future.lamps):
        if lamp["status"] == "violated" and row in (*lamp["ops"], *lamp["marks"]["ops"]):
            run = future._what_if
            cause = story.blame(run, number, lamp["marks"]["since"])[1] if run else ""
            return f"{lamp['sentence']} {cause}".strip()
    return ""
