"""A submission's code cells, made into classes: the same way for practice, tests and the judge.

Only the process of a node (`dsviz.grading.sandbox.child`), a learner's own kernel and tests on
trusted code call `executed`.
"""

from __future__ import annotations

import ast
import linecache
import sys
from collections.abc import Mapping
from functools import lru_cache
from inspect import CO_COROUTINE
from types import CodeType, ModuleType
from typing import Any

from dsviz.errors import DsvizError
from dsviz.sim.disk import DiskError
from dsviz.sim.node import Node
from dsviz.trace import Message

#: What a graded cell finds without importing it; ``from dsviz import Node`` works as well.
GIVEN = {"Node": Node, "Message": Message, "DsvizError": DsvizError, "DiskError": DiskError}

#: Where `executed` keeps the errors of the statements that failed.
FAILED = "__failed__"
MODULE = "submission"


def compiled(cells: Mapping[str, str]) -> list[CodeType]:
    """Compile cells, named by their grade ids, statement by statement. Nothing is executed.

    A cell with a syntax error defines nothing, as in a notebook, and the other cells still count.
    Its code raises that error, and comes first. Raises ValueError for text with a zero byte.
    """
    codes: list[CodeType] = []
    broken: list[CodeType] = []
    flags = ast.PyCF_ALLOW_TOP_LEVEL_AWAIT  # as in a notebook, where __future__ imports last too
    for name, source in cells.items():
        file = f"<cell {name}>"
        lines = source.splitlines(keepends=True)
        linecache.cache[file] = (len(source), None, lines, file)  # so that errors quote the line
        try:
            statements, flags = _compiled_cell(source, file, flags)
        except SyntaxError as error:
            place = file, error.lineno, error.offset, None
            broken.append(compile(f"raise {type(error).__name__}{error.msg, place}", file, "exec"))
        else:
            codes += statements
    return broken + codes


@lru_cache(maxsize=128)  # finding a cause compiles many variants that differ in one cell
def _compiled_cell(source: str, file: str, flags: int) -> tuple[tuple[CodeType, ...], int]:
    """Return a cell's statements, and the compiler's flags after them."""
    codes = []
    for node in ast.parse(source, file).body:
        code = compile(ast.Module([node], []), file, "exec", flags=flags, dont_inherit=True)
        flags |= code.co_flags & annotations.compiler_flag
        codes.append(code)
    return tuple(codes), flags


def executed(codes: list[CodeType], **names: Any) -> dict[str, Any]:
    """Run compiled cells one after the other in a fresh namespace with `names`, and return it.

    A statement that fails is left out, and its error kept: a cell may end with the picture or the
    check of a notebook, or import a library that its class does not use.
    """
    module = ModuleType(MODULE)
    sys.modules[module.__name__] = module  # dataclasses look their module up
    namespace = module.__dict__
    namespace.update(GIVEN, display=_shown_nowhere, **names)
    for code in codes:
        try:
            if not code.co_flags & CO_COROUTINE:  # nothing is waited for here
                exec(code, namespace)
        except (Exception, SystemExit) as error:
            namespace.setdefault(FAILED, []).append(error)
    return namespace


def first_error(namespace: Mapping[str, Any]) -> BaseException | None:
    """Return the error that most likely explains why `executed` has not defined a class."""
    return next(iter(namespace.get(FAILED, ())), None)


def _shown_nowhere(*things: Any, **options: Any) -> None:
    """Stands for a notebook's `display`."""
