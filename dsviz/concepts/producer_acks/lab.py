"""Lab 12 · What is acknowledged is on every broker that may lead.

The learner writes the leader's half of a broker, the controller that keeps the list of those in
sync, and the producer that knows what it does not know.
"""

from __future__ import annotations

from functools import partial
from random import Random

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_acks import lab_invariants as invariants
from dsviz.grading.adversary import Adversary, Kill, Late, Lose, Repeat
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
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.old_names import moved_from
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Partition, Pause, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

__getattr__ = moved_from(__name__)

BROKERS: tuple[str, ...] = ("b1", "b2", "b3")
EVERY, NOTICED = 30, 100  # ms: between records; until silence is noticed
RECOVERY, WITHIN = 400, 150  # ms: after the last fault; from then on, to store a record
REPEATS_WISH = "a lost proposal is repeated"
DROPS_FOLLOWER = "writes go on without a follower"


class App(OpenLoop):
    """Has records sent, and notes what it is told of them."""

    def on_unsure(self, msg: Message) -> None:
        self.answer("info", None, msg.re)


class Reader(OpenLoop):
    """Reads the whole log from whoever leads."""

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        for other in BROKERS[1:]:
            self.ask_again(other)


class Watch(Node):
    """Tells the controller, again and again, which brokers can be heard."""

    def on_start(self) -> None:
        self.heard = dict.fromkeys(BROKERS, self.now)
        self.set_timer("look", 50)

    def on_beat(self, msg: Message) -> None:
        self.heard[msg.src] = self.now

    def on_timer_look(self) -> None:
        alive = tuple(broker for broker, at in self.heard.items() if self.now - at < NOTICED)
        self.send("ctl", "alive", brokers=alive)
        self.set_timer("look", 50)


def cluster(classes: Classes, seed: int, over: float) -> Scenario:
    """A producer, three brokers and a controller; all is read now and then, and at the end."""
    until = int(over) + RECOVERY + 2 * EVERY
    words = iter(Random(f"{seed}/values").sample(range(1000, 10_000), until // EVERY + 1))
    writes = [Op("write", "t", f"w{next(words)}", "p", at) for at in range(50, until, EVERY)]
    reads = [Op("read", "t", to="b1", at=at) for at in (*range(100, until, 100), until + WITHIN)]
    nodes = {
        "app": App(operations=tuple(writes), timeout=500.0),
        "reader": Reader(operations=tuple(reads), timeout=60.0),
        "p": classes["Producer"](),
        "ctl": classes["Controller"](),
        "watch": Watch(),
    } | dict.fromkeys(BROKERS, classes["Broker"]())
    return Scenario("three brokers", nodes, until + WITHIN + 10, Network(2.0))


def failed_means_absent(trace: Trace) -> Verdict:
    """Check that no failed record is in the log, unless the network duplicated one of its tries.

    One copy may then be refused and the other one written, which no producer can know.
    """
    verdict = promises.failed_means_absent(trace)
    if verdict.ok:
        return verdict
    failed = {op.value for op in trace.history() if op.id in verdict.operations}
    tries = [e.data.id for e in trace.select("deliver", kind="produce") if e.data.value in failed]
    excused = Verdict(verdict.check, "ok", "Only a duplicate was written.", label=verdict.label)
    return excused if len(set(tries)) < len(tries) else verdict


def recovers(trace: Trace) -> Verdict:
    """Check that records are stored promptly once the cluster has had time to recover.

    Before that, a producer may report that a record was refused.
    """
    calm = last_fault(trace)
    since = calm + RECOVERY if trace.faults else 0.0
    deaf = any(isinstance(fault, Cut) and fault.ends is None for fault in trace.faults)
    name, label = "goes on", "writes succeed after recovery"
    if deaf:  # to wait for that follower is only slow, but to abandon a wish is a bug
        wishes = trace.select(("deliver", "drop"), kind="alter_isr")
        lost = wishes and wishes[-1].what == "drop"
        name, label = (REPEATS_WISH, REPEATS_WISH) if lost else (name, DROPS_FOLLOWER)
        # The follower falls behind only with the next record, which shrinking may postpone.
        calls = (op.call_ms or 0.0 for op in trace.history() if op.f == "write")
        behind = min((at for at in calls if at >= calm), default=calm)
        since = max(since, behind + RECOVERY - EVERY)
    for op in (op for op in trace.history() if op.f == "write" and (op.call_ms or 0.0) >= since):
        due = (op.call_ms or 0.0) + WITHIN
        if op.status != "ok" or (op.return_ms or 0.0) > due:
            said = f"write {op.value}, sent at {op.call_ms:,.0f} ms, was not acknowledged by "
            said += f"{due:,.0f} ms, although there were no new faults after {calm:,.0f} ms"
            return broken(name, trace, said, op, label=label)
    return Verdict(name, "ok", "Every write after the recovery was acknowledged.", label=label)


# Partners: they stand for classes of a later step ---------------------------------------------


class Agrees(Node):
    """A controller that agrees to every list, and takes off it who cannot be heard."""

    def on_start(self) -> None:
        self.epoch, self.isr = 1, BROKERS
        self.tell()

    def tell(self) -> None:
        self.broadcast(BROKERS, "role", epoch=self.epoch, isr=self.isr)

    def agree(self, isr: tuple[str, ...]) -> None:
        if isr != self.isr:
            self.epoch, self.isr = self.epoch + 1, isr
        self.tell()

    def on_alive(self, msg: Message) -> None:
        self.agree(tuple(broker for broker in self.isr if broker in msg.brokers))

    def on_alter_isr(self, msg: Message) -> None:
        if msg.epoch == self.epoch:
            self.agree(msg.isr)


class Sends(Node):
    """A producer that sends to all brokers, again and again, until one has stored it."""

    def on_start(self) -> None:
        self.asked: dict[int, Message] = {}

    def on_role(self, msg: Message) -> None:
        pass

    def on_write(self, msg: Message) -> None:
        self.asked[msg.id] = msg
        self.on_timer_again(msg.id)

    def on_timer_again(self, seq: int) -> None:
        if seq in self.asked:
            self.broadcast(BROKERS, "produce", seq=seq, value=self.asked[seq].value)
            self.set_timer("again", 50, seq=seq)

    def on_stored(self, msg: Message) -> None:
        if msg.seq in self.asked:
            self.reply(self.asked.pop(msg.seq), "ok")

    def on_refused(self, msg: Message) -> None:
        pass


WRITTEN = {"Broker": "broker", "Controller": "controller", "Producer": "producer"}
OUTCOME = (
    promises.acked_records_survive,
    promises.no_record_twice,
    promises.what_was_read_stays,
    failed_means_absent,
    recovers,
)


def setting(*stand_ins: str) -> Setting:
    """Return the setting in which these nodes are not the student's yet."""
    protocol = partial(invariants.follows_the_protocol, stand_ins=stand_ins)
    partners: dict[str, type[Node]] = {"Controller": Agrees, "Producer": Sends}
    return Setting(cluster, (no_errors, protocol, *OUTCOME), tuple(WRITTEN), partners)


RUNS, BROKERS_ALONE, NO_PRODUCER = setting(), setting("ctl", "p"), setting("p")
RULES = {
    invariants.ELIGIBLE: Rule(1, "Which brokers are sure to have every committed record?"),
    invariants.EPOCHS: Rule(2),
    invariants.SAFE: Rule(
        3, "Whose fetches, from which epoch, show that this record is committed?"
    ),
    "acked records survive": Rule(3),
    "what was read stays": Rule(3),
    invariants.WISHED: Rule(4, "The controller may have accepted your proposal already."),
    invariants.CAUGHT_UP: Rule(4, "A member of the ISR may become the leader at any moment."),
    REPEATS_WISH: Rule(4, "The last proposal never reached the controller. Do you repeat it?"),
    "no record twice": Rule(5, "The producer retries. Do you look for the record in your log?"),
    invariants.TRUTH: Rule(6, "What do you know about each attempt to send this record?"),
    "failed means absent": Rule(6),
    "goes on": Rule(7),
    DROPS_FOLLOWER: Rule(8, cost=True),
    "no errors": Rule(9),
    "comes to rest": Rule(9),
}

# What can go wrong, by the class that has to think of it ----------------------------------------

ACKNOWLEDGES = (
    Situation("nothing goes wrong", "Which replicas must have a record before you acknowledge it?"),
    Situation(
        "the leader dies",
        "Would a record survive if the leader crashed right after acknowledging it?",
        lambda at, later: [Crash("b1", at + later)],
        after=(0, 10, 20),
    ),
    Situation(
        "the leader dies after a read",
        "Which records may a consumer see, given that the leader can crash at any moment?",
        lambda at: [Cut("b1", "b2", at, 100), Cut("b1", "b3", at, 100), Crash("b1", at + 60)],
    ),
    Situation(
        "a follower pauses, and the leader dies",
        "Does every broker that can be elected have the record?",
        lambda at: [Pause("b2", at, 80), Crash("b1", at + 70)],
    ),
)
IS_CUT_OFF = Situation(
    "the leader is cut off, with a follower",
    "Do you stop waiting for a follower before the controller has removed it from the ISR?",
    lambda at: [Partition(("b1", "b3", "p"), ("b2", "ctl", "watch"), at, 300)],
)
HEARS_NOTHING = (
    Situation(
        "a follower is cut off for good",
        "Two brokers are healthy. When does the leader stop waiting for the third?",
        lambda at: [Cut("b1", "b2", at)],
    ),
    Situation(
        "a follower is cut off for good, and the first proposals are lost",
        "The controller never answered. Do you ask again?",
        lambda at: [Cut("b1", "b2", at), Cut("b1", "ctl", at, 230)],
    ),
    Situation(
        "the old leader returns, and is then cut off for good",
        "Does a newly elected leader also remove slow followers?",
        lambda at: [Crash("b1", at), Restart("b1", at + 10), Cut("b2", "b1", at + 160)],
    ),
)
IS_ALONE = Situation(
    "the followers are cut off, and the leader loses power",
    "How many brokers have a record when you acknowledge it?",
    lambda at: [
        Cut("b1", "b2", at, 260),
        Cut("b1", "b3", at, 260),
        PowerLoss("b1", at + 240),
        Restart("b1", at + 300),
    ],
)
ELECTS = (
    Situation(
        "the leader loses power and is back soon",
        "A broker that has lost power may have lost its log. Which broker should lead?",
        lambda at: [PowerLoss("b1", at), Restart("b1", at + 20)],
    ),
    Situation(
        "an eligible replica loses power",
        "It had every committed record when it left the ISR. Does it still have them?",
        lambda at: [
            Cut("b1", "b2", at, 260),
            Cut("b1", "b3", at, 260),
            PowerLoss("b2", at + 200),
            Restart("b2", at + 205),
            Crash("b1", at + 210),
        ],
    ),
    Situation(
        "a fetch arrives late",
        "A fetch from an earlier epoch may describe a log that has since been truncated.",
        lambda at: [
            Cut("p", "b1", at, 300),
            Delay(60, "b2", "b1", at + 40, 40),
            PowerLoss("b2", at + 80),
            Restart("b2", at + 82),
            Cut("b1", "b2", at + 82, 200),
            Crash("b1", at + 150),
            Pause("b3", at + 150, 200),
        ],
    ),
    Situation(
        "a follower returns, but receives no records",
        "Any member of the ISR can be elected. What must a follower have before it joins?",
        lambda at: [
            Pause("b2", at, 170),
            Cut("b1", "b2", at + 160, 200),
            Crash("b1", at + 200),
            Pause("b3", at + 200, 200),
        ],
    ),
    Situation(
        "a proposal arrives late",
        "The ISR has changed since this proposal was sent. Does the controller still accept it?",
        lambda at: [
            Crash("b2", at),
            Restart("b2", at + 10),
            Delay(250, "b1", "ctl", at + 12, 40),
            Cut("b1", "b2", at + 70, 400),
            Crash("b1", at + 310),
            Pause("b3", at + 310, 200),
        ],
    ),
    Situation(
        "the answer to a proposal is lost",
        "You proposed a larger ISR and got no answer. Which brokers may be in it now?",
        lambda at: [
            Pause("b3", at, 160),
            Cut("ctl", "b1", at + 158, 150),
            Cut("ctl", "b2", at + 158, 150),
            Crash("b1", at + 260),
            Pause("b2", at + 260, 200),
        ],
    ),
    Situation(
        "all brokers crash",
        "Every broker has restarted. Does your controller still have one that it can elect?",
        lambda at: [
            *(Crash(broker, at) for broker in BROKERS),
            *(Restart(broker, at + 30) for broker in BROKERS),
        ],
    ),
    Situation(
        "the controller loses power",
        "Does the controller remember everything that it has announced?",
        lambda at: [
            Pause("b2", at, 210),
            Crash("b1", at + 200),
            PowerLoss("ctl", at + 200),
            Restart("ctl", at + 205),
        ],
    ),
)
KNOWS = (
    Situation(
        "answers to the producer get lost",
        "The record may have been appended although no reply arrived. What should you report?",
        lambda at: [Cut("b1", "p", at, 420)],
    ),
    Situation(
        "answers to the producer come late",
        "The record was sent again before its answer came. How many answers will there be?",
        lambda at: [Delay(60, "b1", "p", at, 100)],
    ),
    Situation(
        "the followers pause for a long time",
        "A record was sent several times. What does each answer say, and what does a missing one?",
        lambda at: [Pause("b2", at, 630), Pause("b3", at, 630)],
    ),
    Situation(
        "one attempt is unanswered, and the refusals of the others arrive twice",
        "Do you count refusals, or the attempts that were refused?",
        lambda at: [
            Pause("b2", at, 630),
            Pause("b3", at, 630),
            Duplicate(1.0, "b1", "p", at, 400),
        ],
    ),
)
_LEADS_AGAIN = Situation(
    "a leader is reelected after its log was truncated",
    "The followers' logs have changed too. What do you still remember from your earlier epoch?",
    lambda at: [
        Partition(("b1", "b3"), ("b2", "ctl", "watch"), at, 200),  # b3 gets records that b2 lacks
        Cut("p", "b2", at, 450),  # b2 leads, and its log stays short
        Cut("b3", "b2", at + 200, 40),  # b1 rejoins first, so it is the next leader
        Cut("b2", "watch", at + 280, 250),
        Cut("b3", "b1", at + 280, 250),
    ],
)
WISHES = ("alter_isr", "role", "restarted", "fetch", "stored")
#: It starts from runs in which the list shrinks and grows, so that faults hit those changes.
#: Brokers only crash, because a power loss at the wrong broker loses records in any design.
AIMED = Attack(
    Adversary(
        (*BROKERS, "ctl"),
        (
            Lose(WISHES),
            Late(WISHES, (60, 200)),
            Repeat(WISHES),
            Kill((2, 120), BROKERS),
            Kill((2,), ("ctl",), power=True),
        ),
        cases=6,
        since=150,
        until=420,
        reach=60,
    ),
    (
        Situation("a follower is cut off for a while", "", lambda at: [Cut("b1", "b2", at, 220)]),
        ELECTS[0],
    ),
)
STORM = Schedule(
    ("Crash", "Pause", "Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=BROKERS,
    since=0.15,
    until=0.8,
    longest=0.5,
)

# Steps accompany the work, checks give the marks ------------------------------------------------

BROKER, BOTH = ("Broker",), ("Broker", "Controller")
STEPS = (
    situations(
        BROKERS_ALONE,
        "it waits",
        0,
        *ACKNOWLEDGES,
        KNOWS[1],
        label="the leader waits for the ISR",
        step="broker",
        needs=BROKER,
    ),
    situations(
        BROKERS_ALONE,
        "it goes on",
        0,
        HEARS_NOTHING[0],
        IS_CUT_OFF,
        label="the ISR shrinks",
        step="look",
        needs=BROKER,
    ),
    situations(
        NO_PRODUCER,
        "a safe one leads",
        0,
        IS_ALONE,
        *ELECTS,
        label="elections are safe",
        step="controller",
        needs=BOTH,
    ),
    situations(
        RUNS,
        "it knows what it knows",
        0,
        *ACKNOWLEDGES[:2],
        *KNOWS,
        label="the producer reports the outcome",
        step="producer",
    ),
)
KEPT = situations(
    RUNS,
    "what is reported stays",
    2,
    *ACKNOWLEDGES,
    IS_CUT_OFF,
    IS_ALONE,
    label="acknowledged records survive",
)
ONCE = situations(RUNS, "once, or not at all", 1, *KNOWS, label="no duplicates or false failures")
SAFE = situations(RUNS, "a safe replica leads", 1, *ELECTS, AIMED, _LEADS_AGAIN)

LAB = lab(
    "12-producer-acks",
    "In-sync replicas",
    WRITTEN,
    checks=(
        *STEPS,
        KEPT,
        ONCE,
        SAFE,
        situations(
            RUNS,
            "goes on without a follower",
            1,
            *HEARS_NOTHING,
            label="writes continue without a follower",
        ),
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            KEPT,
            ONCE,
            SAFE,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number(
            "records lost", 40, 1, "how many records arrive during the 20 ms of replication lag?"
        ),
        number(
            "minutes without writes",
            12.9,
            0.5,
            "how often are two or three of three down at once, and how long is a month?",
            near={1283: "that is for min.insync.replicas=3: one broker is enough to stop writes"},
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
