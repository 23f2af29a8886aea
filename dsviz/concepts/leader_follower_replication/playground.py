"""The playground of lesson 08: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.leader_follower_replication import demos
from dsviz.content._wording import playground_text
from dsviz.sim.faults import Fault, Partition, Restart
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_TEXT = playground_text(__file__)
_BLOCKED_MS = 300  # longer than any write takes without faults, and over before the shortest run is

CONTROLS: dict[str, Any] = {
    "waits_for": (0, 2, 1, 1),
    "promise": ["flushed", "written"],
    "fetch_ms": (20, 150, 10, 50),
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `synchronous` has one for each acknowledgment level."""

    asynchronous: type[Node]
    synchronous: Mapping[str, type[Node]]

    def scenario(self, waits_for: int, promise: str, fetch_ms: float) -> Scenario:
        """Return eight writes to watch."""
        return demos._steady(self._replica(waits_for, promise, fetch_ms))

    def numbers(self, waits_for: int, promise: str, fetch_ms: float) -> list[tuple[str, str]]:
        """Return measurements of a busy leader that crashes just before a fetch from f1."""
        at = (300 // fetch_ms + 1) * fetch_ms + 14
        trace = demos.busy_crash(self._replica(waits_for, promise, fetch_ms), at=at).run(1)
        return [
            (
                "acknowledged writes that server B lacks after the crash",
                str(len(demos.lost(trace))),
            ),
            ("average write latency", demos.write_latency(trace)),
        ]

    def _replica(self, waits_for: int, promise: str, fetch_ms: float) -> Node:
        if not waits_for:
            return self.asynchronous(fetch_ms=fetch_ms)
        return self.synchronous[promise](waits_for=waits_for, fetch_ms=fetch_ms)


def one_fault(seen: Look) -> bool:
    """Nobody is waited for, and one fault takes a write."""
    return seen.settings["waits_for"] == 0 and len(seen.faults) == 1 and _lost(seen)


def all_stop(seen: Look) -> bool:
    """The leader waits for both followers, and one fault blocks all writes for `_BLOCKED_MS`."""
    trace, faults = seen.trace, [one for one in seen.faults if not isinstance(one, Restart)]
    away = len(faults) == 1 and _hits_a_follower(faults[0], trace.nodes)
    return seen.settings["waits_for"] == 2 and away and _longest_stall(trace) >= _BLOCKED_MS


def _hits_a_follower(fault: Fault, nodes: Iterable[str]) -> bool:
    followers = set(demos.FOLLOWERS)
    if isinstance(fault, Partition):
        return set(fault.a) <= followers or (set(fault.b) or set(nodes) - set(fault.a)) <= followers
    return not followers.isdisjoint(fault.nodes)


def _longest_stall(trace: Trace) -> float:
    """Return the longest gap between acknowledgments that ends with a write still waiting."""
    writes = trace.history()
    times = [writes[0].call_ms or 0.0, *(op.return_ms or trace.duration for op in writes)]
    return max(end - start for start, end in pairwise(sorted(times)))


def the_wrong_one(seen: Look) -> bool:
    """One follower had it on disk, and the other took over."""
    now = seen.settings
    return now["waits_for"] == 1 and now["promise"] == "flushed" and _lost(seen)


def _lost(seen: Look) -> bool:
    return seen.status("acked writes survive") == "violated"


def _lost_from_the_cache(seen: Look) -> bool:
    now, lsns = seen.settings, [lsn for _, lsn in seen.trace.shown("f1", "lsn")]
    had_it = any(op.result <= max(lsns, default=0) for op in demos.lost(seen.trace))
    return now["promise"] == "written" and now["waits_for"] > 0 and had_it and _lost(seen)


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=one_fault),
    Mission(**_TEXT["missions"]["2"], done=_lost_from_the_cache),
    Mission(**_TEXT["missions"]["3"], done=all_stop),
    Mission(**_TEXT["missions"]["4"], done=the_wrong_one),
)
