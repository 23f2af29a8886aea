"""``dsviz decide``, TAs' copies of the record, and who is the same student."""

import gzip
import os
import re
import shutil
from pathlib import Path

import pytest
from classroom.terms import Remembering, grades, worth
from classroom.test_gradebooks import FILE, saved, worksheet
from classroom.test_late_work import RULE, TERM, attempt
from classroom.test_platforms import NB, SLUG, table
from classroom.test_students import put, zipped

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
    assert table(f"graded/gradebook-r-{SLUG}.csv")[1:] == [["Li Wei", "417", "1"]]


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
    count = Remembering.count
    status, said = dsviz("grade", "../ta/graded")
    assert (status, "with 1 new attempt." in said, Remembering.count) == (0, True, count)
    assert grades() == {"ada": "1", "ben": "1.5"}
    assert "costs 0.5" in next(Path("graded/feedback").glob("ben*")).read_text("utf-8")
    assert before == {path: path.read_bytes() for path in before}


def test_a_result_with_another_secret_does_not_count(dsviz, laptop):
    files = into("b", attempt("ben", "12-10-00-00", worth(2))) | {"course.secret": "other" * 4}
    laptop("grade", "b", files=files)
    count = Remembering.count
    assert "another secret" in dsviz("grade", "../ta/graded")[1]
    assert (grades()["ben"], Remembering.count) == ("2", count + 1)


@pytest.mark.parametrize(("theirs", "status", "points"), [(7, 0, "7"), (8, 1, "")])
def test_decisions_that_conflict_need_a_review(dsviz, laptop, theirs, status, points):
    laptop("decide", "ada", SLUG, "--points", theirs)
    dsviz("decide", "ada", SLUG, "--points", 7)
    got, said = dsviz("grade", "../ta/graded")
    assert (got, "Decisions conflict" in said, grades()) == (status, bool(status), {"ada": points})
    dsviz("decide", "ada", SLUG, "--points", 9)
    assert (dsviz("grade", "../ta/graded")[0], grades()) == (0, {"ada": "9"})


def test_a_grade_that_a_ta_has_imported_is_not_taken_for_one_by_hand(dsviz, laptop):
    roster = f"Username,{SLUG}\nada,\nben,"
    files = into("b", attempt("ben", "12-10-00-00", worth(1))) | {"r.csv": roster}
    laptop("grade", "b", "--roster", "r.csv", files=files)
    files = into("c", attempt("ben", "12-11-00-00", worth(2))) | {"r.csv": roster + "1"}
    assert "ben keeps 1" in dsviz("grade", "c", "--roster", "r.csv", files=files)[1]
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
