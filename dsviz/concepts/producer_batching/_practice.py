"""Generated questions about producer batching. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import accumulate
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_batching import cluster, demos, system
from dsviz.content._kinds import Answer, Kind, Table
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace

RECORDS = tuple(f"m{n}" for n in range(8))
REQUESTS = tuple(f"Request {n}" for n in range(1, 9))


class BatchStarts(Kind):
    """Which records begin a new batch?"""

    options = RECORDS[1:]  # the first record always does

    def draw(self, random: Random) -> None:
        self.size, self.linger = random.choice((3, 4, 4)), random.choice((10, 15, 20))
        gaps = [random.randint(1, self.linger * random.choice((2, 6)) // 5) for _ in RECORDS]
        self.times = dict(zip(RECORDS, accumulate(gaps), strict=True))

    def is_fair(self) -> bool:
        # No record arrives just as a linger ends, and each limit closes a batch before the last.
        times = self.times.values()
        is_full = {len(batch) == self.size for batch in self._batches(self._deadline)[:-1]}
        return len(is_full) == 2 and not any(at + self.linger in times for at in times)

    def _deadline(self, batch: list[str]) -> int:
        return self.times[batch[0]] + self.linger

    def _batches(self, deadline: Callable[[list[str]], float], size: int = 0) -> list[list[str]]:
        batches = [[RECORDS[0]]]
        for record in self.options:
            if len(batches[-1]) == (size or self.size) or self.times[record] > deadline(
                batches[-1]
            ):
                batches.append([])
            batches[-1].append(record)
        return batches

    def _starts(self, deadline: Callable[[list[str]], float], size: int = 0) -> Answer:
        return frozenset(batch[0] for batch in self._batches(deadline, size)[1:])

    def answer(self) -> Answer:
        return self._starts(self._deadline)

    def mistake_restarted(self) -> Answer:
        return self._starts(lambda batch: self.times[batch[-1]] + self.linger)

    def mistake_no_size(self) -> Answer:
        return self._starts(self._deadline, size=len(RECORDS))

    def mistake_ticks(self) -> Answer:
        return self._starts(lambda batch: (self.times[batch[0]] // self.linger + 1) * self.linger)

    def values(self) -> dict[str, object]:
        rows = []
        for batch in self._batches(self._deadline):
            ends, is_full = self._deadline(batch), len(batch) == self.size
            sent = self.times[batch[-1]] if is_full else ends
            rows.append([", ".join(batch), ends, sent, self.say("full" if is_full else "expired")])
        return {
            "size": self.size,
            "linger": self.linger,
            "calls": Table(self.say("calls").split("|"), list(self.times.items())),
            "batches": Table(self.say("batches").split("|"), rows),
            "starts": joined(batch[0] for batch in self._batches(self._deadline)[1:]),
        }

    def scenario(self) -> Scenario:
        times = tuple(self.times.values())
        producer = system.Producer(batch_size=self.size, linger_ms=self.linger)
        nodes = cluster.Application(times=times), producer, cluster.Broker(request_ms=1)
        return demos._system("Eight records", nodes, times[-1] + self.linger + 10, delay=2)

    def observed(self) -> Answer:
        requests = self.scenario().run(0).select("deliver", kind="produce")
        return frozenset(event.data.records[0] for event in requests[1:])


class _Replay(Node):
    """Sends the batches that the question lists, whatever the responses are."""

    role = "batching producer"
    batches: tuple[int, ...] = ()

    def on_start(self) -> None:
        for place, batch in enumerate(self.batches):
            self.set_timer("request", 5 + 20 * place, batch=batch, place=place)

    def on_timer_request(self, batch: int, place: int) -> None:
        self.send("b1", "produce", batch=batch, records=[f"m{batch}"])

    def on_ack(self, msg: Message) -> None:
        """The retries are already in `batches`."""

    on_error = on_ack


class _Resumed(system.IdempotentBroker):
    """The lesson's broker, which has already appended the batches before `first`."""

    first = 0

    def on_start(self) -> None:
        super().on_start()
        self.next_sequence = self.first


class Appended(Kind):
    """Which requests of an idempotent producer add to the log?"""

    options = REQUESTS

    def draw(self, random: Random) -> None:
        # Play a pipelining producer, so that the order of the requests is one that can occur.
        self.first = expected = random.randint(11, 60)
        self.window = random.randint(2, 4)
        self.refused, lost = random.randrange(6), random.sample(range(6), 2)
        in_flight = list(range(self.first, self.first + self.window))
        fresh = self.first + self.window
        self.batches: list[int] = []
        for place in range(len(REQUESTS)):
            self.batches.append(batch := in_flight.pop(0))
            failed = place == self.refused or batch > expected
            expected += not failed and batch == expected
            if failed or place in lost:
                in_flight.append(batch)
            else:
                in_flight.append(fresh)
                fresh += 1

    def is_fair(self) -> bool:
        # The refusal hits a batch that would have been appended, and both a duplicate and
        # a gap occur.
        expected = self._expected()
        ahead = [batch - n for batch, n in zip(self.batches, expected, strict=True)]
        return ahead[self.refused] == 0 and min(ahead) < 0 < max(ahead)

    def _appended(self, accepts: Callable[[int, list[int]], bool], used_up: bool = False) -> Answer:
        log, found = [self.first - 1], []
        for place, batch in enumerate(self.batches):
            if accepts(batch, log) and (place != self.refused or used_up):
                log.append(batch)
                found += [REQUESTS[place]] if place != self.refused else []
        return frozenset(found)

    def _expected(self) -> list[int]:
        """Return the sequence number that the broker expects as each request arrives."""
        key = self.answer()
        assert isinstance(key, frozenset)
        return list(accumulate((one in key for one in REQUESTS[:-1]), initial=self.first))

    def answer(self) -> Answer:
        return self._appended(lambda batch, log: batch == log[-1] + 1)

    def mistake_unseen(self) -> Answer:
        return self._appended(lambda batch, log: batch not in log)

    def mistake_higher(self) -> Answer:
        return self._appended(lambda batch, log: batch > log[-1])

    def mistake_duplicates(self) -> Answer:
        return self._appended(lambda batch, log: batch <= max(log) + 1)

    def mistake_used_up(self) -> Answer:
        return self._appended(lambda batch, log: batch == log[-1] + 1, used_up=True)

    def values(self) -> dict[str, object]:
        rows = []
        for place, (batch, n) in enumerate(zip(self.batches, self._expected(), strict=True)):
            outcome = "gap" if batch > n else "duplicate" if batch < n else "append"
            rows.append(
                [place + 1, batch, n, self.say("refused" if place == self.refused else outcome)]
            )
        return {
            "window": self.window,
            "last": self.first - 1,
            "refused": self.refused + 1,
            "missing": self.batches[self.refused],
            "requests": Table(self.say("requests").split("|"), [row[:2] for row in rows]),
            "outcomes": Table(self.say("outcomes").split("|"), rows),
        }

    def scenario(self) -> Scenario:
        broker = _Resumed(first=self.first, rejects=(self.refused,))
        nodes = {"p": _Replay(batches=tuple(self.batches)), "b1": broker}
        return demos._named(Scenario("Eight requests", nodes, 170, Network(5)))

    def observed(self) -> Answer:
        requests = _requests(self.scenario().run(0))
        return frozenset(name for name, (_, added) in zip(REQUESTS, requests, strict=True) if added)


def _requests(trace: Trace) -> list[tuple[Message, bool]]:
    """Return each request that the broker received, and whether it was appended."""
    # A duplicate is acknowledged too, but without an offset.
    added = {ack.re for _, ack in demos._acks(trace) if hasattr(ack, "offset")}
    return [(e.data, e.data.id in added) for e in trace.select("deliver", kind="produce")]


def protocol(system: Any, times: Sequence[int], rejects: Sequence[int] = ()) -> Scenario:
    """Return an application with an outbox, a producer with batches of two, and a broker."""

    def once_and_in_order(trace: Trace) -> Verdict:
        log = [record for msg, added in _requests(trace) if added for record in msg.records]
        status = "ok" if log == list(RECORDS[: len(times)]) else "violated"
        text = f"The application sent {joined(RECORDS[: len(times)])}."
        text += f" The log has {joined(log, 'no records')}."
        return Verdict("every record is stored once, in order", status, text)

    nodes = (
        system.CarefulApplication(times=tuple(times)),
        system.RetryingProducer(batch_size=2),
        system.IdempotentBroker(rejects=tuple(rejects)),
    )
    return demos._system("An idempotent producer", nodes, 250, checks=[once_and_in_order])
