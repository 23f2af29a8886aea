"""An output folder: opens it, adds to its facts, and writes what follows from them."""

from __future__ import annotations

import errno
import json
import secrets
import shutil
import sys
import time
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

from filelock import BaseFileLock, FileLock, Timeout

from dsviz._files import private_folder, write_atomically
from dsviz.classroom.course.folder import Course, CourseError
from dsviz.classroom.output.migration import OLD_FOLDERS, OldFolder
from dsviz.classroom.platforms.gradebook import Gradebook
from dsviz.classroom.record import erasing, term_ids
from dsviz.classroom.record.comparison import Status
from dsviz.classroom.record.decisions import accepted_losses
from dsviz.classroom.record.exports import new_exports, waiting_files
from dsviz.classroom.record.facts import Fact, Facts, SuppliedTime, TermId
from dsviz.classroom.record.policy import Plugin, Policy, definition_of
from dsviz.classroom.record.readings import read_roster
from dsviz.classroom.record.scoring import Scores, Standing, scores_of
from dsviz.classroom.record.standings import Standings, with_the_platform
from dsviz.classroom.record.store import FOLDER, Store, later_release
from dsviz.classroom.reports import deliveries
from dsviz.classroom.reports.attention import about_the_record
from dsviz.classroom.reports.derived import Derived
from dsviz.classroom.reports.grade_changes import changes
from dsviz.classroom.reports.import_files import import_file
from dsviz.classroom.reports.report import write_reports
from dsviz.classroom.reports.tables import write_tables
from dsviz.classroom.reports.views import Pages, distinct_attempts
from dsviz.classroom.reports.written import Written
from dsviz.classroom.workers.grading import Grader, Runner, grade_all, pending
from dsviz.errors import DsvizError
from dsviz.grading.lab import Lab, lab_named, lab_names

MARKER, VERSION = "record.json", 5
PREVIEW = "preview"
_OLD_VERSION = 1  # which versions 1 to 3 all state
_WITH_FACTS = (4, VERSION)
_OLD_HASHES = ".written.json"
_REPLACED_FILES = ("grades.csv", "marks.csv")
_NOT_SCORED = ("exports", "deliveries", "snapshots", "terms")  # kinds of fact


def is_record(folder: Path) -> bool:
    """Whether a folder is the output of `grade`, of any release, and has no submissions."""
    is_old = (folder / "marks.json").is_file() and (folder / "results").is_dir()
    has_facts = (folder / FOLDER / "identities").is_dir()
    is_ours = has_facts or ((folder / MARKER).is_file() and (folder / FOLDER).is_dir())
    return (is_ours or is_old) and not any(folder.rglob("*.ipynb"))


def create_folder(folder: Path, adopt: bool = False) -> None:
    """Create a private output folder. Raises DsvizError if it has somebody else's files."""
    # Another command may be creating it right now.
    is_new = all(path.name.lstrip(".").startswith("gitignore") for path in folder.glob("*"))
    private_folder(folder, adopt=adopt or is_new or is_record(folder))


def _locked(folder: Path) -> BaseFileLock:
    lock = FileLock(folder / ".lock")
    try:
        lock.acquire(timeout=0)
    except Timeout:
        print(f"Waiting for another command that uses {folder}.", file=sys.stderr, flush=True)
        lock.acquire()
    except OSError as error:
        if error.errno not in (errno.ENOLCK, errno.EOPNOTSUPP):
            raise
        raise DsvizError(
            f"{folder} is on a file system without locks, as some network drives are; move the "
            "course folder to a local disk"
        ) from None
    return lock


class Record:
    """The record in a folder. Nothing is written outside of `opened`.

    `problems` are for the instructor. With a `base`, it is a preview on top of that record.
    """

    def __init__(
        self, folder: Path, course: Course | None, home: Path, base: Record | None = None
    ) -> None:
        self.folder, self.course, self.home = folder, course, home
        self.problems: list[str] = []
        self.plugin: Plugin | None = base.plugin if base else None
        self.other_due: Mapping[str, datetime] = base.other_due if base else {}
        self.lab = cache(self._lab)
        self._old = self.old_folder(folder)
        self.store: Store = Store(folder, base.store if base else None)
        self.is_same_term = False  # whatever its dates say
        self.term: TermId | None = None  # of a record that is begun
        self._scores: tuple[dict[str, int], Scores] | None = None
        self._standings: tuple[dict[str, int], Standings] | None = None

    @property
    def facts(self) -> Facts:
        """The facts, including those that an earlier release's files will become."""
        return self.store.facts | self._old.new.facts if self._old else self.store.facts

    def _lab(self, slug: str) -> Lab | None:
        """Return a lab, or None. A mistake in last week's lab must not stop this week's grades."""
        try:
            return lab_named(slug) if slug in lab_names() else None
        except CourseError as error:
            self.problems.append(f"The grades of {slug} stay as they are, because of {error}.")
            return None

    def old_folder(self, folder: Path) -> OldFolder | None:
        """Return the facts of a folder that has none yet, because an earlier release wrote it."""
        try:
            saved = (
                json.loads((folder / MARKER).read_bytes()) if (folder / MARKER).exists() else None
            )
            version = saved["version"] if saved is not None else _OLD_VERSION
            if version not in (_OLD_VERSION, *_WITH_FACTS):
                raise later_release(folder)
            if version in _WITH_FACTS or not (saved or any(folder.glob("results/*.json"))):
                return None
            return OldFolder(folder, saved, self.home, self.lab)
        except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
            if (folder / FOLDER).is_dir() and not any(folder.glob("results/*.json")):
                return None  # it held only the version, and is written again
            raise DsvizError(
                f"the record in {folder} is damaged; restore that folder from a backup, or choose "
                "a new one with --out"
            ) from None

    @contextmanager
    def opened(self) -> Iterator[None]:
        """Create the folder, and keep other commands out of it until the block ends."""
        create_folder(self.folder, adopt=self._old is not None)
        lock = _locked(self.folder)
        try:
            self.store.refresh()
            self.require_same_term()
            self._migrate()
            self._note_the_term()
            yield
        finally:
            lock.release()

    def _migrate(self) -> None:
        """The marker changes only after every fact is stored, and the old files go only then."""
        marker, content = self.folder / MARKER, json.dumps({"version": VERSION}).encode()
        old, self._old = self._old, None
        if marker.exists() and marker.read_bytes() == content:
            return
        if old:
            self.store.add_all(old.new)
            self.store.damaged.update(dict.fromkeys(old.damaged))
            derived = Derived(self.folder)
            with suppress(OSError, ValueError):
                hashes = json.loads((self.folder / _OLD_HASHES).read_bytes())
                for name in hashes.keys() & _REPLACED_FILES:
                    derived.adopt(name, hashes[name])
            derived.save(is_complete=False)
        (self.folder / FOLDER).mkdir(exist_ok=True)
        write_atomically(marker, content)
        for path in (*old.files, self.folder / _OLD_HASHES) if old else ():
            path.unlink(missing_ok=True)
        for name in OLD_FOLDERS:
            with suppress(OSError):
                (self.folder / name).rmdir()

    def _note_the_term(self) -> None:
        """Give a new record its id, and keep its first due date."""
        if self.term:
            self.add(self.term)
        term = term_ids.current(self.facts)
        is_undated = term is not None and bool(self.first_due) and not term.first_due
        is_movable = self.is_same_term or not (self.facts.attempts or self.facts.cells)
        if term is None or is_undated or (is_movable and term.first_due != self.first_due):
            now = max(time.time(), term.time + 1 if term else 0)
            self.add(TermId(term.id if term else secrets.token_hex(8), now, self.first_due))

    @property
    def first_due(self) -> str:
        """The date on which the course's first lab is due, or ""."""
        return self.course.term.first_due if self.course and self.course.term else ""

    def require_same_term(self) -> None:
        """Raise DsvizError if the course's dates are those of another term than the record's."""
        if not self.is_same_term and term_ids.has_moved(self.facts, self.first_due):
            raise DsvizError(
                f"the first due date is now {self.first_due}, more than {term_ids.MOST_DAYS} days "
                f"from the term in {self.folder}. To begin a new term, run `python -m dsviz "
                "new-term`. If it is still the same one, run `python -m dsviz grade --same-term`"
            )

    def purge(self) -> int:
        """Delete what is known of erased students. Returns how many attempts that were."""
        if not (erased := erasing.erased_students(self.facts)):
            return 0
        # A command that was killed has left its unfinished files.
        for path in self.folder.rglob(".*.new"):
            path.unlink()
        shutil.rmtree(self.folder / PREVIEW, ignore_errors=True)
        before = len(self.facts.attempts)
        self.store.keep_only(erasing.without(self.facts, erased))
        self._scores = self._standings = None
        names = {name for name, _, _ in distinct_attempts(self.standings())}
        for path in self.folder.glob("questions/**/*.*"):
            if path.stem not in names:
                path.unlink()
        return before - len(self.facts.attempts)

    def policy(self) -> Policy:
        """Return the course's rules, with every lab that a fact is about."""
        facts = self.facts
        about: list[Any] = [*facts.attempts.values(), *facts.decisions.values()]
        about += facts.sheets.values()
        labs = filter(None, map(self.lab, sorted({one.lab for one in about})))
        term = self.course.term if self.course else None
        return Policy(
            {lab.slug: definition_of(lab) for lab in labs}, term, self.plugin, self.other_due
        )

    @property
    def damaged_ids(self) -> set[str]:
        """The facts that cannot be read, unless their loss has been accepted."""
        return self.store.damaged_ids - accepted_losses(self.facts.decisions)

    def trouble(self) -> list[str]:
        """Return a line for each damaged file, and for each lab that cannot be graded."""
        return about_the_record(self.store, self.damaged_ids, self.problems)

    def standings(self) -> Standings:
        """Return the standings, which are computed again only if a fact has been added."""
        facts = self.facts
        counts = {name: len(own) for name, own in vars(facts).items()}
        if self._standings is None or self._standings[0] != counts:
            for_scores = counts | dict.fromkeys(_NOT_SCORED, 0)
            if self._scores is None or self._scores[0] != for_scores:
                self._scores = for_scores, scores_of(facts, self.policy())
            made = with_the_platform(self._scores[1], facts, self.policy(), self.damaged_ids)
            self._standings = counts, made
        return self._standings[1]

    def add(self, *facts: Fact) -> None:
        """Store facts."""
        for fact in facts:
            self.store.add(fact)

    def grade(
        self,
        standings: Collection[Standing],
        grader: Grader,
        run: Runner,
        required: Collection[str],
    ) -> None:
        """Grade what lacks a result. Raises CourseError if a `required` lab does not work."""
        policy = self.policy()
        wanted = pending(standings, self.store, policy, grader)
        for lab in sorted({lab for _, lab in wanted}) if self.course else ():
            assert self.course is not None
            try:  # a declaration may have changed since it was handed out
                self.course.try_out(lab, thorough=False)
            except CourseError as error:
                if lab in required:
                    raise
                self.problems.append(f"{lab} was not graded, because of {error}.")
                wanted = {key: one for key, one in wanted.items() if key[1] != lab}
        grade_all(wanted, self.store, policy, grader, run)

    def remember_times(self) -> None:
        """Record what is new in ``[submitted]``."""
        scores = self.standings().scores
        for pair in sorted(scores.untimed, key=lambda pair: (pair[0].label, pair[1])):
            times = scores.deadlines.current.get(pair, ())
            if len(times) == 1 and not scores.deadlines.is_remembered(pair):
                who = pair[0].identities[0]
                self.add(SuppliedTime(who, pair[1], times[0].isoformat(), time.time()))

    def read_roster(self, book: Gradebook) -> bool:
        """Record what a roster shows, once its download is graded. Returns whether it is fresh."""
        facts, standings = self.facts, self.standings()
        read = read_roster(
            book.snapshot(), book.cells(), book.labs.main, facts, standings, time.time()
        )
        self.add(*read.facts)
        return read.is_fresh

    def export(self) -> Written:
        """Record a file for each grade that is new, and for what is left of an outdated file."""
        standings = self.standings()
        self.add(*new_exports(self.facts, standings, time.time()))
        files = waiting_files(self.facts, self.standings())
        file_of = {
            (one.student, one.cell.sheet): file for file, own in files.items() for one in own
        }
        written = Written(standings, files)
        for one in standings.comparisons:
            file = file_of.get((one.student, one.cell.sheet), "")
            if one.status == Status.NEW:
                written.new.setdefault(file, []).append(one)
            elif one.status == Status.WAITING and one.column.pending[-1].file != file:
                written.renamed[one.column.pending[-1].file] = file
        return written

    def files_to_import(self) -> list[str]:
        """Return the files with a grade that no roster has shown yet."""
        waiting = (one for one in self.standings().comparisons if one.status == Status.WAITING)
        return sorted({one.column.pending[-1].file for one in waiting})

    def write(self, into: Path | None = None) -> Written:
        """Export the new grades, and bring every derived file up to date.

        A preview writes `into` another folder, and has nothing to import.
        """
        standings, policy = self.standings(), self.policy()
        derived, pages = Derived(into or self.folder), Pages(self.store, policy)
        is_complete = False
        try:
            written = Written(standings) if into else self._write_imports(pages, derived)
            write_tables(standings, policy, pages, derived)
            write_reports(standings, policy, self.store, pages, derived)
            written.changes = changes(standings, derived)
            is_complete = True
        finally:
            with suppress(*([] if is_complete else [OSError])):
                derived.save(is_complete)
        written.notes = derived.notes
        return written

    def _write_imports(self, pages: Pages, derived: Derived) -> Written:
        written = self.export()
        for name, comparisons in written.files.items():
            derived.put(name, import_file(comparisons))
        delivered = list(deliveries.new_deliveries(self.facts, written.standings, time.time()))
        self.add(*delivered)
        written.zips = sorted({one.file for one in delivered})
        deliveries.write_zips(self.facts, written.standings, pages, derived)
        written.restored = sorted({*derived.created} - {*written.files, *written.zips})
        return written
