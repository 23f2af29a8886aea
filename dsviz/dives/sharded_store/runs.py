"""The runs of the store in three regions: each piece with what breaks without it, and the game
day."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from math import inf
from statistics import fmean
from typing import Any

from dsviz.check.measures import latencies
from dsviz.concepts.load_balancing.checks import took
from dsviz.content._cast import Cast
from dsviz.dives.sharded_store import _views
from dsviz.dives.sharded_store._balancer import fleet
from dsviz.dives.sharded_store.nodes import App, Replica, Server
from dsviz.dives.sharded_store.placement import REGIONS, Shards, links, place, region, shard_of
from dsviz.dives.sharded_store.promises import all_is_kept, broken, too_few
from dsviz.sim._figures import Figure
from dsviz.sim.faults import ClockDrift, Crash, Cut, Fault, Loss, Partition, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

APPS = ("ua", "ub", "uc")
KEYS = ("x", "y", "z")  # of the shards s1, s3 and s2
SHARDS = place(3, servers=2)
A, B, C = (region(one, 2) for one in REGIONS)
INVARIANTS = ("no stale reads", "no duplicates")
FIRST = 1000.0  # ms: when users begin


def work(app: str, keys: Sequence[str], until: float, every: float) -> list[Op]:
    """Return what the users of a region do: each `every` ms they add to a key, and read it a little
    later."""
    ops = []
    begin = FIRST + every * APPS.index(app) / len(APPS)
    for number in range(int((until - begin) / every)):
        at, key = begin + number * every, keys[number % len(keys)]
        ops += [Op("add", key, f"{app}.{number}", at=at), Op("read", key, at=at + every / 2)]
    return ops


def store(
    name: str,
    faults: Sequence[Fault] = (),
    until: float = 3000.0,
    every: float = 300.0,
    keys: Sequence[str] = KEYS,
    more: Mapping[str, Sequence[Op]] | None = None,
    rest: float = 1500.0,
    shards: Shards = SHARDS,
    **replica: Any,
) -> Scenario:
    """Return a store on two servers in each region, with three shards, whose users come until
    `until` ms; the run ends `rest` ms later.

    `more` is what the users of an app ask besides; other options are those of `Replica`.
    """
    nodes: dict[str, Node] = {}
    for app in APPS:
        ops = [*work(app, keys, until, every), *(more or {}).get(app, ())]
        if app == APPS[-1]:  # in the end somebody looks at what is there
            ops += [Op("read", key, at=until + rest - 500) for key in keys]
        ops.sort(key=lambda op: op.at or 0.0)
        nearest = replica.get("reads") == "any copy"
        nodes[app] = App(operations=tuple(ops), shards=shards, nearest=nearest)
    nodes |= dict.fromkeys(A + B + C, Server(shards=shards, replica=Replica(**replica)))
    network = Network(by_link=links(nodes))
    return Scenario(name, nodes, until + rest, network, tuple(faults), (all_is_kept,), 0.5)


def three_regions(cluster: Mapping[str, Node], network: Network) -> Scenario:
    """Return a run of 1,300 ms without faults, in which both invariants are checked."""
    scenario = Scenario("Three regions", cluster, 1300, network, (), (all_is_kept,), sync_ms=0.5)
    return Cast(__file__)(scenario)


def waits(trace: Trace) -> dict[tuple[str, str], float]:
    """Return how many ms an add takes, by the regions of the user and of the leader."""
    homes = {"x": "a", "y": "c", "z": "b"}
    found = {
        (op.process[-1], homes[op.key]): (op.return_ms or 0.0) - (op.call_ms or 0.0)
        for op in trace.history()
        if op.f == "add"
    }
    return dict(sorted(found.items()))


def reading(mode: str) -> str:
    """Return what a way to read costs users in b, where the leader is, and in c; and what it is
    worth when that leader is cut off."""
    run = cut_off(mode).run(seed=1)
    took = {}
    for op in run.history():
        if op.f == "read" and (op.return_ms or 0.0) < 2000:
            took[op.process] = (op.return_ms or 0.0) - (op.call_ms or 0.0)
    old = len(too_few(run))
    return f"{mode:10}  {took['ub']:3.0f} ms in b, {took['uc']:3.0f} ms in c, {old:2} stale reads"


# Piece by piece: what breaks without it ---------------------------------------------------------


def cut_off(reads: str = "lease") -> Scenario:
    """Return a run in which b1, which leads s2, and the users in b are alone for two seconds. They
    read z 20 times a second."""
    looks = {"ub": [Op("read", "z", at=2000 + 50.0 * i) for i in range(60)]}
    alone = Partition(("b1", "ub"), at=2000, duration=2000)
    options: dict[str, Any] = {"reads": reads, "check_quorum": reads != "local"}
    return store("alone", [alone], 5000, keys=("z",), more=looks, **options)


def answers_lost(names: str = "log") -> Scenario:
    """Return a run in which nobody hears a1, which leads s1, for 400 ms; then region a is gone."""
    deaf = [Cut("a1", app, at=2000, duration=400) for app in APPS]
    gone = [Crash(one, at=2400) for one in A]
    return store("the leader is gone", [*deaf, *gone], 4000, 60, ("x",), names=names)


def crowded(servers: int) -> float:
    """Return how many ms a request takes on average, of which 100 are work: 54 come each second.
    Each goes to a server by chance, as a key has one leader, busy or not."""
    run = fleet("a region more or less", 200_000, rate=54.0, size=servers).run(seed=1)
    return fmean(took(run))


# The game day -----------------------------------------------------------------------------------


def hot(since: float, keys: Sequence[str], rate: float = 200.0) -> dict[str, list[Op]]:
    """Return what users add besides when, for two seconds, all of them want the same: `keys` are
    those that it is kept in."""
    found: dict[str, list[Op]] = {app: [] for app in APPS}
    for i in range(int(2 * rate)):
        key = keys[i // len(APPS) % len(keys)]
        found[APPS[i % len(APPS)]].append(Op("add", key, f"hot.{i}", at=since + i * 1000 / rate))
    return found


#: What goes wrong, and from when until when the dashboard shows it.
INCIDENTS: dict[str, tuple[float, float, tuple[Fault, ...]]] = {
    "G1": (2500, 6000, tuple(Crash(one, at=3000) for one in A)),
    "G2": (
        6000,
        10_500,
        (
            Crash("b2", at=6500),
            Restart("b2", at=9000),
            *(Restart(one, at=9500) for one in A),
        ),
    ),
    "G3": (
        11_500,
        16_500,
        tuple(Loss(1.0, dst=one, at=12_000, duration=4000) for one in A),
    ),
    "G4": (17_000, 21_000, ()),
    "G5": (
        21_500,
        26_000,
        (
            ClockDrift("b1", -750_000, at=22_000, duration=3000),
            Partition(("b1", "ub"), at=22_500, duration=2500),
        ),
    ),
}


def game_day(**options: Any) -> Scenario:
    """Return the run with all five incidents. In the last one, the users in b read z 20 times a
    second, and others add to it."""
    faults = [fault for _, _, group in INCIDENTS.values() for fault in group]
    more = hot(17_500, ["z"])
    more["ub"] += [Op("read", "z", at=22_000 + 50.0 * i) for i in range(60)]
    more["uc"] += [Op("add", "z", f"news.{i}", at=22_000 + 100.0 * i) for i in range(30)]
    how: dict[str, Any] = {"batch": 8} | options
    day = store("game day", faults, 26_000, more=more, **how)
    lease = how.get("lease", Replica.lease)
    return Cast(__file__, "day")(replace(day, _views=lambda trace: _deciding(trace, lease)))


def _deciding(trace: Trace, lease: float) -> Iterator[tuple[float, str, Figure]]:
    """Yield the comparison that decides each incident, while that incident lasts."""
    g3, g4, g5 = (INCIDENTS[name][0] for name in ("G3", "G4", "G5"))
    for since, until, figures in (
        (0, g3, _views.quorum(trace, SHARDS["s1"])),
        (g3, g4, _views.pre_votes(trace, "a1")),
        (g4, g5, _views.backlog(trace, "z")),
        (g5, inf, _views.stale_reads(trace, lease)),
    ):
        yield from ((time, "ub", figure) for time, figure in figures if since <= time < until)


def hottest(keys: Sequence[str] = ("z",), **replica: Any) -> float:
    """Return how many ms the longest wait takes when all want the same, and nothing else fails."""
    how: dict[str, Any] = {"batch": 8} | replica
    run = store("hot", until=3500, more=hot(1500, keys), rest=8000, **how).run(seed=1)
    return max(latencies(run, "add"))


def _acknowledged(trace: Trace) -> list[tuple[float, str]]:
    """Return when which increment was acknowledged."""
    adds = (op for op in trace.history() if op.f == "add" and op.status == "ok")
    return [(op.return_ms or 0.0, op.value) for op in adds]


def elections(trace: Trace) -> list[tuple[float, float]]:
    """Return how many elections there have been, over time."""
    seen: dict[tuple[str, int], float] = {}
    for row in trace.select("deliver", kind="request_vote"):
        if not row.data.pre:
            seen.setdefault((row.data.shard, row.data.term), row.time)
    return [(0.0, 0.0), *((at, float(number)) for number, at in enumerate(seen.values(), 1))]


def waiting(trace: Trace) -> list[tuple[float, float]]:
    """Return how many requests wait for an answer, over time."""
    now = dict.fromkeys(APPS, 0)
    found = []
    changes = ((at, app, count) for app in APPS for at, count in trace.shown(app, "open"))
    for at, who, count in sorted(changes):
        now[who] = count
        found.append((at, float(sum(now.values()))))
    return found


def dashboard(trace: Trace, incident: str) -> dict[str, Any]:
    """Return what `charts.dashboard` shows of an incident."""
    since, until, _ = INCIDENTS[incident]
    lines = {"pending requests": waiting(trace), "elections, total": elections(trace)}
    lamps = dict(zip(INVARIANTS, broken(trace).values(), strict=True))
    return {"since": since, "until": until, "lamps": lamps, "lines": lines}


def cost(trace: Trace, incident: str) -> str:
    """Return what an incident cost, as a sentence for the run book."""
    since, until, _ = INCIDENTS[incident]
    slowest = dict.fromkeys(SHARDS, 0.0)
    for op in trace.history():
        if since <= (op.call_ms or 0.0) < until:
            shard = shard_of(op.key, len(SHARDS))
            took = (op.return_ms or trace.duration) - (op.call_ms or 0.0)
            slowest[shard] = max(took, slowest[shard])
    wrong = sum(since <= at < until for times in broken(trace).values() for at in times)
    voted = sum(since <= at < until for at, _ in elections(trace)[1:])
    waited = ", ".join(f"{shard} {ms:,.0f} ms" for shard, ms in slowest.items())
    return f"Incorrect reads: {wrong}. Max latency: {waited}. Elections: {voted}."
