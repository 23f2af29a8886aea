"""What a topic promises those who give their records a key: judged by what reaches the database."""

from __future__ import annotations

from dsviz.check.verdict import Verdict, labeled
from dsviz.trace import Trace


def disordered(trace: Trace) -> list[str]:
    """Return the keys of which a record was processed after a later one."""
    newest: dict[str, int] = {}
    found: dict[str, None] = {}
    for row in trace.select("deliver", kind="apply"):
        key, seq = row.data.key, row.data.seq
        if seq < newest.get(key, 0):
            found[key] = None
        newest[key] = max(seq, newest.get(key, 0))
    return list(found)


@labeled("per-key order is preserved")
def keys_in_order(trace: Trace) -> Verdict:
    """Judge: the records of each key are processed in the order in which they were sent."""
    name = "each key in order"
    newest: dict[str, tuple[int, int, int]] = {}
    for number, row in enumerate(trace.select("deliver", kind="apply"), 1):
        key, seq = row.data.key, row.data.seq
        last, event, earlier = newest.get(key, (0, 0, 0))
        if seq < last:
            others = len(disordered(trace)) - 1
            more = f" ({others:,} more out of order)" if others else ""
            text = f"For {key}, record {seq} was processed after record {last}{more}."
            cells = ((str(row.node), earlier), (str(row.node), number))
            tag = f"{key} out of order: #{last} before #{seq}"
            return Verdict(
                name, "violated", text, row.time, (event, row.seq), entries=cells, tag=tag
            )
        newest[key] = (seq, row.seq, number)
    return Verdict(
        name, "ok", "The records of every key were processed in the order they were sent."
    )
