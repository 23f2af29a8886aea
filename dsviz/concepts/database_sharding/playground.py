"""The playground of lesson 20: its controls, its numbers and its missions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.mission import Look, Mission
from dsviz.concepts.database_sharding import demos
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

_CAPACITY = "usable capacity, in shards"
_FROZEN_MS = 500  # as in the text of mission 3; twice the time between two polls of the map

CONTROLS: dict[str, Any] = {
    "fence": [False, True],
    "map_ms": (0, 600, 50, 200),
    "mover": ["asks the map", "remembers"],
    "shards": [4, 16, 64],
    "vnodes": [1, 4, 16, 100],
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])
LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes. `designs` has a shard and a rebalancer, fenced or not."""

    ring: type
    designs: Mapping[bool, tuple[type[Node], type[Node]]]
    forgetful: type[Node]

    def scenario(self, fence: bool, map_ms: float, mover: str) -> Scenario:
        """Return a move to watch."""
        shard, rebalancer = self.designs[fence]
        shard = type(shard.__name__, (shard,), {"shows": ("frozen",)})  # for the missions
        if mover == "remembers":
            rebalancer = type(self.forgetful.__name__, (self.forgetful, rebalancer), {})
        return demos._open_move(shard, rebalancer, map_ms)

    def numbers(
        self, fence: bool, map_ms: float, mover: str, shards: int, vnodes: int
    ) -> list[tuple[str, str]]:
        """Return measurements of the move without faults, and of the ring."""
        trace = self.scenario(fence, map_ms, mover).run(0)
        largest, moved = demos.measure_ring(self.ring, shards, vnodes)
        return [
            ("writes lost without faults", str(demos.lost_writes(trace))),
            (_CAPACITY, f"{1 / largest:.1f} of {shards}"),
            ("keys moved by adding a shard", f"{moved:.1%}"),
        ]


def no_fence_no_loss(seen: Look) -> bool:
    """Nobody is fenced off, the move is done, and nothing is lost."""
    reads = seen.trace.select("deliver", node="s2", kind="get")
    intact = bool(reads) and seen.status("acked writes survive") == "ok"
    return not seen.settings["fence"] and _moved(seen) and intact


def lucky_no_more(seen: Look) -> bool:
    """All hear of the new map at once, but for one fault."""
    now = seen.settings
    return not now["fence"] and now["map_ms"] == 0 and len(seen.faults) == 1 and _lost(seen)


def frozen_for_ever(seen: Look) -> bool:
    """The bucket is frozen, and nobody remembers why."""
    trace = seen.trace
    since = max(last_fault(trace), trace.shown("s1", "frozen")[-1][0])
    return _frozen(seen) and trace.duration - since >= _FROZEN_MS and not trace.select("corrupt")


def died_and_done(seen: Look) -> bool:
    """The mover died on the way, and the bucket has arrived all the same."""
    copies, assigns = _sent(seen, "copy"), _sent(seen, "assign")
    if not (seen.settings["fence"] and copies and assigns and _moved(seen)):
        return False
    crashes = seen.trace.select("crash", node="mv")
    return any(min(copies) < crash.time <= min(assigns) for crash in crashes)


def _sent(seen: Look, kind: str) -> list[float]:
    """Return when the messages of this kind were sent, whether or not they arrived."""
    events = seen.trace.select(("deliver", "drop", "flight"), kind=kind)
    return [event.sent_at for event in events if event.sent_at is not None]


def _lost(seen: Look) -> bool:
    return seen.status("acked writes survive") == "violated"


def _moved(seen: Look) -> bool:
    return seen.trace.shown("map", "owner")[-1][1] == "s2"


def _frozen(seen: Look) -> bool:
    return seen.trace.shown("s1", "frozen")[-1][1] is True


def _half_is_usable(seen: Look) -> bool:
    return float(seen.numbers[_CAPACITY].split()[0]) >= 32


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=no_fence_no_loss),
    Mission(**_TEXT["missions"]["2"], done=lucky_no_more),
    Mission(**_TEXT["missions"]["3"], done=frozen_for_ever),
    Mission(**_TEXT["missions"]["4"], done=died_and_done),
    Mission(**_TEXT["missions"]["5"], done=_half_is_usable),
)
