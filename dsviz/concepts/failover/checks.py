"""What a pair of databases promises, and what is measured of it."""

from __future__ import annotations

from dsviz.check.measures import events_of
from dsviz.check.verdict import Verdict, labeled
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def _name(trace: Trace, node: str) -> str:
    return str(trace._cast.get(node, {}).get("name", node))


def verdict_on_lost(trace: Trace, gone: list[Operation]) -> Verdict:
    """Return the verdict on a run that lost these acknowledged writes."""
    name = "acked writes survive"
    if not gone:
        return Verdict(name, "ok", "No acknowledged write was lost.")
    first, more = gone[0], f", along with {len(gone) - 1:,} more" if len(gone) > 1 else ""
    text = (
        f"Write {first.value} was acknowledged at {first.return_ms:,.0f} ms but is missing at the "
        f"end of the run{more}."
    )
    return Verdict(name, "violated", text, first.return_ms, events_of(trace, first.id), (first.id,))


@labeled("only one leader acks writes")
def one_leader_acks(trace: Trace) -> Verdict:
    """Judge: when another database has begun to lead, the old one acknowledges nothing more."""
    name = "one leader acks"
    began = sorted(
        (at, leader) for leader in ("a", "b") for at, now in trace.shown(leader, "state")
        if now in ("leads", "leader")
    )  # fmt: skip
    acks = [row for row in trace if row.what == "deliver" and row.data.kind == "ok"]
    for time, seq, _, client, src, _, sent, _ in acks:
        since, leader = max(one for one in began if one[0] <= sent)
        if leader != src:
            text = f"{_name(trace, str(src))} acknowledged a write from {client} at {sent:,.0f} ms"
            text += f", although {_name(trace, leader)} had been the leader since {since:,.0f} ms."
            tag = "ack from a replaced leader"
            return Verdict(name, "violated", text, time, (seq,), tag=tag)
    return Verdict(name, "ok", "No old leader acknowledged a write after a failover.")
