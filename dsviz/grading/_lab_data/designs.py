"""A problem's own three designs, and their recorded costs. Students get only the costs."""

from __future__ import annotations

import json
from pathlib import Path

from dsviz.content._steps import DEBRIEF, folder_of
from dsviz.grading._checking.budgets import Classes, Workload
from dsviz.grading._in_kernel.program import without_markers
from dsviz.grading.kit import packed
from dsviz.grading.lab import Lab
from dsviz.grading.run import bounded
from dsviz.grading.source import compiled, executed

REFERENCES = ("a", "b")
OBVIOUS = "obvious"
SEED = 1


def debrief_folder(slug: str) -> Path:
    """Return the folder that the student package leaves out."""
    return folder_of(slug) / DEBRIEF


def source_of(slug: str, design: str) -> str:
    """Return a design as the text of the answer cell. Design ``a`` is that of the notebook."""
    if design == REFERENCES[0]:
        return without_markers(packed.read(packed.place(slug), "design")["design"])
    text = (debrief_folder(slug) / f"design_{design}.py").read_text(encoding="utf-8")
    lines = (line for line in text.splitlines() if not line.startswith("from dsviz."))
    return "\n".join(lines).strip().replace("\n\n\n\n", "\n\n\n")


def classes_of(lab: Lab, design: str) -> Classes:
    """Return the classes of one of the designs."""
    return executed(compiled({"given": lab.given, "design": source_of(lab.slug, design)}))


def costs(workload: Workload, classes: Classes) -> dict[str, int]:
    """Return what a design costs in a workload."""
    return workload.costs(bounded(workload.scenario(classes, SEED), SEED)[0])


def recording(lab: Lab, workloads: tuple[Workload, ...]) -> str:
    """Return the text of ``recording.json``: the costs by workload and reference."""
    found = {
        one.name: {design: costs(one, classes_of(lab, design)) for design in REFERENCES}
        for one in workloads
    }
    return json.dumps(found, indent=1) + "\n"
