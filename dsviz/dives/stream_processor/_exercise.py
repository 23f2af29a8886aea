"""The goal of the exercise: a window counter with an allowed lateness."""

from __future__ import annotations

from dsviz.check._goals import require, run
from dsviz.dives.stream_processor import windows
from dsviz.sim.scenario import Scenario

#: A late payment's event time, the watermark when it arrives, and whether it is in time.
_LATE = (
    (0, 14, True),
    (9, 15, False),
    (2, 21, False),
    (13, 20, True),
    (19, 24, True),
    (19, 25, False),
)
_BOUND = 5  # the lesson's watermark trails the event times by this many seconds


def goal(counter: windows.BaseCounter) -> str:
    """A late payment is counted and emitted for five seconds, and not after that."""
    counts = _counts(windows.payments(counter), 0, "")
    require(counts == [5, 6], f"The first window is emitted with {counts}, instead of [5, 6].")
    for timestamp, watermark, in_time in _LATE:
        start = timestamp // windows.SIZE * windows.SIZE
        when = f"A payment for second {timestamp} arrives when the watermark is {watermark}."
        counts = _counts(_late(counter, [start + 1], watermark, timestamp), start, when)
        expected = [1, 2] if in_time else [1]
        require(counts == expected, f"{when} Its window is emitted with {counts}, not {expected}.")
    when = "A payment is 2 seconds late for a window that has had no other."
    counts = _counts(_late(counter, [], 12, 3), 0, when)
    require(counts == [1], f"{when} That window is emitted with {counts}, not [1].")
    return "A late payment updates its window for five seconds, and is not counted after that."


def _late(counter: windows.BaseCounter, early: list[int], watermark: int, late: int) -> Scenario:
    """Return a run with some payments in time, then this watermark, and then a late payment."""
    advance = (5, watermark + _BOUND)
    first = windows.Partition(payments=(*((1, time) for time in early), advance, (10, late)))
    return windows.payments(counter).with_nodes(s1=first, s2=windows.Partition(payments=(advance,)))


def _counts(scenario: Scenario, start: int, when: str) -> list[int]:
    return [count for window, count, _ in windows.results(run(scenario, when)) if window == start]
