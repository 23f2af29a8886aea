"""Course folders with edited labs and labs of their own, and what students hand in for them."""

import json
from contextlib import chdir, redirect_stdout
from io import StringIO
from pathlib import Path

import nbformat

from dsviz.classroom.course.creating import make_course
from dsviz.classroom.course.folder import Course
from dsviz.commands.cli import main

OWN = "store"
STORE = """\
class Store(Node):
    def on_start(self):
        self.disk.sync()

    def on_write(self, msg):
        self.disk.write(msg.key, msg.value)
        self.disk.sync()
        self.reply(msg, "ok")

    def on_read(self, msg):
        self.reply(msg, "ok", value=self.disk.read(msg.key, default=None))
"""
NO_SYNC = STORE.replace('self.disk.sync()\n        self.reply(msg, "ok")', 'self.reply(msg, "ok")')


def write_example(course, name):
    with chdir(course), redirect_stdout(StringIO()):
        assert main(["new-lab", name]) == 0


def new_course(folder, term=None):
    """Return a course folder with the example as its lab "store"."""
    make_course(folder)
    write_example(folder, OWN)
    if term is not None:
        (folder / "course.toml").write_text(term, encoding="utf-8")
    return folder


def source(course, slug):
    return Path(course, "source", slug, f"{slug}.ipynb")


def edit(course, slug, change):
    """Call `change` with the notebook, and with its cells by id."""
    notebook = nbformat.read(source(course, slug), as_version=4)
    change(notebook, {cell.id: cell for cell in notebook.cells})
    nbformat.write(notebook, source(course, slug))


def rewrite(course, slug, old, new):
    def change(notebook, _):
        assert any(old in cell.source for cell in notebook.cells), old
        for cell in notebook.cells:
            cell.source = cell.source.replace(old, new)

    edit(course, slug, change)


def scale(course, slug, factor):
    def change(notebook, _):
        for about in (cell.metadata.get("nbgrader", {}) for cell in notebook.cells):
            if about.get("grade"):
                about["points"] *= factor

    edit(course, slug, change)


def answered(course, slug, cells):
    """Return the text of the class's version of a lab, with these cells filled in."""
    notebook = Course(Path(course)).handout(slug)
    for cell in notebook.cells:
        cell.source = cells.get(cell.id, cell.source)
    return json.dumps(notebook)


def with_store(course, code):
    return answered(course, OWN, {"answer-store": code})
