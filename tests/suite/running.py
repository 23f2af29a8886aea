"""Hands a list of tests to ``tests/run.sh``."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path

from .catalog import Entry

STEPS = ("unit", "serial", "notebooks", "recorded", "labs")


def run(root: Path, tests: Iterable[Entry], steps: Sequence[str], results: Path) -> bool:
    """Run the tests, add their results to a file, and return whether every step passed."""
    results.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as scratch:
        listing = Path(scratch) / "selection"
        listing.write_text("".join(f"{one.kind} {one.name}\n" for one in tests), encoding="utf-8")
        variables = {"PY": sys.executable, "SELECTION": str(listing), "RESULTS": str(results)}
        sys.stdout.flush()
        command = ["bash", "tests/run.sh", *steps]
        return subprocess.run(command, cwd=root, env=os.environ | variables).returncode == 0
