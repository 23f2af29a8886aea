"""Fills in a roster, and imports the result as a platform would."""

import csv
import io
from typing import NamedTuple

from dsviz.classroom._imports import Imports
from dsviz.classroom.gradebook import Choices, Grade, Gradebook


class Imported(NamedTuple):
    """The whole gradebook after the import, what was said, and whether every grade found a row."""

    rows: list
    said: str
    complete: bool


def fill(roster, points, folder, columns=(), imports=None, **choices):
    """Write the files for each submitter's points in each lab into `folder`, and import them."""
    imports = imports or Imports()
    grades = {who: {lab: Grade(got) for lab, got in own.items()} for who, own in points.items()}
    filled = Gradebook(roster, grades, Choices(columns, **choices), imports).fill(grades)
    for name, content in imports.files.items():
        (folder / name).write_bytes(content)
    rows = [roster.head, *map(list, roster.rows)]
    for name in filled.files:
        text = io.StringIO(imports.files[name].decode("utf-8-sig"), newline="")
        head, *lines = csv.reader(text, delimiter=imports.tables[name].dialect["separator"])
        import_into(
            rows, head, lines, {column for _, column in imports.tables[name].cells.values()}
        )
    return Imported(rows, "\n".join(filled.lines), filled.complete)


def import_into(rows, head, lines, graded):
    """Copy the columns `graded` of each line into the one row that has the line's other cells."""
    places = []
    for heading in head:  # a list without headings has several empty ones
        places.append(rows[0].index(heading, places[-1] + 1 if places else 0))
    for line in lines:
        if line[0] == "Points Possible":
            continue
        cells = [(places[i], cell, i in graded) for i, cell in enumerate(line)]
        ids = [(i, cell.removeprefix("'")) for i, cell, is_grade in cells if not is_grade]
        [row] = [row for row in rows[1:] if all(row[i] == cell for i, cell in ids)]
        for i, cell, is_grade in cells:
            row[i] = cell if is_grade else row[i]
