"""``python -m dsviz new-term``: puts a term's work away, and begins an empty record."""

from __future__ import annotations

import secrets
import shutil
import time
from datetime import date
from itertools import chain, count
from pathlib import Path

from dsviz._files import private_folder
from dsviz.classroom.output.folder import Record, is_record
from dsviz.classroom.record import term_ids
from dsviz.classroom.record.facts import TermId
from dsviz.errors import DsvizError

EARLIER = "earlier-terms"
#: Whatever nbgrader has of a term would come back as attempts and decisions.
_OF_NBGRADER = ("submitted", "autograded", "feedback", "release", "gradebook.db", "grades.csv")
_NEXT = """\
The last term is now in {place}, and {out} is empty. The labs and the secret stay.
In course.toml, set the new dates, and delete the old [extensions] and [submitted]. Then build the \
student package again, and give your TAs a new copy of this folder."""
_WITH_NBGRADER = (
    "\nWith nbgrader, run generate_assignment and release_assignment again for each lab."
)


def new_term(home: Path, out: Path) -> str:
    """Move the old term's files, and return what to do next. Raises DsvizError."""
    has_nbgrader = (home / "gradebook.db").is_file()
    if not (is_record(out) or has_nbgrader):
        raise DsvizError(f"nothing has been graded into {out} yet, so its term is already new")
    names = chain([f"{date.today()}"], (f"{date.today()}-{number}" for number in count(2)))
    place = next(one for name in names if not (one := home / EARLIER / name).exists())
    private_folder(home / EARLIER)
    place.mkdir()
    # The record goes last, so that after an interruption `grade` still asks for this command.
    with (old := Record(out, None, home)).opened():
        work = term_ids.all_work(old.facts)
        for name in _OF_NBGRADER if has_nbgrader else _OF_NBGRADER[:1]:
            if (home / name).exists():
                shutil.move(home / name, place / name)
        shutil.move(out, place / "graded")
    if (place / "submitted").exists():
        (home / "submitted").mkdir(mode=0o700)
    record = Record(out, None, home)
    record.term = TermId(secrets.token_hex(8), time.time(), is_renewed=True, earlier_work=work)
    with record.opened():
        return _NEXT.format(place=place, out=out) + _WITH_NBGRADER * has_nbgrader
