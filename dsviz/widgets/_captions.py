"""Which runs the course's own lists of stops were written for. See docs/views.md.

A caption can speak of anything in its run, so no condition on single events keeps it true after an
edit. A list is known by its words, and is shown only on a run with exactly the recorded events.
"""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from dsviz.trace import Trace

#: The digests of runs by the key of their stops, under the notebook that shows them.
CURRENT = Path(__file__).with_name("captions.json")
NOTICE = "The lesson's captions are off, because this run differs from the one that they describe."


def key_of(words: Iterable[tuple[str, str]]) -> str:
    """Return the key of a list of stops, given the name and the sentence of each."""
    return _hash(json.dumps([[str(name), str(text)] for name, text in words]))


def digest_of(trace: Trace) -> str:
    """Return a digest of the events alone, so that a run's seed or title makes no difference."""
    lines = trace.to_jsonl().splitlines()[1:]
    rows = json.loads(f"[{','.join(lines)}]", parse_float=_rounded)
    for row in rows:
        if row[2] == "crash" and row[5]:  # a comment changes the line numbers of a traceback
            row[5] = row[5].splitlines()[-1]
    return _hash(json.dumps(rows))


def _rounded(number: str) -> float:
    """Drop the digits in which the math libraries of two platforms can differ."""
    return round(float(number), 6) + 0.0  # the sum turns -0.0 into 0.0


@cache
def accepted() -> dict[str, set[str]]:
    """Return the digests of the runs that each of the course's lists describes, by its key."""
    digests: dict[str, set[str]] = defaultdict(set)
    for lists in json.loads(CURRENT.read_text(encoding="utf-8")).values():
        for key, some in lists.items():
            digests[key].update(some)
    return dict(digests)


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]
