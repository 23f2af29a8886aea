"""A progress bar for who waits for a real engine: it comes after a second and goes when it is done.

``TQDM_DISABLE=1`` keeps it out of outputs that are stored or compared.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TextIO

from dsviz.texts import progress_stream

AFTER_S = 1.0  # most calls are quicker, and would only flicker
STEP_S = 0.2


@contextmanager
def patience(what: str, at_most_ms: float | None = None) -> Iterator[None]:
    """Show how long `what` has taken, and when it gives up: `at_most_ms` ms, if known."""
    done = threading.Event()
    stream = progress_stream()  # now, because the caller may redirect stdout meanwhile
    shown = threading.Thread(target=_show, args=(done, what, at_most_ms, stream), daemon=True)
    shown.start()
    try:
        yield
    finally:
        done.set()
        shown.join(AFTER_S)  # whatever keeps the bar must not keep the answer


def _show(done: threading.Event, what: str, at_most_ms: float | None, stream: TextIO) -> None:
    began = time.monotonic()
    if done.wait(AFTER_S):
        return
    from tqdm import tqdm

    limit = None if at_most_ms is None else at_most_ms / 1000
    end = "{n:.0f} s" if limit is None else "|{bar:20}| {n:.0f} s (timeout {total:g} s)"
    looks = {"bar_format": f"{{desc}} {end}", "leave": False, "file": stream}
    initial = min(AFTER_S, limit or AFTER_S)  # beyond its total, tqdm raises and keeps its lock
    with tqdm(desc=what, total=limit, initial=initial, **looks) as bar:
        while not done.wait(STEP_S):
            taken = time.monotonic() - began
            bar.n = taken if limit is None else min(taken, limit)
            bar.refresh()
