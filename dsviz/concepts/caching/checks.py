"""What lesson 23 checks and counts in a run."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from statistics import fmean

from dsviz.check import measures
from dsviz.check.invariants import fresh_reads
from dsviz.check.verdict import Verdict, any_workload
from dsviz.trace import Trace

GRACE_MS = 100  # how long after a commit the cache may still serve the old value
_MESSAGES = ("deliver", "drop", "flight")


@any_workload
def fresh(trace: Trace) -> Verdict:
    """Check that reads are fresh. No client wrote the first price, so the player needs the tag."""
    verdict = fresh_reads(trace)
    return replace(verdict, sentence=verdict.sentence.replace("ann read", "Ann read"), tag="stale")


def invalidated(trace: Trace) -> Verdict:
    """Check that the cache stops serving the old price soon after the run's one write commits."""
    name = "cache is invalidated"
    responses = trace.select(_MESSAGES, kind="updated")
    for update in trace.select("deliver", kind="update")[:1] if responses else ():
        committed = min(one.sent_at or 0.0 for one in responses)
        commit = f"committed {update.data.value} at {committed:,.0f} ms"
        deleted = [one.time for one in trace.select("deliver", kind="delete", since=committed)]
        for hit in trace.select("deliver", kind="hit"):
            at, value = hit.sent_at or 0.0, hit.data.value
            if at > committed + GRACE_MS and value != update.data.value:
                sentence = (
                    f"The cache served {value} at {at:,.0f} ms, although the database {commit}."
                )
                if deleted and deleted[0] >= at:
                    sentence += f" The delete arrived only at {deleted[0]:,.0f} ms."
                cells = (("cache", value),)
                return Verdict(name, "violated", sentence, at, entries=cells, tag="stale entry")
        # Without a delete, only a miss shows that the old entry is gone.
        misses = trace.select(_MESSAGES, kind="miss")
        if not deleted and not any((miss.sent_at or 0.0) > committed for miss in misses):
            sentence = (
                f"The database {commit}, but no delete has reached the cache since. "
                f"No hit was stale more than {GRACE_MS} ms after the commit."
            )
            return Verdict(name, "undecided", sentence)
    return Verdict(name, "ok", f"No hit was stale more than {GRACE_MS} ms after a commit.")


def stale_reads(trace: Trace) -> int:
    """Return how many reads missed a write that was acknowledged before they began."""
    return len(list(measures.stale_reads(trace.history())))


def queries(trace: Trace, since: float = 0) -> int:
    """Return how many selects reached the database from `since` ms on."""
    return sum(event.time >= since for event in trace.select("deliver", kind="select"))


def longest_queue(trace: Trace) -> int:
    """Return the most queries that the database held at once."""
    return int(max(length for _, length in trace.shown("db", "queue")))


def _lookups(trace: Trace, since: float) -> list[tuple[float, bool]]:
    events = (event for event in trace.select("deliver") if event.time >= since)
    return [(e.time, e.data.kind == "hit") for e in events if e.data.kind in ("hit", "miss")]


def hit_percent(trace: Trace, since: float = 0) -> int:
    """Return the percentage of lookups from `since` ms on that were hits."""
    return round(100 * fmean([hit for _, hit in _lookups(trace, since)] or [0]))


def hit_percent_over_time(trace: Trace, since: float) -> list[tuple[float, float]]:
    """Return the hit ratio of each quarter of a second, at its end, as points for a chart."""
    windows = defaultdict(list)
    for at, hit in _lookups(trace, since):
        windows[(at // 250 + 1) * 250].append(hit)
    return [(end, 100 * fmean(hits)) for end, hits in windows.items()]
