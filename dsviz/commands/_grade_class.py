"""``python -m dsviz grade`` for a class: collect attempts, grade them, decide, and write."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Sequence
from concurrent.futures import Executor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from dsviz.classroom.course.creating import SECRET, secret_in
from dsviz.classroom.course.finding import find_course, is_among_submissions
from dsviz.classroom.course.folder import Course, course_in
from dsviz.classroom.output.folder import PREVIEW, Record, create_folder, is_record
from dsviz.classroom.output.merging import Copy
from dsviz.classroom.platforms.gradebook import Choices, Gradebook, Labs
from dsviz.classroom.platforms.packed import beneath, is_zip
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.record.store import FOLDER
from dsviz.classroom.record.term_ids import is_an_earlier_download
from dsviz.classroom.reports.question_sheets import write_sheets
from dsviz.classroom.submissions.collecting import (
    Collector,
    Download,
    assignments_of,
    folder_name,
    known_notebooks,
    labs_of,
)
from dsviz.classroom.submissions.folders import class_folder
from dsviz.classroom.submissions.layout import Entry, collect
from dsviz.classroom.workers.grading import Grader
from dsviz.classroom.workers.many import Row, executor_of, jobs_of, run
from dsviz.classroom.workers.progress import with_progress
from dsviz.classroom.workers.work import Task
from dsviz.commands._class_summary import Summary
from dsviz.commands._open_record import OUT, read_nbgrader, use_late_plugin
from dsviz.errors import DsvizError
from dsviz.grading.lab import lab_named
from dsviz.grading.sandbox.cpu import usable_cores
from dsviz.grading.sandbox.nursery import _require_sandbox
from dsviz.grading.variant import make_secret


@dataclass(frozen=True)
class Options:
    """The options of the command, under the names that its parser gives them."""

    out: Path | None = None
    executor: str = "local"
    jobs: int | None = None
    secret: Path | None = None
    lab: str | None = None
    json: bool = False
    roster: Path | None = None
    section: str = ""
    column: Sequence[str] = ()
    max_points: Sequence[str] = ()
    same_term: bool = False
    by_folder: bool = False
    groups: Path | None = None
    questions: bool = False
    quick: bool = False
    regrade: bool = False
    no_sandbox: bool = False


def grade_class(paths: Sequence[Path], options: Options) -> int:
    """Add downloads and other copies of the record to the term, and print what follows.

    Returns 0, or 1 if something needs the instructor. Raises DsvizError, and has then changed no
    grade.
    """
    _require_sandbox()
    copies = [path for path in dict.fromkeys(paths) if is_record(path)]
    roots = [path for path in dict.fromkeys(paths) if path not in copies]
    folders = [class_folder(root) for root in roots]
    home = find_course(folders, or_secret=not options.secret)
    out = options.out or home / OUT
    _check(options, out, roots, copies, folders)
    _require_apart(copies, roots, home)
    with course_in(home) as course, _record_for(out, course, home, options.quick) as record:
        try:
            return _grade_class(record, roots, copies, options, out)
        except KeyboardInterrupt:
            kept = "a preview is not saved" if options.quick else "what is graded is saved"
            print(f"stopped: {kept}; run the same command to resume", file=sys.stderr)
            return 130


def _grade_class(
    record: Record, roots: Sequence[Path], copies: Sequence[Path], options: Options, out: Path
) -> int:
    secret_file = options.secret or record.home / SECRET
    if options.secret or secret_file.exists():
        secret_in(secret_file)  # a mistake stops the command before it has changed anything
    record.is_same_term = options.same_term
    record.require_same_term()
    use_late_plugin(record)
    others = [Copy(record, folder, options.same_term) for folder in copies]
    collector, gradebook = _read(record, roots, options, out)
    summary = Summary(record, collector, gradebook, out / PREVIEW if options.quick else None)
    jobs = options.jobs or usable_cores()
    with executor_of(options.executor, jobs, not options.no_sandbox) as executor, record.opened():
        if options.quick:
            create_folder(out)
        secret = _secret(secret_file, summary.notes)
        grader = Grader(secret, not options.quick, not options.no_sandbox, options.regrade)
        _collect(record, collector, others, grader, summary.notes)
        _grade(record, collector, options, grader, executor, jobs)
        record.remember_times()
        summary.is_roster_fresh = gradebook is not None and record.read_roster(gradebook)
        written = record.write(summary.preview)
        if options.questions:
            standings = _standings_of(record, collector) if roots else _of_lab(record, options.lab)
            folder = summary.preview or out
            summary.notes += write_sheets(standings, record.store, folder, executor, grader)
        return summary.show(written, options.json)


def _read(
    record: Record, roots: Sequence[Path], options: Options, out: Path
) -> tuple[Collector, Gradebook | None]:
    """Read the downloads and the roster. Raises DsvizError for a doubt about the whole class."""
    roster, groups = (Roster(path) if path else None for path in (options.roster, options.groups))
    term = record.course.term if record.course else None
    if options.lab:
        lab_named(options.lab)  # which says if there is none
    found = collect(roots, out, options.by_folder, known_notebooks(record.store))
    assignments = assignments_of([one for entries in found.values() for one in entries], term)
    everyone = {entry.submitter.label for entries in found.values() for entry in entries}
    found = {root: _entries_of_lab(root, entries, options.lab) for root, entries in found.items()}
    entries = [one for own in found.values() for one in own]
    gradebook = None
    if roster:
        labs = labs_of(entries, assignments, _other_labs(record))
        labs = Labs([options.lab], (), labs.others) if options.lab else labs
        choices = Choices(options.column, options.max_points, groups, options.section)
        submitters = list(dict.fromkeys(entry.submitter for entry in entries))
        gradebook = Gradebook(roster, submitters, labs, choices, record.facts)
    collector = Collector(record.store, term, gradebook, options.section)
    for label in sorted(everyone - {entry.submitter.label for entry in entries}):
        record.problems.append(
            f"Not graded: {label} has handed in only other labs than {options.lab}."
        )
    for root, own in found.items():
        folder, count = class_folder(root), len(collector.attempts)
        collector.add(Download(folder, folder_name(folder, record.home), own), assignments)
        attempts = (attempt for _, attempt in collector.attempts[count:])
        if not options.same_term and is_an_earlier_download(attempts, record.facts):
            raise DsvizError(
                f"most of {folder} was handed in during an earlier term, so nothing was graded. "
                "If it is this term's download after all, add --same-term"
            )
    return collector, gradebook


def _other_labs(record: Record) -> list[str]:
    """Return the labs whose grades a roster may have. An own lab that is not due may be a draft."""
    course = record.course
    labs = {one.lab for one in record.facts.attempts.values()}
    if course and course.term:
        labs.update(lab for lab in course.term.due if lab not in course.own)
    return [lab for lab in sorted(labs) if record.lab(lab)]


def _collect(
    record: Record, collector: Collector, copies: Sequence[Copy], grader: Grader, notes: list[str]
) -> None:
    """Store the attempts of the downloads, and the facts of other copies and of nbgrader."""
    for copy in copies:
        if erased := copy.erasures():
            said = f"This merge erases these students, as the other copy has: {', '.join(erased)}."
            print(said, file=sys.stderr, flush=True)
        notes.append(copy.merge(grader))
    collector.store()
    read_nbgrader(record)
    if count := record.purge():
        notes.append(f"Left out the attempts of erased students: {count}.")


def _grade(
    record: Record,
    collector: Collector,
    options: Options,
    grader: Grader,
    executor: Executor,
    jobs: int,
) -> None:
    """Grade whatever lacks a current result, in any section."""

    def with_estimate(tasks: Sequence[Task]) -> Iterator[tuple[int, Row]]:
        return with_progress(run(tasks, executor), tasks, jobs_of(executor, jobs))

    labs = {attempt.lab for _, attempt in collector.attempts}
    record.grade(_of_lab(record, options.lab), grader, with_estimate, labs)


def _of_lab(record: Record, lab: str | None) -> list[Standing]:
    return [one for one in record.standings().by_pair.values() if lab in (None, one.lab)]


def _standings_of(record: Record, collector: Collector) -> list[Standing]:
    standings = record.standings()
    pairs = {
        (student, attempt.lab)
        for _, attempt in collector.attempts
        for student in standings.students.members(attempt)
    }
    return [one for pair, one in standings.by_pair.items() if pair in pairs]


@contextmanager
def _record_for(out: Path, course: Course | None, home: Path, is_preview: bool) -> Iterator[Record]:
    if not is_preview:
        yield Record(out, course, home)
        return
    with TemporaryDirectory() as folder:  # a preview stores no fact
        yield Record(Path(folder), course, home)


def _check(
    options: Options,
    out: Path,
    roots: Sequence[Path],
    copies: Sequence[Path],
    folders: Sequence[Path],
) -> None:
    if options.jobs is not None and options.jobs < 1:
        raise DsvizError(f"--jobs {options.jobs} must be 1 or more")
    for given in (options.roster, options.groups):
        if given is not None and given.resolve().parent == out.resolve():
            raise DsvizError(
                f"{given} is in the folder of the results; pass an export of your gradebook, from "
                "another folder"
            )
    if options.quick and (copies or options.regrade or not roots):
        raise DsvizError(
            "--quick only previews downloads: pass one, and nothing to merge or regrade"
        )
    if not (roots or copies or options.roster or is_record(out)):
        raise DsvizError(f"nothing has been graded into {out} yet; pass a notebook or a download")
    for copy in copies:
        if is_among_submissions(copy.resolve(), folders):
            raise DsvizError(f"{copy} is among the submissions, so a student could have made it")
    for root in filter(_is_a_zipped_record, roots):
        raise DsvizError(f"{root} is a copy of {OUT}/; to merge it, unpack it first")


def _require_apart(copies: Sequence[Path], roots: Sequence[Path], home: Path) -> None:
    """``grade class/*`` names every student's folder, and one of them may look like a record."""
    classes = {root.resolve().parent for root in roots} - {home.resolve()}
    for copy in (one for one in copies if one.resolve().parent in classes):
        raise DsvizError(
            f"{copy} is beside the submissions, so a student could have made it; if it is a TA's, "
            "merge it with a command of its own"
        )


def _is_a_zipped_record(root: Path) -> bool:
    files = beneath(root) if is_zip(root) else []
    has_facts = any(file.parts[-3:-1] == (FOLDER, "attempts") for file in files)
    return has_facts and all("-feedback-" in str(one) for one in files if one.suffix == ".ipynb")


def _secret(path: Path, notes: list[str]) -> str:
    if not path.exists():
        # The current folder may be a repository, where `git add .` would stage the secret.
        with path.with_name(".gitignore").open("a", encoding="utf-8") as ignored:
            ignored.write(f"\n{path.name}\n")
        make_secret(path)
        notes.append(f"Created {path.resolve()}. Back it up, and keep it private.")
    notes.append(f"The hidden seeds come from {path.resolve()}.")
    return secret_in(path)


def _entries_of_lab(root: Path, given: list[Entry], lab: str | None) -> list[Entry]:
    """Return the notebooks of a lab in a class, or all of them. Raises DsvizError for none."""
    found = given if lab is None else [entry for entry in given if entry.lab in (lab, "")]
    if not found:
        raise DsvizError(f"there are no notebooks{' of ' + lab if lab else ''} in {root}")
    return found
