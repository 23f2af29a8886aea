"""The commands behind `make test`, `test-tools`, `test-changed`, `test-all` and `durations`."""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Sequence

from . import ROOT, catalog, changes, durations, pieces, results, selection
from .affected import Affected
from .catalog import RECORDED, Entry
from .durations import Durations
from .running import STEPS, run

QUICK_RESULTS = ROOT / results.FOLDER / "quick.jsonl"


def quick(steps: Sequence[str]) -> bool:
    tests = selection.quick(ROOT, Durations.stored(ROOT))
    return run(ROOT, tests, steps or ("lint", "unit", "serial", "notebooks", "labs"), QUICK_RESULTS)


def tools(steps: Sequence[str]) -> bool:
    """Repeat what the last `make test` has skipped, or may have replayed from a recording."""
    earlier = results.read(QUICK_RESULTS) if QUICK_RESULTS.exists() else []
    has_recording = {one.name for one in catalog.notebooks(ROOT)}
    tests = [
        Entry(one.name, one.kind)
        for one in earlier
        if one.outcome == "skipped" or one.name + RECORDED in has_recording
    ]
    steps = steps or ("javascript", "unit", "serial", "notebooks")
    return run(ROOT, tests, steps, ROOT / results.FOLDER / "tools.jsonl")


def changed(steps: Sequence[str], only_list: bool = False) -> bool:
    base = os.environ.get("BASE") or None
    if base and not changes.exists(ROOT, base):  # as after a forced push, or for a new branch
        print(f"This clone has no commit {base}.")
        base = None
    print(f"The changes since {base}" if base else "The changes of the 24 hours before HEAD")
    stored, affected = Durations.stored(ROOT), Affected.of_project(ROOT, catalog.everything(ROOT))
    plan = selection.plan(
        affected, selection.quick(ROOT, stored), changes.recent(ROOT, base), stored
    )
    print(*selection.described(plan, stored), sep="\n")
    place = ROOT / results.FOLDER / "changed.jsonl"
    return only_list or run(ROOT, plan.tests, steps or STEPS, place)


def everything() -> bool:
    tests = catalog.everything(ROOT)
    return pieces.run_all(ROOT, tests, Affected.of_project(ROOT, tests), Durations.stored(ROOT))


def store_durations() -> bool:
    files = (ROOT / results.FOLDER).glob("**/*.jsonl")
    # In CI, `make test` lacks its tools, and the lessons that replay a recording seem quicker.
    files = results.oldest_first(path for path in files if path != QUICK_RESULTS)
    if not files:
        raise SystemExit("Nothing has been measured: run `make test-all` or `make test-changed`.")
    measured = [one for path in files for one in results.read(path)]
    text = durations.refreshed(Durations.stored(ROOT), catalog.everything(ROOT), measured)
    (ROOT / durations.FILE).write_text(text, encoding="utf-8")
    print(f"Wrote {durations.FILE}.")
    return True


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.suite", description=__doc__)
    parser.add_argument(
        "command", choices=["quick", "tools", "changed", "plan", "all", "durations"]
    )
    parser.add_argument("steps", nargs="*", help="those of tests/run.sh")
    asked = parser.parse_args()
    commands = {
        "quick": lambda: quick(asked.steps),
        "tools": lambda: tools(asked.steps),
        "changed": lambda: changed(asked.steps),
        "plan": lambda: changed((), only_list=True),
        "all": everything,
        "durations": store_durations,
    }
    try:
        return 0 if commands[asked.command]() else 1
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
