"""What the search may do to the database of lab B."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from itertools import pairwise
from random import Random

from dsviz.check.explorer.recipes import Start
from dsviz.dives.replicated_database.lab import _search_properties as own
from dsviz.dives.replicated_database.lab._cluster import MONITORS, SERVERS, WITHIN, App, _database
from dsviz.dives.replicated_database.lab._properties import INVARIANTS
from dsviz.dives.replicated_database.lab._situations import KEPT, READS, RUNS, STALE
from dsviz.dives.replicated_database.lab._step_properties import (
    keeps_what_it_announced,
    primaries_are_elected,
)
from dsviz.grading._search import (
    FaultModel,
    Links,
    Nodes,
    Search,
    between,
    long_outages,
    long_runs,
    odd_values,
    starts,
)
from dsviz.grading.kit import promises
from dsviz.grading.lab import Classes
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Crash, Cut, Delay, Fault, Partition, PowerLoss, Restart
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

_KINDS = ("Partition", "Cut", "Loss", "Delay", "Duplicate", "Reorder")
_PEERS, _WATCHED = between(SERVERS, SERVERS), between(SERVERS, MONITORS)
_STOPS = Nodes(SERVERS, ("Crash", "PowerLoss", "Pause"), 220, may_stay_down=True)
_ALL = Links((*_PEERS, *_WATCHED, *between(SERVERS, ("app",))), _KINDS, 220)
MODEL = FaultModel((_STOPS, Links(_PEERS, _KINDS, 220), _ALL), until=220, timeouts=(100, 150))
ELECTIONS = FaultModel(
    (replace(_STOPS, longest=50), Links(_PEERS, _KINDS, 80)), until=170, timeouts=(25, 50)
)
LEASES = FaultModel((Links(_WATCHED, _KINDS, 150),), until=200, timeouts=(20, 100))
_STYLES = ("alone", "alone", "alone", "split", "unconfirmed", "any")
_ELECTED = {"a": 11, "b": 36, "c": 61}  # ms after the monitors' report, to within a few


def _times(random: Random, until: float, *gaps: int) -> range:
    return range(random.randint(15, 45), int(until), random.choice(gaps))


def _clients(random: Random, until: float, *last: Op) -> dict[str, Node]:
    """The cash machine writes to one server at a time, so the WALs of two primaries differ."""
    values = iter(random.sample(range(1000), 200))  # their order says nothing about their age
    stop = random.choice((until, until, random.uniform(50, until)))  # a new write can hide a bug
    app = [Op("write", "log", f"w{next(values)}", "a", at) for at in _times(random, stop, 50, 90)]
    app += (Op("read", "own", to="c", at=at) for at in _times(random, until, 45, 110))
    times = _times(random, stop, 15, 30, 60)
    atm = [Op("write", "log", f"t{next(values)}", random.choice("aaaabbc"), at) for at in times]
    atm += (replace(app[0], to=server, at=until) for server in SERVERS)  # a very late duplicate
    reads = [Op("read", "new", to=to, at=at) for at in _times(random, until, 30, 70) for to in "ab"]
    return {
        "app": App(operations=(*_in_order(app), *last), timeout=5000.0),
        "atm": OpenLoop(operations=_in_order(atm), timeout=5000.0),
        "reader": Hasty(operations=_in_order(reads), timeout=5000.0),
    }


def _in_order(ops: list[Op]) -> tuple[Op, ...]:
    return tuple(sorted(ops, key=lambda op: op.at or 0))


class Hasty(App):
    """Sends each request to one server, and does not retry."""

    def on_timer_begin(self) -> None:
        OpenLoop.on_timer_begin(self)

    def on_timer_again(self) -> None:
        pass


def _reign(
    random: Random, style: str, primary: str, rival: str, at: int, until: int
) -> Iterator[Fault]:
    """Yield faults for an epoch, because one that has none repairs what earlier ones left."""
    for other in (server for server in SERVERS if server != primary):
        if style == "alone" or (style == "split" and other == rival):
            since = at + random.choice((0, 0, 0, 5))
            yield Cut(primary, other, since, until - since + random.choice((-9, 0)))
        elif style == "unconfirmed":
            yield Delay(random.randint(50, 130), other, primary, at + 3, until - at - 12)
        elif style == "any":
            link = random.choice(((primary, other), (other, primary)))
            yield Delay(random.randint(10, 130), *link, at + random.randint(-9, 9), 10)
    if random.random() < 0.25:
        server, at = random.choice((primary, *SERVERS)), at + random.randint(0, 15)
        yield from (random.choice((Crash, PowerLoss))(server, at), Restart(server, at + 1))


def elections(classes: Classes, seed: int, over: float) -> Scenario:
    """Return five short epochs. Heartbeats are lost, and one server at a time hears monitors."""
    random = Random(seed)
    values, ops, faults = iter(random.sample(range(1000), 20)), list[Op](), list[Fault]()
    sizes = random.choice(((1,), (2,), (0, 1, 2, 3), (0, 1, 3)))  # equal ones lead to ties
    order = [random.choice("ab")]
    while len(order) < 6:
        order.append(random.choice([server for server in "aaaabbbc" if server != order[-1]]))
    style, report, deaf = "", 0, dict.fromkeys(SERVERS, 0)
    for place, (primary, heir) in enumerate(pairwise(order)):
        won = report + _ELECTED[primary]
        if report > deaf[primary]:
            faults.append(Partition(primary, MONITORS, deaf[primary], report - deaf[primary]))
        deaf[primary], report = won, (won + 35) // 20 * 20  # monitors report every 20 ms
        rival = order[place - 1] if place else heir
        diverges = style == "alone" and random.random() < 0.7  # the rival keeps its own records
        style = "split" if diverges else random.choice(_STYLES)
        faults += _reign(random, style, primary, rival, won, report + _ELECTED[heir])
        for at in range(won + 5, won + 5 + 2 * random.choice(sizes), 2):
            ops.append(Op("write", "log", f"t{next(values)}", primary, at))
        ops += (Op("read", "own", to=to, at=report) for to in random.sample(SERVERS, 2))
    end = max(over, report + 10) + 5
    faults += (Partition(server, MONITORS, at) for server, at in deaf.items())
    faults += (Cut(server, monitor, 0) for server in SERVERS for monitor in MONITORS[:2])
    clients: dict[str, Node] = {"atm": Hasty(operations=_in_order(ops), timeout=5000.0)}
    scenario = _database(classes["Database"](), clients, end)
    return scenario.branch(*faults, Crash("m3", 0))  # two monitors send fewer messages


def bursts(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a long WAL, with duplicates of old writes before and after a failover."""
    values = [f"t{number}" for number in Random(seed).sample(range(1000), 70)]
    ops = [Op("write", "log", value, "a", 25 + at) for at, value in enumerate(values)]
    ops += (replace(op, to=to, at=at) for to, at in (("a", 110), ("b", 300)) for op in ops[:2])
    clients: dict[str, Node] = {"atm": Hasty(operations=tuple(ops), timeout=5000.0)}
    return _database(classes["Database"](), clients, max(over, 330)).branch(Crash("a", 125))


def leases(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a primary that is left with the reader. It may reach some monitors again."""
    random = Random(seed)
    old, at = random.choice("aab"), random.randint(70, 110)
    others = tuple(server for server in SERVERS if server != old)
    faults: list[Fault] = [Partition(old, (*others, "app"), at, 230)]
    if old == "b":
        faults += (Cut(monitor, "a", 0, 50) for monitor in MONITORS)
    silent, lags = 230, [0, 0, 20, 40]
    if random.random() < 0.4:  # it regains the lease, because its successor's heartbeats are lost
        silent, lags = 145, [0]
        faults += (Cut(server, monitor, at, 230) for server in others for monitor in MONITORS)
    for monitor in random.sample(MONITORS, random.choice((2, 3))):
        faults.append(Cut(old, monitor, at + random.choice(lags), silent))
        if random.random() < 0.3:
            faults.append(Delay(random.randint(10, 150), monitor, old, at - 40, 80))
    writes = [Op("write", "log", f"w{ms}", old, ms) for ms in (45, at + 125, at + 170)]
    reads = [Op("read", "new", to=old, at=ms) for ms in range(at + 70, at + 230, 7)]
    clients: dict[str, Node] = {
        "app": App(operations=tuple(writes), timeout=5000.0),
        "reader": Hasty(operations=tuple(reads), timeout=5000.0),
    }
    return _database(classes["Database"](), clients, max(over, at + 235)).branch(*faults)


def failovers(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests during the faults, and during the failover that may follow them."""
    return _database(classes["Database"](), _clients(Random(seed), over + 40), over + 60)


def long_wal(classes: Classes, seed: int, over: float) -> Scenario:
    """Return 120 writes with reads among them. The first ones come again after a failover."""
    values = enumerate(Random(seed).sample(range(1000), 120))
    ops = [Op("write", "log", f"w{value}", "a", 25 + 6 * n) for n, value in values]
    ops += [replace(op, at=over + 170) for op in ops[:2]]
    times = (*range(100, int(over), 150), over + 190)
    ops += (Op("read", key, to="c", at=at) for at in times for key in ("own", "new"))
    app = App(operations=_in_order(ops), timeout=5000.0)
    return _database(classes["Database"](), {"app": app}, over + 210)


def recovery(classes: Classes, seed: int, over: float) -> Scenario:
    """Return requests that have to succeed in the end. Often no write follows the faults."""
    random = Random(seed)
    last = [Op("read", key, to="a", at=over + 1) for key in ("own", "new")]
    last += [Op("write", "log", "z", "a", over + 1)] * random.randrange(2)
    clients = _clients(random, min(over, MODEL.until), *last)
    del clients["reader"]  # it does not retry
    # Rival candidates can make correct code miss the deadline of rule 4, so this allows more.
    scenario = _database(classes["Database"](), clients, over + WITHIN + 100)
    return scenario.branch(*(Crash(one, 0) for one in random.sample(MONITORS, random.randrange(2))))


SAFETY = (
    no_errors,
    *INVARIANTS,
    promises.what_was_read_stays,
    own.answers_are_fresh,
    own.wals_agree,
    own.votes_once,
    own.reads_have_a_lease,
    primaries_are_elected,
    keeps_what_it_announced,
)
_DEEP = starts(replace(RUNS, cluster=failovers), *KEPT, STALE, *READS)
_FAILOVERS = Search("failovers", failovers, MODEL, SAFETY, runs=65, probes=("read",), starts=_DEEP)
_RECOVERY = Search("recovery", recovery, MODEL, (*SAFETY, own.recovers), runs=60)
SEARCHES = (
    Search("bursts", bursts, FaultModel((), until=0), SAFETY, runs=1),
    Search("leases", leases, LEASES, SAFETY, runs=40, probes=("read",)),
    # This workload has faults of its own, and its start adds no others.
    Search(
        "elections",
        elections,
        ELECTIONS,
        SAFETY,
        runs=180,
        probes=("write",),
        starts=(Start(elections, lambda seed: ()),),
    ),
    _FAILOVERS,
    _RECOVERY,
    odd_values(_FAILOVERS, 30, writes=("write",)),
    long_runs(_FAILOVERS, 12, long_wal, times=4, bursts=False),
    long_outages(_RECOVERY, 15),
)
