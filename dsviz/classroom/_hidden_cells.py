"""Finds the hidden tests in the notebook of an instructor's own lab. Raises DsvizError."""

import ast
import re
import sys
from collections.abc import Iterator, Mapping, Sequence

from dsviz._cells.magics import python_of
from dsviz._cells.statements import Statement
from dsviz.classroom._edits import Notebook
from dsviz.errors import DsvizError
from dsviz.grading._declared.hidden import VARIABLE
from dsviz.grading._declared.labs import is_answer, needed_for
from dsviz.grading._notebook.cell import Cell

_MARKERS = "`### BEGIN HIDDEN TESTS` and `### END HIDDEN TESTS`"


def hidden_program(
    notebook: Notebook, hidden_lines: Mapping[int, Sequence[range]], classes: Sequence[str]
) -> dict[str, str]:
    """Return the statements that the hidden tests need, with the solution's `classes`, by cell."""
    cells = {
        number: Cell(f"{number} of the instructor's notebook", python_of(cell.source))
        for number, cell in enumerate(notebook.cells, 1)
        if cell.cell_type == "code"
    }
    for number in hidden_lines:
        try:
            ast.parse(cells[number].source)
        except SyntaxError as error:
            raise DsvizError(f"cell {number}, line {error.lineno}: {error.msg}") from None
    parts = [(number, one) for number, cell in cells.items() for one in cell.parts]
    found = [(number, one) for number, one in parts if calls(one, "hidden_tests")]
    if len(found) > 1:
        raise DsvizError(f"cell {found[1][0]} calls hidden_tests again; give the first call all")
    if not found:
        for number in hidden_lines:
            warning = f"Cell {number} is hidden, but tests nothing without a call of hidden_tests."
            print(warning, file=sys.stderr)
        return {}
    number, call = found[0]
    wrong = set(_subclasses([one for _, one in parts], set(classes)))
    for place, one in parts:
        cell = notebook.cells[place - 1]
        is_cut = is_answer(cell) or "BEGIN SOLUTION" in cell.source
        is_hidden = any(one.lines[0] in lines for lines in hidden_lines.get(place, ()))
        if (one is call or (one.binds & wrong and not is_cut)) and not is_hidden:
            raise DsvizError(
                f"cell {place}, line {one.lines[0] + 1}: students would read this part of the "
                f"hidden tests; put it between {_MARKERS}"
            )
    source = with_result_named(cells[number].source, call, VARIABLE)
    cells[number] = Cell(cells[number].label, f"{source}\n_all = {VARIABLE}, {', '.join(classes)}")
    return needed_for("_all", list(cells.values()))


def _subclasses(parts: Sequence[Statement], bases: set[str]) -> Iterator[str]:
    """Yield the names of the classes that inherit from the solution, and so nearly are it."""
    known = set(bases)
    for node in (one.node for one in parts if isinstance(one.node, ast.ClassDef)):
        if node.name not in bases and known.intersection(map(ast.unparse, node.bases)):
            known.add(node.name)
            yield node.name


def calls(statement: Statement, function: str) -> bool:
    """Whether a statement is a call of this function, whose result it may assign."""
    call = getattr(statement.node, "value", None)
    return isinstance(call, ast.Call) and ast.unparse(call.func).endswith(function)


def with_result_named(source: str, call: Statement, name: str) -> str:
    """Return a cell in which the result of a call is assigned to `name`."""
    lines = source.split("\n")
    lines[call.lines[0]] = re.sub(r"^(\w+ *= *)?", f"{name} = ", lines[call.lines[0]], count=1)
    return "\n".join(lines)
