"""The outcome and the cost of each test that has run, as one line of JSON for each."""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

FOLDER = Path("build/tests")


class Result(NamedTuple):
    name: str
    kind: str
    outcome: str  # passed, retried (passed at the second try), skipped or failed
    cpu: float
    wall: float
    reason: str = ""  # why it was skipped


def add(path: Path, result: Result) -> None:
    """Append a result at once, so that an interruption loses none."""
    with path.open("a", encoding="utf-8") as file:
        file.write(json.dumps(result._asdict()) + "\n")


def read(path: Path) -> list[Result]:
    """Return a file's results, without a last line that was cut short."""
    lines = path.read_text(encoding="utf-8").splitlines(keepends=True)
    return [Result(**json.loads(line)) for line in lines if line.endswith("\n")]


def oldest_first(paths: Iterable[Path]) -> list[Path]:
    return sorted(paths, key=lambda path: path.stat().st_mtime_ns)
