"""The files in ``graded/``: damaged ones, those of earlier releases, and where the folder is."""

import json
import os
import shutil
import tarfile
from pathlib import Path

import pytest
from classroom.terms import Remembering, grades, worth
from classroom.test_gradebooks import FILE
from classroom.test_late_work import RULE, TERM
from classroom.test_nbgrader import command, exported
from classroom.test_platforms import NB, SLUG, table
from classroom.test_students import put
from labtools import released_lab
from nbgrader.api import Gradebook
from own_course import scale
from stored_samples import RELEASED

from dsviz.classroom.course.creating import make_course
from dsviz.classroom.submissions.notebooks import trimmed
from dsviz.grading.lab import lab_named
from dsviz.grading.submission import submitted

pytestmark = pytest.mark.guard


ROSTER = f'Student,ID,SIS Login ID,Section,{SLUG}\nPoints Possible,,,,10\n"Byron, Ada",41,a,A,\n'
WEEK = {f"in/byronada_41_1_{NB}": worth(2), "r.csv": ROSTER}


def derived_files():
    hidden = ("facts", ".derived.json", ".lock", ".gitignore")
    files = (one for one in Path("graded").rglob("*") if one.parts[1] not in hidden)
    return {one: one.read_bytes() for one in files if one.is_file() and one.suffix != ".zip"}


def cut_in_half(path):
    path.write_bytes(path.read_bytes()[: path.stat().st_size // 2])


@pytest.mark.parametrize("harm", [Path.unlink, cut_in_half])
def test_every_other_file_is_made_again(dsviz, harm):
    dsviz("grade", "in", "--roster", "r.csv", files=WEEK)
    shutil.rmtree("in")
    whole, count = derived_files(), Remembering.count
    for path in (*whole, archive := Path(f"graded/canvas-feedback-A-{SLUG}.zip")):
        harm(path)
    size = archive.stat().st_size if archive.exists() else 0
    assert (dsviz("grade")[0], Remembering.count, archive.stat().st_size > size) == (0, count, True)
    again = derived_files()
    assert {path: again[path] for path in whole} == whole
    aside = {path.name for path in again.keys() - whole.keys()}
    tables = {f"{name}-outdated-1.csv" for name in ("grades", "marks", f"canvas-A-{SLUG}")}
    assert aside == (tables if harm is cut_in_half else set())


@pytest.mark.parametrize("kind", ["identities", "attempts", "results", "cells", "exports", "blobs"])
def test_a_damaged_fact_is_named_and_the_others_go_on(dsviz, kind):
    dsviz("grade", "in", "--roster", "r.csv", files=WEEK)
    damaged = sorted(Path("graded/facts", kind).iterdir())
    for path in damaged:
        cut_in_half(path)
    status, said = dsviz("grade", "b", files={f"b/ben/{NB}": worth(1)})
    assert grades()["ben"] == "1"
    if kind not in ("results", "exports"):  # which this command has made again
        assert (status, any(f"{path} is damaged" in said for path in damaged)) == (1, True)
    for path in (one for one in damaged if f"{one} is damaged" in said):
        path.unlink(missing_ok=True)
    statuses = [dsviz("grade", "in", "--roster", "r.csv")[0] for _ in range(3)]
    assert (statuses[-1], grades()["byronada_41"]) == (0, "2")
    assert "numbers" in next(Path("graded/feedback").glob("byron*")).read_text("utf-8")


def test_a_stored_notebook_is_read_like_the_whole_one():
    for version in (2, 3):
        whole = released_lab(version)
        lab = lab_named(whole["metadata"]["dsviz"]["lab"])
        assert submitted(json.loads(json.dumps(trimmed(whole))), lab) == submitted(whole, lab)


def test_a_stored_notebook_keeps_the_outputs_that_choose_a_cell():
    record = {"version": 1, "time": 5, "cells": []}
    outputs = [
        {"data": {"text/plain": "✗ no", "image/png": "x" * 99}, "metadata": {"dsviz": record}}
    ]
    cells = [{"outputs": outputs}, {"outputs": [{"text": "fine"}]}, {}]
    kept = [cell.get("outputs") for cell in trimmed({"cells": cells})["cells"]]
    assert kept == [[{"metadata": {"dsviz": record}}, {"output_type": "error"}], [], None]


# Earlier releases -------------------------------------------------------------------------------

SUPPLIED = f'[submitted]\n4102 = {{ "{SLUG}" = 2026-10-13T08:00:00 }}\n'
OLD = {
    "75bfdb57": (
        "steps = []",
        {"lindjonas_4102": "2", "okaformira_4101": "2", "satoemi_4103": "0"},
    ),
    "018d5292": (
        TERM + RULE + SUPPLIED,
        {"lindjonas_4102": "1.5", "okaformira_4101": "2", "satoemi_4103": "6"},
    ),
}


def old_course(release, folder, with_nbgrader=False):
    """Return a course with what that release has left after grading three students each way."""
    make_course(folder)
    with tarfile.open(RELEASED / f"term-{release}.tar.xz") as archive:
        for member in filter(tarfile.TarInfo.isfile, archive):
            if with_nbgrader != member.name.startswith(("graded/", "in/", "roster")):
                put(folder, {member.name: archive.extractfile(member).read()})
                os.utime(folder / member.name, (member.mtime, member.mtime))
    os.chdir(put(folder, {"course.toml": OLD[release][0]}))
    return folder


@pytest.mark.parametrize("release", OLD)
def test_an_earlier_releases_folder_opens_whole(release, dsviz, tmp_path):
    old_course(release, tmp_path / "fall")
    before = {row["student"]: row for row in json.loads(Path("graded/marks.json").read_bytes())}
    pages = {who: Path("graded", row["feedback"]).read_text("utf-8") for who, row in before.items()}
    count = Remembering.count
    for _ in range(2):
        assert (dsviz("grade")[0], grades(), Remembering.count) == (0, OLD[release][1], count)
    for row in json.loads(Path("graded/marks.json").read_bytes()):
        old, page = before[row["student"]], Path("graded", row["feedback"]).read_text("utf-8")
        assert {key: row[key] for key in ("points", "checks", "notes")}.items() <= old.items()
        assert page.partition("<h2>Checks")[2] == pages[row["student"]].partition("<h2>Checks")[2]
    assert len(list(Path("graded/feedback").iterdir())) == 3
    assert not [*Path("graded").glob("*outdated*"), *Path("graded").glob("results")]

    # What was imported is no grade by hand, and is not offered again.
    files = {f"in/okaformira_4101_9_{NB}": worth(2, "again")}
    column = ("--column", "Lab 3") if release == "75bfdb57" else ()
    status, said = dsviz("grade", "in", "--roster", "roster.csv", *column, files=files)
    assert (status, "There is no new grade" in said, said.count(" keeps ")) == (0, True, 1), said
    assert grades().items() >= (OLD[release][1] | {"satoemi_4103": "6"}).items()
    assert len(grades()) == 4


def test_an_old_penalty_is_deducted_once_and_follows_an_extension(dsviz, tmp_path):
    old_course("018d5292", tmp_path / "fall")
    count = Remembering.count
    assert dsviz("grade", "in", "--roster", "roster.csv")[0] == 0
    assert (grades()["lindjonas_4102"], Remembering.count) == ("1.5", count)
    extension = f'[extensions]\nu1 = {{ "{SLUG}" = 2026-10-14 }}'
    said = dsviz("grade", files={"course.toml": OLD["018d5292"][0] + extension})[1]
    assert "3.00 -> 4 (overwritten): Lind, Jonas (4102)" in said
    page = next(Path("graded/feedback").glob("lind*")).read_text("utf-8")
    assert ("<strong>2</strong> of 10" in page, "which costs" in page) == (True, False)


def test_an_old_result_of_a_changed_lab_needs_its_download_or_a_review(dsviz, tmp_path):
    course = old_course("018d5292", tmp_path / "fall")
    dsviz("grade")
    scale(course, SLUG, 2)
    status, said = dsviz("grade")
    assert (status, "Grade its download again" in said) == (1, True)
    assert (dsviz("grade", "in")[0], grades()["okaformira_4101"]) == (0, "4")


def test_an_earlier_releases_folder_can_be_merged(dsviz, tmp_path):
    old_course("018d5292", tmp_path / "ta")
    os.chdir(put(tmp_path / "fall", {"course.toml": OLD["018d5292"][0]}))
    assert (dsviz("grade", "../ta/graded")[0], grades()) == (0, OLD["018d5292"][1])
    assert not Path("../ta/graded/facts").exists()


@pytest.mark.parametrize(
    ("sample", "points"), [("record-1.json", "2"), ("record-2.json", "2.5"), ("results/a.json", "")]
)
def test_the_other_stored_records_open(sample, points, dsviz):
    is_result = sample.startswith("results")
    content = (RELEASED / ("result-version1.json" if is_result else sample)).read_bytes()
    files = {f"graded/{sample if is_result else 'record.json'}": content, "graded/canvas.csv": "x"}
    if sample == "record-2.json":
        make_course(Path())
        scale(Path(), SLUG, 1.3)
        due = TERM.replace("2026-10-12", "2027-01-01T12:00:00")
        files["course.toml"] = due + RULE.replace("5", "10") + SUPPLIED.replace("4102", "zoe")
    assert dsviz("grade", "in", files=files | {"in/zoe.ipynb": worth(1)})[0] == 0
    old = json.loads(content) if is_result else json.loads(content)["results"][0]["row"]
    [row] = (r for r in json.loads(Path("graded/marks.json").read_bytes()) if r["student"] != "zoe")
    assert (row["points"], row["checks"]) == (old["points"], old["checks"])
    assert (points or str(old["points"])) in grades(old["lab"]).values()
    assert Path("graded/canvas.csv").read_text() == "x"


@pytest.mark.parametrize(("release", "ben"), [("75bfdb57", "2.0"), ("018d5292", "1.5")])
def test_an_earlier_releases_nbgrader_gradebook_opens_whole(release, ben, tmp_path):
    course = old_course(release, tmp_path / "fall", with_nbgrader=True)
    if release == "018d5292":
        put(course, {"course.toml": f'{TERM}{RULE}[extensions]\nada = {{ "{SLUG}" = 2026-10-14 }}'})
    before = table("grades.csv")
    command(course, "nbgrader", "export")
    assert (table("grades.csv"), exported(course)["ben"]) == (before, ben)
    assert "Grading" not in command(course, "nbgrader", "autograde", SLUG)
    command(course, "nbgrader", "generate_feedback", SLUG)
    page = (course / f"feedback/ben/{SLUG}/{SLUG}.html").read_text("utf-8")
    assert (f"Score: {ben} / 10" in page, "a former leader is fenced" in page) == (True, True)
    put(course, {f"submitted/cy/{SLUG}/{NB}": worth(1)})
    put(course, {f"submitted/cy/{SLUG}/timestamp.txt": "2026-10-12 11:00:00 UTC"})
    command(course, "nbgrader", "autograde", SLUG)
    command(course, "nbgrader", "export")
    assert exported(course) == {"ada": "2.0", "ben": ben, "cy": "6.0"}
    with Gradebook(f"sqlite:///{course / 'gradebook.db'}") as book:  # course.toml has it
        assert book.find_submission(SLUG, "ada").extension is None


@pytest.mark.parametrize(("text", "said"), [("{", "is damaged"), ('{"version": 6}', "upgrade")])
def test_a_record_that_cannot_be_read_is_left_alone(text, said, dsviz):
    status, printed = dsviz(
        "grade", "in", files={"graded/record.json": text, "in/a.ipynb": worth(0)}
    )
    assert (status, said in printed, Path("graded/record.json").read_text()) == (2, True, text)


# Finding the course -----------------------------------------------------------------------------


@pytest.fixture
def course(tmp_path):
    make_course(tmp_path / "fall")
    late = f"Lab_ada_attempt_2026-10-13-10-00-00_{NB}"
    return put(tmp_path / "fall", {"course.toml": TERM + RULE, f"week/3/in/{late}": worth(2)})


@pytest.mark.parametrize(("place", "path"), [("week/3", "in"), ("week/3/in", ".")])
def test_the_course_is_found_from_a_subfolder(dsviz, course, place, path):
    os.chdir(course / place)
    assert dsviz("grade", path)[0] == 0
    assert grades(folder=course / "graded") == {"ada": "1.5"}
    assert dsviz("decide", "ada", SLUG, "--points", 3)[0] == dsviz("new-lab", "mine")[0] == 0
    assert (course / "source/mine").is_dir()
    assert [*course.rglob("course.secret"), *course.rglob("graded")] == [
        course / "course.secret",
        course / "graded",
    ]


def test_a_package_that_is_built_in_a_subfolder_is_the_courses(dsviz, course):
    os.chdir(course / "week/3")
    (course / "course.toml").write_text("steps = 7")
    status, said = dsviz("student-package", "handout")
    assert (status, "course.toml" in said) == (2, True)


@pytest.mark.parametrize("place", ["submitted/eve", f"week/4/Eve Ito_7{FILE}"])
def test_a_students_course_is_passed_over(dsviz, course, place):
    os.chdir(put(course / place, {"course.toml": "planted", NB: worth(1)}))
    status, said = dsviz("grade", NB, "--quick")
    assert (status, str(course / "course.secret") in said) == (0, True)


def test_a_course_that_may_be_a_students_or_another_users_is_refused(dsviz, course, monkeypatch):
    os.chdir(put(course / "week/4/eve", {"course.toml": "planted", NB: worth(1)}))
    status, said = dsviz("grade", NB)
    assert (status, "could be a student's" in said) == (2, True)
    assert "would be inside the course" in dsviz("classroom", course / "spring")[1]
    os.chdir(course / "week/3")
    monkeypatch.setattr(os, "geteuid", lambda: course.stat().st_uid + 1)
    status, said = dsviz("grade", "in")
    assert (status, "belongs to another user" in said) == (2, True)
    assert not (course / "graded").exists()
