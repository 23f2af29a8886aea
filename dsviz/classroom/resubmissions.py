"""Makes nbgrader handle notebooks that were copied into ``submitted/`` by hand.

nbgrader expects every submission to come through its exchange, which adds a timestamp and a secret.
"""

from __future__ import annotations

import hashlib
import json
import shutil
from glob import escape, glob
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook, MissingEntry
from nbgrader.exchange.default import ExchangeReleaseFeedback

from dsviz.classroom.students import notebook_at, standing_for
from dsviz.errors import DsvizError
from dsviz.grading._fingerprint import fingerprint

_STAMP = "dsviz_graded"
_NEEDS_REVIEW = "dsviz_needs_review"  # in nbgrader's resources and a graded notebook's metadata


def forget_if_changed(course: Any, notebook: Path, _how: str = "", _force: bool = False) -> None:
    """Remove a submission's results unless they are complete and current, so that it is graded."""
    student, lab = notebook.parent.parent.name, notebook.parent.name
    if student in course.student_id_exclude.split(","):
        return
    graded = Path(course.format_path(course.autograded_directory, student, lab))
    try:
        metadata = json.loads((graded / notebook.name).read_bytes())["metadata"]
    except (OSError, ValueError, KeyError):  # missing or cut off
        metadata = {}
    awaits_review = metadata.get(_NEEDS_REVIEW) and not _is_reviewed(course, notebook)
    if _force or awaits_review or metadata.get(_STAMP) != _digest(notebook, _how):
        feedback = Path(course.format_path(course.feedback_directory, student, lab))
        for folder in (graded, feedback):
            if folder.exists():
                shutil.rmtree(folder)


def _is_reviewed(course: Any, notebook: Path) -> bool:
    """Whether an instructor has cleared the flag that the grader set."""
    student, lab = notebook.parent.parent.name, notebook.parent.name
    with Gradebook(course.db_url) as book:
        try:
            return not book.find_submission_notebook(notebook.stem, lab, student).flagged
        except MissingEntry:
            return False


def _stamped(graded: str, notebook: Path, how: str, needs_review: bool = False) -> str:
    """Return a graded notebook that records what its grade depends on."""
    data = json.loads(graded)
    data["metadata"][_STAMP] = _digest(notebook, how)
    data["metadata"][_NEEDS_REVIEW] = needs_review
    return json.dumps(data, indent=1) + "\n"


def _digest(notebook: Path, how: str) -> str:
    digest = hashlib.sha256(f"{fingerprint()} {how}".encode())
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
