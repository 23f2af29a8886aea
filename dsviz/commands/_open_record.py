"""Opens the term's record for a command, with all that nbgrader adds to it."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

from dsviz.classroom.course.finding import find_course
from dsviz.classroom.course.folder import course_in
from dsviz.classroom.output.folder import Record, is_record
from dsviz.classroom.reports.import_notes import not_shown_yet
from dsviz.commands._class_summary import Summary
from dsviz.errors import DsvizError
from dsviz.texts import read_text

OUT = "graded"
_MAX_BYTES = 1_000_000
_LATE_PLUGIN = re.compile(r"(?m)^[^#\n]*(AssignLatePenalties|LateSubmissionPlugin)")


def deciding(out: Path | None, decide: Callable[[Record], str]) -> int:
    """Let `decide` add decisions and say which, or only print something and return ""."""
    home = find_course(or_secret=True)
    out = out or home / OUT
    with course_in(home) as course:
        if not (is_record(out) or (home / "gradebook.db").is_file()):
            raise DsvizError(f"nothing has been graded into {out} yet")
        record = Record(out, course, home)
        use_late_plugin(record)
        with record.opened():
            read_nbgrader(record)
            record.purge()
            record.remember_times()
            if said := decide(record):
                print(said)
                Summary(record).show(record.write())
            elif line := not_shown_yet(record.files_to_import(), out):
                print(line)
    return 0


def use_late_plugin(record: Record) -> None:
    """Apply the late plugin that the course's nbgrader configuration names, if there is one."""
    path = record.home / "nbgrader_config.py"
    if record.course and path.is_file() and _LATE_PLUGIN.search(read_text(path, _MAX_BYTES)):
        from dsviz.classroom.nbgrader.connection import use_configured_plugin  # slow to import

        use_configured_plugin(record, path)


def read_nbgrader(record: Record) -> None:
    """Add what was entered into nbgrader's gradebook, if this is the record that nbgrader uses."""
    is_shared = record.course and record.folder.resolve() == (record.home / OUT).resolve()
    if is_shared and (record.home / "gradebook.db").is_file():
        from dsviz.classroom.nbgrader.connection import sync_gradebook
        from dsviz.classroom.nbgrader.gradebook import Places

        sync_gradebook(record, Places.in_course(record.home.resolve()))
