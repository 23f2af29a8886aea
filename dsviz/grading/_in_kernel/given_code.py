"""Gives a notebook of an earlier release today's given code, as the grader does."""

from __future__ import annotations

from collections.abc import Collection

from dsviz._cells.magics import python_of
from dsviz.grading._in_kernel.step_classes import Cells, _namespace, defining_cells
from dsviz.grading._notebook.cell import Cell
from dsviz.grading._notebook.released_given import GivenCell, fingerprint
from dsviz.grading.lab import Lab
from dsviz.grading.source import compiled
from dsviz.grading.submission import source_of


def update_given_code(lab: Lab, classes: Collection[type], cells: Cells | None) -> None:
    """Define what has been corrected since, and make the classes inherit from that."""
    namespace = next(map(_namespace, classes), None)
    if not lab.given or not isinstance(namespace, dict):
        return
    sources = (python_of(source_of(dict(cell))) for cell in cells or defining_cells(lab, classes))
    corrections = [one for source in sources for one in GivenCell(lab, source).corrections]
    if not corrections:
        return
    given, wanted = Cell("", lab.given), set(map(fingerprint, corrections))
    codes = compiled({"given": lab.given})
    for statement, code in zip(given.parts, codes, strict=True):
        if fingerprint(statement) in wanted:
            exec(code, namespace)
    new = {one.defines: namespace[one.defines] for one in corrections if one.defines}
    for cls in {base for one in (*classes, *new.values()) for base in getattr(one, "__mro__", ())}:
        bases = tuple(new.get(base.__name__, base) for base in cls.__bases__)
        if bases != cls.__bases__ and cls not in bases:
            cls.__bases__ = bases
