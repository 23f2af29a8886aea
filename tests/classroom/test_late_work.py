"""`grade` applies the term's dates to each platform's export, or says why it cannot."""

import json
import os
import re
import shutil
import time
from datetime import date, timedelta
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import nbformat
import pytest
from classroom.terms import Remembering, grades, worth
from classroom.test_gradebooks import FILE, GERMAN, canvas, saved, with_column, worksheet
from classroom.test_platforms import METADATA, NB, OTHER, SLUG, TWO, ZERO, table
from classroom.test_students import put, zipped
from own_course import NO_SYNC, OWN, STORE, new_course, rewrite, scale, with_store

from dsviz.classroom.workers.feedback import framed
from dsviz.classroom.workers.progress import with_progress
from dsviz.commands import _grade_class

pytestmark = pytest.mark.guard


TERM = f"""\
time_zone = "Europe/Berlin"
steps = [{{ lab = "{SLUG}", due = 2026-10-12 }}, {{ lab = "10-cqrs", due = 2026-10-19 }}]
"""
RULE = "[late]\npercent_per_day = 5\n"
EXTENDED = f'[extensions]\nada = {{ "{SLUG}" = 2026-10-14 }}\n'
SUBMITTED = EXTENDED.replace("extensions", "submitted")
LATE_ON_CANVAS = {f"okaformira_4101_1_{NB}": TWO, f"lindjonas_LATE_4102_2_{NB}": TWO}


@pytest.fixture
def grade(dsviz):
    """Grade these files, and return the exit status, each submitter's points, and the output."""

    def run(files, more="", *words, folder="in"):
        put(Path(folder), files)
        Path("course.toml").write_text(TERM + more, encoding="utf-8")
        status, said = dsviz("grade", folder, *words)
        points = grades() if Path("graded/grades.csv").exists() else {}
        return status, {who: got for who, got in points.items() if got or "(" not in who}, said

    return run


def attempt(user, when, work=TWO, name=NB):
    return {f"Lab_{user}_attempt_2026-10-{when}_{name}": work}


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
    files = attempt("ada", "12-10-00-00") | attempt("ada", "28-10-00-00", worth(2, "again"))
    assert grade(files)[:2] == (0, {"ada": "2"})
    files = attempt("ben", "12-10-00-00", ZERO) | attempt("ben", "28-10-00-00")
    status, _, said = grade(files)
    assert (status, f"Review ben ({SLUG}): Handed in" in said, "16 days late" in said) == (
        1,
        True,
        True,
    )


def test_a_changed_date_applies_to_every_section_without_grading_again(grade, dsviz):
    saved("a.csv", [["ID", "Name"], ["ada", "Ada Byron"]])
    grade(attempt("ada", "14-10-00-00"), RULE, "--roster", "a.csv")
    grade(attempt("ben", "13-10-00-00"), RULE, folder="b")
    shutil.rmtree("in")
    count = Remembering.count
    status, points, said = grade({}, RULE + EXTENDED, folder="b")
    assert (status, points, f"ada, {SLUG}: 1 -> 2" in said) == (0, {"ada": "2", "ben": "1.5"}, True)
    assert table(f"graded/gradebook-a-{SLUG}-2.csv")[1] == ["ada", "Ada Byron", "2"]
    shortened = TERM + RULE + EXTENDED.replace("14", "01")
    status, said = dsviz("grade", files={"course.toml": shortened})
    assert (status, "used an extension that course.toml does not have" in said) == (1, True)
    dsviz("decide", "ada", SLUG, "--keep-record")
    terms = {
        shortened: ["1", "1.5"],  # an extension never shortens the time
        TERM + RULE.replace("5", "1"): ["1.8", "1.9"],
        TERM.replace("10-12", "10-13") + RULE: ["1.5", "2"],
    }
    for term, points in terms.items():
        assert (dsviz("grade", files={"course.toml": term})[0], [*grades().values()]) == (0, points)
    assert Remembering.count == count


def test_changed_points_are_graded_again_from_the_stored_notebooks(grade, tmp_path):
    os.chdir(new_course(tmp_path / "fall"))
    grade(attempt("u0", "12-10-00-00"), RULE)
    shutil.rmtree("in")
    scale(Path(), SLUG, 10)
    status, points, said = grade(attempt("u0", "14-10-00-00", ZERO), RULE, folder="later")
    assert (status, points, f"u0, {SLUG}: 2 -> 20" in said) == (0, {"u0": "20"}, True)


def test_a_reworded_lab_is_graded_again_and_each_line_names_the_rule(
    dsviz, tmp_path, monkeypatch, share_trials
):
    monkeypatch.setattr(_grade_class, "with_progress", with_progress)
    os.chdir(share_trials(new_course(tmp_path / "fall")))
    work = {who: with_store(Path(), f"{NO_SYNC}# {who}") for who in ("ada", "ben")}
    assert dsviz("grade", "a", files={"a/ada.ipynb": work["ada"]})[0] == 0
    shutil.rmtree("a")
    rewrite(Path(), OWN, '"One store"', '"A store"')
    status, said = dsviz("grade", "b", files={"b/ben.ipynb": work["ben"]})
    assert (status, "Grading 2 notebooks" in said) == (0, True)
    assert ("3.7/10  rule 1 is broken" in said, "another version" in said) == (True, False)
    assert grades(OWN) == {"ada": "3.7", "ben": "3.7"}


def test_the_grades_of_a_removed_lab_stay_and_block_nothing(grade, tmp_path):
    os.chdir(new_course(tmp_path / "fall"))
    grade({f"ada/{OWN}.ipynb": with_store(Path(), "")})
    shutil.rmtree(f"source/{OWN}")
    assert grade({f"ada/{NB}": TWO}, folder="later")[0] == 0
    assert (grades(), grades(OWN)) == ({"ada": "2"}, {"ada": "0"})


@pytest.mark.parametrize("rule", ["", RULE])
def test_a_notebook_in_a_later_assignment_raises_no_grade_by_itself(grade, rule):
    saved("roster.csv", canvas((SLUG, "10.00", ""), ("10-cqrs", "10.00", "")))
    grade({f"okaformira_4101_1_{NB}": ZERO}, rule, "--roster", "roster.csv")
    week = {f"{who}_10-cqrs.ipynb": OTHER for who in ("okaformira_4101_3", "lindjonas_4102_4")}
    files = week | {f"okaformira_4101_5_{NB}": TWO}
    status, _, said = grade(files, rule, "--roster", "roster.csv", folder="later")
    assert (status, "the later assignment 10-cqrs" in said) == (1, True)
    assert "2" not in {
        row[-1] for file in Path("graded").glob("canvas*.csv") for row in table(file)
    }


def test_canvas_has_no_times_so_only_a_late_student_waits_for_one(grade):
    status, points, said = grade(LATE_ON_CANVAS, RULE)
    assert (status, points) == (1, {"okaformira_4101": "2", "lindjonas_4102": ""})
    assert "Canvas marks this attempt as late. Add its time under [submitted]" in said
    known = f'{RULE}[submitted]\n4102 = {{ "{SLUG}" = 2026-10-13T08:00:00 }}'
    assert grade({}, known)[:2] == (0, {"okaformira_4101": "2", "lindjonas_4102": "1.5"})
    assert grade({})[0] == 1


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


def test_the_right_worksheet_settles_the_review_for_an_outdated_one(grade):
    name, rows = f"Mira Okafor_6101{FILE}/{NB}", worksheet()[:2]
    saved("new.csv", rows)
    rows[1][7] = "12 October 2026, 12:00"
    saved("old.csv", rows)
    steps = [(ZERO, "old.csv", 0, "0"), (TWO, "old.csv", 1, "0"), (TWO, "new.csv", 0, "1")]
    for work, roster, status, points in [*steps, (TWO, "old.csv", 0, "1")]:
        assert grade({name: work}, RULE, "--roster", roster)[:2] == (
            status,
            {"Mira Okafor": points},
        )


def test_a_corrected_time_does_not_move_to_another_attempt(grade):
    for points in (1, 2):
        grade({f"ada/{NB}": worth(points)}, RULE)
    for day in ("10-11", "10-12"):
        assert grade({}, RULE + SUBMITTED.replace("10-14", day))[:2] == (1, {"ada": "1"})


def test_a_time_that_overflows_concerns_only_its_student(grade):
    files = {f"{who}/{SLUG}/{NB}": TWO for who in ("ada", "ben")}
    files |= {f"{who}/{SLUG}/timestamp.txt": "2026-10-12 10:00" + more
              for who, more in (("ada", ""), ("ben", "9" * 30))}  # fmt: skip
    status, points, said = grade(files, RULE, folder="submitted")
    assert (status, points) == (1, {"ada": "2", "ben": ""})
    assert "in timestamp.txt cannot be read" in said


def test_new_work_with_a_new_time_is_graded(grade):
    grade({f"ada/{NB}": ZERO}, RULE + SUBMITTED.replace("14", "11"))
    assert grade({f"ada/{NB}": TWO}, RULE + SUBMITTED.replace("14", "12"))[:2] == (0, {"ada": "2"})


def test_a_corrected_time_or_time_zone_counts(grade, dsviz):
    files = attempt("ben", "12-23-00-00") | {f"ada/{NB}": TWO}
    assert grade(files, RULE + SUBMITTED.replace("14", "12"))[1] == {"ada": "2", "ben": "2"}
    assert grade({}, RULE + SUBMITTED)[:2] == (0, {"ada": "1", "ben": "2"})
    moved = TERM.replace("Europe/Berlin", "UTC").replace("10-12", "10-12T22:00:00")
    Path("course.toml").write_text(moved + RULE + SUBMITTED, "utf-8")
    assert dsviz("grade", "in")[0] == 0
    assert grades()["ben"] == "1.5"


def test_each_download_keeps_the_time_that_was_supplied_for_it(grade):
    def supplied(day):
        return RULE + SUBMITTED.replace("ada", "4102").replace("14", day)

    results = [
        grade({f"lindjonas_LATE_4102_2_{NB}": TWO}, supplied("13")),
        grade({f"lindjonas_LATE_4102_3_{NB}": worth(2, "again")}, supplied("14"), folder="later"),
        grade({}, supplied("14")),
        grade({}, supplied("14"), folder="later"),
    ]
    assert [one[:2] for one in results] == [(0, {"lindjonas_4102": "1.5"})] * 4


def test_one_supplied_time_is_not_for_two_downloads_but_a_list_is(grade):
    put(Path("in"), {f"lindjonas_LATE_4102_2_{NB}": ZERO})
    time.sleep(0.05)  # the order of the downloads is that of their arrival
    known = RULE + SUBMITTED.replace("ada", "4102")
    status, _, said = grade({f"lindjonas_LATE_4102_3_{NB}": TWO}, known, folder="later")
    assert status == 0
    status, _, said = grade({}, known)
    assert (status, "list the times of all 2 attempts" in said) == (1, True)
    both = known.replace("2026-10-14", "[2026-10-13T08:00:00, 2026-10-14T08:00:00]")
    assert grade({}, both)[:2] == (0, {"lindjonas_4102": "1"})


def test_nothing_without_a_time_is_late_before_it_is_due(dsviz):
    due = date.today() + timedelta(60)
    files = {f"in/wrong/{NB}": TWO, "course.toml": TERM.replace("2026-10-12", str(due)) + RULE}
    assert (dsviz("grade", "in", files=files)[0], grades()) == (0, {"wrong": "2"})
    assert (dsviz("grade", files={"course.toml": TERM + RULE})[0], grades()) == (1, {"wrong": ""})


def test_an_unknown_students_extension_holds_back_only_those_whom_it_would_help(grade, dsviz):
    saved("a.csv", [["ID", "Name"], ["ada", "Ada Byron"], ["di", "Di Lee"], ["ed", "Ed Roy"]])
    saved("b.csv", [["ID", "Name"], ["cy", "Cy Young"]])
    term = f'{RULE}{EXTENDED}"Cy Young" = {{ "{SLUG}" = 2026-10-14 }}'
    files = (
        attempt("ada", "14-10-00-00") | attempt("di", "14-10-00-00") | attempt("ed", "12-10-00-00")
    )
    status, points, said = grade(files, term, "--roster", "a.csv")
    assert (status, points) == (1, {"ada": "2", "di": "", "ed": "2"})
    assert "course.toml, line 7: the student 'Cy Young' is in no roster" in said
    assert (dsviz("grade", "--roster", "b.csv")[0], grades()["di"]) == (0, "1")
    assert grade({}, term.replace("Young", "Yung"))[0] == 1


def test_a_name_that_fits_two_students_extends_nothing_on_a_guess(grade):
    saved("a.csv", [["ID", "Name"], ["ada", "Li Wei"], ["ben", "Li Wei"], ["cy", "Cy Young"]])
    term = RULE + EXTENDED.replace("ada", '"Li Wei"')
    files = attempt("ada", "14-10-00-00") | attempt("cy", "14-10-00-00")
    status, points, said = grade(files, term, "--roster", "a.csv")
    assert (status, points) == (1, {"ada": "", "cy": "1"})
    assert "line 6: 'Li Wei' fits several" in said


def test_a_student_cannot_supply_a_time(grade):
    files = {f"ada/{NB}": TWO, "ada/timestamp.txt": "2026-10-01 10:00:00 UTC"}
    assert grade(files, RULE)[:2] == (1, {"ada": ""})


def test_an_extension_moves_one_deadline_under_any_of_the_students_names(grade):
    files = attempt("u0", "14-10-00-00") | attempt("u1", "14-10-00-00")
    extension = f'{RULE}[extensions]\n"{{}}" = {{{{ "{SLUG}" = 2026-10-14 }}}}'.format
    assert grade(files, extension("u0"))[:2] == (0, {"u0": "2", "u1": "1"})
    saved("roster.csv", canvas((SLUG, "10.00", "")))
    assert grade({}, extension("Jonas Lind"), "--roster", "roster.csv")[1] == {"u0": "1", "u1": "2"}


def on_moodle(grade, change, term=RULE):
    """Grade Mira and Jonas, who are both two days late, with a changed worksheet."""
    saved("roster.csv", change(rows := worksheet()) or rows)
    files = {f"{name}{FILE}/{NB}": TWO for name in ("Mira Okafor_6101", "Jonas Lind_6102")}
    status, points, said = grade(files, term, "--roster", "roster.csv")
    return status, [points[name] for name in ("Mira Okafor", "Jonas Lind")], said


def with_cell(column, text):
    return lambda rows: rows[1].__setitem__(column, text)


@pytest.mark.parametrize(
    ("column", "text", "cause"),
    [
        (1, "Mira Berg", "fits no row of roster.csv (its number belongs to Mira Berg"),
        (7, "ask Kim", "The time 'ask Kim' in roster.csv cannot be read"),
        (3, "Submitted - Extension granted until: 15/10/26", "may show an extension"),
    ],
)
def test_one_row_of_a_worksheet_concerns_only_its_student(grade, column, text, cause):
    status, points, said = on_moodle(grade, with_cell(column, text))
    assert (status, points, cause in said) == (1, ["", "1"], True)


UNTIL = "Thursday, 15 October 2026, 11:59 PM"


def with_due_dates(rows):
    return with_column(rows, 4, "Due date", UNTIL, *["Monday, 12 October 2026, 11:59 PM"] * 3)


@pytest.mark.parametrize(
    "change", [with_cell(3, f"Submitted - Extension granted until: {UNTIL} - "), with_due_dates]
)
def test_moodles_extension_counts_until_it_is_voided(grade, dsviz, change):
    assert on_moodle(grade, change)[:2] == (0, ["2", "1"])
    assert on_moodle(grade, lambda rows: rows)[:2] == (0, ["2", "1"])  # an older worksheet
    [id] = re.findall(r"Extension (\w+) for", dsviz("decide", "Mira Okafor")[1])
    assert dsviz("decide", "Mira Okafor", "--void", id)[0] == 0
    assert on_moodle(grade, change)[:2] == (0, ["1", "1"])


def test_a_date_in_a_translated_status_is_not_ignored(grade):
    def change(_):
        rows = worksheet(GERMAN, "Teilnehmer/in")
        rows[1][3] += " - Verlängertes Abgabeende bis: Donnerstag, 15. Oktober 2026, 23:59"
        return rows

    assert on_moodle(grade, change)[:2] == (1, ["", "1"])
    extended = RULE + EXTENDED.replace("ada", '"Mira Okafor"')
    assert on_moodle(grade, change, extended)[:2] == (0, ["2", "1"])


def test_last_weeks_notebook_in_moodles_download_stops_nobody(grade):
    saved("roster.csv", worksheet())
    files = {f"{name}{FILE}/a.ipynb": OTHER for name in ("Mira Okafor_6101", "Jonas Lind_6102")}
    files[f"Mira Okafor_6101{FILE}/{NB}"] = TWO
    assert grade(files, RULE, "--roster", "roster.csv")[:2] == (
        0,
        {"Jonas Lind": "", "Mira Okafor": "1"},
    )
    assert [path.name for path in Path("graded").glob("moodle*.csv")] == [
        "moodle-roster-10-cqrs.csv"
    ]


@pytest.mark.parametrize(("day", "outcome"), [(17, "Passed"), (19, "Not passed: the late penalty")])
def test_the_page_says_whether_late_work_has_passed(dsviz, tmp_path, share_trials, day, outcome):
    os.chdir(share_trials(new_course(tmp_path / "fall")))
    term = f'time_zone = "UTC"\nsteps = [{{ lab = "{OWN}", due = 2026-10-12 }}]\n{RULE}'
    files = attempt("ada", f"{day}-10-00-00", with_store(Path(), STORE), "a.ipynb")
    put(Path("in"), files)
    put(Path(), {"course.toml": term})
    assert dsviz("grade", "in")[0] == 0
    [row] = json.loads(Path("graded/marks.json").read_bytes())
    assert row["passed"] == (outcome == "Passed")
    assert f'">{outcome}' in Path("graded", row["feedback"]).read_text("utf-8")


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
