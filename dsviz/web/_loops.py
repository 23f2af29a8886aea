"""Lets the simulator's watchdog find an endless loop in a browser, where it has no thread.

Python calls back whenever a loop in the learner's code repeats, so all other code runs at full
speed. This needs `sys.monitoring`, which the Python of a page has (3.12 and later).
"""

from __future__ import annotations

import sys
import time
from types import CodeType
from typing import Any

from dsviz.sim._watchdog import INTERVAL_S, sample_this_thread

_TOOL = 4  # an id that Python reserves for no debugger or profiler
_next_sample = 0.0


def watch_loops(code: CodeType) -> None:
    """Take the watchdog's samples from the loops of the functions that are defined in `code`."""
    monitoring: Any = getattr(sys, "monitoring", None)
    if monitoring.get_tool(_TOOL) is None:
        monitoring.use_tool_id(_TOOL, "dsviz")
        monitoring.register_callback(_TOOL, monitoring.events.JUMP, _on_jump)
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            monitoring.set_local_events(_TOOL, inner, monitoring.events.JUMP)
            watch_loops(inner)


def _on_jump(_code: CodeType, _source: int, _target: int) -> None:
    global _next_sample
    if (now := time.monotonic()) >= _next_sample:
        _next_sample = now + INTERVAL_S
        sample_this_thread()
