"""The rule that cuts a paragraph down to the sentences that go on a slide."""

from __future__ import annotations

import re
from html import unescape
from itertools import accumulate

LEAD_WORDS, ENDING_WORDS = 55, 65
SHORT_WORDS = 9  # a sentence this short names a term, and leaves it to the next one to explain it
#: A tag, or a space at which a sentence may end.
TOKEN = re.compile(r"<(/?)\w[^>]*?(/?)>|\s+")
ABBREVIATION = re.compile(r"\b(e\.g|i\.e|et al|vs|[A-Z]\.[A-Z])\.$")
SENTENCE_END = re.compile(r"[.?!][\"”)]?$")
#: A sentence like this makes no sense without the one before it.
REFERS_BACK = re.compile(
    r"\bsuch an? |^(This|That|These|Those|They|Their|It|Its|Such|So|But|And|Then|Both"
    r"|Each|Either|Otherwise|Instead|A real one|For that"
    r"|The (other|second|same|rest|result|price|cost|fix|difference))\b"
)
#: The names of the player's buttons are bold too, but they are not terms.
BOLD = re.compile(r"<strong>(?!(Next|next stop|play)<)")


def plain(html: str) -> str:
    """Return the text of some HTML."""
    return unescape(re.sub(r"<[^>]+>", "", html)).strip()


def sentences(html: str) -> list[str]:
    """Split inline HTML into sentences, but never inside an element."""
    found, start, depth = [], 0, 0
    for token in TOKEN.finditer(html):
        if token[0].startswith("<"):
            depth += -1 if token[1] else 0 if token[2] else 1
        elif depth == 0:
            text = plain(html[start : token.end()])
            if SENTENCE_END.search(text) and not ABBREVIATION.search(text):
                found.append(html[start : token.end()].strip())
                start = token.end()
    return [*found, html[start:].strip()] if html[start:].strip() else found


def key_sentences(html: str, lead: bool = False, ending: bool = False) -> list[str]:
    """Return the sentences with a bold term, and the neighbors that they depend on.

    The opening sentences are included with `lead` or if the paragraph begins in bold, and the
    closing ones with `ending`. So is a last sentence that introduces a list, a formula or code.
    """
    parts = sentences(html)
    lengths = [len(plain(part).split()) for part in parts]
    kept = {place for place, part in enumerate(parts) if BOLD.search(part)}
    kept |= {place + 1 for place in kept if lengths[place] <= SHORT_WORDS}
    if lead or BOLD.match(html):
        kept.update(range(_how_many(lengths, LEAD_WORDS)))
    if ending:
        kept.update(range(len(parts) - _how_many(lengths[::-1], ENDING_WORDS), len(parts)))
    if parts and not SENTENCE_END.search(plain(parts[-1])):
        kept.add(len(parts) - 1)
    for place in range(len(parts) - 1, 0, -1):
        if place in kept and REFERS_BACK.search(plain(parts[place])):
            kept.add(place - 1)
    return [part for place, part in enumerate(parts) if place in kept]


def _how_many(lengths: list[int], words: int) -> int:
    """Return how many sentences fit into a number of words, and at least one."""
    return max(1, sum(total <= words for total in accumulate(lengths)))
