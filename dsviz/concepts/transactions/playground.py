"""The playground of lesson 22: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.transactions import demos
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)
_LOCK_WAIT_MS = 200  # less than settle_ms, so that every what-if is long enough to show it

CONTROLS: dict[str, Any] = {
    "level": ["read committed", "repeatable read", "serializable", "two-phase locking"],
    "workload": ["withdrawals", "bookings"],
    "sessions": (2, 6, 1, 2),
    "gap_ms": (0, 60, 5, 40),
    "retries": (0, 5, 1, 0),
}
ABOUT = dict(_TEXT["about"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `levels` has a database for each isolation level."""

    levels: Mapping[str, type[Node]]
    withdrawal: type[Node]
    booking: type[Node]

    def scenario(
        self, level: str, workload: str, sessions: int, gap_ms: float, retries: int
    ) -> Scenario:
        """Return the run to watch."""
        if workload == "withdrawals":
            rows, session = {"balance": 100}, self.withdrawal(amount=10, retries=retries)
        else:
            rows, session = {}, self.booking(retries=retries)
        return demos.crowd(self.levels[level](), rows, [session] * int(sessions), gap_ms)

    def numbers(
        self, level: str, workload: str, sessions: int, gap_ms: float, retries: int
    ) -> list[tuple[str, str]]:
        """Return the outcome of that run, without faults."""
        trace = self.scenario(level, workload, sessions, gap_ms, retries).run(1)
        rows = demos.final_rows(trace, {})
        result = rows.get("balance", 100) if workload == "withdrawals" else len(rows)
        return [
            ("commits", str(demos.commits(trace))),
            ("aborts", str(demos.aborts(trace))),
            ("balance" if workload == "withdrawals" else "bookings", str(result)),
        ]


def _anomaly(seen: Look) -> bool:
    return seen.status("serializable") == "violated"


def _all_six_commit(seen: Look) -> bool:
    contended = seen.settings["gap_ms"] == 0 and seen.settings["workload"] == "withdrawals"
    return contended and not seen.faults and not _anomaly(seen) and demos.commits(seen.trace) == 6


def _blocked_by_a_crash(seen: Look) -> bool:
    crashes = seen.trace.select("crash")
    # The database forgets its locks when it crashes, so look at each of its lives separately.
    ends = [event.time for event in crashes if event.node == "db"]
    lives = pairwise([0.0, *ends, seen.trace.duration])
    return any(_blocked_between(seen, since, until) for since, until in lives)


def _blocked_between(seen: Look, since: float, until: float) -> bool:
    crashes = seen.trace.select("crash", since=since, until=until)
    replies = {e.data.re: e.data.kind for e in seen.trace.select(("deliver", "drop", "flight"))}
    locks = ("read", "write") if seen.settings["level"] == "two-phase locking" else ("write",)
    holders: set[str | None] = set()
    waiters: set[str | None] = set()
    # Only statements that reach the database count, because a lost write waits for no lock.
    for event in seen.trace.select("deliver", node="db", since=since, until=until):
        kind, reply = event.data.kind, replies.get(event.data.id)
        if kind == "commit" or reply == "fail":
            holders.discard(event.peer)
        elif reply and kind in locks:
            holders.add(event.peer)
        elif not reply and kind == "write":
            end = min((one.time for one in crashes if one.node == event.peer), default=until)
            if end - event.time >= _LOCK_WAIT_MS:
                waiters.add(event.peer)
    return any(one.node in holders and waiters - {one.node} for one in crashes)


MISSIONS = (
    Mission(
        **_TEXT["missions"]["1"],
        done=lambda seen: (
            seen.settings["workload"] == "withdrawals"
            and seen.settings["gap_ms"] >= 40
            and _anomaly(seen)
        ),
    ),
    Mission(
        **_TEXT["missions"]["2"],
        done=lambda seen: seen.settings["level"] == "repeatable read" and _anomaly(seen),
    ),
    Mission(**_TEXT["missions"]["3"], done=_all_six_commit),
    Mission(**_TEXT["missions"]["4"], done=_blocked_by_a_crash),
)
