"""The first step of version 1: the log by itself, in a node that only logs what it is sent."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from dsviz.check.verdict import Verdict
from dsviz.concepts.write_ahead_log.lab._cluster import BEGIN, BODY, FSYNC, HOP, SOON, transfers
from dsviz.concepts.write_ahead_log.lab._properties import ANSWERED, DAMAGE, JOURNALED
from dsviz.grading.lab import Case, Classes
from dsviz.sim.faults import DiskFailure, Fault
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

NAME = JOURNALED


def cases(classes: Classes, seeds: Sequence[int]) -> Iterator[Case]:
    """Yield records to seal and to damage, transfers that share syncs, and a sync that fails."""
    bytes_hit = ("", "0", "3", "4", "100", f"{len(BODY) - 1}")
    seals = [Op("unseal", hit, BODY, "db", BEGIN + n) for n, hit in enumerate(bytes_hit)]
    yield _case(classes, "records are damaged", Client(operations=tuple(seals)), seeds[0])
    rush = OpenLoop(operations=tuple(transfers(seeds[0], (BEGIN, 120.0, 2.0))), timeout=200.0)
    yield _case(classes, "a transfer every 2 ms", rush, seeds[0])
    failure = DiskFailure("db", at=90.0, file="wal")
    yield _case(classes, "a sync of the log fails", rush, seeds[0], failure)


def _case(classes: Classes, name: str, client: Client, seed: int, *faults: Fault) -> Case:
    nodes = {"c1": client, "db": classes["Journal"]()}
    return Case(name, Scenario(name, nodes, 340.0, Network(HOP), faults, (), FSYNC), seed)


def durable_before_told(trace: Trace) -> Verdict:
    """Judge: damage is noticed, and who is told of a transfer finds it in what a sync covered."""
    failed = [row[0] for row in trace.rows if row[2] == "disk error"]
    syncs = [row[0] for row in trace.rows if row[2] == "synced" and row[0] not in failed]
    for op in trace.history():
        if op.f == "unseal":
            sentence = (
                _unsealed(op.key, op.result) if op.status == "ok" else "unseal did not return"
            )
        elif op.status == "ok":
            written, told = (op.call_ms or 0) + HOP, (op.return_ms or 0) - HOP
            sentence = _told(written, told, syncs, failed)
        else:
            sentence = "" if failed else "a transfer was never answered"
        if sentence:
            label = DAMAGE if op.f == "unseal" else "" if op.status == "ok" else ANSWERED
            at = op.return_ms or op.call_ms
            return Verdict(NAME, "violated", sentence, at, (), (op.id,), label)
    return Verdict(NAME, "ok", "Every acknowledged record was on disk.")


def _unsealed(hit: str, body: object) -> str:
    if not hit:
        return "" if body == BODY else "unseal did not return the body of an intact record"
    return (
        "" if body is None else f"byte {hit} of a sealed record was damaged, and unseal missed it"
    )


def _told(written: float, told: float, syncs: list[float], failed: list[float]) -> str:
    """Say what is wrong about telling a client at `told` of what was written at `written`."""
    error = next((at for at in failed if written <= at <= told + SOON), None)
    if error is not None:
        return (
            f"a sync failed at {error:,.2f} ms, and at {told:,.2f} ms c1 got an ok for a record "
            "that it should have covered"
        )
    if any(written - SOON <= at - FSYNC and at <= told + SOON for at in syncs):
        return ""
    return (
        f"c1 got an ok at {told:,.2f} ms for a record that was written at {written:,.2f} ms, and "
        "no sync that began after that had ended"
    )
