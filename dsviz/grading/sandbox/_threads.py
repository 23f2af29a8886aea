"""Runs a learner's own notebook on Windows, which has neither `fork` nor our sandbox.

All nodes run in one other process, each in a thread. They get the same events over the same
protocol as in the sandbox, so honest code gets the same marks. Nothing confines that process, so
the result is only for practice.
"""

from __future__ import annotations

import contextlib
import os
import secrets
import socket
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import NoReturn

from dsviz.grading.sandbox import nursery, wire
from dsviz.grading.sandbox.nursery import EVENT_S, FLAGS, Channel, InfrastructureError, Nursery

NO_ISOLATION = "none"
SCRIPT = Path(__file__).with_name("_threaded_child.py")


def practice_nursery(cells: Mapping[str, str]) -> Nursery:
    """Return the sandbox for these cells, or threads on a system that has none."""
    return Nursery(cells) if nursery._has_sandbox() else ThreadNursery(cells)


class ThreadNursery(Nursery):
    """Starts a thread, instead of a process, for each node."""

    def __init__(self, cells: Mapping[str, str]) -> None:
        self.isolation = nursery._isolation = NO_ISOLATION
        self._cells = dict(cells)
        self._process = None
        self._port = 0
        # Any user of the machine can connect to the port, so a connection begins with this.
        self._token = secrets.token_hex(16)

    def reload(self, cells: Mapping[str, str]) -> bool:
        """Serve other cells from now on. Each connection brings its own."""
        self._cells = dict(cells)
        return True

    def fork(self, _for_search: bool = False) -> Channel:
        """Return a channel to a new thread that is loading the submission."""
        try:
            if self._process is None or self._process.poll() is not None:
                self._start_process()
            line = socket.create_connection(("127.0.0.1", self._port), EVENT_S)
            line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
            line.sendall(self._token.encode() + wire.dump(self._cells))
            line.recv(1)  # it has read the cells, and nothing after them
        except (OSError, ValueError):
            self.close()
            raise InfrastructureError(
                "could not start a process for the submission; try again, and if that does not "
                "help, run `dsviz doctor`"
            ) from None
        return _ThreadChannel(line, self, 0)

    def _start_process(self) -> None:
        self.close()
        process = self._process = subprocess.Popen(
            [nursery._python(), *FLAGS, str(SCRIPT)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            env=os.environ | {"PYTHONHASHSEED": "0", "DSVIZ_TOKEN": self._token},
        )
        assert process.stdout is not None
        self._port = int(process.stdout.readline())

    def used(self, number: int = 0) -> tuple[float, float]:
        """Return zeros, which makes the judge go by the times that the threads report."""
        return 0.0, 0.0

    def kill(self, number: int) -> None:
        """Do nothing: a thread ends when its channel is closed."""

    def close(self) -> None:
        """End the process with all its threads."""
        process, self._process = self._process, None
        if process is not None:
            with contextlib.suppress(OSError), process:
                process.kill()


class _ThreadChannel(Channel):
    def _hangs(self) -> NoReturn:
        self._nursery.close()  # a thread cannot be killed; the next channel gets a new process
        super()._hangs()
