"""Takes the grades of release 0.13.0 or earlier from nbgrader's gradebook and graded copies."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC
from hashlib import sha256
from html import unescape
from typing import Any

from nbgrader.api import Gradebook

from dsviz.classroom.nbgrader.gradebook import (
    ATTEMPT,
    NEEDS_REVIEW,
    STAMP,
    Places,
    cells_of,
)
from dsviz.classroom.output.folder import Record
from dsviz.classroom.output.migration import LATE_NOTE
from dsviz.classroom.platforms.identities import SUBMITTED, account_of
from dsviz.classroom.platforms.packed import content_at
from dsviz.classroom.platforms.submitters import submitter_named
from dsviz.classroom.record.decisions import NBGRADER, Accept
from dsviz.classroom.record.facts import Attempt, Migration, Result, Source, digest
from dsviz.classroom.record.policy import definition_of
from dsviz.classroom.record.store import Additions
from dsviz.classroom.submissions.folders import notebooks_in
from dsviz.classroom.submissions.layout import entry_of
from dsviz.classroom.workers.grading import with_marks
from dsviz.grading.lab import Lab, passing, rounded
from dsviz.grading.submission import source_of

_WORK, _IS_PREVIEW, _ADDED = "dsviz_submitted", "dsviz_preview", "dsviz_course"
_FLAGGED = "an earlier release asked for a review of this grade"


def migrate_gradebook(record: Record, places: Places) -> None:
    """Add each grade of an earlier release to an open record, once."""
    if Migration(places.origin) in record.facts.migrations.values():
        return
    with Gradebook(places.url) as book:
        for assignment in book.assignments:
            for submission in assignment.submissions:
                student = submission.student.id
                copy = places.graded_copy(student, assignment.name)
                about = copy["metadata"]
                if STAMP not in about or ATTEMPT in about or not submission.notebooks:
                    continue
                if _ADDED in about and _is_our_extension(submission, record):
                    submission.extension = None
                if not about.get(_IS_PREVIEW) and (lab := record.lab(assignment.name)):
                    record.store.add_all(_facts(submission, copy, lab, places))
        book.db.commit()
    record.add(Migration(places.origin))


def _is_our_extension(submission: Any, record: Record) -> bool:
    """Release 0.13.0 copied those of ``course.toml``, where they can still be taken back."""
    term = record.course.term if record.course else None
    if term is None or submission.extension is None or submission.duedate is None:
        return False
    dates = [own[submission.name] for own in term.extensions.values() if submission.name in own]
    return submission.duedate.replace(tzinfo=UTC) in dates


def _facts(submission: Any, copy: Mapping[str, Any], lab: Lab, places: Places) -> Additions:
    new, student, notebook = Additions(), submission.student.id, submission.notebooks[0]
    who = new.add(account_of(student))
    work = _checksum(student, lab.slug, copy["metadata"], places) or digest(
        copy["metadata"][STAMP], student
    )
    time = submission.timestamp.replace(tzinfo=UTC).isoformat() if submission.timestamp else ""
    new.add(
        Attempt(
            who=(who,),
            label=student,
            lab=lab.slug,
            work=work,
            file=f"{student}/{lab.slug}/{lab.slug}.ipynb",
            folder=SUBMITTED,
            seen=0,
            name=student,
            time=time,
            source=Source.TIMESTAMP if time else Source.EARLIER_RELEASE,
            penalty=notebook.late_submission_penalty or 0,
        )
    )
    was_flagged = bool(copy["metadata"].get(NEEDS_REVIEW))
    if was_flagged and not notebook.flagged:
        new.add(Accept(0, who, lab.slug, NBGRADER, target=work))
    scores = {one.name: one.auto_score or 0 for one in notebook.grades}
    points, most = rounded(sum(scores.values())), rounded(notebook.max_score)
    html = _page_in(copy)
    notes = [unescape(one) for one in re.findall(r'<p class="note">(.*?)\.</p>', html)]
    row = {
        "points": points,
        "max": most,
        "reason": "",
        "checks": [],
        "notes": [note for note in notes if not LATE_NOTE.match(note)],
        "html": html,
    }
    basis = definition_of(lab).basis if lab.worth == most else ""
    result = Result(work, lab.slug, basis, review=_FLAGGED if was_flagged else "")
    first_of_cell = {cell: name for name, cell in reversed(cells_of(notebook, lab).items())}
    new.add(
        replace(
            with_marks(result, row, lab, new),
            parts=tuple(
                sorted((name, scores.get(cell, 0)) for cell, name in first_of_cell.items())
            ),
            margin=rounded(points - passing(lab.points) * most / lab.points),
            summary="graded by an earlier release",
        )
    )
    return new


def _checksum(student: str, lab: str, about: Mapping[str, Any], places: Places) -> str:
    """Return the hash of the notebook in ``submitted/``, if that is the one that was graded."""
    folder = places.submitted / student / lab
    files = notebooks_in(folder) if folder.is_dir() else []
    entries = [entry_of(submitter_named(student), file, places.submitted) for file in files]
    own = [one for one in entries if one.lab == lab and not one.problem]
    if len(own) != 1:
        return ""
    if _WORK in about:
        is_same = about[_WORK] == sha256(content_at(own[0].path)).hexdigest()
    else:  # release 0.12.0 has not kept the hash
        graded = places.autograded / student / lab / f"{lab}.ipynb"
        is_same = own[0].path.exists() and own[0].path.stat().st_mtime <= graded.stat().st_mtime
    return own[0].content if is_same else ""


def _page_in(copy: Mapping[str, Any]) -> str:
    for output in (one for cell in copy["cells"] for one in cell.get("outputs", ())):
        html = source_of({"source": output.get("data", {}).get("text/html", "")})
        if found := re.search(r'<iframe [^>]*srcdoc="([^"]*)"', html):
            return unescape(found[1])
    return ""
