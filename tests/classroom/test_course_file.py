"""``course.toml``: its mistakes, the syllabi, and what students get of it."""

import json
import re
from datetime import UTC, datetime
from pathlib import Path

import pytest
from classroom.test_teaching_guide import syllabus
from labtools import ROOT
from own_course import OWN, new_course, write_example

from dsviz.classroom.course.creating import make_course
from dsviz.classroom.course.folder import Course
from dsviz.classroom.record.term import Term
from dsviz.content._paths import catalog
from dsviz.errors import DsvizError
from dsviz.student_package.edition import edition_in

GUIDE = (ROOT / "docs/own-course.md").read_text("utf-8")
TOML = re.compile(r"(?s)```toml\n(.*?)```")
TEXT = f"""{TOML.search(GUIDE)[1]}
[late]
percent_per_day = 10
max_days = 3

[extensions]
"ada@example.edu" = {{ "03-failover" = 2027-02-04 }}

[submitted]
"ben@example.edu" = {{ "03-failover" = 2027-02-02T09:30:00 }}
"""
LABS = ("03-failover", OWN)


def term(text, encoding="utf-8"):
    Path("course.toml").write_bytes(text.encode(encoding))
    return Term(Path("course.toml"), LABS)


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_the_guides_example_is_read_however_it_is_saved(encoding, newline):
    read = term(TEXT.replace("\n", newline), encoding)
    assert read.steps == [("lesson", "03-failover"), ("lab", "03-failover"), ("lab", OWN)]
    assert read.due["03-failover"] == datetime(2027, 2, 2, 4, 59, tzinfo=UTC)
    assert read.in_words(read.due[OWN]) == "Mon 8 Feb 2027, 17:00 EST"
    assert (read.percent_per_day, read.max_days) == (10, 3)
    assert ([*read.extensions], [*read.submitted]) == (["ada@example.edu"], ["ben@example.edu"])


def test_the_example_of_late_work_is_read(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    example = "\n".join(TOML.findall((ROOT / "docs/grades.md").read_text("utf-8")))
    Path("course.toml").write_text(example, encoding="utf-8")
    read = Term(Path("course.toml"), ("03-failover", "04-quorum"))
    assert (read.percent_per_day, read.max_days, len(read.submitted)) == (10, 3, 2)


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("version = 1", "version = 2", "reads only version 1"),
        ("title =", "titel =", "'titel' is unknown"),
        ("America/New_York", "New York", "a known time zone"),
        ("America/New_York", "", "a known time zone"),
        ('lesson = "03-failover"', 'lesson = "3"', "no lesson '3'"),
        ('lab = "store"', 'lab = "stoer"', "no lab 'stoer'"),
        ('lab = "store"', 'lab = "03-failover"', "listed twice"),
        ("due = 2027-02-08T17:00:00", 'due = "2/8/2027"', "a date without quotes"),
        ("due = 2027-02-08T17:00:00", "deadline = 2027-02-08", "'deadline' is unknown"),
        ("due = 2027-02-08T17:00:00", "due = 2027-02-30", "not valid TOML"),
        ("day = 10", 'day = "10%"', "from 0 to 100"),
        ("day = 10", "day = nan", "from 0 to 100"),
        ("max_days = 3", "max_days = true", "from 0 to 1000"),
        ('"03-failover" = 2027-02-04', '"04-quorum" = 2027-02-04', "not a lab with a due date"),
        ('"ada@example.edu"', "ada.byron", "in quotes"),
        ('{ "03-failover" = 2027-02-04 }', "3", "is not a table"),
    ],
)
def test_a_mistake_gets_one_message_with_its_line(old, new, said):
    line = TEXT[: TEXT.index(old)].count("\n") + 1
    with pytest.raises(DsvizError, match=f"line {line}\\b") as error:
        term(TEXT.replace(old, new))
    assert said in str(error.value)
    assert "\n" not in str(error.value)


@pytest.mark.parametrize(
    ("name", "title"),
    [("12-weeks", "A 12-week course"), ("4-weeks", "A 4-week course"), ("one-day", "one-day")],
)
def test_a_syllabus_has_the_order_of_the_teaching_guide(name, title, tmp_path):
    make_course(tmp_path / "fall", syllabus=name)
    cells = (text for row in syllabus(title) for key, text in row.items() if key != "Recap")
    links = re.findall(r"\.\./(course|labs)/(?:[\w-]+/)?([\w-]+)\.ipynb", " ".join(cells))
    listed = [("lab" if top == "labs" else "lesson", slug) for top, slug in links]
    steps = Course(tmp_path / "fall").term.steps
    assert [one for one in steps if one[1][:2] != "00"] == [x for x in listed if x[1][:2] != "00"]


def test_students_get_the_order_the_dates_and_only_the_listed_labs(tmp_path, share_trials):
    course = share_trials(new_course(tmp_path / "fall", TEXT))
    write_example(course, "next-week")
    edition = edition_in(course)
    assert [*edition.labs] == [f"labs/{slug}/{slug}.ipynb" for slug in LABS]
    given = json.dumps(edition.data) + b"".join(edition.labs.values()).decode()
    assert not [word for word in ("example.edu", "4 Feb", "next-week") if word in given]
    known, ours = catalog(edition.data), catalog({})
    assert known["paths"][1:] == ours["paths"]
    steps = [known["steps"][id] for id in known["paths"][0]["steps"]]
    assert [(one["address"].rpartition("/")[2], one.get("due")) for one in steps] == [
        ("00-start-here", None),
        ("03-failover", None),
        ("03-failover", "Mon 1 Feb 2027, 23:59 EST"),
        (OWN, "Mon 8 Feb 2027, 17:00 EST"),
    ]


def test_a_folder_without_the_file_hands_out_our_course(tmp_path):
    (new_course(tmp_path / "fall") / "course.toml").unlink()
    edition = edition_in(tmp_path / "fall")
    assert (edition.labs, catalog(edition.data)) == ({}, catalog({}))
