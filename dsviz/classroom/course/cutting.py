"""Takes what is private out of the notebook of an instructor's own lab. Raises DsvizError."""

import ast
from collections.abc import Sequence
from typing import Any
from urllib.parse import unquote

from dsviz._cells.magics import python_of
from dsviz.classroom.course.edits import Notebook
from dsviz.classroom.course.regions import (
    HIDDEN_TESTS,
    MARK_SCHEME,
    SOLUTION,
    Region,
    regions_in,
    replaced,
)
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import is_answer
from dsviz.grading.release import STUB, definable

_WRITTEN = (
    "cell {} is a written question, which the grader cannot grade, and students would read all of "
    "it, also a model answer. Delete the cell, and ask the question on your course platform"
)
_POINTS = (
    'cell {} has points, but only declare_lab gives points; see "A lab of your own" in '
    "docs/own-course.md. Delete the cell, and put what students must not see into hidden tests"
)


def remove_private_parts(notebook: Notebook) -> None:
    """Remove hidden tests and mark schemes, and note in each answer what students get instead."""
    for number, cell in enumerate(notebook.cells, 1):
        regions = regions_in(cell.source, number)
        solutions = [one for one in regions if one.kind == SOLUTION]
        others = [one for one in regions if one.kind != SOLUTION]
        _require_gradable(cell, number, bool(solutions))
        if any(one.kind == HIDDEN_TESTS for one in regions):
            if cell.cell_type != "code" or solutions or is_answer(cell):
                raise DsvizError(
                    f"cell {number} has hidden tests, which need a code cell without a solution; "
                    "move them, with their markers, to a new cell"
                )
            _require_whole_statements(cell.source, number, regions)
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


def _require_gradable(cell: Any, number: int, has_solution: bool) -> None:
    about = cell.metadata.get("nbgrader", {})
    has_points = about.get("grade") or about.get("task")
    is_solution = has_solution or is_answer(cell)
    if (is_solution and has_points) or (cell.cell_type != "code" and (is_solution or has_points)):
        raise DsvizError(_WRITTEN.format(number))
    if has_points:
        raise DsvizError(_POINTS.format(number))


def _require_whole_statements(source: str, number: int, regions: Sequence[Region]) -> None:
    """What is cut out of a function would be missing from the grader's copy of it too."""
    try:
        body = ast.parse(python_of(without_mark_schemes(source, number))).body
    except SyntaxError as error:
        raise DsvizError(f"cell {number}, line {error.lineno}: {error.msg}") from None
    for kind, lines in regions:
        first = next((one for one in body if (one.end_lineno or 0) > lines.start), None)
        is_indented = first is not None and first.lineno <= lines.start
        is_left = any(
            one.lineno - 1 in lines and (one.end_lineno or 0) > lines.stop for one in body
        )
        if kind == HIDDEN_TESTS and (is_indented or is_left):
            raise DsvizError(
                f"cell {number}, line {lines.start + 1}: hidden tests cannot be a part of a "
                "function or a class. Move them, with their markers, to a new cell, and see "
                '"Hidden tests" in docs/own-lab-grading.md'
            )


def without_mark_schemes(source: str, number: int) -> str:
    """Return a cell in which the lines of its mark schemes, which need not be Python, are empty."""
    schemes = [one.lines for one in regions_in(source, number) if one.kind == MARK_SCHEME]
    lines = enumerate(source.split("\n"))
    return "\n".join("" if any(n in one for one in schemes) else line for n, line in lines)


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
        compile(python_of(source), "cell", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)
    except SyntaxError:
        return False
    return True
