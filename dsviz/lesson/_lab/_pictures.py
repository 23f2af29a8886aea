"""The pictures of a stepwise lab: the finished system, a fault in the learner's code, the end."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import wraps
from typing import Any

from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError, listed
from dsviz.grading import practice
from dsviz.grading._in_kernel.checked_code import CheckedCode
from dsviz.grading._in_kernel.program import program
from dsviz.grading._in_kernel.step_classes import Cells
from dsviz.grading._lab_data import deployment
from dsviz.grading._lab_data.recording import costs, guide_of, labels_of, recorded
from dsviz.grading._search.judging import thorough_lab
from dsviz.grading.lab import Case, Property, lab_named
from dsviz.grading.run import bounded, judged
from dsviz.lesson import _frontend
from dsviz.lesson._lab import _real_runs
from dsviz.lesson._lab._check import checked_code, player_of
from dsviz.lesson._lab._search import show_search
from dsviz.lesson._lab._wording import not_ready
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.widgets.controls import Playground
from dsviz.widgets.kit._check_result import CheckResult, Outcome
from dsviz.widgets.kit._finish import Finish
from dsviz.widgets.player import Player

ENDLESS = "Your code sends messages or sets timers in an endless loop. The step's check says more."


class LabPictures:
    """What `open_lab` returns. While code is unfinished, its methods say so and draw nothing."""

    def __init__(self, slug: str, cells: Callable[[], Cells | None]) -> None:
        self.name, self._lab = slug, lab_named(slug)
        self._guide = guide_of(self._lab)
        self._cells = cells
        self._cluster: Any = None

    def __repr__(self) -> str:
        steps = len(self._guide.steps)
        return f"Lab {self.name}, with {steps} steps" if steps else f"Lab {self.name}"

    def demo(self) -> Player:
        """Return a guided player of the finished system, from a recording."""
        if (demo := self._guide.demo) is None:
            raise DsvizError("a design problem has no finished system to show; try lab.ask()")
        trace, _ = recorded(self._lab)
        return Player.of(trace, stops=demo.stops, zoom=demo.zoom, heartbeats=demo.heartbeats)

    def break_it(self, *classes: type[Node], step: str) -> Any:
        """Return a player of the earlier steps' `classes` under the fault that `step` handles."""
        check = practice._chosen(self._lab, step)[0]
        if len(classes) != len(check.needs):
            raise DsvizError(f"pass the earlier steps' classes in place of {listed(check.needs)}")
        checked = checked_code(self._lab, classes, self._cells())
        if waiting := self._waiting(checked):
            return waiting
        current = (checked.current(cls) for cls in classes)
        named = dict(zip(check.needs, current, strict=True))
        case = next(self._lab.cases(check, named, hidden=False))
        trace, verdict = judged(check, case)
        if verdict.check == "comes to rest":
            return _notice(ENDLESS)
        if verdict.ok:
            survived = replace(case, name=f"{case.name}, which it already survives")
            return player_of(self._lab, survived, check.properties)
        return player_of(self._lab, case, check.properties, (trace, verdict))

    def search(self, *classes: type[Node], seed: int = 1, thorough: bool = False) -> Any:
        """Search for a run in which the finished classes break a rule, and return its player."""
        if type(seed) is not int:
            raise DsvizError(f"seed={seed!r} must be a whole number, as in seed=2")
        checked = self._finished(classes)
        lab = thorough_lab(self._lab) if thorough else self._lab
        return self._waiting(checked) or show_search(lab, checked, seed)

    def finish(self, *classes: type[Node]) -> Any:
        """Return the learner's complete program, and its costs beside the reference's."""
        checked = self._finished(classes)
        if waiting := self._waiting(checked):
            return waiting
        yours, theirs = (
            costs(self._lab, self._guide.benchmark.scenario(checked.classes)),
            self._reference(),
        )
        rows = [(label, yours[label], theirs[label]) for label in theirs]
        header = "\n\n".join(filter(None, ("from dsviz import Node", self._lab.given)))
        name = "my_" + self._lab.slug.partition("-")[2].replace("-", "_")
        return Finish(rows, program(self._guide, checked.code), header, name)

    def submit(self) -> Any:
        """Return the button that saves and grades this notebook, and the one that leads on."""
        from dsviz.lesson._lab._grade import grade_of  # a browser has no sandbox to import
        from dsviz.widgets.kit._submit import Submit

        return Submit(self._lab.slug, grade_of)

    def next_step(self) -> Any:
        """Return the button that leads to the next step on the learner's path."""
        from dsviz.widgets.kit._path import NextStep

        return NextStep(f"../labs/{self._lab.slug}/{self._lab.slug}")

    def playground(self, *classes: type[Node]) -> Any:
        """Return a playground that runs the learner's code in the situations of the checks."""
        checked = self._finished(classes)
        if waiting := self._waiting(checked):
            return waiting
        runs = deployment.situations(self._lab, checked.classes)
        seed = 0  # the one that a playground starts with

        def build(situation: str) -> Scenario:
            case = runs[situation]
            if not bounded(case.scenario, seed)[1]:
                raise DsvizError(ENDLESS)
            checks = tuple(_with_seed(one, case.seed) for one in case.scenario.checks)
            return replace(case.scenario, checks=checks, _labels=labels_of(self._lab))

        def numbers(situation: str) -> list[tuple[str, str]]:
            found = self._costs_in(runs[situation])
            return [(f"{label} in this run", value) for label, value in found.items()]

        try:
            return Playground(build, numbers, situation=list(runs))
        except DsvizError as error:
            return _notice(str(error))

    def run_as_processes(
        self, *classes: type[Node], situation: str | None = None, time_scale: float | None = None
    ) -> Any:
        """Run one of the playground's situations as real processes, and return its player."""
        if not _real_runs.has_processes():
            return _real_runs.show_recording(self._lab)
        checked = self._finished(classes)
        if waiting := self._waiting(checked):
            return waiting
        case = deployment.situation(self._lab, checked.classes, situation)
        if not bounded(case.scenario, case.seed)[1]:
            return _notice(ENDLESS)
        return _real_runs.show_run(case, time_scale)

    def serve(self, *classes: type[Node], **options: Any) -> Any:
        """Start a key-value lab's servers in place of the previous ones, and return the cluster.

        `options` are those of `dsviz.real.Cluster`. If it cannot start, say why and return None.
        """
        if not _real_runs.has_processes():
            _frontend.display(_notice(_real_runs.NO_PROCESSES))
        elif nodes := self._servers(classes):
            from dsviz.real import Cluster

            if self._cluster is not None:
                self._cluster.stop()
            options = {"time_scale": deployment.TIME_SCALE, "redis": True, **options}
            self._cluster = Cluster(nodes, **options)
            return self._cluster
        return None

    def compare_with_etcd(self, *classes: type[Node]) -> None:
        """Print the speed and the failover gap of a store with a leader, beside etcd's."""
        if not _real_runs.has_processes():
            table = _real_runs.recorded(self._lab, "comparison")
            print(f"This is a recording of the reference solution, not your code.\n\n{table}")
        elif nodes := self._servers(classes):
            print(_real_runs.comparison(nodes, "Your store"))

    def _servers(self, classes: tuple[type[Node], ...]) -> dict[str, Node] | None:
        if not self._guide.benchmark.key_value:
            raise DsvizError("this lab does not build a key-value store; use run_as_processes")
        checked = self._finished(classes)
        if waiting := self._waiting(checked):
            _frontend.display(waiting)
            return None
        return deployment.servers(self._lab, checked.classes)

    def _costs_in(self, case: Case) -> dict[str, str]:
        return costs(self._lab, case.scenario, case.seed)

    def _reference(self) -> dict[str, str]:
        return recorded(self._lab)[1]

    def _finished(self, classes: tuple[type[Node], ...]) -> CheckedCode:
        checked = checked_code(self._lab, classes, self._cells())
        if not set(self._guide.finished) <= set(checked.names):
            raise DsvizError(f"pass the finished classes: {listed(self._guide.finished)}")
        return checked

    def _waiting(self, checked: CheckedCode) -> CheckResult | None:
        outcome = not_ready(self._lab, None, checked)
        return _notice(*outcome.sentences) if outcome else None


def _notice(*sentences: str) -> CheckResult:
    return CheckResult(Outcome("unfinished", "There is nothing to show yet.", sentences))


def _with_seed(check: Property, seed: int) -> Property:
    """Return a property that sees the seed of its case, whichever seed the player runs with.

    A case's workload is drawn from that seed, and some properties draw it again to compare.
    """

    @wraps(check, updated=())
    def checked(trace: Trace) -> Verdict:
        return check(replace(trace, seed=seed))

    return checked
