"""The invariants of replication and failover in lab B, checked on messages and disks."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.dives.lab_messages import steps
from dsviz.trace import Trace

ONE_LEADER = "at most one leader per epoch"
PROMISED = "an older epoch is not obeyed"
TRUE = "a follower confirms only what it received"
REMEMBERED = "a server remembers its log"
CONFIRMED = "only safe writes are revealed"
_LABELS = {
    ONE_LEADER: "at most one primary per epoch",
    PROMISED: "older epochs are fenced",
    TRUE: "a standby confirms only what it received",
    REMEMBERED: "a server keeps its WAL",
    CONFIRMED: "only committed writes are acknowledged or read",
}
PROTOCOL = ("wal", "flushed", "request_vote", "vote")


def keeps_its_word(trace: Trace) -> Verdict:
    """Check that what each server sends agrees with what it has received and sent before."""
    leaders: dict[int, str] = {}
    newest: dict[str, int] = defaultdict(int)  # by server: the newest epoch that it spoke in
    received: dict[tuple[str, int], int] = defaultdict(int)  # the longest log from an epoch
    held: dict[str, tuple[int, int]] = defaultdict(lambda: (0, 0))  # (log epoch, length)
    for sent, time, cause, msg in steps(trace, *PROTOCOL):
        body, name, said = msg.body, "", ""
        epoch, lsn, length = body.get("epoch", 0), body.get("lsn", 0), len(body.get("records", ()))
        if not sent:
            if msg.kind == "wal":
                received[msg.dst, epoch] = max(received[msg.dst, epoch], length)
            elif (
                msg.kind == "flushed" and leaders.get(epoch) == msg.dst and epoch == newest[msg.dst]
            ):
                held[msg.dst] = max(held[msg.dst], (epoch, 0))
            continue
        if msg.kind == "wal" and leaders.setdefault(epoch, msg.src) != msg.src:
            name, said = (
                ONE_LEADER,
                f"acted as the primary of epoch {epoch}, as {leaders[epoch]} did",
            )
        elif msg.kind in ("wal", "flushed") and epoch < newest[msg.src]:
            name = PROMISED
            said = (
                f"sent “{msg.kind}” in epoch {epoch}, after it had adopted epoch {newest[msg.src]}"
            )
        elif msg.kind == "flushed" and lsn > received[msg.src, epoch]:
            name = TRUE
            said = f"confirmed {lsn} records of epoch {epoch}, but had received only "
            said += f"{received[msg.src, epoch]} from that primary"
        elif msg.kind == "vote" and (body.get("wal_epoch", 0), length) < held[msg.src]:
            name = REMEMBERED
            said = f"reported a WAL from epoch {body.get('wal_epoch')} with {length} records, but "
            said += f"had held one from epoch {held[msg.src][0]} with at least {held[msg.src][1]}"
        if name:
            said = f"at {time:,.0f} ms {msg.src} {said}"
            return Verdict(name, "violated", said, time, (cause,), label=_LABELS[name])
        newest[msg.src] = max(newest[msg.src], epoch)
        if msg.kind == "flushed":
            held[msg.src] = max(held[msg.src], (epoch, lsn))
    return Verdict(ONE_LEADER, "ok", "Every server's messages were consistent.")


def reveals_only_what_is_safe(trace: Trace, reads: bool = True) -> Verdict:
    """Check that each value that is acknowledged or read was confirmed to a primary in its epoch.

    The steps that come before the reads pass ``reads=False``.
    """
    logs: dict[tuple[str, int], Any] = {}
    newest: dict[str, int] = defaultdict(int)
    writes: dict[int, Any] = {}
    label = _LABELS[CONFIRMED]
    committed: set[Any] = set()
    for sent, time, cause, msg in steps(trace, *PROTOCOL, "write", "ok"):
        body = msg.body
        epoch = body.get("epoch", 0)
        if msg.kind == "write":
            writes[msg.id] = msg.value
        elif msg.kind == "ok" and sent and (reads or msg.re in writes):
            for value in [writes[msg.re]] if msg.re in writes else body.get("value") or ():
                if value not in committed:
                    did = f"acknowledged {value}" if msg.re in writes else f"let {value} be read"
                    said = f"{msg.src} {did} at {time:,.0f} ms, when no standby had confirmed it "
                    said += "in its primary's current epoch"
                    return Verdict(CONFIRMED, "violated", said, time, (cause,), label=label)
        elif sent:
            newest[msg.src] = max(newest[msg.src], epoch)
            if msg.kind == "wal":
                logs[msg.src, epoch] = body.get("records", ())
        elif msg.kind == "flushed" and epoch == newest[msg.dst]:
            committed.update(logs.get((msg.dst, epoch), ())[: body.get("lsn", 0)])
    return Verdict(CONFIRMED, "ok", "Every acknowledged or returned value was committed.")
