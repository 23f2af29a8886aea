"""``python -m dsviz grade`` for folders of submissions: grades a class into the term's record."""

from __future__ import annotations

import json
import os
import sys
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from dsviz._prose import counted
from dsviz.classroom import outputs
from dsviz.classroom._folder import Course, course_in, is_course_folder
from dsviz.classroom._lateness import Lateness
from dsviz.classroom._matching import people_of
from dsviz.classroom._question_sheets import write_sheets
from dsviz.classroom._record import Graded, Record
from dsviz.classroom.course import SECRET, secret_in
from dsviz.classroom.gradebook import Choices, Gradebook
from dsviz.classroom.layout import Entry, collect
from dsviz.classroom.many import Row, Settings, executor_of, grade_folder, is_set_by_hand, jobs_of
from dsviz.classroom.roster import Roster
from dsviz.classroom.students import class_folder
from dsviz.errors import DsvizError
from dsviz.grading._checking.scoring import CAPPED, SCALED
from dsviz.grading.lab import lab_names
from dsviz.grading.sandbox.cpu import usable_cores
from dsviz.grading.sandbox.isolation import lacking
from dsviz.grading.sandbox.nursery import _require_sandbox
from dsviz.grading.variant import make_secret

PREVIEW = "preview"
_OUTDATED = "The points, dates or declaration of {} have changed, so grade {} again."


@dataclass(frozen=True)
class Options:
    """The options of the command, under the names that its parser gives them."""

    out: Path
    executor: str = "local"
    jobs: int | None = None
    secret: Path | None = None
    lab: str | None = None
    json: bool = False
    roster: Path | None = None
    column: Sequence[str] = ()
    max_points: Sequence[str] = ()
    overwrite: bool = False
    by_folder: bool = False
    groups: Path | None = None
    questions: bool = False
    quick: bool = False
    no_sandbox: bool = False


def grade_class(folders: Sequence[Path], options: Options) -> int:
    """Grade folders of submissions, and print the result.

    Returns 0, or 1 if a submission has no grade, needs a review or is not in the roster. Raises
    DsvizError, and has then changed nothing.
    """
    _require_sandbox()
    _check(options)
    if not options.secret or is_course_folder(Path()):
        _require_own_folder(folders)
    with course_in(Path()) as course:
        return _grade_class(folders, options, course)


def _grade_class(folders: Sequence[Path], options: Options, course: Course | None) -> int:
    secret_file = options.secret or Path(SECRET)
    secret = secret_in(secret_file) if options.secret or secret_file.exists() else None
    roster, groups = (Roster(path) if path else None for path in (options.roster, options.groups))
    record = Record(options.out / PREVIEW if options.quick else options.out)
    # Files are named from the folder that all roots share, so that no two have the same name.
    roots = list(dict.fromkeys(Path(os.path.abspath(f)) if folders[1:] else f for f in folders))
    base = Path(os.path.commonpath(roots))
    found = collect(roots, options.out, options.by_folder)
    entries = [one for root in roots for one in _of_lab(root, found[root], options.lab)]
    entries = list({one.path: one for one in entries}.values())
    people = people_of(roster, [one.submitter for one in entries], groups) if roster else {}
    persons = [people.get(one.submitter, "") for one in entries]
    entries = [record.labeled(*pair) for pair in zip(entries, persons, strict=True)]
    lateness = None
    if course and (term := course.term):
        exported = [one for root in roots for one in found[root]]
        others = [*(one.submitter for one in exported), *record.others(roster)]
        try:
            lateness = Lateness(term, entries, others, record.times(), exported, (roster, groups))
        except DsvizError:
            if roster and not options.quick:  # or two sections would each stop at the other's names
                record.open()
                record.save({})
            raise
        entries = [_by_the_term(one) if one.lab in term.due else one for one in entries]
    # A declaration may have changed since it was handed out.
    if course:
        for lab in sorted({one.lab for one in entries} - {""}):
            course.try_out(lab, thorough=False)
    choices = Choices(options.column, options.max_points, groups, options.overwrite)
    gradebook = roster and Gradebook(
        roster, outputs.submitters_of(entries), choices, record.imports
    )

    rows: list[Row] = []
    late, lines = (lateness.late, lateness.remarks) if lateness else ({}, [])
    jobs = options.jobs or usable_cores()
    try:
        with executor_of(options.executor, jobs, sandboxed=not options.no_sandbox) as executor:
            if options.quick:
                Record(options.out).open()
            record.open()
            if secret is None:
                _create_secret(secret_file)
                lines.append(f"Created {secret_file.absolute()}. Back it up, and keep it private.")
                secret = secret_in(secret_file)
            lines.append(f"The hidden seeds come from {secret_file.absolute()}.")
            reviewed = {r.row["key"]: r.row for r in record.results if is_set_by_hand(r.row)}
            settings = Settings(secret, not options.quick, not options.no_sandbox, reviewed, late)
            work = [(entry.submitter.label, entry.path) for entry in entries]
            rows = grade_folder(
                work, base, record.folder, executor, settings, jobs_of(executor, jobs)
            )
            if options.questions:
                lines += write_sheets(rows, base, record.folder, executor, settings)
    except KeyboardInterrupt:
        print("stopped: what is graded is saved; run the same command to resume", file=sys.stderr)
        return 130

    rows, complete = outputs.annotated(entries, rows), True
    results = []
    for row, one, who in zip(rows, entries, persons, strict=True):
        root, time = os.path.abspath(one.root), lateness and lateness.times.get(one.path)
        stamp = _stamp(course, row, not lateness or lateness.is_punctual(one))
        results.append(Graded(row, one.submitter, root, one.content, who, stamp, str(time or "")))
    earlier = record.other_attempts(results)
    for old in earlier:  # the supplied times are now about the new attempts
        old.course = old.course.partition(" ")[0]
    outdated = [one.row for one in _outdated(course, earlier)]
    attempts = [*rows, *(one.row for one in earlier if one.row not in outdated)]
    outputs.review_late_work(attempts, {(row["student"], row["lab"]) for row in outdated})
    about_imports = [_preview_note(record.folder)] if options.quick else []
    if not options.quick:
        about_imports = outputs.without_roster(entries)
        if gradebook:
            about_imports, complete = outputs.fill_gradebook(gradebook, entries, attempts, record)
            about_imports += outputs.moodle_feedback(entries, attempts, record, (roster, groups))
        about_imports += outputs.canvas_feedback(entries, attempts, record)
    record.add([*earlier, *results])
    files = outputs.tables_of(record.results, record.folder)
    files |= {} if options.quick else outputs.gradescope_results(results)
    lines += record.save(files) + outputs.remarks(entries, rows, record.results)
    stale = record.to_repeat(_outdated(course, record.results))
    lines += (_OUTDATED.format(*one) for one in stale)

    if options.json:
        print(json.dumps([outputs.public(row) for row in rows], indent=1))
    else:
        print(summary(attempts, record.folder))
    print("\n".join(lines + about_imports), file=sys.stderr if options.json else sys.stdout)
    return int(not complete or bool(stale or _ungraded(rows) or _open_reviews(attempts)))


def _stamp(course: Course | None, row: Row, is_punctual: bool) -> str:
    return course.stamp(row["lab"], is_punctual) if course and row["lab"] else ""


def _outdated(course: Course | None, results: Sequence[Graded]) -> list[Graded]:
    """Return the saved grades from before a change to the course. Those of a removed lab stay."""
    names = lab_names()
    own = (one for one in results if one.row["lab"] in names and not is_set_by_hand(one.row))

    def is_current(result: Graded) -> bool:
        punctual, other = _stamp(course, result.row, True), _stamp(course, result.row, False)
        return result.course in (punctual, other, other.partition(" ")[0])

    return [one for one in own if not is_current(one)]


def _by_the_term(entry: Entry) -> Entry:
    """With an extension, an attempt may be in time although Canvas marks it as late."""
    return entry._replace(submitter=replace(entry.submitter, late=False))


def _check(options: Options) -> None:
    if options.jobs is not None and options.jobs < 1:
        raise DsvizError(f"--jobs {options.jobs} must be 1 or more")
    for given in (options.roster, options.groups):
        if given is not None and given.resolve().parent == options.out.resolve():
            raise DsvizError(
                f"{given} is in the folder of the results; pass an export of your gradebook, from "
                "another folder"
            )


def _require_own_folder(folders: Sequence[Path]) -> None:
    """A student could have put a secret or a course into the current folder."""
    for folder in folders:
        if Path.cwd().resolve().is_relative_to(class_folder(folder).resolve()):
            other_way = "" if is_course_folder(Path()) else ", or name one with --secret"
            raise DsvizError(
                f"the current folder is among the submissions, so its {SECRET} could be a "
                f"student's; run the command from your course folder{other_way}"
            )


def _create_secret(path: Path) -> None:
    """The current folder may be a repository, where `git add .` would stage the secret."""
    with path.with_name(".gitignore").open("a", encoding="utf-8") as ignored:
        ignored.write(f"\n{path.name}\n")
    make_secret(path)


def _preview_note(folder: Path) -> str:
    return (
        f"This is only a preview, in {folder}: its search is short, and there is no file to "
        "import. Leave out --quick for the grades that count."
    )


def _of_lab(root: Path, given: list[Entry], lab: str | None) -> list[Entry]:
    """Return the notebooks of a lab in a class, or all of them. Raises DsvizError for none.

    A student who handed in only other labs is included, with the folder that holds them.
    """
    found = given if lab is None else [entry for entry in given if entry.lab in (lab, "")]
    there = {entry.submitter.label for entry in found}
    others = {
        entry.submitter.label: Entry(entry.submitter, folder, "", root)
        for entry in given
        if entry.submitter.label not in there
        for folder in entry.path.parents
        if folder.name == entry.submitter.label
    }
    if not found:
        raise DsvizError(f"there are no notebooks{' of ' + lab if lab else ''} in {root}")
    return found + list(others.values())


def _ungraded(rows: Sequence[Row]) -> list[str]:
    return list(dict.fromkeys(row["student"] for row in rows if row["status"] == "not graded"))


def _open_reviews(rows: Sequence[Row]) -> list[str]:
    grades = outputs.best_grades(rows)
    return [f"{student} ({lab})" for (student, lab), one in grades.items() if one.needs_review]


def summary(rows: Sequence[Row], out: Path) -> str:
    """Return a table of students and points, then what deserves a look."""
    width = max((len(row["student"]) for row in rows), default=7)
    lines = []
    for row in rows:
        got = "-" if row["points"] is None else f"{row['points']}/{row['max']}"
        notes = (note for note in row["notes"] if not note.startswith((CAPPED, SCALED)))
        said = row["reason"] or "; ".join(notes) or _first_failed(row)
        said = said if len(said) <= 90 or row["reason"] else said[:87] + "..."
        lines.append(f"{row['student']:<{width}}  {row['lab']:<24}  {got:>6}  {said}")
    counts = Counter(row["status"] for row in rows)
    told = ", ".join(f"{count} {status}" for status, count in counts.items())
    lines += ["", f"{counted(len(rows), 'notebook')}: {told}."]
    if ungraded := _ungraded(rows):
        lines.append(f"Not graded yet: {', '.join(ungraded)}.")
    if reviews := _open_reviews(rows):
        lines.append(
            f"Review these grades by hand: {', '.join(reviews)}. They are in no file to import: "
            "read each reason above, and enter the points that you decide on in your gradebook."
        )
    lines += [
        f"Grades: {out / 'grades.csv'}; details: {out / 'marks.csv'}; "
        f"feedback pages: {out / 'feedback'}",
        f"Class report: {out / 'report.html'}; for the lecture: {out / 'lecture.html'}",
    ]
    for level in sorted({row["isolation"] for row in rows} - {"", "bubblewrap"}):
        lines.append(f"The sandbox was incomplete ({level}): {lacking(level)}.")
    return "\n".join(lines)


def _first_failed(row: Row) -> str:
    failed = [check for check in row["checks"] if not check["ok"]]
    return str(failed[0]["sentence"]) if failed else "every check passed"
