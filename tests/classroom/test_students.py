"""A class as it comes from people, browsers and learning platforms: nobody is lost."""

import io
import json
import re
import struct
import time
from pathlib import Path
from types import SimpleNamespace
from zipfile import ZIP_DEFLATED, ZIP_LZMA, ZipFile

import pytest
from labtools import notebook

from dsviz.classroom.course.creating import secret_in
from dsviz.classroom.nbgrader.handed_in import by_names_of_labs
from dsviz.classroom.platforms import packed
from dsviz.classroom.submissions import folders as students
from dsviz.classroom.submissions.folders import notebooks_in, submission_at, submissions
from dsviz.classroom.submissions.layout import entry_of
from dsviz.commands._grade_class import Options, grade_class
from dsviz.errors import DsvizError

SLUG = "04-quorum"
WORK = json.dumps(notebook(SLUG, {"store": "x = 1"}))
MOODLE = "_assignsubmission_file"


def zipped(files: dict[str, str | bytes], how: int = ZIP_DEFLATED) -> bytes:
    raw = io.BytesIO()
    with ZipFile(raw, "w", how) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return raw.getvalue()


def put(root: Path, files: dict[str, str | bytes]) -> Path:
    for name, content in files.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return root


def taken(root: Path) -> dict[str, str]:
    """Return what comes of each student: the lab that will be graded, or why there is no mark."""
    found: dict[str, str] = {}
    for submitter, path in submissions(root):
        entry = entry_of(submitter, path, root)
        assert submitter.label not in found
        found[submitter.label] = entry.problem or entry.lab
    return found


def test_a_class_from_moodle(tmp_path):
    put(tmp_path, {
        f"Zoë Müller_12{MOODLE}/{SLUG}.ipynb": WORK,
        f"Ada Byron_13{MOODLE}/{SLUG}.ipynb.json": WORK,
        f"Li Wei_14{MOODLE}/{SLUG}.zip": zipped({f"{SLUG}/{SLUG}.ipynb": WORK}),
        f"Sam Poe_15{MOODLE}/{SLUG}.IPYNB": WORK,
        "Sam Poe_15_assignsubmission_onlinetext/onlinetext.html": "I hope it works",
        f"Bo Ek_16{MOODLE}_{SLUG}.ipynb.txt": WORK,
    })  # fmt: skip
    names = ("Ada Byron_13", "Bo Ek_16", "Li Wei_14", "Sam Poe_15", "Zoë Müller_12")
    assert taken(tmp_path) == {name + MOODLE: SLUG for name in sorted(names)}


@pytest.mark.parametrize("as_zip", [False, True])
def test_a_class_from_canvas(tmp_path, as_zip):
    files = {
        f"byronada_12_901_{SLUG}.ipynb": WORK,
        f"poesam_LATE_13_902_{SLUG}-1.ipynb": WORK,
        "weili_14_903_essay.pdf": "%PDF",
    }
    root = tmp_path / "submissions.zip"
    if as_zip:
        put(tmp_path, {root.name: zipped(files)})
    else:
        put(tmp_path / "submissions", files)
    for place in (root, tmp_path) if as_zip else (tmp_path / "submissions", tmp_path):
        found = taken(place)
        assert "is not a notebook" in found.pop("weili_14")
        assert found == {"byronada_12": SLUG, "poesam_13": SLUG}


def test_names_that_people_and_browsers_make(tmp_path):
    bare = json.loads(WORK)
    bare["metadata"] = {}  # then the name alone says which lab it is
    put(tmp_path, {
        f"ada/{SLUG} (1).ipynb": json.dumps(bare),
        f"bo/{SLUG}.json": WORK,
        f"cleo/{SLUG}": WORK,
        f"dan/{SLUG}.ipynb": json.dumps(bare).encode("utf-16"),
        "eve.zip": zipped({"all/of/it.zip": zipped({f"{SLUG}.ipynb": WORK})}),
        "finn.ipynb": WORK,
    })  # fmt: skip
    assert taken(tmp_path) == dict.fromkeys(("ada", "bo", "cleo", "dan", "eve", "finn"), SLUG)


def test_what_systems_add_is_no_student(tmp_path):
    junk = ("__MACOSX/._ada", ".DS_Store", "Thumbs.db", "desktop.ini", "._ada.ipynb", ".gitignore")
    inner = zipped({f"{SLUG}.ipynb": WORK, f"__MACOSX/._{SLUG}.ipynb": "x", ".DS_Store": "x"})
    put(tmp_path, {"ada.zip": inner} | dict.fromkeys(junk, "x"))
    assert taken(tmp_path) == {"ada": SLUG}


def test_a_course_folder_means_what_was_submitted(tmp_path):
    put(tmp_path, {
        f"submitted/ada/{SLUG}/{SLUG}.ipynb": WORK,
        f"submitted/bo/{SLUG}/mine.ipynb": WORK,
        f"source/{SLUG}/{SLUG}.ipynb": WORK,
    })  # fmt: skip
    assert taken(tmp_path) == {"ada": SLUG, "bo": SLUG}


def test_who_has_no_mark_is_named_and_the_status_says_so(tmp_path, capsys):
    (tmp_path / "in" / "ada").mkdir(parents=True)
    put(tmp_path / "in", {"bo/essay.pdf": "%PDF", f"cleo/{SLUG}.zip": b"PK\x03\x04 cut off"})
    assert grade_class([tmp_path / "in"], Options(tmp_path / "out", jobs=1)) == 1
    said = capsys.readouterr().out
    assert re.findall(r"Not graded: (\w+)", said) == ["ada", "bo", "cleo"]
    assert "ada is an empty folder" in said
    assert "essay.pdf is not a notebook" in said
    assert "is truncated; ask the student to resubmit it" in said
    grades = (tmp_path / "out" / "grades.csv").read_text().splitlines()
    assert [line.partition(",")[0] for line in grades[2:]] == ["ada", "bo", "cleo"]


def test_with_one_lab_wanted_who_has_only_others_is_named(tmp_path, capsys):
    put(tmp_path, {"in/ada/18-write-ahead-log/18-write-ahead-log.ipynb": "{}", "in/bo/a.pdf": "x"})
    assert grade_class([tmp_path / "in"], Options(tmp_path / "out", jobs=1, lab=SLUG)) == 1
    assert re.findall(r"Not graded: (\w+)", capsys.readouterr().out) == ["ada", "bo"]


# Zips that are no friends ----------------------------------------------------------------------


def test_no_name_in_a_zip_leads_out_of_it(tmp_path):
    names = (f"../../{SLUG}.ipynb", f"/etc/{SLUG}.ipynb", f"a\\..\\b\\{SLUG}.ipynb")
    put(tmp_path / "in", {"ada.zip": zipped(dict.fromkeys(names, WORK))})
    before = sorted(tmp_path.rglob("*"))
    found = [
        path.relative_to(tmp_path / "in" / "ada.zip") for _, path in submissions(tmp_path / "in")
    ]
    assert [str(path) for path in found] == [
        f"{SLUG}.ipynb",
        f"a/b/{SLUG}.ipynb",
        f"etc/{SLUG}.ipynb",
    ]
    assert sorted(tmp_path.rglob("*")) == before


def claims(count: int, length: int) -> bytes:
    """Return a zip whose last lines claim so many files and so long a table of contents."""
    made = bytearray(zipped({"a": "b"}))
    at = made.rfind(b"PK\x05\x06")
    struct.pack_into("<HHL", made, at + 8, count, count, length)
    return bytes(made)


REFUSED = {
    "too many files": (claims(65_000, 90), "contains more than 60,000 files"),
    "a long table of contents": (claims(1, 30_000_000), "contains more than 60,000 files"),
    "too deep": (
        zipped({"b.zip": zipped({"c.zip": zipped({"d.zip": zipped({"x.ipynb": WORK})})})}),
        "is nested inside more than 2 other zip files",
    ),
    "no notebook": (
        zipped({"a.txt": "a", "b.txt": "b"}),
        "contains no notebook, only a.txt, b.txt",
    ),
    "unusual": (zipped({"a.ipynb": WORK}, ZIP_LZMA), "uses an unsupported compression method"),
    "no zip": (b"Rar!", "is not a zip file"),
    "empty": (zipped({}), "is an empty zip"),
}


@pytest.mark.parametrize("kind", REFUSED)
def test_a_zip_that_cannot_be_taken_is_refused_at_once_and_by_name(kind, tmp_path):
    content, reason = REFUSED[kind]
    put(tmp_path, {"ada.zip": content})
    begin = time.process_time()
    assert reason in taken(tmp_path)["ada"]
    assert time.process_time() - begin < 1


def test_limits_of_one_student(tmp_path, monkeypatch):
    put(tmp_path, {"ada.zip": zipped({f"{n}.ipynb": WORK for n in range(4)}), "bo.ipynb": WORK})
    monkeypatch.setattr(students, "MOST_NOTEBOOKS", 3)
    assert "ada.zip contains more than 3 notebooks" in taken(tmp_path)["ada"]
    monkeypatch.setattr(students, "MOST_NOTEBOOKS", 4)
    monkeypatch.setattr(students, "MOST_BYTES", 3 * len(WORK))
    assert "bytes of notebooks" in taken(tmp_path)["ada"]
    assert taken(tmp_path)["bo"] == SLUG


def test_a_notebook_in_a_zip_is_as_large_as_one_beside_it_may_be(tmp_path, monkeypatch):
    put(tmp_path, {"ada.zip": zipped({f"{SLUG}.ipynb": WORK})})
    monkeypatch.setattr(packed, "MAX_BYTES", 100)
    assert "is larger than 100 bytes; clear its outputs" in taken(tmp_path)["ada"]


def test_a_mac_writes_names_in_utf8_without_saying_so(tmp_path):
    made = zipped({f"Zo?_1{MOODLE}/a.ipynb": WORK}).replace(b"Zo?", b"Zo\x89")
    assert taken(put(tmp_path, {"c.zip": made}) / "c.zip") == {f"Zoë_1{MOODLE}": SLUG}
    made = zipped({f"Zo??_1{MOODLE}/a.ipynb": WORK}).replace(b"Zo??", "Zoë".encode())
    assert taken(put(tmp_path, {"d.zip": made}) / "d.zip") == {f"Zoë_1{MOODLE}": SLUG}


# One notebook, and nbgrader --------------------------------------------------------------------


def test_one_notebook_can_be_graded_again_where_it_lies(tmp_path):
    put(tmp_path, {"ada.zip": zipped({f"{SLUG}.ipynb": WORK}), "b.ipynb": WORK.encode("utf-16")})
    for path in ("ada.zip/04-quorum.ipynb", "b.ipynb"):
        assert submission_at(tmp_path / path).cells["store"] == "x = 1"
    with pytest.raises(DsvizError, match="does not exist"):
        submission_at(tmp_path / "nobody.ipynb")


@pytest.mark.parametrize("name", [f"{SLUG}-bo.ipynb", "final.IPYNB", f"{SLUG}.ipynb.txt", "my.zip"])
def test_nbgrader_takes_a_notebook_of_any_name(tmp_path, name):
    content = zipped({"x.ipynb": WORK}) if name == "my.zip" else WORK
    folder = put(tmp_path, {f"bo/{SLUG}/{name}": content}) / "bo" / SLUG
    course = SimpleNamespace(assignment_id=SLUG, student_id="*", notebook_id="*")
    autograde = SimpleNamespace(
        coursedir=course,
        assignments={},
        _format_source=lambda lab, student: str(tmp_path / student / lab),
    )
    by_names_of_labs(autograde)
    assert autograde.assignments == {str(folder): [str(folder / f"{SLUG}.ipynb")]}
    [found] = notebooks_in(folder)
    assert submission_at(found).cells["store"] == "x = 1"


def test_an_editors_mark_makes_no_other_secret(tmp_path):
    put(tmp_path, {"a": "0123456789abcdef\n", "b": b"\xef\xbb\xbf0123456789abcdef\r\n"})
    assert secret_in(tmp_path / "a") == secret_in(tmp_path / "b")
