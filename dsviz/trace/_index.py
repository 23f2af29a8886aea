"""Computes each reading of a trace once, for all the checks and the search that ask for it."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from functools import wraps
from typing import Any, TypeVar, TypeVarTuple

_Trace = TypeVar("_Trace", bound="Indexed")
_Args = TypeVarTuple("_Args")
_Result = TypeVar("_Result")


class Indexed:
    """The part of a trace that holds what `per_trace` functions have returned."""

    records: list[tuple[Any, ...]]
    _indexed = -1  # how many records there were then; a run that goes on has more
    _readings: dict[Hashable, Any]

    def _index(self) -> dict[Hashable, Any]:
        if self._indexed != len(self.records):
            self._indexed, self._readings = len(self.records), {}
        return self._readings

    def __getstate__(self) -> dict[str, Any]:
        """A copy may be changed, so it starts without an index."""
        return {name: one for name, one in vars(self).items() if name not in _OWN}


_OWN = ("_indexed", "_readings")


def per_trace(read: Callable[[_Trace, *_Args], _Result]) -> Callable[[_Trace, *_Args], _Result]:
    """Cache a function of a trace and hashable arguments. Callers must not modify its result."""

    @wraps(read)
    def once(trace: _Trace, *args: *_Args) -> _Result:
        index, key = trace._index(), (read, args)
        if key not in index:
            index[key] = read(trace, *args)
        result: _Result = index[key]
        return result

    return once
