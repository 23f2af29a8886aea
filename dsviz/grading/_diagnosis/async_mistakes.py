"""Finds mistakes with waiting that raise no exception: `time.sleep`, and a forgotten `await`."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from dsviz.grading._diagnosis.outline import Function, Outline


def waiting_mistake(outline: Outline, has_futures: bool) -> str | None:
    """Return a sentence about the first such mistake in the methods of the learner's classes."""
    sleeps = {name for tree in outline.trees.values() for name in _names_of_sleep(tree)}
    instead = "`await self.sleep(ms)`" if has_futures else "`self.set_timer`"
    methods = (one for name in outline.classes for one in outline.own_methods(name))
    for method in (one for one in methods if one.cell != "given" and (sleeps or has_futures)):
        for call in (node for node in ast.walk(method.node) if isinstance(node, ast.Call)):
            name, place = _dotted(call.func), f"{method}, line {call.lineno},"
            if name in sleeps:
                return (
                    f"{place} calls `{name}`, which holds up the whole simulation while no "
                    f"simulated time passes; use {instead} instead"
                )
            is_future = has_futures and (name.startswith("self.db.") or name == "self.call")
            if is_future and _is_only_tested(call, method.node):
                return (
                    f"{place} tests the future that `{name}` returns, and not its result; "
                    "put `await` before the call"
                )
    return None


def _dotted(node: ast.expr) -> str:
    parts = []
    while isinstance(node, ast.Attribute):
        parts.append(node.attr)
        node = node.value
    return ".".join([getattr(node, "id", ""), *reversed(parts)])


def _names_of_sleep(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (f"{one.asname or 'time'}.sleep" for one in node.names if one.name == "time")
        elif isinstance(node, ast.ImportFrom) and node.module == "time":
            yield from (one.asname or "sleep" for one in node.names if one.name == "sleep")


def _is_only_tested(call: ast.Call, function: Function) -> bool:
    """A future that is also awaited or kept may be tested on purpose, to see if there is one."""
    parents = {child: node for node in ast.walk(function) for child in ast.iter_child_nodes(node)}

    def is_tested(node: ast.AST) -> bool:
        parent = parents[node]
        if isinstance(parent, ast.BoolOp):
            return is_tested(parent)
        return isinstance(parent, ast.Compare | ast.UnaryOp) or getattr(parent, "test", 0) is node

    match parents[call]:
        case ast.Assign(targets=[ast.Name(id=variable)]):
            names = (one for one in parents if isinstance(one, ast.Name) and one.id == variable)
            uses = [one for one in names if isinstance(one.ctx, ast.Load)]
            return bool(uses) and all(map(is_tested, uses))
    return is_tested(call)
