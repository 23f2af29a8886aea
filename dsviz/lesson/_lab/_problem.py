"""The stages of a design problem. Its checks, search and playground are those of any lab."""

from __future__ import annotations

import json
from typing import Any

from dsviz.grading._checking.budgets import ALWAYS_SHOWN, Workload
from dsviz.grading._lab_data import deployment, designs, recording
from dsviz.grading.lab import Case, Classes
from dsviz.grading.run import bounded
from dsviz.lesson._lab import _real_runs
from dsviz.lesson._lab._pictures import ENDLESS, LabPictures, _notice
from dsviz.problems._texts import debrief_of, texts_of
from dsviz.sim.node import Node
from dsviz.widgets.kit._design import Costs, Debrief, Interviewer, Sketch

NO_DEBRIEF = "Your class's copy of the course has no debriefs. Ask your instructor for this one."


class ProblemStages(LabPictures):
    """What `open_lab` returns for a design problem."""

    def __repr__(self) -> str:
        return f"Design problem {self._lab.slug}"

    def ask(self) -> Interviewer:
        """Return the questions that the learner can put to the interviewer."""
        return Interviewer(self._lab.slug, texts_of(self._lab.slug)["question"])

    def sketch(self) -> Sketch:
        """Return a form for the learner's sketch, and then what a good one covers."""
        return Sketch(self._lab.slug, texts_of(self._lab.slug)["sketch"])

    def costs(self, *classes: type[Node], twist: bool = False) -> Any:
        """Return a chart of a design's costs, beside the references' and the budgets."""
        checked, workload = self._finished(classes), self._guide.workloads[bool(twist)]
        if waiting := self._waiting(checked) or self._incorrect(workload, checked.classes):
            return waiting
        recorded = json.loads(recording.place(self._lab).read_text("utf-8"))[workload.name]
        compared = {"Yours": designs.costs(workload, checked.classes)}
        compared |= {f"Reference {name.upper()}": one for name, one in recorded.items()}
        budgets = {metric.label: limit for metric, limit in workload.budgets.items()}
        return Costs(workload.name, compared, budgets)

    def finish(self, *classes: type[Node]) -> Any:
        """A problem has no steps to join, so this is the chart of its final costs."""
        return self.costs(*classes, twist=True)

    def console(self, *classes: type[Node], situation: str | None = None) -> Any:
        """Return the on-call console for one of the playground's situations."""
        from dsviz.oncall._console import console

        checked = self._finished(classes)
        if waiting := self._waiting(checked):
            return waiting
        case = deployment.situation(self._lab, checked.classes, situation)
        trace, rests = bounded(case.scenario, case.seed)
        return console(trace, case.seed, None, (0.0, None), "") if rests else _notice(ENDLESS)

    def run_as_processes(
        self, *classes: type[Node], situation: str | None = None, time_scale: float | None = None
    ) -> Any:
        """As in a lab, but without a recording to fall back on, which would show a reference."""
        if not _real_runs.has_processes():
            return _notice(_real_runs.NO_PROCESSES)
        return super().run_as_processes(*classes, situation=situation, time_scale=time_scale)

    def debrief(self) -> Any:
        """Return the debrief, which stays closed until the learner opens it."""
        slug = self._lab.slug
        if (texts := debrief_of(slug)) is None:
            return _notice(NO_DEBRIEF)
        return Debrief(texts, {name: designs.source_of(slug, name) for name in texts["designs"]})

    def _incorrect(self, workload: Workload, classes: Classes) -> Any:
        """A design that gives wrong answers would look cheap."""
        trace, rests = bounded(workload.scenario(classes, designs.SEED), designs.SEED)
        if not rests:
            return _notice(ENDLESS)
        for check in self._lab._searches[0].properties:
            if not (verdict := check(trace)).ok:
                said = f"In this workload, {verdict.sentence.rstrip('.')}."
                return _notice(
                    said, "Costs are shown once the check above finds no such violation."
                )
        return None

    def _costs_in(self, case: Case) -> dict[str, str]:
        trace, _ = bounded(case.scenario, case.seed)
        return {metric.label: f"{metric.measure(trace):,.0f}" for metric in ALWAYS_SHOWN}
