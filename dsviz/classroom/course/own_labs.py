"""Turns the one notebook of an instructor's own lab into a complete one, with its checks."""

import ast
import json
import re
from collections.abc import Mapping
from copy import deepcopy
from typing import Any

import nbformat
from nbformat.v4 import new_code_cell, new_markdown_cell

from dsviz._cells.magics import python_of
from dsviz._cells.side_effects import with_side_effects
from dsviz._cells.statements import Statement, needed, statements
from dsviz._prose import as_markdown, counted
from dsviz.check.explorer.workload import Extra
from dsviz.classroom.course.cutting import remove_private_parts
from dsviz.classroom.course.edits import HIDDEN, Notebook, digest
from dsviz.classroom.course.hidden_cells import calls, hidden_program, with_result_named
from dsviz.errors import DsvizError, listed
from dsviz.grading._declared.credit import FAILS, HOLDS, WITHOUT_FAULTS
from dsviz.grading._declared.declaration import VARIABLE, VERSION, declared_by
from dsviz.grading._declared.labs import SET_UP, is_answer, program_of
from dsviz.grading._declared.measuring import effects_of, measured
from dsviz.grading._declared.search import PROGRESS, Rules
from dsviz.grading._in_kernel.dry_run import missing_library
from dsviz.grading._lab_data.custom import Custom
from dsviz.grading.lab import Lab, passing
from dsviz.grading.release import cut
from dsviz.grading.source import compiled, executed, first_error
from dsviz.grading.submission import submitted

_GRADING = """\
## How this lab is graded

{rules}

You pass only if you keep every rule, and then get all {total} points. Otherwise:

- **If your code fails only in runs with faults,** a rule that it keeps gives {holds}% of its \
points, and any other {fails}%. Breaking rule {progress} or {errors} counts against all the others.
- **If it fails in a run without faults,** it gets up to {without}% of the points, whichever \
rules it keeps. The share depends on how many operations succeed, and on whether it writes to a \
disk and sends messages where the instructor's solution does.

{faults} After the last fault, your nodes have at least {recovery:,} ms to recover.

Run the next two cells. The check tries a few runs, and plays one that fails."""
_EXTRA = {
    Extra.READS: " Clients may repeat their reads at any time.",
    Extra.WRITES: " Clients may repeat any operation with other values, and give up on it early.",
}
_SEARCH = """\
Passing does not prove that your code is correct. The next cell searches hundreds of runs with \
faults. Grading does the same, with other seeds."""
_SUBMIT = """\
## Submit

Run the next cell, and press **Save and grade** to see your grade. You need {passing} of {total} \
points to pass."""


def completed(slug: str, notebook: Notebook) -> Custom:
    """Add the cells that check and submit the lab, and return what the grader needs.

    This runs the declaration and the solution. Raises DsvizError, and what their code raises.
    """
    whole = deepcopy(notebook)
    remove_private_parts(notebook)
    _mark_cells(notebook)
    handout = cut(notebook)
    program = program_of(handout)
    _require_nothing_private(whole, program)
    declaration = declared_by(program)
    answers = [cell for cell in notebook.cells if is_answer(cell)]
    homes = {name: cell.id for cell in answers for name in _defined_in(cell)}
    homes = {name: id for name, id in homes.items() if name in declaration.classes}
    if missing := {*declaration.classes} - {*homes}:
        advice = "put `### BEGIN SOLUTION` and `### END SOLUTION` around what students write"
        raise DsvizError(f"no solution cell defines the class {listed(missing)}; {advice}")
    outline = Lab(slug, "", homes, (), (), ())
    solution = submitted(notebook, outline)
    if problem := missing_library(solution):
        raise DsvizError(f"{problem}. Of dsviz, it can use only Node, Message and DiskError")
    classes = executed(compiled(solution.code()))
    if not classes.keys() >= outline.classes.keys():
        raise first_error(classes) or DsvizError("the solution's classes are not defined")
    texts = (cell.source for cell in notebook.cells if cell.cell_type == "markdown")
    title = [*re.findall(r"(?m)^# (.+)", "\n".join(texts)), slug][0]
    found = {"title": title, "classes": outline.classes} | measured(declaration, classes)
    found["digest"] = digest({"cells": [{"source": one} for one in program.values()]})
    found = json.loads(json.dumps(found))  # as it is read back from the notebook
    if title == slug:
        notebook.cells.insert(0, new_markdown_cell(f"# {slug}", id="dsviz-title"))
    # Not even an empty cell is left where the hidden tests were.
    notebook.cells = [cell for cell in notebook.cells if cell.source.strip() or is_answer(cell)]
    notebook.cells += _ending(slug, declaration.points, found, Rules(declaration, found))
    hidden = hidden_program(whole, declaration.classes)
    effects = effects_of(declaration, classes)
    course = {"version": VERSION, "measured": found, "effects": effects}
    course |= {"hidden_tests": True} if hidden else {}
    notebook.metadata.dsviz = nbformat.from_dict({"lab": slug, "course": course})
    return Custom(
        {}, program, found, solution.cells, submitted(handout, outline).cells, hidden, effects
    )


def _parts(cell: Any) -> list[Statement]:
    return statements(python_of(cell.source)) if cell.cell_type == "code" else []


def _defined_in(cell: Any) -> list[str]:
    own = (one for one in _parts(cell) if not isinstance(one.node, ast.Import | ast.ImportFrom))
    return [name for one in own for name in sorted(one.binds)]


def _mark_cells(notebook: Notebook) -> None:
    """Name each answer after what it defines, because a copied cell keeps its grade id."""
    declares = [(c, s) for c in notebook.cells for s in _parts(c) if calls(s, "declare_lab")]
    if len(declares) != 1:
        raise DsvizError(
            f"it has {counted(len(declares), 'call')} of declare_lab, but the grader needs one, at "
            'the top level of a cell; see "A lab of your own" in docs/own-course.md'
        )
    notebook.metadata.pop("dsviz", None)
    (home, call), ids = declares[0], set[str]()
    for number, cell in enumerate(notebook.cells, 1):
        is_solution = is_answer(cell) or "BEGIN SOLUTION" in cell.source
        is_locked = cell.metadata.pop("nbgrader", {}).get("locked") or cell is home
        if is_solution and cell is home:
            raise DsvizError(
                f"cell {number} declares the lab, which students must read, and has a solution "
                "too; move the call of declare_lab to a new cell below it"
            )
        if is_solution:
            name = re.sub(r"[^a-z0-9]+", "-", "".join(["answer-", *_defined_in(cell)[:1]]).lower())
            cell.id = name[:60] if name[:60] not in ids else f"answer-{number}"
            cell.metadata.update(_nbgrader(cell.id, solution=True))
            ids.add(cell.id)
        elif is_locked:
            cell.metadata.update(editable=False, deletable=False)
    home.source = with_result_named(python_of(home.source), call, VARIABLE)


def _require_nothing_private(whole: Notebook, program: Mapping[str, str]) -> None:
    """A check might use a private name only once it has found a violation."""
    parts = with_side_effects([one for source in program.values() for one in statements(source)])
    undefined = needed([VARIABLE], parts)[1].difference(*(one.binds for one in parts))
    private = (one for cell in whole.cells for one in _parts(cell))
    if used := undefined & {name for one in private for name in one.binds}:
        raise DsvizError(
            f"the declaration uses {listed(used)} from a solution cell or from hidden tests, but "
            "has to run without them; take the students' classes as parameters, and move only "
            "what students may read to another cell"
        )


def _nbgrader(id: str, **flags: Any) -> dict[str, Any]:
    """Return the metadata of a cell that nbgrader knows by this id."""
    about = dict.fromkeys(("grade", "solution", "task"), False) | {"schema_version": 3}
    return {"nbgrader": about | {"grade_id": id, "locked": "solution" not in flags} | flags}


def _ending(slug: str, points: Mapping[str, int], found: dict[str, Any], rules: Rules) -> list[Any]:
    total, classes = sum(points.values()), ", ".join(found["classes"])
    items = [
        f"**{as_markdown(name)}** ({counted(worth, 'point')})" for name, worth in points.items()
    ]
    items += [f"**{PROGRESS}:** the same operations succeed as with the instructor's solution"]
    items += ["**no errors:** no handler raises an exception"]
    grading = _GRADING.format(
        rules="\n".join(f"{number}. {item}" for number, item in enumerate(items, 1)),
        progress=len(items) - 1, errors=len(items), total=total,
        holds=HOLDS, fails=FAILS, without=WITHOUT_FAULTS,
        faults=f"{rules.allowed}{_EXTRA.get(rules.extra, '')}", recovery=rules.recovery,
    )  # fmt: skip
    opening = (
        "# Run this cell: it sets up the checks, with the timing of the instructor's solution.\n"
        "from dsviz import check, open_lab\n\n"
        f'lab = open_lab("{slug}", {VARIABLE}, {found!r})'
    )
    submit = "# Run this cell to get the button that grades this notebook.\nlab.submit()"
    graded = _nbgrader("check-all", grade=True, points=total)
    return [
        new_markdown_cell(grading, id="dsviz-grading"),
        new_code_cell(opening, id=SET_UP, metadata=HIDDEN | _nbgrader(SET_UP)),
        new_code_cell(f"check({classes}, lab=lab.name)", id="check-all", metadata=graded),
        new_markdown_cell(_SEARCH, id="dsviz-search-text"),
        new_code_cell(f"lab.search({classes})", id="dsviz-search"),
        new_markdown_cell(_SUBMIT.format(passing=passing(total), total=total), id="dsviz-hand-in"),
        new_code_cell(submit, id="dsviz-submit", metadata=dict(HIDDEN)),
    ]
