"""What one late student costs in a whole term, beyond what they cost in an empty folder.

The term has 12 labs, each downloaded from Canvas with a fresh roster. Every notebook has other
code, but its marks and feedback are those of one of three that were really graded, because grading
them all would take days. The late student is graded by the real command.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from random import Random
from typing import Any

from benchmarks.grading import ROOT, answers, notebook
from benchmarks.table import Row, printed, reaching
from dsviz.classroom.course.creating import make_course
from dsviz.classroom.course.folder import course_in
from dsviz.classroom.output.folder import Record
from dsviz.classroom.platforms.gradebook import Choices, Gradebook
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.spreadsheet import sheet_bytes
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.facts import Result
from dsviz.classroom.record.names import CANVAS
from dsviz.classroom.record.policy import definition_of
from dsviz.classroom.record.store import Additions
from dsviz.classroom.submissions.collecting import Collector, Download, assignments_of, labs_of
from dsviz.classroom.submissions.layout import Entry
from dsviz.classroom.submissions.notebooks import trimmed
from dsviz.classroom.workers.grading import with_marks
from dsviz.classroom.workers.work import graded, task_of
from dsviz.grading.lab import all_labs, lab_named
from dsviz.grading.submission import submitted

#: Each size of a class, with the CPU-seconds that a late student may add.
GOALS = {100: 3, 1000: 20}
MOST_MB = 500
LABS = 12
_FIRST_ID = 10_000


def late_student(sizes: Sequence[int] = tuple(GOALS), labs: int = LABS) -> list[Row]:
    """Return the extra CPU time and the peak memory for each size."""
    slugs = sorted(all_labs())[1 : labs + 1]
    samples = {slug: list(_samples(slug)) for slug in slugs}
    rows = []
    for size in sizes:
        with tempfile.TemporaryDirectory() as folder:
            empty, full = (_course(Path(folder, name), slugs) for name in ("empty", "full"))
            _fill(full, size, samples)
            (alone, _), (seconds, megabytes) = (_add_one(one, size, slugs) for one in (empty, full))
        name, note = f"{size} students, {labs} labs", f"{alone:.1f} s in an empty folder"
        goal = GOALS.get(size, min(GOALS.values()))
        rows.append(reaching(f"{name}: one more", "CPU-s", seconds - alone, "≤", goal, note))
        rows.append(reaching(f"{name}: peak memory", "MB", megabytes, "≤", MOST_MB))
    return rows


def _samples(slug: str) -> Iterator[tuple[dict[str, Any], dict[str, Any]]]:
    """Yield a right and two wrong notebooks, each with its grade."""
    for answer in (*answers("right", slug)[:1], *answers("wrong", slug)[:2]):
        made = trimmed(notebook(slug, answer.cells))
        yield made, graded(task_of(submitted(made, lab_named(slug)), None, False, False), None)


def _course(folder: Path, slugs: Sequence[str]) -> Path:
    make_course(folder)
    steps = ", ".join(f'{{ lab = "{slug}", due = 2026-10-12 }}' for slug in slugs)
    term = f'time_zone = "UTC"\nsteps = [{steps}]\n[late]\npercent_per_day = 10\n'
    (folder / "course.toml").write_text(term, encoding="utf-8")
    return folder


def _name(number: int) -> str:
    return "".join(chr(ord("a") + int(digit)) for digit in f"{number:04}")


def _roster(course: Path, size: int, slugs: Sequence[str], grades: dict[Any, Any]) -> Path:
    """Write Canvas's gradebook, with the grades that have been imported."""
    rows = [["Student", "ID", "SIS Login ID", "Section", *slugs]]
    rows.append(["Points Possible", "", "", "", *("10" for _ in slugs)])
    for number in range(size + 1):
        who = [f"{_name(number)}, Kim", str(_FIRST_ID + number), f"u{number}", "A"]
        rows.append([*who, *(str(grades.get((number, slug), "")) for slug in slugs)])
    (course / "roster.csv").write_bytes(sheet_bytes(rows))
    return course / "roster.csv"


def _own_code(random: Random) -> str:
    """Return a helper of about thirty lines that no other student has."""

    def term() -> str:
        return random.choice(("a", "b[0]", "a.size", "len(b)", "1", "(a or b)", "-a", "[a]"))

    def expression() -> str:
        return f"{term()} {random.choice('+-*%<>')} {term()} {random.choice('+*&|')} {term()}"

    return "def helper(a, b):\n" + "".join(f"    a = {expression()}\n" for _ in range(30))


def _fill(course: Path, size: int, samples: dict[str, list[Any]]) -> None:
    """Add each lab to the record as its own command would, and write all files once."""
    random, grades = Random(size), {}
    with course_in(course) as opened:
        record = Record(course / "graded", opened, course)
        for slug, own in samples.items():
            chosen = [(*random.choice(own), _own_code(random)) for _ in range(size)]
            entries = [_entry(course, slug, n, one[0], one[2]) for n, one in enumerate(chosen)]
            assignments = assignments_of(entries, None)
            roster = Roster(_roster(course, size, list(samples), grades))
            labs = labs_of(entries, assignments, list(samples))
            book = Gradebook(roster, [e.submitter for e in entries], labs, Choices(), record.facts)
            collector = Collector(record.store, None, book)
            collector.add(Download(course, slug, entries), assignments)
            lab, new = lab_named(slug), Additions()
            for number, (_, row, code) in enumerate(chosen):
                evidence = row["evidence"] | {"code": [*row["evidence"]["code"], code]}
                result = Result(collector.attempts[number][1].work, slug, definition_of(lab).basis)
                result = with_marks(result, row | {"evidence": evidence}, lab, new)
                new.add(replace(result, isolation="bubblewrap"))
                grades[number, slug] = row["points"]
            with record.opened():
                collector.store()
                record.store.add_all(new)
                record.read_roster(book)
                record.export()
        with record.opened():
            record.write()
    _roster(course, size, list(samples), grades)


def _entry(course: Path, slug: str, number: int, made: dict[str, Any], code: str) -> Entry:
    name, key = f"{_name(number)}kim", str(_FIRST_ID + number)
    path = course / f"{name}_{key}_{number}_{slug}.ipynb"
    submitter = Submitter(f"{name}_{key}", (Person(name),), CANVAS, key, named=str(path))
    cell = {"cell_type": "code", "source": code}
    own = made | {"cells": [*made["cells"], cell]}
    return Entry(submitter, path, slug, course, f"{slug} {number}", notebook=own)


def _add_one(course: Path, size: int, slugs: Sequence[str]) -> tuple[float, float]:
    """Return the CPU-seconds and the peak megabytes of grading the last student of the roster."""
    if not (course / "roster.csv").exists():
        _roster(course, size, slugs, {})
    late = course / "late" / f"{_name(size)}kim_{_FIRST_ID + size}_1_{slugs[-1]}.ipynb"
    late.parent.mkdir()
    late.write_text(json.dumps(notebook(slugs[-1], {})), encoding="utf-8")
    # A child inherits its parent's peak memory, so a small process starts the command.
    measure = (
        "import os, subprocess, sys\n"
        "child = subprocess.Popen(sys.argv[1:], stdout=subprocess.DEVNULL)\n"
        "_, status, used = os.wait4(child.pid, 0)\n"
        "print(used.ru_utime + used.ru_stime, used.ru_maxrss / 1000)\n"
        "sys.exit(os.waitstatus_to_exitcode(status))"
    )
    command = [sys.executable, "-m", "dsviz", "grade", "late", "--roster", "roster.csv"]
    said = subprocess.run(
        [sys.executable, "-c", measure, *command],
        cwd=course,
        env=os.environ | {"PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        check=True,
    )
    seconds, megabytes = map(float, said.stdout.split())
    return seconds, megabytes


if __name__ == "__main__":
    print(printed(late_student([*map(int, sys.argv[1:])] or tuple(GOALS))))
