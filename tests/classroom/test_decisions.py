"""``dsviz decide``, TAs' copies of the record, and who is the same student."""

import gzip
import os
import re
import shutil
from itertools import count
from pathlib import Path

import pytest
from classroom.terms import Remembering, grades, worth
from classroom.test_gradebooks import FILE, saved, worksheet
from classroom.test_late_work import RULE, TERM, attempt
from classroom.test_platforms import NB, OTHER, SLUG, table
from classroom.test_students import put, zipped

pytestmark = pytest.mark.guard


CANVAS = f"Student,ID,SIS Login ID,Section,{SLUG}\nPoints Possible,,,,10\n"


def into(folder, files):
    return {f"{folder}/{name}": content for name, content in files.items()}


@pytest.fixture
def under_review(dsviz):
    """Ada has 1 point in time, and 2 late without a rule."""
    files = attempt("ada", "12-10-00-00", worth(1)) | attempt("ada", "14-10-00-00", worth(2))
    status, said = dsviz("grade", "in", files=into("in", files) | {"course.toml": TERM})
    assert (status, grades()) == (1, {"ada": "1"})
    assert said.endswith(f"decide ada {SLUG} with --accept, --keep or --points N\n")


@pytest.mark.usefixtures("under_review")
@pytest.mark.parametrize(
    ("words", "points"), [("--accept", "2"), ("--keep", "1"), ("--points 1.5", "1.5")]
)
def test_a_decision_closes_a_review_until_it_is_withdrawn(dsviz, words, points):
    assert dsviz("decide", "ada", SLUG, *words.split(), "--note", "was ill")[0] == 0
    assert (grades(), dsviz("grade", "in")[0]) == ({"ada": points}, 0)
    assert "with decide (was ill)" in dsviz("decide", "ada")[1]
    assert dsviz("decide", "ada", SLUG, "--withdraw")[0] == 0
    assert (grades(), dsviz("grade")[0]) == ({"ada": "1"}, 1)


@pytest.mark.usefixtures("under_review")
def test_points_beat_every_attempt_and_keeping_a_grade_does_not(dsviz):
    dsviz("decide", "ada", SLUG, "--keep")
    dsviz("grade", "new", files=into("new", attempt("ada", "12-11-00-00", worth(2, "new"))))
    assert grades() == {"ada": "2"}
    dsviz("decide", "ada", SLUG, "--points", "0")
    dsviz("grade", "new", files=into("new", attempt("ada", "12-12-00-00", worth(2, "newer"))))
    assert grades() == {"ada": "0"}


@pytest.mark.usefixtures("under_review")
def test_an_attempt_can_be_voided(dsviz):
    [id] = re.findall(r"Attempt (\w+):.*the best attempt", dsviz("decide", "ada", SLUG)[1])
    assert dsviz("decide", "ada", "--void", id)[0] == 0
    assert grades() == {"ada": ""}


@pytest.mark.usefixtures("under_review")
@pytest.mark.parametrize(
    ("words", "said"),
    [
        (f"nobody {SLUG} --keep", "there is no student 'nobody'"),
        ("ada --keep", "name the lab"),
        ("ada no-lab --points 1", "does not exist"),
        (f"ada {SLUG} --points 11", "from 0 to 10"),
        (f"ada {SLUG} --points nan", "from 0 to 10"),
        (f"ada {SLUG} --void 123", "nothing with the id 123"),
        (f"ada {SLUG} --withdraw", "has no decision"),
        ("ada 10-cqrs --accept", "is under review"),
        ("ada --not-same-as ada", "one of several things"),
        (f"ada {SLUG} --erase", "leave out LAB"),
    ],
)
def test_a_mistake_gets_one_message_and_records_nothing(dsviz, words, said):
    status, printed = dsviz("decide", *words.split())
    assert (status, printed.count("\n"), said in printed) == (2, 1, True)
    assert not Path("graded/facts/decisions").exists()


# Who is who -------------------------------------------------------------------------------------


def test_a_student_who_changes_name_and_section_has_one_row(dsviz):
    weeks = [("lundpia", 0, '"Lund, Pia",4102,pl,A'), ("bergpia", 2, '"Berg, Pia",4102,pb,B')]
    for name, points, row in weeks:
        files = {f"{name}/{name}_4102_900{points}_{NB}": worth(points), "r.csv": f"{CANVAS}{row},"}
        assert dsviz("grade", name, "--roster", "r.csv", files=files)[0] == 0
    assert dsviz("grade", "lundpia", "--roster", "r.csv")[0] == 0
    assert table("graded/grades.csv") == [
        ["student", "name", "id", "section", SLUG, "total", "open"],
        ["Points possible", "", "", "", "10", "10", ""],
        ["bergpia_4102", "Berg, Pia", "4102", "B", "2", "2", ""],
    ]


def test_an_address_links_two_platforms(dsviz):
    saved("sheet.csv", worksheet()[:2])
    dsviz("grade", "m", "--roster", "sheet.csv", files={f"m/Mira Okafor_6101{FILE}/{NB}": worth(2)})
    files = {f"c/okam_7_1_{NB}": worth(1), "r.csv": f'{CANVAS}"Oka, M",7,6101@example.edu,A,'}
    status, said = dsviz("grade", "c", "--roster", "r.csv", files=files)
    assert (status, list(grades().values()), "No matching" in said) == (0, ["2"], False)
    assert table(f"graded/canvas-A-{SLUG}.csv")[2][-1] == "2"


@pytest.mark.parametrize(
    ("first", "second", "rows"),
    [
        ("Ada Byron,1", "Ben Byron,1", 2),
        ("Ada Byron,417", "Ben Ito,417", 2),
        ("Li Wei,417", "Li Wei,418", 2),
        ("Pia Lund,00417", "Pia Berg,417", 1),
        ("Pia Lund,2027417", "Kim Berg,2027417", 1),
    ],
)
def test_a_number_in_two_lists_is_one_student_only_if_more_agrees(dsviz, first, second, rows):
    for name, row, points in (("a", first, 1), ("b", second, 2)):
        files = {f"{name}/{row.split(',')[1]}/{NB}": worth(points), "r.csv": f"Name,ID\n{row}"}
        assert dsviz("grade", name, "--roster", "r.csv", files=files)[0] == 0
    assert len(grades()) == rows


@pytest.mark.parametrize("id", ["N/A", "jsmith", "123456"])
@pytest.mark.parametrize(("name", "rows"), [("Jane Smith", 2), ("John Smith", 1)])
def test_an_id_does_not_join_another_name_with_another_address(dsviz, id, name, rows):
    for folder, row, points in (("a", "John Smith,a@x.edu", 2), ("b", f"{name},b@x.edu", 1)):
        files = {f"{folder}/{folder}@x.edu/{NB}": worth(points)}
        files["r.csv"] = f"Username,Name,Email\n{id},{row}"
        assert dsviz("grade", folder, "--roster", "r.csv", files=files)[0] == 0
    assert len(grades()) == rows


@pytest.mark.parametrize(("section", "expected"), [("B", ["1", "2"]), ("A", ["2"]), ("", ["2"])])
def test_two_sections_may_use_one_folder_name(dsviz, section, expected):
    dsviz("grade", "dl", "--section", "A", files={f"dl/liwei/{NB}": worth(2)})
    dsviz("grade", "dl", f"--section={section}", files={f"dl/liwei/{NB}": worth(1)})
    assert sorted(grades().values()) == expected


def test_a_files_name_in_nbgraders_folder_says_neither_who_nor_when(dsviz):
    files = attempt("ben", "12-10-00-00", worth(2)) | {"timestamp.txt": "2026-10-14 10:00:00 UTC"}
    files = into(f"submitted/ada/{SLUG}", files) | {"course.toml": TERM + RULE}
    assert (dsviz("grade", "submitted", files=files)[0], grades()) == (0, {"ada": "1"})


def test_a_student_in_the_wrong_group_needs_a_review_that_concerns_only_them(dsviz):
    files = {f"d/red/{NB}": worth(2), f"d/blue/{NB}": worth(1)}
    files["r.csv"] = "Email\nada@x.edu\nben@x.edu\ncy@x.edu\n"
    for group, status in (("red", 0), ("blue", 1)):
        files["g.csv"] = f"Email,Group\nada@x.edu,red\nben@x.edu,{group}\ncy@x.edu,blue\n"
        got, said = dsviz("grade", "d", "--roster", "r.csv", "--groups", "g.csv", files=files)
        assert (got, "into both blue and red" in said) == (status, bool(status))
    [id] = re.findall(r"Attempt (\w+): d/red", dsviz("decide", "ben@x.edu", SLUG)[1])
    dsviz("decide", "ben@x.edu", SLUG, "--void", id)
    assert grades() == {"ada@x.edu": "2", "ben@x.edu": "1", "cy@x.edu": "1"}


def test_a_student_who_has_moved_is_in_no_file_for_the_old_section(dsviz):
    files = {"r.csv": f'{CANVAS}"Okafor, Mira",7,6101@example.edu,A,'}
    dsviz("grade", "c", "--roster", "r.csv", files=files | {f"c/okaformira_7_1_{NB}": worth(1)})
    saved("sheet.csv", worksheet()[:2])
    files = {f"m/Mira Okafor_6101{FILE}/{NB}": worth(2)}
    said = dsviz("grade", "m", "--roster", "sheet.csv", "--section", "B", files=files)[1]
    assert re.findall(r"Gradebook to import: graded/(\w+-\w)", said) == ["moodle-B"]


@pytest.mark.parametrize("words", ["a/liwei", f"Participant_11{FILE}"])
def test_erasing_a_student_leaves_their_namesakes(dsviz, words):
    files = {f"{section}/liwei/{NB}": worth(1, section) for section in "ab"}
    files |= {f"m/Participant_{n}{FILE}/{NB}": worth(1, n) for n in ("11", "12")}
    dsviz("grade", "a", "b", "m", files=files)
    assert dsviz("decide", words, "--erase")[0] == 0
    dsviz("grade", "a", "b", "m")
    assert list(grades().values()) == ["1"] * 3


def test_the_wrong_labs_notebook_is_pointed_out(dsviz):
    files = attempt("ada", "12-10-00-00") | attempt("ben", "12-10-00-00")
    files |= attempt("cy", "12-10-00-00", OTHER, "10-cqrs.ipynb")
    said = dsviz("grade", "in", files=into("in", files))[1]
    assert re.findall(r"(\w+) has handed in 10-cqrs for", said) == ["cy"]


def test_a_shared_placeholder_for_an_address_joins_nobody(dsviz):
    roster = "Username,Email\nada,none@example.edu\nben,none@example.edu\n"
    files = {f"in/ada/{NB}": worth(2), f"in/ben/{NB}": worth(1), "r.csv": roster}
    dsviz("grade", "in", "--roster", "r.csv", files=files)
    assert grades() == {"ada": "2", "ben": "1"}


def test_namesakes_stay_with_their_sections_from_week_to_week(dsviz):
    for section, points in (("a", 2), ("b", 1)):
        dsviz("grade", f"w1/{section}", files={f"w1/{section}/li/{NB}": worth(points)})
    dsviz("grade", "w2/b", files={"w2/b/li/lab.ipynb": worth(0, slug="10-cqrs")})
    assert (grades(), grades("10-cqrs")) == ({"a/li": "2", "b/li": "1"}, {"a/li": "", "b/li": "0"})


def test_another_sections_namesake_does_not_get_this_rosters_row(dsviz):
    files = {f"a/li/{NB}": worth(1), "r.csv": "Username,ID\nli,417\n"}
    files |= {f"b/{name}/{NB}": worth(2) for name in ("li", "cy", "di")}
    assert dsviz("grade", "a", "b", "--roster", "r.csv", files=files)[0] == 1
    assert table(f"graded/gradebook-r-{SLUG}.csv")[1:] == [["li", "417", "1"]]


def test_two_rows_can_be_joined_and_separated_again(dsviz):
    dsviz("grade", "a", "late", files={f"a/li/{NB}": worth(1), f"late/li/{NB}": worth(2)})
    assert dsviz("decide", "a/li", "--same-as", "late/li")[0] == 0
    assert grades() == {"li": "2"}
    assert dsviz("decide", "li", "--withdraw")[0] == 0
    assert grades() == {"a/li": "1", "late/li": "2"}


def test_two_accounts_with_one_row_need_a_review_and_can_be_separated(dsviz):
    for key, points in ((1, 1), (2, 2)):
        files = {f"in{key}/liwei_{key}00_9_{NB}": worth(points), "r.csv": "Name,ID\nLi Wei,417\n"}
        status, said = dsviz("grade", f"in{key}", "--roster", "r.csv", files=files)
    assert (status, "liwei_100 and liwei_200 are each taken for Li Wei" in said) == (1, True)
    assert dsviz("decide", "417", "--not-same-as", "liwei_200")[0] == 0
    assert grades() == {"liwei_100": "1", "liwei_200": "2"}
    [file] = Path("graded").glob("gradebook-*.csv")
    assert table(file)[1:] == [["Li Wei", "417", "1"]]


# Grades that are set on the platform -------------------------------------------------------------


@pytest.fixture
def with_cell(dsviz):
    """Grade Pia's 1 point with a fresh roster that has this cell."""

    others = count()  # so that no roster repeats an earlier one

    def run(cell):
        files = {
            f"d/lundpia_4102_1_{NB}": worth(1),
            "r.csv": f'{CANVAS}"Lund, Pia",4102,pl,A,{cell}\nZoe,7,zoe,A,{next(others)}',
        }
        status, said = dsviz("grade", "d", "--roster", "r.csv", files=files)
        return status, grades()["lundpia_4102"], said

    run("")
    return run


@pytest.mark.parametrize("cell", ["1e308", "9" * 400])
def test_a_huge_number_is_no_grade(with_cell, cell):
    assert with_cell(cell)[:2] == (0, "1")


def test_an_excused_lab_is_not_in_the_total(with_cell):
    with_cell("EX")
    assert table("graded/grades.csv")[3][-3:] == ["EX", "0", ""]
    assert with_cell("")[:2] == (0, "1")


def test_a_voided_grade_that_the_platform_still_has_is_named(dsviz, with_cell):
    with_cell("1")
    dsviz("decide", "4102", "--void", re.findall(r"Attempt (\w+)", dsviz("decide", "4102")[1])[0])
    status, _, said = with_cell("1")
    assert (status, "may still have 1 in the column" in said, with_cell("")[0]) == (1, True, 0)


# Several copies ---------------------------------------------------------------------------------


@pytest.fixture
def laptop(dsviz, tmp_path):
    """The instructor has graded Ada. Returns what runs a command in a TA's copy."""
    os.chdir(put(tmp_path / "fall", {"course.toml": TERM + RULE}))
    dsviz("grade", "in", files=into("in", attempt("ada", "12-10-00-00", worth(1))))
    shutil.copytree(".", tmp_path / "ta")

    def run(*words, files=None):
        os.chdir(tmp_path / "ta")
        try:
            return dsviz(*words, files=files)
        finally:
            os.chdir(tmp_path / "fall")

    return run


def test_a_merge_grades_nothing_again_and_leaves_the_copy_alone(dsviz, laptop):
    laptop("grade", "b", files=into("b", attempt("ben", "13-10-00-00", worth(2))))
    before = {path: path.read_bytes() for path in Path("../ta").rglob("*") if path.is_file()}
    graded = Remembering.count
    status, said = dsviz("grade", "../ta/graded")
    assert (status, "with 1 new attempt." in said, Remembering.count) == (0, True, graded)
    assert grades() == {"ada": "1", "ben": "1.5"}
    assert "costs 0.5" in next(Path("graded/feedback").glob("ben*")).read_text("utf-8")
    assert before == {path: path.read_bytes() for path in before}


def test_a_result_with_another_secret_does_not_count(dsviz, laptop):
    files = into("b", attempt("ben", "12-10-00-00", worth(2))) | {"course.secret": "other" * 4}
    laptop("grade", "b", files=files)
    graded = Remembering.count
    assert "another secret" in dsviz("grade", "../ta/graded")[1]
    assert (grades()["ben"], Remembering.count) == ("2", graded + 1)


@pytest.mark.parametrize(("theirs", "status", "points"), [(7, 0, "7"), (8, 1, "")])
def test_decisions_that_conflict_need_a_review(dsviz, laptop, theirs, status, points):
    laptop("decide", "ada", SLUG, "--points", theirs)
    dsviz("decide", "ada", SLUG, "--points", 7)
    got, said = dsviz("grade", "../ta/graded")
    assert (got, "Decisions conflict" in said, grades()) == (status, bool(status), {"ada": points})
    dsviz("decide", "ada", SLUG, "--points", 9)
    assert (dsviz("grade", "../ta/graded")[0], grades()) == (0, {"ada": "9"})


def test_after_a_conflict_a_roster_shows_whose_import_came_last(dsviz, laptop):
    roster = {"roster.csv": f"{CANVAS}Ada,1,ada,A,"}
    for run, points in ((laptop, 8), (dsviz, 7)):
        run("grade", "in", "--roster", "roster.csv", files=roster)
        assert f"1 -> {points} (overwritten)" in run("decide", "ada", SLUG, "--points", points)[1]
    dsviz("grade", "../ta/graded")
    assert "No roster has shown" in dsviz("decide", "ada", SLUG, "--points", 7)[1]
    status, said = dsviz(
        "grade", "--roster", "new.csv", files={"new.csv": f"{CANVAS}Ada,1,ada,A,8"}
    )
    assert (status, "That equals an earlier export" in said) == (1, True)
    assert "8 -> 7 (overwritten)" in dsviz("decide", "ada", SLUG, "--keep-record")[1]


def test_a_merge_does_not_count_work_that_was_only_downloaded_again(dsviz, laptop):
    laptop("grade", "again", files=into("again", attempt("ada", "12-11-00-00", worth(1))))
    assert "with 0 new attempts." in dsviz("grade", "../ta/graded")[1]


def test_a_second_line_for_a_student_is_explained(dsviz):
    twice = '[submitted]\n"ada" = {}\n"ada" = {}\n'
    status, said = dsviz(
        "grade", "in", files={f"in/ada/{NB}": worth(1), "course.toml": TERM + twice}
    )
    assert (status, "all of a student's labs into one line" in said) == (2, True)


def test_the_advice_for_a_file_that_is_no_notebook_gives_a_grade(dsviz):
    status, said = dsviz("grade", "in", files={f"in/adakim_101_1_{SLUG}.pdf": "%PDF"})
    [command] = re.findall(r"or give 0: python -m dsviz (.*)", said)
    assert (status, dsviz(*command.split())[0], [*grades().values()]) == (1, 0, ["0"])


def test_the_other_attempt_stands_while_one_is_both_accepted_and_voided(dsviz, laptop):
    files = into("in", attempt("ada", "14-10-00-00", worth(2))) | {"course.toml": TERM}
    for run, option in ((laptop, "--accept"), (dsviz, "--keep")):
        run("grade", "in", files=files)
        run("decide", "ada", SLUG, option)
    status, said = dsviz("grade", "../ta/graded")
    assert (status, "Decisions conflict" in said, grades()) == (1, True, {"ada": "1"})
    dsviz("decide", "ada", SLUG, "--accept")
    assert (dsviz("grade", "../ta/graded")[0], grades()) == (0, {"ada": "2"})


def test_a_record_beside_the_submissions_is_not_read(dsviz, laptop):
    laptop("decide", "ada", SLUG, "--points", 10)
    shutil.copytree("../ta/graded/facts", "next/mal/facts")
    status, said = dsviz("grade", "next/mal", "next/ben", files={f"next/ben/{NB}": worth(0)})
    assert (status, "a student could have made it" in said, grades()) == (2, True, {"ada": "1"})


def test_a_grade_that_a_ta_has_imported_is_not_taken_for_one_by_hand(dsviz, laptop):
    roster = f"Username,{SLUG}\nada,\nben,"
    files = into("b", attempt("ben", "12-10-00-00", worth(1))) | {"r.csv": roster}
    laptop("grade", "b", "--roster", "r.csv", files=files)
    files = into("c", attempt("ben", "12-11-00-00", worth(2))) | {"r.csv": roster + "1"}
    assert "Review ben" in dsviz("grade", "c", "--roster", "r.csv", files=files)[1]
    assert "1 -> 2 (overwritten): ben" in dsviz("grade", "../ta/graded")[1]


def test_a_record_inside_a_submission_is_never_read(dsviz, laptop):
    laptop("decide", "ada", SLUG, "--points", 10)
    shutil.copytree("../ta/graded", f"submitted/ada/{SLUG}/graded")
    dsviz("grade", "submitted", files={f"submitted/ada/{SLUG}/{NB}": worth(0)})
    status, said = dsviz("grade", f"submitted/ada/{SLUG}/graded")
    assert (status, "a student could have made it" in said, grades()) == (2, True, {"ada": "1"})


@pytest.mark.usefixtures("laptop")
def test_a_zipped_record_is_not_taken_for_a_class(dsviz):
    files = {str(path): path.read_bytes() for path in Path("graded").rglob("*.json")}
    status, said = dsviz("grade", "ta.zip", files={"ta.zip": zipped(files)})
    assert (status, "unpack it first" in said) == (2, True)


def everything_in(folder):
    files = [path for path in Path(folder).rglob("*") if path.is_file()]
    texts = (
        gzip.decompress(p.read_bytes()) if p.suffix == ".gz" else p.read_bytes() for p in files
    )
    return b"\n".join([*texts, *(bytes(path) for path in files)]).lower()


def test_an_erased_student_does_not_come_back(dsviz, laptop):
    files = into("b", attempt("zebulon", "12-10-00-00", worth(2, "a private remark")))
    files["r.csv"] = "Name,Username\nZebulon Quaye,zebulon\nAda Byron,ada\n"
    laptop("grade", "b", "--roster", "r.csv", files=files)
    dsviz("grade", "../ta/graded")
    dsviz("decide", "zebulon", SLUG, "--points", 3, "--note", "quaye was ill")
    assert b"a private remark" in everything_in("graded")
    [id] = re.findall(r"decide (\w+) --withdraw", dsviz("decide", "Zebulon Quaye", "--erase")[1])
    for words in ((), ("../ta/graded",), ("../ta/b", "--roster", "../ta/r.csv")):
        assert (dsviz("grade", *words)[0], grades()) == (0, {"ada": "1"})
        assert not re.search(rb"zebulon|quaye|private remark", everything_in("graded"))
    dsviz("decide", id, "--withdraw")
    assert (dsviz("grade", "../ta/b")[0], grades()["zebulon"]) == (0, "2")
