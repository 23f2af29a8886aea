"""Chooses the cells that *Continue* runs to make a saved view live.

Nothing here may import `dsviz.lesson`, which has to be imported by a cell to count cells correctly.
"""

from __future__ import annotations

import json
import re
from collections.abc import Container, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from dsviz._resume.cells import CodeCell, Kernel, UnclearError
from dsviz.web.needs import needs

_GRADES = re.compile(r"^\s*[%!].*\bdsviz grade\b", re.MULTILINE)


@dataclass
class Plan:
    """The ids of the cells to run, in order, or else a problem and the id of its cell."""

    cells: list[str]
    problem: str = ""
    culprit: str = ""

    def _repr_json_(self) -> dict[str, Any]:
        return asdict(self)


def plan(
    notebook: dict[str, Any], id: str, history: Sequence[str] = (), names: Container[str] = ()
) -> Plan:
    """Return what to run for a cell, in a kernel that has run `history` and has these variables."""
    code = [data for data in notebook["cells"] if data["cell_type"] == "code"]
    cells = [CodeCell(place, data) for place, data in enumerate(code)]
    target = next(cell for cell in cells if cell.id == id)
    kernel = Kernel([source.strip() for source in history], names)
    try:
        if (notebook["metadata"].get("dsviz") or {}).get("lab"):
            from dsviz._resume.lab import cells_in_lab  # a lesson need not wait for the grader

            chosen = cells_in_lab(notebook["metadata"], cells, target, kernel)
        else:
            above = needs([cell.python for cell in cells])[target.place]
            chosen = kernel.still_to_run([cells[place] for place in above], target, cells)
        for cell in chosen:
            if _GRADES.search(cell.source):
                raise UnclearError(f"That would start a grade. Run {cell} yourself.", cell)
    except UnclearError as error:
        return Plan([], str(error), error.cell.id)
    return Plan([cell.id for cell in chosen])


def reply_to(request: str, shell: Any) -> Plan:
    """Answer ``labextension/lib/resume.js``."""
    notebook, id = json.loads(request)
    return plan(notebook, id, shell.history_manager.input_hist_raw[1:], shell.user_ns)
