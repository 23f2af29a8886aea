"""Finds the hidden tests in the notebook of an instructor's own lab. Raises DsvizError."""

import ast
import re
import sys
from collections.abc import Sequence

from dsviz._cells.magics import python_of
from dsviz._cells.statements import Statement, needed
from dsviz.classroom.course.cutting import without_mark_schemes
from dsviz.classroom.course.edits import Notebook
from dsviz.classroom.course.regions import HIDDEN_TESTS, regions_in
from dsviz.errors import DsvizError
from dsviz.grading._declared.hidden import VARIABLE
from dsviz.grading._declared.labs import is_answer, needed_for
from dsviz.grading._notebook.cell import Cell

_MARKERS = "`### BEGIN HIDDEN TESTS` and `### END HIDDEN TESTS`"


def hidden_program(notebook: Notebook, classes: Sequence[str]) -> dict[str, str]:
    """Return the statements that the hidden tests need, with the solution's `classes`, by cell."""
    code = {n: cell for n, cell in enumerate(notebook.cells, 1) if cell.cell_type == "code"}
    regions = {number: regions_in(cell.source, number) for number, cell in code.items()}
    cells = {
        n: Cell(
            f"{n} of the instructor's notebook", python_of(without_mark_schemes(cell.source, n))
        )
        for n, cell in code.items()
    }
    places = {one: number for number, cell in cells.items() for one in cell.parts}
    found = [one for one in places if calls(one, "hidden_tests")]
    hidden = [n for n in code if any(one.kind == HIDDEN_TESTS for one in regions[n])]
    if len(found) > 1:
        raise DsvizError(
            f"cell {places[found[1]]} calls hidden_tests again; give the first call all"
        )
    for one in _private([*places], found, classes) if found or hidden else ():
        number, line = places[one], one.lines[0]
        is_cut_whole = is_answer(code[number]) and not regions[number]
        if not (is_cut_whole or any(line in lines for _, lines in regions[number])):
            raise DsvizError(
                f"cell {number}, line {line + 1}: students would read this part of the hidden "
                f"tests; put it into a cell of its own, between {_MARKERS}"
            )
    program = {}
    for call in found:
        cell = cells[places[call]]
        source = with_result_named(cell.source, call, VARIABLE)
        cells[places[call]] = Cell(cell.label, f"{source}\n_all = {VARIABLE}, {', '.join(classes)}")
        program = needed_for("_all", list(cells.values()))
    for number in (one for one in hidden if cells[one].label not in program):
        print(f"Cell {number} is hidden, but no call of hidden_tests uses it.", file=sys.stderr)
    return program


def _private(
    parts: Sequence[Statement], found: Sequence[Statement], classes: Sequence[str]
) -> list[Statement]:
    """Return the call of hidden_tests, what it names, and what nearly is the solution."""
    definitions = [one for one in parts if isinstance(one.node, ast.ClassDef | ast.FunctionDef)]
    names, heirs = {name for call in found for name in call.uses}, set(classes)
    for node in (one.node for one in definitions if isinstance(one.node, ast.ClassDef)):
        if heirs.intersection(bases := [*map(ast.unparse, node.bases)]):
            heirs.add(node.name)
            names.update((node.name, *bases))
    declared = (name for one in parts if calls(one, "declare_lab") for name in one.uses)
    public = needed([*classes, *declared], parts)[0]
    return [*found, *(one for one in definitions if one.binds & names and one not in public)]


def calls(statement: Statement, function: str) -> bool:
    """Whether a statement is a call of this function, whose result it may assign."""
    call = getattr(statement.node, "value", None)
    return isinstance(call, ast.Call) and ast.unparse(call.func).endswith(function)


def with_result_named(source: str, call: Statement, name: str) -> str:
    """Return a cell in which the result of a call is assigned to `name`."""
    lines = source.split("\n")
    lines[call.lines[0]] = re.sub(r"^(\w+ *= *)?", f"{name} = ", lines[call.lines[0]], count=1)
    return "\n".join(lines)
