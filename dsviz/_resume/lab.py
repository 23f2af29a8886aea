"""In a lab, *Continue* runs the cells that the grader would choose, and never changes a grade."""

from __future__ import annotations

import ast
from collections.abc import Container, Iterable
from itertools import islice
from typing import Any

from dsviz._cells.magics import parsable
from dsviz._cells.side_effects import with_side_effects
from dsviz._cells.statements import Statement, statements
from dsviz._resume.cells import CodeCell, Kernel, UnclearError
from dsviz.grading._notebook.check_records import output_metadata
from dsviz.grading._notebook.lab_versions import Version1Error
from dsviz.grading.submission import Submission, grade_id, outline_of, submitted

_FAILED = {"output_type": "error"}


def cells_in_lab(
    metadata: dict[str, Any], cells: list[CodeCell], target: CodeCell, kernel: Kernel
) -> list[CodeCell]:
    """Return the cells to run, ending with the target. Raises UnclearError."""
    lab = outline_of({"metadata": metadata})

    def choice_among(data: Iterable[dict[str, Any]]) -> Submission:
        return submitted({"metadata": metadata, "cells": list(data)}, lab)

    try:
        submission = choice_among(cell.data for cell in cells)
    except Version1Error as error:
        raise UnclearError(f"Nothing was run: {error}.", target) from None
    choice = _Choice(submission, cells)
    needed = choice.needed_by(target)
    for check in cells[target.place + 1 : target.place + 2]:
        if "check" in check.uses and target.assigns & check.uses:  # the learner will run it next
            more = (cell for cell in choice.needed_by(check) if cell.place < target.place)
            needed = list(dict.fromkeys([*needed, *more]))
    chosen = kernel.still_to_run(needed, target, cells)
    for cell in chosen:
        if cell.place > target.place:
            advice = f"Your grade uses {cell}, further down. Run it, and click Continue again."
            raise UnclearError(advice, cell)
    # Running changes the counts and the records, so ask the grader about both possible results.
    for passes in (True, False):
        after = choice_among(_after_running(chosen, cells, kernel, submission, passes))
        if changed := _code_of(after) ^ _code_of(submission):
            raise choice.unclear(changed, target)
    return chosen


def drafts_in_lab(
    metadata: dict[str, Any], cells: list[CodeCell], ids: Container[str]
) -> dict[str, CodeCell]:
    """Return a prerequisite that replaces a step's own answer, for each cell that has one."""
    lab = outline_of({"metadata": metadata})
    places = {**lab.classes, **{one.variable: one.cell for one in lab.questions}}
    present = {cell.id for cell in cells}

    def is_draft(cell: CodeCell) -> bool:
        steps = {places[name] for name in cell.assigns & places.keys()} & present
        return bool(steps) and cell.id not in {"given", *places.values()}

    notebook = {"metadata": metadata, "cells": [cell.data for cell in cells]}
    choice = _Choice(submitted(notebook, lab), cells)
    checks = (cell for cell in cells if cell.id in ids)
    return {one.id: cell for one in checks for cell in choice.needed_by(one) if is_draft(cell)}


def _text(one: Statement) -> str:
    return ast.dump(one.node)


def _code_of(submission: Submission) -> set[str]:
    sources = submission.code() | submission.cells
    return {_text(one) for source in sources.values() for one in statements(parsable(source))}


class _Choice:
    """The cells that define or modify each name, as the grader sees it."""

    def __init__(self, submission: Submission, cells: list[CodeCell]) -> None:
        self._cells = cells
        parts = iter(with_side_effects([one for cell in cells for one in cell.parts]))
        for cell in cells:
            cell.parts = list(islice(parts, len(cell.parts)))
        self._graded = _code_of(submission)
        self._makers: dict[str, set[CodeCell]] = {}
        steps, left = {"given", *submission.lab.classes.values()}, set(self._graded)
        # Of several identical statements, the one in the lab's own cell is run.
        for cell in sorted(cells, key=lambda cell: not grade_id(cell.data, steps)):
            for one in cell.parts:
                # An earlier release's given code differs from what the grader runs.
                if _text(one) in left or cell.id == "given":
                    left.discard(_text(one))
                    for name in (one.binds & cell.assigns) | one.changes:
                        self._makers.setdefault(name, set()).add(cell)

    def _sources_of(self, name: str, user: CodeCell) -> set[CodeCell]:
        found = self._makers.get(name, set())
        if any(name in cell.binds for cell in found):
            return found
        binding = [cell for cell in self._cells if name in cell.binds]
        above = [cell for cell in binding if cell.place < user.place]
        imports = [cell for cell in binding if name not in cell.assigns]
        # Any import of a name will do, and the first one is the least likely to be in a draft.
        return found.union(above[-1:] if above and above[-1] not in imports else imports[:1])

    def needed_by(self, target: CodeCell) -> list[CodeCell]:
        """Return a cell's prerequisites in the notebook's order, but with base classes first."""
        needed, waiting = {target}, [target]
        while waiting:
            user = waiting.pop()
            patched = user.assigns & self._makers.keys() if user is not target else set()
            found = {cell for name in user.uses | patched for cell in self._sources_of(name, user)}
            if user.id == "given":  # it may mention the class of a later step
                found = {cell for cell in found if cell.place < target.place}
            waiting += found - needed
            needed |= found
        ordered: list[CodeCell] = []

        def add(cells: set[CodeCell]) -> None:
            for cell in sorted(cells, key=lambda cell: cell.place):
                if cell in needed and cell is not target:
                    needed.remove(cell)
                    for one in cell.parts:
                        if isinstance(one.node, ast.ClassDef) and not one.extends_itself:
                            for base in one.node.bases:
                                add(self._sources_of(ast.unparse(base), cell))
                    ordered.append(cell)

        add(needed)
        return ordered

    def unclear(self, changed: set[str], target: CodeCell) -> UnclearError:
        """Return the advice for a run after which the grader would differ in these statements."""
        rivals = [cell for cell in self._cells if changed & {*map(_text, cell.parts)}]
        graded = [cell for cell in rivals if changed & self._graded & {*map(_text, cell.parts)}]
        cell = (graded or rivals or [target])[0]
        return UnclearError(
            "Your notebook has several versions of an answer, and continuing could change which "
            f"one is graded. Your grade now {'uses' if graded else 'ignores'} {cell}. Run the "
            "version that you want with Shift+Enter, and then this cell.",
            cell,
        )


def _after_running(
    chosen: list[CodeCell],
    cells: list[CodeCell],
    kernel: Kernel,
    submission: Submission,
    passes: bool,
) -> list[dict[str, Any]]:
    """Return the notebook's cells after these have run, with checks that all pass or all fail."""
    data = {cell: cell.data for cell in cells}
    ids = {cell.source.strip(): cell.id for cell in cells}
    history = [
        {"id": ids[source], "source": source, "execution_count": count}
        for count, source in enumerate(kernel.history, 1)
        if source in ids
    ]
    answers = {*submission.lab.classes, *(one.variable for one in submission.lab.questions)}
    for count, cell in enumerate(chosen, len(kernel.history) + 1):
        data[cell] = cell.data | {"execution_count": count, "source": cell.source}
        history.append(data[cell])
        if checks := [one for one in cell.parts if "check" in one.uses]:
            record = output_metadata(history, (), answers & checks[-1].uses)
            kept = [*cell.data["outputs"], _FAILED]  # the extension keeps the old record
            data[cell]["outputs"] = [{"metadata": record}] if passes else kept
    return list(data.values())
