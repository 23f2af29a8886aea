"""The capstone of deep dive A: one replica of a log that outlives its leader.

Controller, producers and consumers are given. b1 leads until something happens to it.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from random import Random

from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.dives.message_log import lab_invariants as invariants
from dsviz.dives.message_log import runs
from dsviz.dives.message_log.lab_nodes import BROKERS, Controller, Producer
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
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

EVERY, WITHIN = 30, 300  # ms: between records of a producer; until one is stored
END = 60  # ms after the last record: all is read once more


def cluster(kind: str, classes: Classes, seed: int, over: float) -> Scenario:
    """Three brokers of a kind, a controller, two producers, and one who reads at every broker."""
    until = int(over) + WITHIN
    words = iter(Random(f"{seed}/values").sample(range(1000, 10_000), until // EVERY * 2 + 2))
    nodes: dict[str, Node] = {}
    for name, first in (("p1", 40), ("p2", 53)):
        times = range(first, until, EVERY)
        writes = [Op("write", "log", f"r{next(words)}", "b1", at) for at in times]
        nodes[name] = Producer(operations=tuple(writes), timeout=900.0)
    reads = [
        Op("read", broker, to=broker, at=at)
        for at in (*range(110, until, 50), until + END)
        for broker in BROKERS
    ]
    nodes["reader"] = OpenLoop(operations=tuple(reads), timeout=60.0)
    nodes |= {"ctl": Controller()} | dict.fromkeys(BROKERS, classes[kind]())
    return Scenario("a log on three brokers", nodes, until + END + 20, Network(2.0))


def nothing_is_lost(trace: Trace) -> Verdict:
    """Judge: what was reported as stored is in every log in the end, and who runs shows its log."""
    name, stopped = "nothing is lost", set[str]()
    for fault in sorted(trace.faults, key=lambda fault: fault.at):
        if isinstance(fault, Crash | PowerLoss):
            stopped |= {*fault.nodes}
        elif isinstance(fault, Restart):
            stopped -= {fault.node}
    stored = [op for op in trace.history() if op.f == "write" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read" and op.key not in stopped):
        if (read.call_ms or 0.0) < trace.duration - END:
            continue
        if read.status != "ok":
            said = f"{read.key} was asked at {read.call_ms:,.0f} ms for its log"
            return promises.broken(name, trace, f"{said}, and did not answer", read)
        for op in (op for op in stored if op.value not in read.result):
            said = f"{op.value} was acknowledged at {op.return_ms:,.0f} ms"
            said += f", and {read.key} does not have it at the end of the run"
            return promises.broken(name, trace, said, op, read)
    return Verdict(name, "ok", "Every acknowledged record is in every log.")


def readers_agree(trace: Trace) -> Verdict:
    """Judge: of two reads the one is the beginning of the other, whichever brokers were asked. So
    nothing vanishes that was read, and logs are the same below the high watermark."""
    name = "readers agree"
    reads = [op for op in trace.history() if op.f == "read" and op.status == "ok"]
    for place, read in enumerate(reads[1:], 1):
        longest = max(reads[:place], key=lambda op: len(op.result))
        for old, new in zip(longest.result, read.result, strict=False):
            if old != new:
                said = f"{longest.key} showed {old} at {longest.return_ms:,.0f} ms"
                said += f", and {read.key} {new} in its place at {read.return_ms:,.0f} ms"
                return promises.broken(name, trace, said, longest, read)
    return Verdict(name, "ok", "All reads saw the same log.")


def in_order(trace: Trace) -> Verdict:
    """Judge: the records of a producer are in the log in the order in which it sent them."""
    name, history = "in order", trace.history()
    reads = [op for op in history if op.f == "read" and op.status == "ok"]
    for producer in ("p1", "p2") if reads else ():
        sent = [op.value for op in history if op.process == producer]
        kept = [value for value in reads[-1].result if value in sent]
        for value, right in zip(kept, sent, strict=False):
            if value != right:
                said = f"{producer} sent {right} before {value}, and the log has {value} first"
                return promises.broken(name, trace, said, reads[-1])
    return Verdict(name, "ok", "Each producer's records are in order.")


WRITTEN = {"Leader": "leader", "Follower": "follower", "Broker": "broker"}
JUDGED = (
    no_errors,
    nothing_is_lost,
    promises.no_record_twice,
    readers_agree,
    in_order,
    promises.goes_on(WITHIN),
    invariants.reveals_only_what_is_safe,
    invariants.ignores_other_epochs,
)
RULES = {
    invariants.ACKNOWLEDGED: Rule(1, "Which brokers had this record when it was acknowledged?"),
    invariants.SHOWN: Rule(2, "Up to which offset was this broker's log known to be committed?"),
    "readers agree": Rule(2),
    "no record twice": Rule(3),
    "in order": Rule(3),
    invariants.FENCED: Rule(4, "Does a fetch from another epoch say what the follower has now?"),
    "nothing is lost": Rule(5),
    "goes on": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
# Disks are written back at 100 and 200 ms: a power loss has to find something that is not.
RUNS = Setting(partial(cluster, "Broker"), JUDGED, ("Broker",), begin=152.0, spread=5)
LEADS = replace(RUNS, cluster=partial(cluster, "Leader"), classes=("Leader",))
FOLLOWS = replace(RUNS, cluster=partial(cluster, "Follower"), classes=("Follower",))

# What can go wrong, by the step that has to think of it -------------------------------------------

CALM = Situation(
    "no faults",
    "A producer retries while it waits. Which brokers have its record when you reply “ok”?",
)
LEADING = (
    CALM,
    Situation(
        "the leader crashes",
        "Does the new leader have every acknowledged record, and the producer state?",
        lambda at, later: [Crash("b1", at + later)],
        after=(0, 8),
    ),
    Situation(
        "the leader is cut off, and then crashes",
        "Only the leader had these records. Did it acknowledge them, or let a consumer read them?",
        lambda at: [Cut("b1", "b2", at, 60), Cut("b1", "b3", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        "the leader is cut off for a long time, and then crashes",
        "How many brokers must have a record before it is acknowledged?",
        lambda at: [Cut("b1", "b2", at, 200), Cut("b1", "b3", at, 200), Crash("b1", at + 180)],
    ),
)
# A started broker's log is still empty in step 1, so that none differs from its leader's.
LEADING_ALONE = (
    Situation(
        "a follower's fetches are delayed, and the leader crashes",
        "A producer sends to every broker. Which of them may append its record?",
        lambda at: [Delay(10, "b2", "b1", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        "a follower crashes and restarts",
        "A new epoch begins with the same leader. Which producers are still waiting for “ok”?",
        lambda at: [Crash("b3", at), Restart("b3", at + 110)],
    ),
    Situation(
        "only a follower that is behind stays up",
        "Two of three brokers had the record. Does the new leader have it?",
        lambda at: [
            Cut("b1", "b2", at, 60),
            Crash("b1", at + 60),
            Crash("b3", at + 60),
            Restart("b3", at + 80),
        ],
    ),
)
FOLLOWING = (
    Situation(
        "the leader crashes while its successor is behind",
        "Two of three brokers had the record. Does every member of the ISR have it?",
        lambda at: [Cut("b1", "b2", at, 60), Crash("b1", at + 60)],
    ),
    Situation(
        "a fetch response is delayed, and the leader crashes",
        "This response was correct when it was sent. Has your log changed since then?",
        lambda at: [Delay(50, "b1", "b2", at, 15), Crash("b1", at + 50)],
    ),
    Situation(
        "the leader loses power, and restarts at once",
        "The followers still treat it as their leader. What do they have that it has lost?",
        lambda at: [
            PowerLoss("b1", at),
            Restart("b1", at + 5),
            Delay(20, "b1", "ctl", at + 5, 20),  # until it is heard of, it does not know who leads
        ],
    ),
    Situation(
        "the old leader comes back",
        "It appended records that nobody else received. What does the leader have there?",
        lambda at: [Partition(("b1",), ("b2", "b3", "ctl"), at, 150)],
    ),
    Situation(
        "two leaders in a row are cut off",
        "The leader has no records from its last epoch. Which earlier epoch do they share?",
        lambda at: [
            Cut("b1", "b2", at, 60),  # b2 has less of the first epoch than b3
            Crash("b1", at + 60),
            Partition(("b2",), ("b3",), at + 60, 200),
            Partition(("b2",), ("ctl",), at + 160, 100),
        ],
    ),
    Situation(
        "two leaders in a row crash",
        "A producer sends to every broker. Which of them may append its record?",
        lambda at: [
            Crash("b1", at),
            Cut("b2", "b3", at + 70, 60),
            Restart("b1", at + 100),
            Crash("b2", at + 90),
        ],
    ),
)
STARTING = (
    Situation(
        "all brokers crash",
        "Every broker has restarted. Did it reload its records from the disk?",
        lambda at: [
            *(Crash(broker, at) for broker in BROKERS),
            *(Restart(broker, at + 20) for broker in BROKERS),
        ],
    ),
    Situation(
        "a follower loses power",
        "The disk wrote the records in no particular order. Can you keep those after a gap?",
        lambda at, later: [
            PowerLoss("b3", at + later, torn=later > 0),
            Restart("b3", at + later + 5),
        ],
        after=(-75, 28, 35, 43),  # at first nothing was written, then part of it
    ),
    Situation(
        "a follower loses power, and later all crash",
        "This is its second recovery. What did the first one leave in the file?",
        lambda at, later: [
            PowerLoss("b3", at + later, torn=True),
            Restart("b3", at + later + 5),
            *(Crash(broker, at + 130) for broker in BROKERS),
            *(Restart(broker, at + 140) for broker in BROKERS[:2]),
            Restart("b3", at + 160),
        ],
        after=(28, 35, 43),
    ),
)
REELECTED = Situation(
    "the old leader comes back and leads again, while one producer is cut off",
    "Its log has changed since it last led. What does it still remember from that epoch?",
    lambda at: [
        Partition(("b1",), ("b2", "b3", "ctl"), at, 130),
        *(Cut("p1", broker, at, 340) for broker in BROKERS[1:]),
        Cut("p1", "b1", at + 60, 280),
        Crash("b2", at + 210),
    ],
)
_TRUNCATED = Situation(
    "the old leader leads again, and a follower's fetches are lost",
    "Both logs have been truncated since it last led. What has this follower confirmed since?",
    lambda at: [
        Partition(("b1", "b3"), ("b2", "ctl"), at, 130),  # b3 gets records that b2 lacks
        Partition(("p1", "p2"), ("b2",), at, 220),  # b2 leads, and its log stays short
        Crash("b2", at + 220),
        Cut("b3", "b1", at + 220, 130),
    ],
)
COPYING = ("fetch", "records", "role", "alter_isr")
MOVES = (Lose(), Late(COPYING, (40, 130)), Repeat(COPYING), Kill((5, 110)), Freeze((90,)))
#: Epochs change in these starts, so that a late message meets a new one.
AIMED = Attack(
    Adversary(
        BROKERS,
        (*MOVES, Isolate((110,), among=(*BROKERS, "ctl"))),
        8,
        since=100,
        until=260,
        reach=60,
    ),
    (LEADING_ALONE[1], FOLLOWING[3]),
)
STALE = Situation(
    "messages between brokers arrive in the next epoch",
    "The same broker leads in both epochs. Is what was sent in the old one still true?",
    lambda at: [
        Crash("b3", at),
        Restart("b3", at + 5),
        Delay(40, "b2", "b1", at - 15, 20),
        Delay(40, "b1", "b2", at - 15, 20),
    ],
)


class Storm(Schedule):
    """Faults by chance. Where no broker crashes, one may lose power besides."""

    def __call__(self, scenario: Scenario, seed: int) -> tuple[Fault, ...]:
        faults = super().__call__(scenario, seed)
        if any(isinstance(fault, Crash) for fault in faults):
            return faults
        draw = Random(f"{seed}/power")
        broker, at = draw.choice(BROKERS), self.since * scenario.duration + draw.randrange(100)
        lost = PowerLoss(broker, at, torn=True), Restart(broker, at + draw.randrange(5, 100))
        return tuple(sorted((*faults, *lost), key=lambda fault: fault.at))


STORM = Storm(
    ("Crash", "Pause", "Partition", "Cut", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=BROKERS,
    since=0.3,
    until=0.9,
    longest=0.5,
)

# Without its last incident: what no disk had when all lost their power, no broker can keep.
DAY = game_day(runs.game_day("G4").faults, (*BROKERS, "ctl"), faster=20)

# Steps accompany the work, checks give the marks ------------------------------------------------

SAFE = situations(
    RUNS,
    "what is reported stays",
    3,
    *LEADING,
    *FOLLOWING,
    STALE,
    REELECTED,
    AIMED,
    _TRUNCATED,
    label="acknowledged records survive",
)
STARTS = situations(RUNS, "it starts again", 2, *STARTING, label="recovery from disk")

LAB = lab(
    "A-message-log",
    "One log on three brokers",
    WRITTEN,
    checks=(
        situations(
            LEADS, "it leads", 0, *LEADING, *LEADING_ALONE, STALE, step="leader", label="the leader"
        ),
        situations(
            FOLLOWS,
            "it follows",
            0,
            *FOLLOWING,
            REELECTED,
            _TRUNCATED,
            step="follower",
            label="the follower",
        ),
        situations(RUNS, "it restarts", 0, *STARTING, step="broker", label="recovery"),
        SAFE,
        STARTS,
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            SAFE,
            STARTS,
            last=DAY,
            label="random faults, hidden seeds",
        ),
    ),
    numbers=(
        number(
            "records lost",
            6000,
            1,
            "how many records arrive in the 5 seconds between two syncs?",
            near={
                1000: "that is only one partition",
                18000: "count each record once, not once per replica",
            },
        ),
        number(
            "records processed twice",
            2000,
            1,
            "how many records arrive in the 5 seconds between two commits?",
            near={1000: "it reads two partitions", 6000: "it reads two of the six"},
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
