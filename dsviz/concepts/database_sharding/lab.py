"""Lab 20 · Live resharding.

The learner writes where keys belong, a shard that hands a bucket over, and the mover that sees to
it. Map and routers are given, and the map never fails.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.database_sharding import lab_invariants as invariants
from dsviz.concepts.database_sharding.nodes import Mover
from dsviz.grading.adversary import Adversary, Freeze, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Rule,
    Setting,
    Situation,
    hidden,
    lab,
    number,
    promises,
    situations,
)
from dsviz.grading.lab import Case, Check, Classes, Hint
from dsviz.old_names import moved_from
from dsviz.sim.faults import Crash, Cut, Delay, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

__getattr__ = moved_from(__name__)

ROUTERS = ("r1", "r2")
WITHIN, SOON = 200, 250  # ms: to store what is written; to bring the bucket where it is to be
AWAY = 260  # ms from the last fault until the bucket moves back: longer than a write may take
SHUTTLES = 380  # ms until which the bucket moves back and forth, in the runs where it does


class Map(Node):
    """Knows who has the bucket, since which epoch, and who is to have it."""

    shows = ("owner", "wanted", "epoch")

    def on_start(self) -> None:
        self.owner = self.wanted = "s1"
        self.epoch = 1
        self.on_timer_tell()

    def on_timer_tell(self) -> None:
        self.broadcast((*ROUTERS, "s1", "s2"), "map", owner=self.owner, epoch=self.epoch)
        self.set_timer("tell", 60)

    def on_move(self, msg: Message) -> None:
        self.wanted = msg.value
        self.reply(msg, "ok")
        self.send("mv", "order")

    def on_ask(self, msg: Message) -> None:
        self.reply(msg, "map", owner=self.owner, epoch=self.epoch, wanted=self.wanted)

    def on_assign(self, msg: Message) -> None:
        if msg.epoch == self.epoch + 1:
            self.owner, self.epoch = msg.owner, msg.epoch
            self.on_timer_tell()


class Shuttle(Map):
    """A map that wants the bucket back soon after each move, so late messages meet new epochs."""

    def on_assign(self, msg: Message) -> None:
        before = self.epoch
        super().on_assign(msg)
        if self.epoch > before:
            self.set_timer("turn", 12)

    def on_timer_turn(self) -> None:
        # A move is never called off, and the last one brings the bucket home.
        if self.owner == self.wanted and (self.now < SHUTTLES or self.owner == "s2"):
            self.wanted = "s1" if self.owner == "s2" else "s2"
            self.send("mv", "order")


class Router(Node):
    """Asks the owner, as far as it knows, every 30 ms until there is an answer."""

    shows = ("owner", "epoch")

    def on_start(self) -> None:
        self.owner, self.epoch = "s1", 1
        self.asked: dict[int, Message] = {}

    def on_write(self, msg: Message) -> None:
        self.asked[msg.id] = msg
        self.on_timer_again(msg.id)

    on_read = on_write

    def on_timer_again(self, request: int) -> None:
        msg = self.asked.get(request)
        if msg is not None:
            kind = "put" if msg.kind == "write" else "get"
            self.send(self.owner, kind, request=request, value=msg.value, epoch=self.epoch)
            self.set_timer("again", 30, request=request)

    def on_done(self, msg: Message) -> None:
        if msg.request in self.asked:
            self.cancel_timer("again", request=msg.request)
            self.reply(self.asked.pop(msg.request), "ok", value=getattr(msg, "value", None))

    def on_moved(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.on_map(msg)
            self.on_timer_again(msg.request)

    def on_map(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.owner, self.epoch = msg.owner, msg.epoch


class LessonMover(Mover):
    """The lesson's mover, which stands in until the student has written one.

    It needs a name of its own, because the grader recognizes the student's classes by name.
    """


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two routers, two shards, and a bucket that moves 20 ms before the first fault, and back when
    the last one is over."""
    begins, back = RUNS.moment(seed) - 20, over + AWAY
    until = int(back) + WITHIN
    write_at = range(int(begins) - 80, until - 50, 30)
    read_at = (*range(int(begins) - 25, until - 50, 50), until + 60)
    writes = [Op("write", "bucket", f"w{seed + i}", ROUTERS[i % 2], at)
              for i, at in enumerate(write_at)]  # fmt: skip
    reads = [Op("read", "bucket", to=ROUTERS[i % 2], at=at) for i, at in enumerate(read_at)]
    orders = [("s2", begins), ("s1", back)]
    nodes: dict[str, Node] = {
        "app": OpenLoop(operations=tuple(writes), timeout=400.0),
        "reader": OpenLoop(operations=tuple(reads), timeout=90.0),
        "ops": OpenLoop(
            operations=tuple(Op("move", "bucket", who, "map", at) for who, at in orders)
        ),
        "r1": Router(),
        "r2": Router(),
        "map": Map(),
        "mv": classes["Mover"](),
    }
    nodes |= dict.fromkeys(("s1", "s2"), classes["Shard"]())
    return Scenario("a bucket moves", nodes, until + 160, Network(2.0))


def shuttle(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same cluster with a bucket that moves back and forth."""
    scenario = cluster(classes, seed, max(over, SHUTTLES) - AWAY + 60)
    order = Op("move", "bucket", "s2", "map", RUNS.moment(seed) - 20)
    nodes = {**scenario.nodes, "ops": OpenLoop(operations=(order,)), "map": Shuttle()}
    return replace(scenario, nodes=nodes)


def asked(classes: Classes, seed: int, over: float) -> Scenario:
    """Somebody asks where 1,000 keys belong, with more and more shards."""
    counts = (2, 3, 4, 5, 10, 5)
    work = tuple(Op("where", "keys", n, "p", 50.0 + 60 * i) for i, n in enumerate(counts))
    nodes = {"c": Client(operations=work, timeout=40.0), "p": classes["Placement"]()}
    return Scenario("where keys belong", nodes, 450, Network(2.0))


# What must hold ----------------------------------------------------------------------------------


@labeled("reads include acknowledged writes")
def reads_see_what_was_stored(trace: Trace) -> Verdict:
    """Judge: who reads sees all that was reported as stored before."""
    name, history = "reads see what was stored", trace.history()
    stored = [op for op in history if op.f == "write" and op.status == "ok"]
    for read in history:
        if read.f != "read" or read.status != "ok":
            continue
        for op in stored:
            if (op.returned or 0) < read.invoked and op.value not in read.result:
                said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms"
                missed = f"a read that began at {read.call_ms:,.0f} ms did not include it"
                return promises.broken(name, trace, f"{said}, and {missed}", op, read)
    return Verdict(name, "ok", "Every read included all earlier acknowledged writes.")


@labeled("the move finishes")
def arrives(trace: Trace) -> Verdict:
    """Judge: a bucket that is ordered somewhere is there soon after the last fault."""
    name, since = "the bucket arrives", last_fault(trace)
    orders = trace.shown("map", "wanted") if "map" in trace.nodes else []
    for (at, wanted), (end, _) in pairwise([*orders, (trace.duration, None)]):
        began = max(at, since)
        owner = [who for when, who in trace.shown("map", "owner") if when <= end][-1]
        if owner != wanted and end - began >= SOON:
            said = f"the bucket was due to move to {wanted} from {began:,.0f} ms"
            said += f", but {owner} still owned it at {end:,.0f} ms"
            return Verdict(name, "violated", said, end)
    return Verdict(name, "ok", "Every move finished in time.")


@labeled("placement is even and consistent")
def keys_have_their_place(trace: Trace) -> Verdict:
    """Judge: keys are spread evenly, stay where they are, and move to a new shard only."""
    name = "keys have their place"
    asked = [op for op in trace.history() if op.f == "where" and op.status == "ok"]
    places = {op.value: op.result for op in asked}
    for op in asked:
        moved = sum(a != b for a, b in zip(op.result, places[op.value], strict=True))
        most = max(op.result.count(shard) for shard in range(op.value))
        if {*op.result} - {*range(op.value)}:
            said = f"a key was on shard {max(op.result, key=str)} of {op.value}"
        elif moved:
            said = (
                f"{moved} of 1,000 keys were placed differently in two calls with {op.value} shards"
            )
        elif most > 1.5 * 1000 / op.value:
            said = f"{most} of 1,000 keys were on the same one of {op.value} shards"
        else:
            continue
        return promises.broken(name, trace, f"at {op.return_ms:,.0f} ms {said}", op)
    for few, many in pairwise(sorted(asked, key=lambda op: op.value)):
        pairs = zip(few.result, many.result, strict=True)
        old = sum(a != b and b < few.value for a, b in pairs)
        if old:
            said = f"with {many.value} shards instead of {few.value}, {old} of 1,000 keys had moved"
            said = f"at {many.return_ms:,.0f} ms, {said} from one old shard to another"
            return promises.broken(name, trace, said, few, many)
    return Verdict(name, "ok", "Keys are placed evenly and consistently.")


def silence(trace: Trace, verdict: Verdict) -> str | None:
    """Say since when a mover that lives has given up; None if it has not."""
    if verdict.check not in ("goes on", "the bucket arrives") or list(
        trace.select("crash", node="mv")
    ):
        return None
    owner, wanted = (trace.shown("map", what)[-1][1] for what in ("owner", "wanted"))
    said = [row.time for row in trace.select("deliver") if row.data.src == "mv"]
    if owner == wanted or not said or said[-1] > trace.duration - 100:
        return None
    return (
        f"mv has sent nothing since {said[-1]:,.0f} ms, although the move to {wanted} is unfinished"
    )


WRITTEN = {"Placement": "placement", "Shard": "shard", "Mover": "mover"}
JUDGED = (
    *promises.log(WITHIN),
    reads_see_what_was_stored,
    arrives,
    keys_have_their_place,
    promises.saves_before_sending("saved first", "entries are saved first", ("done", "have")),
    invariants.only_the_owner_answers,
    invariants.hands_over_a_complete_copy,
    invariants.copies_only_grow,
)
RULES = {
    "keys have their place": Rule(1, "Which keys does a new shard need, and which can stay?"),
    "acked records survive": Rule(2),
    "what was read stays": Rule(2),
    "failed means absent": Rule(2),
    "reads see what was stored": Rule(2),
    invariants.GROWS: Rule(2, "Can these entries be older than those that the shard already has?"),
    "no record twice": Rule(3),
    invariants.OWNER: Rule(4),
    invariants.HANDOVER: Rule(5, "Which report did the mover act on, and from which epoch was it?"),
    "saved first": Rule(6, "If the power fails just after this message, what is on the disk?"),
    "goes on": Rule(7),
    "the bucket arrives": Rule(8),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
RUNS = Setting(cluster, JUDGED, tuple(WRITTEN), {"Mover": LessonMover})

# What can go wrong -------------------------------------------------------------------------------

STEPS_OF_A_MOVE = tuple(range(-16, 20, 4))  # ms: the bucket moves from 20 ms before the first fault

CALM = Situation("nothing goes wrong", "Which shard may serve the bucket at each moment?")
HANDS_OVER = (
    CALM,
    Situation(
        "a router has a stale map",
        "A router still asks the old owner. How should that shard reply?",
        lambda at: [Cut("map", "r2", at - 30)],
    ),
    Situation(
        "the old owner misses the new map and restarts",
        "Does the shard still know that it is frozen after a restart?",
        lambda at, later: [
            Cut("map", "s1", at - 30, 150),
            Cut("map", "r2", at - 30, 150),
            Crash("s1", at + later),
            Restart("s1", at + later + 6),
        ],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(
        "the copy is slow",
        "What has been written since these entries were sent?",
        lambda at: [Delay(30, "s1", "s2", at - 20, 60)],
    ),
    Situation(
        "an outdated map arrives late",
        "How can a shard tell which of two maps is newer?",
        lambda at: [
            Delay(130, "map", "s1", at - 70, 60),
            Cut("map", "s1", at + 104, 120),
            Cut("map", "r2", at + 100, 120),
            Crash("r2", at + 100),  # it begins with the first map it ever had
            Restart("r2", at + 103),
        ],
    ),
    Situation(
        "the new owner loses power",
        "Were the entries on disk when the shard confirmed them?",
        lambda at, later: [PowerLoss("s2", at + later), Restart("s2", at + later + 6)],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(
        "replies are lost",
        "The router retries. Could the bucket already contain this request?",
        lambda at: [Cut("s1", "r1", at - 60, 70), Cut("s1", "r2", at - 60, 70)],
    ),
)
GOES_ON = (
    Situation(
        "the mover crashes",
        "How can a restarted mover find out that a move is unfinished?",
        lambda at, later: [Crash("mv", at + later), Restart("mv", at + later + 30)],
        after=STEPS_OF_A_MOVE,
    ),
    Situation(
        "reports reach the mover late",
        "Which epoch does the report belong to?",
        lambda at, later: [Delay(340, "s1", "mv", at + later, 6)],
        after=(0, 4, 8),
    ),
    Situation(
        "reports are late, and the shards are cut off from each other",
        "The mover relies on the freeze. When is it safe to unfreeze the bucket?",
        lambda at: [Delay(100, "s1", "mv", at + 2, 105), Cut("s1", "s2", at + 8, 110)],
    ),
)


class WhileItShuttles(Attack):
    """An attack on the cluster whose bucket moves back and forth."""

    def cases(self, setting: Setting, classes: Classes, seed: int) -> Iterator[Case]:
        return super().cases(replace(setting, cluster=shuttle), classes, seed)


SLOW_COPIES = Situation(
    "the bucket moves back and forth over a slow link",
    "",
    lambda at: [Delay(10, *link, 100, SHUTTLES - 100) for link in (("s1", "s2"), ("s2", "s1"))],
)
HANDOVER = ("copy", "entries", "have", "copied", "freeze", "assign")
AIMED = WhileItShuttles(
    Adversary(
        ("s1", "s2", "mv"),
        (
            Lose(),
            Late(HANDOVER, (30, 150, 400)),
            Repeat(HANDOVER),
            Kill((2, 40), power=True),
            Freeze((70,)),
        ),
        cases=12,
        since=125,
        reach=60,
    ),
    (SLOW_COPIES,),
)
SHUTTLING = replace(RUNS, cluster=shuttle)
STRAGGLERS = (
    Situation(
        "messages from the first move arrive after the last one",
        "The bucket has left and come back since. What may this message still change?",
        lambda at, later: [
            *SLOW_COPIES.faults(at),
            Delay(320, "mv", "s1", at + later, 20),
            Delay(320, "s1", "s2", at - 20, 10),
        ],
        after=(0, 20, 40),
        setting=SHUTTLING,
    ),
    Situation(
        "reports from the first move arrive during the third",
        "The same shard owns the bucket again. From which epoch is its report?",
        lambda at, later: [*SLOW_COPIES.faults(at), Delay(later, "s1", "mv", at + 20, 40)],
        after=(110, 160),
        setting=SHUTTLING,
    ),
    Situation(
        "a request from the first move is answered after the last one",
        "No move is under way. If the mover acts on this report, what would end the freeze?",
        lambda at: [Delay(340, "mv", "s1", at - 20, 10), Cut("mv", "map", at + 320, 50)],
        setting=SHUTTLING,
    ),
)
STORM = Schedule(
    ("Crash", "PowerLoss", "Pause", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=("r1", "r2", "s1", "s2", "mv"),
    since=0.15,
    until=0.45,
    longest=0.2,
)


def places(name: str, points: int, *chosen: Situation, **more: Any) -> Check:
    """Return a visible check of where keys belong."""
    setting = replace(RUNS, cluster=asked, classes=("Placement",))
    return situations(setting, name, points, *chosen, **more)


MORE_SHARDS = Situation("shards are added", "Which keys does a new shard need?")
KEYS = places(
    "keys have their place",
    1,
    MORE_SHARDS,
    Situation(
        "the placement node restarts",
        "Does the result depend on anything besides the key and the number of shards?",
        lambda at: [Crash("p", 300), Restart("p", 310)],
    ),
    label="placement is even and consistent",
)
SAFE = situations(
    RUNS, "nothing is lost on the way", 3, *HANDS_OVER, AIMED, label="no write is lost"
)
DONE = situations(RUNS, "the bucket arrives", 1, *GOES_ON, *STRAGGLERS, label="the move finishes")

LAB = lab(
    "20-database-sharding",
    "Live resharding",
    WRITTEN,
    checks=(
        places("places", 0, MORE_SHARDS, label="keys are placed", step="placement"),
        situations(RUNS, "it hands over", 0, *HANDS_OVER, label="the handover is safe",
                   step="shard", needs=("Shard",)),
        situations(RUNS, "it arrives", 0, *GOES_ON, label="the mover recovers",
                   step="mover", needs=("Shard", "Mover")),
        KEYS,
        SAFE,
        DONE,
        hidden(RUNS, "mishaps of all kinds, hidden seeds", 3, STORM, KEYS, SAFE, DONE,
               label="random faults, hidden seeds"),
    ),
    numbers=(
        number(
            "hours to copy",
            0.69,
            0.02,
            "what fraction of the keys does the sixth shard need?",
            near={3.47: "that is what mod N would move", 0.83: "the new shard gets 1/6, not 1/5"},
        ),
        number("times one shard", 25, 0, "at what total load is the hot key's shard full?"),
    ),
    hints=(
        Hint(
            "late freeze",
            "Does the shard compare the epoch of a freeze with its own?",
            invariants.late_freeze,
        ),
        Hint("silence", "What if one of the mover's messages is lost?", silence),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)  # fmt: skip
