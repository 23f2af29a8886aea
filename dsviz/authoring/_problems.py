"""Checks what can be counted in a design problem. See docs/problems.md."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from dsviz import problems
from dsviz.authoring.lesson_files import words
from dsviz.content._steps import HINTS
from dsviz.grading._lab_data.designs import REFERENCES, source_of
from dsviz.grading._lab_data.guide import Guide
from dsviz.grading.lab import Lab
from dsviz.problems._texts import debrief_of, texts_of
from dsviz.widgets.kit._design import MOST_QUESTIONS, SKETCH_PARTS

STAGES, QUESTIONS = 7, 12
MOST_WORDS, MOST_LINES = 1_900, 120
DEBRIEF = {"idea", "figure", "svg", "designs", "answers", "in_production", "sources"}
_BUDGET = re.compile(r"^\| ([^|]+) \| ([\d,]+) \|$", re.MULTILINE)


def of_problem(lab: Lab, guide: Guide, notebook: Any) -> Iterator[str]:
    """Yield what is wrong with one problem, a sentence each."""
    cells = {cell.id: cell.source for cell in notebook.cells}
    text = "\n".join(cell.source for cell in notebook.cells if cell.cell_type == "markdown")
    if re.findall(r"^## (\d)\. ", text, re.MULTILINE) != [str(n + 1) for n in range(STAGES)]:
        yield f"it needs {STAGES} numbered stages"
    if (count := len(words(text))) > MOST_WORDS:
        yield f"it has {count} words; shorten them to {MOST_WORDS}"
    if (
        cells["given"]
        != Path(problems.__file__).with_name("_service.py").read_text("utf-8").strip()
    ):
        yield "the cell given must be a copy of dsviz/problems/_service.py"
    for id, workload in zip(("rules", "twist"), guide.workloads, strict=True):
        graded = [(metric.label, f"{limit:,}") for metric, limit in workload.budgets.items()]
        if _BUDGET.findall(cells[id]) != graded or f"**{workload.name}**" not in cells[id]:
            yield f"the cell {id} must name “{workload.name}”, with the budgets {graded}"
    rules = len({rule.number for rule in lab.rules.values()})
    if len(re.findall(r"^\d+\. \*\*", cells["rules"], re.MULTILINE)) != rules:
        yield f"the cell rules must list the {rules} rules of problem.toml"
    if any(len(step.hints) != len(HINTS) for step in guide.steps):
        yield f"the core and the twist each need three hints: {', '.join(HINTS)}"
    yield from _texts(lab.slug)


def _texts(slug: str) -> Iterator[str]:
    texts = texts_of(slug)
    deciding = sum("matters" in question for question in texts["question"].values())
    if (len(texts["question"]), deciding) != (QUESTIONS, MOST_QUESTIONS):
        yield f"it needs {QUESTIONS} questions, of which {MOST_QUESTIONS} shape the design"
    if set(texts["sketch"]) != set(SKETCH_PARTS):
        yield f"its sketch needs the parts {', '.join(SKETCH_PARTS)}"
    if missing := DEBRIEF - set(debrief_of(slug) or ()):
        yield f"its debrief lacks {', '.join(sorted(missing))}"
    for design in REFERENCES:
        if sum(map(bool, source_of(slug, design).splitlines())) > MOST_LINES:
            yield f"reference {design} has more than {MOST_LINES} lines"
