"""The platforms, and how the names and ids that they write are compared."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator
from functools import lru_cache

CANVAS, ANONYMOUS, MOODLE = "Canvas", "anonymous Canvas", "Moodle"
BLACKBOARD, BRIGHTSPACE, GRADESCOPE = "Blackboard", "Brightspace", "Gradescope"


@lru_cache(maxsize=100_000)
def squashed(text: str) -> str:
    """Return only the letters and digits of a text, without case or accents."""
    return "".join(c for c in unicodedata.normalize("NFKD", text.casefold()) if c.isalnum())


@lru_cache(maxsize=100_000)
def _id(text: str) -> str:
    """Normalize an id. Spreadsheets drop leading zeros and add ".0", and Brightspace adds "#"."""
    text = unicodedata.normalize("NFC", text.strip().casefold()).lstrip("#'")
    number = re.fullmatch(r"0*(\d+)(\.0+)?", text)
    return number[1] if number else text


def _spellings(name: str) -> Iterator[str]:
    """Yield a name with each of its words first, so that "Byron, Ada" matches "Ada Byron"."""
    words = re.split(r"[\s,]+", name.strip())[:8]
    yield from (squashed("".join(words[i:] + words[:i])) for i in range(len(words)))


def _words(name: str) -> set[str]:
    return {squashed(word) for word in re.split(r"[\s,_-]+", name)} - {""}
