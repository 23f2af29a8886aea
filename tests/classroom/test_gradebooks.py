"""No grade is overwritten, and no student is chosen, on a guess."""

import csv
import re
import shlex

import pytest
from classroom.importing import fill, import_file
from classroom.test_platforms import OTHER, table
from classroom.test_students import put

from dsviz.classroom.platforms.columns import _fit
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.submitters import owners
from dsviz.commands.cli import main
from dsviz.errors import DsvizError

LAB = "10-cqrs"
NAMES = ["Mira Okafor", "Jonas Lind", "Emi Sato", "Tomas Vega"]
CANVAS = {"okaformira_4101_90011_a": 2, "lindjonas_LATE_4102_90012_a": 1, "satoemi_4103_90013_a": 0}
FILE = "_assignsubmission_file"
MOODLE = {f"{NAMES[i]}_{6101 + i}{FILE}": 2 - i for i in range(3)}
TEAMS = {f"Team Red_31{FILE}": 2, f"Team Blue_32{FILE}": 1}
BLACKBOARD = {f"Lab 10_u{i}_attempt_2026-10-14-12-00-00_a": 2 - i for i in range(3)}
BRIGHTSPACE = {f"710{i}-880 - {NAMES[i]} - Oct 14, 2026 1200 PM": 2 - i for i in range(3)}
ENGLISH = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed"
GERMAN = "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Änderbar"
ITALIAN = "Identificativo,Nome,Indirizzo email,Stato,Valutazione,Valutazione massima,Modificabile"
JAPANESE = "識別子,フルネーム,メールアドレス,ステータス,評点,最大評点,評定は変更可能です"
RED_AND_BLUE = ["Team Red", "Team Red", "Team Blue", "Team Blue"]


def canvas(*columns):
    """Each column is its heading, its maximum, and the grade that everyone has."""
    heads, maxima, grades = map(list, zip(*columns, strict=True))
    people = [", ".join(reversed(name.split())) for name in NAMES]
    return [
        ["Student", "ID", "SIS Login ID", "Section", *heads],
        ["Points Possible", "", "", "", *maxima],
        *([name, str(4101 + i), f"u{i}", "A", *grades] for i, name in enumerate(people)),
    ]


def worksheet(head=ENGLISH, word="Participant ", maximum="10.00", grade="", ids=range(6101, 6105)):
    rest = ["Submitted", grade, maximum, "Yes", "14 October 2026, 12:00", "-"]
    rows = [
        [f"{word}{n}", name, f"{n}@example.edu", *rest] for n, name in zip(ids, NAMES, strict=True)
    ]
    return [[*head.split(","), "Submitted at", "Graded at"], *rows]


def with_column(rows, position, *cells):
    return [[*row[:position], c, *row[position:]] for row, c in zip(rows, cells, strict=True)]


def blackboard(heading, head="Last Name,First Name,Username,Student ID"):
    rows = [[*reversed(name.split()), f"u{i}", f"001200{i}", ""] for i, name in enumerate(NAMES)]
    return [[*head.split(","), heading], *rows]


def brightspace(*headings):
    rows = [[f"#00{i}", *name.split(), *[""] * len(headings), "#"] for i, name in enumerate(NAMES)]
    return [["OrgDefinedId", "First Name", "Last Name", *headings, "End-of-Line Indicator"], *rows]


def group_set(*groups):
    rows = [[NAMES[i], str(4101 + i), f"u{i}", "A", group] for i, group in enumerate(groups)]
    return [["name", "canvas_user_id", "login_id", "sections", "group_name"], *rows]


def saved(path, rows):
    with open(path, "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(rows)
    return path


def grades_of(export, folder):
    """Read the submitters from the names in an export, which maps each name to its points."""
    found = owners(folder, [folder / name for name in export])
    points = {submitter: export[path.name] for submitter, path in found}
    return {who: got if isinstance(got, dict) else {LAB: got} for who, got in points.items()}


def column(rows, heading):
    return [row[rows[0].index(heading)] for row in rows[-4:]]


@pytest.fixture
def filled(tmp_path):
    """Fills in a roster; returns its rows, what was said, and whether every grade found a row."""

    def run(rows, export, *columns, groups=None, **choices):
        roster = Roster(saved(tmp_path / "roster.csv", rows))
        members = groups and Roster(saved(tmp_path / "groups.csv", groups))
        grades = grades_of(export, tmp_path)
        return fill(roster, grades, tmp_path, columns, groups=members, **choices)

    return run


# The column -------------------------------------------------------------------------------------

QUIZ = ("Reading quiz: 10 CQRS (701)", "5.00", "4.00")


def test_a_quiz_that_mentions_the_lab_keeps_its_grades(filled):
    roster = canvas(QUIZ, ("Lab 10 (702)", "10.00", ""))
    with pytest.raises(DsvizError, match="choose one with --column"):
        filled(roster, CANVAS)
    rows, _, _ = filled(roster, CANVAS, "Lab 10")
    assert column(rows, QUIZ[0]) == ["4.00"] * 4
    assert column(rows, "Lab 10 (702)") == ["2", "1", "0", ""]


@pytest.mark.parametrize(
    "title",
    [LAB, "Lab 10: CQRS", "CQRS", "Lab 10 - A read model that survives crashes and rebuilds"],
)
def test_the_labs_own_column_is_used(title, filled):
    others = [] if title == "CQRS" else [QUIZ]
    rows, _, _ = filled(canvas(*others, (f"{title} (7)", "20.00", "")), CANVAS)
    assert column(rows, f"{title} (7)") == ["4", "2", "0", ""]


DOUBTFUL = {
    "a graded quiz": canvas(QUIZ),
    "an empty quiz": canvas(("Mira's 10-cqrs quiz (7)", "5.00", "")),
    "the title": canvas(("Essay: A read model that survives crashes and rebuilds", "5", "3")),
    "letters under a likely title": canvas(("Lab 10 (7)", "10.00", "B+")),
    "letters under the exact title": canvas((f"{LAB} (7)", "10.00", "B+")),
    "no points": canvas((f"{LAB} (7)", "0.00", "")),
}


@pytest.mark.parametrize("case", DOUBTFUL)
def test_a_doubtful_column_stops_the_run_and_the_advice_works(case, filled):
    with pytest.raises(DsvizError) as error:
        filled(DOUBTFUL[case], CANVAS)
    option = shlex.split(re.search(r"add --column (.*)\. Otherwise", str(error.value))[1])
    choices = {"keep_record": True, "maxima": ["10"] * (case == "no points")}
    assert filled(DOUBTFUL[case], CANVAS, *option, **choices)[0][4][4] == "0"


def test_a_new_column_can_be_asked_for(filled):
    rows, _, _ = filled(canvas(QUIZ), CANVAS, f"{LAB}={LAB}")
    assert (column(rows, QUIZ[0]), column(rows, LAB)) == (["4.00"] * 4, ["2", "1", "0", ""])


def test_ids_are_never_overwritten(filled):
    with pytest.raises(DsvizError, match="has no column 'ID' for grades"):
        filled(canvas(QUIZ), CANVAS, "ID")


def test_the_wrong_labs_notebook_does_not_replace_an_earlier_grade(filled):
    roster = canvas(("04-quorum (6)", "10.00", "9.00"), (f"{LAB} (7)", "10.00", ""))
    rows, said, _ = filled(roster, CANVAS | {"vegatomas_4104_90014_a": {"04-quorum": 0}})
    assert column(rows, "04-quorum (6)") == ["9.00"] * 4
    assert column(rows, f"{LAB} (7)") == ["2", "1", "0", ""]
    assert "Review vegatomas_4104 (04-quorum): The platform has 9" in said


def test_a_doubt_about_a_stray_labs_column_stops_nobody_else(filled):
    roster = canvas(("Quiz on 04-quorum (6)", "10.00", ""), (f"{LAB} (7)", "10.00", ""))
    rows, said, complete = filled(roster, CANVAS | {"vegatomas_4104_90014_a": {"04-quorum": 9}})
    assert (column(rows, f"{LAB} (7)"), complete) == (["2", "1", "0", ""], False)
    assert "04-quorum is in no file to import: the column 'Quiz on 04-quorum' mentions" in said


SCALE = ENGLISH.replace("Maximum grade", "Scale")
NO_POINTS = {
    "complete": (canvas((f"{LAB} (7)", "10.00", "complete")), CANVAS, "Complete or Incomplete"),
    "incomplete": (canvas(("Lab 10 (7)", "10.00", "Incomplete")), CANVAS, "Complete or Incomplete"),
    "a scale": (worksheet(SCALE, maximum="Fail\nPass"), MOODLE, r"scale \(Fail, Pass\) instead"),
    "a German scale of numbers": (worksheet(GERMAN, maximum="1\n2\n3"), MOODLE, "has a scale"),
    "letters": (blackboard(f"{LAB} [Total Pts: 10 Letter] |5"), BLACKBOARD, "display to Score"),
    "percent": (blackboard(f"{LAB} [Puntos: 20 Porcentaje] |5"), BLACKBOARD, "display to Score"),
    "symbols": (brightspace(f"{LAB} Scheme Symbol"), BRIGHTSPACE, "with Points grade"),
    "pass or fail": (
        brightspace(f"{LAB} Points Grade <PassFail MaxPoints:10>"),
        BRIGHTSPACE,
        "numeric item",
    ),
    "Moodle's percentages": (
        with_column([["Name"], *zip(NAMES)], 1, f"Assignment: {LAB} (Percentage)", *"----"),
        MOODLE,
        "display type Real",
    ),
}


@pytest.mark.parametrize("case", NO_POINTS)
def test_a_column_that_takes_no_points_is_refused(case, filled, tmp_path):
    rows, export, advice = NO_POINTS[case]
    with pytest.raises(DsvizError, match=advice):
        filled(rows, export)
    assert not list(tmp_path.glob("*-*-*.csv"))


@pytest.mark.parametrize("maximum", ["2.0E+01", "2,00E+01", "2e1", "200E-1", "20.00"])
def test_a_maximum_may_have_an_exponent(maximum, filled):
    rows, _, _ = filled(canvas((f"{LAB} (7)", maximum, "")), CANVAS)
    assert column(rows, f"{LAB} (7)") == ["4", "2", "0", ""]


@pytest.mark.parametrize("maximum", ["(read only)", "(solo lectura)"])
def test_a_column_that_canvas_computes_is_called_read_only(maximum, filled):
    with pytest.raises(DsvizError, match="is read-only"):
        filled(canvas((f"{LAB} (7)", maximum, "")), CANVAS)


@pytest.mark.parametrize("maximum", ["ten", "10 pts", "-10", "(10)", "1.0E+", "1E+999", "#VALUE!"])
def test_an_unreadable_maximum_is_quoted(maximum, filled, tmp_path):
    with pytest.raises(DsvizError, match=re.escape(f"has {maximum!r} under Points Possible")):
        filled(canvas((f"{LAB} (7)", maximum, "")), CANVAS)
    assert not list(tmp_path.glob("*-*-*.csv"))


def test_a_worksheets_maximum_with_an_exponent_is_not_a_scale(filled):
    rows, _, _ = filled(worksheet(maximum="2.0E+01"), MOODLE)
    assert column(rows, "Grade") == ["4", "2", "0", ""]


def test_a_worksheet_takes_grades_only_in_its_grade_column(filled):
    with pytest.raises(DsvizError, match="not where Moodle reads grades"):
        filled(worksheet(), MOODLE, "Maximum grade")


def test_brightspace_gets_the_ids_and_the_points_only(filled, tmp_path):
    points = f"{LAB} Points Grade <Numeric MaxPoints:25>"
    derived = [f"{LAB} Weighted Grade <Numeric MaxPoints:25>", f"{LAB} Scheme Symbol"]
    rows, _, _ = filled(brightspace(points, *derived), BRIGHTSPACE)
    assert table(import_file(tmp_path))[0] == ["OrgDefinedId", points, "End-of-Line Indicator"]
    assert column(rows, points) == ["5", "2.5", "0", ""]


def test_a_grade_that_the_platform_would_ignore_is_reported(filled):
    locked = worksheet()
    locked[1][6] = "No"
    rows, said, complete = filled(locked, MOODLE)
    assert (column(rows, "Grade"), complete) == (["", "1", "0", ""], False)
    assert "is locked" in said
    assert "0 new grades" in filled(canvas((LAB, "10.00", "N/A")), CANVAS)[1]


def test_the_changes_are_printed(filled):
    roster = canvas((LAB, "10.00", ""))
    roster[3][4], roster[4][4] = "7.50", "0.00"
    assert filled(roster, CANVAS, keep_record=True)[1].splitlines()[1:4] == [
        "  no grade -> 2: Okafor, Mira (4101)",
        "  7.50 -> 1 (overwritten): Lind, Jonas (4102)",
        "  Unchanged: 1 grade.",
    ]


def test_canvas_with_separate_names_gets_no_byte_order_mark(filled, tmp_path):
    roster = canvas((LAB, "10.00", ""))
    names = [["LastName", "FirstName"], ["Points Possible", ""]]
    names += [row[0].split(", ") for row in roster[2:]]
    assert filled([a + b[1:] for a, b in zip(names, roster, strict=True)], CANVAS)[2]
    assert (import_file(tmp_path)).read_bytes().startswith(b"LastName,")


def test_canvas_gets_only_the_ids_the_labs_column_and_the_new_grades(filled, tmp_path):
    roster = canvas(("Essay (6)", "5.00", "4.00"), (f"{LAB} (7)", "20.00", ""))
    roster[3][5] = "2.00"
    filled(roster, CANVAS)
    assert table(import_file(tmp_path)) == [
        ["Student", "ID", "SIS Login ID", "Section", f"{LAB} (7)"],
        ["Points Possible", "", "", "", "20"],
        ["Okafor, Mira", "4101", "u0", "A", "4"],
        ["Sato, Emi", "4103", "u2", "A", "0"],
    ]


def test_canvas_gets_no_empty_cell_which_would_erase_a_grade(filled, tmp_path):
    export = CANVAS | {"okaformira_4101_90011_a": {LAB: 2, "04-quorum": 9}}
    filled(canvas(("04-quorum", "10", ""), (LAB, "10", "")), export)
    found = {path.name: [row[4:] for row in table(path)] for path in tmp_path.glob("canvas*")}
    assert found == {
        "canvas-A-04-quorum.csv": [["04-quorum"], ["10"], ["9"]],
        f"canvas-A-{LAB}.csv": [[LAB], ["10"], ["1"], ["2"], ["0"]],
    }


def test_a_worksheet_does_not_repeat_its_feedback_comments(filled, tmp_path):
    filled(with_column(worksheet(), 9, "Feedback comments", *["Good"] * 4), MOODLE)
    head, *rows = table(import_file(tmp_path))
    assert head == [*ENGLISH.split(",")[:3], "Grade", "Submitted at", "Graded at"]
    assert [row[3] for row in rows] == ["2", "1", "0"]


def test_a_grade_of_0_in_a_worksheet_is_named(filled):
    assert "skips a grade of 0, so check these there: Emi Sato" in filled(worksheet(), MOODLE)[1]
    assert "grade of 0" not in filled(worksheet(), dict.fromkeys(MOODLE, 1))[1]
    assert "grade of 0" not in filled(canvas((LAB, "10.00", "")), CANVAS)[1]


WITHOUT_A_MAXIMUM = {
    "Canvas": (canvas((f"{LAB} (7)", "", ""))[:1] + canvas((LAB, "", ""))[2:], CANVAS),
    "Moodle": (
        [
            [
                "First name",
                "Last name",
                "Email address",
                f"Assignment: {LAB} (Real)",
                "Last downloaded from this course",
            ],
            *(
                [*name.split(), f"{n}@example.edu", "-", "1791000000"]
                for n, name in enumerate(NAMES)
            ),
        ],
        MOODLE,
    ),
    "a list": ([["Name", "Lab 10"], *([name, ""] for name in NAMES)], MOODLE),
}


@pytest.mark.parametrize("case", WITHOUT_A_MAXIMUM)
def test_a_maximum_is_asked_for_and_not_guessed(case, filled):
    with pytest.raises(DsvizError, match=f"add --max-points {LAB}=NUMBER"):
        filled(*WITHOUT_A_MAXIMUM[case])
    assert "no grade -> 20: " in filled(*WITHOUT_A_MAXIMUM[case], maxima=[f"{LAB}=100"])[1]
    with pytest.raises(DsvizError, match="must be a number above 0"):
        filled(*WITHOUT_A_MAXIMUM[case], maxima=["lots"])


def test_a_stated_maximum_is_read_in_any_language_and_not_contradicted(filled, tmp_path):
    roster = canvas((f"{LAB} (7)", "100,00", ""))
    roster[1][0] = "Mögliche Punkte"
    rows, said, _ = filled(roster, CANVAS)
    assert (column(rows, f"{LAB} (7)"), "Punkte" in said) == (["20", "10", "0", ""], False)
    assert table(import_file(tmp_path))[1] == ["Points Possible", "", "", "", "100"]
    with pytest.raises(DsvizError, match="is worth 100 points"):
        filled(roster, CANVAS, maxima=["10"])


@pytest.mark.parametrize("name", ["Nguye\u0302\u0303n, An", "शर्मा, राहुल", "สมศักดิ์, ใจดี"])
def test_canvas_keeps_combining_marks_in_a_files_name(name, filled):
    roster = canvas((LAB, "10.00", ""))
    roster[2][0] = name
    rows, _, complete = filled(roster, {name.lower().replace(", ", "") + "_4101_90011_a": 7})
    assert (column(rows, LAB), complete) == (["7", "", "", ""], True)


# Other languages --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("head", "word", "maximum", "old", "expected"),
    [
        (GERMAN, "Teilnehmer/in", "100,00", "", ["20", "10", "0", ""]),
        (GERMAN, "Teilnehmer/in", "25,00", "25,00", ["5", "2,5", "0", "25,00"]),
        (ITALIAN, "Partecipante", "30,00", "", ["6", "3", "0", ""]),
        (JAPANESE, "参加者", "50.000", "", ["10", "5", "0", ""]),
    ],
)
def test_a_translated_worksheet_is_filled_in(head, word, maximum, old, expected, filled):
    roster = worksheet(head, word, maximum, old)
    rows, _, complete = filled(roster, MOODLE, keep_record=True)
    assert (rows[0], [row[4] for row in rows[1:]], complete) == (roster[0], expected, True)


def test_a_translated_worksheet_with_anonymous_students(filled):
    roster = [row[:1] + row[3:] for row in worksheet(GERMAN, "Teilnehmer/in", "20,00")]
    rows, _, _ = filled(roster, {f"Teilnehmerin_6102{FILE}": 7})
    assert column(rows, "Bewertung") == ["", "14", "", ""]


@pytest.mark.parametrize("kept", [slice(5), slice(None, None, -1)], ids=["cut down", "rearranged"])
def test_a_translated_worksheet_that_was_edited_is_not_taken_for_a_list(kept, filled):
    with pytest.raises(DsvizError, match="language set to English"):
        filled([row[kept] for row in worksheet(GERMAN, "Teilnehmer/in")], MOODLE)


@pytest.mark.parametrize(
    ("head", "details"),
    [
        ("Apellidos,Nombre,Nombre de usuario,ID de estudiante", "Puntos totales: 100 Puntuación"),
        ("Nom,Prénom,Nom d'utilisateur,Code étudiant", "Total des points : jusqu'à 100 Note"),
        ("姓,名,用户名,学生 ID", "总分：100 分数"),
    ],
)
def test_a_translated_blackboard_column_is_scaled(head, details, filled, tmp_path):
    heading = f"{LAB} [{details}] |5510"
    rows, _, _ = filled(blackboard(heading, head), BLACKBOARD)
    assert column(rows, heading) == ["20", "10", "0", ""]
    assert '"Okafor","Mira",' in (import_file(tmp_path)).read_text("utf-8")


def test_unknown_headings_are_not_a_student(filled):
    head = ["Voornaam", "Achternaam", "E-mailadres", f"Opdracht: {LAB} (Echt)"]
    roster = [head, *([*name.split(), f"{i}@example.edu", "-"] for i, name in enumerate(NAMES))]
    with pytest.raises(DsvizError, match="--column"):
        filled(roster, MOODLE)
    rows, _, _ = filled(roster, MOODLE, head[3], maxima=["10"])
    assert (rows[0], column(rows, head[3])) == (head, ["2", "1", "0", "-"])


# Groups -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("ids", [(32, 33, 34, 31), range(6101, 6105)])
@pytest.mark.parametrize(("head", "group"), [(ENGLISH, "Group"), (GERMAN, "Gruppe")])
@pytest.mark.parametrize("marker", [False, True])
def test_each_member_of_a_moodle_group_gets_the_grade(ids, head, group, marker, filled):
    roster = with_column(worksheet(head, ids=ids), 4, group, *RED_AND_BLUE)
    if marker:
        roster = with_column(roster, 5, "Marker", *["Ada Byron"] * 4)
    rows, _, complete = filled(roster, TEAMS)
    assert (column(rows, head.split(",")[4]), complete) == (["2", "2", "1", "1"], True)


def test_a_groups_number_is_not_a_participants(filled):
    with pytest.raises(DsvizError, match="its number belongs to Tomas Vega"):
        filled(worksheet(ids=(32, 33, 34, 31)), TEAMS)


def test_moodle_group_names_lose_characters_and_the_default_group_is_no_team(filled):
    names = ["R&D: 1.1", "R&D: 11", "Default group", "Default group"]
    export = {f"Ramp;D 1.1_1{FILE}": 2, f"RD 11_2{FILE}": 1, f"Default group{FILE}": 9}
    rows, said, complete = filled(with_column(worksheet(), 4, "Group", *names), export)
    assert (column(rows, "Grade"), complete) == (["2", "1", "", ""], False)
    assert "everyone without a group" in said


def test_a_marker_who_also_submitted_is_not_a_group(filled):
    roster = with_column(worksheet(GERMAN), 4, "Bewerter/in", *[NAMES[0]] * 4)
    assert column(filled(roster, MOODLE)[0], "Bewertung") == ["2", "1", "0", ""]


def test_a_graded_worksheet_may_be_another_assignments_when_groups_submit(filled):
    roster = with_column(worksheet(grade="9.00"), 4, "Group", *RED_AND_BLUE)
    with pytest.raises(DsvizError, match=f"--column {LAB}=Grade"):
        filled(roster, TEAMS)
    assert column(filled(roster, TEAMS, "Grade", keep_record=True)[0], "Grade") == [
        "2",
        "2",
        "1",
        "1",
    ]


def test_a_worksheet_lists_the_groups_for_another_roster(filled):
    groups = with_column(worksheet(), 4, "Group", *RED_AND_BLUE)
    roster = [["Email"], *([row[2]] for row in groups[1:])]
    assert column(filled(roster, TEAMS, groups=groups)[0], LAB) == ["2", "2", "1", "1"]


def test_each_member_of_a_canvas_group_gets_the_grade(filled):
    export = {"team_1_4102_90011_a": 2, "teamblue_LATE_4103_90012_a": 1, "tomasvega_4104_9_a": 7}
    roster, groups = canvas((LAB, "10.00", "")), group_set("Team_1", "Team_1", "Team Blue", "")
    rows, _, complete = filled(roster, export, groups=groups)
    assert (column(rows, LAB), complete) == (["2", "2", "1", "7"], True)
    with pytest.raises(DsvizError, match="add --groups"):
        filled(roster, export)


def test_a_canvas_group_from_another_group_set_gets_no_grade(filled):
    groups = group_set(*RED_AND_BLUE)
    with pytest.raises(DsvizError, match="user 4103 is not in that group"):
        filled(canvas((LAB, "10.00", "")), {"teamred_4103_90011_a": 2}, groups=groups)


# The command ------------------------------------------------------------------------------------


def test_the_command_stops_before_grading_and_its_advice_works(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(put(tmp_path, {"in/teamred_4101_90011_10-cqrs.ipynb": OTHER}))
    saved("r.csv", canvas(QUIZ, ("Lab 10 (702)", "10.00", "")))
    saved("g.csv", group_set(*RED_AND_BLUE))
    command = ["grade", "in", "--roster", "r.csv", "--jobs", "1"]
    for option in (["--groups", "g.csv"], ["--column", "Lab 10"]):
        assert main(command) == 2
        assert option[0] in capsys.readouterr().err
        assert not (tmp_path / "graded").exists()
        command += option
    assert main(command) == 0
    assert [row[-1] for row in table(f"graded/canvas-A-{LAB}.csv")] == [
        "Lab 10 (702)",
        "10",
        "0",
        "0",
    ]


@pytest.mark.parametrize(("title", "fits"), [("Lab 0", True), ("Lab 00", True), ("Lab 3", False)])
def test_lab_00_takes_only_a_column_with_its_number(title, fits):
    assert bool(_fit(title, "00-your-first-node")) is fits
