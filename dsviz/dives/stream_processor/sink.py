"""A source, a transactional sink and its output topic, for the experiment on two-phase commit.

The notebook adds the sink's protocol.
"""

from __future__ import annotations

from dsviz._prose import joined
from dsviz.check.verdict import Verdict
from dsviz.concepts.event_sourcing.checks import SENT
from dsviz.content._cast import Cast
from dsviz.content._wording import Narration
from dsviz.dives.stream_processor.pipeline import Coordinator, _Task
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Event, Message, Trace
from dsviz.views import Table, View

_stop = Narration(__file__)
RECORDS = 9


class _PeriodicCoordinator(Coordinator):
    """Goes on after the scripted checkpoints, so that a what-if can commit what it replays."""

    def on_timer_trigger(self, number: int) -> None:
        super().on_timer_trigger(number)
        if number >= len(self.triggers):
            self.set_timer("trigger", 100, number=number + 1)


class Source(_Task):
    """Sends a record every 20 ms."""

    role = "log"
    __label__ = "source"
    shows = ("offset",)

    def on_start(self) -> None:
        self.offset = 0

    def on_restore(self, msg: Message) -> None:
        self.offset = msg.offset
        self.set_timer("next", 10)

    def on_timer_next(self) -> None:
        if self.offset < RECORDS:
            self.send("sink", "record", value=f"r{self.offset}", attempt=self._attempt)
            self.offset += 1
            self.set_timer("next", 20)

    def on_trigger(self, msg: Message) -> None:
        self.reply(msg, "offset", offset=self.offset)
        self.send("sink", "barrier", n=msg.n, attempt=self._attempt)


class BaseSink(_Task):
    """Names its transactions a1, a2, ... in its first life, and b1, b2, ... in its second."""

    role = "operator"
    __label__ = "sink task"

    def on_start(self) -> None:
        self.pending: dict[int, str] = {}  # pre-committed transactions, by checkpoint
        self.send("ctl", "hello")

    def on_restore(self, msg: Message) -> None:
        self.prefix, self.begun = chr(ord("a") + msg.attempt - 1), 0
        self.recover(list(msg.state.get("pending", {}).values()))
        self.begin_transaction()

    def begin_transaction(self) -> None:
        """Give `self.transaction` a new id."""
        self.begun += 1
        self.transaction = f"{self.prefix}{self.begun}"

    def recover(self, pending: list[str]) -> None:
        """Deal with earlier transactions. `pending` are those in the restored checkpoint."""
        raise NotImplementedError


class Output(Node):
    """Keeps records by transaction. Only an open transaction can be committed or aborted."""

    role = "output"
    __label__ = "output topic"
    shows = ("visible",)

    def on_start(self) -> None:
        self.records: dict[str, list[str]] = {}
        self.outcomes: dict[str, str] = {}

    @property
    def visible(self) -> int:
        """The number of committed records."""
        return sum(len(self.records[tx]) for tx, end in self.outcomes.items() if end == "committed")

    def on_write(self, msg: Message) -> None:
        self.records.setdefault(msg.tx, []).append(msg.value)

    def on_flush(self, msg: Message) -> None:
        self.reply(msg, "flushed", n=msg.n)

    def on_commit(self, msg: Message) -> None:
        if msg.tx in self.records:
            self.outcomes.setdefault(msg.tx, "committed")

    def on_abort_open(self, msg: Message) -> None:
        self.outcomes = dict.fromkeys(self.records, "aborted") | self.outcomes

    def data_views(self) -> list[View]:
        rows = {
            tx: (" ".join(values), self.outcomes.get(tx, "open"))
            for tx, values in self.records.items()
        }
        return [Table("Transactions", rows, ("id", "records", "status"))]


def crash_before_commit(sink: BaseSink) -> Scenario:
    """Return the run in which checkpoint 2 completes, and the sink crashes before it is told."""
    nodes = {
        "ctl": _PeriodicCoordinator(triggers=(65, 125, 265)),
        "src": Source(),
        "sink": sink,
        "out": Output(),
    }
    faults = (Crash("sink", at=152), Restart("sink", at=200))
    name = "A crash between the two phases"
    return Cast(__file__, "job")(Scenario(name, nodes, 320, Network(5), faults))


def visible(trace: Trace) -> int:
    """Return how many records are committed at the end."""
    return int(trace.shown("out", "visible")[-1][1])


def _fates(trace: Trace) -> list[tuple[Event, str, str]]:
    """Return each step of a record at the output: open, committed, aborted or erased."""
    found: list[tuple[Event, str, str]] = []
    records: dict[str, list[str]] = {}
    ends: dict[str, str] = {}
    for event in trace.select(("deliver", "crash"), node="out"):
        if event.what == "crash":
            kept = (one for tx in records if ends.get(tx) != "aborted" for one in records[tx])
            found += [(event, one, "erased") for one in kept]
            records, ends = {}, {}
        elif event.data.kind == "write":
            records.setdefault(event.data.tx, []).append(event.data.value)
            found.append((event, event.data.value, ends.get(event.data.tx, "open")))
        elif event.data.kind in ("commit", "abort_open"):
            commits = event.data.kind == "commit"
            for tx, values in records.items():
                if tx not in ends and (not commits or tx == event.data.tx):
                    ends[tx] = "committed" if commits else "aborted"
                    found += [(event, one, ends[tx]) for one in values]
    return found


def _committed(trace: Trace) -> list[tuple[float, str]]:
    """Return when each record was committed."""
    return [(event.time, record) for event, record, fate in _fates(trace) if fate == "committed"]


def _committed_once(trace: Trace) -> Verdict:
    """Audit: no record is committed twice."""
    check, seen = "no record is committed twice", set()
    for event, record, fate in _fates(trace):
        if fate == "committed":
            if record in seen:
                said = f"Record {record} was committed a second time at {event.time:,.0f} ms."
                return Verdict(check, "violated", said, event.time, (event.seq,), tag="duplicate")
            seen.add(record)
    return Verdict(check, "ok", "No record was committed twice.")


def _records_kept(trace: Trace) -> Verdict:
    """Audit: the output has the records of complete checkpoints, which are never replayed."""
    check = "no record is lost"
    drops = (one for one in trace.select("drop") if one.data.kind in ("record", "write"))
    last = {one.data.value: (one, "dropped") for one in drops}
    for event, record, fate in _fates(trace):
        if fate == "erased" or record not in last or last[record][1] != "committed":
            last[record] = event, fate
    lost = [
        (max(at, last[record][0].time), record)
        for record, at in _covered(trace).items()
        if record in last and last[record][1] not in ("open", "committed")
    ]
    if not lost:
        return Verdict(check, "ok", "No record is lost.")
    names = [record for _, record in lost]
    how = " or ".join(sorted({last[record][1] for record in names}))
    who = f"{len(names)} records" if names[3:] else f"Records {joined(names)}"
    who = f"{who} are lost: they were" if names[1:] else f"Record {names[0]} is lost: it was"
    said = f"{who} {how}, and a complete checkpoint prevents a replay."
    at, first = min(lost)
    return Verdict(check, "violated", said, at, (last[first][0].seq,), tag="lost")


def _covered(trace: Trace) -> dict[str, float]:
    """Return the records that a complete checkpoint covers, and since when."""
    numbers = {one.data.id: one.data.n for one in trace.select("deliver", kind="trigger")}
    found: dict[str, float] = {}
    for complete in trace.select(SENT, kind="complete"):
        parts = trace.select("deliver", kind="offset", until=complete.sent_at)
        offsets = {numbers[one.data.re]: one.data.offset for one in parts}
        for offset in range(offsets.get(complete.data.n, 0)):
            found.setdefault(f"r{offset}", complete.sent_at)
    return found


ABORTED = (
    _stop.at("sink-aborted.committed", 101),
    _stop.at("sink-aborted.decided", 151),
    _stop.at("sink-aborted.lost", 310),
)
RECOVERED = (
    _stop.at("sink-recovered.recovered", 216),
    _stop.at("sink-recovered.replayed", 310),
)
