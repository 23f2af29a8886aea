"""Reads the markers that set a part of a cell aside from what students get.

They are nbgrader's, but are read strictly, because a marker that is overlooked hands out a
solution. Everything here raises DsvizError, which names the cell and the line.
"""

import re
import unicodedata
from collections.abc import Iterable
from difflib import get_close_matches
from itertools import accumulate
from typing import NamedTuple

from dsviz.errors import DsvizError

SOLUTION, HIDDEN_TESTS, MARK_SCHEME = "SOLUTION", "HIDDEN TESTS", "MARK SCHEME"

MARKER = re.compile(f"(BEGIN|END) ({SOLUTION}|{HIDDEN_TESTS}|{MARK_SCHEME})")
_EDGES = ("begin", "start", "end")
_KINDS = ("solution", "sol", "hiddentests", "hidden", "markscheme")
_MOST_WORDS = 4  # of a marker in which a space has split a word
_MOST_LETTERS = 24


class Region(NamedTuple):
    """`lines` counts from 0, and includes both markers."""

    kind: str
    lines: range


def regions_in(source: str, cell: int) -> list[Region]:
    """Return the regions in the source of the cell with this number."""
    regions, kind, first = [], "", 0
    for number, line in enumerate(source.split("\n")):
        place, markers = f"cell {cell}, line {number + 1}", MARKER.findall(line)
        if not markers:
            if not kind and _resembles_a_marker(line):
                raise DsvizError(
                    f"{place}: {line.strip()!r} looks like a misspelled marker. Write it exactly "
                    f"like `### BEGIN {SOLUTION}` or `### END {SOLUTION}`, with ordinary spaces. "
                    "If it is meant for students, reword it"
                )
        elif len(markers) > 1:
            raise DsvizError(f"{place} has two markers; give each a line of its own")
        elif markers[0] == ("END", kind):
            regions.append(Region(kind, range(first, number + 1)))
            kind = ""
        elif kind:
            break
        elif markers[0][0] == "END":
            raise DsvizError(
                f"{place} has a `### END {markers[0][1]}` without its BEGIN; add "
                f"`### BEGIN {markers[0][1]}` above the lines that students must not get"
            )
        else:
            kind, first = markers[0][1], number
    if kind:
        raise DsvizError(
            f"cell {cell}, line {first + 1} has a `### BEGIN {kind}` without its END; add "
            f"`### END {kind}` below the lines that students must not get, in the same cell and "
            "before any other marker"
        )
    return regions


def replaced(source: str, regions: Iterable[Region], stub: str = "") -> str:
    """Return the source with `stub` in place of each region, indented like the region's code."""
    lines = source.split("\n")
    for _, own in sorted(regions, key=lambda one: -one.lines.start):
        code = (line for line in lines[own.start : own.stop] if line.partition("#")[0].strip())
        first = next(code, lines[own.start])
        indent = first.removesuffix(first.lstrip())
        lines[own.start : own.stop] = [indent + line for line in stub.splitlines()]
    return "\n".join(lines)


def _resembles_a_marker(line: str) -> bool:
    """Whether a line would be a marker with another spelling, order, case or separator."""
    for words in _phrases(line):
        phrase, between_words = "".join(words), set(accumulate(map(len, words)))
        for split in range(2, len(phrase) - 1) if len(phrase) <= _MOST_LETTERS else ():
            halves = phrase[:split], phrase[split:]
            for edge, kind in (halves, halves[::-1]):
                is_edge = _is_like(edge, _EDGES, 0.7) if split in between_words else edge in _EDGES
                if is_edge and _is_like(kind, _KINDS, 0.78):
                    return True
    return False


def _phrases(line: str) -> list[list[str]]:
    """Return the beginnings of a comment or a heading, or all of a line that has only words."""
    text, sign, comment = unicodedata.normalize("NFKC", line).casefold().partition("#")
    words = [one for one in re.findall("[a-z]+", comment or text) if one not in ("of", "the")]
    if "your" in words[:_MOST_WORDS]:  # it speaks to the students
        return []
    if sign:
        return [words[:count] for count in range(1, 1 + min(len(words), _MOST_WORDS))]
    return [] if re.search(r"[=(\[.]", text.strip("= ")) else [words]


def _is_like(text: str, words: tuple[str, ...], least: float) -> bool:
    # The similarity of a short word with two letters swapped is low.
    return sorted(text) in map(sorted, words) or bool(get_close_matches(text, words, 1, least))
