"""Cleaning up ends and deletes only what it has started or written."""

import json
import time
from multiprocessing import get_context

import pytest

from dsviz.classroom.reports.question_sheets import _write_pages
from dsviz.classroom.workers.many import local
from dsviz.grading.release import release


def write(folder, names, text=""):
    for name in names:
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)


def files_in(folder):
    return {path.relative_to(folder).as_posix() for path in folder.glob("*/*")}


def test_an_interrupted_pool_spares_the_callers_other_processes():
    other = get_context("spawn").Process(target=time.sleep, args=(60,))

    def interrupted():
        with local(1):
            other.start()
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        interrupted()
    other.join(0.5)
    survived = other.is_alive()
    other.kill()
    other.join()
    assert survived


def test_the_question_sheets_of_another_section_stay(tmp_path):
    kept = {"keys/ada.json", "keys/ada.html", "sheets/ada.html", "sheets/cover.html"}
    write(tmp_path, kept)
    _write_pages([], tmp_path)
    assert files_in(tmp_path) == kept


def test_only_the_notebook_of_a_removed_lab_is_deleted(tmp_path):
    kept = {"mine/mine.ipynb", "copy/99-old.ipynb", "99-old/notes.txt"}
    lab = json.dumps({"metadata": {"dsviz": {"lab": "99-old"}}})
    write(tmp_path, {*kept, "99-old/99-old.ipynb"}, lab)
    release(tmp_path / "no solutions", tmp_path)
    assert files_in(tmp_path) == kept
