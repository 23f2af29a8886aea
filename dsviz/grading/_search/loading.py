"""Gives each run of a search its classes as they are right after the cells have been executed."""

from __future__ import annotations

import gc
import sys
from array import array
from collections.abc import Iterator
from random import Random
from types import CodeType, FunctionType, ModuleType
from typing import Any

from dsviz.grading.source import MODULE, executed

#: Their state is not made of references, so a change to it cannot be seen.
_OPAQUE = (Iterator, Random, array, bytearray)


class Loader:
    """Executes the cells again only if a run may have changed anything that they have made.

    New classes would make every run a seventh slower, because Python optimizes code by its types.
    """

    def __init__(self, codes: list[CodeType]) -> None:
        self._codes = codes
        self._namespace: dict[str, Any] | None = None
        self._objects: list[object] = []
        self._references: list[int] | None = None  # None once the classes cannot be reused
        self._kept: list[object] = []  # so that no other object gets one of those ids

    def __call__(self) -> dict[str, Any]:
        """Return the namespace for the next run."""
        if self._namespace is None:
            self._namespace = executed(self._codes)
            self._objects = _made_by_cells(self._namespace)
            self._kept = gc.get_referents(*self._objects)
            if not any(isinstance(one, _OPAQUE) for one in self._objects):
                self._references = list(map(id, self._kept))
        elif self._references is None or self._has_changed():
            self._namespace, self._references = executed(self._codes), None
        return self._namespace

    def _has_changed(self) -> bool:
        return list(map(id, gc.get_referents(*self._objects))) != self._references


def _made_by_cells(namespace: dict[str, Any]) -> list[object]:
    """Return what can be reached from a namespace without entering a library."""
    libraries = (one for one in list(sys.modules.values()) if isinstance(one, ModuleType))
    seen = {id(vars(one)) for one in libraries if vars(one) is not namespace}
    found: list[object] = []
    waiting: list[object] = [namespace]
    while waiting:
        one = waiting.pop()
        is_imported = isinstance(one, type | FunctionType) and one.__module__ != MODULE
        if id(one) not in seen and not is_imported and not isinstance(one, ModuleType):
            seen.add(id(one))
            found.append(one)
            waiting += gc.get_referents(one)
    return found
