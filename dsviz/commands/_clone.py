"""Reads what git knows about the clone that the course comes from. It never changes the clone."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path, PurePosixPath

from dsviz.commands._working_copy import lab_in

_TIMEOUT_S = 30


def _git(clone: Path, *words: str) -> bytes:
    """Return a command's output, or nothing without git or a repository."""
    if not (clone / ".git").exists():
        return b""
    command = ["git", "--no-optional-locks", "-C", str(clone), *words]
    try:
        return subprocess.run(command, capture_output=True, check=True, timeout=_TIMEOUT_S).stdout
    except (OSError, subprocess.SubprocessError):
        return b""


def _names(output: bytes) -> list[str]:
    return [os.fsdecode(name) for name in output.split(b"\0") if name]


def committed(clone: Path, name: str) -> bytes:
    """Return a file as it is in the current commit."""
    return _git(clone, "show", f"HEAD:{name}")


def changed(clone: Path) -> set[str]:
    """Return the files that differ from the current commit."""
    lines = _names(_git(clone, "status", "--porcelain", "--no-renames", "-uno", "-z"))
    return {line[3:] for line in lines}


def stashed(clone: Path) -> Iterator[tuple[str, bytes, bytes]]:
    """Yield each stashed notebook's usual name, content and original, the newest stash first."""
    for stash in _git(clone, "stash", "list", "--format=%H").decode().split():
        # `git stash -u` keeps untracked files in a third parent, which has no parent of its own.
        for before, after in ((f"{stash}^", stash), ("--root", f"{stash}^3")):
            options = "-r", "--no-commit-id", "--name-only", "--diff-filter=d", "-z", before, after
            for name in _names(_git(clone, "diff-tree", *options, "--", "course", "labs")):
                path = PurePosixPath(name)
                if path.suffix == ".ipynb" and ".ipynb_checkpoints" not in path.parts:
                    data = _git(clone, "show", f"{after}:{name}")
                    if lab_in(data) == path.parent.name:
                        path = path.with_stem(path.parent.name)
                    yield str(path), data, _git(clone, "show", f"{stash}^:{path}")
