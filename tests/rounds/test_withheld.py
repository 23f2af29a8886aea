"""What gives away a design problem is in no file that a class gets, unless it gets solutions."""

import gzip
import io
import re
from zipfile import ZipFile, is_zipfile

import pytest
from web_support import build_site

from dsviz.content._rounds import rounds
from dsviz.lesson._round import WITHHELD
from dsviz.problems._texts import debrief_of
from dsviz.rounds._answer import answer_of
from dsviz.student_package.contents import student_files

GRADED, FREE = "P1-url-shortener", "R1-ride-matching"


def phrases(slug):
    """Return some words from each part of a round's answer, which no markup or escape splits."""
    answer = answer_of(rounds()[slug])
    model = (answer.folder / "model.py").read_text("utf-8")
    texts = [*answer.markdown.split("\n### ")[1:-1], model]
    texts += [one["working"] for one in answer.estimates.values()]
    texts += [one[part] for one in answer.follow_ups for part in ("question", "because")]
    return [max(re.findall(r"\w[\w ,]+\w", text), key=len).encode() for text in texts]


def unpacked(content):
    if is_zipfile(file := io.BytesIO(content)):
        archive = ZipFile(file)
        return b"\n".join(unpacked(archive.read(name)) for name in archive.namelist())
    return gzip.decompress(content) if content[:2] == b"\x1f\x8b" else content


def text_of(files):
    return b"\n".join(map(unpacked, files))


def files_in(folder):
    return [path.read_bytes() for path in folder.rglob("*") if path.is_file()]


@pytest.mark.guard
@pytest.mark.parametrize("solutions", [False, True])
def test_the_package_has_a_graded_rounds_answer_only_with_the_solutions(solutions):
    files = student_files(solutions=solutions)
    text = text_of(files.values())
    for slug, about in rounds().items():
        is_given = solutions or not about.has_lab
        assert [one for one in phrases(slug) if (one in text) != is_given] == []
        assert (f"dsviz/rounds/{about.folder.name}/answer/figure.svg" in files) == is_given


@pytest.mark.parametrize("solutions", [False, True])
def test_so_do_the_site_its_search_and_its_booklet(tmp_path, solutions):
    names = [f"interview/{GRADED}", f"interview/{FREE}", f"labs/{GRADED}", "prepare", "course/23"]
    build_site(tmp_path, "--class", *(["--solutions"] if solutions else []), *names)
    site, search = text_of(files_in(tmp_path)), text_of(files_in(tmp_path / "search"))
    debrief = debrief_of(GRADED)["idea"][0]["text"].strip()[:60].encode()

    assert [one for one in [*phrases(GRADED), debrief] if (one in site) != solutions] == []
    assert [one in search for one in (phrases(GRADED)[0], debrief)] == [solutions] * 2
    assert phrases(FREE)[0] in search
    opened = (tmp_path / f"course/interview/{GRADED}/answer.json").read_bytes()
    assert [phrases(GRADED)[0] in opened, WITHHELD.encode() in opened] == [solutions, not solutions]
    assert b"#question-23-W1" in search
    assert "At the whiteboard" in (tmp_path / "review/booklet.html").read_text("utf-8")
    lesson = (tmp_path / "course/23-caching.html").read_text("utf-8")
    assert 'alt="Player(' not in lesson
    assert "decisive moment of the recorded run" not in lesson
