"""Many runs of a submission at the same time: while one waits for an answer, the others ask.

A run is a conversation between the judge and the processes of its nodes, one short message and one
short answer for each event. One run at a time, processor and caches change hands with every
message; with runs side by side a process gets the next event of several runs and answers them all.
Runs share nothing, so each of them goes as it would alone.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from time import perf_counter
from typing import Any, TypeVar

from dsviz.grading.sandbox import wire
from dsviz.grading.sandbox.nursery import Channel

try:
    from greenlet import getcurrent, greenlet
except ImportError:  # it makes grading faster, and is needed for nothing else
    greenlet = None

T = TypeVar("T")

Answer = bytes  # the raw line, which `dsviz.grading.sandbox.answer` validates

RAMP = 2  # how many more runs may be under way after each result
WAKE = 16  # turns after which a run that skips its turn is resumed


def available() -> bool:
    """Whether runs can be made side by side here."""
    return greenlet is not None


class Lockstep:
    """Makes runs side by side. `asked_s` is how many seconds it waited for answers so far."""

    def __init__(self) -> None:
        self.asked_s = 0.0
        self._hub: Any = None
        self._trusted = 1  # so many runs are begun before the first of them has been judged
        self._queues: dict[Channel, list[tuple[Any, wire.Event]]] = {}
        self._skipping: list[Any] = []
        self._results: dict[Any, Any] = {}

    @property
    def current(self) -> Any:
        """Which of the runs side by side the caller is in, or None."""
        return None if self._hub is None else getcurrent()

    def ask(self, channel: Channel, event: wire.Event) -> Answer:
        """Return the answer to an event, after other runs have had their turn."""
        return self._hub.switch((channel, event))

    def run(self, runs: Iterable[Callable[[], T]], most: int) -> Iterator[T]:
        """Yield what each of the runs returns, in order, with up to `most` of them under way.

        First there is one, and with each result that the caller goes on after there may be more:
        most submissions that fail do so soon. Whatever one of them raises ends all of them,
        as does `Stopped` when a process does not answer: which run it was can be found out by
        making them again one by one. What `runs` itself raises comes after the runs before it.
        """
        left, end = iter(runs), None
        begun: deque[Any] = deque()  # greenlets whose results nobody has had yet
        results = self._results = {}
        self._queues, self._skipping = {}, []
        try:
            while True:
                self._hub = getcurrent()
                while end is None and len(begun) < min(self._trusted, most + len(results)):
                    try:
                        let = greenlet(next(left))
                    except Exception as error:
                        end = error
                        break
                    let.lockstep_hub = self._hub  # for `dsviz.grading._checking.scheduling`
                    begun.append(let)
                    self._note(let, let.switch())
                if not begun:
                    break
                if begun[0].dead:
                    self._hub = None
                    yield results.pop(begun.popleft())
                    self._trusted = min(self._trusted + RAMP, 2 * most)
                    continue
                self._take_turns()
        finally:
            self._hub = None
            for let in begun:
                if not let.dead:
                    let.throw()  # GreenletExit, which no handler of a node's errors catches
            if begun:
                self._trusted = 1
        if not isinstance(end, StopIteration):
            raise end

    def _note(self, let: Any, said: Any) -> None:
        """Keep a run's result or its question. One that said None is skipping its turn."""
        if let.dead:
            self._results[let] = said
        elif said is None:
            self._skipping.append(let)
        else:
            self._queues.setdefault(said[0], []).append((let, said[1]))

    def _take_turns(self) -> None:
        """Serve the process with the most questions, which lets the other queues grow."""
        queues, finished, served = self._queues, len(self._results), 0
        while queues and served < WAKE and len(self._results) == finished:
            channel = max(queues, key=lambda one: len(queues[one]))
            waiting = queues.pop(channel)
            began = perf_counter()
            channel.send(wire.batch([event for _, event in waiting]))
            lines = channel.lines(len(waiting))
            self.asked_s += perf_counter() - began
            for (let, _), line in zip(waiting, lines, strict=True):
                self._note(let, let.switch(line))
            served += 1
        skipping, self._skipping = self._skipping, []
        for let in skipping:
            self._note(let, let.switch(served > 0))
