"""Recognizes the notebooks and figures of a release, also after a notebook has been run.

For a release, run ``python -m dsviz.commands._releases COMMIT``, which records its files.
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Collection
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from dsviz.shipped import _with_usual_names

FILE = Path(__file__).with_name("released_files.txt")
DIGITS = 16


class Released(NamedTuple):
    """One file of one release."""

    commit: str
    checksum: str
    content: str
    name: str


def checksum(data: bytes) -> str:
    """Return a hash of every byte of a file."""
    return sha256(data).hexdigest()[:DIGITS]


def cells(data: bytes) -> list[tuple[str, str]] | None:
    """Return the type and source of a notebook's cells, or None if it is not a notebook.

    Empty cells do not count, because running the last cell adds one.
    """
    try:
        found = [(cell["cell_type"], "".join(cell["source"])) for cell in json.loads(data)["cells"]]
    except (ValueError, TypeError, KeyError, RecursionError):
        return None
    return [(kind, source) for kind, source in found if source.strip()]


def content(data: bytes) -> str:
    """Return a hash of what somebody wrote in a file: not of outputs, metadata or line endings."""
    written = cells(_with_usual_names(data))
    if written is None:
        return checksum(data.replace(b"\r\n", b"\n"))
    return checksum(json.dumps(written).encode())


def released() -> list[Released]:
    """Return the files of every release, oldest first."""
    return [Released(*line.split()) for line in FILE.read_text(encoding="utf-8").splitlines()]


def closest_release(contents: Collection[str]) -> dict[str, str]:
    """Return the checksums, by name, of the release that has most of these contents."""
    releases: dict[str, list[Released]] = {"": []}
    for file in released():
        releases.setdefault(file.commit, []).append(file)
    best = max(releases.values(), key=lambda files: sum(f.content in contents for f in files))
    return {file.name: file.checksum for file in best}


def _git(*words: str) -> bytes:
    return subprocess.run(["git", *words], check=True, stdout=subprocess.PIPE).stdout


def record(commit: str) -> None:
    """Add the lessons, labs and figures of a commit to the list, and its solutions to theirs."""
    from dsviz.classroom.course.edits import RELEASED, digest

    files, solutions = [file for file in released() if file.commit != commit], set()
    for name in _git("ls-tree", "-r", "--name-only", commit).decode().split():
        if name.startswith(("course/", "labs/")) and name.endswith((".ipynb", ".svg")):
            data = _git("show", f"{commit}:{name}")
            files.append(Released(commit, checksum(data), content(data), name))
        elif name.startswith("solutions/") and name.endswith(".ipynb"):
            solutions.add(digest(json.loads(_git("show", f"{commit}:{name}"))))
    FILE.write_text("".join(" ".join(file) + "\n" for file in files), encoding="utf-8")
    with RELEASED.open("a", encoding="utf-8") as file:
        print(commit, *sorted(solutions - {*RELEASED.read_text("utf-8").split()}), file=file)


if __name__ == "__main__":
    record(sys.argv[1])
