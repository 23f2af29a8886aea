"""`grade` applies the term's dates to each platform's export, or says why it cannot."""

import json
import os
import shutil
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import nbformat
import pytest
from classroom.test_gradebooks import FILE, canvas, saved, worksheet
from classroom.test_platforms import METADATA, NB, OTHER, SLUG, TWO, ZERO, table
from classroom.test_students import put, zipped
from own_course import OWN, new_course, scale, with_store

from dsviz.classroom.feedback import framed
from dsviz.commands.cli import main

TERM = f"""\
time_zone = "Europe/Berlin"
steps = [{{ lab = "{SLUG}", due = 2026-10-12 }}, {{ lab = "10-cqrs", due = 2026-10-19 }}]
"""
RULE = "[late]\npercent_per_day = 5\n"
EXTENDED = f'[extensions]\nada = {{ "{SLUG}" = 2026-10-14 }}\n'
SUBMITTED = EXTENDED.replace("extensions", "submitted")
LATE_ON_CANVAS = {f"okaformira_4101_1_{NB}": TWO, f"lindjonas_LATE_4102_2_{NB}": TWO}


@pytest.fixture
def grade(capsys):
    """Grade these files, and return the exit status, each student's points, and the output."""

    def run(files, more="", *words, folder="in"):
        put(Path(folder), files)
        Path("course.toml").write_text(TERM + more, encoding="utf-8")
        status = main(["grade", folder, "--jobs", "1", *words])
        rows = table("graded/grades.csv")[1:] if Path("graded/grades.csv").exists() else []
        return status, {row[0]: row[1] for row in rows}, "".join(capsys.readouterr())

    return run


def attempt(user, time, work=TWO, name=NB):
    return {f"Lab_{user}_attempt_2026-10-{time}_{name}": work}


def test_each_day_or_part_of_a_day_costs_and_the_last_minute_does_not(grade):
    times = {"ada": "12-23-59-59", "ben": "13-00-00-00", "cy": "14-00-00-00", "di": "16-12-00-00"}
    files = {name: TWO for user in times for name in attempt(user, times[user])}
    status, points, said = grade(files, RULE + "max_days = 3")
    assert (status, points) == (0, {"ada": "2", "ben": "1.5", "cy": "1", "di": "0"})
    note = "Tue 13 Oct 2026, 00:00 CEST, 1 day late, which costs 0.5 of its 2 points"
    assert note in said
    assert note in next(Path("graded/feedback").glob("ben*")).read_text("utf-8")
    assert grade({}, RULE.replace("5", "0"))[1] == dict.fromkeys(times, "2")


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ({f"7100-880 - Ada Byron - Oct 14, 2026 905 PM - {NB}": TWO}, ()),
        ({"submission_metadata.yml": METADATA, f"submission_901/{NB}": TWO}, ()),
        ({f"Mira Okafor_6101{FILE}/{NB}": TWO}, ("--roster", "roster.csv")),
    ],
)
def test_other_platforms_have_times_too(grade, files, words):
    saved("roster.csv", worksheet())
    assert [*grade(files, RULE, *words)[1].values()] == ["1"]


def test_without_a_rule_only_a_late_attempt_that_raises_a_grade_needs_a_review(grade):
    files = attempt("ada", "12-10-00-00") | attempt("ada", "28-10-00-00", TWO + " ")
    assert grade(files)[:2] == (0, {"ada": "2"})
    files = attempt("ben", "12-10-00-00", ZERO) | attempt("ben", "28-10-00-00")
    status, _, said = grade(files)
    assert (status, f"ben, {SLUG}: Handed in" in said, "16 days late" in said) == (1, True, True)


def test_a_late_attempt_in_a_later_download_does_not_lower_a_grade(grade):
    grade(attempt("ada", "12-10-00-00"), RULE)
    assert grade(attempt("ada", "14-10-00-00", TWO + " "), RULE, folder="later")[1] == {"ada": "2"}


def test_a_change_names_the_saved_grades_that_it_outdates(grade):
    def extension(day):
        return f'{RULE}[extensions]\nada = {{ "{SLUG}" = 2026-10-{day} }}'

    grade(attempt("ada", "14-10-00-00"), RULE)
    grade(attempt("ben", "12-10-00-00"), RULE, folder="punctual")
    week = attempt("ben", "19-10-00-00", OTHER, "10-cqrs.ipynb")
    assert grade(week, RULE, folder="later")[0] == 0
    status, _, said = grade({}, extension(14), folder="later")
    assert (status, f"so grade {Path('in').absolute()} again" in said) == (1, True)
    assert "punctual" not in said
    assert grade({}, extension(14))[:2] == (0, {"ada": "2", "ben": "2"})
    assert grade({}, extension("01"))[1]["ada"] == "1"  # it never shortens the time


@pytest.mark.parametrize(
    ("files", "before", "after"),
    [
        (attempt("ada", "14-10-00-00"), RULE + EXTENDED, RULE),
        (attempt("ada", "14-10-00-00"), RULE + EXTENDED, RULE + EXTENDED.replace("14", "13")),
        ({f"ada/{NB}": TWO}, "", RULE),
        ({f"ada/{NB}": TWO}, RULE + SUBMITTED.replace("14", "12"), RULE + SUBMITTED),
    ],
)
def test_a_grade_that_was_in_time_only_by_the_old_dates_is_outdated(grade, files, before, after):
    assert grade(files, before)[:2] == (0, {"ada": "2"})
    week = attempt("ben", "19-10-00-00", OTHER, "10-cqrs.ipynb")
    assert grade(week, before, folder="later")[0] == 0
    status, _, said = grade({}, after, folder="later")
    assert (status, f"so grade {Path('in').absolute()} again" in said) == (1, True)


def test_a_late_attempt_is_not_compared_with_one_that_had_other_points(grade, tmp_path):
    os.chdir(new_course(tmp_path / "fall"))
    saved("roster.csv", canvas((SLUG, "100.00", "")))
    grade(attempt("u0", "12-10-00-00"), RULE, "--roster", "roster.csv")
    scale(Path(), SLUG, 10)
    files = attempt("u0", "14-10-00-00", ZERO)
    assert grade(files, RULE, "--roster", "roster.csv", folder="later")[0] == 1
    assert {row[-1] for one in Path("graded").glob("gradebook*") for row in table(one)[2:]} <= {
        "20"
    }
    assert grade(files, RULE, "--roster", "roster.csv")[:2] == (0, {"u0": "20"})


def test_the_grades_of_a_removed_lab_stay_and_block_nothing(grade, tmp_path):
    os.chdir(new_course(tmp_path / "fall"))
    grade({f"ada/{OWN}.ipynb": with_store(Path(), "")})
    shutil.rmtree(f"source/{OWN}")
    assert grade({f"ada/{NB}": TWO}, folder="later")[0] == 0
    assert table("graded/grades.csv") == [["student", SLUG, OWN], ["ada", "2", "0"]]


@pytest.mark.parametrize("rule", ["", RULE])
def test_a_notebook_in_a_later_assignment_raises_no_grade_by_itself(grade, rule):
    saved("roster.csv", canvas((SLUG, "10.00", ""), ("10-cqrs", "10.00", "")))
    grade({f"okaformira_4101_1_{NB}": ZERO}, rule, "--roster", "roster.csv")
    week = {f"{who}_10-cqrs.ipynb": OTHER for who in ("okaformira_4101_3", "lindjonas_4102_4")}
    files = week | {f"okaformira_4101_5_{NB}": TWO}
    status, _, said = grade(files, rule, "--roster", "roster.csv", folder="later")
    assert (status, "the later assignment 10-cqrs" in said) == (1, True)
    assert "2" not in {row[-1] for file in Path("graded").glob("gradebook*") for row in table(file)}


def test_canvas_has_no_times_so_the_command_stops_until_it_gets_them(grade):
    status, points, said = grade(LATE_ON_CANVAS, RULE)
    assert (status, points, "handed in by lindjonas_4102." in said) == (2, {}, True)
    known = f'{RULE}[submitted]\n4102 = {{ "{SLUG}" = 2026-10-13T08:00:00 }}'
    assert grade({}, known)[:2] == (0, {"okaformira_4101": "2", "lindjonas_4102": "1.5"})
    assert grade({})[0] == 1


def test_a_supplied_time_never_replaces_a_known_one(grade):
    assert grade(attempt("ada", "12-10-00-00"), RULE + SUBMITTED)[:2] == (0, {"ada": "2"})
    files = {f"okaformira_4101_1_{NB}": TWO}
    known = RULE + SUBMITTED.replace("ada", "4101")
    assert grade(files, known, folder="canvas")[1]["okaformira_4101"] == "2"


@pytest.mark.parametrize(
    ("name", "more", "words"),
    [
        (f"lindjonas_LATE_4102_2_{NB}", SUBMITTED.replace("ada", "4102"), ()),
        (f"ada/{NB}", SUBMITTED.replace("14", "12"), ()),
        (f"Mira Okafor_6101{FILE}/{NB}", "", ("--roster", "roster.csv")),
    ],
)
def test_new_work_does_not_inherit_the_time_of_an_earlier_attempt(grade, name, more, words):
    saved("roster.csv", worksheet())
    assert [grade({name: ZERO}, RULE + more, *words)[0] for _ in range(2)] == [0, 0]
    for _ in range(2):
        status, _, said = grade({name: TWO}, RULE + more, *words)
        assert (status, "has the time of an earlier attempt" in said) == (1, True)


def test_new_work_with_a_new_time_is_graded(grade):
    grade({f"ada/{NB}": ZERO}, RULE + SUBMITTED.replace("14", "11"))
    assert grade({f"ada/{NB}": TWO}, RULE + SUBMITTED.replace("14", "12"))[:2] == (0, {"ada": "2"})


def test_work_keeps_its_time_when_it_is_handed_in_again(grade):
    def collected(day, more):
        time = {f"ada/{SLUG}/timestamp.txt": f"2026-10-{day} 10:00:00 UTC"}
        return grade(time | {f"ada/{SLUG}/{NB}": TWO}, more, folder="submitted")[:2]

    assert collected(12, RULE) == collected(14, RULE) == (0, {"ada": "2"})
    Path("course.toml").write_text(TERM.replace("10-12", "10-11") + RULE, "utf-8")
    assert main(["grade", "submitted", "--jobs", "1"]) == 0
    assert table("graded/grades.csv")[1][1] == "1.5"


def test_a_corrected_time_or_time_zone_counts(grade):
    files = attempt("ben", "12-23-00-00") | {f"ada/{NB}": TWO}
    assert grade(files, RULE + SUBMITTED.replace("14", "12"))[1] == {"ada": "2", "ben": "2"}
    assert grade({}, RULE + SUBMITTED)[:2] == (0, {"ada": "1", "ben": "2"})
    moved = TERM.replace("Europe/Berlin", "UTC").replace("10-12", "10-12T22:00:00")
    Path("course.toml").write_text(moved + RULE + SUBMITTED, "utf-8")
    assert main(["grade", "in", "--jobs", "1"]) == 0
    assert table("graded/grades.csv")[2][:2] == ["ben", "1.5"]


def test_each_download_keeps_the_time_that_was_supplied_for_it(grade):
    def supplied(day):
        return RULE + SUBMITTED.replace("ada", "4102").replace("14", day)

    results = [
        grade({f"lindjonas_LATE_4102_2_{NB}": TWO}, supplied("13")),
        grade({f"lindjonas_LATE_4102_3_{NB}": TWO + " "}, supplied("14"), folder="later"),
        grade({}, supplied("14")),
        grade({}, supplied("14"), folder="later"),
    ]
    assert [one[:2] for one in results] == [(0, {"lindjonas_4102": "1.5"})] * 4


def test_one_supplied_time_is_not_for_two_downloads(grade):
    put(Path("later"), {f"lindjonas_LATE_4102_3_{NB}": TWO})
    known = RULE + SUBMITTED.replace("ada", "4102")
    files = {f"lindjonas_LATE_4102_2_{NB}": ZERO}
    put(Path("in"), files)
    Path("course.toml").write_text(TERM + known, "utf-8")
    assert main(["grade", "in", "later", "--jobs", "1"]) == 1


def test_an_outdated_attempt_that_is_gone_needs_a_review_that_can_be_closed(grade):
    def run(files, more, cell):
        saved("a.csv", [["ID", "Name", SLUG], ["ada", "Ada Byron", cell]])
        return grade(files, more, "--roster", "a.csv", "--max-points", "10")

    run({f"ada/{NB}": TWO}, RULE + SUBMITTED.replace("14", "13"), "")
    stricter = RULE.replace("5", "6") + SUBMITTED
    status, _, said = run({f"ada/{NB}": TWO + " "}, stricter, "")
    assert (status, "Review these grades" in said, " again." in said) == (1, True, False)
    assert run({}, stricter, "1.4")[:2] == (0, {"ada": "1.4"})


def test_the_advice_for_missing_times_works(grade):
    assert "keep only percent_per_day = 0" in grade(LATE_ON_CANVAS, RULE + "max_days = 3")[2]
    status, points, said = grade({}, RULE.replace("5", "0"))
    assert (status, {*points.values()}, "in time" in said) == (0, {"2"}, False)


def test_another_sections_extension_is_no_mistake_once_its_roster_has_been_seen(grade):
    saved("a.csv", [["ID", "Name"], ["ada", "Ada Byron"], ["di", "Di Lee"]])
    saved("b.csv", [["ID", "Name"], ["ben", "Ben Bit"], ["cy", "Cy Young"]])
    term = f'{RULE}{EXTENDED}"Cy Young" = {{ "{SLUG}" = 2026-10-14 }}'
    late = attempt("ada", "14-10-00-00") | attempt("di", "14-10-00-00")
    options = ("--max-points", "10", "--roster")
    assert grade(late, term, *options, "a.csv")[0] == 2
    assert grade(attempt("ben", "14-10-00-00"), term, *options, "b.csv", folder="b")[0] == 0
    assert grade(late, term, *options, "a.csv")[:2] == (0, {"ada": "2", "ben": "1", "di": "1"})
    assert grade(late, term.replace("Young", "Yung"), *options, "a.csv")[0] == 2
    saved("a.csv", [["ID", "Name", "Email"], ["ada", "Ada Byron", "ab@example.edu"]])
    mistyped = RULE + EXTENDED.replace("ada", '"a.b@example.edu"')
    assert grade(late, mistyped, *options, "a.csv")[0] == 2
    assert grade(late, term)[0] == 2  # without a roster, that may be Ada's other name


def test_a_name_that_fits_two_students_is_a_mistake(grade):
    saved("a.csv", [["ID", "Name"], ["ada", "Li Wei"], ["ben", "Li Wei"]])
    term = RULE + EXTENDED.replace("ada", '"Li Wei"')
    status, _, said = grade(attempt("ada", "12-10-00-00"), term, "--roster", "a.csv")
    assert (status, "line 6: 'Li Wei' fits several" in said) == (2, True)


def test_a_student_cannot_supply_a_time(grade):
    files = {f"ada/{NB}": TWO, "ada/timestamp.txt": "2026-10-01 10:00:00 UTC"}
    assert grade(files, RULE)[0] == 2


def test_an_extension_moves_one_deadline_and_needs_a_known_student(grade):
    files = attempt("u0", "14-10-00-00") | attempt("u1", "14-10-00-00")
    extension = f'{RULE}[extensions]\n"{{}}" = {{{{ "{SLUG}" = 2026-10-14 }}}}'.format
    assert grade(files, extension("u0"))[:2] == (0, {"u0": "2", "u1": "1"})
    saved("roster.csv", canvas((SLUG, "10.00", "")))
    assert grade({}, extension("Jonas Lind"), "--roster", "roster.csv")[1] == {"u0": "1", "u1": "2"}
    for words in ((), ("--roster", "roster.csv")):
        status, _, said = grade({}, extension("u9"), *words)
        assert (status, "course.toml, line 6: the student 'u9'" in said) == (2, True)


def test_canvas_gets_feedback_under_the_names_and_types_of_the_uploads(grade):
    files = {f"okaformira_4101_1_{NB}": TWO, "lindjonas_4102_2_work.zip": zipped({NB: ZERO})}
    assert "Re-Upload Submissions" in grade(files)[2]
    with ZipFile(f"graded/canvas-feedback-{SLUG}.zip") as archive:
        assert sorted(archive.namelist()) == sorted(files)
        notebook, packed = map(archive.read, files)
    nbformat.validate(json.loads(notebook))
    assert (b"2 of 10 points" in notebook, b"lindjonas" in notebook) == (True, False)
    # It asks for no kernel and no trust, and running it erases nothing.
    opened, shown = nbformat.reads(notebook.decode(), as_version=4), []
    text, runs = opened.cells
    assert (opened.metadata.kernelspec.name, text.cell_type, runs.outputs) == ("python3", "raw", [])
    assert runs.source.count("(") == 3
    exec(runs.source, {"display": lambda data, raw: shown.append(data["text/html"])})
    assert shown == [framed(next(Path("graded/feedback").glob("okafor*")).read_text("utf-8"))]
    assert b"lindjonas" in ZipFile(BytesIO(packed)).read("feedback.html")
