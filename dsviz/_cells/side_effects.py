"""Finds what a statement modifies indirectly: through a function, a decorator or an alias."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Sequence
from dataclasses import replace

from dsviz._cells.statements import Statement, _changed

_SETTERS = ("setattr", "delattr")


def with_side_effects(parts: Sequence[Statement]) -> list[Statement]:
    """Return the statements, with the names that they modify indirectly added to `changes`."""
    functions = {one.defines: one.node for one in parts if isinstance(one.node, ast.FunctionDef)}
    # A function that calls random.seed or plt.plot is an experiment, not part of an answer.
    imports = (one for one in parts if isinstance(one.node, ast.Import | ast.ImportFrom))
    imported = {name for one in imports for name in one.binds}
    aliases = {name: other for one in parts for name, other in _aliases(one.node)}
    effects = _Effects(functions)
    found = []
    for one in parts:
        changes = one.changes | (effects.of(list(_evaluated(one.node))) - imported)
        changes |= {name for alias in changes for name in aliases.get(alias, ())}
        found.append(replace(one, changes=changes))
    return found


class _Effects:
    """What calls of a notebook's own functions modify."""

    def __init__(self, functions: dict[str, ast.FunctionDef]) -> None:
        self._functions = functions
        self._known: dict[str, tuple[set[str], bool]] = {}

    def of(self, nodes: list[ast.AST]) -> set[str]:
        """Return the names that the calls and decorators among `nodes` modify."""
        changed = set[str]()
        for function, arguments in _calls(nodes):
            if function in _SETTERS:
                changed |= _names(arguments[:1])
            elif function in self._functions:
                others, modifies_arguments = self._of_function(function)
                changed |= others | (_names(arguments) if modifies_arguments else set())
        return changed

    def _of_function(self, name: str) -> tuple[set[str], bool]:
        """Return the global names that a function modifies, and whether it modifies an argument."""
        if name not in self._known:
            self._known[name] = set(), False  # ends a recursion
            nodes = list(ast.walk(self._functions[name]))
            bodies = (node.body for node in nodes if isinstance(node, ast.FunctionDef))
            changed = {one for body in bodies for line in body for one in _changed(line)}
            changed |= self.of(nodes)
            parameters = {node.arg for node in nodes if isinstance(node, ast.arg)}
            assigned = {
                n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store)
            }
            declared = {one for node in nodes if isinstance(node, ast.Global) for one in node.names}
            others = (changed - parameters - assigned) | declared
            self._known[name] = others, not changed.isdisjoint(parameters)
        return self._known[name]


def _calls(nodes: list[ast.AST]) -> Iterator[tuple[str, list[ast.expr]]]:
    """Yield the name and the arguments of each call. A decorator is a call too."""
    for node in nodes:
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
            yield node.func.id, [*node.args, *(keyword.value for keyword in node.keywords)]
        elif isinstance(node, ast.FunctionDef | ast.ClassDef):
            names = (one.id for one in node.decorator_list if isinstance(one, ast.Name))
            yield from ((name, []) for name in names)


def _evaluated(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes that are evaluated when a statement runs, unlike the bodies of functions."""
    yield node
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
        children: Sequence[ast.AST] = node.decorator_list
    else:
        children = [] if isinstance(node, ast.Lambda) else list(ast.iter_child_nodes(node))
    for child in children:
        yield from _evaluated(child)


def _aliases(node: ast.stmt) -> Iterator[tuple[str, set[str]]]:
    """Yield a name and what it stands for, from ``cls = View`` or ``for cls in (Shop, View)``."""
    match node:
        case ast.Assign(targets=[ast.Name(id=name)], value=ast.Name(id=other)):
            yield name, {other}
        case ast.For(target=ast.Name(id=name), iter=ast.Tuple(elts=items) | ast.List(elts=items)):
            yield name, _names(items)


def _names(expressions: Sequence[ast.expr]) -> set[str]:
    return {one.id for one in expressions if isinstance(one, ast.Name)}
