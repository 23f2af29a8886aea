"""The invariants of the store in lab 19, checked on its replies and its disk writes."""

from __future__ import annotations

from collections import Counter

from dsviz.check.verdict import Verdict
from dsviz.grading.kit.promises import broken
from dsviz.sim.faults import PowerLoss
from dsviz.trace import Trace

SEGMENT = 4  # records in a full segment
STAYS = "a value that was read stays"
SHORT = "full segments are closed"


def what_was_read_stays(trace: Trace) -> Verdict:
    """Check that no read returns something older than what an earlier read returned."""
    history = trace.history()
    changes = [op for op in history if op.f in ("put", "delete")]
    reads = [op for op in history if op.f == "get" and op.status == "ok"]
    puts = {op.value: op for op in changes if op.f == "put"}
    for key in sorted({read.key for read in reads}):
        own = [read for read in reads if read.key == key]
        for place, read in enumerate(own):
            seen = next(
                (one for one in own[:place][::-1] if (one.returned or 0) < read.invoked), None
            )
            if seen is None or seen.result == read.result or seen.result not in puts:
                continue
            sources = (op for op in changes if (op.key, op.value) == (key, read.result))
            begun = (op for op in sources if op.invoked < (read.returned or 0))
            put = puts[seen.result]
            if all(op.status == "ok" and (op.returned or 0) < put.invoked for op in begun):
                said = f"get {key} returned {seen.result} at {seen.return_ms:,.0f} ms, but the "
                said += f"older {read.result} at {read.return_ms:,.0f} ms"
                return broken(STAYS, trace, said, put, seen, read)
    return Verdict(STAYS, "ok", "No value vanished after it was read.")


def segments_are_closed(trace: Trace) -> Verdict:
    """Check that the handlers of changes append no more than `SEGMENT` records to a segment.

    A trace names only the file of a write. So this counts only what is certainly an append, and
    starts again after a power loss, which may have undone some.
    """
    manifests = [
        (e.time, e.data.get("manifest")) for e in trace.select("state", "s") if "manifest" in e.data
    ]
    outages = {fault.at for fault in trace.faults if isinstance(fault, PowerLoss)}
    newest: dict[int, int] = {}  # by handler: the segment that was open when it began
    counts: Counter[str] = Counter()
    for time, seq, what, _, _, data, _, cause in trace.rows:
        if what == "start" and any(at <= time for at in outages):
            outages = {at for at in outages if at > time}
            counts.clear()
        elif what == "crash":  # it may have come between filling a segment and closing it
            counts.subtract([name for name, count in counts.items() if count == SEGMENT])
        elif what == "deliver" and data.kind in ("put", "delete"):
            known = next((one for at, one in reversed(manifests) if at <= time), None)
            newest |= {seq: known[-1]} if known else {}
        elif what == "write" and cause in newest and data == f"segment {newest[cause]}":
            counts[data] += 1
            if counts[data] > SEGMENT:
                said = f"s appended to {data} at {time:,.0f} ms, although it was full with "
                said += f"{SEGMENT} records"
                return Verdict(SHORT, "violated", said, time, (cause,))
    return Verdict(SHORT, "ok", "No segment grew beyond its size.")
