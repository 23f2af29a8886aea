"""The scenarios and measurements of lesson 18, built from the notebook's classes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import accumulate
from random import Random
from statistics import fmean
from typing import Any, ClassVar, cast

from dsviz.concepts.write_ahead_log import pictures
from dsviz.concepts.write_ahead_log.audit import audits
from dsviz.concepts.write_ahead_log.checks import _CHECKS
from dsviz.content._cast import Cast
from dsviz.sim._settling import FinalRead
from dsviz.sim.faults import BitRot, Crash, DiskFailure, Fault, PowerLoss, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.views import Entry, Log, View

_named = Cast(__file__, "bank")

SYNC_MS = 10

# The seed decides which sectors reach the disk when the power fails.
TORN_LOG_SEED = 4  # record 2 is missing, and record 3 is intact
TORN_PAGE_SEED = 17  # page A has its new LSN and its old balance
PAGES_FIRST_SEED = 4  # page A is written, but neither page B nor the log
LOG_FIRST_SEED = 12  # page A is written, but not page B

_LOAD_BEGINS = 50.0  # ms; the database has created its files by then

Transfer = tuple[float, str, str, int]  # ms, source, target, amount


class Customer(OpenLoop):
    """Shows the transfers that have been acknowledged."""

    __label__ = "client"
    shows: ClassVar[Any] = ()

    def on_start(self) -> None:
        self.acked: list[Entry] = []
        super().on_start()

    def operation_ended(self, op: Op, status: str, result: Any) -> None:
        if op.f == "transfer" and status == "ok":
            self.acked.append(pictures.transfer(op.key, *op.value))
        super().operation_ended(op, status, result)

    def data_views(self) -> list[View]:
        return [Log(pictures.LOG, self.acked, row="acked")]


def _bank(
    name: str,
    database: Node,
    transfers: Sequence[Transfer],
    faults: Sequence[Fault],
    checkpoint_at: float = 0,
    audit_at: float = 0,
) -> Scenario:
    audit_at = audit_at or max(*(fault.at for fault in faults), transfers[-1][0]) + 45
    ops = [Op("transfer", a, (b, amount), "db", at) for at, a, b, amount in transfers]
    nodes = {
        "db": type(database)(**vars(database), checkpoint_at=checkpoint_at),
        "c": Customer(operations=(*ops, FinalRead("audit", "", to="db", at=audit_at))),
    }
    bank = Scenario(name, nodes, audit_at + 20, Network(2), tuple(faults), _CHECKS, SYNC_MS)
    return _named(bank)


def _outage(at: float, torn: bool = False) -> list[Fault]:
    return [PowerLoss(("db",), at=at, torn=torn), Restart("db", at=at + 30)]


def _overriding(node: Node, **members: object) -> Node:
    kind: type[Node] = type(type(node).__name__, (type(node),), members)
    return kind(**vars(node))


def _showing_redo(database: Node) -> Node:
    """Return a database that also draws what its recovery did with the last record."""
    base: Any = type(database)

    def apply(db: Any, record: Any) -> None:
        before = dict(db.pool)
        base.apply(db, record)
        if not db.ready:
            pages = {name: (before[name], db.pool[name]) for name in (record.source, record.target)}
            db._redone = (pictures._redo(record.lsn, pages),)

    def data_views(db: Any) -> list[Any]:
        return [*base.data_views(db), *db._redone]

    return _overriding(database, apply=apply, data_views=data_views, _redone=())


def between_pages(database: Node) -> Scenario:
    """Return a run, drawn without a log, in which the power fails during the second sync."""
    database = _overriding(database, data_views=lambda db: pictures._balances(db.disk, db.pool))
    bank = _bank("Half a transfer", database, [(30, "A", "B", 30)], _outage(47))
    client = _overriding(cast("Node", bank.nodes["c"]), data_views=lambda _: [])
    return replace(bank, nodes={**bank.nodes, "c": client})


def recovery(database: Node, at: float = 170) -> Scenario:
    """Return three transfers, a checkpoint after the first, and a power loss at `at` ms."""
    transfers = [(30, "A", "B", 30), (120, "B", "C", 20), (160, "C", "A", 5)]
    return _bank("Crash recovery", database, transfers, _outage(at), checkpoint_at=70)


def kill_then_power_loss(database: Node) -> Scenario:
    """Return a run in which the process is killed, and later the machine loses power."""
    transfers = [(30, "A", "B", 30), (130, "B", "C", 20), (150, "C", "A", 5)]
    faults = [Crash("db", at=55), Restart("db", at=80), *_outage(180)]
    return _bank("A kill and a power loss", database, transfers, faults)


def failed_sync(database: Node) -> Scenario:
    """Return a run in which a checkpoint's sync of the pages fails once."""
    transfers = [(30, "A", "B", 30), (170, "B", "C", 20)]
    faults = [DiskFailure("db", at=65, file="page"), Restart("db", at=120), *_outage(200)]
    return _bank("A failed fsync", database, transfers, faults, checkpoint_at=70)


def torn_log(database: Node) -> Scenario:
    """Return a run in which the power fails while two records are being synced."""
    transfers = [(30, "A", "B", 10), (70, "A", "C", 80), (73, "C", "B", 150)]
    return _bank("A torn log", database, transfers, _outage(80, torn=True))


def corrupt_log(database: Node) -> Scenario:
    """Return a run in which a bit flips in the second of three durable records."""
    transfers = [(30, "A", "B", 30), (60, "B", "C", 20), (90, "C", "A", 5)]
    faults = [BitRot("db", "wal 1", at=110, record=1, byte=27), *_outage(120)]
    return _bank("A corrupt log", database, transfers, faults)


def torn_page(database: Node) -> Scenario:
    """Return a run in which the power fails while a checkpoint writes the pages."""
    return _bank("A torn page", database, [(30, "A", "B", 30)], _outage(85, True), checkpoint_at=70)


def early_checkpoint(database: Node, at: float = 75) -> Scenario:
    """Return a run in which a checkpoint begins before the last record is durable."""
    database = _overriding(database, _pages_can_tear=False)  # torn pages come in a later section
    name, transfers = "A checkpoint during a commit", [(64, "A", "B", 30)]
    return _bank(name, _showing_redo(database), transfers, _outage(at, torn=True), checkpoint_at=70)


def runs_with_loss(database: Node, count: int = 200) -> int:
    """Return in how many runs of `recovery`, with the power loss 1 ms later each, a check fails."""
    scenarios = (recovery(database, at=20 + n) for n in range(count))
    return sum(not all(verdict.ok for verdict in one.judge(one.run(1))) for one in scenarios)


def report(trace: Trace) -> str:
    """Return what the final audit found, or that the database refused to start."""
    crashes = trace.select("crash")
    if crashes and "CorruptLogError" in (crashes[-1].data or ""):
        return "refuses to start"
    if not list(audits(trace)):
        return "does not answer the audit"
    audit = list(audits(trace))[-1]
    return f"acknowledged transfers lost: {audit.missing():,}, total balance: {audit.total:,}"


def total(trace: Trace) -> int:
    """Return the sum of the balances at the final audit."""
    return list(audits(trace))[-1].total


def _in_turn(times: Sequence[float], amount: int = 1) -> list[Transfer]:
    return [(at, "ABC"[n % 3], "BCA"[n % 3], amount) for n, at in enumerate(times)]


def _load(database: Node, times: Sequence[float], stop: Fault, sync_ms: float = 5) -> Trace:
    """Run transfers without network delay until `stop`, and then a restart and an audit."""
    ops = [Op("transfer", a, (b, amount), "db", at) for at, a, b, amount in _in_turn(times)]
    audit = Op("audit", "", to="db", at=stop.at + 100)
    nodes = {"db": database, "c": OpenLoop(operations=(*ops, audit), timeout=1e6)}
    faults = stop, Restart("db", at=stop.at + 10)
    return Scenario("Under load", nodes, stop.at + 150, Network(0), faults, (), sync_ms).run(0)


def random_load(database: Node, rate: float, sync_ms: float = 5) -> Trace:
    """Run 1,000 transfers at random times, `rate` per second, and then cut the power."""
    random = Random(0)
    sums = list(accumulate(random.expovariate(1) for _ in range(1001)))
    *times, end = (_LOAD_BEGINS + 1e6 / rate * part / sums[-1] for part in sums)
    return _load(database, times, PowerLoss(("db",), at=end), sync_ms)


def _waits(trace: Trace) -> list[float]:
    acked = (op for op in trace.history() if op.f == "transfer" and op.status == "ok")
    return [op.return_ms - op.call_ms for op in acked if op.return_ms and op.call_ms]


def mean_latency(trace: Trace) -> float:
    """Return the mean latency of the acknowledged transfers, in ms."""
    return fmean(_waits(trace) or [float("nan")])


def throughput(trace: Trace) -> float:
    """Return the acknowledged transfers per second in a run of `random_load`."""
    return 1000 * len(_waits(trace)) / (trace.faults[0].at - _LOAD_BEGINS)


def missing(trace: Trace) -> int:
    """Return how many acknowledged transfers the final audit does not find."""
    return list(audits(trace))[-1].missing()


def balances(trace: Trace) -> dict[str, int]:
    """Return the balances at the final audit."""
    return {name: balance for name, (balance, _) in list(audits(trace))[-1].holds.items()}


def finding(trace: Trace) -> str:
    """Return what is wrong at the final audit."""
    if total(trace) != 300:
        return "the total is not 300"
    if min(balances(trace).values()) < 0:
        return "a balance is negative"
    return "an acknowledged transfer is missing" if missing(trace) else "nothing is wrong"


def after_error(trace: Trace) -> str:
    """Return what happened after the first failed sync."""
    words = {"synced": "success", "disk error": "an error again", "crash": "a crash"}
    seen = [event.what for event in trace.select(tuple(words))]
    return words[seen[seen.index("disk error") + 1]] if "disk error" in seen else "no error"
