"""Lab 08 · Logs that agree.

The learner writes a server that leads and follows. Somebody else decides who leads.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.concepts.leader_follower_replication import lab_invariants as invariants
from dsviz.grading.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
from dsviz.grading.kit import (
    Attack,
    Rule,
    Setting,
    Situation,
    lab,
    number,
    promises,
    searched,
    situations,
)
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Partition, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

SERVERS = ("a", "b", "c")
EVERY, SILENT, SETTLED = 25, 70.0, 320  # ms: between writes; until a leader is given up; to recover


class App(OpenLoop):
    """Asks whoever leads, once: what has no answer is unknown."""

    def on_start(self) -> None:
        self.leader, self.epoch = SERVERS[0], 0
        self.send("ctl", "hello")
        super().on_start()

    def on_lead(self, msg: Message) -> None:
        if msg.epoch > self.epoch:
            self.leader, self.epoch = msg.leader, msg.epoch

    def on_timer_begin(self) -> None:
        if self._current is not None:
            self._current = replace(self._current, to=self.leader)
        super().on_timer_begin()


class Chooses(Node):
    """Lets the server lead that has most, of at least two that answer."""

    role = "controller"
    shows = ("leader", "epoch")

    def on_start(self) -> None:
        self.leader, self.epoch = SERVERS[0], 1
        self.logs: dict[str, tuple[int, int]] = {}
        self.clients: list[str] = []
        self.choosing = False
        self.heard = self.now
        self.on_timer_look()

    def on_hello(self, msg: Message) -> None:
        self.clients.append(msg.src)

    def on_beat(self, msg: Message) -> None:
        if msg.src == self.leader and not self.choosing:
            self.heard = self.now

    def on_timer_look(self) -> None:
        if self.now - self.heard > SILENT:
            self.choosing, self.logs = True, {}
            self.epoch += 1
            self.broadcast(SERVERS, "who", epoch=self.epoch)
            self.set_timer("choose", 15)
        elif not self.choosing:
            self.tell()
        self.set_timer("look", 25)

    def on_mine(self, msg: Message) -> None:
        if msg.epoch == self.epoch:
            self.logs[msg.src] = (msg.last, msg.length)

    def on_timer_choose(self) -> None:
        if len(self.logs) >= 2:
            self.leader = max(self.logs, key=lambda name: (self.logs[name], name))
            self.choosing, self.heard = False, self.now
            self.tell()

    def tell(self) -> None:
        self.broadcast((*SERVERS, *self.clients), "lead", leader=self.leader, epoch=self.epoch)


class Scripted(Chooses):
    """Holds elections at fixed times, each among the two servers that it reaches then."""

    elections: tuple[tuple[float, str], ...] = ()  # (ms, the names of two servers)

    def on_start(self) -> None:
        super().on_start()
        for turn, (at, _) in enumerate(self.elections):
            self.set_timer("elect", at, turn=turn)

    def on_timer_look(self) -> None:
        if not self.choosing:
            self.tell()
        self.set_timer("look", 25)

    def on_timer_elect(self, turn: int) -> None:
        self.choosing, self.logs = True, {}
        self.epoch += 1
        self.broadcast(tuple(self.elections[turn][1]), "who", epoch=self.epoch)
        self.set_timer("choose", 15)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Three servers, somebody who chooses the leader, and one who writes and reads at the end."""
    until = int(over) + SETTLED + 50
    writes = [Op("write", "log", f"w{i}", "a", at) for i, at in enumerate(range(50, until, EVERY))]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(writes), timeout=400.0),
        "reader": App(operations=(Op("read", "log", to="a", at=until + 70),), timeout=60.0),
        "ctl": Chooses(),
    }
    nodes |= dict.fromkeys(SERVERS, classes["Server"]())
    return Scenario("three servers", nodes, until + 140, Network(2.0))


def reelected(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with few writes in which a, c, a, c and a lead in turn (Raft's Figure 8)."""
    times = {"w": 50, "x1": 105, "x2": 110, "x3": 115, "y": 160, "v": 440}
    writes = tuple(Op("write", "log", value, "a", at) for value, at in times.items())
    nodes: dict[str, Node] = {
        "app": App(operations=writes, timeout=600.0),
        "reader": App(operations=(Op("read", "log", to="a", at=600),), timeout=60.0),
        "ctl": Scripted(elections=((130, "bc"), (180, "ab"), (300, "bc"), (400, "ab"))),
    }
    nodes |= dict.fromkeys(SERVERS, classes["Server"]())
    return Scenario("five epochs", nodes, 620, Network(2.0))


def goes_on(trace: Trace) -> Verdict:
    """Judge: what is sent when the cluster has had time to recover is stored. What was sent before
    may have gone to a server that led no more, and the app asks only once."""
    since = last_fault(trace)
    for op in trace.history():
        lost = op.f == "write" and op.status in ("fail", "info")
        if lost and (op.call_ms or 0.0) >= since + SETTLED:
            said = f"{op.value}, sent at {op.call_ms:,.0f} ms, was not stored"
            calm = f"although nothing went wrong since {since:,.0f} ms"
            return promises.broken("goes on", trace, f"{said}, {calm}", op, label="recovery")
    return Verdict("goes on", "ok", "It went on.")


WRITTEN = {"Server": "server"}
JUDGED = (no_errors, invariants.replicates_safely, *promises.log(SETTLED)[1:-1], goes_on)
RULES = {
    invariants.MATCHING: Rule(
        1,
        "An append proves a match only up to its last entry, and only if the entry before its "
        "first one matches. What does your reply claim?",
    ),
    invariants.SAVED: Rule(2, "If the power fails just after this message, what is on the disk?"),
    invariants.REPLICATED: Rule(2, "Which entries does the follower's reply cover?"),
    invariants.REPLACED: Rule(
        2,
        "When a server becomes the leader again, what should happen to the writes that were still "
        "waiting in its earlier epoch?",
    ),
    invariants.KEPT: Rule(3, "Did the leader have a different entry at that position?"),
    invariants.CURRENT: Rule(
        4,
        "Do you check the epoch of every message, and save a newer epoch that you learn from an "
        "append?",
    ),
    "acked records survive": Rule(5),
    "no record twice": Rule(5),
    "what was read stays": Rule(5),
    "failed means absent": Rule(5),
    "goes on": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
# Each situation strikes 1 ms after a write was sent, at every seed: it is a matter of single ms.
RUNS = Setting(cluster, JUDGED, tuple(WRITTEN), begin=151.0, spread=1)

CALM = Situation("nothing goes wrong", "Which servers have a write when it is acknowledged?")
REPLICATION = ("append", "have", "differ")
AIMED = Attack(
    Adversary(
        SERVERS,
        (
            Late(REPLICATION, (40, 150)),
            Lose(REPLICATION),
            Repeat(REPLICATION),
            Kill((2, 110), power=True),
            Isolate((110,), among=(*SERVERS, "ctl")),
        ),
        cases=6,
        since=100,
        until=300,
        reach=60,
    ),
    (
        CALM,
        Situation(
            "the leader is cut off",
            "",
            lambda at: [Partition(("a",), ("b", "c", "ctl"), at, 110)],
        ),
    ),
)
STAYS = situations(
    RUNS,
    "what is acknowledged stays",
    3,
    CALM,
    Situation(
        "the leader crashes",
        "Does a follower have the write when the leader acknowledges it?",
        lambda at, later: [Crash("a", at + later)],
        after=(0, 3, 9),
    ),
    Situation(
        "a follower restarts, then the leader crashes",
        "Does the follower truncate anything before it has seen a conflict?",
        lambda at: [Crash("b", at), Restart("b", at + 5), Crash("a", at + 24), Crash("c", at + 24),
                    Restart("c", at + 60)],
    ),
    Situation(
        "both followers lose power",
        "Does a follower save an entry before it acknowledges it?",
        lambda at, later: [
            PowerLoss("b", at + later), PowerLoss("c", at + later), Crash("a", at + later + 4),
            Restart("b", at + later + 12), Restart("c", at + later + 12),
        ],
        after=(4.5, 6.5),
    ),
    Situation(
        "the leader loses power",
        "How many disks have a write when it is acknowledged?",
        lambda at, later: [
            Cut("a", "c", at, later), PowerLoss("a", at + later), Crash("b", at + later),
            Restart("a", at + later + 10),
        ],
        after=(38,),
    ),
    label="acknowledged writes survive",
)  # fmt: skip
AGREES = situations(
    RUNS,
    "logs agree",
    2,
    Situation(
        "a follower was down",
        "Its log is shorter than the leader's. Where must the leader resume?",
        lambda at: [Crash("c", at), Crash("a", at + 60), Restart("c", at + 60)],
    ),
    Situation(
        "an old leader returns before the new one has any writes",
        "How much of the old leader's log is known to match the new leader's?",
        lambda at, later: [Partition(("a",), ("b", "c", "ctl"), at, later)],
        after=(85, 95, 105),
    ),
    Situation(
        "a leader is cut off, comes back, and leads again",
        "It has entries that no other server received. When are they truncated?",
        lambda at, later: [
            Partition(("a",), ("b", "c", "ctl"), at, 110),
            Cut("c", "b", at + 125, later - 125), Crash("c", at + later),
        ],
        after=(165, 195),
    ),
    Situation(
        "an old append arrives late",
        "Can a late append remove entries that arrived after it was sent?",
        lambda at, later: [
            Cut("a", "c", at, later), Delay(45, "a", "b", at, 30), Crash("a", at + later),
        ],
        after=(58, 76),
    ),
    Situation(
        "a former leader's append arrives late",
        "Is the sender still the leader when its message arrives?",
        lambda at, later: [
            Cut("a", "c", at, 30), Delay(190, "a", "b", at, 30), Crash("a", at + 30),
            Crash("c", at + later), Restart("a", at + later),
        ],
        after=(204, 218),
    ),
    Situation(
        "three leaders, one after the other",
        "A follower has as many entries as you. Are they the same ones?",
        lambda at: [
            Cut("a", "b", at, 80), Cut("a", "c", at, 80), Crash("a", at + 80),
            Crash("c", at + 245), Restart("a", at + 245),
            Crash("b", at + 390), Restart("c", at + 400),
        ],
    ),
    Situation(
        "a follower learns of the new epoch only from the new leader",
        "Does it remember that epoch when an append of the old leader arrives?",
        lambda at: [
            Cut("ctl", "b", at, 260), Cut("a", "ctl", at, 90), Cut("a", "c", at, 130),
            Delay(170, "a", "b", at, 90),
        ],
    ),
    Situation(
        "a reply from an earlier epoch reaches the reelected leader",
        "The leader's log has been overwritten since this reply was sent. Does it check the epoch?",
        lambda at: [
            Partition(("a",), ("b", "c"), 100, 95),  # only a has x1 to x3
            Partition(("c",), ("a", "b"), 100, 215),  # only c has y
            Delay(180, "b", "a", 280, 20),  # b confirms the x entries, which y will replace
            Cut("c", "b", 315, 100),
            Cut("a", "b", 415, 100), Cut("a", "c", 415, 100),  # only a has v
        ],
        setting=replace(RUNS, cluster=reelected),
    ),
    AIMED,
    Situation(
        "a leader is reelected after its log was overwritten",
        "What does it still remember from its earlier epoch, and is that still true?",
        lambda at: [
            Partition(("a",), ("b", "c"), 100, 95),  # only a has x1 to x3
            Partition(("c",), ("a", "b"), 100, 215),  # b confirms them, and y will replace them
            Cut("c", "b", 315, 100),
            Cut("a", "b", 415, 100),
            Delay(40, "c", "a", 415, 60),  # a reply that does not cover v arrives after v
        ],
        setting=replace(RUNS, cluster=reelected),
    ),
)  # fmt: skip
STORM = Schedule(
    ("Crash", "Partition", "Cut", "Delay", "Duplicate", "Reorder"),
    (1, 3), SERVERS, since=0.2, until=0.8, longest=0.4,
)  # fmt: skip

LAB = lab(
    "08-leader-follower-replication",
    "Logs that agree",
    WRITTEN,
    checks=(
        situations(RUNS, "it replicates", 0, CALM, step="server"),
        STAYS,
        AGREES,
        searched(RUNS, "mishaps by chance, hidden seeds", 3, STORM, STAYS, AGREES,
                 label="random faults, hidden seeds"),
    ),
    numbers=(
        number("writes lost", 20, 1, "how many writes arrive during the lag?"),
        number(
            "ms to wait", 5.4, 0.2, "add the waits for the first of five and the next of four",
            _24="the followers work in parallel, so their times do not add up",
        ),
    ),
    rules=RULES,
    visible_seeds=(1, 2, 3),
)  # fmt: skip
