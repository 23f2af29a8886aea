"""Lets a run that is made side by side with others wait for them. See
`dsviz.grading.sandbox.lockstep`.
"""

from __future__ import annotations

try:
    from greenlet import getcurrent
except ImportError:  # then runs are made one by one, and there is nothing to wait for
    getcurrent = None


def skip_turn() -> bool:
    """Let the other runs handle one event each. Return False if none of them could."""
    hub = getattr(getcurrent(), "lockstep_hub", None) if getcurrent is not None else None
    return hub is not None and bool(hub.switch(None))
