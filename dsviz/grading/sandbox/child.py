"""The processes that run a submission: one that forks, and one for each start of each node.

Run as a script by `dsviz.grading.sandbox.nursery`; nothing here is trusted by it. The first process
has loaded Python and this file, never the submission: a fork of it compiles the cells, and forks a
node's process whenever the judge asks for one, in a few milliseconds. There the cells are executed
anew for each run: what a submission keeps in its module or its classes reaches no other run, and
nothing at all reaches another node; see `dsviz.grading.sandbox.judge`.

A node's process gets events in batches and answers each with what its handler did; see
`dsviz.grading.sandbox.child_node`.
"""

from __future__ import annotations

import gc
import os
import signal
import socket
import sys
from pathlib import Path
from time import monotonic, process_time, thread_time
from typing import Any

if os.name == "posix":  # `dsviz.grading.sandbox._threaded_child` also runs on Windows
    import resource

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[2]))

# What submissions commonly import, loaded once: after the fork files may be out of reach.
import bisect, collections, contextlib, copy, dataclasses, enum, functools  # noqa: E401, E402, F401, I001
import binascii, hashlib, heapq, itertools, json, math, operator, random, re  # noqa: E401, E402, F401
import string, struct, time, types, typing, zlib  # noqa: E401, E402, F401

from dsviz.grading.sandbox import wire  # noqa: E402
from dsviz.grading.sandbox._debugger import ignore_breakpoints  # noqa: E402
from dsviz.grading.sandbox._searcher import Searcher  # noqa: E402
from dsviz.grading.sandbox._sleep import refuse_sleep  # noqa: E402
from dsviz.grading.sandbox.child_node import NodeProcess, why_not_loaded  # noqa: E402
from dsviz.grading.source import GIVEN, compiled, first_error  # noqa: E402
from dsviz.grading.sandbox.system_calls import hide_memory, refuse_calls  # noqa: E402

MEMORY = 512 * 1024 * 1024  # bytes of address space of a node's process
CPU_S = 120  # in all runs of a check; the judge's own limits are tighter
_SEARCH_CPU_S = 3600  # one process may make all the searches of a thorough grade
FILES = 16  # open at once
PIECE = 65_536  # bytes read at once
HOLD_S = 0.02  # how long answers may be held back
AGAIN = 10  # the exit status that asks the first process for a new fork, for other cells
Loaded = tuple[NodeProcess | None, str | None]  # the executed cells, or why they could not be
FIRST_USER = 1_000_000_000 + os.getpid() % 1000 * 1_000_000  # the first of the users to become


def serve(
    channel: socket.socket, cells: dict[str, str], codes: list | None, in_thread: bool = False
) -> None:
    """Answer events until the judge closes the channel. Each run gets the cells executed anew.

    The answers to a batch are sent together, so that the judge wakes up once.
    """
    ignore_breakpoints()
    refuse_sleep()
    fresh = loaded(cells, codes)
    lives: dict[int, Loaded] = {}  # by run
    due, searcher = 0.0, None
    cpu = thread_time if in_thread else process_time
    with channel.makefile("rb", PIECE) as stream:
        for events in wire.batches(stream):
            held = []
            for event in events:
                what, run, _, _, _, details = event
                if what == "search":
                    searcher = searcher or Searcher(cells, *details[0])
                    for recipe in searcher.recipes(*details[1]):
                        channel.sendall(wire.dump({"next": recipe}))
                    continue
                if what == "start":
                    lives = {old: life for old, life in lives.items() if old >= details["oldest"]}
                    lives[run] = fresh or loaded(cells, codes)
                    fresh = None
                    # What is drawn without the node's own stream is at least the same each time.
                    random.seed(details["name"] + details["random"][:64])
                process, failure = fresh if what == "describe" else lives[run]
                if failure is not None:
                    answer = {"failed": failure}
                elif what == "describe":
                    answer = described(process, details)
                else:
                    answer = handled(process, event)
                if monotonic() < due:
                    held.append(wire.dump(answer))
                else:  # a slow handler must not use up the deadline of the others in its batch
                    channel.sendall(b"".join(held) + wire.dump({**answer, "cpu": cpu()}))
                    held, due = [], monotonic() + HOLD_S
            if held:
                channel.sendall(b"".join(held))


def loaded(cells: dict[str, str], codes: list | None) -> Loaded:
    """Return the executed cells, or why they could not be."""
    try:
        return NodeProcess(compiled(cells) if codes is None else codes), None
    except Exception as error:
        return None, why_not_loaded(error)


def described(process: NodeProcess, names: list[str]) -> dict[str, Any]:
    """Describe classes; of one that is not there, say what failed when the cells were executed."""
    error = first_error(process.namespace)
    if isinstance(error, BaseException) and any(name not in process.namespace for name in names):
        return {"failed": why_not_loaded(error)}
    return {"classes": process.describe(names)}


def handled(process: NodeProcess, event: wire.Event) -> dict[str, Any]:
    """Handle an event; an error outside every handler, as in a constructor, ends the run."""
    try:
        return process.handle(event)
    except Exception as error:
        return {"failed": why_not_loaded(error)}


def hide_the_course() -> None:
    """Leave nothing of the course to import but what graded cells are given."""
    for name in list(sys.modules):
        if name.split(".")[0] == "dsviz":
            del sys.modules[name]
    given = types.ModuleType("dsviz")
    given.__dict__.update(GIVEN)
    # What else a notebook imports from here, as `check`, does nothing: it judges, draws and plays.
    given.__dict__["__getattr__"] = not_here
    sys.modules["dsviz"] = given
    sys.path.pop(0)


def not_here(name: str) -> Any:
    """Stand for a name of the course that only a notebook has."""
    if name.startswith("__"):
        raise AttributeError(name)
    return lambda *given, **named: None


def become(user: int) -> None:
    """Become a user that nobody else is: the limit on processes counts by user, not for root."""
    os.setgroups([])
    os.setresgid(user, user, user)
    os.setresuid(user, user, user)


def can_drop() -> bool:
    """Whether another user than root could run here: Python's own files must be readable."""
    pid = os.fork()
    if not pid:
        try:
            become(FIRST_USER)
            import colorsys  # noqa: F401 (a module that nothing has loaded yet)

            os._exit(0)
        finally:
            os._exit(1)
    return os.waitpid(pid, 0)[1] == 0


def can_filter() -> bool:
    """Whether a node's process can be kept from reaching others, shown by trying."""
    pid = os.fork()
    if not pid:
        try:
            hide_memory()
            refuse_calls()
            refuse_calls(os.getpid())
            try:
                socket.socket()
            except PermissionError:
                os._exit(0)
        finally:
            os._exit(1)
    return os.waitpid(pid, 0)[1] == 0


def limit(_cpu_s: int = CPU_S) -> None:
    """Give up what a node does not need."""
    os.setsid()
    for what, most in (
        (resource.RLIMIT_AS, MEMORY),
        (resource.RLIMIT_CPU, _cpu_s),
        (resource.RLIMIT_FSIZE, 0),
        (resource.RLIMIT_NOFILE, FILES),
        (resource.RLIMIT_CORE, 0),
        (resource.RLIMIT_NPROC, 0),
    ):
        try:
            hard = resource.getrlimit(what)[1]
            most = most if hard == resource.RLIM_INFINITY else min(most, hard)
            resource.setrlimit(what, (most, most))
        except (ValueError, OSError):
            pass  # not every system has every limit; the judge's deadlines hold everywhere


class Nursery:
    """The first process: forks a node's process for each channel that the judge hands over."""

    def __init__(self, control: socket.socket) -> None:
        self.control = control
        self.pids: dict[int, int] = {}
        self.drops = False  # whether each node's process becomes a user of its own
        self.filters = False  # whether each is kept from reaching others
        self.gone = (0, 0)  # what the processes that have ended used; see `used`

    def run(self) -> None:
        """Serve one set of cells after another, each in a fork that leaves nothing behind here."""
        hide_the_course()
        self.drops = os.geteuid() == 0 and can_drop()
        self.filters = can_filter()
        if self.filters:
            hide_memory()
            refuse_calls()
        gc.collect()
        gc.freeze()  # so that no fork copies memory only because a collector looked at it
        while pid := os.fork():
            if os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) != AGAIN:
                os._exit(0)
        status = 0
        try:
            status = self._serve(wire.load(self._line())["cells"])
        finally:
            os._exit(status)

    def _serve(self, cells: dict[str, str]) -> int:
        """Carry out the judge's orders. Return `AGAIN` if it has other cells to run."""
        try:
            codes = compiled(cells)
        except Exception:
            codes = None  # each node's process will find out and say so
        gc.freeze()
        as_root = os.geteuid() == 0 and not self.drops
        self.control.sendall(b"ok %d%d" % (as_root, self.filters))
        while True:
            order, handed, _, _ = socket.recv_fds(self.control, 8, 1)
            if len(order) < 8 or order.startswith(b"A"):
                break
            verb, number = order[:1], int(order[1:])
            self._reap()
            if verb == b"T":
                self.control.sendall(b"%015d %015d\n" % self._used(number))
            elif verb in (b"F", b"S"):
                cpu_s = _SEARCH_CPU_S if verb == b"S" else CPU_S
                self._fork(number, socket.socket(fileno=handed[0]), cells, codes, cpu_s)
            elif number in self.pids:
                kill(self.pids[number])
        for pid in self.pids.values():
            kill(pid)
        if not order.startswith(b"A"):
            return 0
        for pid in self.pids.values():
            os.waitpid(pid, 0)
        return AGAIN

    def _line(self) -> bytes:
        line = b""
        while not line.endswith(b"\n"):
            chunk = self.control.recv(65_536)
            if not chunk:
                os._exit(0)
            line += chunk
        return line

    def _fork(
        self, number: int, channel: socket.socket, cells: dict, codes: list | None, cpu_s: int
    ) -> None:
        pid = os.fork()
        if pid:
            channel.close()
            self.pids[number] = pid
            return
        try:
            self.control.close()
            if self.drops:
                become(FIRST_USER + number)
            limit(cpu_s)
            if self.filters:
                hide_memory()  # again: becoming another user has opened it
                refuse_calls(os.getpid())
            serve(channel, cells, codes)
        finally:
            os._exit(0)

    def _reap(self) -> None:
        for number, pid in list(self.pids.items()):
            ended = os.WEXITED | os.WNOHANG | os.WNOWAIT
            if os.waitid(os.P_PID, pid, ended) is not None:
                ran, waited = used(pid)
                usage = os.wait4(pid, 0)[2]
                ran = max(ran, int((usage.ru_utime + usage.ru_stime) * 1e6))
                self.gone = (self.gone[0] + ran, self.gone[1] + waited)
                del self.pids[number]

    def _used(self, number: int) -> tuple[int, int]:
        """Return what one process has used, or with number 0 all of them, see `used`."""
        if number:
            return used(self.pids[number]) if number in self.pids else (0, 0)
        all_of_them = [self.gone, *map(used, self.pids.values())]
        return sum(ran for ran, _ in all_of_them), sum(waited for _, waited in all_of_them)


def used(pid: int) -> tuple[int, int]:
    """Return how many microseconds a process ran, and how many it waited for a processor.

    Both 0 where the system does not tell, as on macOS.
    """
    try:
        with open(f"/proc/{pid}/schedstat", "rb") as file:
            ran, waited = (int(word) // 1000 for word in file.read().split()[:2])
        with open(f"/proc/{pid}/stat", "rb") as file:
            words = file.read().rpartition(b")")[2].split()
    except (OSError, ValueError):
        return 0, 0
    ticks = int(words[11]) + int(words[12])  # of all its threads, but coarse
    return max(ran, ticks * 1_000_000 // os.sysconf("SC_CLK_TCK")), waited


def kill(pid: int) -> None:
    """End a node's process and what it may have started in its session."""
    for end in (os.killpg, os.kill):
        with contextlib.suppress(OSError):  # it is gone, or has not yet a session of its own
            end(pid, signal.SIGKILL)


if __name__ == "__main__":
    Nursery(socket.socket(fileno=int(sys.argv[1]))).run()
