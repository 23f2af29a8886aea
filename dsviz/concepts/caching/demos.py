"""The workloads of lesson 23. They take the nodes that the lesson defines."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from copy import copy, deepcopy
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.concepts.caching import _views
from dsviz.concepts.caching.checks import fresh, invalidated
from dsviz.content._cast import Cast
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.views import Queue, Table, with_label

WIRE = 5.0  # ms from any node to any other
APPS = ("app1", "app2")
_CAST = Cast(__file__, "shop")


def cache_view(node: Node) -> Table:
    """Return the cache's entries, and its leases if it grants any."""
    leases = {key: f"lease {token}" for key, token in getattr(node, "leases", {}).items()}
    entries = {
        key: value if node.now < expires else "expired"
        for key, (value, expires) in getattr(node, "entries", {}).items()
    }
    return Table("Cache", entries | leases)


def database_view(node: Node) -> list[Table | Queue]:
    """Return the prices that users read, and the queries that the database has yet to answer."""
    waiting = [msg.key for msg in getattr(node, "line", ())]
    prices = {"tea": node.disk.read("tea", default="$10")}
    if products := getattr(node, "_products", ""):
        prices = {products: "$10 each"}  # no workload changes these
    return [Table("Database", prices), Queue("Queries", waiting)]


def _shop(
    name: str, clients: Mapping[str, Node], app: Node, cache: Node, db: Node, duration: float
) -> Scenario:
    clients = {name: with_label("client", node) for name, node in clients.items()}
    nodes = {**clients, "app1": app, "app2": deepcopy(app), "cache": cache, "db": db}
    return _CAST(Scenario(name, nodes, duration, Network(WIRE), sync_ms=0.0))


def _users(reads: Iterable[tuple[float, str]]) -> OpenLoop:
    work = (Op("read", key, to=APPS[n % 2], at=at) for n, (at, key) in enumerate(reads))
    return OpenLoop(operations=tuple(work))


def _bob(at: float) -> Client:
    return Client(operations=(Op("write", "tea", "$12", "app2", at),))


def price_change(
    app: Node, cache: Node, db: Node, reads: Iterable[float] = (10, 150, 220, 290), write: int = 60
) -> Scenario:
    """Return Ann reading a price through app1 at these times, and Bob changing it through app2."""
    work = tuple(Op("read", "tea", to="app1", at=at) for at in reads)
    clients = {"ann": Client(operations=work), "bob": _bob(write)}
    shop = _shop("A price change", clients, app, cache, db, (work[-1].at or 0) + 100)
    return replace(shop, checks=(fresh,), _views=_views.lease_checks)


def watch_cache(shop: Scenario) -> Scenario:
    """Return the scenario with a second check, which compares the cache with the database."""
    return replace(shop, checks=(fresh, invalidated))


def hot_key(app: Node, cache: Node, db: Node) -> Scenario:
    """Return one read that fills the cache, and 200 reads per second when the entry expires."""
    users = _users((at, "tea") for at in (2, *range(1000, 1400, 5)))
    return _shop("A hot key", {"users": users}, app, cache, db, 2000)


def busy_shop(app: Node, cache: Node, db: Node, reads_per_s: float) -> Scenario:
    """Return 700 ms of steady reads of one key, whose price Bob changes at 300 ms."""
    users = _users((10 + n * 1000 / reads_per_s, "tea") for n in range(int(reads_per_s * 0.7)))
    clients = {"users": users, "bob": _bob(300)}
    return watch_cache(_shop("A busy shop", clients, app, cache, db, 1000))


def cold_start(app: Node, cache: Node, db: Node) -> Scenario:
    """Return 250 reads per second of 100 cached keys. The cache restarts at 2 s."""
    keys, random = [f"p{n}" for n in range(100)], Random(1)
    warm_up = [(12.0 * n, key) for n, key in enumerate(keys)]
    traffic = [(at, keys[int(random.random() * 100)]) for at in range(1250, 5000, 4)]
    db = copy(db)
    vars(db)["_products"] = f"{keys[0]} to {keys[-1]}"  # for `database_view`
    shop = _shop("A restart", {"users": _users([*warm_up, *traffic])}, app, cache, db, 5000)
    faults = Crash("cache", at=2000), Restart("cache", at=2010)
    return replace(shop, faults=faults, _views=partial(_views.query_results, since=2010))


def skewed(app: Node, cache: Node, db: Node) -> Scenario:
    """Return 3,000 reads of 200 keys in a minute. The popularity of the n-th key is 1 / n."""
    ranks = Random(1).choices(range(1, 201), [1 / n for n in range(1, 201)], k=3000)
    users = _users((20.0 * n, f"p{rank}") for n, rank in enumerate(ranks))
    return _shop("Skewed reads", {"users": users}, app, cache, db, 60_100)
