"""Reads the times that downloads state, and the times and extensions in a Moodle worksheet."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import datetime, tzinfo
from pathlib import Path
from typing import NamedTuple

from dateutil import parser, tz

from dsviz.classroom.platforms.formats import cells
from dsviz.classroom.platforms.matching import match
from dsviz.classroom.platforms.moodle_upload import time_columns
from dsviz.classroom.platforms.packed import content_at
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.decisions import MOODLE_WORKSHEET
from dsviz.classroom.record.facts import Extension, Source
from dsviz.classroom.record.names import MOODLE
from dsviz.classroom.record.term import Term
from dsviz.errors import DsvizError

# A day and a month that are both numbers could be in either order.
_UNAMBIGUOUS = re.compile(r"(\d{4}-\d\d-\d\d|.*[A-Za-z]{3}.*\d{4}).*\d:\d\d")
_ANY_DATE = re.compile(r"\d{4}.*\d[:.h]\d\d|\d[./]\d\d?[./]\d\d.*\d:\d\d")
_GRANTED = re.compile(r"Extension granted until:?\s*(.*?)(?: -|\n|$)", re.IGNORECASE)
_SECONDS = {"year": 365 * 86400, "day": 86400, "hour": 3600, "min": 60, "sec": 1}
_LATE = re.compile(rf"((?:\d{{1,4}} (?:{'|'.join(_SECONDS)})s? ){{1,2}})late")
_LONGEST = 100  # characters of a time
_YEARS = range(1971, 9000)  # outside of these, arithmetic on dates can overflow


class Stated(NamedTuple):
    """An attempt's time, or why it has none."""

    time: str = ""
    source: str = Source.NONE
    why_not: str = "Nothing says when it was handed in"
    late_by: float | None = None  # as in an `Attempt`


def read_time(text: str) -> str:
    """Return a time in ISO 8601, with its zone if it names one, or "" if it cannot be read."""
    try:
        if _UNAMBIGUOUS.match(text := text.strip()[:_LONGEST]):
            moment = parser.parse(text, tzinfos=_zone)
            return moment.isoformat() if moment.year in _YEARS else ""
    except (ValueError, ArithmeticError):
        pass
    return ""


def _zone(name: str | None, offset: int | None) -> tzinfo | None:
    """Look an abbreviation up as nbgrader does, but do not take an unknown one for UTC."""
    if offset is not None:
        return tz.tzoffset(name, offset)
    if name is None:
        return None
    if (zone := tz.gettz(name)) is None:
        raise ValueError(name)
    return zone


def stated(text: str, source: str, place: str) -> Stated:
    """Return the time in a text, which is in the `place` that a message names."""
    shown = text.strip()[:_LONGEST]
    return Stated(read_time(text), source, f"The time {shown!r} in {place} cannot be read")


def in_timestamp_file(folder: Path) -> Stated:
    """Return the time that nbgrader has for ``submitted/STUDENT/LAB``."""
    try:
        text = content_at(folder / "timestamp.txt")[:_LONGEST].decode("utf-8-sig", "replace")
    except DsvizError:
        return Stated()
    return stated(text, Source.TIMESTAMP, "timestamp.txt")


def in_download(submitter: Submitter) -> Stated:
    """Return the time that a platform has put into its export."""
    if submitter.time:
        return stated(submitter.time, Source.DOWNLOAD, f"{submitter.platform}'s download")
    if submitter.platform == MOODLE:
        return Stated(
            why_not="Only Moodle's grading worksheet has its time, so pass that as --roster"
        )
    return Stated()


def _late_by(status: str) -> float | None:
    """Return the seconds in "Submitted for grading - 2 hours 30 mins late", or None if unknown."""
    if not status.strip().startswith("Submitted for grading"):
        return None
    found = _LATE.search(status[: _LONGEST * 3])
    units = re.findall(r"(\d+) ([a-z]+?)s?\b", found[1]) if found else []
    return sum(int(count) * _SECONDS[unit] for count, unit in units)


class Worksheet:
    """The times in a Moodle grading worksheet, for the submitters of its assignment."""

    def __init__(self, roster: Roster, submitters: Sequence[Submitter]) -> None:
        self._roster = roster
        matches = match(roster, submitters, None)
        self._rows, self._unmatched = matches.rows, dict(matches.unmatched)
        columns = time_columns(roster)
        unnamed = columns[0] if len(columns) > 1 else None  # a single one may be the grade's
        self._column = roster.column("Last modified (submission)") or unnamed

    def time_of(self, submitter: Submitter) -> Stated:
        """Return when a submitter last changed their submission."""
        name = self._roster.path.name
        if not (rows := self._rows.get(submitter)):
            why = self._unmatched[submitter].removeprefix(f"{submitter.label}: ")
            problem = f"Its folder fits no row of {name} ({why}), so its time is unknown"
            return Stated("", Source.WORKSHEET, problem)
        if self._column is None:
            return Stated("", Source.WORKSHEET, f"{name} has no column with the submissions' times")
        row, status = self._roster.rows[rows[0]], self._roster.column("Status")
        late_by = None if status is None else _late_by(row[status])
        return stated(row[self._column], Source.WORKSHEET, name)._replace(late_by=late_by)

    def extensions(self, who: dict[int, str], lab: str, term: Term | None) -> Iterator[Extension]:
        """Yield the extensions that it shows, given the id of each row's identity."""
        for place, text in (*self._granted(), *self._overrides(lab, term)):
            until = read_time(text)
            yield Extension(
                who[place], lab, MOODLE_WORKSHEET, until, unreadable="" if until else text
            )
        for place, text in self._translated():
            yield Extension(who[place], lab, MOODLE_WORKSHEET, unreadable=text)

    def _granted(self) -> Iterator[tuple[int, str]]:
        if (column := self._roster.column("Status")) is not None:
            for place, cell in self._cells(column).items():
                if found := _GRANTED.search(cell):
                    yield place, found[1] or cell

    def _overrides(self, lab: str, term: Term | None) -> Iterator[tuple[int, str]]:
        """The column may have the ordinary date for everyone else, which must not become a fact."""
        if (column := self._roster.column("Due date")) is None:
            return
        texts = {
            place: text for place, text in self._cells(column).items() if text not in ("", "-")
        }
        times = {place: read_time(text) for place, text in texts.items()}
        earliest = min(filter(None, times.values()), default="")
        for place, time in times.items():
            if term and lab in term.due and time:
                is_later = term.zoned(datetime.fromisoformat(time)) > term.due[lab]
            else:
                is_later = len(texts) < len(self._roster.students)
            if is_later or time != earliest or not time:
                yield place, texts[place]

    def _translated(self) -> Iterator[tuple[int, str]]:
        """In another language, any date before the grade that most students lack may be one."""
        roster = self._roster
        assert roster._worksheet is not None
        for column in (
            range(2, roster._worksheet.grade) if roster.column("Identifier") is None else ()
        ):
            texts = self._cells(column)
            counts = Counter(texts.values())
            for place, text in texts.items():
                if _ANY_DATE.search(text) and counts[text] <= max(1, len(texts) // 2):
                    yield place, text

    def _cells(self, column: int) -> dict[int, str]:
        texts = cells(self._roster.rows, column)
        return {place: texts[place] for place in self._roster.students}
