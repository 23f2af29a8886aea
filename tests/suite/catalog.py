"""Lists the tests that are not marked ``slow``. A notebook counts as one test."""

from __future__ import annotations

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

import pytest

#: Ends the name of a lesson's second run, without the server that it replays a recording of.
RECORDED = "[recorded]"
CODE_CELL = b'"cell_type": "code"'
OPTIONAL_SERVER = re.compile(rb"\b(Kafka|Haproxy)\.open\(")


class Entry(NamedTuple):
    name: str
    kind: str  # unit, untimed, browser, engine, notebook, recorded or lab
    is_guard: bool = False

    @property
    def file(self) -> str:
        return file_of(self.name)


def file_of(name: str) -> str:
    return name.partition("::")[0].removesuffix(RECORDED)


def name_of(item: pytest.Item) -> str:
    """Return a test's name without the group that xdist adds, or the notebook of a cell."""
    if item.path.suffix == ".ipynb":
        return file_of(item.nodeid)
    return re.sub(r"@[\w-]+$", "", item.nodeid)


def kind_of(item: pytest.Item) -> str:
    if item.path.suffix == ".ipynb":
        return "lab" if item.nodeid.startswith("labs/") else "notebook"
    kinds = ("browser", "engine", "untimed")
    return next((kind for kind in kinds if item.get_closest_marker(kind)), "unit")


def notebooks(root: Path) -> list[Entry]:
    found = []
    for folder, kind in (("course", "notebook"), ("solutions", "notebook"), ("labs", "lab")):
        for path in sorted(root.glob(f"{folder}/**/*.ipynb")):
            # A notebook without code never has a result, so a run would never be complete.
            if ".ipynb_checkpoints" in path.parts or CODE_CELL not in path.read_bytes():
                continue
            found.append(Entry(name := path.relative_to(root).as_posix(), kind))
            if path.parent.name == "course" and OPTIONAL_SERVER.search(path.read_bytes()):
                found.append(Entry(name + RECORDED, "recorded"))
    return found


def everything(root: Path) -> list[Entry]:
    """Return all tests, which pytest collects in another process."""
    with tempfile.TemporaryDirectory() as scratch:
        listing = Path(scratch) / "tests.json"
        command = [sys.executable, "-m", "pytest", "-p", "no:nbval", "-p", "suite.plugin"]
        command += ["--collect-only", "-qq", "-m", "not slow", f"--catalog={listing}", "tests"]
        done = subprocess.run(command, cwd=root, capture_output=True, text=True)
        if done.returncode:
            errors = done.stdout.rpartition("= ERRORS =")[2].lstrip("=")  # not the list of files
            raise SystemExit(f"{errors}{done.stderr}The tests could not be collected.")
        tests = [Entry(*row) for row in json.loads(listing.read_text(encoding="utf-8"))]
    return tests + notebooks(root)
