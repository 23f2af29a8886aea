"""Serializability: could the committed transactions have run one at a time?

They could if their dependency graph has no cycle (Adya, "Weak Consistency", 1999). This is conflict
serializability: the order of each key's versions is given, and no other order is tried.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from graphlib import CycleError, TopologicalSorter
from itertools import pairwise
from typing import Any, NamedTuple

from dsviz._interrupts import deferred_interrupt
from dsviz.check._unseen import no_message, unless_unseen
from dsviz.check.verdict import Verdict, any_workload
from dsviz.errors import DsvizError
from dsviz.trace import Trace

__all__ = [
    "Dependency",
    "Observed",
    "Transaction",
    "check_transactions",
    "dependencies",
    "find_cycle",
    "serializable",
    "transactions",
]


class Observed(NamedTuple):
    """A version that a read returned. Its `writer` is None if it was there from the start."""

    key: str
    value: Any
    writer: str | None = None


@dataclass
class Transaction:
    """What one transaction read, and the last value that it wrote to each key.

    `scans` has a pair for each read of a range: the prefix of the keys, and the keys that were
    found. `at` is when the transaction ended, in ms.
    """

    name: str
    reads: list[Observed] = field(default_factory=list)
    writes: dict[str, Any] = field(default_factory=dict)
    scans: list[tuple[str, frozenset[str]]] = field(default_factory=list)
    committed: bool = True
    at: float | None = None


class Dependency(NamedTuple):
    """`before` has to precede `after` in any serial order. `kind` is ``wr``, ``ww`` or ``rw``."""

    before: str
    after: str
    kind: str
    key: str

    def __str__(self) -> str:
        return {
            "wr": f"{self.after} read {self.before}'s write to {self.key}",
            "ww": f"{self.after} overwrote {self.before}'s write to {self.key}",
            "rw": f"{self.before} did not see {self.after}'s write to {self.key}",
        }[self.kind]


def dependencies(history: Sequence[Transaction]) -> list[Dependency]:
    """Return the edges between transactions, given in the order in which their writes applied."""
    writers: dict[str, list[str]] = {}
    for txn in history:
        for key in txn.writes:
            writers.setdefault(key, []).append(txn.name)
    edges = [Dependency(*two, "ww", key) for key in writers for two in pairwise(writers[key])]
    for txn in history:
        for key, writer in _versions_read(txn, writers):
            order = [None, *writers.get(key, ())]
            if writer not in order:
                continue
            if writer is not None:
                edges.append(Dependency(writer, txn.name, "wr", key))
            position = order.index(writer)
            for overwriter in writers.get(key, [])[position : position + 1]:
                edges.append(Dependency(txn.name, overwriter, "rw", key))
    return [edge for edge in dict.fromkeys(edges) if edge.before != edge.after]


def _versions_read(txn: Transaction, keys: Iterable[str]) -> Iterator[tuple[str, str | None]]:
    yield from ((read.key, read.writer) for read in txn.reads)
    # A scan also depends on the rows that it did not find, which is how phantoms get an edge.
    for prefix, found in txn.scans:
        yield from ((key, None) for key in keys if key.startswith(prefix) and key not in found)


def _serial_order(names: Iterable[str], edges: Iterable[Dependency]) -> list[str] | None:
    """Return an order that respects the edges, or None if they have a cycle."""
    sorter = TopologicalSorter[str](dict.fromkeys(names, ()))
    for before, after in dict.fromkeys((edge.before, edge.after) for edge in edges):
        sorter.add(after, before)
    try:
        return list(sorter.static_order())
    except CycleError:
        return None


def find_cycle(edges: Sequence[Dependency]) -> list[Dependency]:
    """Return the edges of a shortest cycle, in order, or an empty list if there is none."""
    if _serial_order((), edges) is not None:
        return []
    with deferred_interrupt():
        import networkx  # only here: it is slow to import, and the grader's search runs without it

    graph = networkx.DiGraph()
    for edge in edges:
        if not graph.has_edge(edge.before, edge.after):
            graph.add_edge(edge.before, edge.after, reason=edge)
    paths = (
        [start, *path]
        for start in graph
        for end, path in networkx.single_target_shortest_path(graph, start).items()
        if graph.has_edge(start, end)
    )
    shortest = min(paths, key=len)
    return [graph.edges[pair]["reason"] for pair in pairwise(shortest)]


def check_transactions(history: Sequence[Transaction]) -> Verdict:
    """Check transactions, given in the order in which their writes applied, usually commit order.

    A committed transaction must have read only committed values, and the graph must have no cycle.
    Raises DsvizError if two transactions have the same name.
    """
    if len({txn.name for txn in history}) < len(history):
        raise DsvizError("two transactions have the same name: give each attempt its own")
    committed = {txn.name: txn for txn in history if txn.committed}
    for txn in committed.values():
        for key, value, writer in txn.reads:
            final = committed[writer].writes if writer in committed else {}
            if writer not in (None, txn.name) and (key, value) not in final.items():
                sentence = f"{txn.name} read {key} = {value}, which {writer} never committed."
                return Verdict("serializable", "violated", sentence, txn.at, tag="dirty read")
    edges = dependencies(list(committed.values()))
    if cycle := find_cycle(edges):
        ends = [committed[edge.before].at for edge in cycle]
        at = max((end for end in ends if end is not None), default=None)
        sentence = f"No serial order fits: {', and '.join(map(str, cycle))}."
        return Verdict("serializable", "violated", sentence, at, tag="not serializable")
    if len(committed) < 2:
        sentence = "At most one transaction committed."
        return Verdict("serializable", "ok", sentence, _untested=sentence)
    order = _serial_order(committed, edges) or []
    shown = ", then ".join(order[:6]) + (", and so on" if len(order) > 6 else "")
    return Verdict("serializable", "ok", f"The result is that of running {shown}.")


def transactions(trace: Trace) -> list[Transaction]:
    """Return the transactions of a run: the committed ones in commit order, and then the others.

    Requests are the messages ``read(txn, key)``, ``write(txn, key, value)`` and ``commit(txn)``. A
    read returns all the keys that begin with `key`, as ``ok(rows={key: (value, writer)})``. A
    transaction has committed once the database has sent ``ok``, even if that message is lost. If
    its commit got no reply at all, as after a crash, it counts only if another has read its writes.
    """
    events = trace.select(("deliver", "drop", "flight"))
    replies = {e.data.re: e for e in events if e.data.kind in ("ok", "fail")}
    found: dict[str, Transaction] = {}
    commits: dict[str, tuple[float, int]] = {}
    unanswered: dict[str, tuple[float, int]] = {}
    for event in events:
        request = event.data
        if event.what != "deliver" or "txn" not in request.fields:
            continue
        txn = found.setdefault(request.txn, Transaction(request.txn, committed=False))
        reply = replies.get(request.id)
        if request.kind == "write" and txn.name not in commits:
            txn.writes[request.key] = request.value
        elif request.kind == "commit" and not reply:
            unanswered.setdefault(txn.name, (event.time, request.id))
        elif not reply or reply.data.kind == "fail":
            continue
        elif request.kind == "read":
            rows: Mapping[str, tuple[Any, str | None]] = reply.data.rows
            txn.reads += [Observed(key, *row) for key, row in rows.items()]
            txn.scans.append((request.key, frozenset(rows)))
        elif request.kind == "commit":
            commits[txn.name] = (reply.sent_at, reply.data.id)
    seen = {read.writer for txn in found.values() for read in txn.reads if read.writer != txn.name}
    commits = {name: unanswered[name] for name in unanswered if name in seen} | commits
    for name, (at, _) in commits.items():
        found[name].committed, found[name].at = True, at
    return sorted(found.values(), key=lambda txn: commits.get(txn.name, (float("inf"), 0)))


@any_workload
def serializable(trace: Trace) -> Verdict:
    """Check a run whose nodes use the messages that `transactions` describes."""
    found = transactions(trace)
    verdict = check_transactions(found)
    if not verdict.ok:
        return verdict
    no_id = "" if found else "No request has the field 'txn'."
    return unless_unseen(verdict, no_message(trace, "commit") or no_id)
