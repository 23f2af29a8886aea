import os
import secrets
import shutil
from contextlib import contextmanager
from pathlib import Path

import pytest
from classroom.terms import Remembering
from classroom.test_students import put

from dsviz.classroom.course.creating import SECRET
from dsviz.classroom.course.folder import TRIED
from dsviz.classroom.workers import many
from dsviz.commands import _grade_class
from dsviz.commands.cli import main


@pytest.fixture(autouse=True)
def _own_folder(tmp_path, monkeypatch):
    """Grading a class uses the secret of the current folder, or creates one there."""
    monkeypatch.chdir(tmp_path)


@pytest.fixture(autouse=True)
def _without_fsync(monkeypatch):
    """No test cuts the power, and waiting for the disk took half of their time."""
    monkeypatch.setattr(os, "fsync", lambda _: None)


@pytest.fixture(autouse=True)
def _skip_if_bubblewrap_is_needed(monkeypatch):
    """`make test` needs no optional tool, and `make test-tools` repeats what it skips."""
    if not shutil.which("bwrap"):
        monkeypatch.setattr(many, "require_full_sandbox", lambda *_: pytest.skip("needs bwrap"))


@pytest.fixture(scope="session")
def share_trials(tmp_path_factory):
    """Give courses one secret and one list of passed trials, so that equal labs are tried once."""
    tried, secret = tmp_path_factory.mktemp("tried"), secrets.token_urlsafe(32)

    def share(course):
        (course / SECRET).write_text(secret, encoding="utf-8")
        (course / TRIED).symlink_to(tried)
        return course

    return share


@pytest.fixture
def dsviz(monkeypatch, capsys):
    """Put files into the current folder, and run a command. Returns its status and output."""

    @contextmanager
    def executor_of(*_):
        yield Remembering()

    monkeypatch.setattr(_grade_class, "executor_of", executor_of)
    monkeypatch.setattr(_grade_class, "with_progress", lambda results, *_: results)

    def run(*words, files=None):
        put(Path(), files or {})
        return main([*map(str, words)]), "".join(capsys.readouterr())

    return run
