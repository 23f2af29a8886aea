"""The instructor is told which rows of a worksheet Moodle will skip, in any language."""

import tomllib

import pytest
from classroom.test_gradebooks import (
    ENGLISH,
    GERMAN,
    ITALIAN,
    JAPANESE,
    MOODLE,
    filled,  # noqa: F401 (a fixture)
    with_column,
    worksheet,
)
from labtools import ROOT

from dsviz.classroom.record.names import squashed

OPTION = "Allow updating records"
RUSSIAN = "Идентификатор,Полное имя,Адрес,Статус,Оценка,Максимальная оценка,Можно изменить"
ARABIC = "المعرف,الاسم,البريد,الحالة,الدرجة,أقصى درجة,يمكن تغيير الدرجة"
GRADE, CHANGEABLE, SUBMITTED, GRADED = 4, 6, 7, 8


def sheet(head, words, grades=("",) * 4, times=("-",) * 4):
    """The first three students get 2, 1 and 0 points, and the fourth has not submitted."""
    rows = worksheet(head)
    for row, word, grade, time in zip(rows[1:], words, grades, times, strict=True):
        row[CHANGEABLE], row[GRADE], row[GRADED] = word, grade, time
    return rows


@pytest.fixture
def fill(filled):  # noqa: F811
    def run(rows):
        rows, said, complete = filled(rows, MOODLE, keep_record=True)
        return [row[GRADE] for row in rows[1:]], said, complete

    return run


@pytest.mark.parametrize(
    ("head", "yes", "no"),
    [
        (GERMAN, "Ja", "Nein"),
        (ITALIAN, "Sì", "No"),
        (JAPANESE, "Yes", "No"),
        (RUSSIAN, "Да", "Нет"),
        (ARABIC, "نعم", "لا"),
        (GERMAN, "Ναι", "Όχι"),
        (ENGLISH, "YES", " no "),
        (GERMAN, "Ja", "Gesperrt"),  # a site can change either word
        (GERMAN, "Offen", "Nein"),
    ],
)
def test_a_locked_grade_is_reported(head, yes, no, fill):
    grades, said, complete = fill(sheet(head, [no, yes, yes, yes]))
    assert (grades, complete) == (["", "1", "0", ""], False)
    assert ("Review Mira Okafor" in said, "Type 2 into that cell" in said) == (True, True)
    assert "unclear" not in said


@pytest.mark.parametrize(("word", "count"), [("Ja", 3), ("Nein", 0)])
def test_all_grades_or_none_can_be_changed(word, count, fill):
    _, said, complete = fill(sheet(GERMAN, [word] * 4))
    assert f"{count} new grades" in said
    assert complete == bool(count)
    assert "unclear" not in said


def test_the_workflow_state_is_not_taken_for_the_lock(fill):
    rows = sheet(GERMAN, ["Ja", "Nein", "Ja", "Ja"])
    states = ["Bewertungsstatus", "Unbewertet", "Unbewertet", "Freigegeben", "Unbewertet"]
    assert fill(with_column(rows, CHANGEABLE, *states))[0] == ["2", "", "0", ""]


@pytest.mark.parametrize(
    ("words", "complete"),
    [(["Ndiyo", "Hapana", "Ndiyo", "Ndiyo"], False), (["Ndiyo"] * 4, True)],
)
def test_unknown_words_are_not_guessed(words, complete, fill):
    grades, said, is_complete = fill(sheet(GERMAN, words))
    assert (grades, is_complete) == (["2", "1", "0", ""], complete)
    assert "unclear which grades are locked, because the column 'Änderbar' says" in said
    assert all(repr(word) in said for word in words)


def test_no_word_means_both_yes_and_no():
    words = tomllib.loads(
        (ROOT / "dsviz/classroom/platforms/yes_and_no.toml").read_text(encoding="utf-8")
    )
    yes, no = ({*map(squashed, words[key])} for key in ("yes", "no"))
    assert not yes & no
    assert "" not in yes | no


@pytest.mark.parametrize(
    ("head", "time"),
    [
        (ENGLISH, "Wednesday, 14 October 2026, 9:05 PM"),
        (ENGLISH, "Wednesday, October 14, 2026, 9:05 PM"),
        (GERMAN, "Wednesday, 14 October 2026, 21:05"),  # a server without that locale
        (GERMAN, "Mittwoch, 14. Oktober 2026, 21:05"),
        (GERMAN, "Montag, 14 September 2026, 21:05"),  # the month alone looks English
        (JAPANESE, "2026年 10月 14日(水曜日) 21:05"),
        (ARABIC, "الأربعاء، ١٤ أكتوبر ٢٠٢٦، ٩:٠٥ م"),
        (ENGLISH, "14/10/2026 21:05"),  # rewritten by a spreadsheet
        (ENGLISH, "-"),
    ],
)
def test_a_regrade_needs_an_option_because_the_time_zone_is_unknown(head, time, fill):
    # Only the first grade changes: the second stays, the third is new, the fourth has no notebook.
    rows = sheet(head, ["Yes"] * 4, ["7.00", "1.00", "", "5.00"], [time, time, "-", time])
    grades, said, complete = fill(rows)
    assert (grades, complete) == (["2", "1.00", "0", "5.00"], True)
    assert OPTION in said
    assert "Moodle may skip 1 of these grades" in said


def test_earlier_feedback_without_a_grade_needs_the_option_too(fill):
    rows = sheet(GERMAN, ["Ja"] * 4, times=["Mittwoch, 14. Oktober 2026, 21:05", *"---"])
    rows = with_column(rows, GRADED, "Texteingabe", "Siehe Anhang", "", "", "")
    assert "Moodle may skip 1 of these grades" in fill(rows)[1]


def test_the_time_of_a_submission_does_not_matter(fill):
    rows = sheet(GERMAN, ["Ja"] * 4)
    for row in rows[1:]:
        row[SUBMITTED] = "Mittwoch, 14. Oktober 2026, 21:05"
    assert OPTION not in fill(rows)[1]
