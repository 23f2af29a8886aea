"""The cells of a lab's solution inside the package, packed, so that nobody reads them by accident.

`make labs` packs what runs in a node's process. So a lab needs no `solutions/` to say what a right
answer does, in a class or from an installed wheel. Each cell is read by itself: the learner's
process opens `given` only, which stands in the notebook anyway.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from dsviz.grading._lab_data import locations
from dsviz.grading.lab import Lab
from dsviz.grading.submission import content_of, grade_id, notebook_of, source_of


def place(slug: str) -> Path:
    """Return where the packed cells of a lab are; before the first `make labs` nothing is there."""
    return locations.folder_of(slug) / "cells.zip"


def given(slug: str) -> str:
    """Return what a lab gives: the cell `given` of its notebook, "" without one."""
    return read(place(slug), "given").get("given", "")


def solution_of(lab: Lab) -> Mapping[str, str]:
    """Return the cells of any lab's reference solution, or none if it is not here."""
    if lab.is_declared:
        return lab._custom.solution
    return read(place(lab.slug)) if has_solution(lab.slug) else {}


def has_solution(slug: str) -> bool:
    """Tell whether a lab's reference solution is here. The student package has only `given`."""
    if not place(slug).exists():
        return False
    with ZipFile(place(slug)) as packed:
        return any(name != "given" for name in packed.namelist())


def read(path: Path, *names: str) -> dict[str, str]:
    """Return packed cells in the order in which they run: those with these grade ids, or all."""
    if not path.exists():
        return {}
    with ZipFile(path) as packed:
        chosen = [name for name in packed.namelist() if name in names or not names]
        return {name: packed.read(name).decode() for name in chosen}


def write(path: Path, cells: Mapping[str, str]) -> None:
    """Pack cells, unless they are there already."""
    if read(path) == dict(cells) and path.exists():
        return
    with ZipFile(path, "w", ZIP_DEFLATED) as packed:
        for name, source in cells.items():
            packed.writestr(ZipInfo(name), source, ZIP_DEFLATED)  # with no date: the same each time


def cells_of(lab: Lab, master: Path) -> dict[str, str]:
    """Return what is packed of a master: the cell `given`, then those with classes."""
    wanted = ("given", *lab.classes.values())
    cells = notebook_of(content_of(master), master)["cells"]
    found = {grade_id(cell, wanted): source_of(cell) for cell in cells}
    return {name: found[name] for name in wanted if name in found}
