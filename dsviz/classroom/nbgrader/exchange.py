"""The two steps of nbgrader's exchange that assume one submission for each student."""

from __future__ import annotations

import shutil
from datetime import datetime
from glob import escape, glob
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from nbgrader.exchange.default import ExchangeCollect, ExchangeReleaseFeedback

from dsviz.classroom.course.folder import CourseError
from dsviz.classroom.nbgrader.connection import collect, collect_submitted, opened_record, places_of
from dsviz.classroom.platforms.packed import files_below
from dsviz.classroom.platforms.stated_times import stated
from dsviz.classroom.record import term_ids
from dsviz.classroom.record.facts import Source
from dsviz.classroom.submissions.collecting import HandIn
from dsviz.classroom.submissions.notebooks import arrival
from dsviz.errors import DsvizError


class Collect(ExchangeCollect):  # type: ignore[misc]
    """Records every submission as an attempt. Feedback goes to the newest, which is copied."""

    src_records: list[dict[str, Any]]

    def _path_to_record(self, path: str) -> dict[str, Any]:
        """A student's account names the folder, and one bad name must not stop the class."""
        name = Path(path).name
        student = name.partition(f"+{self.coursedir.assignment_id}+")[0]
        try:
            timestamp = super()._path_to_record(path)["timestamp"]
        except (ValueError, ArithmeticError):
            timestamp = datetime.min
        return {"username": student, "filename": name, "timestamp": timestamp}

    def copy_files(self) -> None:
        """Copy the newest submissions into ``submitted/``, and record them all."""
        lab, inbound = self.coursedir.assignment_id, Path(self.inbound_path)
        submitted = places_of(self.coursedir).submitted
        self.update = True
        try:
            with opened_record(self.coursedir, self.config) as record:
                since = term_ids.began(record.facts)
                hand_ins = self._hand_ins(inbound, lab, since)
                self.src_records = [
                    one for one in self.src_records if inbound / one["filename"] in hand_ins
                ]
                students = {one.student for one in hand_ins.values()}
                replaced = (submitted / student / lab for student in sorted(students))
                collect_submitted(record, submitted, filter(Path.is_dir, replaced))
                self._copy_each()
                # Looking again after the copy leaves no moment in which a change goes unnoticed.
                collect(record, inbound, self._hand_ins(inbound, lab, since))
        except (DsvizError, CourseError) as error:
            self.fail(f"Nothing was collected: {error}")
        self.log.info("Every submission is an attempt: %d in all.", len(hand_ins))

    def _copy_each(self) -> None:
        for one in list(self.src_records):
            self.src_records = [one]
            try:
                super().copy_files()
            except Exception as error:  # a student can make their files unreadable in many ways
                self.log.error("Could not copy %s: %s", one["filename"], error)

    def do_copy(self, src: str, dest: str, log: Any = None) -> None:
        """Follow no link, whose target may be a classmate's file, or change after the deadline."""
        with TemporaryDirectory() as scratch:
            own = shutil.copytree(src, Path(scratch, "own"), symlinks=True)
            for link in [path for path in own.rglob("*") if path.is_symlink()]:
                self.log.warning("Skipping %s, which is a link.", Path(src, link.relative_to(own)))
                link.parent.chmod(0o700)
                link.unlink()
            super().do_copy(str(own), dest, log)

    def _hand_ins(self, inbound: Path, lab: str, since: float) -> dict[Path, HandIn]:
        """Return the submissions of the term that began at `since`."""
        hand_ins = {}
        for folder in sorted(inbound.glob(f"{self.coursedir.student_id or '*'}+{lab}+*")):
            student, _, rest = folder.name.partition(f"+{lab}+")
            if folder.is_symlink() or not folder.is_dir() or not student.strip("."):
                self.log.warning("Skipping %s, which is no student's folder.", folder)
                continue
            try:
                changed = max(map(arrival, (folder, *files_below(folder))))
            except OSError as error:
                self.log.error("Skipping %s, which cannot be read: %s.", folder, error.strerror)
                continue
            if changed < since:
                continue
            text = rest.rpartition("+")[0] or rest  # without nbgrader's random suffix
            time = stated(text, Source.EXCHANGE, "the name of its folder in the exchange")
            hand_ins[folder] = HandIn(student, lab, time, changed)
        return hand_ins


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
