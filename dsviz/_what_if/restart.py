"""The restart that a player offers. It is tried first, and offered only if it changes something."""

from __future__ import annotations

import math
from collections.abc import Sequence

from dsviz._what_if.run import WhatIf
from dsviz._what_if.work import gets_further
from dsviz.sim._settling import latest_fault
from dsviz.sim.faults import Restart


def useful_restart(run: WhatIf, nodes: Sequence[str]) -> list[Restart]:
    """Return restarts of these nodes that complete work or decide a verdict, or else none."""
    for at in _times(run, nodes) if nodes else ():
        restarts = [Restart(node, at=at) for node in nodes]
        trial = run.with_faults((*run.faults, *restarts))
        pairs = zip(trial.findings, run.findings, strict=True)
        if any(now.status not in ("undecided", was.status) for now, was in pairs):
            return restarts
        # The trial is longer, which alone could complete more.
        if all(
            gets_further(run, trial.trace, one) for one in (run.trace, trial.without(*restarts))
        ):
            return restarts
    return []


def _times(run: WhatIf, nodes: Sequence[str]) -> list[int]:
    """Return the end, which keeps what the reader has seen, and a time soon after the crash."""
    crashed = max(event.time for event in run.trace.select("crash") if event.node in nodes)
    calls = [event.time for event in run.baseline.select("invoke") if event.time > crashed]
    traffic = max(calls, default=run.trace.duration) - crashed
    soon = math.floor(crashed + min(traffic, run.notes.settle_ms or traffic) / 3) + 1
    limit = latest_fault(run.scripted, run.notes.settle_ms)
    times = [math.floor(min(run.trace.duration, limit))] if run.notes.settle_ms else []
    return [at for at in (*times, soon) if crashed < at <= limit]
