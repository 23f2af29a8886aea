"""The check that every run has: an exception in a handler is a failure."""

from __future__ import annotations

import re
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.trace import Trace, _exception_text, _exceptions

NAME = "no errors"
_DELIBERATE = re.compile(r"line \d+: (raise\b|None$|$)")  # code without a file shows no line


def no_exceptions(trace: Trace) -> Verdict:
    """Judge: no handler raised an exception, except to stop because of its disk.

    A node that has crashed passes most other checks.
    """
    row = first_bug(trace)
    if row is None:
        return Verdict(NAME, "ok", "No handler raised an exception.")
    sentence = f"A handler raised an exception, so {_exception_text(row).rstrip('.')}."
    return Verdict(NAME, "violated", sentence, row[0], (row[1],))


def first_bug(trace: Trace) -> tuple[Any, ...] | None:
    """Return the row of the first crash by an exception that a disk fault does not explain."""
    return next((row for row in _exceptions(trace) if not _is_about_its_disk(trace, row)), None)


def place_of_bug(trace: Trace) -> tuple[str, ...]:
    """Return the line and the type of that exception, which tell one bug from another."""
    row = first_bug(trace)
    if row is None:
        return ()
    *frames, error = row[5].splitlines()
    return *frames[-1:], error.partition(":")[0]


def _is_about_its_disk(trace: Trace, crash: tuple[Any, ...]) -> bool:
    time, _, _, node, _, text, _, _ = crash
    *frames, error = text.splitlines()
    if error.startswith("DiskError:"):
        return True
    is_deliberate = bool(frames and _DELIBERATE.search(frames[-1]))
    faults = (event.data for event in trace.select("fault", until=time))
    return is_deliberate and any(_damages_a_disk(one) and node in one.nodes for one in faults)


def _damages_a_disk(fault: Any) -> bool:
    return type(fault).__name__ in ("BitRot", "DiskFailure") or getattr(fault, "torn", False)
