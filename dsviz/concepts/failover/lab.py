"""Lab 03 · Leases and fencing.

The learner writes a storage that refuses leaders of the past, a server that leads on borrowed
votes, and the monitors that lend them.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.concepts.failover import lab_invariants as invariants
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
from dsviz.grading.kit.promises import broken
from dsviz.grading.lab import Classes, Hint
from dsviz.grading.properties import no_errors
from dsviz.old_names import moved_from
from dsviz.sim.faults import (
    ClockSkew,
    Crash,
    Cut,
    Delay,
    Fault,
    Partition,
    Pause,
    PowerLoss,
    Restart,
)
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

__getattr__ = moved_from(__name__)

SERVERS, MONITORS = ("s1", "s2"), ("m1", "m2", "m3")
LEASE, SYNC = 150, 5  # ms: as the notebook gives it; what a disk may take before an answer
SETTLED = 500  # ms: until somebody leads again


class App(OpenLoop):
    """Writes, and asks both servers again and again until one has done it."""

    def on_start(self) -> None:
        super().on_start()
        self.set_timer("again", 40)

    def on_timer_again(self) -> None:
        for server in SERVERS:
            self.ask_again(server)
        self.set_timer("again", 40)

    def on_no(self, msg: Message) -> None:
        """The other one may lead."""


class Reader(OpenLoop):
    """Reads the list from one server, whenever that leads."""

    def on_no(self, msg: Message) -> None:
        self.answer("fail", None, msg.re)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """Two servers, a storage, three monitors; one client writes, and two read all the time."""
    until = int(over) + SETTLED + 50
    first = 40 + seed % 7
    writes = (  # the app does not know who leads, and tries one after the other
        Op("write", "t", f"w{at}", SERVERS[i % 2 - 1], at)
        for i, at in enumerate(range(first, until, 30))
    )

    def reads(server: str) -> Node:
        times = range(60 + 10 * (server == "s2"), until + 80, 25)
        return Reader(operations=tuple(Op("read", "t", to=server, at=at) for at in times))

    nodes: dict[str, Node] = {
        "app": App(operations=tuple(writes), timeout=400.0),
        "r1": reads("s1"),
        "r2": reads("s2"),
        "storage": classes["Storage"](),
    }
    nodes |= {name: classes["Server"]() for name in SERVERS}
    nodes |= {name: classes["Monitor"]() for name in MONITORS}
    return Scenario("two servers, one storage", nodes, until + 100, Network(2.0))


def a_vote_is_lent_to_one(trace: Trace) -> Verdict:
    """Judge: no monitor lends its vote to a server while another one has it."""
    name, lent = "a vote is lent to one", dict[str, tuple[float, str]]()
    yes = [row for row in trace.rows if row[2] == "deliver" and row[5].kind == "yes"]
    for time, seq, _, server, monitor, _, at, _ in sorted(yes, key=lambda row: row[6]):
        since, holder = lent.get(monitor, (at, server))
        if holder != server and at < since + LEASE - SYNC:
            said = f"{monitor} granted its vote to {server} at {at:,.0f} ms"
            said += f", although {holder} had it until {since + LEASE:,.0f} ms"
            return Verdict(name, "violated", said, time, (seq,))
        lent[monitor] = at, server
    return Verdict(name, "ok", "Each vote was lent to one server at a time.")


def a_vote_is_renewed(trace: Trace) -> Verdict:
    """Judge: who has a vote, and asks again in the same epoch, is not refused.

    For runs in which no monitor restarts, and messages keep their order.
    """
    name, asked = "a vote is renewed", dict[int, int]()
    lent = dict[str, tuple[str, int, float]]()  # by monitor: to whom, in which epoch, until when
    for time, seq, what, server, monitor, msg, at, _ in trace.rows:
        if what != "deliver":
            continue
        if msg.kind == "ask":
            asked[msg.id] = msg.epoch
        elif msg.kind == "yes" and msg.re in asked:
            lent[monitor] = server, asked[msg.re], at + LEASE - SYNC
        elif msg.kind == "no" and monitor in lent:
            holder, epoch, until = lent[monitor]
            if (server, asked.get(msg.re)) == (holder, epoch) and at < until:
                said = f"{monitor} refused {server} at {at:,.0f} ms"
                said += f", although {server} had its vote in epoch {epoch}"
                return Verdict(name, "violated", said, time, (seq,))
    return Verdict(name, "ok", "Who had a vote could keep it.")


def reads_are_fresh(trace: Trace) -> Verdict:
    """Judge: who reads sees all that was reported as stored before."""
    history = [op for op in trace.history() if op.status == "ok"]
    writes = [op for op in history if op.f == "write"]
    for read in (op for op in history if op.f == "read"):
        for write in writes:
            if (write.returned or 0) < read.invoked and write.value not in read.result:
                said = f"{write.value} was acknowledged at {write.return_ms:,.0f} ms"
                said += f", and {read.process} did not see it at {read.return_ms:,.0f} ms"
                return broken("reads are fresh", trace, said, write, read)
    return Verdict("reads are fresh", "ok", "Every read saw all that was stored before.")


def list_of_old(trace: Trace, verdict: Verdict) -> str | None:
    """Return the late answer that a server took for the list of its epoch, and read from."""
    if verdict.check != "reads are fresh":
        return None
    read = next(op for op in trace.history() if op.id == verdict.operations[-1])
    epochs = dict[str, int]()
    for event in trace.select("deliver", until=read.return_ms or 0):
        if event.data.kind == "open":
            epochs[event.data.src] = event.data.epoch
        elif event.data.kind == "log" and event.data.log == read.result:
            epoch = epochs.get(event.node or "", 0)
            if event.data.epoch < epoch:
                said = f"{event.node}, in epoch {epoch}, got a list of epoch {event.data.epoch}"
                return f"{said} at {event.time:,.0f} ms, and took it for the newest"
    return None


# Partners: they stand for classes of a later step ---------------------------------------------


class Serves(Node):
    """A server without elections: s1 leads for ever."""

    def on_start(self) -> None:
        self.waiting: dict[str, Message] = {}
        self.held: tuple[str, ...] = ()
        if self.name == "s1":
            self.send("storage", "open", epoch=1)

    def on_write(self, msg: Message) -> None:
        if self.name == "s1":
            self.waiting[msg.value] = msg
            self.send("storage", "append", epoch=1, value=msg.value)

    def on_log(self, msg: Message) -> None:
        self.held = max(self.held, msg.log, key=len)
        for value in [one for one in self.waiting if one in msg.log]:
            self.reply(self.waiting.pop(value), "ok")

    def on_read(self, msg: Message) -> None:
        if self.name == "s1":
            self.reply(msg, "ok", value=self.held)


class Votes(Node):
    """A monitor that votes for s1, whatever happens."""

    def on_ask(self, msg: Message) -> None:
        if msg.src == "s1":
            self.reply(msg, "yes", epoch=msg.epoch, sent=msg.sent)


def _forgetful(server: str, at: float) -> list[Fault]:
    """Return faults that strike two leases after `at`: monitors restart, and miss `server`."""
    at += 2 * LEASE
    cut = Partition((server,), (*MONITORS, "storage"), at, LEASE)
    return [cut, PowerLoss(("m1", "m2"), at + 5), Restart("m1", at + 10), Restart("m2", at + 10)]


WRITTEN = {"Storage": "storage", "Server": "server", "Monitor": "monitor"}
PROMISES = (
    no_errors,
    invariants.storage_is_fenced,
    a_vote_is_lent_to_one,
    invariants.leader_has_its_evidence,
    reads_are_fresh,
    *promises.log(SETTLED)[1:],
)
PARTNERS = {"Server": Serves, "Monitor": Votes}
#: The stand-in monitor has no disk, so the first two steps do not check votes.
EARLY = Setting(cluster, PROMISES, tuple(WRITTEN), PARTNERS)
RUNS = replace(EARLY, promises=(*PROMISES, invariants.votes_are_binding))
RULES = {
    invariants.FENCED: Rule(1, "Is the epoch of every message checked before anything changes?"),
    invariants.SAVED: Rule(2, "If the power fails just after this reply, what is on the disk?"),
    "a vote is lent to one": Rule(3),
    invariants.ONE_PER_EPOCH: Rule(3, "In which epochs may a monitor still grant its vote?"),
    invariants.LEASED: Rule(
        4, "When did the server ask for the older of its two newest votes in this epoch?"
    ),
    invariants.STORED: Rule(5, "Which message shows that this value is in the storage?"),
    "acked records survive": Rule(5),
    "no record twice": Rule(5),
    "failed means absent": Rule(5),
    "what was read stays": Rule(6),
    "reads are fresh": Rule(6),
    "goes on": Rule(7),
    "a vote is renewed": Rule(8, cost=True),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}
#: A vote that is not renewed costs only availability, so the hidden check does not judge it.
STEADY = replace(RUNS, promises=(*RUNS.promises, a_vote_is_renewed))

CALM = Situation(
    "nothing goes wrong", "What does each reply guarantee to the server that receives it?"
)
SLEEPS = Situation(
    "the leader is paused",
    "The leader does not know that it was paused. What stops its reads and its writes?",
    lambda at: [Pause("s1", at, 400)],
)
DIES = Situation(
    "the leader crashes",
    "When may the monitors vote for the other server?",
    lambda at: [Crash("s1", at)],
)
INTERNAL = ("ask", "yes", "no", "open", "append", "log", "outdated")
AIMED = Attack(
    Adversary(
        (*MONITORS, "storage"),
        (
            Late(INTERNAL, (50, 200, 320)),
            Lose(("yes", "log")),
            Repeat(("ask", "append")),
            Kill((5,), power=True),
            Kill((5,), SERVERS),
            Freeze((200,), SERVERS),
            Isolate((200,), SERVERS, among=(*MONITORS, "storage")),
        ),
        cases=9,
        since=0,
        until=320,
        reach=60,
        waives=("goes on",),  # split votes can outlast any deadline
    ),
    (CALM, Situation("the leader pauses", "", lambda at: [Pause("s1", at, 220)])),
)

HARMLESS = situations(
    RUNS,
    "an old leader does no harm",
    2,
    CALM,
    SLEEPS,
    Situation(
        "a write comes late",
        "Is the sender still the leader when its write arrives?",
        lambda at: [
            Delay(300, "s1", "storage", at, 60),
            Partition(("s1",), MONITORS, at + 30, 400),
            Cut("storage", "s2", at, 420),
        ],
    ),
    Situation(
        "an answer comes late",
        "Has the storage changed since it sent this reply?",
        lambda at: [
            Delay(600, "storage", "s1", at, 720),
            Pause("s1", at + 60, 250),
            Crash("s2", at + 400),
        ],
    ),
    Situation(
        "the storage loses power",
        "What must the storage save before it replies?",
        lambda at: [PowerLoss("storage", at), Restart("storage", at + 10)],
    ),
    Situation(
        "the storage's replies overtake each other",
        "Can a late reply of the same epoch replace the list with a shorter one?",
        lambda at: [Delay(70, "storage", "s1", at, 30), Delay(50, "storage", "s1", at + 100, 30)],
    ),
    AIMED,
    label="a former leader is fenced",
)
ONE = situations(
    RUNS,
    "one leader at a time",
    1,
    Situation(
        "the leader hears no monitor",
        "The leader reads from memory. How long can it be sure that there is no other leader?",
        lambda at: [Partition(("s1",), (*MONITORS, "storage"), at, 400)],
    ),
    Situation(
        "the leader hears one monitor",
        "The other two monitors can elect a new leader. Is one vote enough?",
        lambda at: [Partition(("s1",), ("m2", "m3", "storage"), at, 400)],
    ),
    Situation(
        "clocks differ",
        "Whose clock decides when a vote expires? Do you compare times from two clocks?",
        lambda at: [
            *(ClockSkew(one, 120) for one in MONITORS),
            Partition(("s1",), (*MONITORS, "storage"), at, 400),
        ],
    ),
    Situation(
        "answers are late",
        "Does the lease start when you send the request, or when the reply arrives?",
        lambda at: [
            *(Delay(110, one, "s1", at - 40, 60) for one in MONITORS),
            *(Cut("s1", one, at, 400) for one in (*MONITORS, "storage")),
        ],
    ),
    Situation(
        "the monitors' clocks are behind",
        "A monitor can measure a lease only on its own clock. Which times does it compare?",
        lambda at: [
            *(ClockSkew(one, -120) for one in MONITORS),
            Partition(("s1",), (*MONITORS, "storage"), at, 200),
        ],
    ),
    Situation(
        "a vote from an earlier epoch arrives late",
        "The server has started a new epoch since it asked for this vote. Does it still count?",
        lambda at: [
            Crash("s2", 0),
            Cut("s1", "m2", 0, 8),
            Cut("s1", "m3", 0, 100),
            Delay(20, "m1", "s1", 0, 8),  # m1 votes in epoch 1, and m2 in epoch 2
            Crash("s1", 8),
            Restart("s1", 10),
        ],
    ),
)
AGAIN = situations(
    RUNS,
    "votes survive a restart",
    1,
    Situation(
        "two monitors lose power",
        "Could a vote from before the power loss still be valid?",
        lambda at: [
            Partition(("s1",), (*MONITORS, "storage"), at, 400),
            PowerLoss(("m1", "m2"), at + 5),
            Restart("m1", at + 10),
            Restart("m2", at + 10),
        ],
    ),
    # Late enough for monitors that are slow to lend their first vote; either server may have it.
    *(
        Situation(
            f"{server} is cut off later in the run, and two monitors lose power",
            "After which starts could the monitor's previous vote still be valid?",
            partial(_forgetful, server),
        )
        for server in SERVERS
    ),
)

STORM = Schedule(
    ("Crash", "Pause", "Partition", "Cut", "Delay", "Duplicate", "Reorder"),
    (1, 3), (*SERVERS, *MONITORS), since=0.15, until=0.7, longest=0.4,
)  # fmt: skip

LAB = lab(
    "03-failover",
    "Leases and fencing",
    WRITTEN,
    checks=(
        situations(EARLY, "the storage answers", 0, CALM, step="storage", needs=("Storage",)),
        situations(
            EARLY, "the server leads", 0, CALM, step="server", needs=("Storage", "Server")
        ),
        situations(STEADY, "another one leads", 0, CALM, DIES, step="monitor",
                   label="the standby takes over"),
        HARMLESS,
        ONE,
        AGAIN,
        situations(
            STEADY,
            "goes on without a server or a monitor",
            1,
            DIES,
            Situation(
                "a monitor crashes",
                "How many of three votes are enough?",
                lambda at: [Crash("m1", at), Pause("s1", at + 50, 300)],
            ),
            label="survives one failure",
        ),
        hidden(RUNS, "mishaps of all kinds, hidden seeds", 3, STORM, HARMLESS, ONE, AGAIN,
               label="random faults, hidden seeds"),
    ),
    numbers=(
        number(
            "seconds without writes", 40.5, 0.1,
            "add up the worst case of detection, promotion and redirection",
            near={10.5: "clients may still have the old address", 30: "detection comes first"},
        ),
        number(
            "writes lost", 300, 1, "how many writes arrive during the 150 ms of lag?"
        ),
    ),
    hints=(
        Hint("list of old", "Has the storage changed since it sent that list?", list_of_old),
    ),
    rules=RULES,
    visible_seeds=(1, 2, 3),
)  # fmt: skip
