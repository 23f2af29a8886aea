"""Reads and writes CSV files as spreadsheets and learning platforms save them."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Literal, NamedTuple

from dsviz.errors import DsvizError
from dsviz.texts import decoded

MAX_BYTES = 20_000_000
_WORKBOOKS = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # .xlsx, .ods and .numbers; binary .xls
_NOT_A_FORMULA = re.compile(r"-|[+-]?\d[\d.,]*%?")  # Moodle writes a dash for "no grade"


class Sheet(NamedTuple):
    """The rows that are not blank. `note` is a warning about how the file was read."""

    rows: list[list[str]]
    separator: str
    note: str


def read_sheet(path: Path, is_heading: Callable[[str], bool]) -> Sheet:
    """Read a CSV file with any common separator and encoding. Raises DsvizError.

    `is_heading` recognizes the names of columns, which settles the separator when cells contain
    other ones, as in ``Byron, Ada;417``.
    """
    text, note = _text(path)
    if fenced := re.fullmatch(r"\s*```\w*\r?\n(.*?)```\s*", text, re.DOTALL):  # pasted as Markdown
        text = fenced[1]
    separators = ",;\t|"
    if declared := re.match(r'"?sep=(.)"?[,;\t]*\r?\n', text):  # a hint for Excel
        separators, text = declared[1], text[declared.end() :]

    def fit(separator: str) -> tuple[int, bool, int]:
        rows = _rows(text[:20_000], separator, path)[:20]
        headings = max((sum(map(is_heading, row)) for row in rows), default=0)
        columns = min((len(row) for row in rows[-5:]), default=0)
        return headings, columns > 1 and separator != ",", columns

    separator = max(separators, key=fit)
    return Sheet(_rows(text, separator, path, strict=True), separator, note)


def _text(path: Path) -> tuple[str, str]:
    with path.open("rb") as file:
        data = file.read(MAX_BYTES + 1)
    if len(data) > MAX_BYTES:
        raise DsvizError(f"{path} is larger than {MAX_BYTES:,} bytes; export fewer columns")
    if data.startswith(_WORKBOOKS):
        raise DsvizError(f"{path} is a workbook; in your spreadsheet, save it as CSV UTF-8")
    try:
        text, is_unicode = decoded(data)
    except DsvizError:
        raise DsvizError(
            f"{path} is not a text file; in your spreadsheet, save it as CSV UTF-8"
        ) from None
    note = (
        f"{path.name} is not UTF-8, so it was read as Windows-1252. "
        "If names look wrong, save it as CSV UTF-8."
    )
    return text.removeprefix("\ufeff"), "" if is_unicode else note


def _rows(text: str, separator: str, path: Path, strict: bool = False) -> list[list[str]]:
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator, skipinitialspace=True)
    try:
        rows = [[_unwrapped(cell) for cell in row] for row in reader]
    except csv.Error as error:
        raise DsvizError(f"{path}, line {reader.line_num}: {error}; export it again") from None
    # A quote that is never closed would silently swallow every student after it.
    if strict and text.count('"') % 2 and rows and "\n" in rows[-1][-1].strip().replace("\r", "\n"):
        raise DsvizError(f"{path}: row {len(rows)} has a quotation mark that is never closed")
    return [row for row in rows if any(cell.strip() for cell in row)]


def _unwrapped(cell: str) -> str:
    """Undo ``="00417"``, which some exports use to make Excel keep leading zeros."""
    match = re.fullmatch(r'="([^"]*)"', cell)
    return match[1] if match else cell


def sheet_bytes(
    rows: Iterable[Sequence[str]], separator: str = ",", quote_all: bool = False, bom: bool = True
) -> bytes:
    """Return rows as CSV in UTF-8. Excel needs the byte-order mark, `bom`, to recognize that."""
    quoting: Literal[0, 1] = csv.QUOTE_ALL if quote_all else csv.QUOTE_MINIMAL
    text = io.StringIO(newline="")
    writer = csv.writer(text, delimiter=separator, quoting=quoting)
    writer.writerows([as_text(cell) for cell in row] for row in rows)
    return text.getvalue().encode("utf-8-sig" if bom else "utf-8", "backslashreplace")


def as_text(cell: str) -> str:
    """Return a cell that no spreadsheet evaluates as a formula."""
    risky = cell.startswith(("\t", "\r")) or cell.lstrip().startswith(("=", "+", "-", "@"))
    return "'" + cell if risky and not _NOT_A_FORMULA.fullmatch(cell) else cell
