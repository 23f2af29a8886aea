"""What goes back to Moodle overrides nobody without a grade, and reaches the right student."""

import re
import zipfile

import pytest
from classroom.importing import fill, import_file, recorded
from classroom.test_gradebooks import saved, table

from dsviz.classroom.platforms.gradebook import Choices
from dsviz.classroom.platforms.moodle_files import participants_in
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.names import MOODLE
from dsviz.errors import DsvizError

FIRST, SECOND = "04-quorum", "10-cqrs"
COLUMNS = (f"{FIRST}=Lab 4", f"{SECOND}=Lab 10")
HEADS = (
    "First name,Last name,ID number,Email address,Lab 4,Lab 10,Last downloaded from this course",
    "Etunimi,Sukunimi,Tunnistenumero,Sähköpostiosoite,Lab 4,Lab 10,Viimeksi ladattu",
)
WORKSHEET = "Identifier,Full name,Status,Grade,Maximum grade,Grade can be changed"


def student(name, number):
    return Submitter(f"{name}_{number}", (Person(name),), MOODLE, number)


ADA, BEN = student("Ada Byron", "7"), student("Ben Ito", "8")


def roster_of(folder, *lines):
    return Roster(saved(folder / "roster.csv", [line.split(",") for line in lines]))


@pytest.mark.parametrize("head", HEADS)
def test_no_file_has_a_cell_without_a_new_grade(head, tmp_path):
    rows = ("Ada,Byron,,a@x.org,-,-", "Ben,Ito,,b@x.org,-,5.00", "Cy,Ode,,c@x.org,-,-")
    roster = roster_of(tmp_path, head, *(f"{row},179868593{n}" for n, row in enumerate(rows)))
    grades = {ADA: {FIRST: 7, SECOND: 0}, BEN: {FIRST: 9, SECOND: 5}}
    said = fill(roster, grades, tmp_path, COLUMNS, maxima=[f"{FIRST}=10", f"{SECOND}=10"]).said
    first, second = (table(import_file(tmp_path, lab))[1:] for lab in (FIRST, SECOND))
    assert [row[-3:-1] for row in first] == [["a@x.org", "7"], ["b@x.org", "9"]]
    assert [row[-3:] for row in second] == [["a@x.org", "0", "1798685930"]]
    assert table(import_file(tmp_path, FIRST))[0][-1] == head.split(",")[-1]
    assert "overridden" in said


@pytest.mark.parametrize(
    "status",
    ["Draft (not submitted) -  - ", "Entwurf (nicht abgegeben)", "Kladwerk (nog niet ingestuurd)"],
)
def test_a_draft_and_an_overridden_grade_are_named(status, tmp_path):
    rows = (f"Participant 7,Ada Byron,{status},,10,Yes", "Participant 8,Ben Ito,Submitted,,10,No")
    grades = {ADA: {FIRST: 7}, BEN: {FIRST: 9}}
    said = fill(roster_of(tmp_path, WORKSHEET, *rows), grades, tmp_path).said
    assert "only a draft (not submitted): Ada Byron (Participant 7)." in said
    assert "clear 'Overridden'" in said


def feedback(folder, points, roster=None):
    own = {who: [(FIRST, got) for other, got in points if other == who] for who, _ in points}
    roster = roster or roster_of(folder, "Name", *(who.people[0].name for who in own))
    record, collector, _ = recorded(roster, own, folder, Choices())
    if not record.write().zips:
        return collector.notes[0]
    with zipfile.ZipFile(record.folder / f"moodle-feedback-{FIRST}.zip") as archive:
        suffix, shown = "_assignsubmission_file/feedback.html", re.compile(rb"<strong>(\d+)<")
        pages = {name.removesuffix(suffix): archive.read(name) for name in archive.namelist()}
    return {name: int(shown.search(page)[1]) for name, page in pages.items()}


def test_the_zip_has_everyones_best_page_under_their_number(tmp_path):
    points = [(ADA, 9), (ADA, 2), (student("Ada Byron", "9"), 4), (student("../José_2", "3"), 1)]
    rows = (f"Participant {who.key},{who.people[0].name},,,10,Yes" for who, _ in points[1:])
    roster = roster_of(tmp_path, WORKSHEET, *rows)
    assert feedback(tmp_path, points, roster) == {"Ada Byron_7": 9, "Ada Byron_9": 4, "José 2_3": 1}


def test_a_groups_feedback_has_the_groups_number_unless_that_could_be_a_students(tmp_path):
    members = (
        "7,Ada Byron,,,10,Yes,Team 1",
        "8,Ben Ito,,,10,Yes,Team 1",
        "9,Cy Ode,,,10,Yes,Team 2",
    )
    points = [(student("Team 1", "6"), 6), (student("Team 2", "7"), 9)]
    assert "without the assignment's worksheet" in feedback(tmp_path, points)
    roster = roster_of(tmp_path, f"{WORKSHEET},Group", *(f"Participant {one}" for one in members))
    assert "the number of Team 2 is also a participant's" in feedback(tmp_path, points, roster)
    with pytest.raises(DsvizError, match="only Moodle's own download"):
        participants_in(roster, [Submitter("Team 1", (Person("Team 1", ("Team 1",)),))], None)
    points[1] = (student("Team 2", "5"), 9)
    assert feedback(tmp_path, points, roster) == {"Team 1_6": 6, "Team 2_5": 9}


@pytest.mark.parametrize(
    ("heading", "first"),
    [("Student ID", 1120230001), ("Student ID", 1720230001), ("学号", 1120230001)],
)
def test_student_ids_are_not_the_times_of_an_export(heading, first, tmp_path):
    rows = (f"Ada,Byron,a@x.org,A,{first}", f"Ben,Ito,b@x.org,B,{first + 1}")
    roster = roster_of(tmp_path, f"First name,Last name,Email,Section,{heading}", *rows)
    assert roster.platform != MOODLE
    imported = fill(roster, {ADA: {FIRST: 7}}, tmp_path).rows
    assert [",".join(row) for row in imported[1:]] == [f"{rows[0]},7", f"{rows[1]},"]
