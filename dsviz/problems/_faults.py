"""The faults of a problem: its model, and the named situations that follow from that."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from random import Random

from dsviz.check.explorer.model import ON_LINKS, Link
from dsviz.check.explorer.recipes import Cluster, Start
from dsviz.grading._search import FaultModel, Links, Nodes, Search, between
from dsviz.grading.kit import Situation
from dsviz.grading.lab import Property
from dsviz.problems._nodes import RETRY_MS, SERVERS
from dsviz.sim.faults import (
    Crash,
    Delay,
    Duplicate,
    Fault,
    Loss,
    Partition,
    Pause,
    Reorder,
    Restart,
)

LONGEST_MS, UNTIL_MS = 250, 200

Faults = Callable[[float], list[Fault]]


def fault_model(
    devices: Sequence[str] = (), servers: Sequence[str] = SERVERS, links: Sequence[Link] = ()
) -> FaultModel:
    """Return the usual faults. One server may stay down, whereas `devices` always come back.

    All links among these nodes and `db` can fail, and so can any further `links`.
    """
    own, kinds = (*servers, *devices), ("Crash", "Pause")
    groups = (
        Nodes(tuple(servers), kinds, LONGEST_MS, may_stay_down=True),
        Nodes(tuple(devices), kinds, LONGEST_MS),
        Links((*between(own, (*own, "db")), *links), ON_LINKS, LONGEST_MS),
    )
    return FaultModel(tuple(one for one in groups if one.names), UNTIL_MS, timeouts=(50, RETRY_MS))


def search(
    name: str, cluster: Cluster, model: FaultModel, properties: Sequence[Property], runs: int
) -> Search:
    """Return a search in which most new runs interrupt work that takes several calls."""
    servers = model.groups[0].names
    aimed = (_stalls, _partial_writes, _unreliable_db, _unreliable_db)  # it has the most variants
    faults = (partial(_flaky_node, model), *(partial(one, servers) for one in aimed))
    starts = tuple(Start(cluster, one) for one in faults)
    return Search(name, cluster, model, tuple(properties), runs, starts=starts, start_share=0.7)


def network_faults(base: Search, runs: int) -> Search:
    """Return a search in which no node stops, because crash points take many of the usual runs."""
    links = tuple(one for one in base.model.groups if isinstance(one, Links))
    start = Start(base.cluster, partial(_unreliable_db, base.model.groups[0].names))
    model = replace(base.model, groups=links)
    return replace(base, name="network faults", model=model, runs=runs, starts=(start,))


def _flaky_node(model: FaultModel, seed: int) -> Iterator[Fault]:
    """A node loses messages, and crashes before it resends them, so its work stops halfway."""
    random = Random(f"{seed}/flaky")
    node = random.choice([n for one in model.groups if isinstance(one, Nodes) for n in one.names])
    share = random.choice((0.2, 0.4))
    for group in model.groups:
        if isinstance(group, Links):
            yield from (Loss(share, node, other, 1, model.until) for other in group.neighbors(node))
    pace = random.randint(25, 48)
    for at in range(random.randint(5, pace), model.until + pace, pace):
        yield from _restart(node, at, random.randint(1, 4))


def _stalls(servers: Sequence[str], seed: int) -> Iterator[Fault]:
    """Servers act on old information, at about the time when another one takes over."""
    random = Random(f"{seed}/stalls")
    at = random.randint(5, 190)
    for server in random.sample(servers, 2):
        if seed % 5 < 2:
            yield Partition(server, ("db",), at, LONGEST_MS)
            if random.random() < 0.7:  # and loses the work that has piled up, retries included
                yield from _restart(server, at + LONGEST_MS - 5, 4)
        elif seed % 5 < 4:
            yield Delay(random.randint(80, 240), "db", server, at, random.randint(120, 250))
        else:
            yield Pause(server, at + random.randint(0, 20), random.randint(80, 220))


def _partial_writes(servers: Sequence[str], seed: int) -> Iterator[Fault]:
    """Some calls to `db` are lost, and all servers crash before they resend them."""
    random = Random(f"{seed}/partial")
    at = random.choice((1, random.randint(5, 80), random.randint(50, 150)))
    for server in servers:
        yield Loss(0.3, server, "db", at, 48)
        yield from (Crash(server, at + 48), Restart(server, at + 52))


def _unreliable_db(servers: Sequence[str], seed: int) -> Iterator[Fault]:
    """Calls that were started together take effect, or return, far apart and in any order."""
    random = Random(f"{seed}/unreliable")
    at = random.choice((1, random.randint(5, 120)))
    # A mild fault sets off no retry by a client, which would repair the damage.
    share, ms = random.choice(((0.2, 25), (0.3, 50), (0.5, 160)))
    for server in servers:
        link = ("db", server) if seed % 5 == 0 else (server, "db")
        yield Loss(share, *link, at, LONGEST_MS) if seed % 3 else Reorder(ms, *link, at, UNTIL_MS)


def situations_of(model: FaultModel, suffix: str = "") -> Iterator[Situation]:
    """Yield a run without faults, and one for each kind of fault. `suffix` ends their names."""
    yield Situation(f"no faults{suffix}", "")
    for group in model.groups:
        for name, faults in _on_nodes(group) if isinstance(group, Nodes) else _on_links(group):
            yield Situation(f"{name}{suffix}", "", faults)


def _restart(node: str, at: float, ms: float) -> list[Fault]:
    return [Crash(node, at), Restart(node, at + ms)]


def _on_nodes(group: Nodes) -> Iterator[tuple[str, Faults]]:
    names = group.names
    first, last = names[0], names[-1]
    yield f"{first} restarts", lambda at: _restart(first, at, 60)
    yield (
        f"{first} to {last} restart together",
        lambda at: [fault for name in names for fault in _restart(name, at, 10)],
    )
    yield f"{last} pauses", lambda at: [Pause(last, at, 220)]
    if group.may_stay_down:
        yield f"{names[1]} stays down", lambda at: [Crash(names[1], at)]


def _on_links(group: Links) -> Iterator[tuple[str, Faults]]:
    first, pairs = group.names[0], group.pairs
    yield f"{first} is cut off", lambda at: [Partition(first, group.neighbors(first), at, 220)]
    yield "messages are lost", lambda at: [Loss(0.3, *link, at, 120) for link in pairs]
    yield "messages are duplicated", lambda at: [Duplicate(0.5, *link, at, 120) for link in pairs]
    yield "messages are reordered", lambda at: [Reorder(70, *link, at, 120) for link in pairs]
