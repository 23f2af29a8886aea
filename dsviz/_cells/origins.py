"""Which variables a statement takes its new names from, by a loop, an item or an attribute."""

from __future__ import annotations

import ast
from functools import lru_cache

from dsviz._cells.side_effects import _evaluated

#: These return an item of their object or argument, or else a new collection of its items.
_PICKING = {"get", "setdefault", "next", "max", "min", "getattr"}
_COLLECTING = {"values", "items", "copy", "enumerate", "zip", "reversed", "sorted", "list", "tuple"}


@lru_cache(maxsize=4096)
def origins_in(statement: ast.stmt) -> dict[str, set[str]]:
    """Return the variables that change if a name's object does, for each name that it binds."""
    found: dict[str, set[str]] = {}

    def note(target: ast.expr, value: ast.expr, is_item: bool = False) -> None:
        match target:
            case ast.Name(id=name):
                found.setdefault(name, set()).update(_owners(value, is_item))
            case ast.Tuple(elts=parts) | ast.List(elts=parts):
                shown = value.elts if isinstance(value, ast.Tuple) and not is_item else []
                for number, part in enumerate(parts):
                    if len(shown) == len(parts):
                        note(part, shown[number])
                    else:
                        note(part, value, is_item=True)

    for node in _evaluated(statement):
        match node:
            case ast.For() | ast.comprehension():
                note(node.target, node.iter, is_item=True)
            case ast.Assign():
                for target in node.targets:
                    note(target, node.value)
            case ast.AnnAssign() | ast.NamedExpr() if node.value:
                note(node.target, node.value)
    return found


def _owners(node: ast.expr, is_item: bool) -> set[str]:
    """Return the variables that contain this expression's object, or else one of its items."""
    parts: list[ast.expr] = []
    match node:
        case ast.Name(id=name):
            return {name}
        case ast.Subscript(slice=ast.Slice()) if not is_item:
            pass  # a copy
        case ast.Attribute(value=whole) | ast.Subscript(value=whole) | ast.Starred(value=whole):
            parts = [whole]
        case ast.Tuple(elts=items) | ast.List(elts=items) if is_item:
            parts = items
        case ast.Call(func=ast.Attribute(attr=name, value=whole)) if _shares(name, is_item):
            parts = [whole]
        case ast.Call(func=ast.Name(id=name), args=arguments) if _shares(name, is_item):
            parts = arguments
    return {name for part in parts for name in _owners(part, is_item=True)}


def _shares(function: str, is_item: bool) -> bool:
    return function in _PICKING or (is_item and function in _COLLECTING)
