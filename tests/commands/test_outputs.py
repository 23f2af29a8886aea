"""No command replaces a file that it did not write, or leaves half of one."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from dsviz.commands.cli import main

RUN = str(Path(__file__).parents[1] / "released/found-run-2.json")


@pytest.fixture(autouse=True)
def folder(tmp_path, tmp_path_factory, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path_factory.mktemp("home")))
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    ("words", "name"),
    [
        (["replay", RUN, "--save", "run.html"], "run.html"),
        (["classroom", "."], "nbgrader_config.py"),
    ],
)
def test_somebody_elses_file_stops_a_command_before_its_work(words, name, tmp_path, capsys):
    (tmp_path / name).write_text("mine")
    assert main(words) == 2
    out, err = capsys.readouterr()
    assert (out, err.count("\n")) == ("", 1)
    assert [path.read_text() for path in tmp_path.iterdir()] == ["mine"]


def test_a_changed_wheel_is_neither_replaced_nor_removed(tmp_path):
    assert main(["student-package", "."]) == 0
    (wheel,) = tmp_path.iterdir()
    wheel.write_text("mine")
    for _ in range(2):  # each build has a new version, and removes only an untouched one
        assert main(["student-package", "."]) == 0
        assert (wheel.read_text(), len([*tmp_path.iterdir()])) == ("mine", 2)


@pytest.mark.parametrize("name", ["run.html", "run.png"])
def test_a_run_can_be_saved_twice(name, capsys):
    for _ in range(2):
        assert main(["replay", RUN, "--save", name]) == 1
        assert f"saved {name}\n" in capsys.readouterr().out


@pytest.mark.parametrize(
    "words",
    [
        ["replay", RUN, "--save", "run.html"],
        ["exam", "11", "--title", "Midterm", "--forms", "30"],
        ["classroom", "fall"],
    ],
    ids=lambda words: words[0],
)
def test_a_file_that_does_not_fit_leaves_one_message_and_nothing_else(words, tmp_path):
    prlimit = shutil.which("prlimit") or pytest.skip("needs prlimit")
    (tmp_path / "course.secret").write_text("a long and random course secret")
    command = [prlimit, "--fsize=40000", sys.executable, "-B", "-m", "dsviz", *words]
    done = subprocess.run(command, capture_output=True, text=True)
    assert (done.returncode, done.stderr.count("\n")) == (2, 1), done.stderr
    assert [path.name for path in tmp_path.iterdir()] == ["course.secret"]
