"""Makes nbgrader handle notebooks that were copied into ``submitted/`` by hand.

nbgrader expects every submission to come through its exchange, which adds a timestamp and a secret.
"""

from __future__ import annotations

import hashlib
import inspect
import json
import shutil
from glob import escape, glob
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook, MissingEntry
from nbgrader.exchange.default import ExchangeReleaseFeedback
from nbgrader.preprocessors import AssignLatePenalties

from dsviz.classroom.students import notebook_at, standing_for
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint

# In a graded notebook's metadata:
_STAMP = "dsviz_graded"  # a hash of all that the grade depends on
_WORK = "dsviz_submitted"  # a hash of the student's notebooks alone
_ADDED = "dsviz_course"  # a hash of what the course adds: a declaration, weights or a penalty
_TIMES = "dsviz_times"  # by such a hash of the work, when it was handed in
_IS_PREVIEW = "dsviz_preview"
_NEEDS_REVIEW = "dsviz_needs_review"  # also in nbgrader's resources


def forget_if_changed(course: Any, notebook: Path, judge: Any, force: bool, added: str) -> None:
    """Remove a submission's results unless they are complete and current, so that it is graded."""
    student, lab = notebook.parent.parent.name, notebook.parent.name
    if student in course.student_id_exclude.split(","):
        return
    metadata = _metadata(course, notebook)
    is_current = metadata.get(_STAMP) == _stamp(course, notebook, judge)
    is_current &= metadata.get(_ADDED, "") == added
    is_enough = not (judge.thorough and metadata.get(_IS_PREVIEW))
    if force or not is_current or not is_enough or _awaits_review(course, notebook, metadata):
        for step in (course.autograded_directory, course.feedback_directory):
            if (folder := Path(course.format_path(step, student, lab))).exists():
                shutil.rmtree(folder)


def why_not_final(course: Any, notebook: Path, added: str) -> str:
    """Say why the gradebook's score for a submission does not count yet, or return ""."""
    metadata, work = _metadata(course, notebook), digest_of(notebook)
    autograde = f"`nbgrader autograde {notebook.parent.name}`"
    if _STAMP not in metadata or metadata.get(_WORK, work) != work:  # older grades have no _WORK
        return f"this submission has not been graded. Run {autograde}"
    if metadata.get(_ADDED, "") != added:
        return f"the lab, its points or its dates have changed since. Run {autograde}"
    if metadata.get(_IS_PREVIEW):
        return f"the grade is a preview. Run {autograde} without JudgeExecute.thorough = False"
    if _awaits_review(course, notebook, metadata):
        return "the grade needs a review. Set the points in the formgrader, and clear the flag"
    return ""


def times_of(course: Any, notebook: Path) -> dict[str, str]:
    """Return the times of a student's earlier attempts."""
    return dict(_metadata(course, notebook).get(_TIMES, {}))


def _metadata(course: Any, notebook: Path) -> dict[str, Any]:
    """Return the metadata of a submission's graded copy."""
    student, lab = notebook.parent.parent.name, notebook.parent.name
    graded = Path(course.format_path(course.autograded_directory, student, lab)) / notebook.name
    try:
        return dict(json.loads(graded.read_bytes())["metadata"])
    except (OSError, ValueError, KeyError):  # missing or cut off
        return {}


def _awaits_review(course: Any, notebook: Path, metadata: dict[str, Any]) -> bool:
    """Whether the grader has set a flag that no instructor has cleared."""
    if not metadata.get(_NEEDS_REVIEW):
        return False
    student, lab = notebook.parent.parent.name, notebook.parent.name
    with Gradebook(course.db_url) as book:
        try:
            return bool(book.find_submission_notebook(notebook.stem, lab, student).flagged)
        except MissingEntry:
            return True


def stamped(
    graded: str, course: Any, notebook: Path, judge: Any, needs_review: bool, assignment: Any
) -> str:
    """Return a graded notebook that records what its grade depends on."""
    data = json.loads(graded)
    data["metadata"] |= {
        _STAMP: _stamp(course, notebook, judge),
        _WORK: digest_of(notebook),
        _ADDED: assignment.stamp(student := notebook.parent.parent.name),
        _TIMES: assignment.times.get(student, {}),
        _IS_PREVIEW: not judge.thorough,
        _NEEDS_REVIEW: needs_review,
    }
    return json.dumps(data, indent=1) + "\n"


def _stamp(course: Any, notebook: Path, judge: Any) -> str:
    return digest_of(notebook, f"{fingerprint()} {_lateness(course, notebook, judge.config)}")


def _lateness(course: Any, notebook: Path, config: Any) -> str:
    """Return what a late penalty depends on, because nbgrader computes it only while it grades."""
    student, lab = notebook.parent.parent.name, notebook.parent.name
    with Gradebook(course.db_url) as book:
        try:
            seconds = book.find_submission(lab, student).total_seconds_late
        except MissingEntry:
            return ""
    if not seconds:
        return ""
    rule = AssignLatePenalties(config=config).plugin_class(config=config)
    try:
        code = Path(inspect.getfile(type(rule))).read_bytes()
    except (OSError, TypeError):  # defined in nbgrader_config.py
        code = b""
    return f"{seconds} {type(rule).__name__} {code!r} {getattr(rule, 'penalty_method', '')}"


def digest_of(notebook: Path, settings: str = "") -> str:
    """Return a hash of the notebooks in a submission."""
    digest = hashlib.sha256(settings.encode())
    for path in standing_for(notebook):
        try:
            digest.update(notebook_at(path))
        except DsvizError as error:
            digest.update(str(error).encode(errors="replace"))
    return digest.hexdigest()


class ReleaseFeedback(ExchangeReleaseFeedback):  # type: ignore[misc]
    """Releases feedback to everyone who used the exchange, and names the pages of the others."""

    src_path: str

    def copy_files(self) -> None:
        """Release one student's feedback at a time."""
        for folder in map(Path, sorted(glob(self.src_path))):
            if all((folder / name).exists() for name in ("timestamp.txt", "submission_secret.txt")):
                self.src_path = escape(str(folder))
                super().copy_files()
                continue
            for page in sorted(folder.glob("*.html")):
                self.log.warning(
                    "%s did not submit through the exchange, and cannot fetch feedback from it. "
                    "Send them %s",
                    folder.parent.name,
                    page,
                )
