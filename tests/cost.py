"""Measures each test, and adds up the CPU-seconds by concept and by kind of test.

``tests/run.sh`` loads this as a plugin (``-p cost``) and prints the table at its end. A test
costs what its process and all below it compute: kernels, engines, graders, the browser. It belongs
to the concept whose slug is in its name, as in ``test_labs.py::test_a_wrong_answer[04-quorum-m1]``.
``python tests/cost.py --concepts`` lists the slugs.
"""

from __future__ import annotations

import contextlib
import os
import sys
import threading
import time
from collections import Counter, defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import psutil
import pytest
from suite import ROOT, results
from suite.catalog import RECORDED, kind_of, name_of
from suite.results import Result

REST = "all others"
LOOK_S = 0.5
#: The last of these that any part has had is the outcome. A notebook may skip some of its cells.
OUTCOMES = ("skipped", "passed", "retried", "failed")


def concepts() -> list[str]:
    """Return the slugs that have a lesson or tests, as in ``04-quorum``."""
    found = [*ROOT.glob("course/[0-9][0-9]-*.ipynb"), *ROOT.glob("tests/concepts/*-*")]
    return sorted({path.stem for path in found} - {"00-start-here"})


# Measuring ------------------------------------------------------------------------------------


def _descendants() -> list[psutil.Process]:
    """Return all processes below this one. psutil reads every process of the machine for that."""
    if not Path(f"/proc/self/task/{os.getpid()}/children").exists():
        return psutil.Process().children(recursive=True)
    found, waiting = [], [os.getpid()]
    while waiting:
        with contextlib.suppress(OSError, psutil.Error):  # it has just ended
            found.append(psutil.Process(pid := waiting.pop()))
            for task in os.listdir(f"/proc/{pid}/task"):
                waiting += map(int, Path(f"/proc/{pid}/task/{task}/children").read_text().split())
    return found[1:]


def spent() -> float:
    """Return the CPU-seconds of this process and of all that it started, alive or ended."""
    seconds = sum(os.times()[:4])
    for child in _descendants():
        try:
            seconds += sum(child.cpu_times()[:4])  # its own children that have ended included
        except psutil.Error:  # ended just now: it is counted next time
            continue
    return seconds


class Meter:
    """Writes down each test's outcome and cost, in the process that runs it."""

    def __init__(self, place: Path, is_recorded: bool) -> None:
        self._place, self._is_recorded = place, is_recorded
        self._seen = self._since = 0.0
        self._looking = threading.Lock()
        self._watcher = threading.Thread(target=self._look_often, daemon=True)
        self._started: float | None = None
        self._outcome, self._reason = "skipped", ""

    def _look_often(self) -> None:
        while True:
            time.sleep(LOOK_S)
            self._look()

    def _look(self) -> None:
        """Add what was spent since the last look.

        A process that nobody waits for, as in a sandbox, takes along what it had spent when it
        ends: so there are many looks, and none of them subtracts.
        """
        with self._looking:
            now = spent()
            self._since += max(0.0, now - self._seen)
            self._seen = now

    def lap(self) -> float:
        """Return what was spent since it was last asked."""
        self._look()
        seconds, self._since = self._since, 0.0
        return seconds

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item: pytest.Item, nextitem: pytest.Item | None) -> Any:
        """Measure a test with its fixtures, or a notebook from its first cell to its last."""
        if not self._watcher.is_alive():
            self._watcher.start()
        if self._started is None:
            self.lap()
            self._started, self._outcome, self._reason = time.monotonic(), "skipped", ""
        returned = yield
        name, kind = name_of(item), kind_of(item)
        if nextitem is None or name_of(nextitem) != name:
            if self._is_recorded:
                name, kind = name + RECORDED, "recorded"
            cost = round(self.lap(), 3), round(time.monotonic() - self._started, 3)
            results.add(self._place, Result(name, kind, self._outcome, *cost, self._reason))
            self._started = None
        return returned

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        outcome = "retried" if report.outcome == "rerun" else report.outcome
        if outcome == "passed" and report.when != "call":
            return
        if outcome == "skipped" and hasattr(report, "wasxfail"):
            outcome = "passed"
        elif outcome == "skipped":
            self._reason = _reason(report)
        self._outcome = max(self._outcome, outcome, key=OUTCOMES.index)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        if report.skipped:
            results.add(
                self._place, Result(report.nodeid, "unit", "skipped", 0, 0, _reason(report))
            )


def _reason(report: pytest.TestReport | pytest.CollectReport) -> str:
    is_located = isinstance(report.longrepr, tuple)
    return str(report.longrepr[2] if is_located else report.longrepr).removeprefix("Skipped: ")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--results", type=Path, help="add each test's outcome and cost to this file")
    parser.addoption("--recorded", action="store_true", help="the optional servers are hidden")


def pytest_configure(config: pytest.Config) -> None:
    if place := config.getoption("results"):
        config.pluginmanager.register(Meter(place, config.getoption("recorded")))


# Adding up ------------------------------------------------------------------------------------


def table(found: Iterable[Result], slugs: list[str]) -> str:
    """Return the table, with a row for each concept and a column for each kind of test."""
    kinds: dict[str, Counter[str]] = defaultdict(Counter)
    for one in found:
        kinds[one.kind][next((slug for slug in slugs if slug in one.name), REST)] += one.cpu
    sums = sum(kinds.values(), Counter())
    columns = {**kinds, "together": sums}
    lines = ["".join([f"{'CPU-seconds':<32}", *(f"{name:>10}" for name in columns)])]
    for row in [slug for slug in slugs if sums[slug]] + [REST]:
        lines.append("".join([f"{row:<32}", *(f"{cost[row]:10.0f}" for cost in columns.values())]))
    totals = (cost.total() for cost in columns.values())
    lines.append("".join([f"{'together':<32}", *(f"{total:10.0f}" for total in totals)]))
    return "\n".join(lines)


if __name__ == "__main__":
    if sys.argv[1] == "--concepts":
        print(*concepts())
    else:
        print(table(results.read(Path(sys.argv[1])), concepts()))
