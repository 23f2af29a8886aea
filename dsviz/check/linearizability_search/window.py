"""Why a history is not linearizable: the few operations that nothing can explain.

**What refutes.** Take some operations of one object that returned (the *certain* ones), and the
span from the first invocation to the last return among them. They refute the history when, in
this span, no order explains their results

- whatever the state was at the beginning of the span (or from the initial state, if the span is
  taken to begin with the history), and
- whatever other operation of the object that overlaps the span took effect in it, or did not.

**Why that is sound.** If the whole history had a legal order, then the operations that take
effect in the span would stand in it one after the other, from some state on. Reads among them
that are not certain can be left out, for they change nothing; the others are allowed for. Leaving
a write out altogether would not be sound: its value may be what a read returned.

**What minimal means.** No operation of a window can be spared: without any one of them, the
others do not refute (in the same sense: from any state, or from the initial one). For the return
at which a window ends,

1. a window of this one operation, from the beginning of the history, is preferred;
2. then one of two operations, of which the other was among the 32 invoked last;
3. else the operations are taken from the latest position such that everything between it and the
   return refutes from any state (if none does, from the beginning of the history), and those that
   can be spared are left out one after the other. In a long history, where an operation of unknown
   outcome makes the state that the last one needs, those that need it too are tried first, with
   the 32 invoked last.

For a whole history, the returns behind the first refutation are tried as well: those where one
operation needs a state that no operation makes, and those of the next 1,000 where few operations
lie between the latest position of step 3 and the return. The window with the fewest operations
wins, the earliest of equals. So it need not be the smallest of all sets of operations that refute,
but none is found in a simpler place. When the search runs out of steps, the smallest window found
so far is returned; what is returned always refutes.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, islice
from operator import attrgetter

from dsviz.check.linearizability_search.frontier import NEVER, Search
from dsviz.check.linearizability_search.parts import helpful, in_order
from dsviz.check.linearizability_search.task import Task
from dsviz.check.model import ANYWHERE, Model, State
from dsviz.check.random_search.shrink import shrink
from dsviz.trace._history import Operation

_NEAR = 32  # how many operations back a partner for a pair is looked for
_EARLY = 16  # so near the beginning of the history, a window from there on is tried as well
_FIRST = 4  # how many operations, counted from the end, are tried first
_WIDE = 64  # the longest window that is looked for behind the first refutation
_LATER = 1_000  # from how many starts such a window is looked for
_LONG = 1_000  # more operations than these are too many to leave out one after the other
_BEST = 8  # how many short windows are made minimal
_STEPS_A_TRY = 50_000
_ROOM = 20_000
_TRIES = 600


@dataclass(frozen=True)
class Window:
    """Operations that refute a history.

    `operations` are the certain ones, in order of invocation; `possible` others that overlap the
    span and could help, but do not. `from_start` says that the span begins with the history.
    """

    operations: tuple[Operation, ...]
    possible: tuple[Operation, ...]
    from_start: bool

    @property
    def end(self) -> int:
        """The position of the return that completes the refutation."""
        return max(op.returned for op in self.operations)


class Refuter:
    """Looks for windows in what happened to one object, with `steps` steps of search in all.

    `tasks` are those of the object, in order of invocation.
    """

    def __init__(self, tasks: Sequence[Task], model: Model, steps: int = 1_000_000) -> None:
        self._model, self._left = model, steps
        self._certain = [task for task in tasks if task.required]
        self._changing = [task for task in tasks if not task.kind.keeps]
        ends = [-NEVER if task.returned is None else task.returned for task in self._changing]
        self._latest = list(accumulate(ends, max))  # the last return up to each of them
        self._lasting = [number for number, end in enumerate(ends) if end == -NEVER]
        #: Operations that can be explained: from some state, from the beginning of the history.
        self._explicable: tuple[list[frozenset[Task]], ...] = ([], [])

    def ending(self, end: int) -> Window:
        """Return the window for the return at `end`, where the history is known to be refuted."""
        inside = [task for task in self._certain if task.returned <= end]
        last = next(task for task in reversed(inside) if task.returned == end)
        at_first, explained = self._explained(last)
        if not at_first and explained == -NEVER and self._refutes((last,), from_start=True):
            return self._window((last,), from_start=True)
        near = [t for t in inside[-_NEAR:] if t is not last and t.invoked > explained]
        # The likeliest first: what ended before the last one began, and late.
        near.sort(key=lambda task: (task.returned < last.invoked, task.returned), reverse=True)
        size = 1
        while near:
            partner = self._partner(near[:size], last)
            if partner:
                return self._window((partner, last))
            near, size = near[size:], 2 * size
        if explained == NEVER and len(inside) > _LONG:
            # An earlier reader may have used up the operation of unknown outcome, however long ago.
            same = [task for task in inside[:-_NEAR] if task.kind.pin == last.kind.pin]
            few = (*same[-_NEAR:], *inside[-_NEAR:])
            if self._refutes(few, from_start=True):
                return self._window(self._needed(few, last, from_start=True), from_start=True)
        count = self._latest_start(inside)
        # From the beginning of the history on, everything together is known to refute.
        tail = tuple(inside[-count:])
        needed = self._needed(tail, last, from_start=not count)
        if count and len(inside) - count <= _EARLY:
            # What refutes from any state refutes from the initial one, perhaps with fewer.
            fewer = self._needed(needed, last, from_start=True)
            if len(fewer) < len(needed):
                return self._window(fewer, from_start=True)
        return self._window(needed, from_start=not count)

    def _partner(self, near: Sequence[Task], last: Task) -> Task | None:
        """Return the first of `near` that refutes the history together with `last` alone.

        Many are ruled out at once: what explains all of them explains each.
        """
        found = self._outcome((*near, last))
        if len(near) == 1:
            return near[0] if found == "violated" else None
        if found == "ok":
            return None
        half = len(near) // 2
        return self._partner(near[:half], last) or self._partner(near[half:], last)

    def _needed(self, tasks: tuple[Task, ...], last: Task, from_start: bool) -> tuple[Task, ...]:
        """Return some of `tasks`, with `last`, that refute and of which none can be spared."""

        def enough(few: Sequence[Task]) -> bool:
            return last in few and self._refutes(few, from_start)

        return shrink(tasks, enough, _TRIES)

    def shortest(self, end: int) -> Window:
        """Return the smallest window anywhere; `end` is the first return at which it is refuted."""
        best = self.ending(end)
        if len(best.operations) == 1:
            return best
        alone = next(self._alone(), None)
        if alone is not None or len(best.operations) == 2:
            return alone or best
        ends = sorted(self._later_ends(end, best))[:_BEST]
        for _, later in sorted(ends, key=lambda pair: pair[1]):
            other = self.ending(later)
            if len(other.operations) < len(best.operations):
                best = other
        return best

    def _refutes(self, certain: Sequence[Task], from_start: bool = False) -> bool:
        """Tell whether these operations refute the history; False also when steps run out."""
        return self._outcome(certain, from_start) == "violated"

    def _outcome(self, certain: Sequence[Task], from_start: bool = False) -> str:
        """Search for what explains these operations, unless it is known that something does."""
        if self._left <= 0:
            return "undecided"
        chosen, explained = frozenset(certain), self._explicable[from_start]
        if any(chosen <= others for others in explained):
            return "ok"
        search = self._search(certain, from_start)
        if search is None or search.outcome is None:
            return "undecided"
        if search.outcome == "ok":
            explained.append(chosen)
        return search.outcome

    def _search(
        self, certain: Sequence[Task], from_start: bool = False, look_ahead: bool = True
    ) -> Search | None:
        """Return a search, done, for what explains these operations; None: from too many states."""
        end = max(task.returned for task in certain)
        others = self._possible(certain, from_start)
        starts = [self._model.init]
        if not from_start:
            starts = self._model.starts([task.op for task in (*certain, *others)])
            if starts is None:
                return None
        tasks = in_order([*certain, *(task.optional(end) for task in others)])
        search = Search(self._model, tasks, starts, look_ahead)
        search.advance(min(_STEPS_A_TRY, self._left), _ROOM)
        self._left -= search.steps + len(tasks)
        return search

    def _possible(self, certain: Sequence[Task], from_start: bool) -> Sequence[Task]:
        """Return the others that overlap the span of these operations and could help them."""
        begin = -NEVER if from_start else min(task.invoked for task in certain)
        end = max(task.returned for task in certain)
        first = bisect_left(self._latest, begin)  # before it, only what never returns overlaps
        stop = bisect_right(self._changing, end, key=attrgetter("invoked"))
        lasting = self._lasting[: bisect_left(self._lasting, min(first, stop))]
        changing = [self._changing[number] for number in lasting] + self._changing[first:stop]
        self._left -= len(changing) // 8  # looking at them all costs time as well
        chosen = set(certain)
        overlapping = [
            task
            for task in changing
            if (task.returned is None or task.returned >= begin) and task not in chosen
        ]
        return helpful(overlapping, certain, self._model)

    def _explained(self, last: Task) -> tuple[bool, float]:
        """Tell what explains `last`: (the initial state, anything in a span from that position).

        A span that reaches back to an operation that makes the state which `last` needs cannot
        refute it alone, nor with one partner: that operation may take effect between the two.
        """
        pin = last.kind.pin
        until = -NEVER
        for task in self._changing if pin is not ANYWHERE else ():
            if task.invoked > last.returned:
                break
            if task.kind.overwrites and task.kind.made == pin:
                until = max(until, NEVER if task.returned is None else task.returned)
        return pin == self._model.init, until

    def _latest_start(self, inside: Sequence[Task]) -> int:
        """Return how many of the last operations, at least, refute from any state; 0: not even all.

        Starting earlier refutes what starting later does: so double the number, then bisect.
        """
        low, high = 0, min(_FIRST, len(inside))
        while not self._refutes(inside[-high:]):
            if high >= len(inside):
                return 0
            low, high = high, min(2 * high, len(inside))
        while high - low > 1:
            middle = (low + high) // 2
            if self._refutes(inside[-middle:]):
                high = middle
            else:
                low = middle
        return high

    def _alone(self) -> Iterator[Window]:
        """Yield windows of one operation that needs a state which no operation makes."""
        if any(task.kind.grows for task in self._changing):
            return
        made: set[State] = {self._model.init}
        made.update(task.kind.made for task in self._changing)
        for task in sorted(self._certain, key=lambda task: task.returned):
            pin = task.kind.pin
            if pin is not ANYWHERE and pin not in made and self._refutes((task,), from_start=True):
                yield self._window((task,), from_start=True)

    def _later_ends(self, end: int, best: Window) -> Iterator[tuple[int, int]]:
        """Yield (operations inside, end) of windows that end after `end` and are not much wider
        than the best one.

        From each start, the search runs on from any state until nothing is left.
        """
        certain = self._certain
        begin = -NEVER if best.from_start else best.operations[0].invoked
        inside = sum(task.invoked >= begin and task.returned <= best.end for task in certain)
        width = min(_WIDE, 2 * inside)
        spans = (certain[index : index + width] for index in range(len(certain)))
        for ahead in islice((span for span in spans if span[-1].returned > end), _LATER):
            search = self._search(ahead, look_ahead=False) if self._left > 0 else None
            if search is None:
                return
            if search.outcome == "violated" and search.position > end:
                yield sum(task.returned <= search.position for task in ahead), search.position

    def _window(self, certain: Sequence[Task], from_start: bool = False) -> Window:
        possible = self._possible(certain, from_start)
        operations = tuple(task.op for task in in_order(certain))
        return Window(operations, tuple(task.op for task in possible), from_start)
