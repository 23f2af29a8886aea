"""Remembers which grades an output folder has given, and in which files. See docs/formats.md.

A file to import stays until another one has all its students and labs. Until then its cells are
kept current, so that importing it late, or twice, undoes nothing that a later run knew of.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from io import BytesIO
from itertools import chain, count
from pathlib import Path
from typing import Any, NamedTuple
from zipfile import ZIP_DEFLATED, ZipFile

from dsviz.classroom.spreadsheet import sheet_bytes


class Given(NamedTuple):
    """A grade that was written for the column `heading`, while the roster's cell was `before`."""

    heading: str
    grade: str
    before: str


@dataclass
class Table:
    """A gradebook to import. `cells` has the row and the column of each grade, by its key."""

    rows: list[list[str]]
    cells: dict[str, tuple[int, int]]
    dialect: dict[str, Any]


def key_of(lab: str, student: str) -> str:
    """Return what identifies a grade, given the student as a roster names them."""
    return f"{lab} {student}"


@dataclass
class Imports:
    """What earlier runs gave. `files` are those that this run has to write, by name."""

    given: dict[str, Given] = field(default_factory=dict)
    tables: dict[str, Table] = field(default_factory=dict)
    zips: dict[str, list[str]] = field(default_factory=dict)  # the names in each
    taken: set[str] = field(default_factory=set)  # all names in the folder
    files: dict[str, bytes] = field(default_factory=dict)
    obsolete: set[str] = field(default_factory=set)

    def file_with(self, key: str) -> str | None:
        """Return the newest file that has a grade."""
        return next(
            (name for name in reversed(self.tables) if key in self.tables[name].cells), None
        )

    def correct(self, key: str, heading: str, grade: str) -> None:
        """Change a grade in every file that has it."""
        for name, table in self.tables.items():
            row, column = table.cells.get(key, (0, 0))
            if row and table.rows[0][column] == heading and table.rows[row][column] != grade:
                table.rows[row][column] = grade
                self.files[name] = sheet_bytes(table.rows, **table.dialect)

    def add_table(self, table: Table, names: Iterable[str]) -> str:
        """Add a gradebook under the first of `names` that is free, and return that name."""
        replaced = [
            name for name, old in self.tables.items() if old.cells.keys() <= table.cells.keys()
        ]
        for name in replaced:
            del self.tables[name]
        name = self._place(sheet_bytes(table.rows, **table.dialect), replaced, list(names))
        self.tables[name] = table
        return name

    def add_zip(self, files: dict[str, bytes], usual: str) -> str:
        """Add a zip of feedback pages, under its `usual` name if that is free. Return the name."""
        of_lab = (name for name in self.zips if re.fullmatch(rf"{usual}(-\d+)?\.zip", name))
        replaced = [name for name in of_lab if {*self.zips[name]} <= {*files}]
        for name in replaced:
            del self.zips[name]
        name = self._place(zipped(files), replaced, [f"{usual}.zip"])
        self.zips[name] = [*files]
        return name

    def _place(self, content: bytes, replaced: list[str], names: list[str]) -> str:
        for name in replaced:
            self.files.pop(name, None)
        self.taken -= {*replaced}
        last = Path(names[-1])
        numbered = (f"{last.stem}-{number}{last.suffix}" for number in count(2))
        name = next(one for one in chain(names, numbered) if one not in self.taken)
        self.taken.add(name)
        self.obsolete = (self.obsolete | {*replaced}) - {name}
        self.files[name] = content
        return name


def zipped(files: dict[str, bytes]) -> bytes:
    """Return a zip of these files."""
    with ZipFile(content := BytesIO(), "w", ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()
