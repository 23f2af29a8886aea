"""Small changes to a solution, each of which removes a line or weakens a condition."""

from __future__ import annotations

import ast
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from difflib import unified_diff
from functools import lru_cache
from textwrap import dedent

from dsviz.grading._in_kernel.program import without_markers
from dsviz.grading._lab_data.guide import Guide

CONTEXT = 6  # unchanged lines on each side of a change
LONGEST_LOOP = 100_000  # iterations of a `while` loop, which a change can make endless
_EXITS = (ast.Return, ast.Continue, ast.Break, ast.Raise)
_WEAKER = {ast.Gt: ">=", ast.Lt: "<="}

#: A part of a cell, and the text that replaces it. A statement without text loses its lines.
_Edit = tuple[ast.stmt | ast.expr, str]


@dataclass(frozen=True)
class Change:
    """`source` is the changed cell. Each line of `diff` begins with a space, "-" or "+"."""

    cell: str
    method: str
    line: int
    source: str
    diff: tuple[str, ...]


def changes(guide: Guide, code: Mapping[str, str]) -> list[Change]:
    """Return every change to the methods and functions in the steps' cells."""
    found: dict[str, Change] = {}
    for step in guide.steps:
        source = without_markers(code.get(step.id, "")) + "\n"
        for name, function in _functions(ast.parse(source)):
            for node, text in _edits(function, source):
                changed = _edited(source, node, text)
                if _is_python(changed):
                    diff = _diff(source, changed, function)
                    found.setdefault(changed, Change(step.id, name, node.lineno, changed, diff))
    return list(found.values())


def _functions(tree: ast.Module) -> Iterator[tuple[str, ast.FunctionDef]]:
    for node in tree.body:
        if isinstance(node, ast.FunctionDef):
            yield node.name, node
        elif isinstance(node, ast.ClassDef):
            methods = (one for one in node.body if isinstance(one, ast.FunctionDef))
            yield from ((f"{node.name}.{one.name}", one) for one in methods)


def _edits(function: ast.FunctionDef, source: str) -> Iterator[_Edit]:
    for node in ast.walk(function):
        for block in (getattr(node, "body", None), getattr(node, "orelse", None)):
            for statement in block if isinstance(block, list) else ():
                if _can_be_removed(statement, source):
                    yield statement, "" if len(block or ()) > 1 else "pass"
        yield from _weakened(node, source)


def _can_be_removed(statement: ast.stmt, source: str) -> bool:
    """Removing a local variable or a `return` with a value would only cause an exception."""
    if source.split("\n")[statement.lineno - 1].encode()[: statement.col_offset].strip():
        return False
    match statement:
        case ast.Expr(ast.Call(func=function)):
            return ast.unparse(function) not in ("print", "self.log")
        case ast.Assign(targets=[target, *_]) | ast.AugAssign(target=target):
            return not isinstance(target, ast.Name | ast.Tuple)
        case ast.If(body=[*_, last], orelse=[]):
            is_elif = (ast.get_source_segment(source, statement) or "").startswith("elif")
            return isinstance(last, _EXITS) and not is_elif
    return isinstance(statement, ast.Delete)


def _weakened(node: ast.AST, source: str) -> Iterator[_Edit]:
    def text(part: ast.expr) -> str:
        written = ast.get_source_segment(source, part) or ""
        loose = isinstance(part, ast.BoolOp | ast.IfExp | ast.NamedExpr | ast.Lambda)
        return f"({written})" if loose else written

    match node:
        case ast.BoolOp(op=operator, values=values):
            word = " and " if isinstance(operator, ast.And) else " or "
            for dropped in values:
                yield node, word.join(text(one) for one in values if one is not dropped)
        case ast.If(test=test, body=[*_, last], orelse=[]) if not isinstance(last, _EXITS):
            if not isinstance(test, ast.BoolOp):
                yield test, "True"
        case ast.Compare(left=left, ops=[operator], comparators=[right]):
            if type(operator) in _WEAKER:
                yield node, f"{text(left)} {_WEAKER[type(operator)]} {text(right)}"
        case ast.Call(func=ast.Name(id="max" | "min"), args=[_, _] as operands, keywords=[]):
            yield from ((node, text(one)) for one in operands)


def _edited(source: str, node: ast.stmt | ast.expr, text: str) -> str:
    lines, last = source.encode().splitlines(keepends=True), node.end_lineno or node.lineno
    before, after = (
        lines[node.lineno - 1][: node.col_offset],
        lines[last - 1][node.end_col_offset :],
    )
    after = b"\n" if isinstance(node, ast.stmt) else after  # a comment goes with its statement
    lines[node.lineno - 1 : last] = [before + text.encode() + after] if text else []
    return b"".join(lines).decode()


def _is_python(source: str) -> bool:
    try:
        ast.parse(source)
    except SyntaxError:
        return False
    return True


def _diff(source: str, changed: str, function: ast.FunctionDef) -> tuple[str, ...]:
    old, new = source.split("\n"), changed.split("\n")
    start, end = function.lineno - 1, function.end_lineno or function.lineno
    parts = (old[start:end], new[start : end + len(new) - len(old)])
    before, after = (dedent("\n".join(part)).split("\n") for part in parts)
    return tuple(line for line in unified_diff(before, after, n=CONTEXT))[3:]


def runnable(code: Mapping[str, str], change: Change | None = None) -> dict[str, str]:
    """Return the cells with a change, in a form that can be executed again and that always ends."""
    cells = {**code, change.cell: change.source} if change else code
    return {cell: _bounded(source) for cell, source in cells.items()}


@lru_cache(maxsize=64)
def _bounded(source: str) -> str:
    tree = ast.parse(source)
    # A cell may end in a call of `check`, or display something.
    tree.body = [one for one in tree.body if not isinstance(one, ast.Expr)]
    return ast.unparse(_LoopLimit().visit(tree))


class _LoopLimit(ast.NodeTransformer):
    """A notebook or a page would hang in an endless loop, so it becomes an exception."""

    def visit_While(self, node: ast.While) -> list[ast.stmt]:
        self.generic_visit(node)
        left = f"_iterations_left_{node.lineno}"
        count = f"{left} -= 1\nif {left} < 0:\n    raise RuntimeError('an endless loop')"
        node.body[:0] = ast.parse(count).body
        return [*ast.parse(f"{left} = {LONGEST_LOOP}").body, node]
