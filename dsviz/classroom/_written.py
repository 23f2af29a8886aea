"""The record of which grade files in an output folder are ours. No other file is removed."""

from __future__ import annotations

import json
import shutil
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from hashlib import sha256
from itertools import count
from pathlib import Path

from dsviz._files import write_atomically
from dsviz.grading.lab import all_labs

_RECORD = ".written.json"
_REPORTS = ("marks.csv", "marks.json", "report.html")
_SHEETS = ("grades.csv", "gradebook.csv", "canvas.csv", "blackboard.csv")
_OF_A_LAB = ("gradebook-{}.csv", "moodle-{}.csv", "moodle-feedback-{}.zip")


def _hash(path: Path) -> str:
    return sha256(path.read_bytes()).hexdigest()


def _names(labs: Collection[str]) -> list[str]:
    return [
        *_REPORTS,
        *_SHEETS,
        *(name.format(lab) for lab in all_labs() if lab in labs for name in _OF_A_LAB),
    ]


def _record(out: Path) -> dict[str, str]:
    try:
        return dict(json.loads((out / _RECORD).read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError):
        return {}


def remove_outdated(out: Path, labs: Collection[str]) -> None:
    """Remove what an earlier run wrote about these labs, unless somebody has changed it since."""
    record = _record(out)
    for name in _names(labs):
        if (out / name).is_file() and record.get(name) == _hash(out / name):
            (out / name).unlink()


@contextmanager
def recorded(out: Path, labs: Collection[str]) -> Iterator[list[str]]:
    """Record the files that a block writes. The list then says what became of anybody else's."""
    remove_outdated(out, labs)
    others = {out / name: _backup(out / name) for name in _names(labs) if (out / name).is_file()}
    times = {path: path.stat().st_mtime_ns for path in others}
    lines: list[str] = []
    try:
        yield lines
    finally:
        untouched = set()
        for path, backup in others.items():
            if _hash(path) != _hash(backup):
                lines.append(f"{path.name} is new, and the one that was there is now {backup}.")
                continue
            backup.unlink()
            if path.stat().st_mtime_ns == times[path]:
                untouched.add(path)
                lines.append(f"{path} is not from this run, so its grades may be outdated.")
        paths = (out / name for name in _names(labs))
        ours = {
            path.name: _hash(path) for path in paths if path.is_file() and path not in untouched
        }
        write_atomically(out / _RECORD, json.dumps(_record(out) | ours, indent=1))


def _backup(path: Path) -> Path:
    names = (path.with_stem(f"{path.stem}-outdated-{number}") for number in count(1))
    return Path(shutil.copy2(path, next(name for name in names if not name.exists())))
