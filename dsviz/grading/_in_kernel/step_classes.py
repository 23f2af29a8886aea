"""Looks at the learner's classes in a stepwise lab, where each step extends the one before."""

from __future__ import annotations

import linecache
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from inspect import unwrap
from itertools import takewhile
from types import FunctionType
from typing import Any

from dsviz._cells.magics import python_of
from dsviz._cells.syntax import NOT_PYTHON, tree
from dsviz.grading._lab_data.guide import Guide
from dsviz.grading._notebook.lab_versions import class_names
from dsviz.grading.lab import Lab
from dsviz.grading.submission import source_of

Cells = Sequence[Mapping[str, Any]]


def with_lab_names(lab: Lab, work: Iterable[Any]) -> tuple[Any, ...]:
    """Return the arguments of a check, with each class under the names that the lab gives it.

    The grader looks a class up by its variable, so it accepts ``Server = MyServer``. Checks know
    a node by the name of its class, so they get an empty subclass called ``Server``.
    """
    named: list[Any] = []
    for item in work:
        names = _lab_names(lab, item) if isinstance(item, type) else []
        if not names or item.__name__ in lab.classes:
            named.append(item)
        for name in names:
            if name != item.__name__:
                named.append(type(name, (item,), {"__module__": item.__module__}))
    return tuple(named)


def _namespace(cls: type) -> Mapping[str, Any]:
    """Return the variables of the notebook that a class is from."""
    return vars(sys.modules.get(cls.__module__, object))


def _lab_names(lab: Lab, cls: type) -> list[str]:
    return [name for name in lab.classes if _namespace(cls).get(name) is cls]


def relink(lab: Lab, classes: Iterable[type]) -> None:
    """Make the classes inherit from the latest version of each earlier step.

    Running a step's cell again defines a new class, but later steps still extend the old one. A
    learner who fixes step 2 would otherwise see the same failure in step 8.
    """
    for cls in classes:
        bases = []
        for base in cls.__bases__:
            latest = _namespace(cls).get(base.__name__)
            usable = isinstance(latest, type) and _lab_names(lab, latest)
            bases.append(latest if latest and usable and not issubclass(latest, cls) else base)
        if tuple(bases) != cls.__bases__:
            cls.__bases__ = tuple(bases)
        relink(lab, bases)


def _functions(cls: type) -> Iterator[tuple[str, FunctionType]]:
    return ((name, one) for name, one in vars(cls).items() if isinstance(one, FunctionType))


def has_methods(cls: type) -> bool:
    """Whether a class of a design problem has any method besides those of the given `Service`."""
    own = takewhile(lambda base: base.__name__ != "Service", cls.__mro__)
    return any(any(_functions(base)) for base in own)


def unwritten(guide: Guide, classes: Iterable[type]) -> tuple[str, str] | None:
    """Return the class and the name of the first method in use that still has its placeholder."""
    classes = list(classes)
    functions = (one for cls in classes for owner in cls.__mro__ for _, one in _functions(owner))
    mentioned = {name for function in functions for name in unwrap(function).__code__.co_names}
    found = [
        (step.number, function.__code__.co_firstlineno, owner.__name__, name)
        for cls in classes
        for owner in cls.__mro__
        if (step := guide.step_of(owner.__name__))
        for name, function in _functions(owner)
        if getattr(cls, name) is function
        and (name.startswith("on_") or name in mentioned)
        and "NotImplementedError" in unwrap(function).__code__.co_names
    ]
    return min(found)[2:] if found else None


def with_syntax_error(guide: Guide, classes: Iterable[type], cells: Cells) -> str | None:
    """Return a class whose cell failed to compile when it last ran, so an older version is used."""
    used = {owner.__name__ for cls in classes for owner in cls.__mro__}
    latest: dict[str, str] = {}
    for cell in sorted(cells, key=lambda cell: cell.get("execution_count") or 0):
        latest |= dict.fromkeys(class_names(source_of(dict(cell))), source_of(dict(cell)))
    for name, source in latest.items():
        if name in used and guide.step_of(name):
            try:
                tree(python_of(source))
            except NOT_PYTHON:
                return name
    return None


def defining_cells(lab: Lab, classes: Iterable[type]) -> list[dict[str, Any]]:
    """Return the cells that define these classes, for a frontend that keeps no history."""
    owners = [
        one for cls in classes for one in cls.__mro__[::-1] if one.__module__ == cls.__module__
    ]
    places = {name: place for place, name in enumerate(lab.classes)}
    owners.sort(key=lambda owner: places.get(owner.__name__, -1))
    functions = (unwrap(one) for owner in owners for _, one in _functions(owner))
    files = {one.__code__.co_filename: None for one in functions}
    return [{"cell_type": "code", "source": "".join(linecache.getlines(file))} for file in files]
