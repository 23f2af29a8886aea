"""Connects nbgrader's commands to the term's record, which alone decides the grades."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC
from pathlib import Path
from typing import Any

from nbgrader.api import Gradebook
from nbgrader.plugins import LateSubmissionPlugin
from nbgrader.preprocessors import AssignLatePenalties
from traitlets import TraitError
from traitlets.config.loader import PyFileConfigLoader

from dsviz.classroom.nbgrader.gradebook import Places, read_gradebook
from dsviz.classroom.nbgrader.handout import course_of
from dsviz.classroom.nbgrader.migration import migrate_gradebook
from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.identities import SUBMITTED, account_of
from dsviz.classroom.platforms.stated_times import in_timestamp_file
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.facts import id_of
from dsviz.classroom.record.scoring import Standing
from dsviz.classroom.submissions.collecting import Collector, Download, HandIn, known_notebooks
from dsviz.classroom.submissions.folders import notebooks_in
from dsviz.classroom.submissions.layout import entry_of, without_our_own
from dsviz.errors import DsvizError

FOLDER = "graded"


def places_of(coursedir: Any) -> Places:
    """Return where a course's configuration puts nbgrader's files."""
    root = Path(coursedir.root)
    submitted, graded = coursedir.submitted_directory, coursedir.autograded_directory
    return Places(coursedir.db_url, root / submitted, root / graded)


@contextmanager
def opened_record(coursedir: Any, config: Any) -> Iterator[Record]:
    """Open the record, with all that the gradebook says. Raises DsvizError and CourseError."""
    root, places = Path(coursedir.root), places_of(coursedir)
    record = Record(root / FOLDER, course_of(coursedir), root)
    _use_late_plugin(record, places, config)
    with record.opened():
        sync_gradebook(record, places)
        yield record


def sync_gradebook(record: Record, places: Places) -> None:
    """Add to an open record what has been entered into nbgrader's gradebook."""
    migrate_gradebook(record, places)
    read_gradebook(record, places)


def use_configured_plugin(record: Record, path: Path) -> None:
    """Apply the late plugin of an ``nbgrader_config.py``, as nbgrader's own commands do."""
    home = path.resolve().parent
    sys.path.insert(0, str(home))  # where the course has its own plugin
    try:
        config = PyFileConfigLoader(path.name, path=str(home)).load_config()
        _use_late_plugin(record, Places.in_course(home), config)
    except (ImportError, SyntaxError, TraitError) as error:
        raise DsvizError(f"the late plugin in {path} cannot be loaded: {error}") from None
    finally:
        sys.path.remove(str(home))


def _use_late_plugin(record: Record, places: Places, config: Any) -> None:
    rule = AssignLatePenalties(config=config).plugin_class(config=config)
    if type(rule) is LateSubmissionPlugin and rule.penalty_method == "none":
        return
    term = record.course.term if record.course else None
    if term and term.due and term.percent_per_day is not None:
        raise term.mistake("nbgrader_config.py has a late rule too; keep one", "late")
    record.plugin = rule.late_submission_penalty
    if (
        places == Places.in_course(record.home.resolve())
        and not (record.home / "gradebook.db").exists()
    ):
        return  # opening it would create it
    with Gradebook(places.url) as book:
        dated = (one for one in book.assignments if one.duedate)
        record.other_due = {one.name: one.duedate.replace(tzinfo=UTC) for one in dated}


def collect_submitted(record: Record, root: Path, folders: Iterable[Path]) -> None:
    """Add an attempt for each notebook in these folders, which are ``root/STUDENT/LAB``."""
    hand_ins = {
        folder: HandIn(folder.parent.name, folder.name, in_timestamp_file(folder))
        for folder in folders
        if not folder.parent.name.startswith(".")
    }
    collect(record, root, hand_ins)


def collect(record: Record, root: Path, hand_ins: dict[Path, HandIn]) -> None:
    """Add an attempt for each notebook in these folders below `root`."""
    known, entries = known_notebooks(record.store), []
    for folder, hand_in in sorted(hand_ins.items()):
        submitter = Submitter(hand_in.student, (Person(hand_in.student, (hand_in.student,)),))
        entries += without_our_own(
            [entry_of(submitter, file, root, known) for file in notebooks_in(folder)]
        )
    collector = Collector(record.store, record.course.term if record.course else None)
    collector.add(Download(root, SUBMITTED, entries, hand_ins), {})
    collector.store()
    record.purge()


def standings_by_account(
    record: Record, students: Iterable[str], labs: Sequence[str]
) -> dict[tuple[str, str], Standing]:
    """Return the standings of nbgrader's students, by their ids and the labs."""
    standings = record.standings()
    found: dict[tuple[str, str], Standing] = {}
    for account in students:
        if student := standings.students.of(id_of(account_of(account))):
            own = ((lab, standings.by_pair.get((student, lab))) for lab in labs)
            found |= {(account, lab): standing for lab, standing in own if standing}
    return found
