"""Derives searches with unusual workloads from a lab's ordinary one. Times are in ms."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from copy import copy
from dataclasses import replace
from functools import partial
from random import Random
from typing import Any

from dsviz.check.explorer.model import STOPS, FaultModel, Group, Links
from dsviz.check.explorer.mutations import with_lost_kind
from dsviz.check.explorer.recipes import DRAWS, Cluster, Start
from dsviz.check.explorer.swarm import on_link, on_node, swarm, with_permanent
from dsviz.errors import DsvizError
from dsviz.grading._search.runs import Search
from dsviz.grading.lab import _LIMITS, Classes
from dsviz.sim.faults import Delay, Fault
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario

FALSY = (0, "")
PREFIXES = ("k", "k1", "k10", "k1/", "k1/0", "k1:0", "k 1", "1")
TIMES = 10  # a long run is so many times as long as an ordinary one
LATE_WINDOWS = 12
FEWEST_IN_A_BURST = 10


def odd_values(
    search: Search,
    runs: int,
    writes: Sequence[str] = (),
    values: Sequence[Any] = FALSY,
    equal: bool = False,
    keys: Sequence[Any] = (),
    cluster: Cluster | None = None,
) -> Search:
    """Return a search in which some requests of the kinds in `writes` carry one of `values`.

    Different values stay different, unless the properties can judge `equal` ones. The requests'
    keys are renamed to `keys`. A lab whose clients have no list of operations passes a `cluster`.
    """

    def build(classes: Classes, seed: int, over: float) -> Scenario:
        scenario, random = (cluster or search.cluster)(classes, seed, over), Random(f"{seed}/odd")
        every = [op for client in _clients(scenario).values() for op in client.operations]
        written = [op.value for op in every if op.f in writes]
        names = _renaming((op.key for op in every if op.key), keys, random)
        odd = _renaming(written, values, random)
        if equal:
            odd = {value: random.choice([*values, written[0], value]) for value in written}

        def changed(op: Op) -> Op:
            value = odd.get(op.value, op.value) if op.f in writes else op.value
            return replace(op, key=names.get(op.key, op.key), value=value)

        return _with_operations(scenario, partial(map, changed))

    name = f"{search.name}, odd values"
    return replace(search, name=name, cluster=build, runs=runs, starts=(), is_extreme=True)


def long_runs(
    search: Search,
    runs: int,
    cluster: Cluster | None = None,
    times: int = TIMES,
    late: bool = True,
    bursts: bool = True,
) -> Search:
    """Return a search whose faults are spread over `times` the usual period.

    The workload has to fill that period, so pass a `cluster` unless the usual one goes on until
    `over`. With `late`, an early message can arrive at the end, long after its retry. With
    `bursts`, a client can send only one kind of request for half of the run.
    """
    model = replace(search.model, until=search.model.until * times)

    def build(classes: Classes, seed: int, over: float) -> Scenario:
        scenario, random = (cluster or search.cluster)(classes, seed, over), Random(f"{seed}/burst")
        has_burst = bursts and random.random() < 0.25
        return _with_operations(scenario, partial(_burst, random)) if has_burst else scenario

    def faults(seed: int) -> Sequence[Fault]:
        random = Random(f"{seed}/long")
        drawn = (_long_faults(model, search.model, late, random) for _ in range(DRAWS))
        return next(filter(model.allows, drawn), ())

    return _with_long_faults(search, "long runs", runs, model, build, faults)


def long_outages(search: Search, runs: int, times: int = 6) -> Search:
    """Return a search with one outage that lasts up to `times` as long as the model's longest.

    That exhausts a limited number of retries, and lets an unlimited backoff grow too large.
    """
    groups = tuple(replace(one, longest=times * one.longest) for one in search.model.groups)
    model = replace(search.model, groups=groups)
    options = model.options(("Partition", "Cut", "Pause", *STOPS))

    def faults(seed: int) -> Sequence[Fault]:
        random = Random(f"{seed}/outage")
        drawn = (_outage(model, *random.choice(options), random) for _ in range(DRAWS))
        return next(filter(model.allows, drawn), ())

    return _with_long_faults(search, "long outages", runs, model, search.cluster, faults)


def backlogs(search: Search, runs: int, times: int = 3) -> Search:
    """Return a search in which a node is down for up to `times` the model's longest fault.

    The workload has to go on until `over`, so that the node misses much of it. As the node returns,
    the others restart and forget how far it had come, and one stays down if the model allows that.
    """
    options = search.model.options(STOPS)
    if not options:
        raise DsvizError(f"backlogs: the model of {search.name!r} lets no node stop")
    stopping = dict.fromkeys(group for group, _ in options)
    groups = tuple(replace(one, longest=times * one.longest) for one in stopping)
    model = replace(search.model, groups=groups)

    def faults(seed: int) -> Sequence[Fault]:
        random = Random(f"{seed}/backlog")
        drawn = (_backlog(model, random) for _ in range(DRAWS))
        return next(filter(model.allows, drawn), ())

    return _with_long_faults(search, "backlogs", runs, model, search.cluster, faults)


def lost_kinds(search: Search, runs: int) -> Search:
    """Return a search with stretches in which every message of one kind is lost.

    Random loss seldom hits all the copies of a broadcast, so it hides a missing retry.
    """
    groups = tuple(replace(one, kinds=("Loss",)) for one in search.model.links("Loss"))
    if not groups:
        raise DsvizError(f"lost_kinds: the model of {search.name!r} lets no link lose messages")
    return replace(
        search,
        name=f"{search.name}, lost kinds",
        model=replace(search.model, groups=groups),
        runs=runs,
        starts=(),
        is_extreme=True,
        mutation=with_lost_kind,
    )


def _with_long_faults(
    search: Search,
    name: str,
    runs: int,
    model: FaultModel,
    cluster: Cluster,
    faults: Callable[[int], Sequence[Fault]],
) -> Search:
    return replace(
        search,
        name=f"{search.name}, {name}",
        cluster=cluster,
        model=model,
        runs=runs,
        starts=(Start(cluster, faults, is_exact=True),),
        start_share=1.0,
        waived=(*search.waived, _LIMITS),
        is_extreme=True,
    )


def _outage(model: FaultModel, group: Group, kind: str, random: Random) -> list[Fault]:
    at, ms = (
        random.randint(model.since, model.until),
        random.randint(group.longest // 3, group.longest),
    )
    if isinstance(group, Links) and kind == "Cut":
        chosen, end = random.choice(group.pairs), random.randrange(2)
        return [on_link(kind, one, at, ms, 0, 1) for one in group.pairs if one[end] == chosen[end]]
    return on_node(group, kind, random.choice(group.names), at, ms)


def _backlog(model: FaultModel, random: Random) -> list[Fault]:
    group, kind = random.choice(model.options(STOPS))
    absent, *others = random.sample(group.names, len(group.names))
    at = random.randint(model.since, model.until)
    ms = random.randint(group.longest * 3 // 4, group.longest)
    faults = on_node(group, kind, absent, at, ms)
    soon = at + ms - random.randint(0, min(10, ms))  # before the others can help it catch up
    for node in others:
        faults += on_node(group, kind, node, soon, 1)
    if others:
        faults = with_permanent(model, faults, soon, random, others[0])
    return list(dict.fromkeys(faults))


def _long_faults(model: FaultModel, usual: FaultModel, late: bool, random: Random) -> list[Fault]:
    """Most faults come near the end, because an early restart would clear what has piled up."""
    faults = list(_late_messages(model, random)) if late and random.random() < 0.6 else []
    ending = replace(model, since=model.until - usual.until + usual.since)
    style, stops = random.random(), model.options(STOPS)
    if stops and style < 0.4:
        group, kind = random.choice(stops)
        for node in (*group.names, random.choice(group.names)):
            faults += on_node(group, kind, node, random.randint(ending.since, ending.until), 1)
    elif style < 0.7 or not faults:
        faults += swarm(ending if style < 0.8 else model, random)
    return faults


def _late_messages(model: FaultModel, random: Random) -> Iterator[Fault]:
    """The windows do not overlap, because their delays would add up."""
    groups = model.links("Delay")
    step = (model.until - model.since) // (3 * LATE_WINDOWS)
    for number in range(LATE_WINDOWS if groups and step > 1 else 0):
        at, lasts = model.since + number * step, random.randint(1, step // 2)
        arrives, links = (
            random.randint(model.until * 4 // 5, model.until),
            random.choice(groups).pairs,
        )
        _, dst = random.choice(links)
        yield from (
            Delay(arrives - at - lasts, *link, at, lasts) for link in links if link[1] == dst
        )


def _burst(random: Random, ops: Sequence[Op]) -> Sequence[Op]:
    if len(ops) < 2 * FEWEST_IN_A_BURST:
        return ops
    first, last, kind = len(ops) // 4, 3 * len(ops) // 4, random.choice(ops).f
    return [*ops[:first], *(op for op in ops[first:last] if op.f == kind), *ops[last:]]


def _renaming(old: Iterable[Hashable], new: Sequence[Any], random: Random) -> dict[Any, Any]:
    """Give some of `old` the first of the `new` names that are not in use."""
    used = list(dict.fromkeys(old)) if new else []
    random.shuffle(used)
    return dict(zip(used, [one for one in new if one not in used], strict=False))


def _clients(scenario: Scenario) -> dict[str, Client]:
    return {name: node for name, node in scenario.nodes.items() if isinstance(node, Client)}


def _with_operations(
    scenario: Scenario, change: Callable[[Sequence[Op]], Iterable[Op]]
) -> Scenario:
    clients = {name: copy(client) for name, client in _clients(scenario).items()}
    for client in clients.values():
        client.operations = tuple(change(client.operations))
    return replace(scenario, nodes={**scenario.nodes, **clients})
