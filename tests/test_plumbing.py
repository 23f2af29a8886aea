"""The small helpers that the whole package shares."""

import os

import pytest

from dsviz._files import write_atomically
from dsviz._prose import counted, joined
from dsviz.errors import DsvizError, listed
from dsviz.slides import reveal


def test_a_file_is_written_with_its_folder(tmp_path):
    path = tmp_path / "new" / "file"
    write_atomically(path, "é\udcff")
    assert path.read_bytes() == "é".encode() + rb"\udcff"
    assert list(path.parent.iterdir()) == [path]


@pytest.mark.parametrize("error", [OSError, KeyboardInterrupt])
@pytest.mark.parametrize("step", ["fsync", "replace"])
def test_a_failed_write_leaves_only_the_old_file(tmp_path, monkeypatch, step, error):
    def fail(*_):
        raise error

    path = tmp_path / "file"
    path.write_bytes(b"old")
    monkeypatch.setattr(os, step, fail)
    with pytest.raises(error):
        write_atomically(path, b"new")
    assert {file: file.read_bytes() for file in tmp_path.iterdir()} == {path: b"old"}


@pytest.mark.skipif(os.name != "posix", reason="the stand-in for npm is a shell script")
@pytest.mark.parametrize(
    ("script", "message"),
    [
        ("echo offline >&2; exit 1", r"could not download reveal.*\(offline\).*or run `npm pack"),
        ("while :; do :; done", "no response in 1 s"),
        ("echo other > reveal.tgz", "has the wrong checksum"),
    ],
)
def test_a_failed_download_says_why(tmp_path, monkeypatch, script, message):
    (tmp_path / "npm").write_text(f"#!/bin/sh\n{script}\n")
    (tmp_path / "npm").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("dsviz._npm.TIMEOUT", 1)
    monkeypatch.setattr(reveal, "cached_package", lambda: tmp_path / "reveal.tgz")
    with pytest.raises(DsvizError, match=message):
        reveal.reveal_files()


def test_plurals():
    assert [counted(n, "write") for n in (0, 1, 1200)] == ["0 writes", "1 write", "1,200 writes"]
    assert counted(2, "entry", "entries") == "2 entries"


def test_lists():
    assert [joined("cba"[:n]) for n in range(4)] == ["none", "c", "c and b", "c, b and a"]
    assert joined([], "nothing") == "nothing"
    assert joined(["a and b", "c"], before_last=", and ") == "a and b, and c"
    assert listed({3, 1, 2}) == "1, 2 and 3"
