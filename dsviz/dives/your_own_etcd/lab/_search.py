"""What the search may do to the capstone's store."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from random import Random

from dsviz.check.explorer.model import end_of
from dsviz.check.explorer.recipes import Start
from dsviz.check.timeline import timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.concepts.consensus.lab._invariants import leads_with_a_majority
from dsviz.concepts.consensus.lab._properties import somebody_leads
from dsviz.dives.your_own_etcd.lab import _invariants as invariants
from dsviz.dives.your_own_etcd.lab._clients import Crowd, Echoing, Impatient, Session
from dsviz.dives.your_own_etcd.lab._cluster import CROWD, NEVER, WITHIN
from dsviz.dives.your_own_etcd.lab._properties import (
    NO_OP,
    SERVING,
    followers_catch_up,
    requests_are_answered,
)
from dsviz.dives.your_own_etcd.lab._raft_invariants import keeps_its_term, logs_are_consistent
from dsviz.grading._checking.long_runs import needs_the_whole_run
from dsviz.grading._search import (
    PREFIXES,
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.lab import Classes
from dsviz.sim.faults import Crash, Delay, Fault, Partition, Pause, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

_LINKS, _NOISE = between(SERVERS, SERVERS), ("Loss", "Delay", "Duplicate", "Reorder")
_NODES = Nodes(SERVERS, ("Crash", "PowerLoss", "Pause", "DiskStall"), 200)
_NETWORK = Links(_LINKS, ("Partition", "Cut", *_NOISE), 200)
MODEL = FaultModel((_NODES, _NETWORK), since=40, until=220, timeouts=(50, 100))
#: Short faults, which leave time for requests and do not undo the faults of a workload.
GLITCHES = FaultModel(
    (Nodes(SERVERS, ("Crash", "PowerLoss", "DiskStall"), 10), Links(_LINKS, _NOISE, 40)),
    since=60,
    until=320,
)
VALUES = (0, 0, 1000, "a")
COUNTING = [Op("cas", "n", (i or None, i + 1)) for i in range(20)]
SETTLED = 60  # ms at the end of a run, in which nothing may be left to repair


def _servers(classes: Classes, random: Random, by_entries: float) -> dict[str, Node]:
    """Low limits let a few requests reach the states that take thousands with the defaults.

    `by_entries` is the share of the runs in which s2 and s3 keep their whole logs. They then
    repair a follower with small batches of entries, and not with a snapshot.
    """
    often, most = [random.choice((2, 3, 4, 8)) for _ in SERVERS], 256
    if random.random() < by_entries:
        often, most = [random.choice((2, 3)), NEVER, NEVER], random.choice((1, 1, 1, 2))
    servers = (classes["Store"](snapshot_every=every, max_entries=most) for every in often)
    return dict(zip(SERVERS, servers, strict=True))


def _changes(random: Random, keys: str) -> list[Op]:
    def change(kind: str) -> Op:
        old, new = random.choice((None, *VALUES)), random.choice(VALUES)
        return Op(kind, random.choice(keys), {"put": new, "cas": (old, new)}.get(kind))

    return [*map(change, random.choices(("put", "cas", "delete", "get"), (3, 4, 2, 2), k=20))]


def _clients(kind: type[Session], random: Random, until: float, read_at: float) -> dict[str, Node]:
    """c1 counts with compare-and-swap, so that one lost or repeated entry changes a result."""
    keys = random.choice(("x", "x", "xy"))
    nodes: dict[str, Node] = {}
    for name, (first, *rest), read in (("c1", COUNTING, "n"), ("c2", _changes(random, keys), keys)):
        nodes[name] = kind(
            operations=(replace(first, at=random.randint(58, 75)), *rest),
            think=random.choice((10.0, 25.0, 40.0)),
            until=until,
            last=tuple(Op("get", key, at=read_at) for key in read if read_at),
            seq_step=random.choice((1, 3, 300)),
        )
    at = random.randint(85, 130)  # a burst can leave s1 with entries that nobody else has
    burst = tuple(Op("put", f"a{i}", i, "s1", at) for i in range(random.choice((0, 4, 8))))
    return nodes | {CROWD: Crowd(operations=burst)}


def _stop(random: Random, server: str, at: float, ms: float = 1) -> list[Fault]:
    return [random.choice((Crash, PowerLoss))(server, at), Restart(server, at + ms)]


def _audited(
    servers: dict[str, Node], random: Random, heir: str, until: float, at: float, over: float
) -> Scenario:
    """Return requests up to `until`. Then `heir` takes over, so that clients see its data."""
    rank, faults = SERVERS.index(heir), list[Fault]()
    for place, server in enumerate(SERVERS):
        if server != heir or random.random() < 0.3:  # the heir's election timer expires first
            faults += _stop(random, server, at, 15 + 30 * (rank - place) if place < rank else 1)
    elected = at + 70 + 30 * rank
    nodes = _clients(Impatient, random, until, elected) | servers
    return Scenario("two clients", nodes, max(elected + 35, over + 5), Network(2.0), tuple(faults))


def requests(classes: Classes, seed: int, over: float) -> Scenario:
    """Return up to five clients that compete for one or two keys, and miss many responses."""
    random = Random(seed)
    keys, nodes = random.choice(("x", "x", "xy")), _servers(classes, random, 0)
    for number in range(1, random.randint(3, 5) + 1):
        first, *rest = _changes(random, keys)[:8]
        operations, step = (replace(first, at=65), *rest), random.choice((1, 3, 300))
        nodes[f"c{number}"] = Impatient(operations=operations, seq_step=step, misses=0.4, think=3.0)
    return Scenario("competing clients", nodes, max(over + 5, 180), Network(2.0))


def elections(classes: Classes, seed: int, over: float) -> Scenario:
    """Return servers without clients. s1 and s2 run for the same term, over slow links."""
    random = Random(seed)
    faults: list[Fault] = [Pause(server, 30, 70 + random.random()) for server in SERVERS[:2]]
    slow, sync_ms = random.choice(SERVERS[:2]), random.choice((1, 4, 8))
    if random.random() < 0.6:  # one's requests arrive at some point of the other's victory
        ms = round(random.uniform(2, 3.5) * (sync_ms + 1))
        faults += (Delay(ms, *link, 100, 10) for link in _LINKS if link[0] == slow)
    else:  # the votes can outlast their election
        ms = random.randint(50, 110)
        faults += (Delay(ms, *link, 100, 100) for link in _LINKS if link[1] != "s3")
    nodes, end = dict.fromkeys(SERVERS, classes["Store"]()), max(over + 10, 230)
    return Scenario("an election", nodes, end, Network(2.0), tuple(faults), sync_ms=sync_ms)


def logs(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests during the faults, and reads from a new leader soon after them."""
    random = Random(seed)
    servers, heir = _servers(classes, random, 0.15), random.choice(SERVERS)
    if random.random() < 0.25:  # a snapshot replaces the file, which hides a bug in its replay
        servers = dict.fromkeys(SERVERS, classes["Store"]())
    return _audited(servers, random, heir, MODEL.until + 20, over + 30, over)


def long_log(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a session of 110 requests, and one that is idle while 110 others come and go."""
    random, end = Random(seed), over + 200
    nodes = _servers(classes, random, 0)
    if random.random() < 0.5:  # a snapshot replaces the file, so its records would not pile up
        nodes = dict.fromkeys(SERVERS, classes["Store"](snapshot_every=random.choice((50, NEVER))))
    counting = tuple(Op("cas", "n", (i or None, i + 1), at=65) for i in range(110))
    puts = tuple(Op("put", "x", i, at=65) for i in range(4))
    for name, ops, keys in (("c1", counting, ("n",)), ("c2", puts, ("x", "a0", "a109"))):
        reads = tuple(Op("get", key, at=end) for key in keys)
        nodes[name] = Echoing(
            operations=ops, last=reads, until=end, think=0.0, misses=0.02, echo_at=end - 20
        )
    crowd = tuple(Op("put", f"a{i}", i, "s1", 600 + 20 * (i // 10)) for i in range(110))
    return Scenario(
        "many sessions", nodes | {CROWD: Crowd(operations=crowd)}, end + 70, Network(2.0)
    )


def rejoins(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a server that is partitioned, is repaired, often by a new leader, and then leads."""
    random = Random(seed)
    away = "s1" if random.random() < 0.8 else random.choice(SERVERS[1:])
    others, left = tuple(one for one in SERVERS if one != away), random.randint(85, 110)
    back = left + random.choice((30, 130, 140, 150, 160))
    restarted = random.choice(((), others, others, others, SERVERS))
    waits = 75 if restarted == others else 0  # until they are about to elect a leader
    faults: list[Fault] = [Partition(away, others, left, back - left + waits)]
    for server in restarted:
        faults += _stop(random, server, back)
    until, repaired = back + random.choice((-30, -30, 40)), back + (190 if restarted else 90)
    servers = _servers(classes, random, 0.6)
    return _audited(servers, random, away, until, repaired, over).branch(*faults)


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests during the faults. Often a server stays down, so both others are needed."""
    random = Random(seed)
    read_at = random.choice((0, over))  # without a last read, only a no-op can be committed
    nodes = _clients(Session, random, random.uniform(100, 240), read_at)
    nodes |= _servers(classes, random, 0)  # small batches could miss the deadlines
    left, ms = random.randint(70, 90), random.randint(95, 130)
    returns = (Partition("s1", SERVERS[1:], left, ms), Crash("s2", left + ms - 1))
    fails = (Crash(random.choice(SERVERS), random.randint(1, MODEL.until)),)
    choices: list[tuple[Fault, ...]] = [(), fails, fails, returns, returns]
    faults = random.choice(choices)
    return Scenario("two clients", nodes, over + WITHIN + SETTLED, Network(2.0), faults)


@needs_the_whole_run
def recovers(trace: Trace) -> Verdict:
    """Check the deadlines that the run's split votes leave time for. Correct code has them too."""
    calm = max(map(end_of, trace.faults), default=0.0)
    asks = [step for step in timeline(trace) if step.sends("request_vote")]
    candidates = Counter(term for term, _ in {(one.field("term"), one.node) for one in asks})
    splits = sum(candidates[term] > 1 for term in {a.field("term") for a in asks if a.time > calm})
    checks = [somebody_leads] if splits <= 2 else []
    if not splits:
        checks += requests_are_answered, followers_catch_up, _takes_over
    violated = (verdict for check in checks if (verdict := check(trace)).status == "violated")
    return next(violated, Verdict(NO_OP, "ok", "The cluster recovered."))


def _takes_over(trace: Trace) -> Verdict:
    """Check that a leader of 300 ms, all without faults, has replicated an entry of its term."""
    calm, elected = max(map(end_of, trace.faults), default=0.0), dict[object, float]()
    for step in timeline(trace):
        if step.receives("append_entries"):
            since = elected.setdefault(term := step.field("term"), step.time)
            if step.time > max(since, calm) + 300 and step.field("prev_log_term") != term:
                said = f"{step.data.src} was elected at {since:,.0f} ms, but by {step.time:,.0f} "
                return step.violation(NO_OP, said + "ms it had not committed an entry of its term")
    return Verdict(NO_OP, "ok", "Every new leader committed an entry of its term.")


SAFETY = (
    *(one for one in SERVING if one is not requests_are_answered),
    leads_with_a_majority,
    keeps_its_term,
    logs_are_consistent,
    invariants.repeats_its_results,
    invariants.names_the_leader,
    invariants.syncs_what_it_recovers,
)
_REQUESTS = Search("requests", requests, replace(GLITCHES, since=80, until=160), SAFETY, runs=20)
_LOGS = Search("logs", logs, MODEL, SAFETY, runs=70)
_RECOVERY = Search("recovery", recovery, MODEL, (*SAFETY, recovers), runs=45)
SEARCHES = (
    _REQUESTS,
    # These two workloads have faults of their own, and their starts add no others.
    Search(
        "elections",
        elections,
        replace(MODEL, since=105, until=170),
        SAFETY,
        runs=60,
        starts=(Start(elections, lambda seed: ()),),
    ),
    Search(
        "rejoins", rejoins, GLITCHES, SAFETY, runs=75, starts=(Start(rejoins, lambda seed: ()),)
    ),
    _LOGS,
    _RECOVERY,
    odd_values(_REQUESTS, 30, writes=("put",), values=("",), keys=PREFIXES),  # VALUES has 0
    long_runs(_LOGS, 12, long_log, times=5, bursts=False),
    long_outages(_RECOVERY, 15),
)
