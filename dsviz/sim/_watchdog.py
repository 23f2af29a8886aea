"""Interrupts a handler that does not return, such as one that waits in a loop for a reply.

A background thread samples the stacks of the threads that are simulating, so events cost nothing
extra. It counts samples instead of reading a clock, because a suspended laptop must not look like
an endless loop. A browser has no threads, so there the watched code takes the samples itself.
"""

from __future__ import annotations

import linecache
import os
import sys
import threading
from types import FrameType, TracebackType

from dsviz.errors import DsvizError
from dsviz.sim._tracebacks import _innermost_own

VARIABLE = "DSVIZ_HANDLER_SECONDS"
DEFAULT_SECONDS = 5.0
INTERVAL_S = 0.25
_SIMULATOR = os.path.dirname(__file__)
_DEBUGGERS = ("bdb", "pdb", "pydevd", "_pydevd_bundle", "debugpy")


class StuckHandlerError(DsvizError):
    """A handler did not return in time. The run has no result."""

    place = ""  # as in "in on_read, line 3: while True:"


class _Interrupt(BaseException):
    """Not an Exception, because the kernel would take that for a crash of the node."""


class Watchdog:
    """A context in which a handler that does not return raises `StuckHandlerError`.

    A handler is whatever the simulator calls, or the module in the file `dispatcher`.
    """

    grace = 0.0  # seconds beyond the limit

    def __init__(self, dispatcher: str = "") -> None:
        self._dispatcher = dispatcher
        self._handler: FrameType | None = None  # keeping it prevents the reuse of its identity
        self._samples = 0
        self._seen: dict[FrameType, int] = {}  # in how many samples each running call has been
        self._report = self._place = ""

    def __enter__(self) -> None:
        self._limit = _limit()
        self._thread = threading.get_ident()
        self._frame: FrameType | None = sys._getframe(1)
        if self._limit:
            _sampler.add(self)

    def __exit__(
        self, kind: type | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        _sampler.watched.discard(self)
        self._frame = self._handler = None
        self._seen = {}
        if kind is _Interrupt:
            stuck = StuckHandlerError(self._report)
            stuck.place = self._place
            raise stuck from None

    def sample(self) -> None:
        """Look at the watched thread, and interrupt it if it has been in one handler too long."""
        frames = self._handler_frames()
        handler = frames[0] if frames else None
        self._samples = self._samples + 1 if handler is self._handler else 0
        self._handler = handler
        seen = self._seen = {frame: self._seen.get(frame, 0) + 1 for frame in frames}
        overdue = self._samples * INTERVAL_S - self._limit - self.grace
        if not frames or overdue < 0:
            return
        # A helper that a loop keeps calling does return, so each of its calls is seen only briefly.
        stuck = [frame for frame in frames if 2 * seen[frame] > self._samples + 1]
        inner = _innermost_own(stuck or frames)
        self._place = "in {}, line {}: {}".format(inner.f_code.co_name, *_enclosing_loop(inner))
        self._report = _report(inner, self._place, self._limit)
        if 4 * INTERVAL_S <= overdue < 5 * INTERVAL_S:  # a blocking call ignores the interrupt
            print(f"{self._report}. Interrupt Python to stop it.", file=sys.stderr, flush=True)
        _interrupt(self._thread)

    def _handler_frames(self) -> list[FrameType]:
        """Return the frame of the running handler, followed by those of what it has called."""
        frame, stack = sys._current_frames().get(self._thread), []
        while frame is not None and frame is not self._frame:
            if str(frame.f_globals.get("__name__")).partition(".")[0] in _DEBUGGERS:
                return []  # stopped at a breakpoint
            stack.append(frame)
            frame = frame.f_back
        stack.reverse()
        for depth, callee in enumerate(stack if frame else ()):
            if not self._is_ours(callee):
                return stack[depth:]
        return []

    def _is_ours(self, frame: FrameType) -> bool:
        file = frame.f_code.co_filename
        return file == self._dispatcher or os.path.dirname(file) == _SIMULATOR


def _limit() -> float:
    text = os.environ.get(VARIABLE)
    if not text:
        return DEFAULT_SECONDS
    if not text.replace(".", "", 1).isdecimal():
        raise DsvizError(f"{VARIABLE}={text!r} must be a number of seconds, or 0 for no limit")
    return float(text)


def _report(inner: FrameType, place: str, limit: float) -> str:
    return (
        f"{inner.f_code.co_qualname} has not returned after {limit:g} seconds ({place}). "
        "A handler has to return before anything else can happen, so it cannot wait for a message "
        "or for time to pass. Save what is pending in self, and continue in the handler of the "
        "reply or of a timer. If it only needs "
        f"more time to compute, set the environment variable {VARIABLE}"
    )


def _enclosing_loop(frame: FrameType) -> tuple[int, str]:
    """Return the outermost while statement around a frame's line, or else that line."""
    code = frame.f_code
    current = frame.f_lineno or code.co_firstlineno
    found, indent = current, sys.maxsize
    for number in range(current, code.co_firstlineno, -1):
        line = linecache.getline(code.co_filename, number)
        text = line.lstrip()
        if text and len(line) - len(text) < indent:
            indent = len(line) - len(text)
            found = number if text.startswith("while ") else found
    return found, linecache.getline(code.co_filename, found).strip()


def sample_this_thread() -> None:
    """Take a sample from inside the watched code, on a platform that has no other thread."""
    for watchdog in list(_sampler.watched):
        watchdog.sample()


def _interrupt(thread: int) -> None:
    if thread == threading.get_ident():
        raise _Interrupt
    import ctypes  # slow to import, and rarely needed

    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(_Interrupt))


class _Sampler:
    """The one thread that serves all watchdogs. It ends when there is nothing to watch."""

    def __init__(self) -> None:
        self.watched: set[Watchdog] = set()
        self._lock = threading.Lock()
        self._stop = threading.Event()
        self._thread: threading.Thread | None = None

    def add(self, watchdog: Watchdog) -> None:
        with self._lock:
            self.watched.add(watchdog)
            if self._thread is None:
                thread = threading.Thread(target=self._run, name="dsviz-watchdog", daemon=True)
                try:
                    thread.start()
                except RuntimeError:  # this platform has no threads
                    return
                self._thread = thread

    def _run(self) -> None:
        while True:
            stopped = self._stop.wait(INTERVAL_S)
            with self._lock:
                if stopped or not self.watched:
                    self._thread = None
                    return
            for watchdog in list(self.watched):
                watchdog.sample()

    def stop(self) -> None:
        """End the thread until the next run starts it again."""
        if thread := self._thread:
            self._stop.set()
            thread.join()
            self._stop.clear()


_sampler = _Sampler()
if hasattr(os, "register_at_fork"):  # forking a process that has threads is not safe
    os.register_at_fork(before=_sampler.stop)
