"""A term with the shortest commands: no grade is wrong, lost or leaked."""

import json
import os
import resource
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from classroom.importing import import_into
from classroom.terms import Remembering, worth
from classroom.test_gradebooks import FILE, canvas, column, saved, worksheet
from classroom.test_platforms import NB, OTHER, SLUG, TWO, ZERO, table
from classroom.test_platforms import overview as all_lines
from classroom.test_students import put, zipped
from labtools import ROOT, notebook

from dsviz.commands import _grade_class
from dsviz.commands._working_copy import MANIFEST
from dsviz.commands.cli import main
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import read_submission

pytestmark = pytest.mark.guard


MIRA, JONAS, EMI = (
    f"{one}_{NB}" for one in ("okaformira_4101_1", "lindjonas_4102_2", "satoemi_4103_3")
)
HEADING = "Lab 3 (7)"
IMPORT, SECOND_IMPORT = (f"canvas-A-{SLUG}{number}.csv" for number in ("", "-2"))
FIRST = "00-your-first-node"
REFERENCE = (ROOT / "solutions" / FIRST / f"{FIRST}.ipynb").read_bytes()
BLANK = (ROOT / "labs" / FIRST / f"{FIRST}.ipynb").read_bytes()


@pytest.fixture
def grade(dsviz):
    """Put files into the current folder, and grade. Returns the status and what was printed."""
    return lambda files, *words: dsviz("grade", *words, files=files)


@pytest.fixture
def with_workers(tmp_path, capsys):
    """The same with real workers, which search as long as they do for a class."""

    def run(files, *words):
        put(tmp_path, files)
        status = main(["grade", *words, "--jobs", "1"])
        return status, "".join(capsys.readouterr())

    return run


@pytest.fixture
def platform():
    """A Canvas gradebook, which is exported as roster.csv."""

    class Platform:
        rows = canvas((HEADING, "20.00", ""))

        def upload(self, name=IMPORT):
            head, *lines = table(Path("graded", name))
            import_into(self.rows, head, lines, {len(head) - 1})
            self.export()

        def export(self):
            saved("roster.csv", self.rows)

        @property
        def grades(self):
            return column(self.rows, HEADING)

    Platform().export()
    return Platform()


def overview():
    """Return the lines of those who have handed something in."""
    return [line for line in all_lines() if not line[0].endswith(")")]


def marks():
    return json.loads(Path("graded/marks.json").read_bytes())


def snapshot():
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


def students_in(name):
    return [row[1] for row in table(Path("graded", name))[2:]]


# The grade is right -----------------------------------------------------------------------------


def test_a_class_is_graded_thoroughly_and_a_learner_is_not(with_workers):
    assert '"thorough"' not in with_workers({f"in/ada/{NB}": TWO}, f"in/ada/{NB}", "--json")[1]
    assert with_workers({}, "in")[0] == 0
    assert marks()[0]["thorough"]
    assert with_workers({}, "in", "--thorough")[0] == 0


def test_one_notebook_in_a_course_folder_gets_the_grade_of_its_class(grade):
    grade({f"in/ada/{NB}": TWO}, "in")
    said = grade({}, f"in/ada/{NB}", "--json")[1]
    assert '"thorough": true' in said
    assert f"The hidden seeds come from {Path('course.secret').absolute()}" in said
    assert "only a preview" in grade({}, f"in/ada/{NB}", "--quick")[1]


@pytest.mark.usefixtures("platform")
def test_a_preview_says_so_and_has_nothing_to_import(with_workers):
    status, said = with_workers({f"in/{MIRA}": TWO}, "in", "--roster", "roster.csv", "--quick")
    assert (status, "only a preview" in said) == (0, True)
    assert all_lines("graded/preview/grades.csv")[-1] == ["okaformira_4101", "2"]
    assert not [*Path("graded").rglob("canvas*"), *Path("graded").rglob("facts")]
    assert with_workers({}, "in", "--roster", "roster.csv")[0] == 0
    assert (marks()[0]["thorough"], students_in(IMPORT)) == (True, ["4101"])


def test_the_secret_is_created_once_and_then_used(grade, monkeypatch):
    seeds, real = [], _grade_class.run

    def spy(tasks, executor):
        seeds.extend(task.seeds for task in tasks)
        return real(tasks, executor)

    monkeypatch.setattr(_grade_class, "run", spy)
    planted = {
        f"a/ada/{NB}": ZERO,
        "a/ada/course.secret": "x" * 20,
        "b/ben/course.secret": "x" * 20,
    }
    assert "Created " in grade(planted, "a")[1]
    said = grade({f"b/ben/{NB}": TWO}, "b")[1]
    assert ("Created " in said, str(Path("course.secret").absolute()) in said) == (False, True)
    grade({f"b/ben/{NB}": worth(1)}, "b", "--secret", "a/ada/course.secret")
    assert lab_named(SLUG).hidden_seeds != seeds[0] == seeds[1] != seeds[2]


def test_a_secret_among_the_submissions_is_never_used(grade):
    status, said = grade({f"ada/{NB}": ZERO, "course.secret": "x" * 20}, ".")
    assert (status, "could be a student's" in said) == (2, True)
    assert grade({f"submitted/ada/{SLUG}/{NB}": ZERO}, ".")[0] == 0


def clone(**labs):
    files = {f"solutions/{FIRST}/{FIRST}.ipynb": REFERENCE, f"labs/{FIRST}/{FIRST}.ipynb": BLANK}
    lesson = (ROOT / "course/10-cqrs.ipynb").read_bytes()
    return zipped(files | {"course/10-cqrs.ipynb": lesson} | labs)


def test_our_solution_never_counts_over_the_students_own_notebook(grade):
    files = {"in/ada.zip": clone(), "in/ben.zip": clone(**{f"labs/{SLUG}/{NB}": TWO})}
    assert grade(files, "in")[0] == 0
    assert overview() == [["student", FIRST, SLUG], ["ada", "0", ""], ["ben", "", "2"]]


def test_our_solution_alone_needs_a_review_which_a_grade_in_the_roster_closes(grade):
    name = f"canvas-A-{FIRST}.csv"
    roster = canvas((f"{FIRST} (7)", "20.00", ""))
    saved("roster.csv", roster)
    edited = REFERENCE.replace(b"self.reply(", b"self.reply( ")
    files = {"in/okaformira_4101_1_a.ipynb": REFERENCE, "in/lindjonas_4102_2_a.ipynb": edited}
    status, said = grade(files, "in", "--roster", "roster.csv")
    assert (status, f"Review okaformira_4101 ({FIRST}): " in said) == (1, True)
    assert "unchanged copy of the reference solution" in said
    assert students_in(name) == ["4102"]
    assert overview()[1:] == [["lindjonas_4102", "10"], ["okaformira_4101", ""]]

    roster[2][-1] = "5.00"
    saved("new.csv", roster)
    for export in ("new.csv", "roster.csv"):  # an older export does not reopen it
        status, said = grade({}, "in", "--roster", export)
        assert (status, "Review" in said) == (0, False)
        assert [path.name for path in Path("graded").glob("canvas*.csv")] == [name]
        assert students_in(name) == ["4102"]
        assert overview()[2] == ["okaformira_4101", "2.5"]


def test_gradescope_is_told_in_words_that_a_score_needs_a_review(grade):
    options = ("--gradescope", "results.json", "--lab", FIRST)
    assert grade({"copy/lab.ipynb": REFERENCE}, "copy", *options)[0] == 1
    assert "has to review it" in json.loads(Path("results.json").read_bytes())["output"]
    assert grade({"both.zip": clone()}, "both.zip", *options)[0] == 0
    results = json.loads(Path("results.json").read_bytes())
    assert (results["score"], "review" in results["output"]) == (0, False)


@pytest.mark.parametrize(
    "name", [MIRA, f"Team Red_31{FILE}/{NB}", f"L_u0_attempt_2026-10-14-12-00-00_{NB}"]
)
def test_without_a_roster_there_is_no_file_to_import(name, grade):
    status, said = grade({f"in/{name}": TWO}, "in")
    assert (status, "For a file to import, add --roster" in said) == (0, True)
    assert sorted(path.name for path in Path("graded").glob("*.csv")) == ["grades.csv", "marks.csv"]
    assert not list(Path("graded").glob("moodle*.zip"))


# No grade is lost -------------------------------------------------------------------------------

WEEK = ("in", "--roster", "roster.csv")


@pytest.mark.parametrize("is_exported_again", [True, False])
def test_a_grade_that_was_raised_by_hand_survives_a_late_student(
    is_exported_again, grade, platform
):
    grade({f"in/{MIRA}": TWO, f"in/{JONAS}": ZERO}, *WEEK)
    platform.upload()
    platform.rows[3][-1] = "12.00"
    saved("roster.csv", platform.rows if is_exported_again else canvas((HEADING, "20.00", "")))
    status, said = grade({f"in/{EMI}": TWO}, *WEEK)
    assert (status, f"import: graded/{SECOND_IMPORT}" in said) == (0, True)
    assert ("Lind, Jonas (4102) keeps 12 instead of 0" in said) == is_exported_again
    platform.upload(SECOND_IMPORT)
    assert platform.grades == ["4", "12.00", "4", ""]
    assert Path("graded", IMPORT).exists() != is_exported_again  # it could undo that grade


def test_a_resubmission_replaces_the_grade_that_this_folder_gave(grade, platform):
    grade({f"in/{MIRA}": ZERO, f"in/{JONAS}": ZERO}, *WEEK)
    platform.upload()
    status, said = grade({f"again/okaformira_LATE_4101_9_{NB}": TWO}, "again", *WEEK[1:])
    assert (status, "0 -> 4 (overwritten)" in said, "No matching submission: Sato" in said) == (
        0,
        True,
        True,
    )
    platform.upload(SECOND_IMPORT)
    assert platform.grades == ["4", "0", "", ""]
    assert overview()[1:] == [["lindjonas_4102", "0"], ["okaformira_4101", "2"]]
    assert len(list(Path("graded/feedback").iterdir())) == 3


def test_neither_a_blank_copy_nor_an_older_download_lowers_a_grade(grade, platform):
    grade({f"old/{MIRA}": worth(1), f"in/{MIRA}": TWO}, *WEEK)
    page = Path("graded", marks()[0]["feedback"])
    platform.upload()
    week = {f"next/{who}_10-cqrs.ipynb": OTHER for who in ("okaformira_4101_7", "lindjonas_4102_8")}
    assert grade(week | {f"next/okaformira_4101_9_{NB}": ZERO}, "next")[0] == 0
    status, said = grade({}, "old", *WEEK[1:])
    assert (status, "[another attempt's 2 counts]" in said, "no new grade" in said) == (
        0,
        True,
        True,
    )
    assert (overview()[2][:2], page.exists()) == (["okaformira_4101", "2"], True)


def test_a_grade_that_is_changed_on_the_platform_later_reaches_the_tables(grade, platform):
    grade({f"in/{MIRA}": TWO}, *WEEK)
    for cell, points in (("12", "6"), ("14", "7")):
        platform.rows[2][-1] = cell
        platform.export()
        assert "no new grade" in grade({}, *WEEK[1:])[1]
        assert overview()[1] == ["okaformira_4101", points]


@pytest.mark.usefixtures("platform")
def test_a_file_to_import_is_written_again_if_it_is_missing(grade):
    grade({f"in/{MIRA}": TWO, f"in/{JONAS}": TWO}, *WEEK)
    Path(f"graded/{IMPORT}").unlink()
    grade({}, *WEEK)
    assert students_in(IMPORT) == ["4102", "4101"]


def test_each_section_keeps_its_worksheet_and_its_feedback(grade):
    for section, first in (("a", 6101), ("b", 7101)):
        saved(f"{section}.csv", worksheet(ids=range(first, first + 4))[:2])
        files = {f"{section}/Mira Okafor_{first}{FILE}/{NB}": TWO}
        assert grade(files, section, "--roster", f"{section}.csv")[0] == 0
    sheets = (f"moodle-{section}-{SLUG}.csv" for section in "ab")
    assert [table(Path("graded", one))[1][0][-4:] for one in sheets] == ["6101", "7101"]
    zips = (f"graded/moodle-feedback-{SLUG}{number}.zip" for number in ("", "-2"))
    assert [zipfile.ZipFile(one).namelist()[0][12:16] for one in zips] == ["6101", "7101"]
    assert len(all_lines()) == 3


def test_a_run_only_adds_to_the_record(grade):
    grade({"week3/ada.ipynb": TWO}, "week3")
    grade({"week9/ada.ipynb": OTHER}, "week9")
    results = {path: path.stat().st_mtime_ns for path in Path("graded/facts/results").iterdir()}
    assert grade({"late/ben.ipynb": ZERO}, "week3", "late")[0] == 0
    assert {path: path.stat().st_mtime_ns for path in results} == results
    assert overview() == [["student", SLUG, "10-cqrs"], ["ada", "2", "0"], ["ben", "0", ""]]
    assert all(Path("graded", row["feedback"]).is_file() for row in marks())
    assert "10-cqrs" in Path("graded/report.html").read_text("utf-8")


def test_a_namesake_in_a_later_section_replaces_nobody(grade):
    grade({f"a/liwei/{NB}": TWO}, "a")
    for _ in range(2):
        assert "kept apart: a/liwei, b/liwei" in grade({f"b/liwei/{NB}": ZERO}, "b")[1]
        assert overview()[1:] == [["a/liwei", "2"], ["b/liwei", "0"]]


def test_a_roster_tells_a_resubmission_from_a_namesake(grade):
    rosters = {"a.csv": "Username,ID\nliwei,1\n", "b.csv": "Username,Student ID\nx,3\nliwei,2\n"}
    grade({f"a/liwei/{NB}": ZERO} | rosters, "a", "--roster", "a.csv")
    grade({f"late/liwei/{NB}": TWO}, "late", "--roster", "a.csv")
    assert overview()[1:] == [["liwei", "2"]]
    grade({f"b/liwei/{NB}": worth(1)}, "b", "--roster", "b.csv")
    assert [line[1] for line in overview()[1:] if "liwei" in line[0]] == ["1", "2"]


@pytest.mark.parametrize(
    ("cells", "points"), [({"numbers": "numbers = {}"}, "0"), ({}, "")], ids=["work", "blank"]
)
def test_what_cannot_be_graded_replaces_no_grade_but_that_of_a_blank_copy(cells, points, grade):
    grade({f"in/ada/{NB}": TWO}, "in")
    old = (ROOT / "tests/released/lab-version1.json").read_text("utf-8")
    grade({"in/ada/05-idempotence.ipynb": json.dumps(notebook("05-idempotence", cells))}, "in")
    assert overview()[1] == ["ada", "2", "0"]
    assert grade({"in/ada/05-idempotence.ipynb": old}, "in")[0] == 1
    assert overview()[1] == ["ada", "2", points]


@pytest.mark.usefixtures("platform")
@pytest.mark.parametrize("words", [("--column", "Exam"), ("--executor", "far"), ("--secret", "no")])
def test_a_command_that_stops_has_changed_nothing(words, with_workers):
    for _ in range(2):  # in a new folder, and in one with grades
        before = snapshot() | {Path("in", MIRA): TWO.encode()}
        assert with_workers({f"in/{MIRA}": TWO}, *WEEK, *words)[0] == 2
        assert snapshot() == before
        with_workers({}, *WEEK)


def test_an_interrupted_run_keeps_its_results_and_the_next_one_goes_on(grade, monkeypatch):
    real = _grade_class.run

    def interrupted(tasks, executor):
        yield from real(tasks[:1], executor)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(_grade_class, "run", interrupted)
        assert grade({f"in/ada/{NB}": TWO, f"in/ben/{NB}": ZERO}, "in")[0] == 130
    count = Remembering.count
    assert (grade({})[0], Remembering.count) == (0, count + 1)
    assert overview()[1:] == [["ada", "2"], ["ben", "0"]]


def test_a_full_disk_gets_one_message_and_loses_nothing(grade, platform):
    grade({f"in/{MIRA}": TWO, f"late/{JONAS}": TWO}, *WEEK)
    before = overview()
    done = subprocess.run(
        [sys.executable, "-B", "-m", "dsviz", "grade", "late", *WEEK[1:], "--no-sandbox"],
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (50_000, 50_000)),
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr.count("\n"), overview()) == (2, 1, before), done.stderr
    assert SECOND_IMPORT in grade({}, "late", *WEEK[1:])[1]
    assert (students_in(SECOND_IMPORT), len(overview())) == (["4102"], 3)


def test_files_that_somebody_else_wrote_or_changed_are_kept(grade, platform):
    grade({f"in/{MIRA}": ZERO}, *WEEK)
    mine = dict.fromkeys((f"graded/{IMPORT}", "graded/grades.csv", "graded/notes.txt"), "mine")
    assert "yours is now graded/grades-outdated-1.csv" in grade(mine, *WEEK)[1]
    kept = {path.name for path in Path("graded").glob("*.*") if path.read_bytes() == b"mine"}
    assert kept == {f"canvas-A-{SLUG}-outdated-1.csv", "grades-outdated-1.csv", "notes.txt"}
    assert students_in(IMPORT) == ["4101"]


def test_a_second_roster_does_not_silently_replace_the_first(grade):
    with pytest.raises(SystemExit, match="2"):
        grade({f"in/{MIRA}": TWO}, *WEEK, "--roster", "other.csv")


def test_an_output_option_overwrites_only_its_own_file(grade, monkeypatch, tmp_path_factory):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path_factory.mktemp("home")))
    put(Path(), {"ada.ipynb": TWO, "in/ada.ipynb": TWO, "mine/grades.csv": "mine"})
    before = snapshot()
    for words in ("ada.ipynb --html ada.ipynb", "in --gradescope ada.ipynb", "in --out mine"):
        assert grade({}, *words.split())[0] == 2
        assert snapshot() == before
    assert [grade({}, "ada.ipynb", "--html", "ada.html")[0] for _ in range(2)] == [0, 0]


@pytest.mark.parametrize("name", ["王" * 77, "Ada\nByron", "\udcff\udcfe"])
def test_no_students_name_stops_or_loses_a_grade(name, grade):
    rows = worksheet()
    rows[1][1] = name if name.isprintable() or "\n" in name else "Participant"
    saved("roster.csv", rows)
    folder = f"{name[:70]}_6101{FILE}" if name == rows[1][1] and "\n" in name else name
    files = {f"in/{folder}/{NB}": TWO, f"in/Jonas Lind_6102{FILE}/{NB}": ZERO}
    status, _ = grade(files, *WEEK)
    assert sorted(row[1] for row in overview()[1:]) == ["0", "2"]
    if name == rows[1][1]:
        sheet = table(f"graded/moodle-roster-{SLUG}.csv")
        assert (status, [row[3] for row in sheet[1:]]) == (0, ["2", "0"])


# Nothing leaks ----------------------------------------------------------------------------------


def test_grades_and_the_secret_are_private_and_git_ignores_them(grade):
    subprocess.run(["git", "init", "-q"], check=True)
    grade({"in/ada.ipynb": ZERO, ".gitignore": "/in"}, "in", "--out", "week3")
    assert [Path(name).stat().st_mode & 0o077 for name in ("week3", "course.secret")] == [0, 0]
    staged = subprocess.run(["git", "add", "-n", "."], capture_output=True, text=True, check=True)
    assert staged.stdout.splitlines() == ["add '.gitignore'"]


def without_bubblewrap(*words):
    command = [sys.executable, "-m", "dsviz", "grade", *words, "--jobs", "1"]
    return subprocess.run(command, env=os.environ | {"PATH": ""}, capture_output=True, text=True)


@pytest.mark.parametrize(
    "words",
    [
        "in",
        "in --questions",
        "in --quick",
        "in/ada.ipynb",
        "in/copy/ada.ipynb",
        "in/ada.ipynb --secret mine",
        "in --gradescope results.json --secret mine",
    ],
)
def test_other_peoples_code_runs_only_in_the_full_sandbox(words):
    put(Path(), {"in/ada.ipynb": ZERO, "mine": "x" * 20})
    if "copy" in words:  # a student has handed in their whole copy of the course
        put(Path("in/copy"), {"ada.ipynb": ZERO, MANIFEST: "{}"})
    before, refused = snapshot(), without_bubblewrap(*words.split())
    assert (refused.returncode, "bubblewrap" in refused.stderr) == (2, True)
    assert snapshot() == before
    assert without_bubblewrap(*words.split(), "--no-sandbox").returncode == 0


@pytest.mark.parametrize("words", ["mine/labs/ada.ipynb", "in --gradescope results.json"])
def test_a_learner_and_gradescope_need_no_sandbox_without_a_secret(words):
    put(Path(), {"in/ada.ipynb": ZERO, "mine/labs/ada.ipynb": ZERO, f"mine/{MANIFEST}": "{}"})
    assert without_bubblewrap(*words.split()).returncode == 0


def test_gradescope_gets_the_points_for_finished_steps_in_their_own_entry(grade):
    cells = read_submission(ROOT / "solutions" / FIRST / f"{FIRST}.ipynb").cells
    unsynced = {id: text.replace("self.disk.sync()", "pass") for id, text in cells.items()}
    files = {"a.ipynb": json.dumps(notebook(FIRST, unsynced))}
    assert grade(files, "a.ipynb", "--gradescope", "results.json")[0] == 0
    results = json.loads(Path("results.json").read_bytes())
    *checks, steps = results["tests"][1:]
    assert (steps["name"], steps["score"] > 0) == ("Finished steps", True)
    assert sum(one["score"] for one in (*checks, steps)) == results["score"]
    assert checks[0]["score"] < checks[0]["max_score"]
