"""Generated questions about topic partitioning. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.concepts.topic_partitioning import checks, demos, system
from dsviz.concepts.topic_partitioning.cluster import Controller
from dsviz.concepts.topic_partitioning.partitioners import murmur2
from dsviz.content._kinds import Answer, Kind, Table, those
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_NAMES = "ada ben bo cy dee eve fay gus ian jo kim lee mia ned pat raj sam tom uma zoe"
#: Every partition count from 2 to 6 divides 60, so these small hashes put a key exactly where
#: the lesson's partitioner does.
_HASH = {key: (murmur2(key.encode()) & 0x7FFFFFFF) % 60 for key in _NAMES.split()}
_TOPIC = demos.Topic(system.TopicPartition, system.Consumer)


class Reordered(Kind):
    """Which keys can be processed out of order when partitions are added?"""

    def draw(self, random: Random) -> None:
        self.old, self.new = random.choice(((2, 3), (3, 4), (3, 5), (4, 5), (4, 6)))
        self.options = sorted(random.sample(list(_HASH), 6))
        self.waiting = {key: random.choice((0, 0, 1, 1, 2, 3)) for key in self.options}

    def _moves(self, key: str) -> bool:
        return _HASH[key] % self.old != _HASH[key] % self.new

    def _at_risk(self, key: str) -> bool:
        return self._moves(key) and self.waiting[key] > 0

    def answer(self) -> Answer:
        return those(self.options, self._at_risk)

    def mistake_moved(self) -> Answer:
        return those(self.options, self._moves)

    def mistake_waiting(self) -> Answer:
        return those(self.options, self.waiting.get)

    def mistake_added_only(self) -> Answer:
        return those(self.options, lambda k: self.waiting[k] and _HASH[k] % self.new >= self.old)

    def values(self) -> dict[str, object]:
        keys = [[key, _HASH[key], count] for key, count in self.waiting.items()]
        moves = [[k, _HASH[k] % self.old, _HASH[k] % self.new, n] for k, n in self.waiting.items()]
        return {
            "old": self.old,
            "new": self.new,
            "keys": Table(self.say("keys").split("|"), keys),
            "moves": Table(self.say("moves", old=self.old, new=self.new).split("|"), moves),
            "reordered": joined(key for key in self.options if self._at_risk(key)),
        }

    def _growing(self, slow: int) -> Scenario:
        """Return the run in which the consumer of one old partition is slow."""
        before = [(key, n + 1) for key, count in self.waiting.items() for n in range(count)]
        records = [(turn, *record) for turn, record in enumerate(before, 1)]
        records += [(40 + turn, k, n + 1) for turn, (k, n) in enumerate(self.waiting.items())]
        nodes = {
            "p": system.Producer(partitions=self.old, records=records),
            "ctl": Controller(at=25, partitions=self.new),
        }
        # Slow enough that the other consumers finish everything during its first record.
        work = [500 if number == slow else 10 for number in range(self.new)]
        duration = 510 * sum(self.waiting.values()) + 600
        return demos._named(_TOPIC._scenario("Adding partitions", nodes, work, duration))

    def observed(self) -> Answer:
        runs = (self._growing(slow).run(0) for slow in range(self.old))
        return frozenset(key for run in runs for key in checks.disordered(run))

    def scenario(self) -> Scenario:
        return self._growing(_HASH[next(filter(self._at_risk, self.options))] % self.old)


class LagGrowth(Kind):
    """How fast does a consumer group fall behind when its keys are skewed?"""

    def draw(self, random: Random) -> None:
        self.partitions = random.choice((3, 4, 5))
        self.consumers = self.partitions + random.randint(1, 2)
        self.capacity = random.choice((50, 80, 100))
        rates = [self.capacity + 10 * random.randint(1, 9)]
        rates += [10 * random.randint(1, 6) for _ in range(5)]
        self.rates = dict(sorted(zip(random.sample(list(_HASH), 6), rates, strict=True)))

    def _keys_in(self, partition: int) -> list[str]:
        return [key for key in self.rates if _HASH[key] % self.partitions == partition]

    def _load(self, partition: int) -> int:
        return sum(self.rates[key] for key in self._keys_in(partition))

    def _excess(self, load: int, consumers: int = 1) -> int:
        return max(0, load - consumers * self.capacity)

    def answer(self) -> Answer:
        return sum(self._excess(self._load(number)) for number in range(self.partitions))

    def is_fair(self) -> bool:
        # Otherwise one could ignore the hashes.
        return self.answer() != self.mistake_key_alone()

    def mistake_every_consumer(self) -> Answer:
        return self._excess(sum(self.rates.values()), self.consumers)

    def mistake_even(self) -> Answer:
        return self._excess(sum(self.rates.values()), self.partitions)

    def mistake_key_alone(self) -> Answer:
        return sum(map(self._excess, self.rates.values()))

    def mistake_busiest_only(self) -> Answer:
        return self._excess(max(map(self._load, range(self.partitions))))

    def values(self) -> dict[str, object]:
        keys = [[key, _HASH[key], rate] for key, rate in self.rates.items()]
        loads = [
            [n, joined(self._keys_in(n), self.say("none")), load, self._excess(load)]
            for n, load in enumerate(map(self._load, range(self.partitions)))
        ]
        return {
            "partitions": self.partitions,
            "consumers": self.consumers,
            "capacity": self.capacity,
            "keys": Table(self.say("keys").split("|"), keys),
            "loads": Table(self.say("loads").split("|"), loads),
            "growth": self.answer(),
        }

    def observed(self) -> Answer:
        records = [
            (n * 1000 / r, key, n) for key, r in self.rates.items() for n in range(r * 13 // 10)
        ]
        nodes = {"p": system.Producer(partitions=self.partitions, records=records)}
        scenario = _TOPIC._scenario("Skew", nodes, [1000 / self.capacity] * self.partitions, 1210)
        # Without network delay, a consumer's speed depends only on its work.
        trace = replace(scenario, network=Network(0.0)).run(0)

        def lag(at: float) -> int:
            histories = (trace.shown(f"t{number}", "lag") for number in range(self.partitions))
            return sum([value for time, value in one if time <= at][-1] for one in histories)

        # One second after a warm-up, between two moments at which no record arrives.
        return lag(1201.3) - lag(201.3)


def protocol(
    system: Any,
    records: Sequence[tuple[float, str, int]],
    grows: bool = True,
    work_ms: Sequence[float] = (10, 10, 10),
) -> Scenario:
    """Return a draining producer and two partitions, which become three at 150 ms if it `grows`."""
    nodes: dict[str, Node] = {"p": system.DrainingProducer(records=records)}
    if grows:
        nodes["ctl"] = Controller(at=150)
    topic = demos.Topic(system.ReportsLag, system.Consumer)
    work = work_ms if grows else work_ms[:2]
    return demos._named(topic._scenario("Order per key", nodes, work, 700))
