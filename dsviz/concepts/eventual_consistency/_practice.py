"""Generated questions about eventual consistency. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from random import Random
from typing import Any, NamedTuple

from dsviz._prose import joined
from dsviz.check.sessions import read_your_writes
from dsviz.check.verdict import Verdict
from dsviz.concepts.eventual_consistency import system
from dsviz.concepts.eventual_consistency.checks import _erased, _lost_in, _why_unjudged
from dsviz.concepts.eventual_consistency.cluster import SITES, SessionClient
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._history import History, Operation

NEVER = 100_000.0  # ms until the first random gossip, so that only scripted gossip happens


class _Step(NamedTuple):
    """A client's request to a replica, or gossip from the replica to the peer in `value`."""

    f: str
    replica: str
    value: Any = None
    client: str = "Alice"


def _scripted(kind: Any, key: str, steps: Sequence[_Step], *checks: Any) -> Scenario:
    """Return a run with one step every 100 ms."""
    timed = [(100.0 * n, step) for n, step in enumerate(steps, 1)]
    requests = [(s.client, Op(s.f, key, s.value, s.replica, at)) for at, s in timed]
    nodes: dict[str, Node] = {}
    for name in dict.fromkeys(client for client, op in requests if op.f != "gossip"):
        work = tuple(op for client, op in requests if client == name and op.f != "gossip")
        nodes[name] = SessionClient(operations=work)
    for name in SITES:
        plan = tuple((at, s.value) for at, s in timed if (s.f, s.replica) == ("gossip", name))
        nodes[name] = kind(key=key, first=NEVER, plan=plan)
    made = Scenario("Three replicas", nodes, 100 * len(steps) + 100, Network(5.0), checks=checks)
    return Cast(__file__, "shop")(made)


class MergedCart(Kind):
    """Which items does an OR-set hold once its replicas have converged?"""

    def draw(self, random: Random) -> None:
        self.options = self.say("items").split("|")
        self.first = sorted(random.sample(self.options, 3))
        # An addition's tag is its step and its item. The first items have step 0.
        self.tags = [(0, item) for item in self.first]
        known = {name: set(self.tags) for name in SITES}
        dead: dict[str, set[tuple[int, str]]] = {name: set() for name in SITES}
        self.removed_in: dict[tuple[int, str], int] = {}
        self.steps: list[_Step] = []
        busy = random.sample(self.options, 4)  # few items, so that the changes meet
        gossips = random.sample(range(2, 8), 2)
        for n in range(1, 9):
            replica, item = random.choice(SITES), random.choice(busy)
            seen = [tag for tag in known[replica] - dead[replica] if tag[1] == item]
            if n in gossips:
                replica = random.choice([s.replica for s in self.steps if s.f != "gossip"])
                peer = random.choice([name for name in SITES if name != replica])
                known[peer] |= known[replica]
                dead[peer] |= dead[replica]
                self.steps.append(_Step("gossip", replica, peer))
            elif seen and random.random() < 0.75:
                dead[replica].update(seen)
                self.removed_in = dict.fromkeys(seen, n) | self.removed_in
                self.steps.append(_Step("remove", replica, item))
            else:
                self.tags.append((n, item))
                known[replica].add((n, item))
                self.steps.append(_Step("add", replica, item))

    def is_fair(self) -> bool:
        # It must not be enough to look at each item's last change.
        return len(set(self.steps)) == len(self.steps) and self.answer() != self.mistake_latest()

    def answer(self) -> Answer:
        return frozenset(tag[1] for tag in self.tags if tag not in self.removed_in)

    def mistake_latest(self) -> Answer:
        last = dict.fromkeys(self.first, "add") | {step.value: step.f for step in self.steps}
        return those(self.options, lambda item: last.get(item) == "add")

    def mistake_union(self) -> Answer:
        return frozenset(item for _, item in self.tags)

    def mistake_remove_wins(self) -> Answer:
        return frozenset(item for _, item in self.tags) - {item for _, item in self.removed_in}

    def mistake_add_wins(self) -> Answer:
        return frozenset(item for n, item in self.tags if n or (n, item) not in self.removed_in)

    def values(self) -> dict[str, object]:
        def step(n: int | None) -> str:
            return self.say("kept" if n is None else "step" if n else "start", n=n)

        names = dict(zip(SITES, self.say("replicas").split("|"), strict=True))
        steps = [
            self.say(s.f, replica=names[s.replica], value=names.get(s.value, s.value))
            for s in self.steps
        ]
        tags = sorted(self.tags, key=lambda tag: tag[1])
        rows = [[item, step(n), step(self.removed_in.get((n, item)))] for n, item in tags]
        return {
            "first": joined(self.first),
            "steps": Steps(steps),
            "tags": Table(self.say("tags").split("|"), rows),
            "cart": joined(sorted({tag[1] for tag in tags if tag not in self.removed_in})),
        }

    def scenario(self) -> Scenario:
        spread = [_Step("gossip", "a", peer) for peer in "bc"]
        gather = [_Step("gossip", peer, "a") for peer in "bc"]
        start = [_Step("add", "a", item) for item in self.first]
        steps = [*start, *spread, *self.steps, *gather, *spread, _Step("read", "b")]
        return _scripted(system.Cart, "cart", steps)

    def observed(self) -> Answer:
        *_, read = self.scenario().run(0).history()
        return frozenset(read.result)


class OwnWrites(Kind):
    """Which reads of a history violate read-your-writes?"""

    def draw(self, random: Random) -> None:
        self.clients = self.say("clients").split("|")
        self.cities = random.sample(self.say("cities").split("|"), 4)
        writes = {1, *random.sample(range(2, 7), 2)}
        # Each row has a client and a version of the key. Version 0 is the initial value.
        self.rows: dict[int, tuple[str, int]] = {}
        self.newest: dict[int, int] = {}  # for each read, the latest version at that time
        for n in range(1, 9):
            newest = sum(write <= n for write in writes)
            version = newest if n in writes else random.randint(max(0, newest - 2), newest)
            self.rows[n] = (random.choice(self.clients), version)
            if n not in writes:
                self.newest[n] = newest
        self.options = [self.say("option", n=n) for n in self.newest]

    def _earlier(self, read: int, reads: bool = False) -> list[int]:
        """Return the versions that the same client has written before, or read before."""
        rows = [self.rows[n] for n in range(1, read) if (n in self.newest) == reads]
        return [version for client, version in rows if client == self.rows[read][0]]

    def _own(self, read: int) -> int:
        return max(self._earlier(read), default=0)

    def _reads(self, fails: Callable[[int, int], bool]) -> Answer:
        return frozenset(self.say("option", n=n) for n in self.newest if fails(n, self.rows[n][1]))

    def answer(self) -> Answer:
        return self._reads(lambda n, got: got < self._own(n))

    def mistake_stale(self) -> Answer:
        return self._reads(lambda n, got: got < self.newest[n])

    def mistake_exact(self) -> Answer:
        return self._reads(lambda n, got: self._own(n) not in (0, got))

    def mistake_monotonic(self) -> Answer:
        return self._reads(lambda n, got: got < max([self._own(n), *self._earlier(n, reads=True)]))

    def mistake_any_own(self) -> Answer:
        return self._reads(lambda n, got: got < self._own(n) and got not in self._earlier(n))

    def values(self) -> dict[str, object]:
        rows, verdicts = [], []
        for n, (client, got) in self.rows.items():
            city = self.cities[got]
            rows.append([n, client, self.say("read" if n in self.newest else "write", city=city)])
            if n in self.newest:
                own = self._own(n)
                how = "free" if not own else "older" if got < own else "newer"
                how = "same" if own and got == own else how
                verdicts.append([n, self.cities[own] if own else "–", city, self.say(how)])
        return {
            "first": self.cities[0],
            "order": ", ".join(self.cities),
            "history": Table(self.say("history").split("|"), rows),
            "verdicts": Table(self.say("verdicts").split("|"), verdicts),
        }

    def observed(self) -> Answer:
        def operation(n: int) -> Operation:
            client, city = self.rows[n][0], self.cities[self.rows[n][1]]
            f, value, result = ("read", None, city) if n in self.newest else ("write", city, None)
            return Operation(n, client, f, "city", value, 2 * n, 2 * n + 1, "ok", result)

        def is_violation(read: int, _: int) -> bool:
            # The checker stops at the first violation, so it gets one read at a time.
            ops = [operation(n) for n in self.rows if n == read or n not in self.newest]
            return read_your_writes(History(ops)).status == "violated"

        return self._reads(is_violation)


def _changes_stay(trace: Trace) -> Verdict:
    """Check the last read, in a run where its replica has received every change in order."""
    history = trace.history()
    if not history or history[-1].f != "read" or any(op.status != "ok" for op in history):
        return Verdict("changes to the cart stay", "undecided", "Not every request was answered.")
    *changes, read = history
    for op in {op.value: op for op in changes}.values():
        if crash := _erased(trace).get(op.id):
            return _lost_in(trace, "changes to the cart stay", op, crash)
    if why := _why_unjudged(trace, changes, [read]):
        return Verdict("changes to the cart stay", "undecided", why)
    last = {op.value: op.f for op in changes}
    expected = tuple(sorted(item for item, f in last.items() if f == "add"))
    text = f"The cart should hold {joined(expected, 'nothing')}."
    text += f" It holds {joined(read.result, 'nothing')}."
    return Verdict(
        "changes to the cart stay", "ok" if read.result == expected else "violated", text
    )


def protocol(system: Any, key: str, steps: Sequence[dict[str, Any]]) -> Scenario:
    """Return three replicas of a cart or of an address, which gossip only as the steps say."""
    script = [_Step(**step) for step in steps]
    if key == "cart":
        return _scripted(system.Cart, key, script, _changes_stay)
    return _scripted(system.SessionReplica, key, script, read_your_writes)
