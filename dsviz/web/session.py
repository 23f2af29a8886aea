"""Runs the cells of a notebook without Jupyter: in a browser page, and when the pages are built.

What a cell shows becomes a list of plain data. Charts need matplotlib, which the page does not
have: the notebook holds them already, so a chart stands for the one that is stored there.
"""

from __future__ import annotations

import ast
import hashlib
import io
import linecache
import os
import re
import sys
import traceback
from collections.abc import Callable, Iterator, Sequence
from contextlib import chdir, contextmanager, redirect_stdout
from pathlib import Path
from tempfile import TemporaryDirectory
from types import CodeType, ModuleType
from typing import Any

import dsviz
from dsviz._cells.needs import needs
from dsviz.errors import DsvizError
from dsviz.lesson._exercise_verdict import ExerciseVerdict

Output = dict[str, Any]

_MAX_PRINTED = 100_000  # characters that a page shows at a time; a loop can print millions
_CELL_FILE = re.compile(r"cell (\d+)")


class Stored:
    """A picture that is in the notebook already."""

    def __init__(self, *args: Any, **options: Any) -> None:
        """Take whatever the chart would have been given."""


class Charts(ModuleType):
    """Stands in for `dsviz.draw.charts`: each chart is the one that is stored."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return Stored


def leave_out_pictures() -> None:
    """Let charts and stills be those that are stored in the notebook."""
    charts = Charts("dsviz.draw.charts")
    sys.modules["dsviz.draw.charts"] = charts
    dsviz.__dict__.update(charts=charts, film_strip=Stored, spacetime=Stored)
    os.environ["TQDM_DISABLE"] = "1"


class Session:
    """The cells of one notebook, and the names that they have made so far.

    `needs` says for each cell which cells before it have to run first.
    """

    def __init__(self, cells: Sequence[str], needs: Sequence[Sequence[int]]) -> None:
        self.cells, self.needs = list(cells), needs
        self.names: dict[str, Any] = {"__name__": "__main__", "display": self.display}
        self.ran: set[int] = set()
        self.shown: list[Output] = []
        self.text = io.StringIO()
        self.widgets: dict[str, Any] = {}  # by cell and place, as in "12.0"
        self.boxes: dict[int, tuple[int, tuple[Any, ...]]] = {}  # by id: its cell, what is in it
        self.now = 0
        self._scratch = TemporaryDirectory()
        self._folder = Path(self._scratch.name)  # in which the cells run
        self._edited: set[int] = set()
        # A page wants to know which cell starts, and what the reader's own code is compiled to.
        self._on_start: Callable[[int], None] = lambda number: None
        self._on_compile: Callable[[CodeType], None] = lambda code: None

    def run(self, number: int, source: str | None = None) -> list[Output]:
        """Run a cell, and those that it needs and that have not run; return what it shows.

        `source` replaces the text of the cell, as when its reader has changed it. A file that the
        cell writes is among what it shows.
        """
        if source is not None:
            try:
                self._replace(number, source)
            except SyntaxError as error:
                return [_error(error, number)]
        for needed in self.needs[number]:
            if needed not in self.ran:
                shown = self._execute(needed, self.cells[needed])
                if needed not in self.ran:
                    text = (
                        f"This cell depends on an earlier one, which failed:\n{shown[-1]['text']}"
                    )
                    return [shown[-1] | {"text": text, "failed": needed}]
        with self._in_folder() as written:
            shown = self._execute(number, self.cells[number])
        return shown + written

    def _replace(self, number: int, source: str) -> None:
        self.needs = needs([*self.cells[:number], source, *self.cells[number + 1 :]])
        self.cells[number] = source
        self._edited.add(number)

    @contextmanager
    def _in_folder(self) -> Iterator[list[Output]]:
        """Work in the cells' folder. Afterwards, the list holds the files that were written."""
        before, written = self._files(), list[Output]()
        with chdir(self._folder):
            yield written
        files = [file for file, state in self._files().items() if before.get(file) != state]
        written += [{"kind": "file", "name": f.name, "data": f.read_bytes()} for f in files]

    def _files(self) -> dict[Path, int]:
        """Return the files that cells have written, each with the time of its last change."""
        files = sorted(self._folder.iterdir())
        return {file: file.stat().st_mtime_ns for file in files if file.is_file()}

    def close(self) -> None:
        """Remove what the cells have written."""
        self._scratch.cleanup()

    def _execute(self, number: int, source: str) -> list[Output]:
        self.now, self.shown, self.text = number, [], io.StringIO()
        self.widgets = {n: one for n, one in self.widgets.items() if not n.startswith(f"{number}.")}
        self.ran.discard(number)
        self._on_start(number)
        file = f"cell {number}"
        lines = [f"{line}\n" for line in source.split("\n")]
        linecache.cache[file] = len(source), None, lines, file  # errors quote their line
        try:
            with redirect_stdout(self.text), chdir(self._folder):
                tree = ast.parse(source)
                last = (
                    tree.body.pop() if tree.body and isinstance(tree.body[-1], ast.Expr) else None
                )
                code = compile(tree, file, "exec")
                if number in self._edited:
                    self._on_compile(code)
                exec(code, self.names)
                if isinstance(last, ast.Expr):
                    value = compile(ast.Expression(last.value), file, "eval")
                    self.display(eval(value, self.names))
            self.ran.add(number)
        except (Exception, SystemExit) as error:
            self._show_text()
            self.shown.append(_error(error, number))
        self._show_text()
        return self.shown

    def display(self, *values: Any, **_formats: Any) -> None:
        """Show values, as `display` does in a notebook; a page has one format for each."""
        self._show_text()
        for value in values:
            if value is None:
                continue
            if hasattr(value, "children"):
                self.boxes[id(value)] = self.now, value.children
                self.display(*value.children)
            elif isinstance(value, Stored):
                self.shown.append({"kind": "stored", "place": len(self.shown)})
            elif hasattr(value, "_esm"):
                self.shown.append(self._widget(value))
            elif isinstance(value, ExerciseVerdict):
                self.shown.append({"kind": "html", "html": value.html(), "text": repr(value)})
            elif hasattr(value, "_repr_markdown_"):
                text = value._repr_markdown_().removeprefix("```python\n").removesuffix("\n```")
                self.shown.append({"kind": "code", "text": text})
            else:
                self.shown.append({"kind": "text", "text": repr(value)})

    def changed(self, box: Any) -> tuple[list[str], list[Output]]:
        """Return what is gone from a box, by name, and what is new in it."""
        self.now, before = self.boxes[id(box)]
        self.boxes[id(box)] = self.now, box.children
        gone = [name for name, one in self.widgets.items() if one in before]
        gone = [name for name in gone if self.widgets[name] not in box.children]
        self.shown = []
        self.display(*(one for one in box.children if one not in before))
        return gone, self.shown

    def _widget(self, widget: Any) -> Output:
        own = [name for name in self.widgets if name.startswith(f"{self.now}.")]
        name = f"{self.now}.{len(own)}"
        self.widgets[name] = widget
        module = {"esm": str(widget._esm), "css": str(widget._css)}
        digest = hashlib.sha256("".join(module.values()).encode()).hexdigest()[:12]
        return {"kind": "widget", "name": name, "module": digest, **module, "widget": widget}

    def _show_text(self) -> None:
        """Keep printed text in its place among what is displayed."""
        text = self.text.getvalue()
        self.text.seek(0)
        self.text.truncate()
        if len(text) > _MAX_PRINTED:
            text = f"{text[:_MAX_PRINTED]}\n… and {len(text) - _MAX_PRINTED:,} more characters"
        if text:
            self.shown.append({"kind": "text", "text": text.rstrip("\n")})


def _error(error: BaseException, number: int) -> Output:
    """Return the output for an error in the cell `number`, with the lines that led to it."""
    frames = [
        (int(cell[1]), frame)
        for frame in traceback.extract_tb(error.__traceback__)
        if (cell := _CELL_FILE.fullmatch(frame.filename))
    ]
    message = _sentence(error)
    lines = {cell: frame.lineno for cell, frame in frames}  # the innermost one of each cell
    if isinstance(error, SyntaxError) and not frames:
        lines = {number: error.lineno}
    places = [{"cell": cell, "line": line, "message": message} for cell, line in lines.items()]
    if frames and not isinstance(error, DsvizError | ModuleNotFoundError):
        frame = frames[-1][1]
        where = "Line" if frame.name == "<module>" else f"In {frame.name}, line"
        message = f"{where} {frame.lineno}: {frame.line}\n{message}"
    return {"kind": "error", "text": message, "places": places}


def _sentence(error: BaseException) -> str:
    """Return what went wrong: a sentence of dsviz, or the end of Python's own report."""
    if isinstance(error, DsvizError):
        return str(error)
    if isinstance(error, SyntaxError):
        if (error.text or "").lstrip().startswith(("!", "%")):
            return f"Line {error.lineno}: commands that start with ! or % need JupyterLab."
        return f"Line {error.lineno}: {error.msg}\n{(error.text or '').rstrip()}"
    if isinstance(error, ModuleNotFoundError):
        return f"Cannot import {error.name} in the browser. Check the name, or use JupyterLab."
    return traceback.format_exception(error)[-1].rstrip()  # with Python's "Did you mean"
