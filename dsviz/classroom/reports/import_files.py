"""Makes the files that a platform imports."""

from __future__ import annotations

from dsviz.classroom.platforms.spreadsheet import sheet_bytes
from dsviz.classroom.record.standings import Comparison


def import_file(comparisons: list[Comparison]) -> bytes:
    """Return a file with these grades, which are all for one sheet."""
    sheet, lines = comparisons[0].sheet, []
    for one in comparisons:
        lines.append(line := list(one.cell.row))
        line[sheet.column] = one.text
    table = [*sheet.head, *sorted(lines)]
    return sheet_bytes(table, sheet.separator, sheet.quote_all, sheet.has_bom)
