"""Lab 11 · The student's own Raft: leader election, log replication and the commit rule.

s1 has the shortest election timeout and s3 the longest. That makes the winner of each election
predictable, so a situation can aim its faults at the leader.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from dsviz.check.liveness import last_fault
from dsviz.check.random_search.chaos import Schedule
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus import lab_invariants as invariants
from dsviz.grading.adversary import Adversary, Isolate, Kill, Late, Lose, Repeat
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
from dsviz.grading.lab import Classes, Property
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Partition, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

SERVERS = ("s1", "s2", "s3")
EVERY, WITHIN = 30, 330  # ms between writes, and the deadline for a write after the last fault


class App(OpenLoop):
    """A client that sends each request to all servers, and retries every 90 ms."""

    def on_start(self) -> None:
        super().on_start()
        self.set_timer("again", 90)

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        newest = max(self.waiting)
        for other in SERVERS[1:]:
            self.ask_again(other, newest)

    def on_timer_again(self) -> None:
        for server in SERVERS:
            self.ask_again(server)
        self.set_timer("again", 90)


class Insists(OpenLoop):
    """A client that sends its request to one server only, and retries every 20 ms."""

    def on_start(self) -> None:
        super().on_start()
        self.set_timer("again", 20)

    def on_timer_again(self) -> None:
        for request, op in self.waiting.items():
            self.ask_again(str(op.to), request)
        self.set_timer("again", 20)


def cluster(kind: str, reads: int, classes: Classes, seed: int, over: float) -> Scenario:
    """Return three servers, a writer, and a client that reads every `reads` ms and at the end."""
    until = int(over) + WITHIN
    writes = [Op("write", "log", f"w{i}", "s1", at) for i, at in enumerate(range(80, until, EVERY))]
    asks = [Op("read", "log", to="s1", at=at) for at in (*range(115, until, reads), until + 30)]
    nodes = {
        "app": App(operations=tuple(writes), timeout=900.0),
        "reader": App(operations=tuple(asks), timeout=900.0),
    } | dict.fromkeys(SERVERS, classes[kind]())
    return Scenario("three servers", nodes, until + 80, Network(2.0))


def electorate(kind: str, classes: Classes, seed: int, over: float) -> Scenario:
    """Return three servers without any clients."""
    nodes = dict.fromkeys(SERVERS, classes[kind]())
    return Scenario("an election", nodes, over + WITHIN, Network(2.0))


def figure8(classes: Classes, seed: int, over: float, old: tuple[str, ...] = ("x",)) -> Scenario:
    """Return three servers where only s1 receives the writes `old` and only s2 receives write y."""
    later = over + WITHIN
    xs = tuple(Op("write", "log", value, "s1", 105) for value in old)
    y = Op("write", "log", "y", "s2", 200)
    more = [Op("write", "log", f"z{i}", "s1", later + 30 * i) for i in range(4)]
    nodes = {
        "cx": Insists(operations=xs, timeout=later),
        "cy": Insists(operations=(y,), timeout=later),
        "app": App(operations=tuple(more), timeout=900.0),
        "reader": App(operations=(Op("read", "log", to="s1", at=later + 150),), timeout=900.0),
    } | dict.fromkeys(SERVERS, classes["Server"]())
    return Scenario("figure 8", nodes, later + WITHIN, Network(2.0))


def reelected(classes: Classes, seed: int, over: float) -> Scenario:
    """Return figure 8 with three old entries, and a late write that only s1 receives."""
    scenario = figure8(classes, seed, over, ("x1", "x2", "x3"))
    old = Insists(operations=vars(scenario.nodes["cx"])["operations"], timeout=340.0)
    late = Insists(operations=(Op("write", "log", "v", "s1", 720),), timeout=over + WITHIN)
    return replace(scenario, nodes={"cv": late, **scenario.nodes, "cx": old})


def _reelected_without_restart(classes: Classes, seed: int, over: float) -> Scenario:
    """Return figure 8 with three old writes and a late one, which are each sent once, to s1."""
    scenario = figure8(classes, seed, over)
    times = {"x1": 105, "x2": 105, "x3": 105, "v": 870}
    writes = tuple(Op("write", "log", value, "s1", at) for value, at in times.items())
    client = OpenLoop(operations=writes, timeout=scenario.duration)
    return replace(scenario, nodes={**scenario.nodes, "cx": client})


# Properties ---------------------------------------------------------------------------------------


def one_leader(trace: Trace) -> Verdict:
    """Check that only one server sends `append` in each term."""
    name, label = "one leader a term", "at most one leader per term"
    led: dict[object, str] = {}
    for what in ("deliver", "drop"):
        for event in trace.select(what, kind="append"):
            term, leader = event.data.body.get("term"), event.data.src
            if led.setdefault(term, leader) != leader:
                said = f"{led[term]} and {leader} both acted as the leader of term {term}"
                return Verdict(name, "violated", said, event.time, (event.seq,), label=label)
    return Verdict(name, "ok", "No term had more than one leader.", label=label)


def somebody_leads(trace: Trace) -> Verdict:
    """Check that the run ends with exactly one leader and no election in progress."""
    name, since = "somebody leads", trace.duration - 60
    label = "a leader is elected"
    leaders = {event.data.src for event in trace.select("deliver", kind="append", since=since)}
    stands = trace.select("deliver", kind="request_vote", since=since)
    if len(leaders) == 1 and not stands:
        return Verdict(name, "ok", "The cluster settled on one leader.", label=label)
    calm = f"although there had been no faults since {last_fault(trace):,.0f} ms"
    if stands:
        said = f"{stands[0].data.src} was still requesting votes"
    elif leaders:
        said = f"{' and '.join(sorted(leaders))} were each acting as the leader"
    else:
        said = "the cluster had no leader"
    at = stands[0].time if stands else trace.duration
    seen = (stands[0].seq,) if stands else ()
    return Verdict(name, "violated", f"{said} at {at:,.0f} ms, {calm}", at, seen, label=label)


def reads_are_answered(trace: Trace) -> Verdict:
    """Check that each read that is sent after the last fault is answered."""
    name, since = "every read is answered", last_fault(trace)
    for read in (op for op in trace.history() if op.f == "read" and op.status != "ok"):
        asked = read.call_ms or 0.0
        if since <= asked <= trace.duration - 75:
            return broken(name, trace, f"the read sent at {asked:,.0f} ms was never answered", read)
    return Verdict(name, "ok", "Every read was answered.")


def reads_are_new(trace: Trace) -> Verdict:
    """Check that each read includes every write that was acknowledged before it began."""
    name, label = "reads are new", "reads are linearizable"
    stored = [op for op in trace.history() if op.f == "write" and op.status == "ok"]
    for read in (op for op in trace.history() if op.f == "read" and op.status == "ok"):
        asked = read.call_ms or 0.0
        for op in stored:
            if (op.return_ms or 0.0) < asked and op.value not in read.result:
                said = f"write {op.value} was acknowledged at {op.return_ms:,.0f} ms but is "
                said += f"missing from the read that began at {asked:,.0f} ms"
                return broken(name, trace, said, op, read, label=label)
    return Verdict(name, "ok", "Every read included all earlier acknowledged writes.", label=label)


# Settings, one per step ---------------------------------------------------------------------------

WRITTEN = {"Voter": "voter", "Replica": "replica", "Server": "server"}
SAVED = promises.saves_before_sending(
    "saved first", "state is saved before it is announced", ("request_vote", "vote", "have")
)
ELECTED = (no_errors, one_leader, SAVED, somebody_leads)
JUDGED: tuple[Property, ...] = (no_errors, one_leader, SAVED, invariants.acknowledges_what_matches)
JUDGED += (*promises.log(WITHIN)[1:], reads_are_new, reads_are_answered)
VOTES = Setting(partial(electorate, "Voter"), ELECTED, ("Voter",))
COPIES = Setting(partial(cluster, "Replica", 10_000), JUDGED, ("Replica",))
# The commit rule and confirmed reads come in step 3.
JUDGED += (invariants.acknowledges_what_is_committed, invariants.confirms_before_reading)
RUNS = Setting(partial(cluster, "Server", 100), JUDGED, ("Server",))
CHOOSES = Setting(partial(electorate, "Server"), ELECTED, ("Server",))
FIGURE8 = Setting(figure8, JUDGED, ("Server",), begin=100.0, spread=1)
REELECTED = replace(FIGURE8, cluster=reelected)
RULES = {
    "one leader a term": Rule(1),
    "somebody leads": Rule(2),
    "acked records survive": Rule(3),
    "what was read stays": Rule(3),
    "failed means absent": Rule(3),
    "no record twice": Rule(4, "Clients retry. Do you look for the value before you append it?"),
    "reads are new": Rule(5),
    invariants.CONFIRMED: Rule(
        5, "Could another leader have been elected since that confirmation?"
    ),
    "goes on": Rule(6),
    "every read is answered": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
    "saved first": Rule(8, "If the power fails just after this message, what is on the disk?"),
    invariants.MATCHING: Rule(
        9,
        "An AppendEntries proves a match only up to its last entry, and only if it passes the "
        "consistency check. That holds for a heartbeat too. What does your reply claim?",
    ),
    invariants.COMMITTED: Rule(
        10,
        "Which replies did the leader count, from which term were they, and from which term is "
        "the entry that they confirm?",
    ),
}

# Situations, grouped by the step that has to handle them ------------------------------------------

CALM = Situation(
    "no faults",
    "Follow the messages from the first election on. Which request or reply is missing or wrong?",
)
ELECTIONS = (
    CALM,
    Situation(
        "the leader crashes and restarts",
        "The other servers may have started a new term. Does the old leader adopt the higher term "
        "and follow the new leader?",
        lambda at: [Crash("s1", at), Restart("s1", at + 150)],
    ),
    Situation(
        "the leader is partitioned from its followers",
        "There are now two leaders, in different terms. When the partition heals, does the one "
        "with the lower term step down?",
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 200)],
    ),
    Situation(
        "a follower loses power after voting",
        "A server may vote only once per term, even across a restart. Does it save its vote "
        "before replying, and check it before voting again?",
        lambda at, later: [
            Partition(("s1",), ("s2",), 0, 150),
            Cut("s1", "s3", later, 90),
            PowerLoss("s3", 75),
            Restart("s3", 76),
        ],
        after=(57, 61),
    ),
    Situation(
        "a candidate loses power after voting for itself",
        "Does a candidate save its new term and its own vote before it sends RequestVote?",
        lambda at: [Cut("s1", "s2", 0, 75), PowerLoss("s1", 74), Restart("s1", 75)],
    ),
    Situation(
        "a vote is delayed",
        "The candidate has started another election since it requested this vote. Does it count "
        "only votes from its current term?",
        lambda at: [
            Partition(("s1",), ("s2",), 0, 250),
            Delay(65, "s3", "s1", 40, 60),
            Cut("s1", "s3", 75, 200),
            Crash("s3", 120),  # so that s2 times out first
            Restart("s3", 121),
        ],
    ),
)
LOGS = (
    CALM,
    Situation(
        "the leader crashes",
        "An acknowledged write must survive the leader's crash. Was the entry stored on a "
        "majority before the leader acknowledged it?",
        lambda at, later: [Crash("s1", at + later)],
        after=(0, 10, 20),
    ),
    Situation(
        "a follower with a stale log starts an election",
        "This candidate is missing committed entries. Does a voter refuse a candidate whose log "
        "is less up to date than its own?",
        lambda at: [Cut("s1", "s3", at, 70), Crash("s1", at + 70)],
    ),
    Situation(
        "a partitioned leader rejoins, and its successor crashes",
        "The old leader appended entries that were never committed. Are they replaced by the new "
        "leader's entries when it rejoins?",
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 200), Crash("s2", at + 260)],
    ),
    Situation(
        "the leader changes several times",
        "Two logs of the same length can hold different entries. Do you compare terms as well as "
        "lengths, both when voting and in the consistency check?",
        lambda at: [
            Partition(("s1",), ("s2", "s3"), at, 200),
            Crash("s2", at + 190),
            Restart("s2", at + 400),
            Crash("s3", at + 460),
        ],
    ),
    Situation(
        "a deposed leader with a longer log receives a heartbeat",
        "Its last entries were never committed. Does its reply claim that they match?",
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 90)],
    ),
    Situation(
        "a server with a stale log keeps starting elections",
        "This candidate can never win, so the other server must get its turn. Do you reset the "
        "election timer only when you grant a vote or hear from the leader?",
        lambda at: [
            Crash("s1", at),
            Crash("s2", at + 200),
            Restart("s1", at + 201),
            Cut("s1", "s2", at + 200, 700),  # postpones the deadline, to allow for split votes
        ],
    ),
    Situation(
        "an AppendEntries is delayed",
        "The follower has accepted newer entries since this AppendEntries was sent. Does it "
        "truncate its log only where an entry conflicts?",
        lambda at, later: [
            Cut("s1", "s3", at + later, 75),
            Delay(80, "s1", "s2", at + later, 30),
            Crash("s1", at + later + 75),
        ],
        after=(0, 30),  # covers both an even and an odd index for the last entry
    ),
    Situation(
        "a reply to AppendEntries is delayed",
        "The leader has appended more entries since this reply was sent. Does it advance "
        "matchIndex only as far as the reply confirms?",
        lambda at: [
            Delay(60, "s2", "s1", at, 25),
            Cut("s1", "s2", at + 25, 75),
            Cut("s1", "s3", at + 25, 75),
            Crash("s1", at + 100),
        ],
    ),
    Situation(
        "a follower loses power and the leader crashes",
        "The leader counted this follower toward a majority. Did the follower save the entry to "
        "disk before it acknowledged it?",
        lambda at: [
            Cut("s1", "s3", at, 100),
            Crash("s1", at + 70),
            PowerLoss("s2", at + 70),
            Restart("s2", at + 72),
        ],
    ),
    Situation(
        "the leader loses power and a follower crashes",
        "The leader counts itself toward the majority. Did it save the entry to its own disk "
        "before committing it?",
        lambda at: [
            Cut("s1", "s3", at + 25, 70),
            Crash("s2", at + 95),
            PowerLoss("s1", at + 95),
            Restart("s1", at + 97),
        ],
    ),
)
READS = (
    CALM,
    Situation(
        "a partitioned leader receives a read",
        "A partitioned leader does not know that it has been replaced. Does it confirm its "
        "leadership with a majority before it answers a read?",
        lambda at: [Partition(("s1",), ("s2", "s3"), at, 400)],
    ),
    Situation(
        "the followers' replies are slow",
        "These replies were sent before the read began. Do they show who leads now?",
        lambda at: [Delay(15, follower, "s1", at, 150) for follower in SERVERS[1:]],
    ),
)
ERASED = Situation(
    "an entry from an earlier term reaches a majority (Raft's Figure 8)",
    "A later leader can still overwrite such an entry. Does the leader advance its commit "
    "index only to an entry of its current term?",
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 35),  # only s1 has x, from term 1
        Crash("s1", at + 30),
        Cut("s2", "s3", at + 103, 40),  # only s2 has y, from term 2
        Crash("s2", at + 135),
        Restart("s1", at + 145),  # s1 is reelected and replicates x to s3
        Crash("s1", at + 340),
        Restart("s2", at + 341),  # s2 is reelected and overwrites x
    ],
)
STALE = Situation(
    "a reply from an earlier term reaches the reelected leader",
    "The leader's log has been overwritten since this reply was sent. Does it check its term?",
    lambda at: [
        *ERASED.faults(at),
        Delay(360, "s3", "s1", at + 262, 78),  # s3 confirms three entries, which s2 will overwrite
        Restart("s1", at + 465),
        Crash("s2", at + 520),  # s1 is elected a third time
        Cut("s1", "s3", at + 615, 200),  # only s1 has v when the old reply arrives
    ],
    setting=REELECTED,
)
_LEADS_AGAIN = Situation(
    "a leader is reelected after its log was overwritten, without a restart",
    "What does this leader still remember from its earlier terms, and is that still true?",
    lambda at: [
        Partition(("s1",), ("s2", "s3"), at, 145),  # only s1 has x1 to x3
        Cut("s2", "s3", at + 103, 40),  # only s2 has y
        Crash("s2", at + 135),  # s1 is reelected, and s3 confirms three entries
        Partition(("s1",), ("s2", "s3"), at + 340, 240),
        Restart("s2", at + 341),  # s2 is reelected and overwrites them
        Crash("s3", at + 660),
        Crash("s2", at + 660),
        Restart("s2", at + 662),  # s1 is elected a third time
        Delay(25, "s2", "s1", at + 740, 60),  # a reply that does not cover v arrives after v
    ],
    setting=replace(FIGURE8, cluster=_reelected_without_restart),
)
_OVERWRITES = (ERASED, STALE, _LEADS_AGAIN)
ADVERSARY = Adversary(
    SERVERS,
    (
        Lose(),
        Late(ms=(40, 150, 300)),
        Repeat(),
        Kill((2, 150), power=True),
        Isolate((90, 200), among=SERVERS),
    ),
    cases=14,
    until=350,
    reach=100,
    waives=("goes on", "every read is answered"),  # split votes can outlast any deadline
)
#: It starts from runs in which the leader changes, so that a late message meets a new term.
AIMED = Attack(ADVERSARY, (CALM, *ELECTIONS[1:3]))
STORM = Schedule(
    ("Crash", "Pause", "Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder"),
    count=(1, 3),
    nodes=SERVERS,
    since=0.3,
    until=0.9,
    longest=0.5,
)

# Ungraded checks for each step, then the graded checks --------------------------------------------

STEPS = (
    situations(VOTES, "one leads", 0, *ELECTIONS, step="voter", label="leader election"),
    situations(COPIES, "one log", 0, *LOGS, step="replica", label="log replication"),
    situations(RUNS, "nothing old", 0, *READS, step="server", label="linearizable reads"),
    situations(FIGURE8, "nothing erased", 0, *_OVERWRITES, step="server", label="commit rule"),
)
ELECTS = situations(CHOOSES, "one leader a term", 1, *ELECTIONS, label="leader election")
KEEPS = situations(RUNS, "what is reported stays", 2, *LOGS, AIMED, label="log replication")
READS_NEW = situations(RUNS, "reads are new", 1, *READS, label="linearizable reads")
COMMITS = situations(FIGURE8, "committed is committed", 1, *_OVERWRITES, label="commit rule")

LAB = lab(
    "11-consensus",
    "Your own Raft",
    WRITTEN,
    checks=(
        *STEPS,
        ELECTS,
        KEEPS,
        READS_NEW,
        COMMITS,
        hidden(
            RUNS,
            "mishaps of all kinds, hidden seeds",
            3,
            STORM,
            ELECTS,
            KEEPS,
            READS_NEW,
            COMMITS,
            label="random faults (hidden)",
        ),
    ),
    numbers=(
        number(
            "ms without a leader",
            230,
            6,
            "use T + R/n - h/2 + 3d, where T is the shortest election timeout, R is the width of "
            "the timeout range, h is the heartbeat interval and d is the one-way message delay",
        ),
        number(
            "minutes without writes",
            5.2,
            0.3,
            "find the probability that at least three of the five servers are down at the same "
            "time, then multiply it by the number of minutes in a year",
        ),
    ),
    visible_seeds=(1, 2, 3),
    rules=RULES,
)
