"""Decides which attempts are late, and what that costs. See docs/own-course.md."""

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from math import ceil, inf
from pathlib import Path

from dateutil import parser

from dsviz._prose import counted
from dsviz.classroom._matching import match
from dsviz.classroom._moodle_upload import time_columns
from dsviz.classroom._term import ByStudent, Term
from dsviz.classroom.layout import Entry
from dsviz.classroom.packed import content_at
from dsviz.classroom.platforms import ANONYMOUS, CANVAS, MOODLE, Submitter, submitter_named
from dsviz.classroom.roster import Roster, squashed
from dsviz.classroom.work import Late
from dsviz.errors import DsvizError, _abridged

# A day and a month that are both numbers could be in either order.
_UNAMBIGUOUS = re.compile(r"(\d{4}-\d\d-\d\d|.*[A-Za-z]{3}.*\d{4}).*\d:\d\d")
_NO_TIMES = (
    "{term} has a late rule, but nothing says when {lab} was handed in by {who}. Add those times "
    "under [submitted], or keep only percent_per_day = 0 under [late], and let your platform deduct"
)
_SAME_TIME = "This work is new, but has the time of an earlier attempt, so it may be late"

#: By student and lab, the time that was believed for each notebook's hash.
History = Mapping[tuple[str, str], Mapping[str, str]]


class Lateness:
    """`late` has each late attempt by its path, and `remarks` what the instructor should know.

    `times` are those that can be believed, with a zone only if their source has one. `others` are
    students who are known from elsewhere. Raises DsvizError if the late rule cannot be applied, or
    if the term names a student who does not exist.
    """

    def __init__(
        self,
        term: Term,
        entries: Sequence[Entry],
        others: Iterable[Submitter],
        history: History,
        exported: Iterable[Entry] = (),
        rosters: tuple[Roster | None, Roster | None] = (None, None),
    ) -> None:
        self._term, self._roster, self._history = term, rosters[0], history
        self._submitters = list(dict.fromkeys(one.submitter for one in entries))
        self._known = {name for one in (*self._submitters, *others) for name in _names(one)}
        self.times: dict[Path, datetime] = {}
        new = (one for one in entries if one.content not in history.get(_pair(one), ()))
        self._has_new_work = {*map(_pair, new)}
        self._downloads: dict[object, Path] = {}
        self._rows = match(rosters[0], self._submitters, rosters[1]).rows if rosters[0] else {}
        self._unknown: list[tuple[str, DsvizError]] = []
        self._extensions = self._by_label(term.extensions, "extensions")
        self._submitted = self._by_label(term.submitted, "submitted")
        self._assignments = _assignments(term, exported)
        self._untimed: dict[str, list[str]] = defaultdict(list)
        dated = (one for one in entries if one.lab in term.due)
        self.late = {one.path: late for one in dated if (late := self._late(one))}
        self.remarks = []
        for lab, error in self._unknown:
            if any(one.lab == lab and one.path in self.late for one in entries):  # it may be theirs
                raise error
            self.remarks += [f"{error}."] * any(one.lab == lab for one in entries)
        for lab, labels in self._untimed.items():
            who = _abridged(list(dict.fromkeys(labels)))
            if term.percent_per_day or term.max_days is not None:
                raise DsvizError(_NO_TIMES.format(term=term.path, lab=lab, who=who))
            self.remarks.append(f"{lab} has no time for {who}, so they lose no points.")

    def deadline(self, label: str, lab: str) -> datetime:
        """Return when a lab is due for a submitter. A group has its members' longest extension."""
        return max(due := self._term.due[lab], self._extensions.get((label, lab), due))

    def is_punctual(self, entry: Entry) -> bool:
        """Whether an attempt is known to be in time, whatever the late rule and the extensions."""
        is_special = _pair(entry) in self._extensions or _pair(entry) in self._submitted
        is_untimed = entry.submitter.label in self._untimed.get(entry.lab, ())
        return not (is_special or is_untimed or entry.path in self.late)

    def _believed(self, entry: Entry, stated: datetime, is_supplied: bool) -> datetime | None:
        """Return when a notebook was first handed in, or None if its time is an older attempt's."""
        earlier = self._history.get(pair := _pair(entry), {})
        download = self._downloads.setdefault((pair, stated), entry.root)
        is_taken = str(stated) in earlier.values() or download != entry.root
        if entry.content not in earlier:
            return None if is_taken else stated
        if is_supplied and not is_taken and pair not in self._has_new_work:  # it was corrected
            return stated
        return min(stated, datetime.fromisoformat(earlier[entry.content]), key=self._term.zoned)

    def _late(self, entry: Entry) -> Late | None:
        term, submitter = self._term, entry.submitter
        due = self.deadline(submitter.label, entry.lab)
        share = None if term.percent_per_day is None else 0.0
        is_in_doubt = submitter.late or submitter.platform not in (CANVAS, ANONYMOUS)
        own = self._time(entry)
        if stated := own or (self._submitted.get(_pair(entry)) if is_in_doubt else None):
            if not (believed := self._believed(entry, stated, is_supplied=not own)):
                return Late(_SAME_TIME, None)
            self.times[entry.path], time = believed, term.zoned(believed)
            # The whole minute counts, so 23:59:30 is in time for 23:59.
            days = ceil((time.timestamp() // 60 - due.timestamp() // 60) / (24 * 60))
            note = f"Handed in on {term.in_words(time)}, {counted(days, 'day')} late"
            if term.percent_per_day is not None:
                is_over = term.max_days is not None and days > term.max_days
                share = 1.0 if is_over else min(1.0, days * term.percent_per_day / 100)
            return Late(note, share) if days > 0 else None
        other = self._assignments.get(Path(submitter.named).parent, entry.lab)
        if other != entry.lab and due < term.due.get(other, due + timedelta(1)):
            return Late(f"Handed in for the later assignment {other}", None)
        if is_in_doubt:
            self._untimed[entry.lab].append(submitter.label)
        return Late("Canvas marks this attempt as late", share) if submitter.late else None

    def _time(self, entry: Entry) -> datetime | None:
        text, roster = entry.submitter.time, self._roster
        if entry.submitter.platform == MOODLE and roster and roster._worksheet:
            column, rows = time_columns(roster)[:1], self._rows.get(entry.submitter, [])
            text = roster.rows[rows[0]][column[0]] if column and rows else ""
        elif not entry.submitter.platform:
            text = _collected(entry)
        with suppress(ValueError, OverflowError):
            if _UNAMBIGUOUS.match(text):
                return parser.parse(text)
        return None

    def _by_label(self, times: ByStudent, table: str) -> dict[tuple[str, str], datetime]:
        found: dict[tuple[str, str], datetime] = {}
        for student, own in times.items():
            labels = self._labels_of(student, table)
            for lab, time in own.items():
                found |= {(one, lab): max(time, found.get((one, lab), time)) for one in labels}
        return found

    def _labels_of(self, student: str, table: str) -> set[str]:
        named = submitter_named(student)
        rows = self._roster._candidates(named, named.people[0]) if self._roster else set()
        fitting = [one for one in self._submitters if squashed(student) in _names(one)]
        if len(rows or {one.people for one in fitting}) > 1:
            raise self._term.mistake(f"{student!r} fits several students", table, student)
        if rows:
            return {one.label for one, own in self._rows.items() if rows.intersection(own)}
        if squashed(student) not in self._known:
            problem = f"the student {student!r} is in no roster or submission so far"
            mistake = self._term.mistake(problem, table, student)
            self._unknown += [(lab, mistake) for lab in getattr(self._term, table)[student]]
        return {one.label for one in fitting}


def _pair(entry: Entry) -> tuple[str, str]:
    return entry.submitter.label, entry.lab


def _names(submitter: Submitter) -> set[str]:
    ids = [id for one in submitter.people for id in one.ids]
    names = (submitter.label, submitter.key, *(one.name for one in submitter.people))
    return {*map(squashed, (*names, *ids, *(id.partition("@")[0] for id in ids)))} - {""}


def _assignments(term: Term, entries: Iterable[Entry]) -> dict[Path, str]:
    """Return which lab each platform's export is for: the most common one, and then the latest."""
    students: dict[Path, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for submitter, _, lab, *_ in entries:
        if submitter.named and lab:
            students[Path(submitter.named).parent][lab].add(submitter.label)
    due = {lab: time.timestamp() for lab, time in term.due.items()}
    return {
        export: max(labs, key=lambda lab: (len(labs[lab]), due.get(lab, -inf)))
        for export, labs in students.items()
    }


def _collected(entry: Entry) -> str:
    """Return nbgrader's time for ``submitted/STUDENT/LAB``. Any other such file is a student's."""
    top = entry.root if entry.root.name == "submitted" else entry.root / "submitted"
    for folder in entry.path.parents:
        if folder.parent.parent == top:
            with suppress(DsvizError):
                return content_at(folder / "timestamp.txt")[:100].decode(errors="replace").strip()
    return ""
