"""Which definitions and attributes each method of a submission uses, read from its source.

Names are resolved generously: a method that may be called counts as called.
"""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterable, Iterator, Mapping
from copy import deepcopy
from functools import lru_cache

from dsviz.grading._diagnosis.outline import Outline

READING = {"copy", "count", "get", "index", "items", "keys", "values"}  # methods of containers


class Dependencies:
    """The definitions in some cells: ``Class.method``, ``Class.constant`` and top-level names."""

    def __init__(self, code: Mapping[str, str]) -> None:
        self._outline = Outline(code)
        self.definitions: dict[str, ast.stmt] = {}
        for tree in self._outline.trees.values():
            for statement in tree.body:
                if isinstance(statement, ast.ClassDef):
                    for member in statement.body:
                        self._add(f"{statement.name}.", member)
                elif not isinstance(statement, ast.Import | ast.ImportFrom):
                    self._add("", statement)

    def _add(self, prefix: str, statement: ast.stmt) -> None:
        self.definitions |= {prefix + name: statement for name in defined_by(statement)}

    def differing_from(self, other: Dependencies) -> set[str]:
        """Return the definitions that the other code lacks, or writes differently."""
        return {
            name
            for name, node in self.definitions.items()
            if name not in other.definitions or essence(node) != essence(other.definitions[name])
        }

    def members(self, part: str) -> set[str]:
        """Return the definitions of a class, or else just the definition with this name."""
        return {name for name in self.definitions if part in (name, owner(name))}

    def relatives(self, name: str) -> set[str]:
        """Return the definitions that can have the same `self` as this one."""
        lineages = map(self._outline.lineage, self._outline.classes)
        family = {cls for lineage in lineages if owner(name) in lineage for cls in lineage}
        return {other for other in self.definitions if owner(other) in family}

    def reached_from(self, names: Iterable[str]) -> set[str]:
        """Return these definitions and everything that they use, directly or indirectly."""
        found = list(names)
        for name in found:  # it grows while it is read
            found.extend(set(self._used_by(name)).difference(found))
        return set(found)

    def _used_by(self, name: str) -> Iterator[str]:
        relatives = self.relatives(name)
        for node in ast.walk(self.definitions[name]):
            if isinstance(node, ast.Name) and node.id in self.definitions:
                yield node.id
            elif isinstance(node, ast.Name) and f"{node.id}.__init__" in self.definitions:
                yield f"{node.id}.__init__"
            elif isinstance(node, ast.Attribute):
                yield from named(self._receivers(name, node.value, relatives), node.attr)

    def _receivers(self, name: str, value: ast.expr, relatives: set[str]) -> Iterable[str]:
        """Return the definitions among which an attribute of `value` is looked up."""
        match value:
            case ast.Name(id="self"):
                return relatives
            case ast.Call(func=ast.Name(id="super")):
                bases = self._outline.lineage(owner(name))[1:]
                return (other for other in relatives if owner(other) in bases)
            case ast.Name(id=cls) if cls in self._outline.classes:
                return self.members(cls)
        plain = {cls for cls, (_, node) in self._outline.classes.items() if not node.bases}
        return (other for other in self.definitions if owner(other) in plain)

    def attributes(self, names: Collection[str]) -> set[str]:
        """Return the attributes of `self` that these definitions mention."""
        return {node.attr for node in self._mentions(names)}

    def state(self, names: Collection[str]) -> set[str]:
        """Return those of their `attributes` that a method assigns: the node's variables."""
        relatives = {other for name in names for other in self.relatives(name)}
        assigned = {n.attr for n in self._mentions(relatives) if isinstance(n.ctx, ast.Store)}
        return self.attributes(names) & assigned

    def changed_by(self, name: str) -> set[str]:
        """Return the attributes of `self` that a definition assigns, or may modify in place."""
        targets: list[ast.AST] = []
        for node in ast.walk(self.definitions[name]):
            match node:
                case ast.Attribute(ctx=ast.Store() | ast.Del()):
                    targets.append(node)
                case ast.Subscript(ctx=ast.Store() | ast.Del()):
                    targets.append(node.value)
                case ast.Call(func=ast.Attribute(value=value, attr=verb)) if verb not in READING:
                    targets.append(value)
                case ast.Assign(value=ast.Attribute() | ast.Subscript() as alias):
                    targets.append(alias)
        return {node.attr for target in targets for node in _of_self(target)}

    def _mentions(self, names: Collection[str]) -> Iterator[ast.Attribute]:
        for name in names:
            yield from _of_self(self.definitions[name])


def _of_self(tree: ast.AST) -> Iterator[ast.Attribute]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Attribute) and getattr(node.value, "id", "") == "self":
            yield node


def owner(name: str) -> str:
    """Return the class of a definition; empty for one at the top level."""
    return name.rpartition(".")[0]


def named(definitions: Iterable[str], member: str) -> set[str]:
    """Return those definitions that are a member of this name, in any class."""
    return {name for name in definitions if name.endswith(f".{member}")}


@lru_cache(maxsize=512)
def essence(definition: ast.AST) -> str:
    """Return a definition without its docstrings, comments and layout."""
    copy = deepcopy(definition)
    for node in ast.walk(copy):
        if isinstance(node, ast.FunctionDef | ast.ClassDef) and ast.get_docstring(node):
            node.body = node.body[1:]
    return ast.dump(copy)


def defined_by(statement: ast.stmt) -> set[str]:
    """Return the names that a statement binds."""
    if isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        return {statement.name}
    if isinstance(statement, ast.Import | ast.ImportFrom):
        return {alias.asname or alias.name for alias in statement.names}
    names = (node for node in ast.walk(statement) if isinstance(node, ast.Name))
    return {name.id for name in names if isinstance(name.ctx, ast.Store)}
