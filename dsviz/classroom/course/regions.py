"""Reads the markers that set a part of a cell aside from what students get.

They are nbgrader's, but are read strictly, because a marker that is overlooked hands out a
solution. Everything here raises DsvizError, which names the cell and the line.
"""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from difflib import get_close_matches
from functools import lru_cache
from itertools import accumulate, combinations
from typing import NamedTuple

from dsviz.errors import DsvizError

SOLUTION, HIDDEN_TESTS, MARK_SCHEME = "SOLUTION", "HIDDEN TESTS", "MARK SCHEME"

MARKER = re.compile(f"(BEGIN|END) ({SOLUTION}|{HIDDEN_TESTS}|{MARK_SCHEME})")
#: The words of a marker that may be misspelled, and others that count only as they are written.
_WORDS = {"begin": ("start",), "end": ("stop",), "solution": ("sol", "soln")}
_WORDS |= {"hiddentests": ("hidden",), "markscheme": ()}
_EDGES = ("begin", "end")
_SIMILARITY = 0.75
_LOOKALIKES = {"being", "send", "isolation", "resolution", "evolution"}
_MOST_WORDS = 5  # that are read of a comment
_MOST_LETTERS = 24  # of a marker


class Region(NamedTuple):
    """`lines` counts from 0, and includes both markers."""

    kind: str
    lines: range


def regions_in(source: str, cell: int) -> list[Region]:
    """Return the regions in the source of the cell with this number."""
    regions, kind, first = [], "", 0
    outside: dict[str, str] = {}  # the lines that students would get, by their place
    for number, line in enumerate(source.split("\n")):
        place, markers = f"cell {cell}, line {number + 1}", MARKER.findall(line)
        if not markers:
            if not kind and line.strip():
                outside[place] = line
        elif len(markers) > 1:
            raise DsvizError(f"{place} has two markers; give each a line of its own")
        elif markers[0] == ("END", kind):
            regions.append(Region(kind, range(first, number + 1)))
            kind = ""
        elif kind:
            break
        elif markers[0][0] == "END":
            _refuse_near_markers(outside)
            raise DsvizError(
                f"{place} has a `### END {markers[0][1]}` without its BEGIN; add "
                f"`### BEGIN {markers[0][1]}` above the lines that students must not get"
            )
        else:
            kind, first = markers[0][1], number
    _refuse_near_markers(outside)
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


def _refuse_near_markers(lines: Mapping[str, str]) -> None:
    """Refuse a line that is nothing but a marker with a mistake, and two that enclose something.

    One line with further words is ordinary text: were it a marker, its partner would be alone.
    """
    begun, has_content = "", False
    for place, line in lines.items():
        words = _words_of(line)
        parts = (words[start:stop] for start, stop in combinations(range(len(words) + 1), 2))
        meant = {_meaning("".join(part)) for part in parts if len(part) <= 2} - {""}
        edge = next(filter(None, map(_edge_of, (words, words[:1], words[:2], words[:3]))), "")
        edge = edge or "".join(meant & {*_EDGES} if meant - {*_EDGES} else ())
        if _edge_of(words) or (edge == "end" and has_content):
            place = begun or place
            raise DsvizError(
                f"{place}: {lines[place].strip()!r} looks like a misspelled marker. Write it "
                f"exactly like `### BEGIN {SOLUTION}` or `### END {SOLUTION}`, with ordinary "
                "spaces. If it is meant for students, reword it"
            )
        if edge:
            begun, has_content = place if edge == "begin" else "", False
        elif begun and line.partition("#")[0].strip():
            has_content = True


def _words_of(line: str) -> list[str]:
    """Return the first words of a comment, a heading, or a line that is no code or sentence."""
    text, sign, comment = unicodedata.normalize("NFKC", line).casefold().partition("#")
    if not sign and re.search(r"[=(\[.]", text.strip("= ")):
        return []
    words = [one for one in re.findall("[a-z]+", comment or text) if one not in ("of", "the")]
    return words[:_MOST_WORDS]


def _edge_of(words: Sequence[str]) -> str:
    """Return "begin" or "end" if these words are a marker, in any order and however separated."""
    phrase, between_words = "".join(words), set(accumulate(map(len, words)))
    for split in range(2, len(phrase) - 1) if len(phrase) <= _MOST_LETTERS else ():
        halves = phrase[:split], phrase[split:]
        for edge, kind in (halves, halves[::-1]):
            meant = _meaning(edge) if split in between_words else edge
            if meant in _EDGES and _meaning(kind) not in ("", *_EDGES):
                return meant
    return ""


@lru_cache(maxsize=4096)
def _meaning(text: str) -> str:
    """Return the word of a marker that a text stands for, or ""."""
    for word, synonyms in _WORDS.items() if text not in _LOOKALIKES else ():
        is_swapped = sorted(text) == sorted(word)  # which makes a short word dissimilar
        is_close = abs(len(text) - len(word)) <= 1 and get_close_matches(
            text, [word], 1, _SIMILARITY
        )
        if text in synonyms or is_swapped or is_close:
            return word
    return ""
