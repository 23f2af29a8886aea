"""Where nodes stand: computed once from their names and roles, never moved by a fault or a message.

Clients stand left, what serves them next, replicas right: a column for each role, unless two have
nothing to say to each other. Peers stand in a circle, to the right of their clients. The places
come from networkx where it is installed and from the same arithmetic where it is not (JupyterLite),
so a picture looks the same in both.
"""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Mapping
from functools import lru_cache
from types import ModuleType

from dsviz._interrupts import deferred_interrupt
from dsviz.trace import Trace

Position = tuple[float, float]

#: Columns from left to right; roles with the same number share one. Roles not named here stand
#: between coordinators and replicas, each in its own.
ROLE_ORDER = {
    "client": 0, "producer": 0, "coordinator": 1, "router": 1, "balancer": 1, "broker": 1,
    "topic": 0, "topic partition": 1, "log": 1, "replica": 3, "stand-in": 4, "output": 4,
    "monitor": 5,
}  # fmt: skip
OTHER_ROLES = 2

MAX_ROWS = 5  # more of one role stand in further columns
BULGE = 0.35  # of a column's distance: the middle of a column stands out, so links pass beside it


#: Peers stand in a circle when only CLIENT_ROLES are beside them. Behind a coordinator or a load
#: balancer they stay in a column, where its links to them cross no other node.
PEER_ROLES = ("server", "replica", "acceptor", "member", "site", "broker")
CLIENT_ROLES = ("client", "proposer", "controller")
RING_LEFT = 0.36  # where the circle of peers begins


def layout(nodes: Mapping[str, str]) -> dict[str, Position]:
    """Return a place in 0..1 × 0..1 for each node (y grows downwards) of {name: role}.

    The same nodes always get the same places, in whatever order they come.
    """
    return dict(_places(tuple(nodes.items())))


def _layout_of(trace: Trace) -> dict[str, Position]:
    """Return the places that a lesson has chosen for all these nodes, or else the usual ones."""
    chosen = {name: member["at"] for name, member in trace._cast.items() if "at" in member}
    if not chosen or chosen.keys() != trace.nodes.keys():
        return layout(trace.nodes)
    across, down = (_scale(list(values)) for values in zip(*chosen.values(), strict=True))
    return {name: (across(x), down(y)) for name, (x, y) in chosen.items()}


@lru_cache(maxsize=64)
def _places(items: tuple[tuple[str, str], ...]) -> dict[str, Position]:
    """Make the layout of {name: role}, given as pairs: each run of a scenario asks for it again."""
    nodes = dict(items)
    if not nodes:
        return {}
    names = sorted(nodes, key=lambda name: (name != "leader", _natural(name)))
    if len(set(nodes.values())) == 1:
        return dict(zip(names, _circle(names), strict=True))
    peers = [name for name in names if nodes[name] in PEER_ROLES]
    clients = [name for name in names if nodes[name] in CLIENT_ROLES]
    if 3 <= len(peers) <= 7 and 0 < len(clients) <= MAX_ROWS and len(peers + clients) == len(names):
        return _clients_and_ring(clients, peers)
    return _columns(_layers(names, nodes))


def _clients_and_ring(clients: list[str], peers: list[str]) -> dict[str, Position]:
    """Put clients in a column on the left, and peers on a circle that fills the rest."""
    ring = _circle(peers)
    across, down = _scale([x for x, _ in ring]), _scale([y for _, y in ring])
    places = {name: (0.0, round((i + 0.5) / len(clients), 4)) for i, name in enumerate(clients)}
    for name, (x, y) in zip(peers, ring, strict=True):
        places[name] = (round(RING_LEFT + (1 - RING_LEFT) * across(x), 4), down(y))
    return places


def _natural(name: str) -> list:
    """Sort key that puts r2 before r10."""
    return [(part.isdigit(), int(part) if part.isdigit() else part) for part in _parts(name)]


def _parts(name: str) -> list[str]:
    return [part for part in re.split(r"(\d+)", name) if part]


def _layers(names: list[str], roles: Mapping[str, str]) -> list[list[str]]:
    """Split into columns of at most MAX_ROWS nodes, each of one role or of roles that share it."""
    groups: dict[tuple, list[str]] = {}
    for name in names:
        role = roles[name]
        column = (ROLE_ORDER[role], "") if role in ROLE_ORDER else (OTHER_ROLES, role)
        groups.setdefault(column, []).append(name)
    layers = []
    for key in sorted(groups):
        group = groups[key]
        count = math.ceil(len(group) / MAX_ROWS)
        layers += [group[i::count] for i in range(count)]
    return layers


def _columns(layers: list[list[str]]) -> dict[str, Position]:
    raw = _multipartite(layers)
    xs = sorted({x for x, _ in raw.values()})
    places = {}
    for column, layer in enumerate(layers):
        for row, name in enumerate(layer):
            x = xs.index(raw[name][0]) / max(1, len(xs) - 1)
            y = (row + 0.5) / len(layer)
            places[name] = (x + _bulge(layers, column, row), y)
    return _fitted(places, layers)


def _bulge(layers: list[list[str]], column: int, row: int) -> float:
    """How far a node stands out of its column: none at the ends, most in the middle."""
    size = len(layers[column])
    if size < 3 or len(layers) < 2:
        return 0.0
    along = (row + 0.5) / size * 2 - 1
    outwards = 1 if column == len(layers) - 1 else -1 if column == 0 else 0
    return outwards * BULGE * (1 - along * along) / (len(layers) - 1) * min(1.0, size / 4)


def _fitted(places: dict[str, Position], layers: list[list[str]]) -> dict[str, Position]:
    """Stagger crowded columns, so that links do not lie on each other, and scale to 0..1."""
    for column, layer in enumerate(layers):
        shift = 0.25 / len(layer) if len(layer) >= MAX_ROWS and column % 2 else 0.0
        for name in layer:
            x, y = places[name]
            places[name] = (x, y + shift)
    across = _scale([x for x, _ in places.values()])
    down = _scale([y for _, y in places.values()])
    return {name: (across(x), down(y)) for name, (x, y) in places.items()}


def _scale(values: list[float]) -> Callable[[float], float]:
    """Return the function that maps the range of `values` to 0..1, and a single value to 0.5."""
    low, high = min(values), max(values)
    if high - low < 1e-9:
        return lambda value: 0.5
    return lambda value: round((value - low) / (high - low), 4)


def _circle(names: list[str]) -> list[Position]:
    """Places on a circle, the first at the top, clockwise."""
    if len(names) == 1:
        return [(0.5, 0.5)]
    raw = _circular(names)
    turned = [(0.5 + y / 2, 0.5 - x / 2) for x, y in raw]
    return [(round(x, 4), round(y, 4)) for x, y in turned]


def _networkx() -> ModuleType:
    """Import networkx, unless numpy is missing: its layouts would fail after a slow import."""
    with deferred_interrupt():
        import numpy  # noqa: F401, I001
        import networkx

    return networkx


def _multipartite(layers: list[list[str]]) -> dict[str, Position]:
    """Place each layer in a column of its own."""
    try:
        networkx = _networkx()
    except ImportError:
        return {name: (float(i), 0.0) for i, layer in enumerate(layers) for name in layer}
    graph = networkx.Graph()
    for number, layer in enumerate(layers):
        graph.add_nodes_from(layer, layer=number)
    places = networkx.multipartite_layout(graph, subset_key="layer")
    return {name: (round(float(x), 6), float(y)) for name, (x, y) in places.items()}


def _circular(names: list[str]) -> list[Position]:
    try:
        places = _networkx().circular_layout(names)
    except ImportError:
        turns = [2 * math.pi * i / len(names) for i in range(len(names))]
        return [(math.cos(turn), math.sin(turn)) for turn in turns]
    return [(float(places[name][0]), float(places[name][1])) for name in names]
