"""The scenarios and measurements of lesson 20, built from the notebook's classes."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any, ClassVar

from dsviz.check.liveness import Liveness
from dsviz.check.measures import latencies
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.database_sharding import cluster
from dsviz.concepts.database_sharding.checks import (
    _atomic,
    _total_unchanged,
    _totals,
    acked_writes_survive,
    lost,
)
from dsviz.concepts.database_sharding.placement import number
from dsviz.content._cast import Cast
from dsviz.sim._figures import Figure, comparison
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import Crash, Cut, Restart
from dsviz.sim.latency import Exponential
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Table, with_label

SHARDS = ("s1", "s2", "s3", "s4", "s5")
DELAYS = Schedule(("Delay",), (1, 1), ("mv", "s1"), until=0.4)

_routing = Cast(__file__, "routing")
_move = Cast(__file__, "move")
_payment = Cast(__file__, "payment")


class Client(OpenLoop):
    """Sends each request at its time, without waiting for earlier ones."""

    role = "client"
    __label__ = "client"
    shows: ClassVar[Any] = ()


def _client(operations: Iterable[Op]) -> Client:
    return Client(operations=tuple(operations), timeout=1000.0)


def add_shard(router: type[cluster.BaseRouter], shards: int) -> Scenario:
    """Return a run that stores eight users on so many shards, and then adds one more."""
    work = [Op("put", user, to="r", at=10 + 20 * i) for i, user in enumerate(cluster.USERS)]
    work.append(Op("add_shard", SHARDS[shards], to="r", at=220))
    on_ring = hasattr(router.placement(SHARDS), "points")
    nodes: dict[str, Node] = {"c": _client(work), "r": router(shards=SHARDS[:shards])}
    nodes |= dict.fromkeys(SHARDS[: shards + 1], cluster.Shard(positions=on_ring))
    return _routing(Scenario(f"From {shards} shards to {shards + 1}", nodes, 280, Network(10)))


class _ModN:
    def __init__(self, shards: Iterable[str]) -> None:
        self.shards = tuple(shards)

    def shard_for(self, key: str) -> str:
        return self.shards[number(key) % len(self.shards)]


def add_shard_mod_n(router: type[cluster.BaseRouter]) -> Scenario:
    """Return a run that adds a fourth shard, with the keys placed by hash mod N."""
    scenario = add_shard(type(router.__name__, (router,), {"placement": _ModN}), shards=3)
    return replace(scenario, name="Adding a shard with hash mod N")


class _ByCountry:
    """Keeps the American users together: on s1, or on s4 once that exists."""

    def __init__(self, shards: Iterable[str]) -> None:
        self.american = "s4" if "s4" in shards else "s1"

    def shard_for(self, key: str) -> str:
        return {"ada": "s2", "raj": "s3"}.get(key, self.american)


def add_shard_by_country(router: type[cluster.BaseRouter]) -> Scenario:
    """Return a run that places the users by country, and moves the largest to a fourth shard."""
    scenario = add_shard(type(router.__name__, (router,), {"placement": _ByCountry}), shards=3)
    return replace(scenario, name="Sharding by country")


def who_moved(trace: Trace) -> str:
    """Return which users changed shards when the fourth was added."""
    targets = [event.node for event in trace.select("deliver", kind="row")]
    if not targets:
        return "None"
    if len(targets) == len(cluster.USERS):
        return "All eight"
    return (
        "Some, only to the new shard" if set(targets) == {"s4"} else "Some, also between old shards"
    )


def move_bucket(shard: Node, rebalancer: Node, late: float = 100.0) -> Scenario:
    """Return a short move from s1 to s2. Router r2 uses the new map `late` ms after r1."""
    nodes: dict[str, Node] = {
        name: _client(
            Op("write", "bucket", f"{name}{i + 1}", router, first + 50 * i) for i in range(4)
        )
        for name, router, first in (("a", "r1", 10), ("b", "r2", 35))
    }
    orders = (Op("move", "bucket", "s2", "map", 64), FinalRead("read", "bucket", to="r1", at=400))
    nodes |= {
        "ops": with_label("operator", _client(orders)),
        "r1": cluster.Router(),
        "r2": cluster.Router(late=late),
        "map": cluster.Map(),
        "mv": rebalancer,
        "s1": shard,
        "s2": shard,
    }
    scenario = Scenario("A bucket moves", nodes, 440, Network(2), checks=(acked_writes_survive,))
    return _move(replace(scenario, _views=_redirects))


def _redirects(trace: Trace) -> Iterator[tuple[float, str, Table]]:
    """Yield each redirect when it reaches its router."""
    writes = {put.data.request: put.data.value for put in trace.select("deliver", kind="put")}
    for event in trace.select("deliver", kind="moved"):
        row = {writes.get(event.data.request, "read"): event.data.owner}
        yield event.time, event.data.src, Table("Last redirect", row, ("request", "go to"))


def search(router: type[cluster.SearchRouter]) -> Scenario:
    """Return one search for Bob's email address on four shards, of which s4 is slow."""
    shards = SHARDS[:4]
    shard_for = router.placement(shards).shard_for
    query = Op("search", cluster.email_of("bob"), to="r", at=5)
    nodes: dict[str, Node] = {"c": _client([query]), "r": router(shards=shards)}
    for name, ms in zip(shards, (4, 8, 6, 56), strict=True):
        nodes[name] = cluster.IndexedShard(
            users=[user for user in cluster.USERS if shard_for(user) == name],
            indexed=[user for user in cluster.USERS if shard_for(cluster.email_of(user)) == name],
            search_ms=ms,
        )
    return _routing(Scenario("A search by email address", nodes, 80, Network(2)))


def keys(count: int) -> list[str]:
    """Return the keys of so many users."""
    return [f"user{i}" for i in range(count)]


def longest(trace: Trace) -> float:
    """Return how long the slowest write took, in ms."""
    return max(latencies(trace, "write"))


def long_move(
    shard: type[Node],
    rebalancer: type[Node],
    late: float = 500,
    holds: int = 60,
    until: int = 1500,
    shift: int = 0,
) -> Scenario:
    """Return a move that starts at 300 ms, of a bucket that already `holds` some writes."""
    times = list(enumerate(range(50 + shift, until, 50), 1))
    nodes = dict(move_bucket(shard(), rebalancer(), late).nodes)
    for name, router, later in (("a", "r1", 0), ("b", "r2", 25)):
        nodes[name] = _client(
            Op("write", "bucket", f"{name}{i}", router, at + later) for i, at in times
        )
    orders = (
        Op("move", "bucket", "s2", "map", 300),
        FinalRead("read", "bucket", to="r1", at=until + 400),
    )
    nodes |= {"ops": with_label("operator", _client(orders)), "s1": shard(holds=holds)}
    checks = (acked_writes_survive, Liveness(500.0, name="every write is answered"))
    return _move(Scenario("A larger bucket moves", nodes, until + 600, Network(2), checks=checks))


def _open_move(shard: type[Node], rebalancer: type[Node], late: float = 0) -> Scenario:
    """Return the move of the playground and the games, in which no write is lost to bad timing."""
    return long_move(shard, rebalancer, late, holds=20, until=900, shift=15)


def lost_writes(trace: Trace) -> int:
    """Return how many acknowledged writes are missing after a move."""
    return len(lost(trace))


def _switched(trace: Trace) -> list[tuple[float, int]]:
    """Return when the shard map made s2 the owner."""
    return [(at, 0) for at, owner in trace.shown("map", "owner") if owner == "s2"][:1]


_TRANSFERS = (
    Op("transfer", "T1", {"ada": -10, "bob": 10}, "r1", 10),
    Op("transfer", "T2", {"ada": -5, "dee": 5}, "r2", 160),
    Op("transfer", "T3", {"bob": -5, "cy": 5}, "r2", 230),
    Op("transfer", "T4", {"bob": -5, "cy": 5}, "r2", 480),
)


def transfer(router: type[cluster.BaseRouter], shard: type[Node], transfers: int = 1) -> Scenario:
    """Return the first of four transfers, or several, between accounts on three shards."""
    shards, work = SHARDS[:3], _TRANSFERS[:transfers]
    shard_for = router.placement(shards).shard_for
    nodes: dict[str, Node] = {"c": _client(work)}
    nodes |= {op.to: router(shards=shards) for op in work}
    for name in shards:
        nodes[name] = shard(users=[user for user in cluster.USERS[:4] if shard_for(user) == name])
    return _payment(
        Scenario(
            "Two-phase commit", nodes, (work[-1].at or 0) + 150, Network(10), checks=(_atomic,)
        )
    )


class _PlainShard(cluster.AccountShard):
    """Commits its half of a transfer at once."""

    shows = ("total",)

    @property
    def total(self) -> int:
        return sum(self.balances.values())

    def on_update(self, msg: Message) -> None:
        self.balances[msg.user] += msg.amount
        self.save()


def _money(trace: Trace) -> Iterator[tuple[float, str, Figure]]:
    """Yield how the sum of all balances compares with the sum at the start."""
    totals, title = _totals(trace), "Total of all accounts"
    start = ("at the start", totals[0][1])
    for at, total in totals:
        now, extra = ("now", total), total - start[1]
        if extra:
            sign, outcome = (">", "too many") if extra > 0 else ("<", "missing")
            outcome = f"{abs(extra)} dollars {outcome}"
            yield at, "c", comparison(title, now, sign, start, outcome, "wrong")
        else:
            yield at, "c", comparison(title, now, "=", start, "nothing missing", "accepted")


def separate_commits(router: type[cluster.BaseRouter]) -> Scenario:
    """Return a transfer without a prepare phase. Bob's half is lost, and the router crashes."""
    without_ring = type(router.__name__, (router,), {"data_views": lambda self: []})
    faults = (Cut("r1", "s1", at=15, duration=20), Crash("r1", at=35))
    scenario = replace(transfer(without_ring, _PlainShard), checks=(_total_unchanged,))
    return replace(scenario, name="Separate commits", duration=60, faults=faults, _views=_money)


def coordinator_crash(
    router: type[cluster.BaseRouter],
    shard: type[Node],
    transfers: int,
    restart_at: float | None = None,
) -> Scenario:
    """Return transfers in which r1 crashes, and its decision on T1 never reaches s1."""
    restart = () if restart_at is None else (Restart("r1", at=restart_at),)
    faults = (Cut("r1", "s1", at=35, duration=20), Crash("r1", at=55), *restart)
    return replace(
        transfer(router, shard, transfers), name="The coordinator crashes", faults=faults
    )


def _paid(trace: Trace) -> Iterator[tuple[float, str]]:
    """Yield when each transfer had been committed on both of its shards."""
    shards: dict[str, set[str | None]] = {}
    for event in trace.select("state"):
        for tx in event.data.get("committed", "").split()[1:]:
            if event.node not in shards.setdefault(tx, set()):
                shards[tx].add(event.node)
                if len(shards[tx]) == 2:
                    yield event.time, tx


def later_commits(trace: Trace) -> str:
    """Return which of T2 and T3 committed."""
    done = [op.key for op in trace.history() if op.key in ("T2", "T3") and op.status == "ok"]
    return "Both" if len(done) == 2 else f"Only {done[0]}" if done else "Neither"


def _names(shards: int) -> list[str]:
    return [f"s{n}" for n in range(1, shards + 1)]


def measure_ring(ring: type, shards: int, vnodes: int) -> tuple[float, float]:
    """Return the share of 10,000 keys on the largest shard, and the share that a new one takes."""
    sized, users = type(ring.__name__, (ring,), {"vnodes": vnodes}), keys(10_000)
    old, new = (list(map(sized(_names(n)).shard_for, users)) for n in (shards, shards + 1))
    moved = sum(a != b for a, b in zip(old, new, strict=True))
    return max(Counter(old).values()) / len(users), moved / len(users)


class _VariableShard(cluster.IndexedShard):
    """Takes 10 ms for a search on average."""

    def on_find(self, msg: Message) -> None:
        self.search_ms = Exponential(1 / 10).draw(self.random.random())
        super().on_find(msg)


def search_times(router: type[cluster.SearchRouter], shards: int, count: int) -> list[float]:
    """Return the latencies of searches on shards whose delays are independent."""
    work = (
        Op("search", cluster.email_of(user), to="r", at=500 * i)
        for i, user in enumerate(keys(count))
    )
    nodes: dict[str, Node] = {"c": _client(work), "r": router(shards=_names(shards))}
    nodes |= dict.fromkeys(_names(shards), _VariableShard())
    return latencies(Scenario("Searches", nodes, 500 * count, Network(0)).run(0), "search")
