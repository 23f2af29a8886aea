"""A fast source and a slow operator, for the experiments on checkpoints under backpressure.

The notebook adds how the operator handles records and barriers.
"""

from __future__ import annotations

from collections.abc import Sequence

from dsviz.check.verdict import Verdict
from dsviz.content._cast import Cast
from dsviz.content._wording import Narration
from dsviz.dives.stream_processor.pipeline import Coordinator, _Task
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Trace
from dsviz.views import Entry, Queue, View

_stop = Narration(__file__)
RECORDS = 20
TRIGGER_MS = 210


class Source(_Task):
    """Has a backlog, and sends one record for each credit that the operator grants."""

    role = "log"
    __label__ = "source"
    shows = ("offset",)

    def on_start(self) -> None:
        self.offset = 0
        self._grant: Message | None = None  # the credits with which the newest attempt began

    def on_restore(self, msg: Message) -> None:
        self.offset = msg.offset
        if self._grant and self._grant.attempt == msg.attempt:  # it came before the restore
            self.on_credit(self._grant)

    def on_credit(self, msg: Message) -> None:
        if "attempt" in msg.fields:
            self._grant = msg
        if not self._grant or self._grant.attempt != self._attempt:
            return
        for _ in range(min(msg.free, RECORDS - self.offset)):
            self.send("op", "record", value=f"r{self.offset}", attempt=self._attempt)
            self.offset += 1

    def on_trigger(self, msg: Message) -> None:
        self.reply(msg, "offset", offset=self.offset)
        self.send("op", "barrier", n=msg.n, attempt=self._attempt)


class BaseOperator(_Task):
    """Has a bounded input queue, and restores its count and that queue from a checkpoint."""

    role = "operator"
    __label__ = "slow operator"
    shows = ("count",)
    capacity = 10  # records
    work_ms = 50  # per record

    def on_start(self) -> None:
        self.count = 0
        self.queue: list[str] = []
        self.send("ctl", "hello")

    def on_restore(self, msg: Message) -> None:
        self.count, self.queue = msg.state.get("count", 0), list(msg.state.get("in flight", ()))
        self.send("src", "credit", free=self.capacity - len(self.queue), attempt=msg.attempt)
        self.set_timer("work", self.work_ms)

    def snapshot(self, in_flight: Sequence[str]) -> None:
        """Report the count and these unprocessed records as the state of the only checkpoint."""
        self.send("ctl", "snapshot", n=1, state={"count": self.count, "in flight": [*in_flight]})

    def on_complete(self, msg: Message) -> None:
        """This operator has nothing to commit."""

    def data_views(self) -> list[View]:
        return [Queue("Input queue, oldest first", self.queue, _cell)]


def _cell(item: str) -> Entry:
    return Entry("B", 1) if item == "barrier" else Entry(item)


def slow_operator(operator: BaseOperator) -> Scenario:
    """Return a run with one checkpoint, after which the operator crashes and restarts."""
    nodes = {"ctl": Coordinator(triggers=(TRIGGER_MS,)), "src": Source(), "op": operator}
    faults = (Crash("op", at=780), Restart("op", at=850))
    return Cast(__file__, "job")(Scenario("Backpressure", nodes, 1800, Network(2), faults))


def duration(trace: Trace) -> float:
    """Return how many ms the checkpoint took."""
    [snapshot] = trace.select("deliver", kind="snapshot")
    return snapshot.time - TRIGGER_MS


def counted(trace: Trace) -> int:
    """Return the operator's count at the end."""
    return int(trace.shown("op", "count")[-1][1])


def _in_the_count(trace: Trace) -> list[tuple[float, int]]:
    """Return when the count first reached each number up to its final value."""
    counts = trace.shown("op", "count")
    return [(next(at for at, count in counts if count > n), n) for n in range(counted(trace))]


def _count_kept(trace: Trace) -> Verdict:
    """Audit: a restored count matches the source's offset, and a wiped count comes back."""
    check = "each record counts once"
    restores = trace.select("deliver", kind="restore")
    offsets = {one.sent_at: one.data.offset for one in restores if one.node == "src"}
    for one in restores:
        if one.node != "op" or one.sent_at not in offsets:
            continue
        held = one.data.state.get("count", 0) + len(one.data.state.get("in flight", ()))
        if held != (offset := offsets[one.sent_at]):
            said = (
                f"The count is too {'low' if held < offset else 'high'} by {abs(offset - held)}:"
                f" the restored checkpoint holds {held} of the records,"
                f" but the source resumes after {offset}."
            )
            return Verdict(check, "violated", said, one.time, (one.seq,), tag="wrong count")
    counts = trace.shown("op", "count")
    for crash in reversed(trace.select("crash", node="op")):
        before = [0, *(count for at, count in counts if at <= crash.time)][-1]
        after = [0, *(count for at, count in counts if at > crash.time)][-1]
        if after < min(before, RECORDS):  # the source still has the records, so they can return
            said = f"The operator's crash at {crash.time:,.0f} ms wiped its count of {before}"
            return Verdict(check, "undecided", f"{said}, which has not been rebuilt yet.")
    return Verdict(check, "ok", "No crash has changed the count.")


ALIGNED = (
    _stop.at("backpressure-aligned.queued", 215),
    _stop.at("backpressure-aligned.waiting", 470),
    _stop.at("backpressure-aligned.complete", 710),
)
OVERTAKEN = (
    _stop.at("backpressure-overtaken.complete", 220),
    _stop.at("backpressure-overtaken.restored", 860),
)
