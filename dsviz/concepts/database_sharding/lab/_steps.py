"""The check of each step of lab 20. Its first situation is the fault that motivates the step."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from dsviz.check.verdict import Verdict
from dsviz.concepts.database_sharding.lab._cluster import SOON, Map, Router, asked
from dsviz.concepts.database_sharding.lab._properties import JUDGED, arrives
from dsviz.concepts.database_sharding.lab._situations import (
    EARLY_REPORT,
    GOES_ON,
    HANDS_OVER,
    LOST_ACK,
    MORE_SHARDS,
    OVERTAKEN,
    RUNS,
    STRAGGLERS,
)
from dsviz.content._wording import feedback_text
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import (
    Setting,
    Situation,
    promises,
    step,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Cut, Delay, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

_TEXT = feedback_text(__file__)


class RepeatingMap(Map):
    """A map that announces each request twice, so that two copies are under way at once."""

    def on_move(self, msg: Message) -> None:
        super().on_move(msg)
        self.set_timer("repeat", 6)

    def on_timer_repeat(self) -> None:
        self.send("mv", "order")


class Copier(Node):
    """A rebalancer that only asks for copies."""

    __label__ = "rebalancer"

    def on_start(self) -> None:
        self.set_timer("copy", 12)

    def on_timer_copy(self) -> None:
        self.send("s1", "copy", to="s2")
        self.set_timer("copy", 12)

    def on_copied(self, msg: Message) -> None:
        pass


def one_router(
    writes: Sequence[float],
    moves: Sequence[float],
    read: float,
    classes: Classes,
    seed: int,
    over: float,
) -> Scenario:
    """Return a run with writes, moves and one read at these times, small enough to follow."""
    work = [Op("write", "bucket", f"w{n}", "r1", at) for n, at in enumerate(writes, 1)]
    work += [
        Op("move", "bucket", to, "map", at) for to, at in zip(("s2", "s1"), moves, strict=False)
    ]
    work = sorted([*work, Op("read", "bucket", to="r1", at=read)], key=lambda op: op.at or 0)
    nodes = {
        "app": OpenLoop(operations=tuple(work), timeout=400.0),
        "r1": Router(),
        "s1": classes["Shard"](),
    }
    if moves:
        nodes |= {
            "s2": classes["Shard"](),
            "map": Map(routers=("r1",)),
            "mv": classes["Rebalancer"](),
        }
    return Scenario("one router", nodes, read + 40, Network(2.0))


def _copying(classes: Classes, seed: int, over: float) -> Scenario:
    made = one_router((2, 8, 20, 32), (), 45, classes, seed, over)
    return replace(made, nodes={**made.nodes, "s2": classes["Shard"](), "mv": Copier()})


def _two_copies(classes: Classes, seed: int, over: float) -> Scenario:
    made = one_router((2, 25), (12,), 100, classes, seed, over)
    return replace(made, nodes={**made.nodes, "map": RepeatingMap(routers=("r1",))})


def all_are_answered(trace: Trace) -> Verdict:
    """Check that every request of a small run has been answered by its end."""
    name, label = "goes on", "every request is answered"
    for op in trace.history():
        if op.status != "ok":
            said = f"the {op.f} that began at {op.call_ms:,.0f} ms was never answered"
            return promises.broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every request was answered.", label=label)


@eventual
@relies_on("faults", "operations")
def copy_is_complete(trace: Trace) -> Verdict:
    """Check that s2 acknowledges what it has, and ends with as many entries as s1."""
    name, label = "acked records survive", "the copy is complete"
    original, copy = (trace.shown(shard, "entries")[-1][1] for shard in ("s1", "s2"))
    counts = [getattr(event.data, "count", None) for event in trace.select("deliver", kind="ack")]
    if copy != original:
        said = f"s1 has {original} entries at the end, but s2 has {copy}"
    elif counts[-1:] != [copy]:
        said = f"s2 has {copy} entries at the end, but has not acknowledged that count"
    else:
        return Verdict(name, "ok", "The copy caught up.", label=label)
    return Verdict(name, "violated", said, trace.duration, label=label)


@relies_on("move")
def moves_as_requested(trace: Trace) -> Verdict:
    """Check that the map of a small run changes once for each request, and no more."""
    name, label = "the bucket arrives", "the bucket moves as requested"
    requests = sum(op.f == "move" for op in trace.history())
    changes = [(at, who) for at, who in trace.shown("map", "owner") if at > 0]
    if len(changes) > requests:
        at, who = changes[requests]
        said = f"the bucket moved to {who} at {at:,.0f} ms, although nobody had requested that"
        return Verdict(name, "violated", said, at, label=label)
    if len(changes) < requests:
        said = f"the move had not finished by {trace.duration:,.0f} ms"
        return Verdict(name, "violated", said, trace.duration, label=label)
    return Verdict(name, "ok", "Every requested move finished.", label=label)


def _small(writes: Sequence[float], moves: Sequence[float], read: float) -> Setting:
    moved = (moves_as_requested,) if moves else ()
    safe = (one for one in JUDGED if one is not arrives)
    build = partial(one_router, writes, moves, read)
    return replace(
        RUNS, cluster=build, promises=(*safe, *moved, all_are_answered), begin=0, spread=1
    )


def _shard(name: str) -> dict[str, str]:
    return {"Shard": name}


def _rebalancer(name: str) -> dict[str, str]:
    return {"Shard": "Shard", "Rebalancer": name}


ONE_SHARD = _small((2, 14), (), 55)
COPYING = replace(ONE_SHARD, cluster=_copying, promises=(*JUDGED, copy_is_complete))
QUIET_MOVE = _small((2, 60), (12,), 80)
BUSY_MOVE = _small((2, 20, 35), (12,), 80)
THERE_AND_BACK = _small((2, 150), (12, 60), 165)
SLOW_MOVE = _small((2, 30), (12,), 130)

NO_FAULTS = Situation(*_TEXT.situation("no-faults"))
LOST_REPLY = replace(
    HANDS_OVER[-1], name=_TEXT.name("lost-reply"), faults=lambda at: [Cut("s1", "r1", 0, 10)]
)
POWER_FAILS = Situation(
    *_TEXT.situation("power-fails"), lambda at: [PowerLoss("s1", 30), Restart("s1", 35)]
)
COPY_LOSES_POWER = replace(POWER_FAILS, faults=lambda at: [PowerLoss("s2", 56), Restart("s2", 58)])
OVERLAP = Situation(*_TEXT.situation("overlap"), lambda at: [Delay(30, "s1", "s2", 12, 4)])
PARTLY_NEW = replace(
    LOST_ACK,
    faults=lambda at: [Cut("s1", "mv", 0, 110), Cut("s2", "s1", 45, 40), Cut("s1", "s2", 80, 30)],
    setting=_small((2, 45, 80, 86, 92), (12,), 180),
)
STALE_ROUTER = replace(HANDS_OVER[1], faults=lambda at: [Cut("map", "r1", 10)])
OLD_MAP = replace(
    HANDS_OVER[4], faults=lambda at: [Cut("map", "r1", 10), Delay(50, "map", "s1", 0, 1)]
)
# Rule 8 gives the move until then. A shard that is cut off sooner may never learn the new owner.
_MOVED = 20 + SOON
FORGOTTEN_MAP = Situation(
    *_TEXT.situation("forgotten-map"),
    lambda at: [
        Cut("map", "r1", 10),
        Cut("map", "s1", _MOVED),
        Crash("s1", _MOVED),
        Restart("s1", _MOVED + 1),
    ],
    setting=_small((2, _MOVED + 16), (12,), _MOVED + 36),
)
DURING_HANDOVER = Situation(*_TEXT.situation("during-handover"))
SLOW_ASSIGN = Situation(
    *_TEXT.situation("slow-assign"),
    lambda at: [Delay(40, "mv", "map", 36, 30)],
    setting=_small((2, 60), (12,), 140),
)
LOST_COPY = Situation(*_TEXT.situation("lost-copy"), lambda at: [Cut("mv", "s1", 15, 15)])
LATE_FREEZE = Situation(
    *_TEXT.situation("late-freeze"),
    lambda at: [Delay(110, "mv", "s1", 28, 3), Cut("s1", "mv", 140, 12)],
)
ONE_MOVE = Situation(*_TEXT.situation("one-move"))
REPEATED_ACK = Situation(
    *_TEXT.situation("repeated-ack"),
    lambda at: [Delay(10, "s1", "s2", 31, 30)],
    setting=replace(BUSY_MOVE, cluster=_two_copies),
)
CRASH = replace(GOES_ON[0], faults=lambda at: [Crash("mv", 33), Restart("mv", 40)], after=())
LATE_COPY = replace(STRAGGLERS[2], faults=lambda at: [Delay(100, "mv", "s1", 19, 2)], setting=None)

CHECKS = (
    step(
        "jump",
        replace(RUNS, cluster=asked, classes=("Placement",)),
        {"Placement": "Placement"},
        MORE_SHARDS,
    ),
    step("put", ONE_SHARD, _shard("BasicShard"), NO_FAULTS, POWER_FAILS),
    step("retry", ONE_SHARD, _shard("IdempotentShard"), LOST_REPLY),
    step("copy", COPYING, _shard("CopyingShard"), OVERLAP, COPY_LOSES_POWER, PARTLY_NEW),
    step("map", QUIET_MOVE, _shard("RedirectingShard"), STALE_ROUTER, OLD_MAP, FORGOTTEN_MAP),
    step("freeze", BUSY_MOVE, _shard("FreezingShard"), DURING_HANDOVER, SLOW_ASSIGN),
    step("freeze", RUNS, _shard("FreezingShard"), *HANDS_OVER[2:4], HANDS_OVER[5], OVERTAKEN),
    step("late", THERE_AND_BACK, _shard("Shard"), LATE_FREEZE),
    step("move", BUSY_MOVE, _rebalancer("BasicRebalancer"), ONE_MOVE, REPEATED_ACK),
    step("poll", SLOW_MOVE, _rebalancer("PollingRebalancer"), CRASH, LOST_COPY),
    step("poll", RUNS, _rebalancer("PollingRebalancer"), GOES_ON[0], GOES_ON[2]),
    step("report", THERE_AND_BACK, _rebalancer("Rebalancer"), LATE_COPY),
    step("report", RUNS, _rebalancer("Rebalancer"), *STRAGGLERS[1:], GOES_ON[1], EARLY_REPORT),
)
