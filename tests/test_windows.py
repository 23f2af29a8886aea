"""What Windows lacks does not stop a lesson, or a learner's own grade."""

import json
import os
import shutil
import socket
import subprocess
import sys
import zipfile

import pytest
from labtools import ROOT, answers, notebook
from marked import solution

from dsviz import doctor
from dsviz.commands.cli import main
from dsviz.engines import capabilities, sqlite
from dsviz.grading.grade import grade
from dsviz.grading.lab import lab_named
from dsviz.grading.sandbox._threads import ThreadNursery
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.submission import Submission

LAB = "00-your-first-node"


@pytest.fixture
def no_sandbox(monkeypatch):
    monkeypatch.delattr(socket, "send_fds")


def saved(folder, extra=""):
    """Save the solved lab, with more code in its last graded class cell."""
    cells = dict(solution(lab_named(LAB)).cells)
    last = [name for name, source in cells.items() if "class Server(" in source][-1]
    cells[last] += extra
    path = folder / f"{LAB}.ipynb"
    path.write_text(json.dumps(notebook(LAB, cells)), encoding="utf-8")
    return path


def test_what_notebooks_and_commands_import_needs_no_module_of_unix():
    script = """
import importlib, pkgutil, subprocess, asyncio, sys
sys.modules.update(dict.fromkeys(["pwd", "grp", "fcntl", "resource", "termios"]))
import dsviz.commands, dsviz.engines
for package in (dsviz.commands, dsviz.engines):
    for module in pkgutil.walk_packages(package.__path__, package.__name__ + "."):
        if not module.name.endswith((".worker", ".consumer")):
            importlib.import_module(module.name)
"""
    subprocess.run([sys.executable, "-c", script], check=True)


def test_a_missing_module_of_python_is_not_blamed_on_the_version_of_dsviz(monkeypatch):
    def fail(name):
        raise ModuleNotFoundError(name="pwd")

    monkeypatch.setattr(capabilities.importlib, "import_module", fail)
    assert (
        capabilities.available("pg").problem == "it needs the module pwd, which this Python lacks"
    )


def test_sqlite_runs_without_a_workspace(monkeypatch):
    monkeypatch.setattr(sqlite, "unsupported", lambda: "this is Windows")
    monkeypatch.delattr(sqlite, "Workspace")
    log = sqlite.write(rows=50)
    assert (log.reopen().lost, log.reopen(cut=1).lost) == (0, 1)
    assert sqlite.syncs() is None
    log.close()
    assert not log.folder.exists()


def test_a_learner_gets_a_practice_grade(no_sandbox, tmp_path, capfd):
    path = saved(tmp_path, '\n\nprint("naïve → noise")')
    assert (
        main(["grade", str(path), "--no-sandbox", "--html", str(tmp_path / "feedback.html")]) == 0
    )
    said = capfd.readouterr().out
    assert said.startswith(f"{LAB}: 10 of 10 points")
    assert "for practice only" in said
    assert "WSL 2" in said
    assert "without a sandbox" in (tmp_path / "feedback.html").read_text(encoding="utf-8")
    assert "WSL 2" in doctor._check_grading().advice


@pytest.mark.parametrize("lab", [LAB, "05-idempotence"])
def test_threads_give_the_marks_and_feedback_of_the_sandbox(lab):
    answer = answers("wrong", lab)[0]
    submission = Submission(answer.lab, answer.cells)
    threads, sandbox = (
        grade(submission, _start=ThreadNursery).to_dict(),
        grade(submission).to_dict(),
    )
    assert threads.pop("isolation") == "none"
    assert sandbox.pop("isolation") != "none"
    assert threads == sandbox
    assert threads["points"] <= 6


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ("__import__('threading').Event().wait(20)", "did not return within 3 seconds"),
        ("raise SystemExit", "its process ended"),
    ],
)
def test_a_handler_that_never_returns_fails_its_check(body, message):
    from dsviz.grading.grade import Bench

    lab = lab_named(LAB)
    cells = dict(solution(lab).cells)
    last = [name for name, source in cells.items() if "class Server(" in source][-1]
    cells[last] += f"\n\nclass Server(Server):\n    def on_start(self):\n        {body}\n"
    with Bench(Submission(lab, cells), explain=False, _start=ThreadNursery) as bench:
        mark = bench.mark(next(check for check in lab.checks if check.points))
    assert not mark.holds
    assert message in mark.sentence


def test_a_connection_without_the_token_runs_nothing():
    nursery = ThreadNursery({})
    try:
        nursery.fork().close()
        with socket.create_connection(("127.0.0.1", nursery._port), 10) as stranger:
            stranger.sendall(b"0" * 32)
            assert stranger.recv(1) == b""
    finally:
        nursery.close()


@pytest.mark.parametrize(
    "words",
    [
        ["class"],
        ["class.zip"],
        ["class", "--roster", "roster.csv"],
        [f"class/{LAB}.ipynb", "--gradescope", "results.json"],
    ],
)
def test_other_peoples_work_is_refused(no_sandbox, tmp_path, monkeypatch, capsys, words):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "class").mkdir()
    with zipfile.ZipFile("class.zip", "w") as archive:
        archive.write(saved(tmp_path / "class"), "ada.ipynb")
    assert main(["grade", *words]) == 2
    assert "use WSL 2" in capsys.readouterr().err
    assert sorted(os.listdir()) == ["class", "class.zip"]


def test_nothing_else_grades_without_the_sandbox(no_sandbox):
    with pytest.raises(InfrastructureError, match="use WSL 2"):
        grade(solution(lab_named(LAB)))


@pytest.mark.slow
@pytest.mark.skipif(
    not (shutil.which("wine") and shutil.which("micromamba")),
    reason="needs Debian's wine and wine64, and micromamba",
)
def test_under_wine_every_lesson_runs_and_a_solved_lab_gets_its_grade(tmp_path):
    command = ["bash", ROOT / "tests/wine.sh", tmp_path, ROOT / "tests/smoke.py"]
    environment = os.environ | {"PY": sys.executable}
    # Windows writes to a pipe in its code page, and the installers write UTF-8.
    done = subprocess.run(command, capture_output=True, errors="backslashreplace", env=environment)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "10 of 10 points" in done.stdout
    assert done.stdout.count(".ipynb: ok") == len(list((ROOT / "course").rglob("*.ipynb")))
