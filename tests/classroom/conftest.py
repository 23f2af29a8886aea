from contextlib import contextmanager
from pathlib import Path

import pytest
from classroom.terms import Remembering
from classroom.test_students import put

from dsviz.commands import _grade_class
from dsviz.commands.cli import main


@pytest.fixture(autouse=True)
def _own_folder(tmp_path, monkeypatch):
    """Grading a class uses the secret of the current folder, or creates one there."""
    monkeypatch.chdir(tmp_path)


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
