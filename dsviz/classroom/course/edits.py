"""Compares an instructor's copy of one of our labs with the original. See docs/own-course.md."""

import ast
import json
import re
from collections import Counter
from collections.abc import Mapping
from functools import cache
from hashlib import sha256
from pathlib import Path
from typing import Any

from dsviz._cells.magics import python_of
from dsviz._cells.statements import statements
from dsviz.classroom.course.regions import MARKER, regions_in
from dsviz.errors import DsvizError
from dsviz.grading._declared.labs import is_answer
from dsviz.grading.lab import Lab, rounded
from dsviz.grading.submission import source_of

Notebook = Any
KERNEL = {"display_name": "Python 3", "language": "python", "name": "python3"}
HIDDEN = {"jupyter": {"source_hidden": True}, "tags": ["hide-input"]}  # a collapsed cell's metadata

#: For each release, its commit and the `digest` of each solution that was new in it.
RELEASED = Path(__file__).with_name("released_solutions.txt")
#: The ids of the text cells that state what is graded.
GRADED_TEXT = re.compile("rules|questions(-choice)?|estimate-text|interface|toolkit|twist")
_RULE = re.compile(r"^> \*\*Rule \d.*", re.MULTILINE)
_TASK = re.compile("(step|task)-.*|design-text")
# Three signs mark a solution, and a sign that a quote follows may be in a string.
_COMMENT = re.compile(r"""^\s*#(?!##).*|\s#(?!##)(\w'\w|[^"'])*+$""")
_INSTEAD = (
    "Restore the original, and put explanations into cells of their own. To ask for something "
    'else, see "A lab of your own" in docs/own-course.md'
)


def digest(notebook: Notebook) -> str:
    """Return a hash of what is written in a notebook. Running it may add an empty cell."""
    sources = (source_of(cell).strip() for cell in notebook["cells"])
    return sha256(json.dumps([*filter(None, sources)]).encode()).hexdigest()[:12]


@cache
def released() -> frozenset[str]:
    """Return the words of `RELEASED`."""
    return frozenset(RELEASED.read_text(encoding="utf-8").split())


def require_gradable(theirs: Notebook, ours: Notebook) -> None:
    """Raise DsvizError, which names a cell, for an edit that the grader would not follow."""
    if theirs["cells"] == ours["cells"]:  # as in most courses
        return
    kept, original = ({*map(_essence, one["cells"])} for one in (theirs, ours))
    rules, our_rules = (
        {one for cell in notebook["cells"] for one in _rules(cell)} for notebook in (theirs, ours)
    )
    names = {name for cell in ours["cells"] for name in _changed_by(cell)}
    edited = [cell for cell in theirs["cells"] if _essence(cell) not in original]
    untouched = {source_of(cell) for cell in ours["cells"]}
    marked = [
        cell
        for number, cell in enumerate(theirs["cells"], 1)
        if source_of(cell) not in untouched and regions_in(source_of(cell), number)
    ]
    stated = _terms("\n".join(source_of(one) for one in edited if one["cell_type"] == "markdown"))
    for cell in ours["cells"]:
        is_text = cell["cell_type"] == "markdown" and GRADED_TEXT.fullmatch(cell["id"])
        is_graded = is_text or any(_role(cell)) or cell["id"] in ("given", "set-up")
        if (is_graded and _essence(cell) not in kept) or not rules.issuperset(_rules(cell)):
            raise _refusal(cell, "is changed or missing")
        is_reworded = _TASK.fullmatch(cell["id"]) and _essence(cell) not in kept
        if is_reworded and (lost := _terms(source_of(cell)) - stated):
            raise _refusal(cell, f"has lost the number or name {next(iter(lost))}")
    for cell in edited:
        is_marked = cell in marked or re.search(r"declare_lab\(|### BEGIN", source_of(cell))
        if any(_role(cell)) or is_marked or not our_rules.issuperset(_rules(cell)):
            raise _refusal(cell, "adds a rule, an answer or points")
        if changed := names & _changed_by(cell):
            raise _refusal(cell, f"changes {min(changed)}")


def _refusal(cell: Any, problem: str) -> DsvizError:
    start = source_of(cell).strip().partition("\n")[0][:50]
    return DsvizError(
        f"the cell {cell['id']!r} (“{start}”) {problem}, which the grader cannot follow. {_INSTEAD}"
    )


def _essence(cell: Any) -> tuple[object, ...]:
    """Return a cell without its comments and blank lines, but with what decides its cut."""
    about, lines = cell["metadata"], source_of(cell).splitlines()
    if cell["cell_type"] != "code":
        return *source_of(cell).split(), _role(cell)
    code = filter(
        None, ((line if MARKER.search(line) else _COMMENT.sub("", line)).rstrip() for line in lines)
    )
    name = about.get("nbgrader", {}).get("grade_id") if any(_role(cell)) else ""
    tags = {"starter", "design"}.intersection(about.get("tags", ()))
    return *code, name, _role(cell), *sorted(tags), *about.get("stub", ())


def _rules(cell: Any) -> list[str]:
    found = _RULE.findall(source_of(cell)) if cell["cell_type"] == "markdown" else []
    return [" ".join(line.split()) for line in found]


def _terms(text: str) -> Counter[str]:
    """Return what a task asks for exactly: each mention of a number, and the names in its code."""
    names = dict.fromkeys(re.findall(r"`[^`\n]+`", text))
    return Counter([*re.findall(r"\b\d(?:[\d,.]*\d)?", text), *names])


def _changed_by(cell: Any) -> set[str]:
    """Return the names that a cell assigns or modifies, except by imports and ``lab.…``."""
    parts = statements(python_of(source_of(cell))) if cell["cell_type"] == "code" else []
    own = (one for one in parts if not isinstance(one.node, ast.Import | ast.ImportFrom))
    return {name for one in own for name in one.binds | (one.changes - {"lab"})}


def _role(cell: Any) -> tuple[bool, bool]:
    """Return whether a cell is an answer, and whether it has points."""
    about = cell["metadata"].get("nbgrader", {})
    return is_answer(cell), bool(about.get("grade") or about.get("task"))


def points_in(notebook: Notebook) -> dict[str, Any]:
    """Return the points of each graded cell, by its grade id."""
    graded = (cell["metadata"]["nbgrader"] for cell in notebook["cells"] if _role(cell)[1])
    return {one.get("grade_id"): one.get("points") for one in graded}


def graded_cells(worth: Mapping[str, Any], lab: Lab) -> tuple[dict[str, str], Counter[str]]:
    """Return the cell that has the points of each group of questions, and each cell's own points.

    The code has the name "". Groups may share a cell.
    """
    own = [f"check-{one.cell}" for one in lab.questions if f"check-{one.cell}" in worth]
    cells, points = {"": "check-all"}, Counter({"check-all": sum(c.points for c in lab.checks)})
    for one in lab.questions:
        cell = f"check-{one.cell}"
        cells[one.name] = cell if cell in own else [*own, "check-all"][0]
        points[cells[one.name]] += one.points
    return cells, points


def weights_of(notebook: Notebook, lab: Lab) -> dict[str, float]:
    """Return the `Custom.weights` that a notebook's points amount to."""
    worth = points_in(notebook)
    cells, points = graded_cells(worth, lab)
    for cell in points:
        if type(worth.get(cell)) not in (int, float) or not 0 <= worth[cell] <= 10_000:
            raise DsvizError(f"the cell {cell!r} must be worth from 0 to 10,000 points")
    if not rounded(sum(worth.values())):
        raise DsvizError("the lab must be worth more than 0 points")
    weights = {name: worth[cell] / points[cell] for name, cell in cells.items()}
    return {} if set(weights.values()) == {1} else weights
