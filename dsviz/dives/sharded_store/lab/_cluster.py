"""The clients and the operator of lab E, the distances, and the clusters."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dsviz.grading.lab import Classes
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message

SERVERS = ("a1", "a2", "b1", "b2", "c1", "c2")
HOMES = {server: server[0] for server in SERVERS} | {"app": "a", "web": "c", "ops": "b"}
ONE_WAY = {"ab": 40.0, "ac": 60.0, "bc": 30.0}  # ms
BEGIN = 700  # ms before the first fault
WITHIN = 4500  # ms: long enough to elect a leader and answer the waiting requests


class App(OpenLoop):
    """Sends a request to a1 and to the last server that answered, and retries at all servers."""

    role = "client"
    refusal_is_final = True

    def on_start(self) -> None:
        super().on_start()
        self.leader, self.oldest = "a1", 0  # "" while it looks for the leader
        self.set_timer("again", 200)

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"key": op.key} | ({"number": op.value} if op.f == "add" else {})

    def on_timer_begin(self) -> None:
        super().on_timer_begin()
        if self.leader not in ("a1", ""):
            self.ask_again(self.leader, max(self.waiting))

    def on_timer_again(self) -> None:
        oldest = min(self.waiting, default=0)
        if oldest and oldest == self.oldest:
            self.leader = ""
            for server in SERVERS:
                self.ask_again(server, oldest)
        self.oldest = oldest
        self.set_timer("again", 200)

    def on_ok(self, msg: Message) -> None:
        super().on_ok(msg)
        if msg.src != self.leader:
            self.leader = msg.src
            self.ask_again(msg.src)


class Operator(App):
    """Moves the replica on `old` to c2.

    It has no list of operations, so that shrinking keeps the move: a region and c1 may both fail
    only after it.
    """

    begins = 0.0
    old = "c1"

    def on_start(self) -> None:
        self.ordered = False
        super().on_start()

    def next_operation(self) -> Op | None:
        order = None if self.ordered else Op("move", "likes", (self.old, "c2"), "a1", self.begins)
        self.ordered = True
        return order

    def request_fields(self, op: Op) -> dict[str, Any]:
        return {"old": op.value[0], "new": op.value[1]}


def distance(one: str, other: str) -> float:
    """Return how many ms a message takes from one place to the other."""
    return ONE_WAY.get("".join(sorted(HOMES[one] + HOMES[other])), 0.5)


WORLD = Network(by_link={(a, b): distance(a, b) for a in HOMES for b in HOMES if a != b})


def cluster(kind: str, moves: bool, classes: Classes, seed: int, over: float) -> Scenario:
    """Return a shard with a client in region a and one in c, and the operator if it `moves`."""
    at = 1000 + seed % 20
    first, until = at - BEGIN, int(over) + 2400
    reads = (*range(first + 45, until, 150), int(over) + WITHIN - 300)
    gets = [Op("get", "likes", to="a1", at=ms) for ms in reads]
    near = [Op("add", "likes", n, "a1", ms) for n, ms in enumerate(range(first + 90, until, 500))]
    far = [Op("add", "likes", n, "a1", ms) for n, ms in enumerate(range(first, until, 300))]
    nodes: dict[str, Node] = {
        "app": App(operations=tuple(sorted([*gets, *near], key=lambda op: op.at)), timeout=9e4),
        "web": App(operations=tuple(far), timeout=9e4),
    }
    if moves:
        nodes["ops"] = Operator(begins=at, timeout=9e4)
    nodes |= dict.fromkeys(SERVERS, classes[kind]())
    return Scenario("a shard of five", nodes, int(over) + WITHIN + 250, WORLD, sync_ms=2.0)


def asked(classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run in which a client requests placements of several sizes."""
    return placing(((3, 3), (18, 3), (40, 4), (50, 2), (30, 5), (18, 3)), classes, seed, over)


def placing(sizes: Sequence[tuple[int, int]], classes: Classes, seed: int, over: float) -> Scenario:
    """Return a run with one request for each pair (shards, servers in each region)."""
    work = []
    for place, (shards, each) in enumerate(sizes):
        regions = {name: [f"{name}{n + 1}" for n in range(each)] for name in "abc"}
        work.append(Op("place", "replicas", (shards, regions), "p", 50.0 + 60 * place))
    nodes = {"c": Client(operations=tuple(work), timeout=40.0), "p": classes["Placement"]()}
    return Scenario("replica placement", nodes, 90 + 60 * len(sizes), Network(2.0))


def few_requests(
    classes: Classes,
    duration: float,
    web: Sequence[float] = (),
    app: Sequence[float] = (),
    reads: Sequence[float] = (),
    move: float | None = None,
) -> Scenario:
    """Return a shard with the given times of each client's increments, app's reads and the move."""

    def client(adds: Sequence[float], gets: Sequence[float] = ()) -> App:
        work = [Op("add", "likes", number, "a1", at) for number, at in enumerate(adds)]
        work += [Op("get", "likes", to="a1", at=at) for at in gets]
        return App(operations=tuple(sorted(work, key=lambda op: op.at or 0.0)), timeout=9e4)

    nodes: dict[str, Node] = {"app": client(app, reads), "web": client(web)}
    if move is not None:
        nodes["ops"] = Operator(begins=move, timeout=9e4)
    nodes |= dict.fromkeys(SERVERS, classes["ShardReplica"]())
    return Scenario("a shard of five", nodes, duration, WORLD, sync_ms=2.0)
