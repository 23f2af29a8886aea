"""The Redis port: turns the commands of real clients into requests for the gateway node."""

from __future__ import annotations

import asyncio
import json
from collections import defaultdict
from collections.abc import Generator
from typing import Any, cast

from dsviz import __version__
from dsviz.real import _resp as resp
from dsviz.real._gateway import TIMEOUT_S, Gateway, Request
from dsviz.real._kernel import RealKernel
from dsviz.real._transport import Reader

MAX_CLIENTS = 200  # macOS allows a process 256 open files by default
MAX_REQUEST = 60_000  # bytes of JSON, so that a batch of 256 requests fits into one message
TOO_LARGE = resp.error(f"ERR a key and its value may have at most {MAX_REQUEST:,} bytes as JSON")
NO_TRANSACTIONS = resp.error("ERR there are no transactions; use pipeline(transaction=False)")
UNKNOWN = resp.error(
    f"UNKNOWN the outcome is unknown: no server confirmed the request within {TIMEOUT_S:g} "
    "seconds, so it may or may not take effect"
)
USAGE = "PING, ECHO text, GET key, SET key value [NX | IFEQ old], DEL key ... and EXISTS key ..."
CONFIG = {"save": "", "appendonly": "yes"}  # redis-benchmark asks for these

#: Yields (verb, key, value) for each operation, gets its result, and returns the reply.
Command = Generator[tuple[str, str, Any], Any, bytes]


class RedisServer:
    """Makes the connections of a running gateway."""

    def __init__(self, kernel: RealKernel) -> None:
        self.kernel = kernel
        self.gateway = cast(Gateway, kernel.slot.node)
        self.clients = 0
        handlers = defaultdict(lambda: self.gateway.unexpected, kernel.slot.handlers)
        kernel.slot.handlers = cast(Any, handlers)

    def __call__(self) -> Reader:
        return _Connection(self)

    def submit(self, request: Request) -> None:
        """Pass a request to the gateway, together with any others that have just arrived."""
        self.gateway.arrived.append(request)
        if len(self.gateway.arrived) == 1:
            self.kernel.call_timer("request")


class _Connection(Reader):
    """Runs a client's commands one at a time, so that a pipeline takes effect in order."""

    def __init__(self, server: RedisServer) -> None:
        self._server = server
        self._buffer = bytearray()
        self._running: Command | None = None
        self._protocol = 2
        self._blocked = self._ended = self._in_transaction = False

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._server.clients += 1
        if self._server.clients > MAX_CLIENTS:
            self._close(resp.error("ERR max number of clients reached"))

    def connection_lost(self, error: Exception | None) -> None:
        self._server.clients -= 1

    def data_received(self, data: memoryview) -> None:
        self._buffer += data
        self._run_commands()

    def eof_received(self) -> bool:
        self._ended = True
        self._run_commands()
        return True  # `echo GET x | nc` still waits for its reply

    def pause_writing(self) -> None:
        self._blocked = True

    def resume_writing(self) -> None:
        self._blocked = False
        self._run_commands()

    def _close(self, reply: bytes = b"") -> None:
        self._transport.write(reply)
        self._transport.close()

    def _run_commands(self) -> None:
        while not (self._running or self._blocked or self._transport.is_closing()):
            try:
                words = resp.take_command(self._buffer) if self._buffer else None
            except resp.ProtocolError as error:
                self._close(resp.error(f"ERR Protocol error: {error}"))
                return
            if words is None:
                if self._ended:
                    self._close()
                break
            if words:
                self._running = self._command(words[0].upper(), [*map(resp.text, words[1:])])
                self._resume(None)
        if len(self._buffer) > resp.MAX_COMMAND + 32:
            self._transport.pause_reading()
        elif not self._ended:
            self._transport.resume_reading()

    def _resume(self, result: Any) -> None:
        assert self._running is not None
        try:
            verb, key, value = self._running.send(result)
        except StopIteration as end:
            self._reply(end.value)
            return
        if kind := self._server.gateway.kinds.get(verb):
            self._server.submit(Request(kind, {"key": key, "value": value}, self._on_outcome))
        else:
            self._reply(resp.error(f"ERR this command needs a handler on_{verb} in the store"))

    def _on_outcome(self, status: str, result: Any) -> None:
        if status == "ok":
            self._resume(result)
        elif status == "fail":
            self._reply(resp.error(f"ERR the store refused the request: {result or 'no reason'}"))
        else:
            self._reply(UNKNOWN)
        if self._buffer or self._ended:
            asyncio.get_running_loop().call_soon(self._run_commands)

    def _reply(self, reply: bytes) -> None:
        self._running = None
        if not self._transport.is_closing():
            self._transport.write(reply)

    def _command(self, name: bytes, arguments: list[str]) -> Command:
        null = b"$-1\r\n" if self._protocol == 2 else b"_\r\n"
        if name == b"MULTI" or self._in_transaction:  # none of its commands may take effect
            self._in_transaction = name not in (b"EXEC", b"DISCARD")
            return NO_TRANSACTIONS
        could_be_large = sum(map(len, arguments)) > MAX_REQUEST // 20
        if could_be_large and len(json.dumps(arguments)) > MAX_REQUEST:
            return TOO_LARGE
        match name, arguments:
            case b"SET", [key, value]:
                yield "put", key, value
                return resp.OK
            case b"GET", [key]:
                found = yield "get", key, None
                return null if found is None else resp.bulk(found)
            case b"SET", [key, value, option] if option.upper() == "NX":
                return _swap_reply((yield "cas", key, (None, value)), null)
            case b"SET", [key, value, option, old] if option.upper() == "IFEQ":
                return _swap_reply((yield "cas", key, (old, value)), null)
            case b"DEL" | b"EXISTS", [_, *_]:
                count = 0
                for key in arguments:
                    count += yield from self._exists(key, delete=name == b"DEL")
                return b":%d\r\n" % count
        return self._local_command(name, arguments)

    def _exists(self, key: str, delete: bool) -> Generator[tuple[str, str, Any], Any, bool]:
        if delete and "delete" in self._server.gateway.kinds:
            return bool((yield "delete", key, None))
        exists = (yield "get", key, None) is not None
        if delete:  # a register has no delete, but None means that the key is missing
            yield "put", key, None
        return exists

    def _local_command(self, name: bytes, arguments: list[str]) -> bytes:
        match name, arguments:
            case b"PING", []:
                return b"+PONG\r\n"
            case b"PING" | b"ECHO", [text]:
                return resp.bulk(text)
            case b"SELECT", ["0"]:
                return resp.OK
            case b"CLIENT", [action, *_] if action.upper() in ("SETINFO", "SETNAME"):
                return resp.OK
            case b"CONFIG", [action, setting] if action.upper() == "GET" and setting in CONFIG:
                return self._map({setting: resp.bulk(CONFIG[setting])})
            case b"HELLO", [] | ["2" | "3"]:
                self._protocol = int(arguments[0]) if arguments else self._protocol
                about = {"server": resp.bulk("dsviz"), "version": resp.bulk(__version__)}
                return self._map(about | {"proto": b":%d\r\n" % self._protocol})
            case b"QUIT", []:
                self._close(resp.OK)
                return b""
        quoted = resp.text(name[:40])
        return resp.error(f"ERR unknown command or arguments for '{quoted}'; there are {USAGE}")

    def _map(self, items: dict[str, bytes]) -> bytes:
        head = b"*%d\r\n" % (2 * len(items)) if self._protocol == 2 else b"%%%d\r\n" % len(items)
        return head + b"".join(resp.bulk(key) + value for key, value in items.items())


def _swap_reply(matched: object, null: bytes) -> bytes:
    if not isinstance(matched, bool):
        return resp.error("UNKNOWN the outcome is unknown: on_cas has to reply with True or False")
    return resp.OK if matched else null
