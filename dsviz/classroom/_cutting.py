"""Takes what is private out of the notebook of an instructor's own lab. Raises DsvizError."""

import ast
from typing import Any
from urllib.parse import unquote

from dsviz._cells.magics import python_of
from dsviz.classroom._edits import Notebook
from dsviz.classroom._regions import HIDDEN_TESTS, SOLUTION, Region, regions_in, replaced
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import is_answer
from dsviz.grading.release import STUB, definable

_WRITTEN = (
    "cell {} is a written question, which the grader cannot grade, and students would read all of "
    "it, also a model answer. Delete the cell, and ask the question on your course platform"
)
_POINTS = (
    "cell {} has points, but only declare_lab gives points. Delete the cell, and put what students "
    'must not see into hidden tests; see "Hidden tests" in docs/own-lab-grading.md'
)


def remove_private_parts(notebook: Notebook) -> dict[int, list[range]]:
    """Remove hidden tests and mark schemes, and note in each answer what students get instead.

    Returns the lines that had hidden tests, by the number of their cell.
    """
    hidden = {}
    for number, cell in enumerate(notebook.cells, 1):
        regions = regions_in(cell.source, number)
        solutions = [one for one in regions if one.kind == SOLUTION]
        others = [one for one in regions if one.kind != SOLUTION]
        _require_gradable(cell, number, bool(solutions))
        if tests := [one.lines for one in regions if one.kind == HIDDEN_TESTS]:
            if cell.cell_type != "code" or solutions or is_answer(cell):
                raise DsvizError(
                    f"cell {number} has hidden tests, which need a code cell without a solution; "
                    "move them, with their markers, to a new cell"
                )
            hidden[number] = tests
        if solutions:
            # `ClearLabSolutions` hands out these lines, and would hand out a "starter" uncut.
            cell.metadata.stub = _students_version(cell.source, number).split("\n")
            cell.metadata.tags = [tag for tag in cell.metadata.get("tags", ()) if tag != "starter"]
            if not cell.metadata.tags:
                del cell.metadata["tags"]
        cell.source = replaced(cell.source, others)
        for name in list(cell.get("attachments", ())):
            if f"attachment:{name}" not in f"{cell.source} {unquote(cell.source)}":
                del cell.attachments[name]
    return hidden


def _require_gradable(cell: Any, number: int, has_solution: bool) -> None:
    about = cell.metadata.get("nbgrader", {})
    has_points = about.get("grade") or about.get("task")
    is_solution = has_solution or is_answer(cell)
    if (is_solution and has_points) or (cell.cell_type != "code" and (is_solution or has_points)):
        raise DsvizError(_WRITTEN.format(number))
    if has_points:
        raise DsvizError(_POINTS.format(number))


def _students_version(source: str, number: int) -> str:
    regions = regions_in(source, number)
    source_alone = replaced(source, (one for one in regions if one.kind != SOLUTION))
    cut = replaced(source_alone, regions_in(source_alone, number), STUB)
    if _compiles(source_alone) and not _compiles(cut):
        culprits = (one for one in regions if not _compiles(replaced(source, [one], STUB)))
        raise DsvizError(_not_whole(number, next(culprits, regions[0])))
    return definable(cut)


def _not_whole(number: int, region: Region) -> str:
    return (
        f"cell {number} would not compile without its lines {region.lines.start + 1} to "
        f"{region.lines.stop}; move those markers apart until they enclose whole statements"
    )


def _compiles(source: str) -> bool:
    try:
        ast.parse(python_of(source))
    except SyntaxError:
        return False
    return True
