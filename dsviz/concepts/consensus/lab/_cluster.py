"""The clusters of lab 11.

s1 has the shortest election timeout and s3 the longest. That makes the winner of each election
predictable, so a situation can aim its faults at the leader.
"""

from __future__ import annotations

from dataclasses import replace

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario

SERVERS = ("s1", "s2", "s3")
EVERY, WITHIN = 30, 330  # ms between writes, and the deadline for a write after the last fault


class App(OpenLoop):
    """A client that sends each request to all servers, and retries every 90 ms."""

    refusal_is_final = True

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

    refusal_is_final = True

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


def scripted(script: tuple[Op, ...], classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run that sends each request of `script` once, and ends with a write and a read."""
    until = over + WITHIN
    write, read = Op("write", "log", "z", "s1", over + EVERY), Op("read", "log", to="s1", at=until)
    nodes = {
        "client": OpenLoop(operations=script, timeout=until),
        "app": App(operations=(write,), timeout=900.0),
        "reader": App(operations=(read,), timeout=900.0),
    } | dict.fromkeys(SERVERS, classes["Raft"]())
    return Scenario("three servers", nodes, until + 80, Network(2.0))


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
    } | dict.fromkeys(SERVERS, classes["Raft"]())
    return Scenario("figure 8", nodes, later + WITHIN, Network(2.0))


def reelected(classes: Classes, seed: int, over: float) -> Scenario:
    """Return figure 8 with three old entries, and a late write that only s1 receives."""
    scenario = figure8(classes, seed, over, ("x1", "x2", "x3"))
    old = Insists(operations=vars(scenario.nodes["cx"])["operations"], timeout=340.0)
    late = Insists(operations=(Op("write", "log", "v", "s1", 720),), timeout=over + WITHIN)
    return replace(scenario, nodes={"cv": late, **scenario.nodes, "cx": old})


def reelected_with_more_writes(classes: Classes, seed: int, over: float) -> Scenario:
    """Return the same with late writes that fill the indexes of the three old entries again."""
    scenario = reelected(classes, seed, over)
    writes = tuple(Op("write", "log", f"v{i}", "s1", 750) for i in (1, 2, 3))
    late = Insists(operations=writes, timeout=over + WITHIN)
    return replace(scenario, nodes={**scenario.nodes, "cv": late})


def reelected_without_restart(classes: Classes, seed: int, over: float) -> Scenario:
    """Return figure 8 with three old writes and a late one, which are each sent once, to s1."""
    scenario = figure8(classes, seed, over)
    times = {"x1": 105, "x2": 105, "x3": 105, "v": 870}
    writes = tuple(Op("write", "log", value, "s1", at) for value, at in times.items())
    client = OpenLoop(operations=writes, timeout=scenario.duration)
    return replace(scenario, nodes={**scenario.nodes, "cx": client})
