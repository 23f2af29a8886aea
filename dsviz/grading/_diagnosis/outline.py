"""Where things are in a submission's source. It is parsed here, and never executed."""

from __future__ import annotations

import ast
import linecache
from collections.abc import Iterator, Mapping
from functools import lru_cache
from inspect import unwrap
from typing import NamedTuple

SENDING = ("send", "reply", "broadcast", "call")
Function = ast.FunctionDef | ast.AsyncFunctionDef


class Method(NamedTuple):
    """A method of a class at the top of a cell."""

    cell: str
    owner: str
    node: Function

    def __str__(self) -> str:
        return f"{self.owner}.{self.node.name}"


@lru_cache(maxsize=32)
def _parsed(source: str) -> ast.Module:
    """Blame reads the same cells many times. The trees are shared, so nobody may change them."""
    return ast.parse(source)


class Outline:
    """The classes and methods in some cells, by name. A cell that does not parse has none."""

    def __init__(self, code: Mapping[str, str]) -> None:
        self.trees: dict[str, ast.Module] = {}
        self.classes: dict[str, tuple[str, ast.ClassDef]] = {}
        for cell, source in code.items():
            try:
                self.trees[cell] = _parsed(source)
            except (SyntaxError, ValueError, RecursionError, MemoryError):
                continue
            for node in self.trees[cell].body:
                if isinstance(node, ast.ClassDef):
                    self.classes[node.name] = (cell, node)

    def own_methods(self, name: str) -> list[Method]:
        """Return the methods that a class defines itself."""
        cell, node = self.classes[name]
        return [Method(cell, name, item) for item in node.body if isinstance(item, Function)]

    def lineage(self, name: str) -> list[str]:
        """Return a class and those of its base classes that are defined here, nearest first."""
        found = [name] if name in self.classes else []
        for known in found:  # it grows while it is read
            bases = (base.id for base in self.classes[known][1].bases if isinstance(base, ast.Name))
            found.extend(base for base in bases if base in self.classes and base not in found)
        return found

    def methods(self, name: str) -> Iterator[Method]:
        """Yield the methods of a class, then those that it inherits."""
        for owner in self.lineage(name):
            yield from self.own_methods(owner)

    def handler(self, name: str, method: str) -> Method | None:
        """Return the definition that runs when a method of a class is called."""
        defined = (one for owner in self.lineage(name) for one in self.own_methods(owner)[::-1])
        return next((one for one in defined if one.node.name == method), None)

    def sender(self, name: str, handler: Method, kind: str) -> tuple[Method, int] | None:
        """Return the method and line that send a kind of message, if only one place can have."""
        for methods in ([handler], self.methods(name)):
            places = [(one, line) for one in methods for line in _sends(one.node, kind)]
            if places:
                return places[0] if len(places) == 1 else None
        return None


def _sends(function: Function, kind: str) -> Iterator[int]:
    for call in ast.walk(function):
        if isinstance(call, ast.Call) and getattr(call.func, "attr", "") in SENDING:
            second = call.args[1] if len(call.args) > 1 else None
            if isinstance(second, ast.Constant) and second.value == kind:
                yield call.lineno


def code_of_classes(classes: Mapping[str, type]) -> dict[str, str]:
    """Return the cells that `dsviz.grading.source` made these classes from; else nothing."""
    files: dict[str, None] = {}
    for cls in classes.values():
        for base in reversed(getattr(cls, "__mro__", ())):
            codes = (getattr(unwrap(value), "__code__", None) for value in vars(base).values())
            files |= {code.co_filename: None for code in codes if code is not None}
    cells = [file for file in files if file.startswith("<cell ")]
    return {file[len("<cell ") : -1]: "".join(linecache.getlines(file)) for file in cells}
