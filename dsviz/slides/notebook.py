"""Reads a notebook, and decides what each of its cells contributes to the slides."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from dataclasses import replace
from html import escape
from itertools import takewhile
from pathlib import Path

from bs4 import Tag

from dsviz._cells.needs import needs
from dsviz.authoring.plumbing import defines_code
from dsviz.errors import DsvizError
from dsviz.slides._lecture import _lecture, _spoken
from dsviz.slides.blocks import Block
from dsviz.slides.code import code_blocks, core_of, output_blocks
from dsviz.slides.layout import Slide, paginate
from dsviz.slides.players import run_players
from dsviz.slides.questions import Questions, _review, asks
from dsviz.slides.text import Text, elements
from dsviz.web.pages import ELSEWHERE, Cell, cells_of


class Notebook:
    """A notebook on its way to the deck called `name`.

    After `blocks` has been called, `files` holds the pictures and runs that belong in assets/NAME/.
    """

    def __init__(self, path: Path, name: str) -> None:
        self.path, self.name, self.title = path, name, name
        self.cells = _presented(cells_of(path))
        self._is_lesson = name[:2].isdigit()  # the name of a deep dive begins with a letter
        self.files: dict[str, bytes] = {}
        self._text, self._questions = Text(self._figure), Questions()
        code = [cell for cell in self.cells if cell["cell_type"] == "code"]
        sources = [_source(cell) for cell in code]
        engines = {n for n, source in enumerate(sources) if ELSEWHERE.search(source)}
        needed = needs(sources)
        self._on_engine = {code[n]["id"] for n in range(len(code)) if {n, *needed[n]} & engines}
        wanted = [
            n
            for n, cell in enumerate(code)
            if cell["id"] not in self._on_engine and any(map(_is_player, cell["outputs"]))
        ]
        self._simulates = bool(wanted)
        self._players = {
            code[n]["id"]: runs for n, runs in run_players(name, sources, wanted).items()
        }

    def _slides(self) -> list[Slide]:
        return (_lecture if self._is_lesson else paginate)(self.blocks())

    def blocks(self) -> list[Block]:
        """Return the content of the slides, beginning with the title."""
        blocks = list(self._opening(elements(_source(self.cells[0]))))
        for place, cell in enumerate(self.cells[1:], 1):
            if cell["id"] == "objectives":
                blocks.append(Block("heading", caption="Objectives"))
            if cell["cell_type"] == "markdown" and self._is_lesson:
                tags = elements(_source(cell))
                blocks += _spoken(self._text, tags, self._setup(place, tags), cell["id"])
            elif cell["cell_type"] == "markdown":
                tags = elements(_source(cell))
                prints = any(map(_prints, self.cells[place + 1 : place + 2]))
                blocks += self._text.blocks(tags, self._setup(place, tags), prints)
            elif cell["cell_type"] == "code":
                blocks += self._code(cell)
        return blocks

    def _opening(self, tags: list[Tag]) -> Iterator[Block]:
        """Yield the title, the opening story and the definition."""
        self.title = tags[0].text.strip()
        number, _, topic = escape(self.title).rpartition(" · ")
        number = f"Lesson {number}" if number.isdigit() else number
        yield Block("title", f"<p>{number}</p><h1>{topic}</h1>", caption=topic)
        for place, tag in enumerate(tags[1:]):
            if tag.name == "blockquote":
                yield Block("heading", caption="Definition")
            if self._is_lesson:
                for block in _spoken(self._text, [tag], range(0), "hook"):
                    yield replace(block, kind="notes") if block.kind == "lead-in" else block
            else:
                yield from self._text.blocks([tag], whole=range(place == 0))

    def _setup(self, place: int, tags: list[Tag]) -> range:
        """Return the positions of the elements that the room needs to answer the next question."""
        ends = [n for n, tag in enumerate(tags) if tag.name in ("h2", "h3", "h4", "details")]
        if self._leads_to_question(place):
            return range(max(ends, default=0), len(tags))
        following = self.cells[place + 1 : place + 2]
        if tags and "?" in tags[-1].text and following and _folded(following[0], "outputs"):
            # The experiment on a real server is described in the whole cell.
            whole = self._is_lesson and following[0]["id"] in self._on_engine
            return range(max(ends, default=0) if whole else len(tags) - 1, len(tags))
        return range(0)

    def _leads_to_question(self, place: int) -> bool:
        """Return whether a question follows a cell before any heading or any other result."""
        for cell in self.cells[place + 1 :]:
            if any(asks(_plain(output)) for output in cell.get("outputs", ())):
                return True
            if cell.get("outputs") and (_folded(cell, "outputs") or not self._is_lesson):
                break
            if cell["cell_type"] == "markdown" and "\n#" in f"\n{_source(cell)}":
                break
        return False

    def _code(self, cell: Cell) -> Iterator[Block]:
        if _starts_engine(cell):
            yield Block("lead-in", notes=f"<p>{escape(''.join(map(_plain, cell['outputs'])))}</p>")
            return
        if not _folded(cell, "source"):
            yield from self._listing(cell)
        runs = iter(self._players.get(cell["id"], ()))
        for place, output in enumerate(cell["outputs"]):
            name, data = f"{cell['id']}-{place}", output.get("data", {})
            if _is_player(output) and (run := next(runs, None)):
                yield self._player(name, run)
            elif "image/png" in data:
                yield self._chart(name, output)
            elif "text/html" in data and self._is_lesson and _reviews(cell):
                yield from _review("".join(data["text/html"]))
            elif "text/html" in data and not _is_printed(output):
                yield from self._questions.blocks("".join(data["text/html"]), _plain(output))
            elif "text/markdown" in data:
                yield from self._text.blocks(elements("".join(data["text/markdown"])))
            elif not _plain(output).startswith("Playground with"):
                yield from output_blocks(_plain(output), hidden=_folded(cell, "outputs"))

    def _listing(self, cell: Cell) -> list[Block]:
        """Return the code that teaches something. Other cells only start a simulation."""
        source = _source(cell)
        if cell["id"] in self._on_engine:
            blocks = list(code_blocks(source, label="Recorded run"))
        elif defines_code(source):
            blocks = list(code_blocks(core_of(source)))
        elif _prints(cell) and not self._simulates:  # a calculation, such as a capacity estimate
            blocks = list(code_blocks(source))
        else:
            return []
        return [*blocks[:-1], replace(blocks[-1], introduces=_prints(cell))]

    def _player(self, name: str, run: str) -> Block:
        """Each stop after the first is an empty fragment, so that a clicker steps through them."""
        self._keep(f"{name}.js", f"window.savedRun = {run};\n".encode())
        view = json.loads(run)["view"]
        stops = view["stops"][-1]
        steps = '<span class="fragment"></span>' * (len(stops) - 1)
        notes = "".join(f"<li><b>{escape(s['name'])}.</b> {escape(s['text'])}</li>" for s in stops)
        title = escape(view["title"])
        attributes = f'data-run="{self.name}/{name}" data-title="{title}"'
        html = f'<div class="player" {attributes}>{steps}</div>'
        return Block("page", html, notes=f"<ol>{notes}</ol>" if notes else "", label=title)

    def _chart(self, name: str, output: Cell) -> Block:
        png = base64.b64decode("".join(output["data"]["image/png"]))
        caption = escape(_plain(output))
        html = f'<img class="chart" src="{self._keep(f"{name}.png", png)}" alt="{caption}">'
        return Block("page", html, notes=f"<p>{caption}</p>")  # the caption is in the picture

    def _figure(self, address: str) -> str:
        file = self.path.parent / address
        if not file.is_file():
            raise DsvizError(f"{self.path.name} shows the figure {address}, which does not exist.")
        return self._keep(file.name, file.read_bytes())

    def _keep(self, name: str, content: bytes) -> str:
        self.files[name] = content
        return f"assets/{self.name}/{name}"


def _presented(cells: list[Cell]) -> list[Cell]:
    """Return the core path. A lecture asks the interview questions and the quiz, then sums up."""
    core = list(takewhile(lambda cell: cell["id"] != "deeper", cells))
    if len(core) == len(cells):  # a deep dive
        return cells
    by_id = {cell["id"]: cell for cell in cells}
    order = ("interview", "interview-cards", "quiz", "summary", "summary-onward")
    ending = [by_id[id] for id in order if id in by_id]
    return [*takewhile(lambda cell: cell["id"] != "summary", core), *ending]


def _source(cell: Cell) -> str:
    return "".join(cell["source"])


def _plain(output: Cell) -> str:
    return "".join(output.get("data", {}).get("text/plain", output.get("text", "")))


def _is_player(output: Cell) -> bool:
    return "data" in output and _plain(output).startswith("Player(")


def _reviews(cell: Cell) -> bool:
    return any(line.startswith(("quiz(", "interview(")) for line in _source(cell).splitlines())


def _starts_engine(cell: Cell) -> bool:
    return bool(ELSEWHERE.search(_source(cell))) and not defines_code(_source(cell))


def _is_printed(output: Cell) -> bool:
    """An exercise's verdict is shown as text too."""
    return output["output_type"] == "stream" or _plain(output).startswith("Not yet. ")


def _prints(cell: Cell) -> bool:
    """Return whether the slides of a cell begin with printed output, apart from its code."""
    first = cell.get("outputs", [])[:1]
    return bool(first) and _is_printed(first[0]) and not _starts_engine(cell)


def _folded(cell: Cell, part: str) -> bool:
    return bool(cell["metadata"].get("jupyter", {}).get(f"{part}_hidden"))
