"""Checks what can be counted in a stepwise lab. See docs/labs.md."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

import nbformat

from dsviz.authoring import _problems
from dsviz.authoring.lesson_files import ROOT, UNWRITTEN, words
from dsviz.content._steps import FIRST_LAB, HINTS, Step, is_problem
from dsviz.grading._lab_data.guide import VERSION, Guide
from dsviz.grading._notebook.lab_versions import class_names
from dsviz.grading.lab import Lab, all_labs

FEWEST_STEPS, MOST_STEPS, MOST_STEPS_OF_A_DIVE = 5, 10, 14
MOST_LINES = 12  # that the learner writes in one step
FIRST_WORDS, FIRST_LINES = 400, 5  # before the first check
REFERENCE = f"../{FIRST_LAB}/{FIRST_LAB}.ipynb#Reference"

_SOLUTION = re.compile(r"### BEGIN SOLUTION\n(.*?)### END SOLUTION", re.DOTALL)


def problems(slugs: Collection[str] = (), root: Path = ROOT) -> Iterator[str]:
    """Yield what is wrong with these labs, or with all. One that is not yet written is skipped."""
    for slug, lab in all_labs().items():
        if lab._guide is not None and (slug in slugs or not slugs):
            notebook = nbformat.read(root / "solutions" / slug / f"{slug}.ipynb", as_version=4)
            if not any(UNWRITTEN in cell.source.lower() for cell in notebook.cells):
                of = _problems.of_problem if is_problem(slug) else of_lab
                yield from (f"lab {slug}: {one}" for one in of(lab, lab._guide, notebook))


def of_lab(lab: Lab, guide: Guide, notebook: Any) -> Iterator[str]:
    """Yield what is wrong with one lab, a sentence each."""
    cells = {cell.id: cell for cell in notebook.cells}
    most = MOST_STEPS if lab.slug[0].isdigit() else MOST_STEPS_OF_A_DIVE
    if not FEWEST_STEPS <= len(guide.steps) <= most:
        yield f"it has {len(guide.steps)} steps, but needs {FEWEST_STEPS} to {most}"
    if notebook.metadata.get("dsviz", {}).get("version") != VERSION:
        yield f"the notebook's metadata must have the version {VERSION} under dsviz"
    ids = [step.id for step in guide.steps]
    if [id for id in cells if id in ids] != ids:
        yield f"the answer cells must be {', '.join(ids)}, in this order"
        return
    for step in guide.steps:
        yield from (f"step {step.number}: {one}" for one in _of_step(lab, step, cells))
    if (count := words_before_first_check(guide, notebook)) > FIRST_WORDS:
        yield f"the first check comes after {count} words; shorten them to {FIRST_WORDS}"
    yield from _frame(lab, notebook)


def lines_to_write(source: str) -> int:
    """Return the number of lines in the solution regions of a cell."""
    lines = (line.strip() for region in _SOLUTION.findall(source) for line in region.splitlines())
    return sum(bool(line) and not line.startswith("#") for line in lines)


def words_before_first_check(guide: Guide, notebook: Any) -> int:
    """Return how much prose a learner reads before the first step's answer cell."""
    first = [cell.id for cell in notebook.cells].index(guide.steps[0].id)
    texts = (cell.source for cell in notebook.cells[:first] if cell.cell_type == "markdown")
    return sum(len(words(re.sub(r"(?s)```.*?```", "", text))) for text in texts)


def _of_step(lab: Lab, step: Step, cells: dict[str, Any]) -> Iterator[str]:
    def source(id: str) -> str:
        return cells[id].source if id in cells else ""

    if f"# Step {step.number} · {step.title}\n" not in source(f"step-{step.id}"):
        yield f"the cell step-{step.id} needs the heading “Step {step.number} · {step.title}”"
    if not any(check.step == step.id for check in lab.checks):
        yield "it has no check"
    if f'step="{step.id}"' not in source(f"check-{step.id}"):
        yield f"the cell check-{step.id} must run its check"
    if not set(step.classes) <= set(class_names(source(step.id))):
        yield f"its cell must define {', '.join(step.classes)}"
    most = FIRST_LINES if step.number == 1 else MOST_LINES
    if not 0 < (count := lines_to_write(source(step.id))) <= most:
        yield f"the learner writes {count} lines, but should write 1 to {most}"
    if len(step.hints) != len(HINTS):
        yield f"it needs three hints: {', '.join(HINTS)}"
    elif not step.hints[0].endswith("?"):
        yield "its first hint must be a question"


def _frame(lab: Lab, notebook: Any) -> Iterator[str]:
    """Check the pictures around the steps, the link to the reference, and the rules."""
    code, text = (
        "\n".join(cell.source for cell in notebook.cells if cell.cell_type == kind)
        for kind in ("code", "markdown")
    )
    for call in ("demo", "break_it", "search", "finish", "playground"):
        if f"lab.{call}(" not in code:
            yield f"no cell calls lab.{call}"
    if "sequenceDiagram" not in text:
        yield "it has no sequence diagram"
    if lab.slug != FIRST_LAB and REFERENCE not in text:
        yield f"it must link to {REFERENCE}"
    steps, _, rules = text.partition("## The rules\n")
    listed = re.findall(r"^(\d+)\. ", rules.partition("\n## ")[0], re.MULTILINE)
    if not listed:
        yield "it has no numbered list under “The rules”"
    exceptions = lab.rules["no errors"].number if "no errors" in lab.rules else None
    for number in map(int, listed):
        if number != exceptions and f"**Rule {number}.**" not in steps:
            yield f"no step introduces **Rule {number}.**"
