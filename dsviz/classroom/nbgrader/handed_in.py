"""What was handed in, made into a notebook that nbgrader can take, whatever it is.

nbgrader stops at a file that is not JSON, at a grade id that is there twice and at a missing cell,
and the student then has 0 points in its export, as if nothing were wrong. So nbgrader never gets
the file itself: it gets the text of its cells, put into a notebook whose graded cells are those of
the master, each of them once.
"""

from __future__ import annotations

from glob import glob
from pathlib import Path
from typing import Any

from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook

from dsviz.grading.lab import Lab, lab_names
from dsviz.grading.submission import grade_id, source_of, submitted

MAX_TEXT = 20_000  # characters of a cell that is no answer; who reads more?


def rebuilt(notebook: dict[str, Any] | None, master: Any, lab: Lab, why_not: str = "") -> Any:
    """Return a stored notebook, with the graded cells of `master`.

    Without one, return the master's cells without answers, after the sentence `why_not`.
    """
    wanted = {
        cell.metadata.nbgrader.grade_id: cell
        for cell in master.cells
        if "grade_id" in cell.metadata.get("nbgrader", {})
    }
    given: list[Any] = notebook["cells"] if notebook else []
    chosen = submitted(notebook, lab).cells if notebook else {}
    cells: list[Any] = [] if notebook else [new_markdown_cell(why_not)]
    last = {grade_id(cell, wanted): place for place, cell in enumerate(given)}
    for place, cell in enumerate(given):
        name = grade_id(cell, wanted)
        if name is not None and last[name] == place:
            cells.append(_graded(wanted[name], chosen.get(name, source_of(cell))))
        else:
            make = new_code_cell if cell.get("cell_type") == "code" else new_markdown_cell
            cells.append(make(source_of(cell)[:MAX_TEXT]))
    for name, cell in wanted.items():
        if name not in last:
            answer = cell.metadata.nbgrader.get("solution")
            cells.append(_graded(cell, f"# {name}: this cell was not submitted" if answer else ""))
    about = {key: master.metadata[key] for key in ("dsviz", "kernelspec") if key in master.metadata}
    return new_notebook(cells=cells, metadata=about)


def _graded(cell: Any, source: str) -> Any:
    """Return a cell of the master with another text; of locked ones nbgrader restores its own."""
    about = {"nbgrader": dict(cell.metadata.nbgrader)}
    return new_code_cell(source, metadata=about, id=cell.metadata.nbgrader.grade_id)


def by_names_of_labs(autograde: Any) -> None:
    """Let nbgrader take a lab from every student's folder, whatever the notebook is called.

    It takes notebooks that are called like the master, and of the others only warns. So it gets
    that name, and `SubmissionExporter` reads what stands for it.
    """
    course = autograde.coursedir
    slug = course.assignment_id
    if slug in lab_names() and course.notebook_id in ("*", slug):
        for folder in glob(autograde._format_source(slug, course.student_id)):
            autograde.assignments[folder] = [str(Path(folder) / f"{slug}.ipynb")]
