"""nbgrader with several submissions by one student, by hand and through the exchange."""

import csv
import json
from datetime import UTC, datetime, timedelta

import pytest
from classroom.terms import worth
from classroom.test_nbgrader import command, exported
from classroom.test_platforms import NB, SLUG, TWO, ZERO
from classroom.test_students import put
from nbgrader.api import Gradebook

from dsviz.classroom.course.creating import make_course


def test_a_resubmission_is_graded_again_and_feedback_reaches_everyone_else(tmp_path):
    command(tmp_path, "dsviz", "classroom", "fall")
    course, exchange = tmp_path / "fall", tmp_path / "exchange"
    exchange.mkdir()
    with open(course / "nbgrader_config.py", "a", encoding="utf-8") as file:
        file.write(f"c.Exchange.root = {str(exchange)!r}\n")
    command(course, "nbgrader", "generate_assignment", SLUG)
    put(course / "submitted", {
        f"ben/{SLUG}/{NB}": ZERO,
        f"zoe/{SLUG}/{NB}": ZERO,
        f"zoe/{SLUG}/timestamp.txt": "2026-10-14 21:05:11.000000 UTC",
        f"zoe/{SLUG}/submission_secret.txt": "as the exchange writes it",
    })  # fmt: skip
    command(course, "nbgrader", "autograde", SLUG)
    put(course, {f"submitted/ben/{SLUG}/{NB}": TWO, f"feedback/ben/{SLUG}/{SLUG}.html": "old"})
    said = command(course, "nbgrader", "autograde", SLUG)
    assert said.count("Skipping existing assignment") == 1
    command(course, "nbgrader", "export")
    with open(course / "grades.csv", encoding="utf-8") as file:
        scores = {line["student_id"]: float(line["score"]) for line in csv.DictReader(file)}
    assert scores == {"ben": 2, "zoe": 0}

    command(course, "nbgrader", "generate_feedback", SLUG)
    page = course / "feedback" / "ben" / SLUG / f"{SLUG}.html"
    assert page.read_text("utf-8") != "old"
    said = command(course, "nbgrader", "release_feedback", SLUG)
    assert f"Send them {page}" in said
    assert len(list(exchange.glob("fall/feedback/*.html"))) == 1


def test_a_grade_that_was_cut_off_or_is_another_graders_is_made_again(tmp_path):
    command(tmp_path, "dsviz", "classroom", "fall")
    course = tmp_path / "fall"
    command(course, "nbgrader", "generate_assignment", SLUG)
    put(course / "submitted", {f"{name}/{SLUG}/{NB}": ZERO for name in ("ada", "ben", "cy", "di")})
    command(course, "nbgrader", "autograde", SLUG)
    ada, ben, cy = (course / "autograded" / name / SLUG / NB for name in ("ada", "ben", "cy"))
    for path in (ada, ben, cy):
        path.chmod(0o644)
    ada.write_bytes((course / "submitted" / "ada" / SLUG / NB).read_bytes())  # not graded yet
    ben.write_bytes(ben.read_bytes()[:100])
    other = json.loads(cy.read_bytes())
    other["metadata"]["dsviz_graded"] = "another grader's"
    cy.write_text(json.dumps(other), encoding="utf-8")
    said = command(course, "nbgrader", "autograde", SLUG)
    assert [line[-len(SLUG) - 4 :] for line in said.splitlines() if "Skipping" in line] == [
        f"/di/{SLUG}"
    ]
    put(course, {f"feedback/di/{SLUG}/{SLUG}.html": "old"})
    command(course, "nbgrader", "autograde", SLUG, "--force", "--student", "di")
    assert not (course / "feedback" / "di" / SLUG).exists()


@pytest.fixture
def course(tmp_path):
    """A course whose lab is released to an exchange."""
    make_course(course := tmp_path / "fall")
    (tmp_path / "exchange").mkdir()
    with open(course / "nbgrader_config.py", "a", encoding="utf-8") as file:
        file.write(f"c.Exchange.root = {str(tmp_path / 'exchange')!r}\n")
    for step in ("generate_assignment", "release_assignment"):
        command(course, "nbgrader", step, SLUG)
    return course


def set_due(course, due):
    steps = f'steps = [{{ lab = "{SLUG}", due = {due:%Y-%m-%dT%H:%M:%S} }}]'
    put(
        course,
        {"course.toml": f'time_zone = "UTC"\n{steps}\n[late]\npercent_per_day = 5\nmax_days = 3'},
    )


def submit(course, student, points, time):
    """Write what `nbgrader submit` does in the student's account."""
    stamp = time if isinstance(time, str) else f"{time:%Y-%m-%d %H:%M:%S.%f} UTC"
    files = {NB: worth(points, student), "timestamp.txt": stamp, "submission_secret.txt": stamp}
    put(course.parent / "exchange/fall/inbound" / f"{student}+{SLUG}+{stamp}+r4nd", files)


def graded(course, status=0):
    for step in ("collect", "autograde"):
        command(course, "nbgrader", step, SLUG)
    return command(course, "nbgrader", "export", status=status)


def test_every_submission_in_the_exchange_is_an_attempt(course):
    due = datetime.now(UTC) + timedelta(hours=1)
    set_due(course, due)
    submit(course, "ada", 2, due - timedelta(hours=1))
    submit(course, "ben", 1, due - timedelta(hours=1))
    graded(course)
    submit(course, "ada", 1, due + timedelta(5))
    submit(course, "ben", 2, due - timedelta(minutes=30))
    submit(course, "ben", 0, due - timedelta(minutes=10))
    submit(course, "cy", 2, due + timedelta(hours=30))
    graded(course)
    assert exported(course) == {"ada": "2.0", "ben": "2.0", "cy": "1.0"}

    with Gradebook(url := f"sqlite:///{course / 'gradebook.db'}") as book:
        book.grant_extension(SLUG, "cy", days=1)
    graded(course)
    assert exported(course)["cy"] == "1.5"
    with Gradebook(url) as book:
        assert book.find_submission(SLUG, "cy").extension == timedelta(1)
        book.grant_extension(SLUG, "cy")
    assert f"cy, {SLUG}" not in command(course, "dsviz", "grade")
    assert "cy,cy,cy,,1," in (course / "graded/grades.csv").read_text("utf-8")


def test_files_that_changed_after_the_deadline_need_a_review_whatever_their_stated_time(course):
    due = datetime.now(UTC) - timedelta(hours=2)
    set_due(course, due)
    submit(course, "eve", 2, due - timedelta(hours=1))
    submit(course, "ben", 2, datetime.now(UTC))
    submit(course, "mal", 2, "no time")
    (course.parent / f"exchange/fall/inbound/sam+{SLUG}+2026-01-01 10:00:00 UTC+x").symlink_to(
        course
    )
    command(course, "nbgrader", "collect", SLUG)
    command(course, "nbgrader", "autograde", SLUG, status=1)  # nbgrader cannot read mal's time
    said = command(course, "nbgrader", "export", status=1)
    assert exported(course) == {"ben": "1.5", "eve": "", "mal": ""}
    assert "but its files in nbgrader's exchange changed on" in said
    assert "The time 'no time' in the name of its folder" in said


def test_a_link_in_the_exchange_is_not_followed(course):
    set_due(course, datetime.now(UTC) + timedelta(hours=1))
    for student in ("ada", "eve"):
        submit(course, student, 2, datetime.now(UTC))
    [own], [other] = (
        course.parent.glob(f"exchange/*/inbound/{who}*/{NB}") for who in ("eve", "ada")
    )
    own.unlink()
    own.symlink_to(other)
    assert "which is a link" in command(course, "nbgrader", "collect", SLUG)
    assert [path.parts[-3] for path in course.glob(f"submitted/*/*/{NB}")] == ["ada"]
    command(course, "dsviz", "grade")
    assert "links are not followed" in (course / "graded/marks.csv").read_text("utf-8")


def test_a_new_term_collects_nothing_of_the_last_one(course):
    set_due(course, datetime.now(UTC) + timedelta(hours=1))
    submit(course, "ada", 2, datetime.now(UTC))
    graded(course)
    assert "generate_assignment" in command(course, "dsviz", "new-term")
    command(course, "nbgrader", "generate_assignment", SLUG)
    submit(course, "ada", 1, datetime.now(UTC))
    graded(course)
    assert exported(course) == {"ada": "1.0"}
