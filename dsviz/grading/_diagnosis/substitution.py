"""A submission with one method, function or class replaced by that of the reference solution."""

from __future__ import annotations

import ast
from collections.abc import Collection, Iterator, Mapping
from copy import copy
from typing import NamedTuple

from dsviz.grading._diagnosis.dependencies import defined_by, essence
from dsviz.grading._diagnosis.outline import Function, Method, Outline


class Swap(NamedTuple):
    """The name of the part that was replaced, and all cells with the replacement in them."""

    part: str
    code: dict[str, str]


def method_swaps(
    code: Mapping[str, str], reference: Mapping[str, str], needs: Collection[str]
) -> Iterator[Swap]:
    """Yield a swap for each differing method of the classes in `needs`, and each such function."""
    own, right = Outline(code), Outline(reference)
    known = {method.node.name for name in own.classes for method in own.own_methods(name)}
    for name in _written(own, right, needs):
        theirs = {method.node.name: method.node for method in right.own_methods(name)}
        helpers = [node for method, node in theirs.items() if method not in known]
        for method in own.own_methods(name):
            other = theirs.get(method.node.name)
            if other is not None and essence(other) != essence(method.node):
                cls = _class_with(own, method, [other, *helpers])
                yield Swap(str(method), _replaced(code, own, right, cls))
    functions = _functions(right)
    for name, (_, function) in _functions(own).items():
        if name in functions and essence(functions[name][1]) != essence(function):
            yield Swap(name, _replaced(code, own, right, functions[name][1]))


def class_swaps(
    code: Mapping[str, str], reference: Mapping[str, str], needs: Collection[str]
) -> Iterator[Swap]:
    """Yield a swap for each class that differs. With only one class, that would prove nothing."""
    own, right = Outline(code), Outline(reference)
    names = _written(own, right, needs)
    for name in names if len(names) > 1 else ():
        if essence(own.classes[name][1]) != essence(right.classes[name][1]):
            yield Swap(name, _replaced(code, own, right, right.classes[name][1]))


def _functions(outline: Outline) -> dict[str, tuple[str, ast.FunctionDef]]:
    """Return the top-level functions by name, each with its cell."""
    statements = ((cell, one) for cell, tree in outline.trees.items() for one in tree.body)
    return {one.name: (cell, one) for cell, one in statements if isinstance(one, ast.FunctionDef)}


def _written(own: Outline, right: Outline, needs: Collection[str]) -> list[str]:
    """Return the classes that both sides wrote. One that is not needed may be a helper of them."""
    used = {name for needed in needs for name in own.lineage(needed)}
    for name in list(used):
        words = (getattr(node, "id", "") for node in ast.walk(own.classes[name][1]))
        used.update(word for word in words if word in own.classes)
    both = (name for name in right.classes if name in used)
    return [name for name in both if own.classes[name][0] != "given"]


def _class_with(own: Outline, method: Method, instead: list[Function]) -> ast.ClassDef:
    cls = own.classes[method.owner][1]
    changed = copy(cls)
    place = cls.body.index(method.node)
    changed.body = [*cls.body[:place], *instead, *cls.body[place + 1 :]]
    return changed


def _replaced(
    code: Mapping[str, str], own: Outline, right: Outline, new: ast.ClassDef | ast.FunctionDef
) -> dict[str, str]:
    """Return the cells with another definition, preceded by what only the reference defines."""
    cell, old = (_functions(own) | own.classes)[new.name]
    defined = {name for tree in own.trees.values() for s in tree.body for name in defined_by(s)}
    statements = right.trees[(_functions(right) | right.classes)[new.name][0]].body
    missing = [one for one in statements if defined_by(one) - defined]
    body = list(own.trees[cell].body)
    place = body.index(old)
    body[place : place + 1] = [*missing, new]
    return {**code, cell: ast.unparse(ast.Module(body, []))}
