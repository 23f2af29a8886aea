"""TCP between nodes: one connection for each direction of a link, with authenticated frames.

The receiver opens with a random nonce. Each frame then has its length (4 bytes), a keyed hash
(16 bytes) and its payload. The first payload is the sender's name. The hash covers the secret, the
nonce, the receiver's name and the frame's position, so a frame cannot be forged or replayed.
"""

from __future__ import annotations

import asyncio
import hashlib
import hmac
import os
import socket
import time
from collections import deque
from collections.abc import Callable
from typing import cast

from dsviz.grading.sandbox.wire import WireError
from dsviz.real._codec import MAX_MESSAGE
from dsviz.real._plan import Address, Plan

NONCE, HEADER, MAX_HELLO = 16, 20, 1024
MAX_QUEUE = 32 << 20  # bytes that wait for one peer; further messages are lost
MAX_CONNECTIONS = 256
HANDSHAKE_S, REDIAL_S, KEEP_S = 5.0, 0.01, 0.5
BATCH = 256  # messages per frame


class Reader(asyncio.BufferedProtocol):
    """Reads into one buffer that is reused. A plain protocol allocates 256 kB for every read."""

    _scratch = memoryview(bytearray(256 << 10))

    def get_buffer(self, sizehint: int) -> memoryview:
        return self._scratch

    def buffer_updated(self, nbytes: int) -> None:
        self.data_received(self._scratch[:nbytes])

    def data_received(self, data: memoryview) -> None:
        """Handle bytes that stay valid only during this call."""
        raise NotImplementedError


class Signer:
    """Computes the keyed hashes of one connection's frames, in order."""

    def __init__(self, secret: bytes, nonce: bytes, receiver: str) -> None:
        self._key = hmac.digest(secret, b"dsviz1" + nonce + receiver.encode(), "sha256")
        self._count = 0

    def tag(self, payload: bytes) -> bytes:
        """Return the hash of the next frame."""
        self._count += 1
        salt = self._count.to_bytes(16)
        return hashlib.blake2b(payload, digest_size=16, key=self._key, salt=salt).digest()

    def frame(self, payload: bytes) -> bytes:
        """Return the next frame."""
        return len(payload).to_bytes(4) + self.tag(payload) + payload


class Outbound:
    """The connection to one peer. Messages wait briefly for it to open, and are then lost."""

    def __init__(self, plan: Plan, src: str, dst: str) -> None:
        self._plan, self._src, self._dst = plan, src, dst
        self._lines: list[bytes] = []
        self._payloads: deque[tuple[float, bytes]] = deque()
        self._size = 0
        self._open: tuple[asyncio.WriteTransport, Signer] | None = None
        self._task: asyncio.Task[None] | None = None

    def send(self, line: bytes) -> None:
        """Queue a message for the next `flush`."""
        if self._size + len(line) <= MAX_QUEUE:
            self._lines.append(line)
            self._size += len(line) + 1

    def flush(self) -> None:
        """Write the queued messages to the socket, without waiting."""
        if not self._size:
            return
        lines, self._lines = self._lines, []
        # Messages that are within a frame's limits one by one could exceed them together.
        apart = self._size > MAX_MESSAGE or any(b'{"z":' in line for line in lines)
        count, now = 1 if apart else BATCH, time.monotonic()
        for first in range(0, len(lines), count):
            self._payloads.append((now, b",".join(lines[first : first + count])))
        if self._open is None or self._open[0].is_closing():
            self.connect()
            return
        transport, signer = self._open
        while self._payloads and not transport.is_closing():
            payload = self._pop()
            if transport.get_write_buffer_size() + len(payload) <= MAX_QUEUE:
                transport.write(signer.frame(payload))

    def connect(self) -> None:
        """Open the connection in the background, unless it is open."""
        if self._task is None or self._task.done():
            self._task = asyncio.create_task(self._keep_connected())

    def disconnect(self) -> None:
        """Close the connection, and lose what waits for it."""
        if self._task is not None:
            self._task.cancel()
        self._task = self._open = None
        self._lines, self._payloads, self._size = [], deque(), 0

    def _pop(self) -> bytes:
        payload = self._payloads.popleft()[1]
        self._size -= len(payload) + 1
        return payload

    async def _keep_connected(self) -> None:
        while True:
            await self._use_connection()
            self._open = None
            while self._payloads and self._payloads[0][0] < time.monotonic() - KEEP_S:
                self._pop()
            await asyncio.sleep(REDIAL_S if self._dst in self._plan.local else 10 * REDIAL_S)
            if not self._payloads:
                return

    async def _use_connection(self) -> None:
        writer = None
        try:
            async with asyncio.timeout(HANDSHAKE_S):
                reader, writer = await asyncio.open_connection(*self._plan.addresses[self._dst])
                signer = Signer(self._plan.secret, await reader.readexactly(NONCE), self._dst)
            if self._dst not in self._plan.local and hasattr(socket, "TCP_USER_TIMEOUT"):
                # After an outage of the network, reconnecting is faster than TCP's backoff.
                option = (socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 5_000)
                writer.get_extra_info("socket").setsockopt(*option)
            writer.write(signer.frame(self._src.encode()))
            self._open = writer.transport, signer
            self.flush()
            await reader.read(1)  # the peer sends nothing more, so this waits for the end
        except (OSError, EOFError):
            pass  # an unreachable peer is normal here
        finally:
            if writer is not None:
                writer.transport.abort()


class Listener:
    """Accepts a node's connections. `receive` gets the sender and the payload of each frame."""

    def __init__(self, plan: Plan, name: str, receive: Callable[[str, bytes], None]) -> None:
        self.plan, self.name, self.receive = plan, name, receive
        self.unverified: dict[asyncio.Transport, None] = {}
        self.peers: dict[str, asyncio.Transport] = {}
        self._warned: deque[str] = deque(maxlen=20)

    def __call__(self) -> Reader:
        return _Inbound(self)

    def warn(self, text: str) -> None:
        """Log a problem, but not again for each reconnection."""
        if text not in self._warned:
            self._warned.append(text)
            print(text)


class _Inbound(Reader):
    def __init__(self, listener: Listener) -> None:
        self._listener = listener
        self._buffer = bytearray()
        self._src: str | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        listener, nonce = self._listener, os.urandom(NONCE)
        self._transport = cast(asyncio.Transport, transport)
        self._signer = Signer(listener.plan.secret, nonce, listener.name)
        self._deadline = asyncio.get_running_loop().call_later(HANDSHAKE_S, self._transport.abort)
        if len(listener.unverified) >= MAX_CONNECTIONS:  # idle strangers must not lock peers out
            oldest = next(iter(listener.unverified))
            del listener.unverified[oldest]
            oldest.abort()
        listener.unverified[self._transport] = None
        self._transport.write(nonce)

    def connection_lost(self, error: Exception | None) -> None:
        self._deadline.cancel()
        self._listener.unverified.pop(self._transport, None)

    def data_received(self, data: memoryview) -> None:
        self._buffer += data
        try:
            while (payload := self._next_payload()) is not None:
                if self._src is None:
                    self._greet(payload.decode(errors="replace"))
                else:
                    self._listener.receive(self._src, payload)
        except WireError as error:
            address: Address = self._transport.get_extra_info("peername") or ("a peer", 0)
            self._listener.warn(f"closed a connection from {self._src or address[0]}: {error}")
            self._transport.abort()

    def _next_payload(self) -> bytes | None:
        buffer = self._buffer
        if len(buffer) < 4:
            return None
        size = int.from_bytes(buffer[:4])
        if size > (MAX_HELLO if self._src is None else MAX_MESSAGE):
            raise WireError("an oversized frame, or another protocol")
        if len(buffer) < HEADER + size:
            return None
        payload = bytes(buffer[HEADER : HEADER + size])
        if not hmac.compare_digest(buffer[4:HEADER], self._signer.tag(payload)):
            raise WireError("it has another secret, or another list of addresses")
        del buffer[: HEADER + size]
        return payload

    def _greet(self, src: str) -> None:
        listener = self._listener
        if src not in listener.plan.nodes:
            raise WireError(f"this cluster has no node {src[:60]!r}")
        self._src = src
        self._deadline.cancel()
        listener.unverified.pop(self._transport, None)
        if src in listener.peers:
            listener.peers[src].close()
        listener.peers[src] = self._transport
