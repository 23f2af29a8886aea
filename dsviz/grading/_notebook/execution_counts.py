"""Decides which execution counts to believe, for code that no check has recorded.

Counts start again at 1 after a restart, so a notebook may hold counts from several sessions.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from typing import Any

from dsviz.grading._notebook.cell import Cell
from dsviz.grading.lab import Lab

_STEP = re.compile(r"""\bstep\s*=\s*["']([^"']+)""")


def _shows_no_failure(outputs: Any) -> bool:
    """Whether a cell has a list of outputs, and none is an error or a check that did not pass."""
    for output in outputs if isinstance(outputs, list) else ():
        match output:
            case {"output_type": "error"}:
                return False
            case {"data": {"text/plain": str(text) | [str(text), *_]}} if text[:1] in ("✗", "…"):
                return False
    return isinstance(outputs, list)


def unique_counts(cells: Sequence[Cell]) -> list[int]:
    """Return the count of each cell, or 0 if another cell has it too: one of them is outdated."""
    counts = Counter(cell.ran for cell in cells)
    return [cell.ran if counts[cell.ran] == 1 else 0 for cell in cells]


def drafts(lab: Lab, cells: Sequence[Cell]) -> set[Cell]:
    """Return the cells whose counts claim that they replaced a step's answer for no reason.

    The step's check passed with the step's own cell, and was not run again. A correction would
    follow a check that failed. That check still shows its failure, or it was run again, which
    leaves a gap in the counts just before the correction.
    """
    answers = {cell.grade_id: cell for cell in cells if cell.grade_id and cell.ran}
    checks = [cell for cell in cells if any("check" in one.uses for one in cell.parts)]
    last_checks = {
        step: cell
        for cell in sorted(checks, key=lambda cell: cell.ran)
        for step in _STEP.findall(cell.source)
    }
    failures = [cell.ran for cell in checks if not _shows_no_failure(cell._outputs)]
    counts = {cell.ran for cell in cells}

    def is_draft(cell: Cell, step: str) -> bool:
        own, check = answers.get(step), last_checks.get(step)
        if own is None or check is None or own.ran >= check.ran:
            return False
        if any(one.unfinished for one in own.parts):
            return False
        if any(check.ran <= count <= max(cell.ran, check.ran) for count in failures):
            return False
        if cell.ran == own.ran:
            return True
        return cell is not check and cell.ran >= check.ran and cell.ran - 1 in counts

    return {
        cell
        for cell in cells
        for one in cell.parts
        if not cell.grade_id and one.defines in lab.classes and not one.extends_itself
        if is_draft(cell, lab.classes[one.defines])
    }
