"""Generated questions about producer acknowledgments. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from random import Random
from typing import Any, NamedTuple

from dsviz._prose import joined
from dsviz.concepts.producer_acks import checks, demos, system
from dsviz.concepts.producer_acks.cluster import BROKERS
from dsviz.content._cast import Cast
from dsviz.content._kinds import Answer, Kind, Steps, Table, those
from dsviz.sim.faults import Crash, Cut, Fault
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

Acks = int | str
FOLLOWERS = BROKERS[1:]
_AUDITED = Cast(__file__, "playground")


class _Mixed(demos.Producer):
    """Stands in for two producers, by giving each record its own `acks` setting."""

    settings: tuple[Acks, ...] = ()

    def request_fields(self, op: Op) -> dict[str, Any]:
        fields = super().request_fields(op)
        return fields | {"acks": self.settings[fields["sequence"]]}


def _partition(
    name: str,
    minimum: int,
    sends: Sequence[tuple[int, Acks]],
    faults: Sequence[Fault],
    until: int,
) -> Scenario:
    broker = system.MinIsrBroker(min_insync_replicas=minimum)
    controller = system.UncleanController()
    base = demos._cluster(name, broker, controller, (), until, faults, reader=demos._Auditor)
    work = tuple(Op("produce", "orders", f"m{n}", "b1", at) for n, (at, _) in enumerate(sends))
    # The producer gives up before the next election or change of the ISR, so it never retries.
    producer = _Mixed(operations=work, settings=tuple(acks for _, acks in sends), timeout=80)
    return _AUDITED(replace(base, nodes={**base.nodes, "p": producer}))


def _numbers(brokers: Sequence[str]) -> str:
    return ", ".join(broker[1:] for broker in brokers)


class _Topic(NamedTuple):
    acks: Acks
    minimum: int
    isr: tuple[str, ...]
    stalled: tuple[str, ...]

    @property
    def is_too_small(self) -> bool:
        return len(self.isr) < self.minimum

    @property
    def awaited(self) -> list[str]:
        return [broker for broker in self.isr if broker in self.stalled]

    @property
    def outcome(self) -> str:
        if self.acks == 1:
            return "leader"
        return "rejected" if self.is_too_small else "waits" if self.awaited else "committed"


class Acknowledged(Kind):
    """Which writes are acknowledged, given acks, the ISR and its minimum?"""

    options = ("orders", "clicks", "emails", "carts", "alerts", "refunds")

    def draw(self, random: Random) -> None:
        settings: list[Acks] = [1, random.choice((1, "all")), *["all"] * 4]
        random.shuffle(settings)
        self.topics: dict[str, _Topic] = {}
        for name, acks in zip(self.options, settings, strict=True):
            stalled = tuple(sorted(random.sample(FOLLOWERS, random.choice((0, 1, 1, 1, 2, 2)))))
            # Only a stalled follower can stay outside the ISR.
            isr = tuple(one for one in BROKERS if one not in stalled or random.random() < 0.35)
            self.topics[name] = _Topic(acks, random.choice((1, 2, 2, 3)), isr, stalled)

    def is_fair(self) -> bool:
        return len(set(self.topics.values())) == len(self.topics)

    def _acked(self, with_all: Callable[[_Topic], bool]) -> frozenset[str]:
        return frozenset(name for name, t in self.topics.items() if t.acks == 1 or with_all(t))

    def answer(self) -> frozenset[str]:
        return self._acked(lambda topic: topic.outcome == "committed")

    def mistake_target(self) -> Answer:
        return self._acked(lambda topic: len(BROKERS) - len(topic.stalled) >= topic.minimum)

    def mistake_every_replica(self) -> Answer:
        return self._acked(lambda topic: not topic.stalled)

    def mistake_no_minimum(self) -> Answer:
        return self._acked(lambda topic: not topic.awaited)

    def mistake_minimum_for_one(self) -> Answer:
        return those(self.answer(), lambda name: not self.topics[name].is_too_small)

    def values(self) -> dict[str, object]:
        rows, outcomes = [], []
        for name, topic in self.topics.items():
            stalled = _numbers(topic.stalled) or self.say("none")
            rows.append([name, topic.acks, topic.minimum, _numbers(topic.isr), stalled])
            sizes = {"size": len(topic.isr), "minimum": topic.minimum}
            awaited = joined(f"broker {one[1:]}" for one in topic.awaited)
            outcomes.append([name, self.say(topic.outcome, awaited=awaited, **sizes)])
        return {
            "topics": Table(self.say("topics").split("|"), rows),
            "outcomes": Table(self.say("outcomes").split("|"), outcomes),
        }

    def _sending(self, name: str) -> Scenario:
        acks, minimum, isr, stalled = self.topics[name]
        faults = [Cut(one, "b1", at=300 if one in isr else 0) for one in stalled]
        return _partition(self.say("run", topic=name), minimum, [(302, acks)], faults, 395)

    def observed(self) -> Answer:
        def is_acked(name: str) -> bool:
            history = self._sending(name).run(0).history()
            return any(op.f == "produce" and op.status == "ok" for op in history)

        return those(self.options, is_acked)

    def scenario(self) -> Scenario:
        return self._sending(next(name for name in self.options if name not in self.answer()))


class _Batch(NamedTuple):
    step: int
    acks: Acks
    size: int


class LostRecords(Kind):
    """How many acknowledged records does a leader change lose?"""

    def draw(self, random: Random) -> None:
        self.minimum = random.choice((1, 2, 2))
        self.b2_leaves = random.random() < 0.6
        self.elected = random.choice(FOLLOWERS)
        sends: list[tuple[int, Acks]] = [(2, "all"), (2, 1), (4, "all"), (4, 1)]
        sizes = random.sample(range(2, 10), len(sends))
        self.batches = [_Batch(*send, size) for send, size in zip(sends, sizes, strict=True)]

    def _outcome(self, batch: _Batch) -> str:
        if batch.acks == 1 or batch.step == 2:
            return "acked"
        if not self.b2_leaves:
            return "waiting"
        return "acked" if self.minimum == 1 else "rejected"

    def _is_missing(self, batch: _Batch) -> bool:
        return batch.step == 4 or self.elected == "b3"

    def _lost(self, counts: Callable[[_Batch], bool] = lambda _: True) -> int:
        acked = (batch for batch in self.batches if self._outcome(batch) == "acked")
        return sum(batch.size for batch in acked if self._is_missing(batch) and counts(batch))

    def answer(self) -> Answer:
        return self._lost()

    def mistake_all_is_safe(self) -> Answer:
        return self._lost(lambda batch: batch.acks == 1)

    def mistake_unacknowledged(self) -> Answer:
        return sum(batch.size for batch in self.batches if self._is_missing(batch))

    def mistake_minimum_for_one(self) -> Answer:
        too_small = self.b2_leaves and self.minimum == 2
        return self._lost(lambda batch: batch.step == 2 or not too_small)

    def mistake_one_is_unreplicated(self) -> Answer:
        sent = sum(batch.size for batch in self.batches if batch.acks == 1)
        return sent + self._lost(lambda batch: batch.acks == "all")

    def values(self) -> dict[str, object]:
        sizes = [batch.size for batch in self.batches]
        events = [
            self.say("leaves", follower=3),
            self.say("send", all=sizes[0], one=sizes[1]),
            self.say("leaves" if self.b2_leaves else "stays", follower=2),
            self.say("send", all=sizes[2], one=sizes[3]),
            self.say(f"elect_{self.elected}"),
        ]
        rows = [
            [*one, self.say(self._outcome(one)), self.say("no" if self._is_missing(one) else "yes")]
            for one in self.batches
        ]
        return {
            "minimum": self.minimum,
            "elected": self.elected[1:],
            "events": Steps(events),
            "isr": self.say(f"isr_{self._outcome(self.batches[2])}"),
            "fates": Table(self.say("fates", elected=self.elected[1:]).split("|"), rows),
            "lost": self._lost(),
        }

    def scenario(self) -> Scenario:
        # A follower leaves the ISR about 200 ms after its last fetch.
        times = {2: 250, 4: 650 if self.b2_leaves else 405}
        crash = times[4] + 40
        faults: list[Fault] = [Cut("b3", "b1", at=0), Cut("b2", "b1", at=400)]
        faults += [Crash(one, at=crash) for one in BROKERS[: BROKERS.index(self.elected)]]
        sends = [(times[step], acks) for step, acks, size in self.batches for _ in range(size)]
        return _partition(self.say("run"), self.minimum, sends, faults, crash + 320)

    def observed(self) -> Answer:
        return len(checks.lost(self.scenario().run(0)))


def protocol(system: Any) -> Scenario:
    """Return three brokers and one record, sent at 300 ms with acks=all."""
    broker, controller = system.IdempotentBroker(), system.Controller()
    return _AUDITED(
        demos._cluster("One record", broker, controller, [300], 1400, reader=demos._Auditor)
    )
