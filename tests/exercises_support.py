"""Runs attempts at the lessons' exercises, as a reader's edits of their cells."""

import contextlib
import io
import linecache
import re
import tomllib
from functools import cache

from labtools import ROOT
from lesson_code_support import cells_of, code_cells, run_cell

EXERCISES = tomllib.loads((ROOT / "tests/concepts/exercise_attempts.toml").read_text("utf-8"))


def notebook_of(lesson):
    return lesson if lesson[0].isdigit() else f"deep-dives/{lesson}/1-build-it"


def starter(lesson):
    return cells_of(notebook_of(lesson))[EXERCISES[lesson]["cell"]]


def printed_solution(lesson):
    """Return the code in the fold that follows the exercise."""
    cells = cells_of(notebook_of(lesson))
    ids = list(cells)
    fold = cells[ids[ids.index(EXERCISES[lesson]["cell"]) + 1]]
    return re.search(r"(?s)```python\n(.*?)\n```", fold)[1]


def edited(lesson, code=None, edits=(), **_):
    """Return the exercise's cell with `code` in place of its marked lines, and further edits."""
    source, marked = starter(lesson), EXERCISES[lesson]["marked"]
    indent = source.partition(marked)[0].rpartition("\n")[2]
    for old, new in [*([(marked, code.replace("\n", f"\n{indent}"))] if code else ()), *edits]:
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    return source


@cache
def _names(lesson):
    """Return what the cells that the exercise needs have defined."""
    cell = starter(lesson)
    return vars(run_cell(notebook_of(lesson), EXERCISES[lesson]["cell"], (cell, "")))


def output_of(lesson, source, whole=False):
    """Return what the cell prints, without its own search or figure, or as a `whole`."""
    if not whole:
        source = re.sub(r", then=\w+", "", source)
    file = "<cell exercise>"
    linecache.cache[file] = len(source), None, source.splitlines(keepends=True), file
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        exec(compile(source, file, "exec"), dict(_names(lesson)))
    return printed.getvalue()


_PROGRAM = """
from dsviz._cells.needs import needs
from dsviz.lesson import _frontend
from dsviz.web.session import Session

code = {code!r}
session = Session(code, needs(code))
before, _frontend.display = _frontend.display, session.display
shown = [session.run(len(code) - 1, source)[0]["text"] for source in (code[-1], {solved!r})]
_frontend.display = before
print({lesson!r}, *(text.partition(".")[0] for text in shown), sep=": ")
"""


def program_for(lesson):
    """Return a program for another installation, which prints "LESSON: Not yet: Solved"."""
    cells = code_cells(notebook_of(lesson))
    code = list(cells.values())[: list(cells).index(EXERCISES[lesson]["cell"]) + 1]
    return _PROGRAM.format(
        code=code, solved=edited(lesson, printed_solution(lesson)), lesson=lesson
    )
