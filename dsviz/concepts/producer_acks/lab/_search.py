"""What the search may do to the partition of lab 12."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import combinations
from random import Random

from dsviz.check.explorer.recipes import Start
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_acks.lab import _search_invariants as checks
from dsviz.concepts.producer_acks.lab import _situations as situations
from dsviz.concepts.producer_acks.lab._cluster import BROKERS, RECOVERY, WITHIN, App, Reader, Watch
from dsviz.concepts.producer_acks.lab._invariants import ANSWERED_WITHIN, follows_the_protocol
from dsviz.concepts.producer_acks.lab._properties import failed_means_absent
from dsviz.concepts.producer_acks.lab._step_properties import followers_rejoin
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
)
from dsviz.grading.kit import Situation, promises
from dsviz.grading.kit.declare import Cluster
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Duplicate, Fault, Pause, PowerLoss, Reorder, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


def _down(faults: Sequence[Fault]) -> set[str]:
    """Return the nodes that never restart."""
    down: set[str] = set()
    for fault in sorted(faults, key=lambda one: one.at):
        if isinstance(fault, Crash | PowerLoss):
            down.update(fault.nodes)
        elif isinstance(fault, Restart):
            down.discard(fault.node)
    return down


def _keeps_a_log(faults: Sequence[Fault]) -> bool:
    """Whether a broker that can be elected is sure to keep its log."""
    restarts = [one.node for one in faults if isinstance(one, Restart) and one.node in BROKERS]
    erased = {name for one in faults if isinstance(one, PowerLoss) for name in one.nodes} - {"ctl"}
    # Earlier given code would take a late answer to one restart for the answer to the next.
    late = (f.dst for f in faults if isinstance(f, Delay | Reorder | Duplicate) and f.src == "ctl")
    if any(restarts.count(str(name)) > 1 for name in late):
        return False
    # A broker that restarts is no longer eligible, which could leave only the erased one.
    return not erased or len({*erased, *restarts}) == 1


def _can_recover(faults: Sequence[Fault]) -> bool:
    """Whether an eligible broker is up in the end, and no delays add up beyond the last fault."""
    down, restarted = _down(faults), {one.node for one in faults if isinstance(one, Restart)}
    delays = sorted((f for f in faults if isinstance(f, Delay | Reorder)), key=lambda f: f.at)
    for one, later in combinations(delays, 2):
        if (one.src, one.dst) == (later.src, later.dst) and later.at <= (one.ends or later.at):
            return False
    return _keeps_a_log(faults) and not (down and restarted - down - {"ctl"})


_STOPS = ("Crash", "PowerLoss", "Pause")
_NOISE = ("Cut", "Loss", "Delay", "Duplicate", "Reorder")
_ALL = between((*BROKERS, "ctl"), (*BROKERS, "ctl", "p", "watch"))
MODEL = FaultModel(
    (
        Nodes(BROKERS, _STOPS, 300, may_stay_down=True),
        Nodes(("ctl",), _STOPS, 300),
        Links(_ALL, ("Partition", *_NOISE), 300),
        Links(between(BROKERS, (*BROKERS, "ctl")), ("Cut", "Delay"), 300),  # these change the ISR
    ),
    until=300,
    since=5,  # a broker that stops before its first sync does not know that it has restarted
    timeouts=(150, 200),
    allows=_keeps_a_log,
)
RECOVERABLE = replace(MODEL, allows=_can_recover)
#: Outages that outlast the producer's timeout.
LONG = replace(
    MODEL,
    groups=(
        Nodes(BROKERS, ("Crash", "Pause"), 600),
        Links(between(("p",), (*BROKERS, "ctl")), _NOISE, 600),
    ),
    timeouts=(50, 400),
)


def _times(random: Random, until: float, most: int) -> list[int]:
    """Return when to write. In a burst, many records are uncommitted or retried together."""
    times = random.sample(range(1, int(until)), random.randint(1, most))
    if random.random() < 0.25:
        at, gap = random.choice(times), random.choice((0, 1, 3))
        times += [at - gap * n for n in range(random.randint(2, 2 * most)) if at > gap * n]
    return sorted(times)


def _app(times: Sequence[float], values: Sequence[str] = ()) -> App:
    # Values are in no order, so that only the sequence numbers tell which record came first.
    values = values or [f"w{n * 37 % 101}" for n in range(1, len(times) + 1)]
    writes = (Op("write", "t", value, "p", at) for value, at in zip(values, times, strict=True))
    return App(operations=tuple(writes), timeout=500.0)


def _partition(classes: Classes, reads: Sequence[float], **apps: Node) -> Scenario:
    """Return a run that ends with the last read."""
    reader = Reader(operations=tuple(Op("read", "t", to="b1", at=at) for at in reads), timeout=60.0)
    nodes = apps | {"reader": reader, "p": classes["Producer"](), "ctl": classes["Controller"]()}
    nodes |= {"watch": Watch()} | dict.fromkeys(BROKERS, classes["Broker"]())
    return Scenario("three brokers", nodes, reads[-1] + 10, Network(2.0))


def commits(classes: Classes, seed: int, over: float) -> Scenario:
    """Return writes and reads that end soon after the faults, because only safety is checked."""
    random = Random(seed)
    reads = (*sorted(random.sample(range(1, int(over)), 3)), over + 70)
    return _partition(classes, reads, app=_app(_times(random, over + 30, 12)))


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return writes during the faults, and a last write and read that have to succeed."""
    app, late = _app(_times(Random(seed), over, 8)), _app([over + RECOVERY], ["last"])
    return _partition(classes, [over + RECOVERY + WITHIN], app=app, late=late)


def outcomes(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a few writes, and time for their timeouts and for answers that come later still."""
    times = _times(Random(seed), LONG.until, 5)
    return _partition(classes, [max(over, times[-1] + ANSWERED_WITHIN)], app=_app(times))


def equal_values(classes: Classes, seed: int, over: float) -> Scenario:
    """Return different records with equal values, which are not retries of each other."""
    random = Random(seed)
    times = _times(random, over, 12)
    app = _app(times, random.choices(("w1", "w2"), k=len(times)))
    return _partition(classes, [over + RECOVERY + WITHIN], app=app)


def backlog(classes: Classes, seed: int, over: float) -> Scenario:
    """Return so many records before the first retry that no bounded memory holds them all."""
    random = Random(seed)
    times = sorted(random.uniform(10, 50) for _ in range(random.randint(70, 140)))
    app = _app(times, [f"w{n}" for n in random.sample(range(1000), len(times))])
    return replace(_partition(classes, [over + 70], app=app), faults=(Cut("b1", "p", 10, 50),))


def steady(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a long stream of records, with gaps in which the followers can catch up."""
    times = range(10, 1450, 12)
    app = _app(times, [f"w{n}" for n in Random(seed).sample(range(1000), len(times))])
    return _partition(classes, [over / 2, over + 70, over + 200], app=app)


def _suspected(seed: int) -> list[Fault]:
    """Return faults that make the controller take a running broker for dead."""
    random = Random(seed)
    return [Cut(random.choice(BROKERS), "watch", random.randint(5, 40), 300)]


def _relapses(seed: int) -> list[Fault]:
    """Return the same fault twice, which shows what was wrongly kept from the first time."""
    random = Random(seed)
    name, at = random.choice(BROKERS), random.randint(10, 40)
    if random.random() < 0.4:
        return [Pause(name, at, 150), Pause(name, at + 220, 150)]
    times = (at, at + random.randint(40, 160))
    return [fault for at in times for fault in (Crash(name, at), Restart(name, at + 10))]


def all_rejoin(trace: Trace) -> Verdict:
    """Check that the ISR is complete in the end, unless a broker stays down."""
    if _down(trace.faults):
        return Verdict("goes on", "ok", "A broker stayed down.")
    return followers_rejoin(trace)


def _early(cluster: Cluster, *chosen: Situation) -> tuple[Start, ...]:
    """Return starts whose faults begin early, which keeps the runs short."""

    def start(situation: Situation) -> Start:
        return Start(cluster, lambda seed: situation.faults(Random(seed).randint(20, 90)))

    return tuple(map(start, chosen))


_READS = (promises.no_record_twice, promises.what_was_read_stays, failed_means_absent)
_SAFETY = (no_errors, checks.follows_every_epoch, *_READS)
_DEEP = (situations.IS_CUT_OFF, situations.IS_ALONE, situations.ELECTS[5], *situations.RESTARTS)
_COMMITS = Search(
    "commits",
    commits,
    MODEL,
    _SAFETY,
    runs=270,
    probes=("read",),
    starts=(
        *_early(commits, *_DEEP, *situations.ELECTS[1:5], situations.LEADS_AGAIN),
        *(Start(commits, faults) for faults in (_suspected, _relapses) * 2),
    ),
)
_RECOVERY = Search(
    "recovery",
    recovery,
    RECOVERABLE,
    (*_SAFETY, checks.last_writes_succeed, promises.acked_records_survive, all_rejoin),
    runs=160,
    starts=(
        *_early(recovery, *_DEEP, situations.ELECTS[6]),
        *(Start(recovery, faults) for faults in (_suspected, _relapses)),
    ),
)
SEARCHES = (
    _COMMITS,
    _RECOVERY,
    Search(
        "outcomes",
        outcomes,
        LONG,
        (no_errors, follows_the_protocol, *_READS),
        runs=90,
        starts=_early(outcomes, *situations.KNOWS),
    ),
    Search(
        "equal values",
        equal_values,
        replace(RECOVERABLE, groups=(Nodes(BROKERS, ("Pause",), 200),), until=100),
        (no_errors, checks.equal_values_survive),
        runs=10,
    ),
    Search(
        "backlog",
        backlog,
        replace(MODEL, groups=(Nodes(BROKERS, ("Pause",), 60),), until=60),
        _SAFETY,
        runs=3,
    ),
    odd_values(_COMMITS, 15, writes=("write",)),
    long_runs(_COMMITS, 12, steady, times=5),
    long_outages(_RECOVERY, 15, times=4),
)
