"""The lint of stepwise labs notices each thing that it counts."""

from dataclasses import replace

import nbformat
import pytest
from labtools import ROOT

from dsviz.authoring._labs import of_lab
from dsviz.grading.lab import lab_named

LAB = lab_named("11-consensus")
GUIDE = LAB._guide


def master():
    return nbformat.read(ROOT / "solutions" / LAB.slug / f"{LAB.slug}.ipynb", as_version=4)


def test_a_lab_in_the_format_has_no_problems():
    assert list(of_lab(LAB, GUIDE, master())) == []


@pytest.mark.parametrize(
    ("cell", "old", "new", "problem"),
    [
        ("step-vote", "Step 2 ·", "Step 3 ·", "step 2: the cell step-vote needs the heading"),
        ("check-vote", '"vote"', '"ask"', "step 2: the cell check-vote must run its check"),
        ("vote", "class Voter", "class Other", "step 2: its cell must define Voter"),
        ("ask", "self.term += 1", "pass\n" * 4, "step 1: the learner writes 6 lines"),
        ("vote", "if granted:", "pass\n" * 8, "step 2: the learner writes 13 lines"),
        ("title", "In this lab", "word " * 200, "the first check comes after"),
        ("title", "#Reference", "", "it must link to"),
        ("finish", "lab.finish", "print", "no cell calls lab.finish"),
        ("task-read", "**Rule 9.**", "", "no step introduces **Rule 9.**"),
    ],
)
def test_a_fault_in_the_notebook_is_named(cell, old, new, problem):
    notebook = master()
    [found] = [one for one in notebook.cells if one.id == cell]
    found.source = found.source.replace(old, new)
    [said] = of_lab(LAB, GUIDE, notebook)
    assert said.startswith(problem)


def test_a_step_needs_a_check_and_three_hints():
    first, *others = GUIDE.steps
    guide = replace(GUIDE, steps=(replace(first, hints=first.hints[:2]), *others))
    lab = replace(LAB, checks=LAB.checks[1:])
    assert list(of_lab(lab, guide, master())) == [
        "step 1: it has no check",
        "step 1: it needs three hints: question, approach, outline",
    ]


def test_too_few_steps_are_named():
    guide = replace(GUIDE, steps=GUIDE.steps[:4])
    assert list(of_lab(LAB, guide, master())) == ["it has 4 steps, but needs 5 to 10"]
