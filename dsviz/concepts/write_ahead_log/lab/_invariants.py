"""The ordering rules of a write-ahead log, checked on the writes and syncs of every run."""

from __future__ import annotations

from dsviz.check.verdict import Verdict
from dsviz.concepts.write_ahead_log.lab._cluster import FSYNC, HOP, SOON
from dsviz.trace import Trace

SYNCED = "a transfer is synced before it is acknowledged"
AHEAD = "the log is durable before the pages are written"


def syncs_before_acknowledging(trace: Trace) -> Verdict:
    """Check that a whole sync lies between the arrival of a transfer and its acknowledgment."""
    ends = [event.time for event in trace.select("synced")]
    for op in trace.history():
        if op.f != "transfer" or op.status != "ok":
            continue
        came, told = (op.call_ms or 0.0) + HOP, (op.return_ms or 0.0) - HOP
        if not any(came + FSYNC - SOON <= end <= told + SOON for end in ends):
            said = f"db acknowledged a transfer at {told:,.2f} ms that had arrived at {came:,.2f} "
            said += "ms, and no sync that began after its arrival had ended"
            return Verdict(SYNCED, "violated", said, told, (), (op.id,))
    return Verdict(SYNCED, "ok", "Every transfer was synced before it was acknowledged.")


def logs_ahead_of_pages(trace: Trace) -> Verdict:
    """Check that no page is written while a record from before the checkpoint is not synced.

    Later records do not count, because a checkpoint may write pages that it copied earlier.
    """
    transfers: set[int] = set()
    unsynced: list[float] = []  # when each such record was appended
    began = 0.0
    for time, seq, what, node, _, data, _, cause in trace.rows:
        if node != "db":
            continue
        if what == "deliver" and data.kind == "transfer":
            transfers.add(seq)
        elif what == "timer" and data == "checkpoint":
            began = time
        elif what == "start":
            unsynced = []
        elif what == "synced":
            unsynced = [at for at in unsynced if at > time - FSYNC + SOON]
        elif what == "write" and cause in transfers and data.startswith("wal"):
            unsynced.append(time)
        elif what == "write" and data.startswith("page") and unsynced and unsynced[0] < began:
            said = f"db wrote “{data}” at {time:,.2f} ms, when the log record that it had appended "
            said += f"at {unsynced[0]:,.2f} ms was not durable yet"
            return Verdict(AHEAD, "violated", said, time, (cause,))
    return Verdict(AHEAD, "ok", "The log was always ahead of the pages.")
