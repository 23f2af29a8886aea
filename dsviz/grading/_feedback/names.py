"""Names the node that a sentence begins with, because "a crashed" reads as a typo."""

from __future__ import annotations

import re

from dsviz.content import _wording
from dsviz.content._steps import folder_of
from dsviz.grading.lab import Lab
from dsviz.trace import Trace, _names

#: Several labs have a node named "a". Before these nouns, that word is the article.
ARTICLE = re.compile(r"a (reader|visitor|read that|network partition|bit flips)\b")
_ONE_LETTER = re.compile(r"[a-z](?=[ ,]|'s )")
_SEVERAL = re.compile(r"\w(, \w+)* and ")


def with_subject_named(lab: Lab, trace: Trace, text: str) -> str:
    """Return a text that begins with "Server a" if it began with the id of such a node."""
    first = _ONE_LETTER.match(text)
    if first is None or first[0] not in trace.nodes or ARTICLE.match(text):
        return text
    if _SEVERAL.match(text):  # they may be of different kinds
        return f"Nodes {text}"
    cast = _cast_of(lab)
    name = _names.name_of(cast, first[0], article=True) if first[0] in cast else f"node {first[0]}"
    return name[0].upper() + name[1:] + text[first.end() :]


def _cast_of(lab: Lab) -> _names.Cast:
    """A lab's scenarios have no cast, so that its pictures show the ids that the code uses."""
    path = folder_of(lab.slug) / "cast.toml"
    is_ours = not lab.is_declared and path.is_file()
    cast: _names.Cast = _wording.read(path).get("lab", {}) if is_ours else {}
    return cast
