"""Gradebooks and lists of students are written back with the right grade in the right cell."""

import csv

import pytest
from classroom.importing import fill, import_file

from dsviz.classroom.platforms import spreadsheet
from dsviz.classroom.platforms import submitters as platforms
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.errors import DsvizError

LAB = "03-failover"
CANVAS = """\
Student,ID,SIS User ID,SIS Login ID,Section,Quiz (70),Lab 3 (71),Current Score
,,,,,,Manual Posting,
    Points Possible,,,,,5.00,20.00,(read only)
"Byron, Ada",88001,00417,abyron,A,4.50,,90.00
"Li, Wei",88003,88004,wli,A,,,
"Li, Wei",88004,00420,wli2,B,,,
"Núñez, José",88005,00421,jnunez,B,,EX,
"Student, Test",99999,,f00,A,,,
"""
WORKSHEET = """\
Identifier,"Full name","Email address",Status,Grade,"Maximum Grade","Last modified (grade)"
"Participant 5501","Ada Byron",ada@example.edu,Submitted,,100.00,-
"Participant 5502","Ada Byron",ada2@example.edu,"No submission",,100.00,-
"""
MOODLE = """\
"First name",Surname,"ID number","Email address","Assignment: Failover (Real)",\
"Assignment: Failover (Percentage)","Course total (Real)","Last downloaded from this course"
Ada,Byron,00417,ada@example.edu,-,-,-,1791000000
José,Núñez,00421,jose@example.edu,-,-,-,1791000000
"""
BLACKBOARD = """\
"Last Name"\t"First Name"\t"Username"\t"Student ID"\t"Lab 03 [Total Pts: 50 Score] |1281"
"Byron"\t"Ada"\t"abyron"\t"00417"\t"Needs Grading"
"""
BRIGHTSPACE = "OrgDefinedId,Last Name,First Name,End-of-Line Indicator\n#00417,Byron,Ada,#\n"


def folder(name):
    return Submitter(name, (Person(name, (name,)),))


def on(platform, key, name="", *ids):
    return Submitter(f"{name}_{key}", (Person(name, ids),), platform, key)


@pytest.fixture
def filled(tmp_path):
    """Fills in a roster; returns its rows, what was said, and whether every grade found a row."""

    def run(content, points, *columns, **choices):
        path = tmp_path / "roster.csv"
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        grades = {who: got if isinstance(got, dict) else {LAB: got} for who, got in points.items()}
        return fill(Roster(path), grades, tmp_path, columns, **choices)

    return run


def test_canvas_is_matched_by_its_own_id_and_scaled(filled):
    points = {
        on(platforms.CANVAS, "88001", "byronada"): 7,
        on(platforms.CANVAS, "88004", "liwei"): 10,
        on(platforms.CANVAS, "88005", "núñezjosé"): 3,
    }
    rows, said, complete = filled(CANVAS, points)
    expected = list(csv.reader(CANVAS.splitlines(), skipinitialspace=True))
    expected[3][6], expected[5][6] = "14", "20"
    assert (rows, complete) == (expected, True)
    assert "in the column 'Lab 3 (71)', scaled to 20 points" in said
    assert "No matching submission: Li, Wei (88003)." in said
    assert "Left as excused: Núñez, José (88005)." in said


def test_a_namesake_with_another_canvas_id_is_someone_else(filled):
    with pytest.raises(DsvizError, match="byronada_70000: not in the roster"):
        filled(CANVAS, {on(platforms.CANVAS, "70000", "byronada"): 7})


def test_a_platform_gets_a_new_column_only_on_request(filled, tmp_path):
    with pytest.raises(DsvizError, match=r"Choose one with --column.*Lab 3"):
        filled(CANVAS, {folder("abyron"): {"10-cqrs": 9}})
    _, said, _ = filled(CANVAS, {folder("abyron"): {"10-cqrs": 9}}, "10-cqrs")
    lines = (import_file(tmp_path)).read_text("utf-8").splitlines()
    assert [line.rpartition(",")[2] for line in lines] == ["10-cqrs", "10", "9"]
    assert "in the new column '10-cqrs'" in said


def test_grades_in_a_column_that_only_may_be_the_labs_are_not_overwritten(filled):
    used = CANVAS.replace("4.50,,90.00", "4.50,11,90.00")
    with pytest.raises(DsvizError, match=f"--column '{LAB}=Lab 3'"):
        filled(used, {folder("abyron"): 5})
    assert filled(used, {folder("abyron"): 5}, f"{LAB}=Lab 3")[0][3][6] == "11"
    assert filled(used, {folder("abyron"): 5}, "Lab 3", keep_record=True)[0][3][6] == "10"
    assert filled(used, {folder("abyron"): 5}, "quiz", keep_record=True)[0][3][5:7] == ["2.5", "11"]
    with pytest.raises(DsvizError, match="has no column 'Exam'"):
        filled(used, {folder("abyron"): 5}, "Exam")


def test_two_columns_that_fit_are_not_guessed_between(filled):
    with pytest.raises(DsvizError, match="choose one with --column"):
        filled("name,Lab 3,Lab 3 redo\nada,,\n", {folder("ada"): 5})


def test_a_moodle_worksheet_is_matched_by_participant(filled):
    rows, _, _ = filled(WORKSHEET, {on(platforms.MOODLE, "5501", "Ada Byron"): 7})
    assert [row[4:] for row in rows[1:]] == [["70", "100.00", "-"], ["", "100.00", "-"]]


def test_moodles_gradebook_joins_assignments_by_name(filled):
    points = {
        on(platforms.MOODLE, "5501", "Ada Byron"): {LAB: 7},
        on(platforms.MOODLE, "6120", "Ada Byron"): {"10-cqrs": 2},
        on(platforms.MOODLE, "417", "Jose Nunez"): {LAB: None},  # 417 is not Ada's ID number
    }
    rows, said, complete = filled(
        MOODLE, points, "10-cqrs=10-cqrs", maxima=[f"{LAB}=100", "10-cqrs=10"]
    )
    assert [(row[0], row[4], row[-1]) for row in rows[1:]] == [
        ("Ada", "70", "2"),
        ("José", "-", ""),
    ]
    assert complete
    assert f"{LAB}: 1 new grade," in said


def test_blackboards_own_download_is_utf16_with_tabs(filled):
    rows, _, _ = filled(BLACKBOARD.encode("utf-16"), {on(platforms.BLACKBOARD, "ABYRON"): 7})
    assert rows[0][-1] == "Lab 03 [Total Pts: 50 Score] |1281"
    assert rows[1] == ["Byron", "Ada", "abyron", "00417", "35"]


def test_brightspaces_last_column_stays_last(filled):
    rows, _, _ = filled(
        BRIGHTSPACE, {on(platforms.BRIGHTSPACE, "51001", "Ada Byron"): 7}, LAB, maxima=["10"]
    )
    assert [row[-2:] for row in rows] == [
        [f"{LAB} Points Grade", "End-of-Line Indicator"],
        ["7", "#"],
    ]


PLAIN = "Name,Student ID,Email\nJosé Núñez,00421,JN@example.edu\nBen Ito,00418,ben@example.edu\n"
LISTS = {
    "as it is": PLAIN.encode(),
    "semicolons": PLAIN.replace(",", ";").replace("José Núñez", "Núñez, José").encode(),
    "Excel's hint": ("sep=;\n" + PLAIN.replace(",", ";")).encode(),
    "Unicode text": PLAIN.replace(",", "\t").replace("\n", "\r\n").encode("utf-16"),
    "Windows": PLAIN.replace("\n", "\r\n").encode("cp1252"),
    "line ends of old Macs": PLAIN.replace("\n", "\r").encode(),
    "upper case": PLAIN.upper().encode("utf-8-sig"),
    "a title and blank rows": ("Fall 2026,,\n,,\n" + PLAIN.replace("\n", "\n\n") + ",,\n").encode(),
    "zeros dropped": PLAIN.replace("004", "4").encode(),
    "zeros as a formula": PLAIN.replace("00421", '="00421"').encode(),
    "no headings": PLAIN.partition("\n")[2].encode(),
}


@pytest.mark.parametrize("known_as", ["0421", "jn@EXAMPLE.edu", "jn", "nunez_jose", "José Núñez"])
@pytest.mark.parametrize("saved", LISTS)
def test_a_list_is_read_however_it_was_saved(saved, known_as, filled):
    rows, said, complete = filled(LISTS[saved], {folder(known_as): 8})
    assert ([row[-1] for row in rows], complete) == ([LAB, "8", ""], True)
    assert "josé" in rows[1][0].lower()
    assert "ben ito" in said.lower()


def test_a_list_in_another_code_page_is_matched_by_id_with_a_warning(filled):
    rows, said, complete = filled(PLAIN.encode("mac_roman"), {folder("0421"): 8})
    assert ([row[-1] for row in rows], complete) == ([LAB, "8", ""], True)
    assert "If names look wrong, save it as CSV UTF-8" in said


def test_one_name_per_line(filled):
    rows, _, _ = filled("abyron\nbito\n", {folder("bito"): 8})
    assert rows == [["student", LAB], ["abyron", ""], ["bito", "8"]]


def test_namesakes_get_no_grade_on_a_guess(filled):
    rows, said, complete = filled(CANVAS, {folder("Wei Li"): 8, folder("abyron"): 1})
    assert ([row[6] for row in rows[3:6]], complete) == (["2", "", ""], False)
    assert "Wei Li: could be Li, Wei (88003) or Li, Wei (88004)" in said


def test_two_submitters_for_one_row_get_no_grade_on_a_guess(filled):
    rows, said, complete = filled(CANVAS, {folder("wli"): 8, folder("88003"): 3})
    assert (rows[4][6], complete) == ("", False)
    assert "88003 and wli are each taken for Li, Wei" in said


def test_a_namesake_with_another_email_address_is_someone_else(filled):
    other = on(platforms.GRADESCOPE, "s1", "Ben Ito", "ito@example.edu")
    assert not filled(PLAIN, {other: 8, folder("jn"): 1})[2]


def test_a_name_never_becomes_a_formula(filled, tmp_path):
    filled("name,id\n=cmd|'/c calc'!A1,7\n", {folder("7"): 8})
    assert (import_file(tmp_path)).read_text("utf-8").splitlines()[1] == "'=cmd|'/c calc'!A1,7,8"


REFUSED = {
    b"PK\x03\x04xl/workbook.xml": "is a workbook",
    b"\x89PNG\r\n\x1a\n\0\0": "not a text file",
    b"": "lists no students",
    b"name,id\n": "lists no students",
    b'name,id\n"Ada,1\nBen,2\n': "row 2 has a quotation mark that is never closed",
    b"x" * 3001: "larger than 3,000 bytes",
}


@pytest.mark.parametrize("content", REFUSED, ids=REFUSED.values())
def test_a_file_that_is_no_roster_is_told_why(content, filled, monkeypatch):
    monkeypatch.setattr(spreadsheet, "MAX_BYTES", 3000)
    with pytest.raises(DsvizError, match=REFUSED[content]):
        filled(content, {})


def test_a_list_that_was_pasted_with_its_markdown_fence(tmp_path):
    (tmp_path / "list.csv").write_text("```csv\nName,ID\nAda,1\n```\n")
    assert spreadsheet.read_sheet(tmp_path / "list.csv", bool).rows == [
        ["Name", "ID"],
        ["Ada", "1"],
    ]
