"""Makes a command end when its terminal is closed."""

from __future__ import annotations

import os
import signal
import sys
import threading


def end_with_terminal() -> None:
    """Stop ignoring SIGHUP if the command prints to a terminal.

    Under ``nohup jupyter lab``, every terminal of JupyterLab inherits SIGHUP as ignored. A command
    that is itself run with nohup is left alone, because nohup takes both outputs off the terminal.
    """
    if sys.platform == "win32" or threading.current_thread() is not threading.main_thread():
        return
    if (os.isatty(1) or os.isatty(2)) and signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
