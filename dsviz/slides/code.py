"""Code and printed output, in parts that are legible on a slide."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from html import escape
from math import ceil

from dsviz.authoring.plumbing import defines_code, statements
from dsviz.slides.blocks import Block
from dsviz.web.pages import coloured

LINES, LINE_HEIGHT, COLUMNS = 24, 24.5, 100


def core_of(source: str) -> str:
    """Return a cell that defines classes or functions up to the end of the last of them."""
    source = re.split(r"\n+def my_(?:search|figure)\(", source)[0]  # an exercise's own run
    if not defines_code(source):
        return source
    last = [one for one in statements(source) if isinstance(one, ast.ClassDef | ast.FunctionDef)][
        -1
    ]
    return "\n".join(source.splitlines()[: last.end_lineno])


def code_blocks(source: str, python: bool = True, label: str = "") -> Iterator[Block]:
    """Yield highlighted code, split between functions where it is too long for one slide."""
    lines = re.sub(r"\n{3,}", "\n\n", source).strip("\n").splitlines()
    html = coloured("\n".join(lines)) if python else escape("\n".join(lines))
    marked = html.removeprefix('<pre class="code">').removesuffix("</pre>").splitlines()
    for start, end in _parts(lines):
        shown = marked[start:end]
        outer = [line for line in lines[:start] if line.startswith(("class ", "def "))]
        if outer and lines[start].startswith(" "):
            name = re.split(r"[(:]", outer[-1])[0]
            shown.insert(0, f'<span class="c1"># {escape(name)}, continued</span>')
        text = "\n".join(shown).rstrip()
        height = len(shown) * LINE_HEIGHT + 24
        yield Block("topic", f'<pre class="code">{text}</pre>', height, label=label)


def output_blocks(text: str, hidden: bool = False) -> Iterator[Block]:
    """Yield printed text. If the notebook hides it at first, it appears on the next key press."""
    lines = re.sub(r"\A\s*\n", "", text).rstrip().splitlines()
    for start, end in _parts(lines):
        height = sum(ceil(len(line) / COLUMNS) or 1 for line in lines[start:end]) * LINE_HEIGHT
        shown = escape("\n".join(lines[start:end]))
        yield Block("text", f'<pre class="output">{shown}</pre>', height + 24, hidden=hidden)


def _parts(lines: list[str]) -> Iterator[tuple[int, int]]:
    """Yield ranges of at most LINES lines, which end at an empty line where possible."""
    start = 0
    while len(lines) - start > LINES:
        left = len(lines) - start
        even = start + left / ceil(left / LINES)
        breaks = [n for n in range(start + 4, start + LINES + 1) if not lines[n].strip()]
        # A break between two classes is worth being a few lines from the middle.
        end = min(
            breaks or [int(even)],
            key=lambda n: abs(n - even) + 5 * "".join(lines[n + 1 : n + 2]).startswith(" "),
        )
        yield start, end
        start = end + bool(breaks)
    if lines:
        yield start, len(lines)
