"""Valkey servers and Sentinels: their processes, and a client with a deadline. Times are ms."""

from __future__ import annotations

import contextlib
import importlib.util
import os
import re
import secrets
from collections.abc import Callable
from pathlib import Path
from typing import Any

from dsviz.engines import _servers
from dsviz.engines._requirements import pip_install
from dsviz.engines.outcome import NotDone, Partly, Unknown
from dsviz.engines.ports import HOST
from dsviz.engines.process import Process
from dsviz.engines.valkey.writes import SCRIPTS, WriteDetector
from dsviz.engines.workspace import Workspace

#: Differs from Valkey's defaults: no snapshots, and a replica is sent the data at once instead of
#: after 5 s of waiting for other replicas.
SETTINGS = {
    "bind": HOST,
    "protected-mode": "no",
    "daemonize": "no",
    "save": "",
    "repl-diskless-sync": "yes",
    "repl-diskless-sync-delay": "0",
    "repl-ping-replica-period": "1",
}
GROUP = "main"  # what Sentinels call the servers they watch
#: The password of every server of this process. Other users of the machine can see a command line,
#: so it is passed only in files of the private workspace.
_PASSWORD = secrets.token_hex(24)

#: These speak for what was written over the connection that asks: over another one every replica
#: "has it" (Valkey 9.1, https://valkey.io/commands/wait and /waitaof).
OF_THIS_CONNECTION = frozenset({"WAIT", "WAITAOF"})


def binary() -> Path | None:
    """Return the path of valkey-server, None if it is not installed."""
    found = _servers.lookup("valkey")
    return found and found.path


def server(
    name: str, program: Path, workspace: Workspace, port: int, settings: dict[str, str]
) -> Process:
    """Return the process of a server that keeps its files in a folder of its own."""
    folder = workspace.folder / name
    folder.mkdir()
    file = folder / "valkey.conf"
    file.write_text(f"requirepass {_PASSWORD}\nprimaryauth {_PASSWORD}\n", encoding="ascii")
    told = SETTINGS | {"port": str(port), "dir": str(folder)} | settings
    words = [word for key, value in told.items() for word in (f"--{key}", value)]
    return Process(
        name,
        [str(program), str(file), *words],
        workspace,
        telling=r"[#*] ",
        readable=log_words,
    )


def sentinel(
    name: str, program: Path, workspace: Workspace, port: int, watched: int, quorum: int, down: int
) -> Process:
    """Return the process of a Sentinel; it calls a server down after `down` ms of silence."""
    folder = workspace.folder / name
    folder.mkdir()
    file = folder / "sentinel.conf"  # a Sentinel writes what it learns into its own settings
    lines = [
        f"bind {HOST}",
        f"port {port}",
        f"dir {folder}",
        "protected-mode no",
        f"sentinel monitor {GROUP} {HOST} {watched} {quorum}",
        f"requirepass {_PASSWORD}",
        f"sentinel auth-pass {GROUP} {_PASSWORD}",
        f"sentinel down-after-milliseconds {GROUP} {down}",
        f"sentinel failover-timeout {GROUP} 5000",
    ]
    file.write_text("\n".join(lines) + "\n", encoding="utf-8")
    words = [str(program), str(file), "--sentinel"]
    return Process(name, words, workspace, telling=r"[#*] ", readable=log_words)


def log_words(line: str) -> str:
    """Return what a log line says without process, role and time."""
    return re.sub(r"^\d+:\S+ .*? [.*#-] ", "", line).strip()


class Client:
    """One connection to what listens on `port`; opened when needed, closed after a failure.

    `names` maps the ports of servers to members, so that a redirection names one. `ask` raises
    `NotDone` when the server said no, and `Unknown` when nobody can tell. Without `writes`, any
    command is assumed to have written.
    """

    def __init__(
        self, port: int, names: dict[int, str], writes: WriteDetector | None = None
    ) -> None:
        self._writes = writes
        self.port = port
        self._names = names
        self._conn: Any = None
        self._wrote = False  # over this very connection
        self._logged_in = False

    def ask(self, *words: str, timeout_ms: float = 3000) -> Any:
        """Send one command and return the answer: text, whole numbers, lists of these, or None."""
        from valkey import exceptions

        name = words[0].upper()
        try:
            conn = self._opened(timeout_ms)
        except (exceptions.ConnectionError, exceptions.TimeoutError, OSError):
            self.close()
            raise NotDone("no connection") from None
        if name in OF_THIS_CONNECTION and not self._wrote:
            raise Unknown(f"nothing was written over this connection, and {name} sees no other")
        wrote = self._watch(words)
        try:
            # The command does not wait for the login, so a paused server still gets it.
            login = [] if self._logged_in else [("AUTH", _PASSWORD)]
            conn.send_packed_command(conn.pack_commands([*login, words]))
            if login:
                self._reply(timeout_ms)
                self._logged_in = True
            found = _plain(self._reply(timeout_ms))
            self._wrote = self._wrote or wrote()
            return found
        except (exceptions.ResponseError, exceptions.BusyLoadingError) as error:
            said = f'answered "{self._named(str(error))}"'
            if name in SCRIPTS and wrote():
                self._wrote = True
                raise Partly(f"{said}; what the script wrote before stays") from None
            raise NotDone(said) from None
        except exceptions.TimeoutError:
            self.close()
            raise Unknown(f"no answer within {timeout_ms:g} ms") from None
        except (exceptions.ConnectionError, OSError):
            self.close()
            raise Unknown("the connection broke") from None
        except exceptions.InvalidResponse:
            self.close()
            raise Unknown("an answer that this client cannot read") from None
        except BaseException:  # an interrupt: the answer would be taken for that of the next one
            self.close()
            raise

    def close(self) -> None:
        """Hang up."""
        conn, self._conn, self._wrote = self._conn, None, False
        self._logged_in = False
        if conn is not None:
            conn.disconnect()

    def _reply(self, timeout_ms: float) -> Any:
        from valkey import exceptions

        if not self._conn.can_read(timeout=timeout_ms / 1000):
            raise exceptions.TimeoutError
        return self._conn.read_response()

    def _watch(self, words: tuple[str, ...]) -> Callable[[], bool]:
        """Return a function that tells, after a command has run, whether it wrote anything."""
        writes = self._writes
        # After a connection's first write, only scripts still need the extra round trips.
        if writes is None or (self._wrote and words[0].upper() not in SCRIPTS):
            return lambda: True
        if not writes.can_write(words):
            return lambda: False
        before = writes.counters()
        return lambda: writes.changed_since(before)

    def _opened(self, timeout_ms: float) -> Any:
        import valkey

        if self._conn is not None and self._hung_up():
            self.close()
        if self._conn is None:
            self._conn = valkey.Connection(
                host=HOST,
                port=self.port,
                socket_connect_timeout=timeout_ms / 1000,
                protocol=2,
                retry=None,
                decode_responses=True,
                encoding_errors="backslashreplace",  # SETBIT makes any bytes
                lib_name=None,
                lib_version=None,
            )
            self._conn.connect()
        return self._conn

    def _hung_up(self) -> bool:
        """Tell whether the server closed the idle connection, as one that ended has."""
        from valkey import exceptions

        with contextlib.suppress(exceptions.ConnectionError, OSError):
            return self._conn.can_read(timeout=0)  # nothing was asked: this is the end
        return True

    def _named(self, said: str) -> str:
        for port, name in self._names.items():
            said = re.sub(rf"{re.escape(HOST)}:{port}\b", name, said)
        return said


def _plain(found: Any) -> Any:
    """Return an answer with the errors in it, as EXEC lists them, as text."""
    if isinstance(found, list):
        return [_plain(one) for one in found]
    return str(found) if isinstance(found, Exception) else found


def environment_problem(program: Path | None, install: str) -> str | None:
    """Return what keeps Valkey from running here in one sentence, or None."""
    if program is None:
        return f"Valkey is not installed: run {install}"
    if importlib.util.find_spec("valkey") is None:
        return f"the client valkey is not installed: run {pip_install('valkey')}"
    if not os.access(program, os.X_OK):
        return f"{program} is not executable: run {install}"
    return None
