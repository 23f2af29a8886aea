"""No encoding, damage or permission problem loses a learner's answers."""

import errno
import json
import os
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

import pytest
import quorum_runs

from dsviz import Player, lesson
from dsviz.answers import answer, forget, keep, kept
from dsviz.check.mission import Mission
from dsviz.sim.faults import Crash

pytestmark = pytest.mark.guard


ANSWERS = {"mine/E1": "größer – 5 €", "mine/E2": 3}
TEXT = json.dumps(ANSWERS, ensure_ascii=False, indent=1).replace("\n", "\r\n")
NOBODY = 65534


@pytest.fixture(autouse=True)
def file(monkeypatch):
    # Not tmp_path, because other users cannot enter its parent folder.
    with tempfile.TemporaryDirectory() as folder:
        monkeypatch.setenv("DSVIZ_HOME", folder)
        yield Path(folder) / "answers.json"


@contextmanager
def permissions(folder, mode):
    """Give the folder this mode, and drop root's privileges so that the mode is enforced."""
    user = os.geteuid()
    folder.chmod(mode)
    os.seteuid(user or NOBODY)
    try:
        yield
    finally:
        os.seteuid(user)
        folder.chmod(0o700)


def names(file):
    return sorted(path.name for path in file.parent.iterdir() if path.suffix != ".lock")


@pytest.mark.parametrize("mark", ["", "\ufeff"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be", "utf-32-le"])
def test_unicode_files_are_read_without_a_message(file, mark, encoding, capsys):
    file.write_bytes((mark + TEXT).encode(encoding))
    assert kept() == ANSWERS
    keep("new", 1)
    assert json.loads(file.read_text()) == ANSWERS | {"new": 1}
    assert names(file) == ["answers.json"]
    assert not capsys.readouterr().err


@pytest.mark.parametrize(
    ("encoding", "text"), [("cp1252", "größer – 5 €"), ("cp932", "表"), ("cp1251", "кворум")]
)
def test_code_page_is_set_aside_until_it_is_saved_as_utf8(file, encoding, text, capsys):
    content, aside = f'{{"text": "{text}"}}', file.with_suffix(".broken")
    file.write_bytes(content.encode(encoding))
    keep("new", 1)
    assert aside.read_bytes() == content.encode(encoding)
    assert capsys.readouterr().err.count("not saved as UTF-8") == 1
    aside.write_bytes(content.encode())
    assert (answer("text"), answer("new")) == (text, 1)


@pytest.mark.parametrize("data", [b'{"a": 1,', b"", b"[1]", b"\0" * 9, b"\xff\xfe{", b"[" * 9999])
def test_damaged_file_is_set_aside_and_reported_once(file, data, capsys):
    file.with_suffix(".broken").write_text("{earlier")
    file.write_bytes(data)
    assert kept() == {}
    keep("new", 1)
    assert kept() == {"new": 1}
    assert file.with_suffix(".broken").read_text() == "{earlier"
    assert file.with_suffix(".broken.2").read_bytes() == data
    (message,) = capsys.readouterr().err.splitlines()
    assert "answers.broken.2" in message
    assert "repair that file" in message


def test_repaired_file_is_restored(file):
    file.write_text('{"a": 1,')
    keep("b", 2)
    file.with_suffix(".broken").write_text('{"a": 1}')
    assert kept() == json.loads(file.read_text()) == {"a": 1, "b": 2}


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newer", [{}, {"mine/E2": 4}])
def test_good_file_set_aside_by_the_release_is_restored_once(file, encoding, newer, capsys):
    file.with_suffix(".broken").write_bytes(TEXT.encode(encoding))
    if newer:
        file.write_text(json.dumps(newer))
    assert kept() == json.loads(file.read_text()) == ANSWERS | newer
    assert forget() == 2
    assert kept() == {}
    assert file.with_suffix(".restored").read_bytes() == TEXT.encode(encoding)
    assert capsys.readouterr().err.count("were restored") == 1


def test_restoring_does_not_change_the_meaning_of_current_ticks(file):
    file.with_suffix(".broken").write_text('{"04-quorum/I1": [0], "04-quorum/I1/points": "own"}')
    file.write_text('{"04-quorum/I1": [4]}')
    assert kept() == {"04-quorum/I1": [4]}


def test_read_only_folder_keeps_answers_in_memory_until_it_is_writable(file, capsys):
    file.write_text('{"a": 1, "b": 2}')
    with permissions(file.parent, 0o555):
        keep("c", 3)
        assert forget("a") == 1
        assert kept() == {"b": 2, "c": 3}
    assert file.read_text() == '{"a": 1, "b": 2}'
    (message,) = capsys.readouterr().err.splitlines()
    assert "cannot be saved" in message
    assert "DSVIZ_HOME" in message
    assert kept() == json.loads(file.read_text()) == {"b": 2, "c": 3}


def test_unreadable_file_is_neither_moved_nor_replaced(file, capsys):
    file.write_text('{"a": 1}')
    file.chmod(0)
    with permissions(file.parent, 0o777):
        keep("b", 2)
        assert kept() == {"b": 2}
    assert names(file) == ["answers.json"]
    (message,) = capsys.readouterr().err.splitlines()
    assert "cannot be read (Permission denied)" in message
    file.chmod(0o600)
    assert kept() == json.loads(file.read_text()) == {"a": 1, "b": 2}


def test_damaged_file_in_a_read_only_folder_is_reported_once(file, capsys):
    file.write_text("{oops")
    with permissions(file.parent, 0o555):
        keep("a", 1)
        assert kept() == {"a": 1}
    assert file.read_text() == "{oops"
    (message,) = capsys.readouterr().err.splitlines()
    assert "damaged (invalid JSON at line 1, column 2)" in message


def test_click_shows_the_problem_in_the_widget_once(file, capsys):
    form = lesson.predict("mine/E1", "How many?")
    with permissions(file.parent, 0o555):
        form._on_message(form, {"do": "commit", "value": 1})
        assert "cannot be saved" in form._view["problem"]
        form._on_message(form, {"do": "commit", "value": 2})
        assert "problem" not in form._view
        assert answer("mine/E1") == 2
    assert not capsys.readouterr().err


def test_mission_that_cannot_be_saved_is_reported_in_the_player(file, monkeypatch):
    player = Player(quorum_runs.inversion(), seed=1, faults=())
    todo = lesson.missions("mine", [Mission("Crash r1.", lambda seen: bool(seen.faults))], player)
    file.write_text("{}")
    monkeypatch.setenv("DSVIZ_HOME", str(file))  # A file cannot be used as the folder.
    player._on_message(player, {"do": "inject", "fault": Crash("r1", at=50).to_dict()}, [])
    assert todo.done == [True]
    assert "DSVIZ_HOME" in player._view["problem"]


def test_invalid_value_is_rejected_and_does_not_block_later_answers():
    with pytest.raises(TypeError):
        keep("a", object())
    keep("b", 1)
    assert kept() == {"b": 1}


@pytest.mark.skipif(os.name != "posix", reason="Windows has no flock")
def test_two_kernels_that_save_at_once_lose_nothing(file):
    program = "from dsviz.answers import keep\nfor n in range(100): keep(f'{}/{{n}}', n)"
    kernels = [subprocess.Popen([sys.executable, "-c", program.format(name)]) for name in "ab"]
    assert [kernel.wait(60) for kernel in kernels] == [0, 0]
    assert len(json.loads(file.read_text())) == 200


def test_answers_are_saved_on_a_file_system_without_locks(file, monkeypatch):
    def refuse(*_):
        raise OSError(errno.ENOLCK, "No locks available")

    monkeypatch.setattr("fcntl.flock", refuse)
    keep("mine/E2", 3)
    assert json.loads(file.read_bytes())["mine/E2"] == 3
