"""Generated questions about quorums. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import combinations, product
from random import Random
from statistics import multimode
from typing import Any

from dsviz._prose import joined
from dsviz.check.invariants import fresh_reads
from dsviz.check.linearizability import linearizable
from dsviz.concepts.quorum import system
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Table, those
from dsviz.sim.faults import Crash, Cut
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario

_named = Cast(__file__, "practice")


def _replicas(count: int) -> tuple[str, ...]:
    return tuple(f"r{n}" for n in range(1, count + 1))


class _Holding(system.Replica):
    """The lesson's replica, starting from a given version."""

    held = 0

    def on_start(self) -> None:
        self.version, self.value = self.held, f"v{self.held}"


class ReadResults(Kind):
    """Which versions can a read return, given what the replicas hold?"""

    def draw(self, random: Random) -> None:
        # Writes that stop halfway can leave any mix of versions behind.
        oldest, self.names = random.randint(1, 5), _replicas(random.choice((6, 7)))
        versions = [*range(oldest, oldest + random.randint(5, 6))]
        self.options = [f"v{version}" for version in versions]
        versions += random.choices(versions, k=len(self.names) - len(versions))
        random.shuffle(versions)
        self.held = dict(zip(self.names, versions, strict=True))
        self.down, self.r = random.choice(self.names), random.randint(2, 4)
        self.up = sorted((one for one in self.names if one != self.down), key=self.held.__getitem__)

    def is_fair(self) -> bool:
        # If the crash makes no difference, the answer is always just the newest few versions.
        return self.answer() != self.mistake_down()

    def _from_place(self, place: int, replicas: Sequence[str]) -> Answer:
        """Return the versions from this place on, with the oldest in place 1."""
        versions = sorted(self.held[one] for one in replicas)
        return frozenset(f"v{version}" for version in versions[place - 1 :])

    def answer(self) -> Answer:
        return self._from_place(self.r, self.up)

    def mistake_newest(self) -> Answer:
        return self._from_place(len(self.up), self.up)

    def mistake_first_reply(self) -> Answer:
        return self._from_place(1, self.up)

    def mistake_down(self) -> Answer:
        return self._from_place(self.r, self.names)

    def mistake_vote(self) -> Answer:
        replies = combinations([self.held[one] for one in self.up], self.r)
        return frozenset(f"v{max(multimode(versions))}" for versions in replies)

    def values(self) -> dict[str, object]:
        # For each result, one read set that gives it.
        windows = (self.up[end - self.r : end] for end in range(self.r, len(self.up) + 1))
        examples = {f"v{self.held[window[-1]]}": window for window in windows}
        rows = [
            [result, joined(f"replica {one[1:]} (v{self.held[one]})" for one in window)]
            for result, window in examples.items()
        ]
        return {
            "n": len(self.names),
            "r": self.r,
            "down": self.down[1:],
            "held": Table(
                [self.say("replica"), *(one[1:] for one in self.names)],
                [["x", *(f"v{n}" for n in self.held.values())]],
            ),
            "sorted": joined(f"v{self.held[one]}" for one in self.up),
            "oldest": rows[0][0],
            "examples": Table(self.say("examples").split("|"), rows),
        }

    def _reading(self, fastest: Sequence[str]) -> Scenario:
        nodes: dict[str, Node] = {
            "client": Client(operations=(Op("read", "x", to="k1", at=10),)),
            "k1": system.Coordinator(replicas=self.names, R=self.r),
            **{name: _Holding(held=version) for name, version in self.held.items()},
        }
        network = Network(10, by_link={(one, "k1"): 50 for one in self.names if one not in fastest})
        return Scenario("A quorum read", nodes, 100, network, (Crash(self.down, at=1),))

    def observed(self) -> Answer:
        runs = (self._reading(fastest).run(0) for fastest in combinations(self.up, self.r))
        return frozenset(run.history()[0].result for run in runs)

    def scenario(self) -> Scenario:
        return _named(self._reading(self.up[: self.r]))


class Settings(Kind):
    """Which values of W and R are both available enough and fresh?"""

    def draw(self, random: Random) -> None:
        self.n = random.randint(5, 9)
        self.write_down, self.read_down = random.sample(range(1, 4), 2)
        # Settings far from the boundary can be judged without thinking.
        pairs = product(range(1, self.n + 1), repeat=2)
        close = [pair for pair in pairs if 0 <= sum(pair) - self.n <= 2]
        chosen = sorted(random.sample(close, 6))
        self.settings = {self.say("setting", w=w, r=r): (w, r) for w, r in chosen}
        self.options = list(self.settings)
        self.stale = [one for one, (w, r) in self.settings.items() if w + r <= self.n]

    def is_fair(self) -> bool:
        return bool(self.stale)  # the solution plays one of them

    def _meeting(self, is_fresh: Callable[[int, int], bool], spare: int = 0) -> Answer:
        def meets(option: str) -> bool:
            w, r = self.settings[option]
            up = self.n - spare
            return is_fresh(w, r) and w <= up - self.write_down and r <= up - self.read_down

        return those(self.options, meets)

    def answer(self) -> Answer:
        return self._meeting(lambda w, r: w + r > self.n)

    def mistake_equal(self) -> Answer:
        return self._meeting(lambda w, r: w + r >= self.n)

    def mistake_majorities(self) -> Answer:
        return self._meeting(lambda w, r: min(w, r) > self.n / 2)

    def mistake_spare(self) -> Answer:
        return self._meeting(lambda w, r: w + r > self.n, spare=1)

    def mistake_overlap_only(self) -> Answer:
        return those(self.options, lambda one: sum(self.settings[one]) > self.n)

    def values(self) -> dict[str, object]:
        most_w, most_r = self.n - self.write_down, self.n - self.read_down
        rows = []
        for option, (w, r) in self.settings.items():
            met = (w <= most_w, r <= most_r, w + r > self.n)
            rows.append([option, *(self.say("yes" if one else "no") for one in met)])
        return {
            "n": self.n,
            "write_down": self.write_down,
            "read_down": self.read_down,
            "most_w": most_w,
            "most_r": most_r,
            "table": Table(self.say("table").split("|"), rows),
            "stale": self.stale[0],
        }

    def _store(self, option: str, ops: Sequence[str], down: int = 0) -> Scenario:
        (w, r), names = self.settings[option], _replicas(self.n)
        requests = {"write": Op("write", "x", "v1", "k1", 10), "read": Op("read", "x", to="k2")}
        nodes: dict[str, Node] = {"client": Client(operations=tuple(requests[f] for f in ops))}
        nodes |= dict.fromkeys(("k1", "k2"), system.Coordinator(replicas=names, W=w, R=r))
        nodes |= dict.fromkeys(names, system.Replica())
        # The worst case: the write is fastest at one end of the row, and the read at the other.
        slow = [("k1", one) for one in names[w:]] + [("k2", one) for one in names[:-r]]
        network = Network(10, by_link=dict.fromkeys(slow, 120))
        faults = tuple(Crash(one, at=1) for one in names[:down])
        return Scenario(option, nodes, 240, network, faults, (fresh_reads,))

    def observed(self) -> Answer:
        def works(option: str) -> bool:
            write = self._store(option, ["write"], self.write_down).run(0).history()[0]
            read = self._store(option, ["read"], self.read_down).run(0).history()[0]
            after = self._store(option, ["write", "read"]).run(0).history()[1]
            return write.status == read.status == "ok" and after.result == "v1"

        return those(self.options, works)

    def scenario(self) -> Scenario:
        return _named(self._store(self.stale[0], ["write", "read"]))


def protocol(system: Any, missed: Sequence[str], writes: int = 2) -> Scenario:
    """Return writes of 1, 2, … every 100 ms, and then one read for each replica in `missed`."""
    starts = [500 + 200 * n for n in range(len(missed))]
    writing = tuple(Op("write", "x", n + 1, "k1", 100 * n) for n in range(writes))
    nodes: dict[str, Node] = {
        "writer": Client(operations=writing, timeout=90),
        "reader": Client(operations=tuple(Op("read", "x", to="k2", at=at) for at in starts)),
        **dict.fromkeys(("k1", "k2"), system.RepairingCoordinator()),
        **dict.fromkeys(_replicas(3), system.Replica()),
    }
    cuts = tuple(Cut("k2", one, at, 100) for one, at in zip(missed, starts, strict=True))
    made = Scenario("Three replicas", nodes, starts[-1] + 120, Network(10), cuts, (linearizable,))
    return _named(made)
