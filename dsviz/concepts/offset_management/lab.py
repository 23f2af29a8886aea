"""Lab 15 · A parallel consumer.

The learner writes a tracker of what is not finished, and a consumer that shares a log with another.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random
from typing import Any, ClassVar

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict, labeled
from dsviz.concepts.offset_management import lab_invariants as invariants
from dsviz.concepts.offset_management.nodes import Database
from dsviz.grading.adversary import Adversary, Freeze, Kill, Late, Lose
from dsviz.grading.kit import Attack, Rule, Setting, Situation, hidden, lab, number, situations
from dsviz.grading.kit.deeds import sent
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.old_names import moved_from
from dsviz.sim.faults import Crash, Cut, Delay, Pause, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

__getattr__ = moved_from(__name__)

EVERY, SLOW = 8, 70  # ms: between two records; what one of them takes now and then
WINDOW = 10  # so far above the lowest unfinished record nobody may begin another
SILENT, FORGETS = 45, 100  # ms until the log gives up a consumer, and the offset of all
NEW_LOG = "a new log"  # the name of the scenario whose offsets start at 0
WITHIN = 400  # ms in which a record is done, and committed


class Log(Node):
    """Keeps records and the group's offset, and lends itself to one consumer after the other."""

    role = "log"
    records: ClassVar[Any] = ()  # (offset, ms that it takes); one comes each `EVERY` ms
    moves: ClassVar[Any] = ()  # when another consumer is to have the log
    shows = ("committed", "owner")

    def on_start(self) -> None:
        first = (1, "", self.records[0][0])
        self.epoch, self.owner, self.committed = self.disk.read("group", default=first)
        self.heard: dict[str, float] = {}
        self.lives: dict[str, float] = {}  # when each consumer was started
        self.ended: set[tuple[str, int]] = set()  # who has handed over which epoch
        self.moving = False
        for at in self.moves:
            if at > self.now:
                self.set_timer("move", at - self.now, at=at)

    def on_timer_move(self, at: int) -> None:
        self.moving = True

    def keep(self, **changed: Any) -> None:
        vars(self).update(changed)
        self.disk.write("group", (self.epoch, self.owner, self.committed))

    def lend(self, owner: str) -> None:
        self.moving = False
        self.keep(owner=owner, epoch=self.epoch + 1)

    def on_poll(self, msg: Message) -> None:
        """A consumer has no other message for: I am here."""
        if self.now - max(self.heard.values(), default=self.now) > FORGETS:
            self.keep(committed=None)
        self.heard[msg.src] = self.now
        gone = self.now - self.heard.setdefault(self.owner, self.now) > SILENT
        anew = self.lives.get(msg.src) != msg.started and self.owner in ("", msg.src)
        self.lives[msg.src] = msg.started
        if gone or anew:
            self.lend(msg.src)
        there = self.records[: int(self.now / EVERY) + 1]
        if msg.src != self.owner:
            if msg.epoch and (msg.src, msg.epoch) not in self.ended:
                self.reply(msg, "revoke", epoch=msg.epoch)
        elif msg.epoch != self.epoch:
            where = {"offset": self.committed, "first": there[0][0], "end": there[-1][0] + 1}
            self.reply(msg, "assigned", epoch=self.epoch, **where)
        elif self.moving:
            self.reply(msg, "revoke", epoch=self.epoch)
        else:
            found = [record for record in there if record[0] >= msg.offset][:WINDOW]
            if found:
                self.reply(msg, "records", offset=msg.offset, records=found, next=found[-1][0] + 1)

    def on_commit(self, msg: Message) -> None:
        if msg.epoch == self.epoch and msg.src == self.owner:
            self.keep(committed=msg.offset)

    def on_released(self, msg: Message) -> None:
        self.ended.add((msg.src, msg.epoch))
        if msg.epoch == self.epoch and msg.src == self.owner and self.moving:
            self.keep(committed=msg.offset)
            others = {name: at for name, at in self.heard.items() if name not in ("", msg.src)}
            self.lend(max(others, key=lambda name: others[name], default=msg.src))


class Shop(Database):
    """Does what workers tell it, which takes as long as the record says."""

    def on_work(self, msg: Message) -> None:
        self.set_timer("done", msg.ms, offset=msg.offset, epoch=msg.epoch, to=msg.src)

    def on_timer_done(self, offset: int, epoch: int, to: str) -> None:
        self.seen[offset] += 1
        self.send(to, "done", offset=offset, epoch=epoch)


class Duty(Node):
    """Who is called when something has to be looked at."""

    role = "on duty"

    def on_reset(self, msg: Message) -> None:
        self.log(f"{msg.src} begins at {msg.offset}")


def written(seed: int, until: float, from_zero: bool = False) -> list[tuple[int, int]]:
    """Return (offset, ms that it takes) of each record that has come by then. There are gaps."""
    draw = Random(f"{seed}/records")
    offset, found = 0 if from_zero else draw.randrange(100, 900), []
    for place in range(int(until / EVERY) + 1):
        found.append((offset, SLOW if place % 24 == 5 else draw.randrange(4, 9)))
        offset += draw.choice((1, 1, 1, 2, 4))
    return found


def cluster(
    kind: str, names: tuple[str, ...], classes: Classes, seed: int, over: float
) -> Scenario:
    """Consumers of one log. If there are two, they hand it over."""
    until = int(over) + 150
    moves = (60, int(over) + 30) if len(names) > 1 else ()
    nodes: dict[str, Node] = {
        "log": Log(records=written(seed, until), moves=moves),
        **{name: classes[kind]() for name in names},
        "db": Shop(),
        "duty": Duty(),
    }
    return Scenario("a log and its consumers", nodes, until + WITHIN, Network(2.0))


def back_and_forth(classes: Classes, seed: int, over: float) -> Scenario:
    """Return two consumers that hand the log over early, so that late messages meet a new epoch."""
    made = cluster("Consumer", ("c1", "c2"), classes, seed, over)
    log = Log(records=vars(made.nodes["log"])["records"], moves=(60, 140))
    return replace(made, nodes={**made.nodes, "log": log})


def new_log(classes: Classes, seed: int, over: float) -> Scenario:
    """Return one consumer of a log whose first offset is 0."""
    made = cluster("Consumer", ("c1",), classes, seed, over)
    log = Log(records=written(seed, over + 150, from_zero=True))
    return replace(made, name=NEW_LOG, nodes={**made.nodes, "log": log})


def records_of(trace: Trace) -> list[tuple[int, int]]:
    """Return the records of this run's log, and some that never came."""
    return written(trace.seed, trace.duration, trace.name == NEW_LOG)


# Promises -------------------------------------------------------------------------------------


def effects(trace: Trace) -> list[Message]:
    """Return what the database said to have done, in order."""
    return sorted((m for m in sent(trace) if m.kind == "done"), key=_number)


def claims(trace: Trace) -> list[Message]:
    """Return what consumers said to be done, in order: a `commit`, or a log handed over."""
    return sorted((m for m in sent(trace) if m.kind in ("commit", "released")), key=_number)


def _number(msg: Message) -> int:
    return msg.id


@labeled("only finished work is committed")
def commits_are_true(trace: Trace) -> Verdict:
    """Judge: when a consumer commits an offset, all records before it have had their effect."""
    name, did, offsets = "the number is true", effects(trace), records_of(trace)
    first = {one.offset: one.id for one in reversed(did)}
    for msg in claims(trace):
        if not isinstance(msg.offset, int):
            said = f"{msg.src} committed {msg.offset!r} at {msg[4]:,.0f} ms, which is not an offset"
            return Verdict(name, "violated", said, msg[4], (msg.id,))
        for offset, _ in offsets:
            if offset < msg.offset and first.get(offset, msg.id) >= msg.id:
                said = f"{msg.src} committed {msg.offset} at {msg[4]:,.0f} ms"
                said += f", and record {offset} was not finished"
                return Verdict(name, "violated", said, msg[4], (msg.id,))
    return Verdict(name, "ok", "Only finished records were committed.")


@labeled("the committed offset never goes back")
def never_back(trace: Trace) -> Verdict:
    """Judge: the committed offset never goes back."""
    name, highest = "never back", 0
    for at, offset in trace.shown("log", "committed"):
        if offset is None:
            highest = 0
        elif offset < highest:
            said = f"at {at:,.0f} ms the committed offset went back from {highest} to {offset}"
            return Verdict(name, "violated", said, at)
        else:
            highest = offset
    return Verdict(name, "ok", "The committed offset never decreased.")


def stays_in_the_window(trace: Trace) -> Verdict:
    """Judge: nobody begins a record that is far above the lowest one that is not done."""
    name, open_ = "stays in the window", [o for o, _ in records_of(trace)]
    for msg in sorted((m for m in sent(trace) if m.kind in ("work", "done")), key=_number):
        ahead = msg.offset - open_[0]
        if msg.kind == "work" and ahead >= WINDOW:
            said = (
                f"{msg.src} started record {msg.offset} at {msg[4]:,.0f} ms, while {open_[0]} was"
            )
            said += f" unfinished. They are {ahead} apart, and the window is {WINDOW}"
            return Verdict(name, "violated", said, msg[4], (msg.id,))
        if msg.kind == "done" and msg.offset in open_:
            open_.remove(msg.offset)
    return Verdict(name, "ok", "Every record started within the window.")


@labeled("records are committed on time")
def goes_on(trace: Trace) -> Verdict:
    """Judge: each record is done and committed in time, when nothing goes wrong any more."""
    name, kept, since = "goes on", trace.shown("log", "committed"), last_fault(trace)
    for place, (offset, _) in enumerate(records_of(trace)):
        due = max(place * EVERY, since) + WITHIN
        committed = [value for at, value in kept if at <= due][-1]
        if due <= trace.duration and (committed is None or committed <= offset):
            said = f"record {offset} arrived at {place * EVERY} ms, but was not committed by"
            said += f" {due:,.0f} ms: the committed offset was {committed}"
            said += "".join(
                f" ({m.src} last committed at {m[4]:,.0f} ms)" for m in claims(trace)[-1:]
            )
            return Verdict(name, "violated", said, due)
    return Verdict(name, "ok", "Every record was committed on time.")


WRITTEN = {"Tracker": "tracker", "Consumer": "consumer"}
JUDGED = (
    no_errors,
    commits_are_true,
    never_back,
    invariants.follows_the_protocol,
    stays_in_the_window,
    goes_on,
)
RULES = {
    "the number is true": Rule(1),
    "never back": Rule(1),
    "stays in the window": Rule(2),
    invariants.LIMITED: Rule(2, "Do you check for a free worker before each record?"),
    invariants.ONCE: Rule(3),
    invariants.HANDOVER: Rule(
        4, "Messages can be delayed. Do you compare each one's epoch with your own?"
    ),
    invariants.REPORTED: Rule(
        5, "Only None means that the offset is missing. Where is it safe to start?"
    ),
    "goes on": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
TRACKS = Setting(partial(cluster, "Tracker", ("c1",)), JUDGED, ("Tracker",))
ALONE = Setting(partial(cluster, "Consumer", ("c1",)), JUDGED, ("Consumer",))
RUNS = Setting(partial(cluster, "Consumer", ("c1", "c2")), JUDGED, ("Consumer",))
MOVING = replace(RUNS, cluster=back_and_forth)

# What can go wrong ----------------------------------------------------------------------------

COUNTS = (
    Situation(
        "nothing goes wrong",
        "Records finish out of order, and offsets have gaps. Which is the lowest unfinished one?",
    ),
    Situation(
        "the consumer crashes",
        "It resumes at the committed offset. Does that include the records that were in progress?",
        lambda at: [Crash("c1", at), Restart("c1", at + 10)],
    ),
    Situation(
        "replies to polls are delayed",
        "You polled more than once for the same offset. Does this reply match your position?",
        lambda at: [Delay(35, "log", "c1", at, 60)],
    ),
    Situation(
        "a reply from before a crash is delayed",
        "Your position was higher before the crash. Does this reply match your position now?",
        # A slow record holds the committed offset back at this time.
        lambda at: [Delay(20, "log", "c1", 260, 20), Crash("c1", 280), Restart("c1", 282)],
    ),
)
SHARES = (
    Situation(
        "the partition is handed over",
        "Some records are in progress and others are waiting. Which consumer processes each?",
    ),
    Situation(
        "an assignment is delayed",
        "You already have this epoch. Should a second copy of the assignment reset your state?",
        lambda at: [
            Crash("c2", at),
            Restart("c2", at + 5),
            Crash("c1", at),
            Delay(35, "log", "c2", at, 60),
        ],
    ),
    Situation(
        "an old assignment is delayed",
        "A newer epoch has started since this was sent. Do you ignore older ones?",
        lambda at, late: [
            Crash("c2", at),
            Restart("c2", at + 5),
            Delay(late, "log", "c2", at + 5, 10),
            Crash("c2", at + 15),
            Restart("c2", at + 20),
        ],
        after=(40, 47, 54),
    ),
    Situation(
        "a consumer pauses, and another takes over",
        "It wakes up after losing the partition. Does it send its own epoch with each commit?",
        lambda at: [Pause("c2", at, 90)],
    ),
    Situation(
        "records and a revoke are delayed",
        "The partition has moved since this was sent. Which epoch does it belong to?",
        lambda at, late: [Delay(late, "log", "c1", 50, 15)],
        after=(25, 350, 130),
        setting=MOVING,
    ),
)
_REASSIGNED = Situation(
    "a busy consumer pauses, and gets the partition back without a revoke",
    "Another consumer has made progress since. Do you discard the state of the earlier epoch?",
    lambda at: [
        Cut("log", "c2", at, 100),  # builds a backlog, so records are waiting when c2 pauses
        Pause("c2", at + 117, 170),
        Crash("c1", at + 232),
    ],
    setting=replace(RUNS, spread=1),
)
FROM_ZERO = Situation(
    "the log starts at offset 0",
    "Do you distinguish offset 0 from None?",
    setting=replace(ALONE, cluster=new_log),
)
GONE = Situation(
    "the committed offset expires",
    "There is no committed offset. Where can you start without skipping, and who must be told?",
    lambda at: [
        *(Crash(name, at) for name in ("c1", "c2")),
        *(Restart(name, at + 115) for name in ("c1", "c2")),
    ],
)
FROM_LOG = ("records", "assigned", "revoke")
AIMED = Attack(
    Adversary(
        ("c1", "c2"),
        (
            Lose((*FROM_LOG, "commit", "released")),
            Late(FROM_LOG, (15, 40, 130)),
            Kill((2, 60)),
            Freeze((60,)),
        ),
        cases=18,
        until=250,
        reach=40,
    )
)
STORM = Schedule(
    ("Crash", "Pause", "Cut", "Loss"),
    count=(1, 3),
    nodes=("c1", "c2", "log"),
    since=0.15,
    until=0.5,
    longest=0.2,
)

COUNTED = situations(ALONE, "the number is true", 2, *COUNTS, label="commits are safe")
SHARED = situations(
    RUNS, "the log changes hands", 2, *SHARES, AIMED, _REASSIGNED, label="handovers are safe"
)
FOUND = situations(RUNS, "a lost offset", 1, GONE, FROM_ZERO, label="a missing offset is handled")

LAB = lab(
    "15-offset-management",
    "A parallel consumer",
    WRITTEN,
    checks=(
        situations(
            TRACKS, "it counts", 0, *COUNTS, step="tracker", label="unfinished records are tracked"
        ),
        situations(
            RUNS,
            "it shares",
            0,
            *SHARES,
            GONE,
            FROM_ZERO,
            _REASSIGNED,
            step="consumer",
            label="the partition is handed over",
        ),
        COUNTED,
        SHARED,
        FOUND,
        hidden(
            RUNS,
            "mishaps by chance, hidden seeds",
            3,
            STORM,
            COUNTED,
            SHARED,
            FOUND,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number(
            "records repeated",
            2000,
            20,
            "how many records are processed between the last commit and a crash, on average?",
            near={
                4000: "that is the worst case; on average, a crash comes halfway between commits"
            },
            formerly="records done again",
        ),
        number(
            "hours to catch up",
            12,
            0.1,
            "how much capacity is left for the backlog while new records arrive?",
            near={
                4: "new records keep arriving while it catches up",
                6: "that would be right at twice the speed",
            },
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
