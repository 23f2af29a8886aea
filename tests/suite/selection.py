"""Chooses the tests of `make test` and of CI. The choice reads no clock and measures nothing."""

from __future__ import annotations

import tomllib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from .affected import Affected, Group
from .catalog import Entry, notebooks
from .changes import Change
from .durations import Durations

#: For all that CI runs after `make test` and `make test-tools`, by the stored durations.
BUDGET_SECONDS = 22 * 60
#: A group's tests share fixtures, so it is split only while this much of the budget is left.
SPLIT_SECONDS = 60
#: `make test` has every file of unit tests that takes at most this long, except a concept's.
QUICK_SECONDS = 2.0
#: It also has the lessons of "The essentials", and one test of each kind that those files lack.
QUICK = (
    Entry("labs/04-quorum/04-quorum.ipynb", "lab"),
    Entry("tests/browser/test_player.py::test_crash_by_click_changes_the_verdict", "browser"),
    Entry("tests/commands/test_doctor.py::test_this_environment_can_run_the_course", "unit"),
    Entry(
        "tests/engines/etcd/test_etcd.py::"
        "test_pause_resume_kill_and_restart_keep_what_was_acknowledged",
        "engine",
    ),
    Entry("tests/grading/test_labs.py::test_the_solution_gets_every_point[04-quorum]", "unit"),
    Entry("tests/grading/sandbox/test_isolation.py", "unit"),
)


def quick(root: Path, durations: Durations) -> list[Entry]:
    """Return the tests of `make test`, mostly as whole files, because collecting takes long."""
    paths = tomllib.loads((root / "dsviz/concepts/paths.toml").read_text("utf-8"))["paths"]
    essential = tuple(f"course/{step}-" for step in ("00", *paths["essentials"]["steps"]))
    found = [one for one in notebooks(root) if one.kind == "notebook"]
    found = [one for one in found if one.name.startswith(essential)]
    for path in sorted(root.glob("tests/**/test_*.py")):
        name = path.relative_to(root).as_posix()
        is_core = not name.startswith(("tests/concepts/", "tests/browser/"))
        if is_core and durations.of_file(name) <= QUICK_SECONDS:
            found.append(Entry(name, "unit"))
    return [*found, *QUICK]


Groups = dict[Group, list[Entry]]


def _tests(groups: Groups) -> list[Entry]:
    return [test for tests in groups.values() for test in tests]


@dataclass
class Choice:
    """What CI adds for one change, and what does not fit into the budget."""

    change: Change
    chosen: Groups = field(default_factory=dict)
    left_out: Groups = field(default_factory=dict)


@dataclass
class Plan:
    always: list[Entry]
    unaffected: Groups
    choices: list[Choice] = field(default_factory=list)

    @property
    def tests(self) -> list[Entry]:
        return [*self.always, *(test for one in self.choices for test in _tests(one.chosen))]


def plan(
    affected: Affected,
    already_run: Sequence[Entry],
    changes: Sequence[Change],
    durations: Durations,
    budget: float = BUDGET_SECONDS,
) -> Plan:
    """Return the guards and notebooks, and then the tests of each change that still fit.

    Within a change, the closest tests come first, and the shortest among equally close ones. Of a
    group that is too long, the shortest tests still come before any that are less close.
    """
    done = {one.name for one in already_run}
    made = Plan([], {})
    for group, tests in sorted(affected.groups.items()):
        for test in tests:
            is_done = test.name in done or (test.file in done and test.kind in ("unit", "untimed"))
            if test.is_guard or (test.file.endswith(".ipynb") and not is_done):
                made.always.append(test)
            elif not is_done:
                made.unaffected.setdefault(group, []).append(test)
    seconds = {group: durations.total(tests) for group, tests in made.unaffected.items()}
    left = budget - durations.total(made.always)
    for change in changes:
        made.choices.append(choice := Choice(change))
        for rank in _ranks(affected, change):
            for group in sorted(rank & made.unaffected.keys(), key=lambda one: (seconds[one], one)):
                is_begun = left >= min(seconds[group], SPLIT_SECONDS)
                for test in sorted(made.unaffected.pop(group), key=durations.of):
                    fits = is_begun and durations.of(test) <= left
                    left -= durations.of(test) if fits else 0
                    (choice.chosen if fits else choice.left_out).setdefault(group, []).append(test)
    return made


def _ranks(affected: Affected, change: Change) -> list[set[Group]]:
    merged: list[set[Group]] = []
    for path in change.paths:
        for number, rank in enumerate(affected.by(path)):
            if number == len(merged):
                merged.append(set())
            merged[number] |= rank
    return merged


def described(made: Plan, durations: Durations) -> Iterator[str]:
    """Yield the lines of the log."""

    def amount(tests: Sequence[Entry]) -> str:
        return f"{len(tests):,} tests, {durations.total(tests) / 60:.1f} minutes"

    yield f"Always, the guards and the notebooks: {amount(made.always)}"
    for choice in made.choices:
        if choice.chosen or choice.left_out:
            yield f"\n{choice.change.title}"
        for label, groups in (("chosen", choice.chosen), ("left out", choice.left_out)):
            if groups:
                yield f"  {label}: {amount(_tests(groups))}"
                yield from _by_file(groups)
    yield f"\nNot affected by these changes: {amount(_tests(made.unaffected))}"
    yield f"To run now: {amount(made.tests)}. `make test-all` runs every test."


def _by_file(groups: Groups) -> Iterator[str]:
    """Yield a line for each file, with the numbers of the concepts that are meant."""
    files: dict[str, list[str]] = {}
    for file, concept in sorted(groups):
        number = concept.partition("-")[0] or "general"
        files.setdefault(file, []).extend([] if concept and concept in file else [number])
    for file, numbers in files.items():
        yield f"    {file}" + (f" ({' '.join(numbers)})" if set(numbers) - {"general"} else "")
