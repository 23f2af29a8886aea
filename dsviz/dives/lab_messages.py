"""The messages of a run in the order in which things happened, for the labs' invariants."""

from __future__ import annotations

from operator import attrgetter
from typing import NamedTuple

from dsviz.trace import Message, Trace, per_trace


class Step(NamedTuple):
    """A message was sent, or else delivered. `cause` is the event whose handler sent it."""

    sent: bool
    time: float
    cause: int
    msg: Message


def steps(trace: Trace, *kinds: str) -> list[Step]:
    """Return the sending and the delivery of each message of these kinds, in order."""
    return [step for step in _all_steps(trace) if step.msg.kind in kinds]


@per_trace
def _all_steps(trace: Trace) -> list[Step]:
    found, new = [], tuple.__new__  # skips Step's Python constructor
    for time, _, what, _, _, data, info, cause in trace.rows:
        if what in ("deliver", "drop", "flight"):
            found.append(new(Step, (True, info[0] if what == "drop" else info, cause, data)))
            if what == "deliver":
                found.append(new(Step, (False, time, cause, data)))
    return sorted(found, key=attrgetter("time", "sent", "msg.id"))
