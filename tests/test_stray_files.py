"""What an instructor keeps beside the course is not handed out, and an edited lesson is."""

import gzip
import io
import json
import os
import shutil
import subprocess
import sys
from zipfile import ZipFile

import nbformat
import pytest
from web_support import ROOT, need_npm

pytestmark = pytest.mark.guard


SECRET, EDIT = "midterm", "Our class meets on Mondays."
LESSON = "course/deep-dives/A-message-log/0-design-it.ipynb"  # the fastest to build
EXAM = f"course/25-{SECRET}.ipynb"
STRAY = (
    EXAM,
    f"course/deep-dives/A-message-log/0-design-it-{SECRET}.ipynb",
    f"labs/{SECRET}/{SECRET}.ipynb",
    f"labs/04-quorum/{SECRET}.ipynb",
    f"solutions/{SECRET}/{SECRET}.ipynb",
    f"solutions/04-quorum/{SECRET}.ipynb",
)


@pytest.fixture
def clone(tmp_path):
    """A copy of the repository with drafts of an exam, and a lesson with a new text and figure."""
    folder = tmp_path / "clone"
    for name in ("dsviz", "course", "labs", "solutions", "docs"):
        shutil.copytree(ROOT / name, folder / name)
    for name in ("pyproject.toml", "LICENSE", "README.md"):
        shutil.copy(ROOT / name, folder)
    (ROOT / "build").mkdir(exist_ok=True)
    (folder / "build").symlink_to(ROOT / "build")  # what npm has downloaded
    new = nbformat.v4
    cells = [
        new.new_markdown_cell(f"# {SECRET}\n![](figures/{SECRET}.svg)"),
        new.new_code_cell("1"),
    ]
    for name in STRAY:
        (folder / name).parent.mkdir(exist_ok=True)
        nbformat.write(new.new_notebook(cells=cells), folder / name)
    for name in (f"course/figures/{SECRET}.svg", f"solutions/04-quorum/{SECRET}.txt"):
        (folder / name).write_text(SECRET)
    lesson = nbformat.read(folder / LESSON, 4)
    lesson.cells[0].source += f"\n\n{EDIT}\n\n![Our room](../../figures/our%20room.svg)"
    nbformat.write(lesson, folder / LESSON)
    (folder / "course/figures/our room.svg").write_text("<svg/>")
    return folder


def run(clone, *words, status=0):
    env = os.environ | {"PYTHONPATH": str(clone)}
    command = [sys.executable, *map(str, words)]
    done = subprocess.run(command, cwd=clone, env=env, capture_output=True, text=True)
    assert done.returncode == status, done.stderr
    return done.stdout + done.stderr


def unpacked(name, data):
    if name.endswith((".zip", ".whl")):
        with ZipFile(io.BytesIO(data)) as archive:
            for inner in archive.namelist():
                yield from unpacked(f"{name}/{inner}", archive.read(inner))
    else:
        yield name, gzip.decompress(data) if name.endswith(".pf_fragment") else data


def files_with(text, folder):
    """Return the files that have a text in their name or content, including those in archives."""
    paths = (path for path in folder.rglob("*") if path.is_file())
    files = (one for p in paths for one in unpacked(str(p.relative_to(folder)), p.read_bytes()))
    return [name for name, data in files if text in name or text.encode() in data]


def listed(clone):
    return (clone / "dsviz/shipped.txt").read_text("utf-8")


def test_the_site_has_the_edited_lesson_and_nothing_stray(clone, tmp_path):
    need_npm()
    site = tmp_path / "site"
    said = run(clone, "-m", "dsviz.web", site, "A-message-log/0", SECRET)
    assert f"Left out {EXAM}" in said
    assert files_with(SECRET, site) == []
    assert LESSON.replace(".ipynb", ".html") in files_with(EDIT, site)
    shown = {path.name for path in (site / "course/figures").iterdir()}
    assert shown == {"our room.svg", *os.listdir(ROOT / "course/figures")}


def test_the_student_package_has_a_notebook_only_once_it_is_added(clone, tmp_path):
    run(clone, "-m", "dsviz.shipped", LESSON)
    run(clone, "-m", "dsviz", "student-package", tmp_path / "first")
    assert files_with(SECRET, tmp_path / "first") == []
    assert files_with(EDIT, tmp_path / "first")
    assert files_with("figures/our room.svg", tmp_path / "first")
    run(clone, "-m", "dsviz.shipped", "--add", EXAM)
    run(clone, "-m", "dsviz", "student-package", tmp_path / "second")
    found = {name.partition("notebooks/")[2] for name in files_with(SECRET, tmp_path / "second")}
    assert found >= {EXAM, f"course/figures/{SECRET}.svg"}


def test_slides_are_made_of_the_courses_own_notebooks(clone):
    program = "from dsviz.slides.build import notebooks; print(*notebooks())"
    decks = run(clone, "-c", program)
    assert "A-message-log-0-design-it" in decks.split()
    assert SECRET not in decks
    run(clone, "-m", "dsviz.shipped", "--add", EXAM)
    assert SECRET in run(clone, "-c", program)


def test_recording_an_edit_adds_no_notebook(clone):
    before = listed(clone)
    assert "use --add" in run(clone, "-m", "dsviz.shipped", LESSON, EXAM, status=2)
    assert listed(clone) == before


def test_make_notebooks_adds_no_notebook(clone):
    run(clone, "-m", "dsviz.authoring", EXAM)
    assert json.loads((clone / EXAM).read_bytes())["cells"][1]["outputs"]
    # Running all of them takes many minutes, so this only lists them.
    program = "import dsviz.authoring.execute as e; e.execute = id; e.main([])"
    chosen = run(clone, "-c", program)
    assert chosen.count(".ipynb") == len(listed(clone).splitlines())
    assert SECRET not in chosen
    run(clone, "-m", "dsviz.authoring._listings")
    assert [name for name in files_with(SECRET, clone / "dsviz") if ".pyc" not in name] == []


def test_make_labs_adds_a_new_lab_and_nothing_stray(clone):
    before = listed(clone)
    others = (line for line in before.splitlines(keepends=True) if "labs/04-quorum" not in line)
    (clone / "dsviz/shipped.txt").write_text("".join(others), "utf-8")
    program = "import dsviz.grading.release as r; r.pack = list; r.main()"  # packing is slow
    assert SECRET not in run(clone, "-c", program)
    assert listed(clone) == before
