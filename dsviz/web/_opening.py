"""Reads a notebook that a learner opens on a lab's page. Nothing in it is executed."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from dsviz.errors import DsvizError
from dsviz.grading._lab_data.guide import VERSION
from dsviz.grading._notebook.lab_versions import class_names
from dsviz.grading.lab import Lab
from dsviz.grading.submission import (
    _about,
    _dict,
    _lab_of,
    grade_id,
    is_of_version1,
    notebook_of,
    outline_of,
    source_of,
)

Cell = dict[str, Any]

MAX_CELLS = 1000


def opened(content: bytes, name: str, page: dict[str, Any]) -> dict[str, Any]:
    """Return the learner's work in a file, for the page that shows the notebook `page`.

    That is `answers` by cell id, and the `added` cells. Raises DsvizError for any other file,
    and for another version of the lab, whose cells do not fit the page's steps.
    """
    path = Path(name)
    try:
        notebook = notebook_of(content, path)
    except ImportError:  # of nbformat, which a page does not have
        raise DsvizError(f"{name} uses notebook format 3; save it again in JupyterLab") from None
    if len(notebook["cells"]) > MAX_CELLS:
        raise DsvizError(f"{name} has more than {MAX_CELLS:,} cells; delete some in JupyterLab")
    lab, named = outline_of(page), _about(notebook).get("lab")
    slug = named if "course" in _about(notebook) else _lab_of(notebook, path).slug
    if slug != lab.slug:
        raise DsvizError(f"{name} belongs to lab {slug}; open it on the page of that lab")
    if is_of_version1(notebook, lab):
        raise DsvizError(
            f"{name} is not run because it is version 1 of this lab, whose checks have been "
            "removed, but commit 75bfdb57 of the course can run it. The file and your work on this "
            "page are unchanged"
        )
    if (version := _about(notebook).get("version")) not in (None, VERSION):
        raise DsvizError(f"{name} is version {version!r} of this lab; open it on a newer site")
    return _work(notebook["cells"], page["cells"], lab)


def is_editable(cell: Cell) -> bool:
    """Whether a cell is code that the learner may change."""
    locked = _dict(cell.get("metadata")).get("editable") is False
    return cell.get("cell_type") == "code" and not locked


def _work(cells: Sequence[Cell], page: Sequence[Cell], lab: Lab) -> dict[str, Any]:
    left = {cell["id"]: cell for cell in page}
    named = {_id_among(cell, left) for cell in cells}
    answers, added, previous = {}, [], page[0]["id"]
    for cell in cells:
        source, is_code = source_of(cell), cell.get("cell_type") == "code"
        unnamed = {id: one for id, one in left.items() if id not in named}
        id = _id_among(cell, left) or _recognized(source, is_code, unnamed, lab)
        if id is not None:
            previous = id
            if is_editable(left.pop(id)):
                answers[id] = source
        elif source.strip() and (is_editable(cell) or not is_code):
            kind = "code" if is_code else "markdown"
            added.append({"type": kind, "after": previous, "source": source})
            if sketch := _dict(_dict(cell.get("metadata")).get("dsviz_sketch")):
                added[-1]["sketch"] = sketch
    return {"answers": answers, "added": added}


def _id_among(cell: Cell, page: dict[str, Cell]) -> str | None:
    id = grade_id(cell, page) or cell.get("id")
    same = isinstance(id, str) and id in page and page[id]["cell_type"] == cell.get("cell_type")
    return id if same else None


def _recognized(source: str, is_code: bool, page: dict[str, Cell], lab: Lab) -> str | None:
    """Return the page's cell for one that has lost its id, by its text or by what it defines."""
    ids = [id for id, cell in page.items() if source_of(cell).strip() == source.strip()]
    if is_code:
        ids += [lab.classes.get(name, "") for name in class_names(source)]
        ids += [one.cell for one in lab.questions if re.search(rf"(?m)^{one.variable}\b", source)]
    return next((id for id in ids if id in page), None)
