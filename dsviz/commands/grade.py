"""``python -m dsviz grade`` for one notebook."""

from __future__ import annotations

import dataclasses
import json
import os
import sys
import textwrap
from contextlib import suppress
from pathlib import Path

from dsviz._files import check_output, write_output
from dsviz.classroom.course.creating import secret_in
from dsviz.classroom.platforms.gradescope import results_json
from dsviz.classroom.platforms.submitters import submitter_named
from dsviz.classroom.submissions.copies import REVIEW_NOTE
from dsviz.classroom.submissions.folders import is_class, notebooks_in, submission_at
from dsviz.classroom.submissions.layout import Entry, entry_of, file_of, without_our_own
from dsviz.classroom.workers.feedback import page
from dsviz.classroom.workers.work import graded, marked, not_graded, task_of, unreadable
from dsviz.commands._working_copy import located
from dsviz.errors import DsvizError
from dsviz.grading._lab_data.custom import NEEDS_ITS_COURSE
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.grade import grade
from dsviz.grading.lab import Result, lab_named, table
from dsviz.grading.sandbox._threads import practice_nursery
from dsviz.grading.sandbox.isolation import lacking, require_full_sandbox
from dsviz.grading.sandbox.nursery import _require_sandbox
from dsviz.grading.submission import submitted
from dsviz.grading.variant import variant

_MOST_NEIGHBORS = 20  # notebooks that are read to find other copies of a lab


def grade_file(
    path: Path | str,
    as_json: bool,
    html: Path | None = None,
    secret: Path | None = None,
    student: str = "",
    thorough: bool = False,
    sandboxed: bool = False,
) -> int:
    """Grade one notebook and print the result; return the exit status.

    0 when it could be graded, whatever the points; 2, with one sentence on stderr, when the file
    is not the notebook of a lab or the machine does not let it be judged. `html` is where to write
    the page of feedback. With a course `secret`, the hidden seeds are those of the class.
    """
    if html is not None and not html.parent.is_dir():  # found out before a minute of marking
        raise DsvizError(f"--html {html}: there is no folder {html.parent}")
    if html is not None:
        check_output(html)
    path = located(Path(path))
    try:
        submission = submission_at(path)
        if submission._lacks_its_course:
            raise DsvizError(NEEDS_ITS_COURSE)
        if sandboxed:
            require_full_sandbox()
        if secret is not None:
            lab = variant(submission.lab, secret_in(secret))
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
        write_output(html, made)
    if secret is not None:
        print(f"The hidden seeds come from {secret.resolve()}.", file=sys.stderr)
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


def grade_for_gradescope(
    path: Path,
    results: Path,
    lab: str | None,
    secret: Path | None,
    student: str,
    thorough: bool = True,
    sandboxed: bool = False,
) -> int:
    """Grade one student's notebook or folder, and write Gradescope's `results`; return 0, 1 for a
    grade that needs a review, or 2."""
    _require_sandbox()
    if sandboxed:
        require_full_sandbox("leave out --secret")
    check_output(results)
    key, submitter = secret and secret_in(secret), submitter_named(student)
    root = path if is_class(path) else path.parent
    entries = without_our_own([entry_of(submitter, file, root) for file in notebooks_in(path)])
    rows = [_row_of(entry, lab, key, thorough) for entry in entries]
    best = max(rows, key=lambda row: -1 if row["points"] is None else row["points"])
    unsafe = best["isolation"] not in ("", "bubblewrap")
    warning = "This result is for practice only: the grader's sandbox is incomplete here." * unsafe
    write_output(results, results_json(best, warning))
    if best["status"] != "marked":
        raise DsvizError(best["reason"])
    print(f"{best['lab']}: {best['points']} of {best['max']} points, written to {results}")
    return int(bool(best.get("needs_review")))


def _row_of(entry: Entry, lab: str | None, secret: str | None, thorough: bool) -> dict:
    if lab and entry.lab not in (lab, ""):
        return not_graded(f"this notebook is for {entry.lab}, not for {lab}")
    if entry.is_zero:
        return marked(
            unreadable(entry.lab, lab_named(entry.lab).worth, entry.problem, file_of(entry))
        )
    if entry.problem:
        return not_graded(entry.problem)
    submission = submitted(entry.notebook, lab_named(entry.lab))
    row = graded(task_of(submission, secret, thorough, sandboxed=False))
    if entry.is_reference and row["status"] == "marked":
        row |= {"needs_review": True, "notes": [REVIEW_NOTE, *row["notes"]]}
    return row
