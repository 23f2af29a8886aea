"""The check that every run has: an exception in a handler is a failure."""

from __future__ import annotations

import re
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.trace import Event, Trace, _exception_text, _exceptions

NAME = "no errors"
_DELIBERATE = re.compile(r"line \d+: (raise\b|None$|$)")  # code without a file shows no line


def no_exceptions(trace: Trace) -> Verdict:
    """Judge: no handler raised an exception, except to stop because of its disk.

    A node that has crashed passes most other checks.
    """
    crash = first_bug(trace)
    if crash is None:
        return Verdict(NAME, "ok", "No handler raised an exception.")
    sentence = f"A handler raised an exception, so {_exception_text(crash).rstrip('.')}."
    return Verdict(NAME, "violated", sentence, crash.time, (crash.seq,))


def first_bug(trace: Trace) -> Event | None:
    """Return the first crash by an exception that a disk fault does not explain."""
    return next((one for one in _exceptions(trace) if not _is_about_its_disk(trace, one)), None)


def place_of_bug(trace: Trace) -> tuple[str, ...]:
    """Return the line and the type of that exception, which tell one bug from another."""
    crash = first_bug(trace)
    if crash is None:
        return ()
    *frames, error = crash.data.splitlines()
    return *frames[-1:], error.partition(":")[0]


def _is_about_its_disk(trace: Trace, crash: Event) -> bool:
    *frames, error = crash.data.splitlines()
    if error.startswith("DiskError:"):
        return True
    is_deliberate = bool(frames and _DELIBERATE.search(frames[-1]))
    faults = (event.data for event in trace.select("fault", until=crash.time))
    return is_deliberate and any(_damages_a_disk(one) and crash.node in one.nodes for one in faults)


def _damages_a_disk(fault: Any) -> bool:
    return type(fault).__name__ in ("BitRot", "DiskFailure") or getattr(fault, "torn", False)
