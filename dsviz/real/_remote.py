"""Starts a supervisor in a workspace, and calls its methods."""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import threading
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from dsviz.engines.workspace import Workspace
from dsviz.errors import DsvizError
from dsviz.real import _launcher
from dsviz.real._channel import Channel
from dsviz.real._plan import Plan

PATIENCE_S = 60


class RemoteSupervisor:
    """The supervisor of a saved program. The workspace ends it, together with all of its nodes."""

    def __init__(self, plan: Plan, workspace: Workspace) -> None:
        self._log = plan.folder / "supervisor.log"
        self._lock = threading.Lock()
        self._calls = 0
        _launcher.save_imports(plan.folder)
        with ExitStack() as files:
            locks = [_lock_disk(plan.disk_file(name), files) for name in plan.local]
            ours, theirs = socket.socketpair()
            log, end = files.enter_context(self._log.open("wb")), files.enter_context(theirs)
            child = subprocess.Popen(
                [sys.executable, "-P", _launcher.__file__, plan.folder, str(end.fileno())],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=os.environ | {"PYTHONPATH": ""},  # its folders come before the standard library
                pass_fds=(end.fileno(), *locks),
                start_new_session=True,
            )
        workspace.adopt(child)
        ours.settimeout(PATIENCE_S)
        self._channel = Channel(ours)

    def call(self, command: str, *arguments: Any) -> Any:
        """Return the result of the supervisor's method ``on_<command>``."""
        with self._lock:
            self._calls += 1
            try:
                self._channel.send(id=self._calls, command=command, arguments=arguments)
                while (reply := self._channel.next())["id"] != self._calls:
                    pass  # the reply to a call that was interrupted
            except (EOFError, OSError):
                log = self._log.read_text(errors="replace") if self._log.exists() else ""
                reason = log.strip().rpartition("\n")[2] or "it was killed, or does not respond"
                raise DsvizError(f"the cluster has failed ({reason}); start a new one") from None
        if "error" in reply:
            raise DsvizError(reply["error"])
        return reply["result"]

    def close(self) -> None:
        """Close the connection."""
        self._channel.socket.close()


def _lock_disk(path: Path, files: ExitStack) -> int:
    """Return a descriptor that keeps other clusters away from a disk while any copy is open."""
    import fcntl  # Windows lacks it, and gets a clearer error from the workspace

    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        lock = files.enter_context(path.with_suffix(".lock").open("ab"))  # never truncates
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise DsvizError(f"another cluster is using {path}; stop that one first") from None
    except OSError as error:
        problem = f"{path.parent} cannot be used for the data ({error.strerror})"
        raise DsvizError(f"{problem}; choose another folder") from None
    return lock.fileno()
