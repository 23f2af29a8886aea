"""From operations to the tasks of a search: of whole objects, and of windows of one."""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterable, Sequence
from operator import attrgetter

from dsviz.check.linearizability_search.task import Kind, Task
from dsviz.check.model import ANYWHERE, Model, State, ready
from dsviz.trace._history import Operation


def objects(history: Iterable[Operation], model: Model) -> dict[object, list[Task]]:
    """Split a history into what happened to each object, in order of first use.

    The tasks of an object are in order of invocation. Operations that tell nothing are left out,
    values are made hashable. Raises DsvizError for an operation that `model` does not know.
    """
    groups: dict[object, list[Task]] = defaultdict(list)
    kinds: dict[tuple, Kind] = {}
    by_key = model.by_key
    for op in history:
        returned = op.returned
        said = (op.f, op.key, op.value, op.result, op.status, returned is None)
        try:
            kind = kinds.get(said)
        except TypeError:  # a list in it, say
            kind = None
        if kind is None or (returned is not None and returned < op.invoked):
            usable = ready(op, model)
            if usable is None:
                continue
            if usable is not op:
                op = usable
                said = (op.f, op.key, op.value, op.result, op.status, returned is None)
            kind = kinds.get(said) or kinds.setdefault(said, Kind(op, model))
        groups[op.key if by_key else None].append(Task(op, kind, returned, returned is not None))
    for tasks in groups.values():
        tasks.sort(key=attrgetter("invoked"))
    return groups


def whole(tasks: Sequence[Task], model: Model) -> Sequence[Task]:
    """Return the tasks for judging everything that happened to one object."""
    optional = [task for task in tasks if not task.required]
    helping = helpful(optional, (task for task in tasks if task.required), model)
    if len(helping) == len(optional):
        return tasks
    kept = set(helping)
    return [task for task in tasks if task.required or task in kept]


def prefix(tasks: Sequence[Task], model: Model, end: int) -> list[Task]:
    """Return the tasks for judging what happened up to position `end`, and nothing later."""
    required: list[Task] = []
    running: list[Task] = []
    for task in began(tasks, end):
        if task.returned is not None and task.returned <= end:
            required.append(task)
        elif not task.kind.keeps:
            running.append(task)
    helping = [task.optional(end) for task in helpful(running, required, model)]
    return in_order([*required, *helping])


def began(tasks: Sequence[Task], end: int) -> Sequence[Task]:
    """Return those of `tasks`, which are in order, that were invoked up to position `end`."""
    return tasks[: bisect_right(tasks, end, key=attrgetter("invoked"))]


def in_order(tasks: Iterable[Task]) -> list[Task]:
    """Return tasks in order of invocation."""
    return sorted(tasks, key=attrgetter("invoked"))


def helpful(optional: Sequence[Task], required: Iterable[Task], model: Model) -> Sequence[Task]:
    """Return the optional operations that can help to explain the required ones.

    One that overwrites the state helps only if an operation needs the state it makes (or one that
    grows from it). Why the others may be left out: take an order that explains everything, and
    take all the others out of it. An operation that needs one state still finds it: the last
    operation before it that changed the state made just this state, or began what grew into it,
    so it is helpful or required and stays, with everything after it.
    """
    if not optional:
        return optional
    needed: set[State] = set()
    grows = False
    for task in required:
        kind = task.kind
        grows |= kind.grows
        if kind.pin is not ANYWHERE:
            needed.add(kind.pin)
        elif not (kind.overwrites or kind.grows):
            return optional  # it depends on the state in a way that no promise describes
    unneeded: dict[State, list[Kind]] = {}  # by the state that they make
    for kind in dict.fromkeys(task.kind for task in optional):
        if kind.grows:
            grows = True
        elif kind.made is ANYWHERE:
            return optional
        else:
            unneeded.setdefault(kind.made, []).append(kind)
    reaches = model.reaches if grows else None
    todo = list(needed)
    while todo and unneeded:
        state = todo.pop()
        shorter = [made for made in unneeded if reaches(made, state)] if reaches else []
        for made in (state, *shorter):
            todo += [kind.pin for kind in unneeded.pop(made, ()) if kind.pin is not ANYWHERE]
    return [task for task in optional if task.kind.made not in unneeded]
