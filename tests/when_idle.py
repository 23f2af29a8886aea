"""Runs a command at the lowest priority, so that it only gets CPU time that nobody else wants.

The command keeps this process's id and leads a new session, so Ctrl-C does not reach it.
``tests/run.sh`` ends it, with everything that it started, by signaling its process group.
"""

import contextlib
import os
import sys
from pathlib import Path

LOWEST = 19


def lower_priority() -> None:
    """Give this process and its future children the lowest priority that the system has."""
    # Linux shares CPU time between sessions first, and applies `nice` only within each of them.
    # Browsers, engines and sandboxes have their own sessions, so `nice` alone would not yield.
    os.setsid()
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(LOWEST), encoding="ascii")
    os.nice(LOWEST)
    if hasattr(os, "SCHED_IDLE"):
        with contextlib.suppress(OSError):
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))


if __name__ == "__main__":
    lower_priority()
    os.execvp(sys.argv[1], sys.argv[1:])
