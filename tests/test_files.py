"""The guard for output files, and private folders."""

import os
import subprocess
import sys

import pytest

from dsviz._files import check_output, private_folder, write_output
from dsviz.errors import DsvizError

pytestmark = pytest.mark.guard


@pytest.fixture(autouse=True)
def home(tmp_path_factory, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path_factory.mktemp("home")))


def test_an_output_is_replaced_until_somebody_changes_it(tmp_path):
    path = tmp_path / "run.html"
    path.touch()  # as mktemp leaves it
    write_output(path, "first")
    write_output(path, "second")
    assert path.read_text() == "second"
    assert os.listdir(tmp_path) == ["run.html"]
    path.write_text("second, with notes")
    with pytest.raises(DsvizError, match="move or delete it"):
        write_output(path, "third")
    assert path.read_text() == "second, with notes"


def test_a_copy_of_an_output_and_a_folder_are_refused(tmp_path):
    write_output(tmp_path / "run.html", "first")
    (tmp_path / "kept.html").write_text("first")
    for path in (tmp_path / "kept.html", tmp_path):
        with pytest.raises(DsvizError):
            check_output(path)


def test_an_output_is_recognized_after_its_folder_has_moved(tmp_path):
    write_output(tmp_path / "old/run.html", "first")
    write_output((tmp_path / "old").rename(tmp_path / "new") / "run.html", "second")


def test_a_link_and_a_pipe_stay_what_they_are(tmp_path):
    (tmp_path / "link").symlink_to("target")
    write_output(tmp_path / "link", "text")
    assert (tmp_path / "target").read_text() == "text"
    os.mkfifo(tmp_path / "pipe")
    reader = os.open(tmp_path / "pipe", os.O_RDONLY | os.O_NONBLOCK)
    write_output(tmp_path / "pipe", "text")
    assert os.read(reader, 10) == b"text"
    os.close(reader)


def test_a_private_folder_is_closed_to_other_users_and_to_git(tmp_path):
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    for name in ("grades.csv", "more.csv"):
        private_folder(tmp_path / "term" / "marks")
        (tmp_path / "term" / "marks" / name).touch()
    (tmp_path / "term" / "notes").touch()
    assert (tmp_path / "term" / "marks").stat().st_mode & 0o777 == 0o700
    status = subprocess.check_output(["git", "status", "-suall"], cwd=tmp_path, text=True)
    assert status == "?? term/notes\n"


def test_a_folder_with_other_files_is_made_private_only_on_request(tmp_path):
    tmp_path.chmod(0o755)
    (tmp_path / "notes").touch()
    with pytest.raises(DsvizError, match="choose a new folder"):
        private_folder(tmp_path)
    assert (os.listdir(tmp_path), tmp_path.stat().st_mode & 0o777) == (["notes"], 0o755)
    private_folder(tmp_path, adopt=True)
    assert tmp_path.stat().st_mode & 0o777 == 0o700


@pytest.mark.skipif(sys.platform != "linux", reason="needs /dev/full")
def test_output_to_a_full_disk_ends_with_one_message():
    with open("/dev/full", "w") as full:
        command = [sys.executable, "-m", "dsviz", "oncall", "--list"]
        done = subprocess.run(command, stdout=full, stderr=subprocess.PIPE, text=True)
    assert done.returncode == 2
    assert done.stderr.count("\n") == 1
    assert "free some space" in done.stderr
