"""Looks at the learner's classes in a stepwise lab, where each step extends the one before."""

from __future__ import annotations

import linecache
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from inspect import unwrap
from itertools import takewhile
from types import FunctionType
from typing import Any

from dsviz.grading._lab_data.guide import Guide
from dsviz.grading.lab import Lab

Cells = Sequence[Mapping[str, Any]]


def with_lab_names(lab: Lab, work: Iterable[Any]) -> tuple[Any, ...]:
    """Return the arguments of a check, with each class under the names that the lab gives it.

    The grader looks a class up by its variable, so it accepts ``Server = MyServer``. Checks know
    a node by the name of its class, so they get an empty subclass called ``Server``.
    """
    found: list[Any] = []
    for item in work:
        names = _lab_names(lab, item) if isinstance(item, type) else []
        if not names or item.__name__ in lab.classes:
            found.append(item)
        found += [named(item, name) for name in names if name != item.__name__]
    return tuple(found)


def named(cls: type[Any], name: str) -> type[Any]:
    """Return a class, or an empty subclass of it if it has another name."""
    return cls if cls.__name__ == name else type(name, (cls,), {"__module__": cls.__module__})


def _namespace(cls: type) -> Mapping[str, Any]:
    """Return the variables of the notebook that a class is from."""
    return vars(sys.modules.get(cls.__module__, object))


def _lab_names(lab: Lab, cls: type) -> list[str]:
    return [name for name in lab.classes if _namespace(cls).get(name) is cls]


def in_kernel(lab: Lab, classes: Iterable[type]) -> list[type]:
    """Return the latest version of each step's class, in order, and then these classes.

    A class still extends the version that there was when its own cell ran.
    """
    classes = list(classes)
    latest = (_namespace(cls).get(name) for cls in classes[:1] for name in lab.classes)
    return [*(one for one in latest if isinstance(one, type)), *classes]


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
