"""When Python looks for garbage: not while a run or a search makes a million objects that stay."""

from __future__ import annotations

import gc
import sys
from collections.abc import Iterator
from contextlib import contextmanager

FEW, MANY = 10_000, 2_000_000  # objects
SELDOM = 100_000  # new objects between two searches; Python's default is 700
_never_looked_at = 0  # how many objects the collector was kept from since the last check
_blocks_alive = 0  # allocated memory blocks after the last full collection


@contextmanager
def garbage_later() -> Iterator[None]:
    """Put off the search for garbage, which would be a fifth of a run's time."""
    collecting = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if collecting:
            _call_old()
            gc.enable()


@contextmanager
def garbage_seldom() -> Iterator[None]:
    """Search for garbage less often, for work that is too long to do without any search."""
    before = gc.get_threshold()
    if not 0 < before[0] < SELDOM:  # turned off, or another caller will restore it
        yield
        return
    gc.set_threshold(SELDOM, *before[1:])
    try:
        yield
    finally:
        gc.set_threshold(*before)


def _call_old() -> None:
    """Spare the collector what was just made: all young to it, and most of it alive.

    What is old it looks at only if enough has come of age in the ordinary way, and a run that is
    over is a cycle that nobody else takes away: so now and then it looks at everything.
    That is put off until the heap has doubled, because most objects are freed without it.
    """
    global _never_looked_at, _blocks_alive
    young = gc.get_count()[0]
    if young < FEW or gc.get_threshold()[0] >= SELDOM:  # a search's garbage must not pile up
        return
    _never_looked_at += young
    if _never_looked_at >= MANY:
        _never_looked_at = 0
        if sys.getallocatedblocks() >= 2 * _blocks_alive:
            gc.collect()
            _blocks_alive = sys.getallocatedblocks()
            return
    gc.freeze()
    gc.unfreeze()
