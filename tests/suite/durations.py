"""How long each test takes: reads and writes ``durations.toml``."""

from __future__ import annotations

import json
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Mapping
from pathlib import Path
from statistics import mean

from .catalog import Entry, file_of
from .results import Result

FILE = Path("tests/suite/durations.toml")
HEADING = """\
# The seconds that each test adds to a run on two cores. `make durations` writes this file.
# "*" is the mean of a file's other tests, which are too short to be listed.
"""
OTHERS, TOTAL = "*", "total"
LISTED_FROM = 0.5
#: What is assumed for a test in a file that has not been measured.
UNMEASURED = {"unit": 0.25, "untimed": 0.25, "browser": 5.0, "engine": 2.0}
UNMEASURED |= {"notebook": 5.0, "recorded": 5.0, "lab": 3.0}


class Durations:
    def __init__(self, files: Mapping[str, Mapping[str, float]]) -> None:
        self.files = files

    @classmethod
    def stored(cls, root: Path) -> Durations:
        return cls(tomllib.loads((root / FILE).read_text(encoding="utf-8")))

    def of(self, test: Entry) -> float:
        rows = self.files.get(test.file, {})
        return rows.get(_row(test.name), rows.get(OTHERS, UNMEASURED[test.kind]))

    def of_file(self, file: str) -> float:
        """Return the seconds of all tests of a file. One that has not been measured has none."""
        return self.files.get(file, {}).get(TOTAL, 0)

    def total(self, tests: Iterable[Entry]) -> float:
        return sum(map(self.of, tests))


def _row(name: str) -> str:
    return name.removeprefix(file_of(name)).removeprefix("::") or "all"


def seconds_of(result: Result) -> float:
    """Return what a test adds to a run on two cores, which it shares with one other test."""
    if result.kind == "untimed":  # it may have been paused
        return result.cpu / 2
    return max(result.cpu, result.wall) / 2


def refreshed(old: Durations, tests: Iterable[Entry], results: Iterable[Result]) -> str:
    """Return the file's new text. A test keeps its figure unless it has passed since."""
    measured = {one.name: seconds_of(one) for one in results if one.outcome == "passed"}
    by_file: dict[str, dict[str, float]] = defaultdict(dict)
    for test in tests:
        if test.name in measured or test.file in old.files:
            by_file[test.file][_row(test.name)] = measured.get(test.name, old.of(test))
    lines = [HEADING]
    for file, rows in sorted(by_file.items()):
        lines.append(f"[{json.dumps(file)}]")
        if file.endswith(".py"):
            lines.append(f"{TOTAL} = {sum(rows.values()):.1f}")
        if short := [seconds for seconds in rows.values() if seconds < LISTED_FROM]:
            lines.append(f'"{OTHERS}" = {mean(short):.3f}')
        for row, seconds in sorted(rows.items()):
            if seconds >= LISTED_FROM:
                lines.append(f"{json.dumps(row)} = {seconds:.1f}")
    return "\n".join(lines) + "\n"
