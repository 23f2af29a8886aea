"""Turns the notebooks of a download into attempts. Nothing is stored or graded here."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from math import inf
from pathlib import Path
from typing import NamedTuple

from dsviz.classroom.platforms import stated_times
from dsviz.classroom.platforms.gradebook import Gradebook, Labs
from dsviz.classroom.platforms.identities import SUBMITTED, linked, listed_identities, own_identity
from dsviz.classroom.platforms.moodle_files import Participants, name_in_zip, participants_in
from dsviz.classroom.platforms.roster import NoMatchError
from dsviz.classroom.platforms.stated_times import Stated, Worksheet
from dsviz.classroom.platforms.submitters import Submitter
from dsviz.classroom.record.facts import Attempt, digest
from dsviz.classroom.record.names import ANONYMOUS, CANVAS, MOODLE
from dsviz.classroom.record.store import Additions, Store
from dsviz.classroom.record.term import Term
from dsviz.classroom.submissions.layout import Entry, file_of
from dsviz.classroom.submissions.notebooks import arrival
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_names
from dsviz.grading.submission import NO_LAB


class HandIn(NamedTuple):
    """One of nbgrader's folders with a submission, and when anything in it has last `changed`."""

    student: str
    lab: str
    time: Stated
    changed: float = 0


@dataclass
class Download:
    """The entries of one folder or zip. `folder` is what the record calls it on every machine."""

    root: Path
    folder: str
    entries: list[Entry]
    hand_ins: dict[Path, HandIn] = field(default_factory=dict)


def folder_name(root: Path, course: Path) -> str:
    """Return a download's path within the course, if it is in there."""
    path, course = Path(os.path.abspath(root)), Path(os.path.abspath(course))
    return str(path.relative_to(course) if path.is_relative_to(course) else path)


def assignments_of(entries: Sequence[Entry], term: Term | None) -> dict[Path, str]:
    """Return which lab each export is for: the most common one, and then the latest."""
    students: dict[Path, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for entry in (one for one in entries if one.lab):
        students[_export_of(entry)][entry.lab].add(entry.submitter.label)
    due = {lab: time.timestamp() for lab, time in term.due.items()} if term else {}
    return {
        export: max(labs, key=lambda lab: (len(labs[lab]), due.get(lab, -inf), lab))
        for export, labs in students.items()
    }


def _export_of(entry: Entry) -> Path:
    return Path(entry.submitter.named).parent if entry.submitter.named else entry.root


def labs_of(
    entries: Sequence[Entry], assignments: Mapping[Path, str], others: Sequence[str]
) -> Labs:
    """Tell the labs that downloads are for from those that a few students have added."""
    students: dict[str, set[str]] = defaultdict(set)
    main = set()
    for entry in (one for one in entries if one.lab):
        students[entry.lab].add(entry.submitter.label)
        if entry.lab == assignments.get(_export_of(entry)):
            main.add(entry.lab)
    most = max(map(len, students.values()), default=0)
    is_from_moodle = any(entry.submitter.platform == MOODLE for entry in entries)
    if not (is_from_moodle and main):  # whose download is always for one assignment
        main.update(lab for lab in students if 2 * len(students[lab]) > most)
    return Labs(sorted(main), sorted(students.keys() - main), others)


class Collector:
    """Adds to `new` what downloads and their roster say. `notes` are for the instructor."""

    def __init__(
        self, store: Store, term: Term | None, gradebook: Gradebook | None = None, section: str = ""
    ) -> None:
        self.new = Additions()
        self.notes: list[str] = []
        self.attempts: list[tuple[Submitter, Attempt]] = []
        self._store, self._term, self._gradebook = store, term, gradebook
        self._section = gradebook.section if gradebook else section
        self._works = {one.checksum: one.work for one in store.facts.attempts.values()}
        self._worksheet: Worksheet | None = None
        self._participants: Participants = {}
        if gradebook:
            gradebook.add_to(self.new)
            self._read_worksheet(gradebook)

    def _read_worksheet(self, gradebook: Gradebook) -> None:
        lists = (gradebook.roster, gradebook.choices.groups)
        roster = next((one for one in lists if one and one._worksheet), None)
        if roster is None:
            return
        self._worksheet = Worksheet(roster, gradebook.submitters)
        rows = listed_identities(roster, gradebook.assignment, gradebook.choices.section)
        who = {place: self.new.add(identity) for place, identity in rows.items()}
        if gradebook.assignment:
            for extension in self._worksheet.extensions(who, gradebook.assignment, self._term):
                self.new.add(extension)
        try:
            self._participants = participants_in(roster, gradebook.submitters, lists[1])
        except DsvizError as error:
            self._no_zip(str(error))

    def _no_zip(self, why: str) -> None:
        note = f"There is no zip of feedback for Moodle, because {why}. Attach the pages by hand."
        if note not in self.notes:
            self.notes.append(note)

    def add(self, download: Download, assignments: Mapping[Path, str]) -> None:
        """Add an attempt for each entry."""
        batches: dict[tuple[str, str], list[tuple[Entry, Attempt]]] = defaultdict(list)
        book = self._roster_for(download)
        for entry in download.entries:
            attempt = self._attempt(entry, download, assignments.get(_export_of(entry), ""), book)
            batches[attempt.label, attempt.time].append((entry, attempt))
        graded = {entry.submitter.label for entry in download.entries if not entry.problem}
        for batch in batches.values():
            for entry, attempt in _completed(batch, download):
                if attempt.label in graded and NO_LAB in attempt.problem and not attempt.is_zero:
                    problem = f"ignored {entry.path.name}, which {NO_LAB}"
                    attempt = replace(attempt, is_ignored=True, problem=problem)
                self.attempts.append((entry.submitter, attempt))

    def _roster_for(self, download: Download) -> Gradebook | None:
        """A roster that lacks most folders is another section's, and may have their namesakes."""
        book = self._gradebook
        folders = {entry.submitter for entry in download.entries if not entry.submitter.platform}
        if book and 2 * len(folders & book.matches.rows.keys()) < len(folders):
            return book if book.matches.groups else None
        return book

    def store(self) -> None:
        """Store everything. An attempt that is known keeps the time at which it first arrived."""
        first: dict[Attempt, float] = {}
        for attempt in self._store.facts.attempts.values():
            key = replace(attempt, seen=0)
            first[key] = min(attempt.seen, first.get(key, inf))
        for _, attempt in self.attempts:
            if attempt.seen < first.get(replace(attempt, seen=0), inf):
                self.new.add(attempt)
        self._store.add_all(self.new)

    def _attempt(
        self, entry: Entry, download: Download, assignment: str, book: Gradebook | None
    ) -> Attempt:
        submitter, time, seen = entry.submitter, self._time(entry.submitter), arrival(entry.path)
        if hand_in := _hand_in(entry, download):
            assignment, time, seen = hand_in.lab, hand_in.time, max(seen, hand_in.changed)
        if entry.problem:
            work = digest(entry.problem, entry.content)
        elif entry.notebook is None:
            work = self._works[entry.content]
        else:
            work = self.new.add_blob(entry.notebook)
        who, is_matched, is_group = self._who(submitter, assignment, download.folder, book)
        return Attempt(
            who=who,
            label=submitter.label,
            lab=entry.lab or assignment,
            work=work,
            file=file_of(entry),
            folder=download.folder,
            seen=seen,
            checksum="" if entry.problem else entry.content,
            name=submitter.people[0].name,
            platform=submitter.platform,
            key=submitter.key,
            section=self._section,
            assignment=assignment,
            time=time.time,
            source=time.source,
            why_untimed="" if time.time else time.why_not,
            is_marked_late=submitter.late,
            late_by=time.late_by,
            is_group=is_group,
            is_matched=is_matched,
            is_blank=entry.is_blank,
            is_reference=entry.is_reference,
            problem=entry.problem,
            is_zero=entry.is_zero,
            feedback_as=self._feedback_names(submitter),
        )

    def _time(self, submitter: Submitter) -> Stated:
        if submitter.platform == MOODLE and self._worksheet:
            return self._worksheet.time_of(submitter)
        return stated_times.in_download(submitter)

    def _who(
        self, submitter: Submitter, assignment: str, folder: str, book: Gradebook | None
    ) -> tuple[tuple[str, ...], bool, bool]:
        """Return the ids of a submitter's identities, and whether they are matched and a group."""
        if book and submitter in book.matches.groups and submitter in book.matches.rows:
            rows = (book.identities[place] for place in book.matches.rows[submitter])
            return tuple(map(self.new.add, rows)), True, True
        identities = []
        for person in submitter.people:
            identity = own_identity(submitter, person, assignment, folder, self._section)
            if book and submitter in book.matches.rows:
                with suppress(NoMatchError):
                    identity = linked(
                        book.identities[book.roster.find(submitter, person)], identity
                    )
            identities.append(identity)
        is_matched = any(identity.is_listed for identity in identities)
        return tuple(map(self.new.add, identities)), is_matched, len(identities) > 1

    def _feedback_names(self, submitter: Submitter) -> tuple[str, ...]:
        if submitter.platform in (CANVAS, ANONYMOUS):
            return (Path(submitter.named).name,)
        if submitter.platform == MOODLE and self._gradebook and not self._worksheet:
            self._no_zip(
                "without the assignment's worksheet, a group's number could be a student's"
            )
        return tuple(name_in_zip(*one) for one in self._participants.get(submitter, ()))


def _hand_in(entry: Entry, download: Download) -> HandIn | None:
    """Return nbgrader's folder with an entry. A time in any other place is the student's own."""
    for folder in (entry.path, *entry.path.parents):
        is_collected = folder.parent.parent == download.root and download.root.name == SUBMITTED
        if is_collected and folder not in download.hand_ins and folder.name in lab_names():
            time = stated_times.in_timestamp_file(folder)
            download.hand_ins[folder] = HandIn(entry.submitter.label, folder.name, time)
        if folder in download.hand_ins and not entry.submitter.platform:
            return download.hand_ins[folder]
    return None


def _completed(
    batch: Sequence[tuple[Entry, Attempt]], download: Download
) -> Iterator[tuple[Entry, Attempt]]:
    """Give the attempts that were handed in together their common hash and time of arrival."""
    labs: dict[str, list[tuple[Entry, Attempt]]] = defaultdict(list)
    for entry, attempt in batch:
        labs[attempt.lab].append((entry, attempt))
    for entry, attempt in batch:
        if _hand_in(entry, download) and (attempt.assignment not in labs):
            problem = f"this notebook is for {attempt.lab}, not for {attempt.assignment}"
            zero = replace(attempt, lab=attempt.assignment, work=digest(problem), checksum="")
            labs[zero.lab].append((entry, replace(zero, problem=problem, is_zero=True)))
    for own in labs.values():
        hash = digest(sorted(attempt.work for _, attempt in own))
        seen = max(attempt.seen for _, attempt in own)
        for entry, attempt in own:
            yield entry, replace(attempt, batch=hash, seen=seen)


def known_notebooks(store: Store) -> dict[str, Attempt]:
    """Return the attempts whose files need not be read again, by the hashes of those files."""
    attempts = store.facts.attempts.values()
    return {one.checksum: one for one in attempts if one.checksum and store.has_blob(one.work)}
