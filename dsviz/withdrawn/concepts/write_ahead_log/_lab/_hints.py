"""What lab 18 says about a counterexample: facts of the execution, then a direction to look in.

A hint is found in the trace alone: what was written and synced when, what clients were told, what
the accounts held. It never quotes code and never sees any.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from itertools import combinations

from dsviz.check.verdict import Verdict
from dsviz.concepts.write_ahead_log.audit import Audit
from dsviz.concepts.write_ahead_log.lab._cluster import FSYNC, HOP
from dsviz.content._wording import feedback_text
from dsviz.grading.lab import Hint
from dsviz.sim.faults import BitRot, PowerLoss
from dsviz.trace import Trace
from dsviz.trace._history import Operation
from dsviz.withdrawn.concepts.write_ahead_log._lab import _journal as journal
from dsviz.withdrawn.concepts.write_ahead_log._lab._story import Story

_TEXT = feedback_text(__file__)

LOST = ("acked transfers survive", "the books balance", "recovers a prefix")
Find = Callable[[Story, Verdict], str | None]


def hint(name: str, advice: str, *properties: str) -> Callable[[Find], Hint]:
    """Return a decorator that makes a hint for violations of these properties."""

    def make(find: Find) -> Hint:
        def tell(trace: Trace, verdict: Verdict) -> str | None:
            return find(Story(trace, verdict), verdict) if verdict.check in properties else None

        return Hint(name, advice, tell)

    return make


@hint("error", _TEXT.hint("error"), "no errors")
def raised_at_start(story: Story, verdict: Verdict) -> str | None:
    """A start after the first one raised, in which only the disk can be different."""
    return "" if verdict.at in story.starts[1:] else None


@hint("error", _TEXT.hint("error-2"), "no errors")
def raised(_story: Story, _verdict: Verdict) -> str | None:
    """A handler raised."""
    return ""


@hint("log alone", _TEXT.hint("log-alone"), journal.NAME)
def log_alone(_story: Story, verdict: Verdict) -> str | None:
    """The log by itself told somebody too early."""
    return "" if "told" in verdict.sentence and "failed" not in verdict.sentence else None


@hint("log alone, failed", _TEXT.hint("log-alone-failed"), journal.NAME)
def log_alone_failed(_story: Story, verdict: Verdict) -> str | None:
    """The log by itself went on after a failed sync."""
    return "" if "failed" in verdict.sentence else None


@hint("went on after a failed sync", _TEXT.hint("went-on-after-failed-sync"), *LOST, "answers")
def went_on(story: Story, _verdict: Verdict) -> str | None:
    """A sync failed, and the database did not stop."""
    for at in story.errors:
        if not any(at - 4 * FSYNC - 1 < down < at + 1 for down, _ in story.crashes):
            return f"a sync failed at {at:,.0f} ms, and db kept running"
    return None


@hint("builds on the page cache", _TEXT.hint("builds-on-page-cache"), *LOST)
def on_the_cache(story: Story, _verdict: Verdict) -> str | None:
    """A sync of the log failed, and the power failed after the next start."""
    failed = next((at for at, names in story.failed if _of_log(names)), None)
    again = next((at for at in story.starts if failed is not None and at > failed), None)
    cuts = [fault.at for fault in story.trace.faults if isinstance(fault, PowerLoss)]
    cut = next((at for at in cuts if again is not None and at > again), None)
    if failed is None or again is None or cut is None:
        return None
    return (
        f"a sync of the log failed at {failed:,.0f} ms, db recovered from what the page cache had "
        f"of that log, and power failed at {cut:,.0f} ms"
    )


@hint("started from a rotten log", _TEXT.hint("started-from-rotten-log"), *LOST)
def rotten(story: Story, verdict: Verdict) -> str | None:
    """A bit of a durable record flipped, and the database dropped what stood behind it."""
    rot = [fault for fault in story.trace.faults if isinstance(fault, BitRot)]
    if not rot or verdict.check != LOST[0]:
        return None
    again = story.starts[-1]
    return (
        f"a bit of a record in the log flipped at {rot[0].at:,.0f} ms, "
        f"and db started anyway at {again:,.0f} ms"
    )


@hint("applied twice", _TEXT.hint("applied-twice"), *LOST)
def twice(story: Story, _verdict: Verdict) -> str | None:
    """An account has seen more transfers than were sent, and no torn page explains it."""
    audit = story.wrong
    if audit is None or (story.torn and _pages_written(story)):
        return None
    for name, (_, seen) in audit.holds.items():
        sent = audit.before[name][1] + sum(name in (op.key, op.value[0]) for op in audit.since)
        if seen > sent:
            return (
                f"account {name} has seen {seen} transfers at {audit.op.call_ms:,.0f} ms, and only "
                f"{sent} {'was' if sent == 1 else 'were'} requested"
            )
    return None


@hint(
    "writes behind a damaged record", _TEXT.hint("writes-behind-damaged-record"), *LOST, "answers"
)
def behind_garbage(story: Story, _verdict: Verdict) -> str | None:
    """After a restart the log goes on in the same file, behind what was not durable."""
    for again in story.starts[1:]:
        down = max((at for at, _ in story.crashes if at <= again), default=None)
        before = [name for at, name in story.appends if at < again]
        after = [name for at, name in story.appends if at >= again]
        if down is None or not before or not after or before[-1] != after[0]:
            continue
        resumed = min(at for at, _ in story.appends if at >= again)
        if any(again <= at < resumed and name.startswith("wal") for at, name in story.writes):
            continue  # recovery may have cut off the damage
        return (
            f"after the restart at {again:,.0f} ms db appended to '{after[0]}', after the records "
            f"that it was writing when it stopped at {down:,.0f} ms"
        )
    return None


@hint("numbers records anew", _TEXT.hint("numbers-records-anew"), *LOST)
def numbers_anew(story: Story, _verdict: Verdict) -> str | None:
    """What came after a restart has no effect."""
    audit = story.wrong
    if audit is None or len(story.starts) < 2 or story.torn:
        return None
    told = [op for op in audit.acknowledged() if op.call_ms > story.starts[1]]
    if not told or audit.missing() < len(told):
        return None
    return (
        f"{told[0].process} got an ok for a transfer sent at {told[0].call_ms:,.0f} ms, after the "
        "restart "
        f"at {story.starts[1]:,.0f} ms, and it changed no account"
    )


@hint("refuses a torn tail", _TEXT.hint("refuses-torn-tail"), "answers")
def refuses(story: Story, _verdict: Verdict) -> str | None:
    """The database stopped at its start although nothing durable was damaged."""
    for at, error in () if story.errors else story.crashes:  # a failed sync can leave real holes
        if error and error.splitlines()[-1].startswith("Corrupt"):
            return f"db refused to start at {at:,.0f} ms, although nothing acknowledged was damaged"
    return None


def _acknowledged_too_early(story: Story) -> Iterator[tuple[Operation, float, float, float | None]]:
    """Yield (transfer, written, acknowledged, end of the sync at that moment) for each that no
    sync covers which began after it was written."""
    for audit in story.audits:
        for op in audit.acknowledged():
            written, told = (op.call_ms or 0.0) + HOP, (op.return_ms or 0.0) - HOP
            ends = [at for at, names in story.syncs if at <= told + 1e-6 and _of_log(names)]
            if any(at - FSYNC >= written - 1e-6 for at in ends):
                continue
            now = next((at for at in ends if abs(at - told) < 1e-6), None)
            yield op, written, told, now


def _of_log(names: str) -> bool:
    return not names or names.startswith("wal")


@hint(
    "acknowledges what the sync did not cover",
    _TEXT.hint("acknowledges-what-sync-did-not-cover"),
    *LOST,
)
def boarded_late(story: Story, _verdict: Verdict) -> str | None:
    """Acknowledged at the end of a sync that had begun before the record was written."""
    for op, written, _, now in _acknowledged_too_early(story):
        if now is not None:
            return (
                f"the record of {op.process}'s transfer was written at {written:,.2f} ms, and the "
                f"sync that ended at {now:,.2f} ms had begun at {now - FSYNC:,.2f} ms"
            )
    return None


@hint(
    "acknowledges before the log is durable", _TEXT.hint("acknowledges-before-log-durable"), *LOST
)
def told_too_early(story: Story, _verdict: Verdict) -> str | None:
    """Acknowledged before any sync."""
    for op, written, told, now in _acknowledged_too_early(story):
        if now is None:
            return (
                f"{op.process} got an ok at {told:,.2f} ms for a transfer that was written at "
                f"{written:,.2f} ms, and no sync of the log had ended since"
            )
    return None


@hint("forgets the log too early", _TEXT.hint("forgets-log-too-early"), *LOST)
def log_first(story: Story, _verdict: Verdict) -> str | None:
    """The log was emptied, durably, before the pages were durable."""
    emptied: str | None = None
    for at, act, name in story.checkpoint():
        if act == "sync" and "page" in name:
            return None
        if at in story.starts:
            continue  # it writes again what it has read
        if act == "write" and re.fullmatch(r"wal \d+", name) and not story.logs(at, name):
            emptied = name  # no transfer came just then
        elif act == "sync" and emptied is not None and name in ("", emptied):
            return (
                f"'{emptied}' was emptied on the disk at {at:,.0f} ms, before the pages were there"
            )
    return None


@hint(
    "moves the redo point before the pages are durable",
    _TEXT.hint("moves-redo-point-before-pages-durable"),
    *LOST,
)
def root_first(story: Story, _verdict: Verdict) -> str | None:
    """The root was switched before the pages were synced."""
    acts = story.checkpoint()
    synced = [i for i, (_, act, names) in enumerate(acts) if act == "sync" and "page" in names]
    written = [i for i, (_, act, name) in enumerate(acts) if act == "write" and "page" in name]
    roots = [i for i, (_, act, names) in enumerate(acts) if act == "sync" and names == "root"]
    if not roots or (synced and synced[0] < roots[0]):
        return None
    if not written or roots[0] < written[0]:
        return f"the redo point moved at {acts[roots[0]][0]:,.0f} ms, before the pages were written"
    return None


@hint("never syncs the pages", _TEXT.hint("never-syncs-pages"), *LOST)
def pages_in_cache(story: Story, _verdict: Verdict) -> str | None:
    """The root was switched, the pages were written and never synced."""
    acts = story.checkpoint()
    pages = any(act == "sync" and ("page" in names or not names) for _, act, names in acts)
    roots = [at for at, act, names in acts if act == "sync" and names == "root"]
    written = any(act == "write" and "page" in name for _, act, name in acts)
    if roots and written and not pages:
        return f"the redo point moved at {roots[0]:,.0f} ms, with the pages in the page cache only"
    return None


@hint("leaves a hole", _TEXT.hint("leaves-hole"), *LOST)
def hole(story: Story, _verdict: Verdict) -> str | None:
    """A transfer is missing, and later ones are there."""
    audit = story.wrong
    missing = _hole(audit) if audit is not None else None
    if missing is None:
        return None
    op, later = missing
    return (
        f"{op.process}'s transfer at {op.call_ms:,.0f} ms is missing, but a later one at "
        f"{later.call_ms:,.0f} ms was applied"
    )


def _hole(audit: Audit) -> tuple[Operation, Operation] | None:
    """Return a transfer that is missing and a later one that is not, if that explains all."""
    older, newest = audit.since[:-7], audit.since[-7:]
    for count in range(1, len(newest)):
        for left_out in combinations(newest, count):
            kept = [op for op in newest if op not in left_out]
            later = next((op for op in kept if op.id > left_out[0].id), None)
            if later and Audit(audit.op, audit.before, [[*older, *kept]]).prefix() == len(
                older
            ) + len(kept):
                return left_out[0], later
    return None


@hint("believes half a record", _TEXT.hint("believes-half-record"), *LOST)
def half_record(story: Story, _verdict: Verdict) -> str | None:
    """Power failed while the log was being written, and what is left explains nothing."""
    rot = [fault for fault in story.trace.faults if isinstance(fault, BitRot)]
    if rot:
        return (
            f"a bit of a record in the log flipped at {rot[0].at:,.0f} ms, and db did not detect it"
        )
    log = [at for at, name in story.writes if name.startswith("wal") and at <= story.crash]
    if not story.torn or not log or _pages_written(story) or story.crash - log[-1] > 2 * FSYNC:
        return None
    return (
        f"power failed at {story.crash:,.0f} ms, when a record written at {log[-1]:,.0f} ms had "
        "reached the disk in part"
    )


def _pages_written(story: Story) -> list[float]:
    """Return when the checkpoint at the crash wrote pages, unless it also synced them."""
    acts = [(at, act) for at, act, name in story.checkpoint() if "page" in name]
    return [] if acts and acts[-1][1] == "sync" else [at for at, act in acts if act == "write"]


@hint("believes half a page", _TEXT.hint("believes-half-page"), *LOST)
def half_page(story: Story, _verdict: Verdict) -> str | None:
    """Power failed while the pages were being written."""
    written = _pages_written(story)
    if not story.torn or not written:
        return None
    return (
        f"power failed at {story.crash:,.0f} ms, when pages written at {written[0]:,.0f} ms had "
        "reached the disk in part"
    )


@hint("one sync for each", _TEXT.hint("one-sync-for-each"), "shares syncs")
def own_sync(story: Story, verdict: Verdict) -> str | None:
    """Transfers wait for each other's syncs."""
    return "" if verdict.status == "violated" else None


HINTS: tuple[Hint, ...] = (
    raised_at_start,
    raised,
    log_alone,
    log_alone_failed,
    went_on,
    on_the_cache,
    rotten,
    twice,
    boarded_late,
    told_too_early,
    log_first,
    root_first,
    pages_in_cache,
    behind_garbage,
    refuses,
    numbers_anew,
    hole,
    half_record,
    half_page,
    own_sync,
)
