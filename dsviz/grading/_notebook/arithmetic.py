"""Plain arithmetic in an answer: ``1 / 0.04`` is understood as 25, and nothing is run."""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Mapping, Sequence
from copy import deepcopy
from typing import Any

_WORK: dict[type, Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.FloorDiv: operator.floordiv,
    ast.Pow: operator.pow,
}
_FUNCTIONS: dict[str, Callable[..., Any]] = {"round": round, "int": int, "float": float}
_LARGEST = 1e9, 1000  # of a base and of an exponent: more would only cost time


def worked_out(node: ast.expr, _names: Mapping[str, float] | None = None) -> ast.expr:
    """Return an expression in which what is computed from numbers alone is its result."""
    # Others may look at this tree, too.
    changed: ast.expr = _Arithmetic(_names or {}).visit(deepcopy(node))
    return changed


def _named_numbers(statements: Sequence[ast.stmt]) -> dict[str, float]:
    """Return the variables that plain assignments have left with a number."""
    names: dict[str, float] = {}
    for one in statements:
        value = one.value if isinstance(one, ast.Assign | ast.AnnAssign) else None
        number = _number(worked_out(value, names)) if value else None
        for node in ast.walk(one):
            if isinstance(node, ast.Name) and not isinstance(node.ctx, ast.Load):
                names.pop(node.id, None)
                if number is not None and abs(number) < 1e300:  # or squaring would never end
                    names[node.id] = number
    return names


class _Arithmetic(ast.NodeTransformer):
    def __init__(self, names: Mapping[str, float]) -> None:
        self._names = names

    def visit_Name(self, node: ast.Name) -> ast.expr:
        return ast.Constant(self._names[node.id]) if node.id in self._names else node

    def visit_Call(self, node: ast.Call) -> ast.expr:
        self.generic_visit(node)
        work, given = _FUNCTIONS.get(getattr(node.func, "id", "")), list(map(_number, node.args))
        if work is None or node.keywords or any(abs(one or 0) > 100 for one in given[1:]):
            return node
        try:
            return node if None in given else ast.Constant(work(*given))
        except (ArithmeticError, TypeError, ValueError):
            return node

    def visit_BinOp(self, node: ast.BinOp) -> ast.expr:
        self.generic_visit(node)
        left, right, work = _number(node.left), _number(node.right), _WORK.get(type(node.op))
        if left is None or right is None or work is None:
            return node
        if isinstance(node.op, ast.Pow) and (abs(left) > _LARGEST[0] or abs(right) > _LARGEST[1]):
            return node
        try:
            return ast.copy_location(ast.Constant(work(left, right)), node)
        except ArithmeticError:
            return node


def _number(node: ast.expr) -> float | None:
    """Return the number that stands here, with its sign; None for anything else."""
    if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.USub):
        positive = _number(node.operand)
        return None if positive is None else -positive
    value: Any = node.value if isinstance(node, ast.Constant) else None
    return value if isinstance(value, int | float) and not isinstance(value, bool) else None
