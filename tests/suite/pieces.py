"""Runs every test in pieces, and continues where an earlier run stopped.

Each piece leaves its results in a file that is named after the state of the code. A result counts
until a change since that state affects its test. A run that has passed is put away, so that the
next one starts from the beginning.
"""

from __future__ import annotations

import math
import shutil
import time
from collections import defaultdict
from collections.abc import Sequence
from pathlib import Path

from . import changes, results
from .affected import Affected
from .catalog import Entry
from .durations import Durations
from .results import Result
from .running import STEPS, run

SECONDS = 20 * 60
UNFINISHED = results.FOLDER / "all"
FINISHED = results.FOLDER / "all-passed"


def divided(affected: Affected, tests: Sequence[Entry], durations: Durations) -> list[list[Entry]]:
    """Divide tests into pieces of about `SECONDS`. A concept or a file stays in one piece."""
    wanted = set(tests)
    bundles: dict[str, list[Entry]] = defaultdict(list)
    for group, members in affected.groups.items():
        bundles[group.concept or group.file] += (one for one in members if one in wanted)
    pieces: list[list[Entry]] = [
        [] for _ in range(math.ceil(durations.total(tests) / SECONDS) or 1)
    ]
    seconds = [0.0] * len(pieces)
    for bundle in sorted(bundles.values(), key=durations.total, reverse=True):
        shortest = seconds.index(min(seconds))
        pieces[shortest] += bundle
        seconds[shortest] += durations.total(bundle)
    return [piece for piece in pieces if piece]


def still_valid(root: Path, affected: Affected) -> dict[str, Result]:
    """Return each test's newest result, unless a later change can have broken that test."""
    now, found = changes.snapshot(root), {}
    for path in results.oldest_first((root / UNFINISHED).glob("*.jsonl")):
        then = path.stem.partition("-")[0]
        if not changes.exists(root, then):  # git has pruned it
            continue
        ranks = (rank for one in changes.between(root, then, now) for rank in affected.by(one))
        outdated = {test.name for group in set().union(*ranks) for test in affected.groups[group]}
        found |= {one.name: one for one in results.read(path) if one.name not in outdated}
    return found


def _left(tests: Sequence[Entry], done: dict[str, Result]) -> list[Entry]:
    return [one for one in tests if one.name not in done or done[one.name].outcome == "failed"]


def _report(done: dict[str, Result]) -> None:
    skipped = defaultdict(list)
    for one in done.values():
        if one.outcome == "skipped":
            skipped[one.reason].append(one.name)
        elif one.outcome != "passed":
            print(f"{one.outcome}: {one.name}")
    for reason, names in sorted(skipped.items()):
        print(f"skipped: {reason}", *names, sep="\n    ")


def run_all(root: Path, tests: Sequence[Entry], affected: Affected, durations: Durations) -> bool:
    left = _left(tests, still_valid(root, affected))
    pieces = divided(affected, left, durations)
    print(f"{len(tests) - len(left)} of {len(tests)} tests are done.")
    failed = []
    for number, piece in enumerate(pieces, 1):
        title = f"piece {number} of {len(pieces)}"
        print(f"\n######## {title}: {len(piece)} tests, {durations.total(piece) / 60:.0f} minutes")
        started = time.monotonic()
        place = root / UNFINISHED / f"{changes.snapshot(root)}-{time.time_ns()}.jsonl"
        if not run(root, piece, STEPS, place):
            failed.append(str(number))
        print(f"######## {title} took {(time.monotonic() - started) / 60:.1f} minutes")
    done = still_valid(root, affected)
    _report({one.name: done[one.name] for one in tests if one.name in done})
    if (left := _left(tests, done)) or failed:
        print(f"Failed pieces: {', '.join(failed) or 'none'}.", end=" ")
        print(f"{len(left)} tests have not passed. To run those: make test-all")
        return False
    shutil.rmtree(root / FINISHED, ignore_errors=True)
    (root / UNFINISHED).rename(root / FINISHED)
    print("Every piece has passed.")
    return True
