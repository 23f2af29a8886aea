"""The goal of the exercise: a window counter with an allowed lateness."""

from __future__ import annotations

from dsviz.check._goals import extra_test, require, run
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
    should = "The late payment should raise the first window's count from 5 to 6"
    _require_counts(windows.payments(counter), 0, [5, 6], should)
    for timestamp, watermark, in_time in _LATE:
        start = timestamp // windows.SIZE * windows.SIZE
        scenario = _late(counter, [start + 1], watermark, timestamp)
        with extra_test(f"a payment from second {timestamp} arrives at watermark {watermark}"):
            if in_time:
                should = "It should raise its window's count from 1 to 2"
                _require_counts(scenario, start, [1, 2], should)
            else:
                _require_counts(scenario, start, [1], "It should be dropped")
    with extra_test("a window's only payment arrives when the watermark is 2 seconds past its end"):
        _require_counts(_late(counter, [], 12, 3), 0, [1], "It should be counted once")
    return "A late payment updates its window for five seconds, and is not counted after that."


def _late(counter: windows.BaseCounter, early: list[int], watermark: int, late: int) -> Scenario:
    """Return a run with some payments in time, then this watermark, and then a late payment."""
    advance = (5, watermark + _BOUND)
    first = windows.Partition(payments=(*((1, time) for time in early), advance, (10, late)))
    return windows.payments(counter).with_nodes(s1=first, s2=windows.Partition(payments=(advance,)))


def _require_counts(scenario: Scenario, start: int, expected: list[int], should: str) -> None:
    counts = [count for window, count, _ in windows.results(run(scenario)) if window == start]
    require(counts, f"{should}, but the window is never emitted.")
    emitted = ", and then ".join(map(str, counts))
    only = "only " if len(counts) == 1 else ""
    reason = f"{should}, but the window is emitted {only}with a count of {emitted}."
    require(counts == expected, reason)
