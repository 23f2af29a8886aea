"""Replaces random message loss by certain loss, so that a failing run can be shrunk further.

Under random loss, any other fault changes which messages are hit, and so seems to be needed.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from dsviz.check.explorer.model import INSTANT
from dsviz.sim.faults import Fault, Loss
from dsviz.trace import Trace

MOST_MESSAGES = 40


def certain_losses(trace: Trace) -> Iterator[tuple[Fault, ...]]:
    """Yield a run's faults with one for each lost message, and then with links that lose all."""
    lossy = [one for one in trace.faults if isinstance(one, Loss) and one.p < 1]
    if not lossy:
        return
    others = tuple(one for one in trace.faults if one not in lossy)
    lost = (one for one in trace.select("drop") if one.reason == "lost")
    aimed = {Loss(1.0, one.peer, one.node, one.sent_at, INSTANT): None for one in lost}
    if len(aimed) <= MOST_MESSAGES:
        yield (*others, *aimed)
    yield (*others, *(replace(one, p=1.0) for one in lossy))
