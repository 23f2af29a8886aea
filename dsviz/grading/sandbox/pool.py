"""Reuses a sandbox for the dozens of variants of one submission that a diagnosis runs.

No process that has seen one variant is left when the next is loaded. A pool is never shared between
submissions.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from queue import Empty, SimpleQueue

from dsviz.grading.sandbox.judge import Host
from dsviz.grading.sandbox.nursery import Nursery


class Pool:
    """The idle sandboxes of one submission. Threads may share it."""

    def __init__(self, _start: Callable[[Mapping[str, str]], Nursery] = Nursery) -> None:
        self._start = _start
        self._idle: SimpleQueue[Nursery] = SimpleQueue()

    @contextmanager
    def host(self, cells: Mapping[str, str]) -> Iterator[Host]:
        """Run these cells. The sandbox is kept unless the block ends with an error."""
        nursery = self._loaded(cells)
        try:
            host = Host(cells, nursery)
            try:
                yield host
            finally:
                host.end_check()
        except BaseException:
            nursery.close()
            raise
        self._idle.put(nursery)

    def _loaded(self, cells: Mapping[str, str]) -> Nursery:
        try:
            nursery = self._idle.get_nowait()
        except Empty:
            return self._start(cells)
        return nursery if nursery.reload(cells) else self._start(cells)

    def close(self) -> None:
        """End the idle sandboxes."""
        while not self._idle.empty():
            self._idle.get().close()
