"""``python -m dsviz grade``: one notebook, or folders of submissions."""

from __future__ import annotations

import dataclasses
import json
import os
import sys
import textwrap
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from tqdm import tqdm

from dsviz.classroom._question_sheets import write_sheets
from dsviz.classroom._written import remove_outdated
from dsviz.classroom.course import secret_in
from dsviz.classroom.feedback import page
from dsviz.classroom.gradescope import write_results
from dsviz.classroom.layout import Entry, collect
from dsviz.classroom.many import Row, executor_of, grade_folder, task_of
from dsviz.classroom.outputs import _check_roster, annotated, write_outputs
from dsviz.classroom.roster import Roster
from dsviz.classroom.students import notebooks_in, submission_at
from dsviz.classroom.work import Task, graded, not_graded
from dsviz.commands._working_copy import located
from dsviz.errors import DsvizError
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Result, table
from dsviz.grading.sandbox._threads import NO_ISOLATION, practice_nursery
from dsviz.grading.sandbox.nursery import _require_sandbox
from dsviz.grading.variant import variant

_MOST_NEIGHBORS = 20  # notebooks that are read to find other copies of a lab


def grade_file(
    path: Path | str,
    as_json: bool,
    html: Path | None = None,
    secret: Path | None = None,
    student: str = "",
    thorough: bool = False,
) -> int:
    """Grade one notebook and print the result; return the exit status.

    0 when it could be graded, whatever the points; 2, with one sentence on stderr, when the file
    is not the notebook of a lab or the machine does not let it be judged. `html` is where to write
    the page of feedback. With a course `secret`, the hidden seeds are those of `student`.
    """
    if html is not None and not html.parent.is_dir():  # found out before a minute of marking
        raise DsvizError(f"--html {html}: there is no folder {html.parent}")
    path = located(Path(path))
    try:
        submission = submission_at(path)
        if secret is not None:
            lab = variant(submission.lab, secret_in(secret), student)
            submission = dataclasses.replace(submission, lab=lab)
        if thorough:
            submission = dataclasses.replace(submission, lab=thorough_lab(submission.lab))
        progress = _progress if sys.stderr.isatty() else None
        result = grade(submission, progress, _start=practice_nursery)
    except DsvizError as error:
        print(f"dsviz grade: {error}", file=sys.stderr)
        return 2
    if html is not None:
        made = page(result, submission.lab.title, student or "feedback", Path(path).name)
        html.write_text(made, encoding="utf-8", errors="backslashreplace")
    if as_json:
        print(json.dumps(result.to_dict() | {"file": str(path)}, indent=2))
    else:
        print(as_text(result))
        print(f"\nThis is the grade of {path.name}, without any unsaved changes. It is in:")
        print(os.path.abspath(path.parent))
        for line in _other_copies(path, submission.lab.slug):
            print(line)
    return 0


def _other_copies(path: Path, lab: str) -> list[str]:
    """Point out the lab's other notebooks in the same folder, such as a renamed or newer one."""
    others = []
    for other in sorted(path.parent.glob("*.ipynb"))[:_MOST_NEIGHBORS]:
        with suppress(DsvizError, OSError):
            if not other.samefile(path) and submission_at(other).lab.slug == lab:
                others.append(f"If your work is in {other.name}, grade that file.")
    return others


def _progress(done: int, total: int) -> None:
    end = "\n" if done == total else ""
    print(f"\r{done} of {total} checks", end=end, file=sys.stderr, flush=True)


def as_text(result: Result) -> str:
    """Return a result for people."""
    head = f"{result.lab}: {result.points} of {result.max} points\n{result.outcome}."
    notes = [f"note: {note}" for note in result.notes]
    lines = [head, "", table(result.marks), *([""] if notes else []), *notes]
    if not result.isolation.startswith("bubblewrap") or "," in result.isolation:
        warning = "This result is for practice only, not for official grades"
        lines += ["", textwrap.fill(f"{warning}: {lacking(result.isolation)}.", 100)]
    return "\n".join(lines)


def lacking(isolation: str) -> str:
    """Say which protection is missing at this level of isolation; see
    `dsviz.grading.sandbox.judge`.
    """
    if not isolation:
        return "nothing was run"
    if isolation == NO_ISOLATION:
        return "Windows has no sandbox, so grade only your own work here, and a class in WSL 2"
    reach = "read files"
    if "without a filter" in isolation:
        reach = "read files and reach the network"
    if "does not start" in isolation:
        return (
            "bubblewrap is installed but is not allowed to start here (Ubuntu 24.04 needs an "
            "AppArmor profile for it, and a container needs permission to create user "
            f"namespaces), so a submission can {reach}"
        )
    if not isolation.startswith("bubblewrap"):
        return (
            f"without bubblewrap a submission can {reach}; on Linux, install it (the package is "
            "called bubblewrap on Debian, Ubuntu and Fedora)"
        )
    if "filter" in isolation:
        return (
            "system calls cannot be filtered here, so nodes can communicate outside the "
            "simulated network"
        )
    return "the number of processes is not limited when the grader runs as root here"


def grade_folders(
    folders: Sequence[Path],
    out: Path,
    where: str = "local",
    jobs: int | None = None,
    secret: Path | None = None,
    lab: str | None = None,
    as_json: bool = False,
    roster: Path | None = None,
    columns: Sequence[str] = (),
    by_folder: bool = False,
    groups: Path | None = None,
    questions: bool = False,
    thorough: bool = False,
) -> int:
    """Grade folders of submissions into `out`; return 0, or 1 when something got no mark or has no
    place in the `roster`.

    Prints a table, or the rows as JSON. Raises DsvizError when there is nothing to grade.
    """
    _require_sandbox()
    if jobs is not None and jobs < 1:
        raise DsvizError(f"--jobs {jobs} must be 1 or more")
    jobs = jobs or len(getattr(os, "sched_getaffinity", lambda _: range(os.cpu_count() or 1))(0))
    key = None if secret is None else secret_in(secret)
    if questions and key is None:
        raise DsvizError("the course secret chooses the --questions: add --secret FILE")
    for given in (roster, groups):
        if given is not None and given.resolve().parent == out.resolve():
            raise DsvizError(f"the results in {out} could overwrite {given}; move it out of there")
    students = None if roster is None else Roster(roster)
    members = None if groups is None else Roster(groups)
    # Files are named from the folder that all roots share, so that no two have the same name.
    roots = list(dict.fromkeys(Path(os.path.abspath(f)) if folders[1:] else f for f in folders))
    base = Path(os.path.commonpath(roots))
    found = collect(roots, out, by_folder)
    entries = list({e.path: e for root in roots for e in _of_lab(root, found[root], lab)}.values())
    # An error or an interruption must not leave an earlier run's grades to import.
    remove_outdated(out, {entry.lab for entry in entries})
    if students is not None:
        _check_roster(entries, students, columns, members)
    total = len(entries)
    rows: list[Row] = []
    sheets: list[str] = []
    bar = tqdm(total=total, unit="notebook", disable=None)  # None: only on a terminal
    done = 0

    def tell(_: Row) -> None:
        nonlocal done
        done += 1
        bar.update()

    try:
        with bar, executor_of(where, jobs) as executor:
            work = [(entry.submitter.label, entry.path) for entry in entries]
            rows = grade_folder(work, base, out, executor, key, tell, thorough)
            if questions and key is not None:
                bar.close()
                sheets = write_sheets(rows, base, out, executor, key)
    except KeyboardInterrupt:
        print(
            f"stopped: {done} of {total} notebooks are graded and saved in {out / 'results'}; run "
            "the same command to resume",
            file=sys.stderr,
        )
        return 130
    rows = annotated(entries, rows)
    written = write_outputs(entries, rows, out, students, columns, members)
    if as_json:
        print(json.dumps(rows, indent=1))
    else:
        print(summary(rows, out))
    if students is not None or not as_json:
        print("\n".join(written.lines), file=sys.stderr if as_json else sys.stdout)
    if sheets:
        print("\n".join(sheets), file=sys.stderr if as_json else sys.stdout)
    return int(not written.complete or any(row["status"] == "not graded" for row in rows))


def _of_lab(root: Path, given: list[Entry], lab: str | None) -> list[Entry]:
    """Return the notebooks of a lab in a class; without a lab, all of them.

    Who handed in other labs only is there with the folder that holds them. Raises DsvizError when
    there is nothing.
    """
    found = given if lab is None else [entry for entry in given if entry.lab in (lab, "")]
    there = {entry.submitter.label for entry in found}
    others = {
        s.label: Entry(s, folder, "")
        for s, p, _ in given
        if s.label not in there
        for folder in p.parents
        if folder.name == s.label
    }
    if not found:
        raise DsvizError(f"there are no notebooks{' of ' + lab if lab else ''} in {root}")
    return found + list(others.values())


def grade_for_gradescope(
    path: Path,
    results: Path,
    lab: str | None,
    secret: Path | None,
    student: str,
    thorough: bool = False,
) -> int:
    """Grade one student's notebook or folder, and write Gradescope's `results`; return 0 or 2."""
    _require_sandbox()
    key = None if secret is None else secret_in(secret)
    rows = []
    for file in notebooks_in(path):
        task, _ = task_of(student, file, path.parent, key, thorough)
        found = task.lab if isinstance(task, Task) else task["lab"]
        if lab and found not in (lab, ""):
            rows.append(not_graded(f"this notebook is for {found}, not for {lab}"))
        else:
            rows.append(graded(task) if isinstance(task, Task) else task)
    best = max(rows, key=lambda row: -1 if row["points"] is None else row["points"])
    unsafe = best["isolation"] not in ("", "bubblewrap")
    warning = "This result is for practice only: the grader's sandbox is incomplete here." * unsafe
    write_results(best, results, warning)
    if best["status"] != "marked":
        raise DsvizError(best["reason"])
    print(f"{best['lab']}: {best['points']} of {best['max']} points, written to {results}")
    return 0


def summary(rows: Sequence[Row], out: Path) -> str:
    """Return a table of students and points, then what deserves a look."""
    width = max((len(row["student"]) for row in rows), default=7)
    lines = []
    for row in rows:
        got = "-" if row["points"] is None else f"{row['points']}/{row['max']}"
        said = row["reason"] or "; ".join(row["notes"]) or _first_failed(row)
        said = said if len(said) <= 90 or row["reason"] else said[:87] + "..."
        lines.append(f"{row['student']:<{width}}  {row['lab']:<24}  {got:>6}  {said}")
    counts = Counter(row["status"] for row in rows)
    told = ", ".join(f"{count} {status}" for status, count in counts.items())
    without = dict.fromkeys(row["student"] for row in rows if row["status"] == "not graded")
    unclear = dict.fromkeys(row["student"] for row in rows if row.get("needs_review"))
    levels = {row["isolation"] for row in rows if row["isolation"]}
    lines += [
        "",
        f"{len(rows)} notebooks: {told}.",
        *([f"Not graded yet: {', '.join(without)}."] if without else []),
        *([f"Review these grades by hand: {', '.join(unclear)}."] if unclear else []),
        f"Grades: {out / 'grades.csv'}; details: {out / 'marks.csv'}; "
        f"feedback pages: {out / 'feedback'}",
    ]
    for level in sorted(levels):
        if level != "bubblewrap":
            lines.append(
                f"These results are for practice only, not for official grades ({level}): "
                f"{lacking(level)}."
            )
    return "\n".join(lines)


def _first_failed(row: Row) -> str:
    failed = [check for check in row["checks"] if not check["ok"]]
    return failed[0]["sentence"] if failed else "every check passed"
