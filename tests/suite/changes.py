"""Asks git what has changed."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

DAY = 24 * 60 * 60


class Change(NamedTuple):
    title: str
    paths: tuple[str, ...]


def _git(root: Path, *arguments: str, **variables: str) -> str:
    command = ["git", "-c", "core.quotePath=false", *arguments]
    done = subprocess.run(
        command, cwd=root, env=os.environ | variables, capture_output=True, encoding="utf-8"
    )
    if done.returncode:
        raise SystemExit(f"`git {arguments[0]}` failed, so no tests were chosen: {done.stderr}")
    return done.stdout


def exists(root: Path, revision: str) -> bool:
    command = ["git", "cat-file", "-e", f"{revision}^{{tree}}"]
    return subprocess.run(command, cwd=root, capture_output=True).returncode == 0


def snapshot(root: Path) -> str:
    """Return the id of a tree that has the files as they are now, committed or not."""
    with tempfile.TemporaryDirectory() as scratch:
        index = str(Path(scratch) / "index")
        shutil.copy2(root / _git(root, "rev-parse", "--git-path", "index").strip(), index)
        _git(root, "add", "--all", GIT_INDEX_FILE=index)
        return _git(root, "write-tree", GIT_INDEX_FILE=index).strip()


def between(root: Path, old: str, new: str) -> tuple[str, ...]:
    return tuple(_git(root, "diff", "--name-only", "--no-renames", old, new, "--").splitlines())


def recent(root: Path, base: str | None) -> list[Change]:
    """Return the changes since `base`, or of the 24 hours before HEAD's time, the newest first."""
    if base is None:
        since = int(_git(root, "log", "-1", "--format=%ct", "HEAD")) - DAY
        commits = [f"--max-age={since}", "HEAD"]
    else:
        commits = [f"{base}..HEAD"]
    # For a merge, -c lists only the files that differ from both sides.
    options = ["--date-order", "-c", "--name-only", "--no-renames", "--abbrev=8"]
    log = _git(root, "log", *options, "--format=%x00%h %s", *commits, "--")
    found = [Change("uncommitted", between(root, "HEAD", snapshot(root)))]
    for commit in log.split("\0")[1:]:
        title, *paths = filter(None, commit.splitlines())
        found.append(Change(title, tuple(paths)))
    return [change for change in found if change.paths]
