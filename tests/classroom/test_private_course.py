"""A course folder is closed to other users and to git, and nbgrader's exchange still works."""

import os
import subprocess
import sys

import pytest

from dsviz.classroom.course.creating import make_course
from dsviz.grading.lab import all_labs

pytestmark = pytest.mark.guard


LAB = min(all_labs())


def staged(course):
    """Return the top-level names that `git add .` stages."""
    for words in (["init", "-q"], ["add", "."]):
        subprocess.run(["git", *words], cwd=course, check=True)
    names = subprocess.check_output(["git", "ls-files"], cwd=course, text=True).split()
    return {name.partition("/")[0] for name in names}


@pytest.mark.parametrize("exists", [False, True])
def test_a_course_is_private_whatever_is_added_to_it(tmp_path, exists):
    course = tmp_path / "fall"
    if exists:
        course.mkdir(mode=0o755)
    make_course(course)
    for name in ("roster.csv", "class.zip", "submitted/ada.ipynb", "late.py"):
        (course / name).touch()
    assert course.stat().st_mode & 0o777 == 0o700
    assert staged(course) == {".gitignore", "late.py", "nbgrader_config.py", "source"}


@pytest.mark.slow
def test_students_can_read_what_nbgrader_releases(tmp_path):
    course, exchange, home = (tmp_path / name for name in ("fall", "exchange", "ada"))
    make_course(course)
    home.mkdir()
    exchange.mkdir()
    exchange.chmod(0o777)

    def nbgrader(folder, *words):
        options = [f"--Exchange.root={exchange}", "--CourseDirectory.course_id=fall"]
        options.append(f"--Exchange.cache={tmp_path / 'cache'}")
        command = [sys.executable, "-m", "nbgrader", *words, *options]
        done = subprocess.run(command, cwd=folder, capture_output=True, text=True, umask=0o022)
        assert done.returncode == 0, done.stderr

    for step in ("generate_assignment", "release_assignment"):
        nbgrader(course, step, LAB)
    for step in ("fetch_assignment", "submit"):
        nbgrader(home, step, LAB)
    for step in ("collect", "autograde", "generate_feedback", "release_feedback"):
        nbgrader(course, step, LAB)
    nbgrader(course, "export")
    nbgrader(home, "fetch_feedback", LAB)

    assert list(home.glob(f"{LAB}/feedback/*/*.html"))
    [page], [lab] = exchange.glob("fall/feedback/*.html"), exchange.glob("fall/outbound/*/*.ipynb")
    for file in (page, lab):
        assert file.stat().st_mode & 0o004
        assert all(up.stat().st_mode & 0o001 for up in file.parents if up.is_relative_to(exchange))
    assert {"autograded", "feedback", "gradebook.db", "grades.csv"} < set(os.listdir(course))
    assert course.stat().st_mode & 0o777 == 0o700
    assert staged(course) == {".gitignore", "nbgrader_config.py", "release", "source"}
