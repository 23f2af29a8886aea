"""Lines of JSON between a process and its parent, over a socket pair that has no address."""

from __future__ import annotations

import socket
from collections import deque
from typing import Any

from dsviz.grading.sandbox import wire


class Channel:
    """One end. If its socket is non-blocking, call `flush` again while there is `unsent` data."""

    def __init__(self, end: socket.socket) -> None:
        self.socket = end
        self.unsent = b""
        self.received: deque[dict[str, Any]] = deque()
        self._partial = b""

    def fileno(self) -> int:
        return self.socket.fileno()

    def send(self, **message: Any) -> None:
        """Send a message. If the other process is gone, the next `read` says so."""
        self.unsent += wire.dump(message)
        self.flush()

    def flush(self) -> None:
        """Write as much as the socket takes."""
        try:
            while self.unsent:
                self.unsent = self.unsent[self.socket.send(self.unsent) :]
        except BlockingIOError:
            pass
        except ConnectionError:
            self.unsent = b""

    def read(self) -> None:
        """Add what has arrived to `received`. Raises EOFError if the other process is gone."""
        try:
            data = self.socket.recv(1 << 16)
        except ConnectionError:
            data = b""
        if not data:
            raise EOFError
        *lines, self._partial = (self._partial + data).split(b"\n")
        self.received.extend(map(wire.load, lines))

    def next(self) -> dict[str, Any]:
        """Wait for a message."""
        while not self.received:
            self.read()
        return self.received.popleft()
