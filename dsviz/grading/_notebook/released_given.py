"""Recognizes the given code of an earlier release, so that its bugs cost a student no points."""

from __future__ import annotations

import json
from functools import cache
from hashlib import sha256
from pathlib import Path

FILE = Path(__file__).with_name("released_given.json")


def checksum(source: str) -> str:
    """Editors change line endings and trailing spaces, so those do not count."""
    text = "\n".join(line.rstrip() for line in source.strip().splitlines())
    return sha256(text.encode(errors="replace")).hexdigest()[:16]


def is_released(slug: str, source: str) -> bool:
    """Whether a cell is a lab's given code as it was handed out, without the student's changes."""
    return f"{slug} {checksum(source)}" in _lines()


@cache
def _lines() -> frozenset[str]:
    return frozenset(json.loads(FILE.read_text(encoding="utf-8")))
