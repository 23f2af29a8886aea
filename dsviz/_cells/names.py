"""The names that code makes and uses, in the order in which Python evaluates it."""

from __future__ import annotations

import ast
from collections.abc import Sequence


class _Names(ast.NodeVisitor):
    """Collects which names some code makes, and which it uses before it has made them."""

    def __init__(self) -> None:
        self.made: set[str] = set()
        self.needed: set[str] = set()

    def visit_Name(self, node: ast.Name) -> None:
        if not isinstance(node.ctx, ast.Store) and node.id not in self.made:  # `del` needs it too
            self.needed.add(node.id)
        if not isinstance(node.ctx, ast.Load):
            self.made.add(node.id)

    def visit_Assign(self, node: ast.Assign) -> None:
        self._in_order(node.value, *node.targets)

    def visit_AugAssign(self, node: ast.AugAssign) -> None:
        if isinstance(node.target, ast.Name):
            self.visit(ast.Name(node.target.id, ast.Load()))
        self._in_order(node.value, node.target)

    def visit_AnnAssign(self, node: ast.AnnAssign) -> None:
        self._in_order(node.annotation, *([node.value, node.target] if node.value else []))

    def visit_For(self, node: ast.For) -> None:
        self._in_order(node.iter, node.target, *node.body, *node.orelse)

    def visit_alias(self, node: ast.alias) -> None:
        self.made.add((node.asname or node.name).split(".")[0])

    def visit_FunctionDef(self, node: ast.FunctionDef | ast.AsyncFunctionDef) -> None:
        defaults = [*node.args.defaults, *filter(None, node.args.kw_defaults)]
        self._apart([*node.decorator_list, *defaults], _parameters(node.args), node.body)
        self.made.add(node.name)

    visit_AsyncFunctionDef = visit_FunctionDef

    def visit_ClassDef(self, node: ast.ClassDef) -> None:
        self._apart([*node.decorator_list, *node.bases], (), node.body)
        self.made.add(node.name)

    def visit_Lambda(self, node: ast.Lambda) -> None:
        self._apart(node.args.defaults, _parameters(node.args), [node.body])

    def _comprehension(self, node: ast.ListComp | ast.SetComp | ast.GeneratorExp) -> None:
        self._apart((), (), [*_loops(node.generators), node.elt])

    visit_ListComp = visit_SetComp = visit_GeneratorExp = _comprehension

    def visit_DictComp(self, node: ast.DictComp) -> None:
        self._apart((), (), [*_loops(node.generators), node.key, node.value])

    def _in_order(self, *nodes: ast.AST) -> None:
        for node in nodes:
            self.visit(node)

    def _apart(
        self, first: Sequence[ast.AST], arguments: Sequence[ast.arg], body: Sequence[ast.AST]
    ) -> None:
        """Visit a part whose own names are gone behind it."""
        self._in_order(*first)
        before = set(self.made)
        self.made |= {argument.arg for argument in arguments}
        self._in_order(*body)
        self.made = before


def _loops(generators: Sequence[ast.comprehension]) -> list[ast.AST]:
    return [part for one in generators for part in (one.iter, one.target, *one.ifs)]


def _parameters(arguments: ast.arguments) -> list[ast.arg]:
    return [one for one in ast.iter_child_nodes(arguments) if isinstance(one, ast.arg)]
