"""Where the processes of a submission come from: how they are started, spoken to and ended.

See `dsviz.grading.sandbox.judge` for what protects the judge from them.
"""

from __future__ import annotations

import ast
import contextlib
import os
import shutil
import signal
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Callable, Mapping
from functools import cache
from pathlib import Path
from typing import Any, NoReturn

from dsviz._cells.syntax import tree
from dsviz._interrupts import deferred_interrupt
from dsviz.errors import DsvizError
from dsviz.grading.run import Stopped, _OverLimit
from dsviz.grading.sandbox import wire
from dsviz.grading.sandbox._visible import mounts

EVENT_S = 3.0  # in which a handler must return
EXTENSIONS = 20  # so often it gets as long again, if it had to wait for a processor
LOAD_S = 20.0  # in which the first process must be there and have compiled the submission

FLAGS = ("-S", "-s", "-P", "-B")  # no site packages, nothing written beside the sources
FULL = "bubblewrap"  # the isolation that lacks nothing
NO_BUBBLE = ", bubblewrap is installed but does not start here"
AS_ROOT = ", as root: processes are not limited"
UNFILTERED = ", without a filter of system calls"

_WINDOWS = (
    "Windows has no sandbox for other people's code, so here you can only grade one notebook of "
    "your own, for practice; to grade folders, zips or a roster, use WSL 2 (see "
    "docs/instructors.md)"
)

PACKAGE = Path(__file__).resolve().parents[2]


class InfrastructureError(DsvizError):
    """The machine, not the submission, is why something could not be judged: try again."""


def _has_sandbox() -> bool:
    return hasattr(socket, "send_fds")


def _require_sandbox() -> None:
    if not _has_sandbox():
        raise InfrastructureError(_WINDOWS)


def _python() -> str:
    return os.path.realpath(getattr(sys, "_base_executable", None) or sys.executable)


@cache
def needed() -> tuple[str, ...]:
    """Return the files of the package that a node's process loads, and no other one of ours."""
    found: dict[Path, None] = {}
    waiting = [PACKAGE / "grading" / "sandbox" / "child.py"]
    while waiting:
        path = waiting.pop()
        if path in found or not path.is_file():
            continue
        found[path] = None
        waiting += [
            folder / "__init__.py"
            for folder in path.parents
            if PACKAGE in (folder, *folder.parents)
        ]
        for node in tree(path.read_text(encoding="utf-8")).body:
            if isinstance(node, ast.ImportFrom) and (node.module or "").split(".")[0] == "dsviz":
                module = PACKAGE.joinpath(*node.module.split(".")[1:])
                names = (module, *(module / alias.name for alias in node.names))
                waiting += [name.with_suffix(".py") for name in names]
                waiting += [name / "__init__.py" for name in names]
    return tuple(sorted(str(path.relative_to(PACKAGE)) for path in found))


def _plain(fd: int) -> list[str]:
    return [_python(), *FLAGS, str(PACKAGE / "grading" / "sandbox" / "child.py"), str(fd)]


def _bubblewrapped(fd: int) -> list[str]:
    # Options that bubblewrap 0.4.1 has, as in RHEL 9: `_starts` gives it an empty environment, and
    # all may enter what --dir makes.
    # That environment has no PATH to find the program on.
    words = [os.path.abspath(shutil.which("bwrap") or "/usr/bin/bwrap")]
    words += ["--die-with-parent", "--new-session"]
    if _is_root():
        # Without a user namespace, so that each node's process can become a user of its own.
        words += ["--unshare-ipc", "--unshare-pid", "--unshare-net", "--unshare-uts"]
        words += ["--unshare-cgroup-try", "--cap-drop", "ALL"]
        for capability in ("CAP_SETUID", "CAP_SETGID", "CAP_KILL"):
            words += ["--cap-add", capability]
    else:
        words += ["--unshare-all"]
    words += ["--setenv", "PYTHONHASHSEED", "0", "--proc", "/proc", "--dev", "/dev"]
    words += ["--tmpfs", "/tmp"]
    words += mounts(_python())
    for name in needed():
        words += ["--ro-bind", str(PACKAGE / name), f"/judge/dsviz/{name}"]
    script = "/judge/dsviz/grading/sandbox/child.py"
    return [*words, "--chdir", "/tmp", "--", _python(), *FLAGS, script, str(fd)]


def _is_root() -> bool:
    return hasattr(os, "geteuid") and os.geteuid() == 0


Way = tuple[str, Callable[[int], list[str]]]  # its name, and the command for a channel's number


def _ways() -> list[Way]:
    """Return how a nursery may be started, best first."""
    best: list[Way] = [("bubblewrap", _bubblewrapped)] if shutil.which("bwrap") else []
    return [*best, ("limits", _plain)]


_working: list[Way] = []  # the best way that works here, named by the isolation that it gave
_isolation = ""


def isolation() -> str:
    """Return how the last submission's processes were isolated, "" before the first one."""
    return _isolation


def best_isolation() -> str:
    """Return how this process isolates submissions. Only the first call has to try it."""
    if not _working:
        Nursery({}).close()
    return _working[0][0]


class Nursery:
    """Forks processes for nodes. It has compiled the submission's cells and never runs them."""

    def __init__(self, cells: Mapping[str, str]) -> None:
        self.isolation = ""
        self._process: subprocess.Popen | None = None
        self._count = 0
        _require_sandbox()
        # What does not start without a submission never will: only then another way is taken.
        for way in [] if _working else _ways():
            if self._starts(way, {}):
                self.close()
                _working.append((self.isolation, way[1]))  # never replaces another thread's
                break
        if not _working or not self._starts(_working[0], cells):
            raise InfrastructureError(
                "could not start a process for the submission; try again, and if that does not "
                "help, run `dsviz doctor`"
            )

    def _starts(self, way: Way, cells: Mapping[str, str]) -> bool:
        try:
            return self._spawn(way) and self._shakes_hands(cells)
        except KeyboardInterrupt:
            if self._process is not None:
                self.close()
            raise

    @deferred_interrupt()  # or there could be a process that nobody waits for
    def _spawn(self, way: Way) -> bool:
        self.isolation, command = way
        ours, theirs = socket.socketpair()
        try:
            self._process = subprocess.Popen(
                command(theirs.fileno()),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                env={"PYTHONHASHSEED": "0"},
                cwd="/",
                pass_fds=[theirs.fileno()],
                start_new_session=True,
            )
        except (OSError, subprocess.SubprocessError):
            ours.close()
            return False
        finally:
            theirs.close()
        self._control = ours
        return True

    def _shakes_hands(self, cells: Mapping[str, str]) -> bool:
        """Hand over the cells; whether an answer came. Nothing of the submission has run yet."""
        try:
            self._control.settimeout(LOAD_S)
            self._control.sendall(wire.dump({"cells": dict(cells)}))
            answer = self._control.recv(5)
            if answer[:3] == b"ok ":
                global _isolation
                self.isolation = self.isolation.split(",")[0]  # a reload adds the rest again
                if self.isolation == "limits" and shutil.which("bwrap"):
                    self.isolation += NO_BUBBLE
                self.isolation += AS_ROOT if answer[3:4] == b"1" else ""
                self.isolation += "" if answer[4:5] == b"1" else UNFILTERED
                # Each start tests the filter anew, which can fail on a machine under load.
                if self.isolation == FULL or not _working or _working[0][0] != FULL:
                    _isolation = self.isolation
                    return True
        except OSError:
            pass
        except KeyboardInterrupt:  # no caller has this nursery yet
            self.close()
            raise
        self.close()
        return False

    def reload(self, cells: Mapping[str, str]) -> bool:
        """End all nodes' processes and serve other cells. If that fails, close and return False.

        This saves starting bubblewrap and Python again.
        """
        try:
            self._control.sendall(b"A%07d" % 0)
        except OSError:
            self.close()
            return False
        return self._shakes_hands(cells)

    def fork(self, _for_search: bool = False) -> Channel:
        """Return a channel to a fresh process that is loading the submission."""
        ours, theirs = socket.socketpair()
        self._count += 1
        verb = b"S" if _for_search else b"F"
        try:
            socket.send_fds(self._control, [verb + b"%07d" % self._count], [theirs.fileno()])
        except OSError:
            ours.close()
            raise InfrastructureError(
                "the process that launches the submission has exited"
            ) from None
        finally:
            theirs.close()
        return Channel(ours, self, self._count)

    def used(self, number: int = 0) -> tuple[float, float]:
        """Return how many seconds processes ran, and how many they waited for a processor.

        All of them, or the one with this number. Told by the first process, which runs nothing of
        the submission; 0 where the system does not tell.
        """
        try:
            self._control.sendall(b"T%07d" % number)
            answer = b""
            while len(answer) < 32:
                piece = self._control.recv(32 - len(answer))
                if not piece:
                    raise OSError
                answer += piece
            ran, waited = answer.split()
        except (OSError, ValueError):
            raise InfrastructureError(
                "the process that launches the submission has exited"
            ) from None
        return int(ran) / 1e6, int(waited) / 1e6

    def kill(self, number: int) -> None:
        """End the process with this number, whatever it is doing."""
        with contextlib.suppress(OSError):
            self._control.sendall(b"K%07d" % number)

    @deferred_interrupt()
    def close(self) -> None:
        """End every process, by its id."""
        self._control.close()  # it ends its children, then itself
        process, self._process = self._process, None
        if process is None:
            return
        try:
            process.wait(1.0)
        except subprocess.TimeoutExpired:
            with contextlib.suppress(OSError):
                os.killpg(process.pid, signal.SIGKILL)
            process.kill()
            process.wait()


class Channel:
    """The line to one node's process: questions, answers, a deadline."""

    def __init__(self, line: socket.socket, nursery: Nursery, number: int) -> None:
        self._line = line
        self._nursery = nursery
        self._number = number
        self._waited = 0.0  # for a processor, when it was last asked
        self._begun = b""  # of a line that is not yet whole
        self.used_s = 0.0
        if line.gettimeout() is not None:
            return
        # The system's own timeout: nothing has to be set or polled for each of 100,000 events.
        for which, seconds in ((socket.SO_RCVTIMEO, EVENT_S), (socket.SO_SNDTIMEO, EVENT_S)):
            line.setsockopt(socket.SOL_SOCKET, which, struct.pack("ll", int(seconds), 0))

    def ask(self, event: wire.Event) -> dict[str, Any]:
        """Return the answer to an event. Raises Stopped when none comes that can be read."""
        self.send(wire.batch([event]))
        (answer,) = self.answers(1)
        return answer

    def send(self, lines: bytes) -> None:
        """Send a `wire.batch`. The process reads all of it before it answers."""
        try:
            self._line.sendall(lines)
        except (TimeoutError, BlockingIOError):
            self._hangs()
        except OSError:
            raise Stopped(GONE) from None

    def answers(self, count: int) -> list[dict[str, Any]]:
        """Return the answers to what was sent. Raises Stopped when they do not come in time."""
        return [as_answer(line) for line in self.lines(count)]

    def lines(self, count: int, most: int = 0) -> list[bytes]:
        """Return `count` answers as they were written, or up to `most`. Raises like `answers`."""
        try:
            found = self._patient()
            while len(found) < count:
                found += self._patient()
            if len(found) > max(count, most):
                raise wire.WireError("more replies than were requested")
        except (TimeoutError, BlockingIOError):
            self._hangs()
        except OSError:
            raise Stopped(GONE) from None
        except wire.WireError as error:
            raise Stopped(f"wrote {error} to the grader's channel") from None
        return found

    def _hangs(self) -> NoReturn:
        self._nursery.kill(self._number)
        raise _OverLimit("did not return within 3 seconds: is there an endless loop?") from None

    def _patient(self) -> list[bytes]:
        """Return one line or more. A process that others do not let run gets more time."""
        first = None
        for _ in range(EXTENSIONS):
            try:
                return self._answer()
            except (TimeoutError, BlockingIOError):
                ran, waited = self._nursery.used(self._number)
                more, self._waited = waited - self._waited, waited
                first = ran if first is None else first
                if more < EVENT_S / 2 or ran - first > EVENT_S / 2:
                    raise
        return self._answer()

    def _answer(self) -> list[bytes]:
        """Return one line or more. Most come in one piece, which needs no look at the clock."""
        pieces, deadline = 0, 0.0
        while True:
            if pieces == 1:
                deadline = time.monotonic() + EVENT_S
            elif pieces > 1 and time.monotonic() > deadline:
                raise TimeoutError
            piece = self._line.recv(PIECE)
            if not piece:
                raise OSError
            pieces += 1
            whole = (self._begun + piece).split(b"\n")
            self._begun = whole.pop()
            if len(self._begun) > wire.MAX_LINE:
                raise wire.WireError(f"more than {wire.MAX_LINE:,} bytes at once")
            if whole:
                return whole

    def close(self) -> None:
        """Let the process end; kill it if it does not."""
        self._line.close()
        self._nursery.kill(self._number)


def as_answer(line: bytes) -> dict[str, Any]:
    """Return the JSON object in a line. Raises Stopped for anything else."""
    try:
        answer = wire.load_answer(line)
    except wire.WireError as error:
        raise Stopped(f"wrote {error} to the grader's channel") from None
    if type(answer) is not dict:
        raise Stopped("wrote unexpected data to the grader's channel")
    return answer


PIECE = 65_536  # bytes read at once; for 128 KB or more, each read would map fresh memory
GONE = "its process ended: it exited, was killed, or ran out of memory"
