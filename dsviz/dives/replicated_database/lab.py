"""The capstone of deep dive B: the part of a replicated database that decides.

Monitors, clients and the copying are given. a waits the shortest time until it stands for leader,
c the longest. So who leads is known beforehand, and a situation can wait for it.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.dives.replicated_database import lab_invariants as invariants
from dsviz.dives.replicated_database import runs
from dsviz.grading.adversary import Adversary, Freeze, Isolate, Kill, Late, Lose, Repeat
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
from dsviz.grading.kit.game_day import game_day
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, Pause, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

SERVERS, MONITORS = ("a", "b", "c"), ("m1", "m2", "m3")
LEASE = 100  # ms, as the notebook gives it
EVERY, WITHIN = 30, 400  # ms: between writes; until a new leader has stored one
ANSWERED = "every read is answered"


class Monitor(Node):
    """Hears one leader at a time, and says so when it hears none."""

    role = "monitor"
    shows = ("epoch", "hears")

    def on_start(self) -> None:
        self.epoch, self.hears, self.until = 0, "", self.now
        self.on_timer_look()

    def on_beat(self, msg: Message) -> None:
        if msg.epoch < self.epoch:
            self.reply(msg, "outdated", epoch=self.epoch)
        elif msg.src == self.hears or self.now >= self.until:
            self.epoch, self.hears, self.until = msg.epoch, msg.src, self.now + LEASE
            self.reply(msg, "heard", epoch=msg.epoch, sent=msg.sent)

    def on_timer_look(self) -> None:
        if self.now >= self.until:
            self.broadcast(SERVERS, "silent", epoch=self.epoch)
        self.set_timer("look", 20)


class App(OpenLoop):
    """Asks all servers, and asks again what has no answer. It knows the position of its writes."""

    def on_start(self) -> None:
        self.position = 0
        super().on_start()
        self.set_timer("again", 60)

    def request_fields(self, op: Op) -> dict[str, Any]:
        if op.f == "write":
            return {"value": op.value}
        return {"position": self.position if op.key == "own" else None}

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        newest = max(self.waiting)
        for other in SERVERS:
            if other != self.waiting[newest].to:
                self.ask_again(other, newest)

    def on_timer_again(self) -> None:
        for server in SERVERS:
            self.ask_again(server)
        self.set_timer("again", 60)

    def on_ok(self, msg: Message) -> None:
        self.position = max(self.position, getattr(msg, "position", 0))
        super().on_ok(msg)


def cluster(kind: str, classes: Classes, seed: int, over: float) -> Scenario:
    """Three servers of a kind and three monitors; one who writes and looks for it, a reader,
    and a teller machine that knows a alone."""
    until = int(over) + WITHIN
    first = 60 + seed % 7
    times = range(first, until, EVERY)
    writes = [Op("write", "log", f"w{i}", "a", at) for i, at in enumerate(times)]
    own = [Op("read", "own", to="c", at=at + 16) for at in times[::2]]
    new = [Op("read", "new", to="a", at=at) for at in (*range(115, until, 50), until + 30)]
    atm = [Op("write", "log", f"t{at}", "a", at) for at in range(first + 15, int(over), 20)]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(sorted([*writes, *own], key=lambda op: op.at)), timeout=900.0),
        "reader": App(operations=tuple(new), timeout=900.0),
        "atm": OpenLoop(operations=tuple(atm), timeout=900.0),
    }
    nodes |= dict.fromkeys(SERVERS, classes[kind]()) | dict.fromkeys(MONITORS, Monitor())
    return Scenario("a database of three", nodes, until + 110, Network(2.0))


def reads_are_new(trace: Trace) -> Verdict:
    """Judge: a read has all that was reported before it was asked for; one that names a position
    has what its client wrote."""
    name, since = "reads are new", last_fault(trace)
    stored = [op for op in trace.history() if op.f == "write" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read"):
        asked = read.call_ms or 0.0
        if read.status != "ok" and since <= asked <= trace.duration - 75:
            said = f"the read that was sent at {asked:,.0f} ms was never answered"
            return promises.broken(ANSWERED, trace, said, read)
        for op in stored if read.status == "ok" else ():
            known = read.key == "new" or op.process == read.process
            if known and (op.return_ms or 0.0) < asked and op.value not in read.result:
                said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms, but was "
                said += f"missing from the read at {read.return_ms:,.0f} ms"
                return promises.broken(name, trace, said, op, read)
    return Verdict(name, "ok", "No read was stale.")


def alone(at: float, duration: float) -> list[Fault]:
    """Cut the leader a off from all but a teller machine, which knows nobody else."""
    return [
        Partition(("a",), ("b", "c", *MONITORS), at, duration),
        Cut("app", "a", at, duration),
    ]


def with_a_reader(at: float, monitors: tuple[str, ...] = MONITORS) -> list[Fault]:
    """Leave the old leader only a reader; these monitors can't reach it either.

    Writers are cut off from it a little earlier: a read waits for what is on its way.
    """
    quiet = [Cut(writer, "a", at - 25, 325) for writer in ("app", "atm")]
    return [*quiet, Partition(("a", "reader"), ("b", "c", "app", "atm", *monitors), at, 300)]


WRITTEN = {"Keeper": "keeper", "Server": "server"}
INVARIANTS = (
    invariants.keeps_its_word,
    invariants.reveals_only_what_is_safe,
    promises.saves_before_sending(
        "saved first", "state is saved before it is announced", ("have", "how_far", "so_far")
    ),
)
JUDGED = (*promises.log(WITHIN), *INVARIANTS, reads_are_new)
RULES = {
    "acked records survive": Rule(1),
    "what was read stays": Rule(1),
    "failed means absent": Rule(1),
    "no record twice": Rule(2),
    "reads are new": Rule(3),
    invariants.CONFIRMED: Rule(4, "Which replies did the leader count, and from which epoch?"),
    invariants.ONE_LEADER: Rule(5, "Which promises did each of the two leaders count?"),
    invariants.PROMISED: Rule(5, "What had this server promised, and did it still know that?"),
    invariants.TRUE: Rule(6, "Which of these entries came from the leader of this epoch?"),
    invariants.REMEMBERED: Rule(6, "When did its log or log epoch change, and was that saved?"),
    "saved first": Rule(6, "If the power fails just after this message, what is on the disk?"),
    "goes on": Rule(7),
    ANSWERED: Rule(7),
    "no errors": Rule(8),
    "comes to rest": Rule(8),
}
KEEPS = Setting(partial(cluster, "Keeper"), JUDGED, ("Keeper",))
RUNS = Setting(partial(cluster, "Server"), JUDGED, ("Server",))
STORES = Setting(partial(cluster, "Server"), JUDGED[:-1], ("Server",))

# What can go wrong, by the step that has to think of it -------------------------------------------

CALM = Situation("no faults", "Which servers have a write when you acknowledge it?")
COPIES = (
    CALM,
    Situation(
        "a follower is cut off for a while",
        "The read carries the position of the client's last write. Has this follower reached it?",
        lambda at: [Cut("a", "c", at, 120)],
    ),
    Situation(
        "an append is delayed",
        "This message was correct when it was sent. Has the log grown since then?",
        lambda at: [Delay(70, "a", "b", at, 30), Cut("a", "b", at + 30, 60)],
    ),
)
KEPT = (
    Situation(
        "acknowledgments are lost",
        "The client retries. How does the leader recognize a write that is already in its log?",
        lambda at: [Cut(server, "app", at, 100) for server in SERVERS],
    ),
    Situation(
        "the leader is cut off, and then crashes",
        "Would a write survive if the leader crashed just as it acknowledged it?",
        lambda at: [Cut("a", "b", at, 60), Cut("a", "c", at, 60), Crash("a", at + 60)],
    ),
    Situation(
        "a follower that is behind is the first candidate",
        "Each write is on two of three servers. How many logs must a candidate compare?",
        lambda at: [Cut("a", "b", at, 90), Crash("a", at + 90)],
    ),
    Situation(
        "a follower loses power, and the leader crashes",
        "The follower had confirmed a write. Was that write on its disk?",
        lambda at: [
            Cut("a", "c", at, 100),
            Crash("a", at + 70),
            PowerLoss("b", at + 70),
            Restart("b", at + 72),
        ],
    ),
    Situation(
        "an append is delayed, and the leader crashes",
        "This message was correct when it was sent. Has the log grown since then?",
        lambda at, later: [
            Cut("a", "c", at, 100),
            Delay(60, "a", "b", at + later, 10),
            Crash("a", at + later + 58),
        ],
        after=(0, 10),
    ),
    Situation(
        "an isolated leader has appended writes",
        "One log is longer, and one is from a newer epoch. Which has the acknowledged writes?",
        lambda at: [*alone(at, 250), Crash("b", at + 250)],
    ),
    Situation(
        "an old leader returns as the only follower",
        "It has as many entries as the new leader. Are they the same ones?",
        lambda at: [*alone(at, 250), Cut("b", "c", at + 250, 80), Crash("b", at + 330)],
    ),
    Situation(
        "the leader restarts, and its only follower is behind",
        "This server appended to its log as the leader. Which log epoch does it report?",
        lambda at: [
            Cut("a", "c", at, 90),
            Crash("a", at + 90),
            Crash("b", at + 90),
            Restart("a", at + 100),
        ],
    ),
    Situation(
        "two candidates use the same epoch",
        "Each candidate needs only one reply to become the leader. May both get one?",
        lambda at: [
            Partition(("a",), ("b",), 0, at + 50),
            Delay(40, "c", "a", 0, 40),
            Crash("b", at),
        ],
    ),
    Situation(
        "the old leader resumes during an election",
        "You have reported your log to a candidate. May you still accept the old leader's entries?",
        lambda at, later: [
            Pause("a", at, later),
            Cut("b", "a", at, 300),
            Delay(40, "c", "b", at + 100, 100),
            *(Cut(monitor, "c", at, 300) for monitor in MONITORS),  # so that b alone stands
        ],
        after=(135, 145, 155),
    ),
)
READS = (
    Situation(
        "the leader pauses",
        "It resumes, and still believes that it is the leader. Is its lease still valid?",
        lambda at, later: [Pause("a", at, later)],
        after=(110, 140, 200),
    ),
    Situation(
        "the leader is isolated with a reader",
        "It cannot learn that it was replaced. How can it tell that its lease has expired?",
        with_a_reader,
    ),
    Situation(
        "one monitor still reaches the old leader",
        "The other two monitors support a new leader. How many monitors does a lease need?",
        lambda at: with_a_reader(at, ("m2", "m3")),
    ),
    Situation(
        "the monitors' replies are delayed",
        "Does your lease start when you sent the heartbeat, or when the reply arrived?",
        lambda at: [
            *(Delay(150, monitor, "a", at - 40, 40) for monitor in MONITORS),
            *(Cut("a", monitor, at, 300) for monitor in MONITORS),
            *with_a_reader(at, ()),
        ],
    ),
    Situation(
        "a new leader's follower is slow to reply",
        "The old leader acknowledged more than you know to be safe. When may you answer a read?",
        lambda at, later: [Crash("a", at + later), Delay(40, "c", "b", at + 100, 200)],
        after=(0, 5, 10, 15, 20),
    ),
)
STALE = Situation(
    "replies from an earlier epoch reach the reelected leader",
    "Logs can be replaced between epochs. What does an old reply say about the current log?",
    lambda at, later: [
        *(Delay(later, follower, "a", at - 60, 60) for follower in SERVERS[1:]),
        Crash("a", at),
        Restart("a", at + 5),
        *(Delay(30, follower, "a", at + 60, 160) for follower in SERVERS[1:]),
    ],
    after=(150, 180),
)
FORGETS = Situation(
    "a new leader loses power before its first write",
    "It adopted a log and became the leader. Did it save that log and its log epoch?",
    lambda at: [
        *(Partition((writer,), SERVERS, at, 380) for writer in ("app", "atm")),
        Crash("a", at),
        PowerLoss("b", at + 190),
        Restart("a", at + 192),
        Restart("b", at + 192),
    ],
)
_LATE_PROMISE = Situation(
    "a promise from an earlier election arrives late",
    "Another leader has acknowledged writes since this reply was sent. Which epoch is it for?",
    lambda at: [
        Delay(at + 150, "b", "a", 0, 15),  # arrives when a is a candidate again
        Partition(("a",), ("b", "c"), 15, at - 15),  # b is elected, and a misses its writes
        Cut("c", "a", 0, at + 180),
        Crash("b", at),
    ],
)
FAILOVER = Situation(
    "the leader crashes and restarts", "", lambda at: [Crash("a", at), Restart("a", at + 170)]
)
MOVES = (
    Lose(invariants.PROTOCOL),
    Late(invariants.PROTOCOL, (40, 150, 250)),
    Repeat(invariants.PROTOCOL),
    Kill((2, 130), power=True),
    Freeze((130,)),
    Isolate((150,), among=(*SERVERS, *MONITORS)),
)
#: Competing candidates can outlast any deadline.
AIMED = Attack(
    Adversary(SERVERS, MOVES, 5, since=130, until=330, reach=60, waives=("goes on", ANSWERED)),
    (FAILOVER,),
)
STORM = Schedule(
    ("Crash", "PowerLoss", "Pause", "Partition", "Cut", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=SERVERS,
    since=0.3,
    until=0.9,
    longest=0.5,
)

DAY = game_day(runs.game_day().faults, SERVERS, faster=12)

# Steps accompany the work, checks give the marks ------------------------------------------------

SAFE = situations(
    STORES,
    "what is reported stays",
    3,
    CALM,
    *KEPT,
    STALE,
    FORGETS,
    _LATE_PROMISE,
    label="acknowledged writes survive",
)
FRESH = situations(RUNS, "reads are new", 2, *COPIES[1:], *READS, AIMED, label="reads are fresh")

LAB = lab(
    "B-replicated-database",
    "A database that survives the night",
    WRITTEN,
    checks=(
        situations(KEEPS, "it copies", 0, *COPIES, step="keeper", label="replication"),
        situations(
            RUNS,
            "another one leads",
            0,
            *KEPT,
            STALE,
            FORGETS,
            *READS,
            _LATE_PROMISE,
            step="server",
            label="failover",
        ),
        SAFE,
        FRESH,
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            SAFE,
            FRESH,
            last=DAY,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number("payments lost", 1000, 1, "how many payments are committed in 2 seconds?"),
        number(
            "hours until the disk is full",
            55.6,
            0.6,
            "how long does it take to write 100,000 MB at 0.5 MB/s?",
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
