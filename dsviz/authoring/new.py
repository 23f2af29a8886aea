"""``make new LESSON=NN-slug``: all files of a lesson from templates; nothing is overwritten.

What it makes runs, is tested and is green from the first day, except for `dsviz.authoring.lint`,
which lists what is not yet written.
"""

from __future__ import annotations

import re
import sys
from importlib import invalidate_caches
from pathlib import Path
from string import Template
from typing import Any

import nbformat

from dsviz import shipped
from dsviz._prose import joined
from dsviz.authoring import _system
from dsviz.authoring.execute import execute
from dsviz.authoring.lesson_files import ROOT
from dsviz.authoring.plumbing import HIDE_INPUT
from dsviz.authoring.recordings import TAG as NOT_COMPARED_TAG
from dsviz.concepts import name_of
from dsviz.content import concepts
from dsviz.errors import DsvizError
from dsviz.grading._lab_data.guide import VERSION

TEMPLATES = Path(__file__).with_name("templates")
_LAB_FILES = (
    "__init__.py", "_cluster.py", "_properties.py", "_situations.py", "_steps.py", "_demo.py",
    "_search.py", "steps.toml", "narration.toml", "feedback.toml", "questions.toml",
)  # fmt: skip
_TAGS = (HIDE_INPUT, NOT_COMPARED_TAG, _system.TAG, "nbval-skip", "skip-execution")
SLUG = re.compile(r"\d\d-[a-z][a-z0-9]*(-[a-z0-9]+)*")


def places(slug: str) -> dict[str, str]:
    """Return for each template the file that is made of it, relative to the repository."""
    concept, tests = f"dsviz/concepts/{name_of(slug)}", f"tests/concepts/{slug}"
    return {
        "lesson.ipynb.txt": f"course/{slug}.ipynb",
        "content.toml.txt": f"{concept}/lesson.toml",
        "demos.py.txt": f"{concept}/demos.py",
        "stops.py.txt": f"{concept}/stops.py",
        "narration.toml.txt": f"{concept}/narration.toml",
        "playground.toml.txt": f"{concept}/playground.toml",
        "what_if.toml.txt": f"{concept}/what_if.toml",
        "what_ifs.toml.txt": f"{tests}/what_ifs.toml",
        "hunts.py.txt": f"{concept}/_hunts.py",
        "playground.py.txt": f"{concept}/playground.py",
        "test_lesson_code.py.txt": f"{tests}/test_lesson_code.py",
        "lab.ipynb.txt": f"solutions/{slug}/{slug}.ipynb",
        **{f"lab/{name}.txt": f"{concept}/lab/{name}" for name in _LAB_FILES},
        "test_lab.py.txt": f"{tests}/test_lab.py",
        "wrong.toml.txt": f"{tests}/wrong.toml",
    }


def new(slug: str, root: Path = ROOT) -> list[Path]:
    """Write the files of a lesson and return them; notebooks are not run yet.

    Raises DsvizError for a slug that is none or not the map's, and when one of the files exists
    already: then nothing is written at all.
    """
    if not SLUG.fullmatch(slug):
        raise DsvizError(f"LESSON={slug!r} must look like 19-log-based-storage")
    named = next((one.slug for one in concepts() if one.number == slug[:2]), slug)
    if slug != named:
        raise DsvizError(f"LESSON={slug!r}: concept {slug[:2]} is called {named} everywhere")
    files = {template: root / place for template, place in places(slug).items()}
    there = [str(path.relative_to(root)) for path in files.values() if path.exists()]
    if there:
        raise DsvizError(f"nothing was written, because these exist: {', '.join(there)}")
    words = _words(slug)
    package = root / "dsviz" / "concepts" / name_of(slug)
    package.mkdir(parents=True, exist_ok=True)
    (package / "__init__.py").touch()
    for template, path in files.items():
        text = Template((TEMPLATES / template).read_text(encoding="utf-8")).substitute(words)
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.suffix == ".ipynb":
            is_lesson = template == "lesson.ipynb.txt"
            own = {"lesson": slug} if is_lesson else {"lab": slug, "version": VERSION}
            notebook = _notebook(text, own)
            nbformat.write(notebook, path)
        else:
            path.write_text(text, encoding="utf-8")
    lesson = files["lesson.ipynb.txt"]
    _system.write(lesson, nbformat.read(lesson, as_version=4).cells)
    invalidate_caches()  # the lab may be imported at once
    return list(files.values())


def _words(slug: str) -> dict[str, str]:
    known = next((one for one in concepts() if one.slug == slug), None)
    title = known.title if known else slug[3:].replace("-", " ").capitalize()
    return {
        "slug": slug,
        "number": slug[:2],
        "name": name_of(slug),
        "title": title,
        "needs": joined(known.after if known else (), "nothing"),
    }


def _notebook(text: str, own: dict[str, Any]) -> nbformat.NotebookNode:
    """Make a notebook of text in which ``%% kind id option`` begins a cell."""
    made = nbformat.v4.new_notebook()
    made.metadata["dsviz"] = own
    for part in re.split(r"(?m)^%% ", text)[1:]:
        head, _, source = part.partition("\n")
        kind, id, *options = head.split()
        cell = getattr(nbformat.v4, f"new_{kind}_cell")(source.strip("\n"))
        cell["id"] = id
        if tags := [one for one in options if one in _TAGS]:
            cell.metadata["tags"] = tags
        if others := [one for one in options if one not in tags]:
            cell.metadata["nbgrader"] = _nbgrader(id, *others)
        made.cells.append(cell)
    return made


def _nbgrader(id: str, kind: str, points: str = "") -> dict[str, object]:
    about: dict[str, object] = {
        "grade": kind == "grade",
        "grade_id": id,
        "locked": kind != "solution",
        "schema_version": 3,
        "solution": kind == "solution",
        "task": False,
    }
    return about | ({"points": int(points)} if points else {})


def main(arguments: list[str]) -> int:
    """Make a lesson, run its notebooks, cut its lab, and say what comes next."""
    if len(arguments) != 1:
        print("say which lesson: make new LESSON=19-log-based-storage", file=sys.stderr)
        return 2
    slug = arguments[0]
    if SLUG.fullmatch(slug) and slug[:2] not in {one.number for one in concepts()}:
        entry = f"[concept.{slug}] with its title and line"
        print(f"first add {entry} to dsviz/concepts/map.toml", file=sys.stderr)
        return 1
    try:
        made = new(slug)
    except DsvizError as error:
        print(error, file=sys.stderr)
        return 1
    from dsviz.authoring._real_runs import record
    from dsviz.grading.lab import lab_named
    from dsviz.grading.release import pack, release

    pack()  # the lab's notebook opens with a recording of its solution
    record(lab_named(slug))
    for path in made:
        print(path.relative_to(ROOT))
        if path.suffix == ".ipynb":
            execute(path)
            shipped.record([path], add=True)
    shipped.record(release(ROOT / "solutions", ROOT / "labs"), add=True)
    print(f"labs/{slug}/{slug}.ipynb\n\nNow write it: `make lint` lists what is left.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
