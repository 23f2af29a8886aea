"""Follows a notebook's variables from cell to cell, without running anything."""

from __future__ import annotations

import ast
import builtins
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

from dsviz._cells.names import _Names
from dsviz._cells.origins import origins_in
from dsviz._cells.side_effects import _evaluated, with_side_effects
from dsviz._cells.statements import Statement, statements

EVERYTHING = "*"  # stands for the unknown names of `from … import *`

_CONTAINERS = (list, dict, set)
_DISPLAYS = (ast.List, ast.Dict, ast.Set)
#: Methods that leave their object alone. `run` is a scenario's.
_READERS = {*dir(str), *dir(tuple), *dir(frozenset), "get", "items", "keys", "values", "run"}
_MUTATORS = {name for kind in _CONTAINERS for name in dir(kind)} - _READERS


class Kind(Enum):
    """What a variable holds, which says how it can be changed."""

    SERVER_CLASS = auto()
    SERVER = auto()  # by any use
    COURSE = auto()  # the course's modules and functions, which leave their arguments alone
    COURSE_OBJECT = auto()  # by a call whose result is dropped, as in `player.inject(…)`
    LIBRARY = auto()  # its functions may change their arguments
    OTHER = auto()  # by any method that is not known to only read


_IMPORTS = (Kind.SERVER_CLASS, Kind.COURSE, Kind.LIBRARY)


@dataclass(eq=False)
class Value:
    """An object, with the cells that have made and changed it.

    Two values with the same `signature` came from the same statements with the same inputs.
    """

    name: str
    kind: Kind
    makers: tuple[int, ...] = ()
    signature: int = 0
    parts: set[Value] = field(default_factory=set)  # the objects that it may refer to
    origins: set[Value] = field(default_factory=set)  # those that it was taken from
    looks_up: set[str] = field(default_factory=set)  # the names that its functions read when called


class Input(NamedTuple):
    """A value as a cell finds it."""

    name: str
    signature: int
    makers: tuple[int, ...]


class Namespace(dict[str, Value]):
    """The variables, after the statements that have been applied."""

    def reachable(self, names: Iterable[str]) -> set[Value]:
        """Return the values of these names, and all that they refer to."""
        found, waiting = set[Value](), [*self._values(names)]
        while waiting:
            if (value := waiting.pop()) not in found:
                found.add(value)
                waiting += [*value.parts, *self._values(value.looks_up)]
        return found

    def _values(self, names: Iterable[str]) -> Iterator[Value]:
        for name in names:
            if name in self:
                yield self[name]
            elif EVERYTHING in self and not hasattr(builtins, name):
                yield self[EVERYTHING]

    def apply(self, one: Statement, cell: int, salt: object = None) -> None:
        """Take note of a statement of a cell."""
        text, binds, uses, deferred = _facts(one.node)
        inputs = self.reachable(uses - deferred)
        signature = hash((text, salt, frozenset(value.signature for value in inputs)))
        # What a server has answered does not change with it.
        parts = {value for value in self._values(uses - deferred) if value.kind is not Kind.SERVER}
        changed = {value for value in inputs if value.kind is Kind.SERVER}
        origins = origins_in(one.node)
        changed |= self._with_origins(self._changed_by(one), origins)
        taken_from = {name: self._with_origins(origins.get(name, ()), origins) for name in binds}
        kind = self._kind_of(one.node)
        for name in binds:
            if name in self and (name not in _always_made([one.node]) or name == EVERYTHING):
                changed.add(self[name])
            elif alias := self._alias_in(one.node):
                self[name] = alias
                changed.add(alias)
            else:
                self[name] = Value(name, kind)
                changed.add(self[name])
            self[name].origins |= taken_from[name]
        for value in changed:
            value.makers += (cell,)
            value.signature = hash((value.name, value.signature, signature))
            value.parts |= parts
            value.looks_up |= deferred

    def _with_origins(self, names: Iterable[str], origins: Mapping[str, set[str]]) -> set[Value]:
        """Return these names' values, and all that those came from, in this statement or before."""
        found, waiting = set[str](), [*names]
        while waiting:
            if (name := waiting.pop()) not in found:
                found.add(name)
                waiting += origins.get(name, ())
        values = {self[name] for name in found if name in self}
        return values.union(*(value.origins for value in values))

    def _alias_in(self, node: ast.stmt) -> Value | None:
        match node:
            case ast.Assign(targets=[ast.Name()], value=ast.Name(id=name)) if name in self:
                return self[name] if self[name].kind is Kind.SERVER else None
        return None

    def _kind_of(self, node: ast.stmt) -> Kind:
        match node:
            case (
                ast.ImportFrom(module=str(module)) | ast.Import(names=[ast.alias(name=module), *_])
            ):
                if module.startswith("dsviz.engines"):
                    return Kind.SERVER_CLASS
                if module == "random":  # it has a state
                    return Kind.OTHER
                return Kind.COURSE if module.partition(".")[0] == "dsviz" else Kind.LIBRARY
            case ast.Assign(value=ast.Call(func=function)):
                kind = self._kind(_root(function))
                if kind is Kind.SERVER_CLASS:
                    return Kind.SERVER
                if ast.unparse(function) == "open_lab":  # its methods only show something
                    return Kind.COURSE
                if kind in (Kind.COURSE, Kind.COURSE_OBJECT, Kind.SERVER):
                    return Kind.COURSE_OBJECT
        return Kind.OTHER

    def _kind(self, name: str) -> Kind | None:
        return self[name].kind if name in self else None

    def _changed_by(self, one: Statement) -> set[str]:
        """Return what the grader sees a statement change, and what else it may change."""
        nodes = list(_evaluated(one.node))
        dropped = [node.value for node in nodes if isinstance(node, ast.Expr)]
        calls = [node for node in nodes if isinstance(node, ast.Call)]
        # The grader takes `charts.series(…)` for a change of `charts`.
        imports = {_root(call.func) for call in dropped if isinstance(call, ast.Call)}
        changed = set(one.changes) - {name for name in imports if self._kind(name) in _IMPORTS}
        for node in nodes:
            if isinstance(node, ast.Attribute | ast.Subscript) and type(node.ctx) is not ast.Load:
                changed.add(_root(node))
            elif isinstance(node, ast.AugAssign) and isinstance(node.value, _DISPLAYS):
                changed.add(_root(node.target))  # in place, unlike a number
        for call in calls:
            root = _root(call.func)
            is_local = root in origins_in(one.node) and getattr(call.func, "attr", "") in _MUTATORS
            if is_local or self._changes_its_object(call.func):
                changed.add(root)
            is_foreign = self._kind(root) is Kind.LIBRARY or root == "random"
            if (is_foreign and call in dropped) or root == "next":
                changed |= {argument.id for argument in call.args if isinstance(argument, ast.Name)}
        return changed

    def _changes_its_object(self, method: ast.expr) -> bool:
        if not isinstance(method, ast.Attribute):
            return False
        kind = self._kind(_root(method, through_calls=False))
        if kind in _IMPORTS and isinstance(method.value, ast.Name) and method.value.id.islower():
            return False  # a function of a module
        is_unknown = kind is Kind.OTHER and method.attr not in _READERS
        return is_unknown or (kind is not None and method.attr in _MUTATORS)


def _root(node: ast.expr, through_calls: bool = True) -> str:
    """Return the name with which an expression such as `a.b[0].c()` begins."""
    while isinstance(node, ast.Attribute | ast.Subscript | ast.Call):
        if isinstance(node, ast.Call) and not through_calls:
            break
        node = node.func if isinstance(node, ast.Call) else node.value
    return node.id if isinstance(node, ast.Name) else ""


@lru_cache(maxsize=4096)
def _facts(node: ast.stmt) -> tuple[str, set[str], set[str], set[str]]:
    """Return a statement's text, what it binds and uses, and what only its functions use."""
    names, at_once = _Names(), _AtOnce()
    names.visit(node)
    at_once.visit(node)
    return ast.dump(node), names.made, names.needed, names.needed - at_once.needed


def _always_made(block: Sequence[ast.stmt]) -> set[str]:
    """Return the names that a block binds whichever branch it takes."""
    made = set[str]()
    for node in block:
        if isinstance(node, ast.If):
            made |= _always_made(node.body) & _always_made(node.orelse)
        elif not isinstance(node, ast.Try | ast.While | ast.Match):
            made |= _facts(node)[1]
    return made


class _AtOnce(_Names):
    """Leaves out the bodies of functions."""

    def visit_FunctionDef(self, node: ast.FunctionDef | ast.AsyncFunctionDef) -> None:
        self._in_order(*node.decorator_list, *node.args.defaults)
        self._in_order(*filter(None, node.args.kw_defaults))

    visit_AsyncFunctionDef = visit_FunctionDef


@lru_cache(maxsize=1024)
def _statements(source: str) -> list[Statement]:
    ast.parse(source)  # a page reports the SyntaxError
    return statements(source)


def follow(cells: Sequence[str], failed: Container[int] = ()) -> tuple[Namespace, list[set[Input]]]:
    """Return the variables after these cells, and the inputs of each.

    What a cell among `failed` leaves behind differs from what it makes when it succeeds.
    """
    parts = iter(with_side_effects([one for source in cells for one in _statements(source)]))
    namespace, inputs = Namespace(), list[set[Input]]()
    for number, source in enumerate(cells):
        found: dict[Value, Input] = {}
        for one in islice(parts, len(_statements(source))):
            _, binds, uses, _ = _facts(one.node)
            kept = binds - _always_made([one.node])
            for value in namespace.reachable(uses | (kept & namespace.keys())):
                if number not in value.makers:
                    found.setdefault(value, Input(value.name, value.signature, value.makers))
            namespace.apply(one, number, salt=number in failed)
        inputs.append(set(found.values()))
    return namespace, inputs
