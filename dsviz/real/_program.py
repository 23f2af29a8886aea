"""Hands the nodes' code to the supervisor, through a file that only this user can access."""

from __future__ import annotations

import io
import linecache
import marshal
import pickle
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import fields, is_dataclass
from enum import Enum
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any, BinaryIO

import cloudpickle

from dsviz.errors import DsvizError
from dsviz.real._plan import Plan

FILE = "program.pickle"
#: By name: an enum, or the named tuples and dataclasses of that name by their fields.
Types = dict[str, Any]


class _Pickler(cloudpickle.Pickler):  # type: ignore[misc]
    """Notes the classes, functions, modules and source files that a program refers to."""

    def __init__(self, file: BinaryIO) -> None:
        super().__init__(file)
        self.found: list[Any] = []
        self.sources: dict[str, list[str]] = {}

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, CodeType):  # cloudpickle would drop the file name that errors need
            self.sources[value.co_filename] = linecache.getlines(value.co_filename)
            return marshal.loads, (marshal.dumps(value),)
        if isinstance(value, type | FunctionType | ModuleType):
            self.found.append(value)
        return super().reducer_override(value)


def save(plan: Plan) -> Types:
    """Write the program, and return the record types that its messages may contain."""
    try:
        with _by_value(plan) as copied:
            survey = _Pickler(io.BytesIO())
            survey.dump(plan.nodes)
            types = _record_types(survey.found, copied)
            with (plan.folder / FILE).open("wb") as file:
                _Pickler(file).dump((plan, types, survey.sources))
    except (pickle.PicklingError, TypeError) as error:
        raise DsvizError(
            f"the nodes cannot be copied to other processes ({error}); remove that object from "
            "their options and from the global variables that their methods use"
        ) from None
    return types


def load(folder: Path) -> tuple[Plan, Types]:
    """Read what `save` wrote."""
    plan, types, sources = pickle.loads((folder / FILE).read_bytes())
    for file, lines in sources.items():  # so that an error can quote a line of a notebook
        linecache.cache[file] = (0, None, lines, file)
    return plan, types


@contextmanager
def _by_value(plan: Plan) -> Iterator[set[str]]:
    """Copy the user's classes, because their modules may not be importable, or may have changed."""
    names = {base.__module__ for node in plan.nodes.values() for base in type(node).__mro__}
    installed = {"dsviz", *sys.stdlib_module_names}
    names = {name for name in names if name.partition(".")[0] not in installed}
    added = names.intersection(sys.modules) - cloudpickle.list_registry_pickle_by_value()
    for name in added:
        cloudpickle.register_pickle_by_value(sys.modules[name])
    try:
        yield names | {"__main__"}
    finally:
        for name in added:
            cloudpickle.unregister_pickle_by_value(sys.modules[name])


def _record_types(found: list[Any], copied: set[str]) -> Types:
    """Return the record types among these objects, and in the modules that they come from."""
    owners = [owner for one in found for owner in getattr(one, "__mro__", (one,))]
    names = (one.__name__ if isinstance(one, ModuleType) else one.__module__ for one in owners)
    candidates = list(found)
    for name in dict.fromkeys(names):
        standard = str(name).partition(".")[0] in sys.stdlib_module_names
        if name in sys.modules and name not in copied and not standard:
            candidates += vars(sys.modules[name]).values()
    types: Types = {}
    for one in filter(_is_record, candidates):
        known = types.setdefault(one.__name__, one if issubclass(one, Enum) else {})
        if isinstance(known, dict) and not issubclass(one, Enum):
            members = [field.name for field in fields(one)] if is_dataclass(one) else one._fields
            known.setdefault(tuple(members), one)
        elif known is not one and one in found:
            raise DsvizError(f"the nodes use two types named {one.__name__}; rename one of them")
    return types


def _is_record(value: Any) -> bool:
    if not isinstance(value, type):
        return False
    if is_dataclass(value):
        return bool(value.__dataclass_params__.frozen)  # type: ignore[attr-defined]
    return issubclass(value, Enum) or (issubclass(value, tuple) and hasattr(value, "_fields"))
