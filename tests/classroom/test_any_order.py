"""A term's standings follow from what was handed in, whatever order the commands ran in."""

import itertools
import os
import shutil
import subprocess
import sys
from collections import defaultdict
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from random import Random

import pytest
from classroom.terms import grades, worth
from classroom.test_gradebooks import FILE, saved
from classroom.test_nbgrader import PATH, command, exported
from classroom.test_platforms import NB, SLUG, table
from classroom.test_students import put
from labtools import ROOT

from dsviz.classroom.course.creating import make_course

DUE = datetime(2026, 10, 23, 20, 0)  # Berlin's clocks change two days later
OTHER = "10-cqrs"
RULE = f"""\
time_zone = "Europe/Berlin"
steps = [{{ lab = "{SLUG}", due = {DUE.isoformat()} }}, {{ lab = "{OTHER}", due = 2026-11-20 }}]
[late]
percent_per_day = 4
max_days = 3
"""
NAMES = ["Li Wei", "Li Wei", "Pia Lund", "Omar Diaz", "Emi Sato", "Noor Aziz"]
HEAD = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed"


@dataclass
class Term:
    """A drawn term, with the grades that its rules give, worked out independently."""

    random: Random
    downloads: list = field(default_factory=list)  # each a folder with its roster
    decisions: list = field(default_factory=list)
    attempts: dict = field(default_factory=lambda: defaultdict(list))
    extended: dict = field(default_factory=dict)
    by_hand: dict = field(default_factory=dict)
    toml: str = RULE + "[extensions]\n"

    def draw(self, folder):
        random = self.random
        platform = random.choice([self.blackboard, self.moodle, self.folders])
        for number in random.sample(range(len(NAMES)), 2):
            self.extended[number] = DUE + timedelta(random.randint(1, 3))
            self.toml += f'"s{number}@example.edu".{SLUG} = {self.extended[number].isoformat()}\n'
        renamed, moved = random.sample(range(2, len(NAMES)), 2)
        for week, section in itertools.product(range(3), "ab"):
            names = {
                number: f"{name.split()[0]} Berg" if number == renamed and week else name
                for number, name in enumerate(NAMES)
                if "ab"[(number + (number == moved and week == 2)) % 2] == section
            }
            work = {}
            for number in random.sample(sorted(names), random.randint(1, len(names))):
                time = DUE + timedelta(days=2 * week - 2, minutes=random.randint(-60, 2600))
                points = random.randint(0, 2)
                work[number] = worth(points, random.random()), time
                self.attempts[number].append((points, time))
            root = folder / f"week{week}-{section}"
            platform(root, names, work, section)
            self.downloads.append((root, root.with_suffix(".csv")))
        number = random.choice(sorted(self.attempts))
        self.by_hand[number] = 7.25
        self.decisions.append((f"s{number}@example.edu", SLUG, "--points", 7.25))
        return self

    def blackboard(self, root, names, work, _):
        files = {
            f"Lab_u{n}_attempt_{time:%Y-%m-%d-%H-%M-%S}_{NB}": text
            for n, (text, time) in work.items()
        }
        put(root, files)
        rows = [[name, f"u{n}", f"s{n}@example.edu"] for n, name in names.items()]
        saved(root.with_suffix(".csv"), [["Name", "Username", "Email"], *rows])

    def moodle(self, root, names, work, section):
        def participant(number):
            return 100 * (1 + "ab".index(section)) + number

        put(root, {f"{names[n]}_{participant(n)}{FILE}/{NB}": work[n][0] for n in work})
        rows = [[*HEAD.split(","), "Last modified (submission)", "Last modified (grade)"]]
        for n, name in names.items():
            time = f"{work[n][1]:%A, %d %B %Y, %I:%M %p}" if n in work else "-"
            about = [f"Participant {participant(n)}", name, f"s{n}@example.edu", "Submitted"]
            rows.append([*about, "", "10.00", "Yes", time, "-"])
        saved(root.with_suffix(".csv"), rows)

    def folders(self, root, names, work, _):
        for n, (text, time) in work.items():
            put(root / f"submitted/s{n}/{SLUG}", {NB: text, "timestamp.txt": f"{time}"})
        rows = [[name, f"s{n}@example.edu"] for n, name in names.items()]
        saved(root.with_suffix(".csv"), [["Name", "Email"], *rows])

    def expected(self):
        grades = dict.fromkeys(range(len(NAMES)))
        for number, attempts in self.attempts.items():
            due, best = self.extended.get(number, DUE), 0
            for points, time in attempts:
                days = max(0, -((due - time) // timedelta(1)))
                best = max(best, 0 if days > 3 else points - 0.4 * days)
            grades[number] = round(best, 2)
        return grades | self.by_hand


def standings():
    """Return the points and the open reviews of each student, by their number."""
    head, _, *lines = table("graded/grades.csv")
    assert len(lines) == len(NAMES), lines
    assert [line[-1] for line in lines] == [""] * len(NAMES)
    cells = {int(line[2][1]): line[head.index(SLUG)] for line in lines}
    return {number: float(cell) if cell else None for number, cell in cells.items()}


def split(root):
    """Return a download as two, each with some of its students."""
    inner = root / "submitted" if (root / "submitted").exists() else root
    parts = []
    for number in (0, 1):
        if chosen := sorted(inner.iterdir())[number::2]:
            parts.append(root.with_name(f"{root.name}-part{number}"))
            (target := parts[-1] / inner.relative_to(root)).mkdir(parents=True)
            for path in chosen:
                (shutil.copytree if path.is_dir() else shutil.copy)(path, target / path.name)
    return parts


@pytest.mark.parametrize("seed", [0, 1, 5])  # each kind of download
def test_every_order_repetition_split_and_merge_gives_the_same_standings(seed, dsviz, tmp_path):
    random = Random(seed)
    term = Term(random).draw(tmp_path / "downloads")

    def run(name, downloads, decisions=term.decisions):
        os.chdir(put(tmp_path / name, {"course.toml": term.toml, "course.secret": "s" * 20}))
        waiting = list(decisions)
        for root, roster in downloads:
            status, said = dsviz("grade", root, "--roster", roster)
            assert status in (0, 1), said
            if waiting and random.random() < 0.3 and dsviz("decide", *waiting[0])[0] == 0:
                del waiting[0]
        assert all(dsviz("decide", *one)[0] == 0 for one in waiting)

    def shuffled(items):
        return random.sample(items, len(items))

    pieces = [(part, roster) for root, roster in term.downloads for part in split(root)]
    orders = {
        "forward": term.downloads,
        "backward": term.downloads[::-1],
        "repeated": shuffled([*term.downloads, *random.sample(term.downloads, 3)]),
        "split": shuffled(pieces),
    }
    for name, downloads in orders.items():
        run(name, downloads)
        assert standings() == term.expected(), name

    mixed = shuffled(term.downloads)
    run("ta", mixed[:4], ())
    run("instructor", mixed[3:], ())
    assert dsviz("grade", "../ta/graded")[0] == 0
    assert dsviz("decide", *term.decisions[0])[0] == 0
    assert standings() == term.expected()
    os.chdir(tmp_path / "ta")
    assert dsviz("grade", "../instructor/graded")[0] == 0
    assert standings() == term.expected()


# Real processes ---------------------------------------------------------------------------------

HANDED_IN = [("ada", 2, "22 10"), ("ada", 1, "23 10"), ("ben", 1, "23 10"), ("ben", 2, "24 10")]
GRADES = {"ada": "2", "ben": "1.6"}


def new_course(folder):
    make_course(folder)
    return put(folder, {"course.toml": RULE})


def hand_in(folder, student, points, time):
    files = {NB: worth(points), "timestamp.txt": f"2026-10-{time}:00:00.000000 UTC"}
    put(folder / "submitted" / student / SLUG, files)


def started(course, *words):
    environment = os.environ | {"PYTHONPATH": str(ROOT), "PATH": PATH}
    return subprocess.Popen(
        [sys.executable, "-m", *words], cwd=course, env=environment, stderr=subprocess.DEVNULL
    )


@pytest.mark.guard
def test_both_routes_give_the_same_grades_in_either_order(tmp_path):
    course = new_course(tmp_path / "fall")
    command(course, "nbgrader", "generate_assignment", SLUG)
    for turn in (HANDED_IN[::2], HANDED_IN[1::2]):
        for one in turn:
            hand_in(course, *one)
        command(course, "nbgrader", "autograde", SLUG)
    command(course, "nbgrader", "export")
    assert exported(course) == {"ada": "2.0", "ben": "1.6"}

    other = new_course(tmp_path / "other")
    for turn in (HANDED_IN[1::2], HANDED_IN[::2]):
        for one in turn:
            hand_in(other, *one)
        command(other, "dsviz", "grade", "submitted")
    assert "Grading" not in command(course, "dsviz", "grade")
    assert grades(folder=course / "graded") == grades(folder=other / "graded") == GRADES


def test_two_commands_at_once_both_count(tmp_path):
    course = new_course(tmp_path / "fall")
    command(course, "nbgrader", "generate_assignment", SLUG)
    hand_in(course, "ada", 2, "22 10")
    hand_in(course / "a", "ben", 2, "24 10")
    hand_in(course / "b", "cy", 1, "22 10")
    commands = (("dsviz", "grade", "a"), ("dsviz", "grade", "b"), ("nbgrader", "autograde", SLUG))
    running = [started(course, *words) for words in commands]
    assert [process.wait(timeout=200) for process in running] == [0, 0, 0]
    command(course, "dsviz", "grade")
    assert grades(folder=course / "graded") == GRADES | {"cy": "1"}


def killed_at(write, run):
    """Run a command in a child that is killed just before this write takes effect."""
    if child := os.fork():
        return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == -9
    writes, replace = itertools.count(), os.replace
    os.replace = lambda *paths: (
        os.kill(os.getpid(), 9) if next(writes) == write else replace(*paths)
    )
    try:
        run()
    finally:
        os._exit(0)


@pytest.mark.guard
@pytest.mark.filterwarnings("ignore:This process:DeprecationWarning")
def test_a_kill_at_any_write_loses_nothing(dsviz, tmp_path):
    roster = "Name,Username,03-failover\nAda Byron,ada,\nBen Ito,ben,\nCy Ode,cy,7.5\n"
    put(tmp_path, {"roster.csv": roster, "first.csv": "Name,Username\nAda Byron,ada\n"})
    hand_in(tmp_path / "first", *HANDED_IN[0])
    for one in (HANDED_IN[1], HANDED_IN[3], ("cy", 1, "22 10")):
        hand_in(tmp_path / "second", *one)
    os.chdir(put(tmp_path / "before", {"course.toml": RULE}))
    assert dsviz("grade", "../first", "--roster", "../first.csv")[0] == 0
    words = ("grade", "../second", "--roster", "../roster.csv")

    def files():
        return {path.name: path.read_bytes() for path in Path("graded").glob("*.csv")}

    os.chdir(shutil.copytree(tmp_path / "before", tmp_path / "whole"))
    assert dsviz(*words)[0] == 1  # the review of the 7.5, which came together with new work
    assert grades() == GRADES | {"cy": "7.5"}
    whole = files()
    for write in itertools.count():
        os.chdir(shutil.copytree(tmp_path / "before", tmp_path / f"killed-{write}"))
        if not killed_at(write, lambda: dsviz(*words)):
            break
        assert grades()["ada"] == "2"
        status, said = dsviz(*words)
        assert (status, files()["grades.csv"]) == (1, whole["grades.csv"]), said
        imports = [
            line for name in files() if "roster" in name for line in table(f"graded/{name}")[1:]
        ]
        assert sorted(imports) == [["Ben Ito", "ben", "1.6"]]
        assert not [name for name in files() if "outdated" in name]
    assert write > 20
