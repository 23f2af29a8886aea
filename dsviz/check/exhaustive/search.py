"""Breadth-first search over the states of a small cluster."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing
from typing import Any, NamedTuple

from dsviz.check._unseen import no_role
from dsviz.check.exhaustive.steps import Limits, Step, Steps
from dsviz.check.exhaustive.world import Action, World
from dsviz.errors import DsvizError
from dsviz.sim.garbage import garbage_later
from dsviz.sim.node import Node
from dsviz.trace import Trace

__all__ = ["Limits", "Search", "Step", "Stopped", "View"]


class View:
    """The nodes of a cluster in one state: ``view["r1"]`` is the node, or None while it is down.

    ``view.trace`` holds what the clients saw, ``view.history`` the same as operations.
    """

    _unseen = ""  # says that the invariant has asked for a role that does not exist

    def __init__(self, search: Search, state: int) -> None:
        self._search, self._state = search, state

    def __getitem__(self, name: str) -> Node | None:
        search = self._search
        if name not in search.index:
            raise DsvizError(f"there is no node {name!r}; the nodes are {', '.join(search.index)}")
        return search.node(search.index[name], self._state)

    def __iter__(self) -> Iterator[str]:
        return iter(self._search.index)

    def of_role(self, role: str) -> dict[str, Node]:
        """Return the nodes of a role that are up, by name."""
        roles = self._search.world.roles
        found = {name: self[name] for name in self if roles[name] == role}
        if not found:
            self._unseen = no_role(roles, role)
        return {name: node for name, node in found.items() if node is not None}

    @property
    def trace(self) -> Trace:
        """A trace with nothing but the events of the clients."""
        return self._search.pasts.for_checks(self._search.past_of(self._state))

    @property
    def history(self) -> Any:
        """What the clients saw."""
        return self.trace.history()


class Stopped(NamedTuple):
    """Where a search stopped, and why (None: there is nothing left to search)."""

    state: int | None
    why: Any
    complete: bool


class Search(Steps):
    """A search through the states of one cluster.

    `seen` maps each state to the one it came from, in one dictionary for each value of the first
    node's field. `raised_at` is the state and action in which a node's code raised, if one did.
    """

    def __init__(self, world: World, limits: Limits) -> None:
        super().__init__(world, limits)
        self._views: dict[tuple[int, int], Node | None] = {}
        self.transitions = self.depth = 0
        self.seen: dict[int, dict[int, int]] = {}
        self.raised_at: tuple[int, Action] | None = None

    def node(self, node: int, state: int) -> Node | None:
        """The node as it is in a state, to be looked at only."""
        local = self.local_of(node, state)
        if (node, local) not in self._views:
            self._views[node, local] = self.world.node(node, local)
        return self._views[node, local]

    def run(
        self,
        start: int,
        judge: Callable[[int], Any],
        max_states: int,
        layer: Callable[[int], None] = lambda states: None,
        looks_at: int | None = None,
    ) -> Stopped:
        """Search from a state until `judge` says something of a state other than None.

        `judge` is asked once for each combination of what it `looks_at`: fields of a state, by
        default all that nodes and clients know. `layer` is told the number of states after each
        depth. Collecting garbage is off meanwhile: there is none.
        """
        looks_at = self.lower if looks_at is None else looks_at
        with garbage_later():
            return self._run(start, judge, max_states, layer, looks_at)

    def _run(
        self, start: int, judge: Callable, max_states: int, layer: Callable, looks_at: int
    ) -> Stopped:
        self.seen = defaultdict(dict, {start & self.field_of_first: {start: -1}})
        self.raised_at = None
        why = judge(start)
        if why is not None:
            return Stopped(start, why, False)
        judged = {start & looks_at}
        if_told = looks_at == self.past_field  # else what nodes know matters too
        with closing(self._walk(start, max_states, layer, if_told)) as states:
            for state, step in states:
                if step.error:
                    return Stopped(state, (self.world.names[step.action.node], step.error), False)
                part = state & looks_at
                if part not in judged:
                    judged.add(part)
                    why = judge(state)
                    if why is not None:
                        return Stopped(state, why, False)
        return Stopped(None, None, self.states <= max_states)

    def _walk(
        self, start: int, max_states: int, layer: Callable, if_told: bool
    ) -> Iterator[tuple[int, Step]]:
        """Go through all states, breadth first, and yield the new ones with the step to each.

        `if_told`: only those where the step told something. States are kept apart by what the first
        node knows: most steps leave that alone, so what is looked up next is near in memory.
        """
        place, seen = self.field_of_first, self.seen
        groups = [(group, known, not group) for group, known in enumerate(self.known)]
        select, after = self.select, self.after
        frontier, found, transitions, self.depth = [start], 1, 0, 0
        try:
            while frontier:
                following: list[int] = []
                for state in frontier:
                    near = seen[state & place]
                    for group, known, moves in groups:
                        steps = known[state & select[group]]  # `select` may have grown
                        if not steps:
                            continue
                        transitions += len(steps)
                        for change, unless, told, step in steps:
                            new = after(state, step) if state & unless else state ^ change
                            there = seen[new & place] if moves else near
                            if told < 0:  # an error counts even if `new` was seen before
                                self.raised_at = state, step.action
                                there.setdefault(new, state)
                                yield new, step
                                return
                            if new in there:
                                continue
                            there[new] = state
                            following.append(new)
                            if told or not if_told:
                                yield new, step
                    if found + len(following) > max_states:
                        return
                frontier = following
                found += len(frontier)
                self.depth += bool(frontier)
                layer(found)
        finally:
            self.transitions += transitions

    @property
    def states(self) -> int:
        """How many states the last search has found."""
        return sum(map(len, self.seen.values()))

    def path(self, state: int) -> list[Action]:
        """Return the actions that led to a state of the last search."""
        actions: list[Action] = []
        while (before := self.seen[state & self.field_of_first][state]) != -1:
            actions.append(next(s.action for s, new in self.following(before) if new == state))
            state = before
        return actions[::-1]

    def following(self, state: int) -> Iterator[tuple[Step, int]]:
        """Yield each step that may be next, with the state it leads to."""
        for known, select in zip(self.known, self.select, strict=True):
            for *_, step in known[state & select]:
                yield step, self.after(state, step)
