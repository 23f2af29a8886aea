"""An output folder: opens it, adds to its facts, and writes what follows from them."""

from __future__ import annotations

import json
import shutil
import sys
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any

from filelock import FileLock, Timeout

from dsviz._files import private_folder, write_atomically
from dsviz.classroom.course.folder import Course, CourseError
from dsviz.classroom.output.migration import OLD_FOLDERS, OldFolder
from dsviz.classroom.record import erasing, exports
from dsviz.classroom.record.deadlines import Pair
from dsviz.classroom.record.exports import Comparison, Status
from dsviz.classroom.record.facts import ROSTER, Action, Decision, Fact, Facts, SuppliedTime
from dsviz.classroom.record.policy import Plugin, Policy, definition_of
from dsviz.classroom.record.rulings import in_force
from dsviz.classroom.record.standings import Standing, Standings, standings_of
from dsviz.classroom.record.store import FOLDER, Additions, Store, blobs_of
from dsviz.classroom.reports import deliveries
from dsviz.classroom.reports.derived import Derived
from dsviz.classroom.reports.report import write_reports
from dsviz.classroom.reports.tables import write_tables
from dsviz.classroom.reports.views import Pages, distinct_attempts
from dsviz.classroom.workers.grading import Grader, Runner, grade_all, pending
from dsviz.errors import DsvizError
from dsviz.grading.lab import Lab, lab_named, lab_names

MARKER, VERSION = "record.json", 4
PREVIEW = "preview"
_OLD_VERSION = 1  # which versions 1 to 3 all state
_OLD_HASHES = ".written.json"
_REPLACED_FILES = ("grades.csv", "marks.csv")
_SHOWN = "cache/shown.json"


@dataclass
class Written:
    """What a command has written. `changes` are the grades that were different before."""

    comparisons: list[Comparison] = field(default_factory=list)
    zips: list[str] = field(default_factory=list)
    restored: list[str] = field(default_factory=list)  # files to import, of other commands
    changes: list[tuple[Standing, float]] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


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
        self._old = self._old_folder(folder)
        self.store: Store = Store(folder, base.store if base else None)
        self._standings: tuple[int, Standings] | None = None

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

    def _old_folder(self, folder: Path) -> OldFolder | None:
        try:
            saved = (
                json.loads((folder / MARKER).read_bytes()) if (folder / MARKER).exists() else None
            )
            version = saved["version"] if saved is not None else _OLD_VERSION
            if version not in (_OLD_VERSION, VERSION):
                raise DsvizError(f"{folder} was written by a later release; upgrade dsviz")
            if version == VERSION or not (saved or any(folder.glob("results/*.json"))):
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
        lock = FileLock(self.folder / ".lock")
        try:
            lock.acquire(timeout=0)
        except Timeout:
            print(
                f"Waiting for another command that uses {self.folder}.", file=sys.stderr, flush=True
            )
            lock.acquire()
        try:
            self.store.refresh()
            self._migrate()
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

    def merge(self, folder: Path, grader: Grader) -> str:
        """Add the facts of another copy, which is not changed, and say what came of it."""
        other, old = Store(folder), self._old_folder(folder)
        new = old.new if old else Additions()
        new.facts |= other.facts
        secrets = {"", grader.tag, *(one.secret for one in self.facts.results.values())}
        foreign = [id for id, one in new.facts.results.items() if one.secret not in secrets]
        for id in foreign:
            del new.facts.results[id]
        for id in blobs_of(new.facts):  # one at a time, because together they may not fit in memory
            if not self.store.has_blob(id) and (packed := other.packed_blob(id)):
                self.store.add_all(Additions(blobs={id: packed}))
        added = len(_pieces_of_work(new.facts) - _pieces_of_work(self.facts))
        self.store.add_all(new)
        self.store.damaged.update(other.damaged)
        said = f"Merged {folder}, with {added} new attempt{'' if added == 1 else 's'}."
        if foreign:
            said += " It was graded with another secret, so its attempts are graded again."
        return said

    def purge(self) -> int:
        """Delete what is known of erased students. Returns how many attempts that were."""
        before = len(self.facts.identities)
        count = erasing.purge(self.store)
        if len(self.facts.identities) < before:
            self._standings = None
            shutil.rmtree(self.folder / PREVIEW, ignore_errors=True)
            names = {name for name, _, _ in distinct_attempts(self.standings())}
            for path in self.folder.glob("questions/**/*.*"):
                if path.stem not in names:
                    path.unlink()
        return count

    def policy(self) -> Policy:
        """Return the course's rules, with every lab that a fact is about."""
        facts = self.facts
        about: list[Any] = [*facts.attempts.values(), *facts.decisions.values()]
        labs = filter(None, map(self.lab, sorted({one.lab for one in about})))
        term = self.course.term if self.course else None
        return Policy(
            {lab.slug: definition_of(lab) for lab in labs}, term, self.plugin, self.other_due
        )

    def standings(self) -> Standings:
        """Return the standings, which are computed again only if a fact has been added."""
        count = sum(map(len, vars(self.facts).values()))
        if self._standings is None or self._standings[0] != count:
            self._standings = count, standings_of(self.facts, self.policy())
        return self._standings[1]

    def add(self, *facts: Fact) -> None:
        """Store facts."""
        for fact in facts:
            self.store.add(fact)

    def _note(self, *facts: Fact) -> None:
        """Store facts that change no standing, so that those need not be computed again."""
        standings = self.standings()
        self.add(*facts)
        self._standings = sum(map(len, vars(self.facts).values())), standings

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

    def decide(self) -> Standings:
        """Record what is new in the rosters and in ``[submitted]``, and return the standings."""
        standings = self.standings()
        for pair in sorted(standings.untimed, key=lambda pair: (pair[0].label, pair[1])):
            times = standings.deadlines.current.get(pair, ())
            if len(times) == 1 and not standings.deadlines.is_remembered(pair):
                who = pair[0].identities[0]
                self._note(SuppliedTime(who, pair[1], times[0].isoformat(), time.time()))
        if self.facts.cells:
            shown = self._shown(Derived(self.folder), standings, only_automatic=True)
            self.add(*exports.grades_in_rosters(self.facts, standings, shown))
        return self.standings()

    def overwrite(self, standings: Iterable[Standing]) -> set[Pair]:
        """Withdraw the grades that were set on a platform where the grader has one."""
        graded = [(one.student.identities[0], one.lab) for one in standings if one.counts]
        of = self.standings().students.of
        pairs = {(of(who), lab) for who, lab in graded}
        for id, one in in_force(self.facts.decisions).items():
            if one.source == ROSTER and (of(one.who), one.lab) in pairs:
                self.add(Decision(Action.WITHDRAW, time.time(), one.who, one.lab, replaces=(id,)))
        of = self.standings().students.of
        return {(student, lab) for who, lab in graded if (student := of(who))}

    def export(self, overwritten: Collection[Pair] = ()) -> list[Comparison]:
        """Compare the standings with the rosters, and record a file for each grade that is new."""
        standings = self.standings()
        comparisons = exports.compare(self.facts, standings, overwritten)
        self._note(*exports.new_exports(comparisons, self.facts, standings, time.time()))
        return comparisons

    def import_files(self, comparisons: Iterable[Comparison]) -> dict[str, bytes]:
        """Return all files to import, by name."""
        return exports.import_files(comparisons, self.facts, self.standings())

    def _shown(
        self, derived: Derived, standings: Standings, only_automatic: bool = False
    ) -> dict[Pair, float]:
        """Return the points that the tables had after the last command."""
        shown = {}
        for who, lab, points, is_by_hand in json.loads(derived.read(_SHOWN) or b"[]"):
            if (student := standings.students.of(who)) and not (only_automatic and is_by_hand):
                shown[student, lab] = points
        return shown

    def write(self, overwritten: Collection[Pair] = (), into: Path | None = None) -> Written:
        """Export the new grades, and bring every derived file up to date.

        A preview writes `into` another folder, and has nothing to import.
        """
        standings, policy, written = self.standings(), self.policy(), Written()
        derived, pages = Derived(into or self.folder), Pages(self.store, policy)
        is_complete = False
        try:
            if into is None:
                self._write_imports(overwritten, pages, derived, written)
            write_tables(standings, exports.excused(self.facts, standings), policy, pages, derived)
            write_reports(standings, policy, self.store, pages, derived)
            self._compare_with_shown(derived, written)
            is_complete = True
        finally:
            with suppress(*([] if is_complete else [OSError])):
                derived.save(is_complete)
        written.notes = derived.notes
        return written

    def _write_imports(
        self, overwritten: Collection[Pair], pages: Pages, derived: Derived, written: Written
    ) -> None:
        written.comparisons = self.export(overwritten)
        for name, content in self.import_files(written.comparisons).items():
            derived.put(name, content)
        standings = self.standings()
        delivered = list(deliveries.new_deliveries(self.facts, standings, time.time()))
        self._note(*delivered)
        written.zips = sorted({one.file for one in delivered})
        deliveries.write_zips(self.facts, standings, pages, derived)
        new = (one.file for one in written.comparisons if one.status == Status.NEW)
        announced = {*new, *written.zips}
        written.restored = sorted({*derived.created} - announced)

    def _compare_with_shown(self, derived: Derived, written: Written) -> None:
        standings = self.standings()
        before, shown = self._shown(derived, standings), []
        for pair, one in standings.by_pair.items():
            # While a grade is missing, the old one is kept, to be compared with the next.
            points = before.get(pair) if one.points is None else one.points
            if points is not None:
                shown.append((one.student.identities[0], one.lab, points, one.decision is not None))
            if pair in before and points != before[pair]:
                written.changes.append((one, before[pair]))
        derived.put(_SHOWN, json.dumps(shown).encode())


def _pieces_of_work(facts: Facts) -> set[tuple[str, str, str]]:
    """The same upload is in every later download, and counts once."""
    return {(one.label, one.lab, one.work) for one in facts.attempts.values()}
