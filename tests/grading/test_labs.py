"""Every lab: the solution and other right answers get every point, each wrong answer its hint.

A lab is found by its concept's folder, its answers by their folders: a new one is
tested here without a line. Whole notebooks are marked with each node in a process of its own; what
an answer is worth is then computed in this process, and some of them show that it is the same.
"""

import dataclasses
import json
import re

import pytest
from labtools import ROOT, answers, guided_labs, is_quoted, notebook, written
from marked import fails_and_is_told_why, result, solution, submitted, told
from search import failed_check

from dsviz.authoring.lesson_files import read
from dsviz.authoring.lint import everything_is_written
from dsviz.concepts import name_of
from dsviz.content import lessons
from dsviz.grading._feedback.hint_fit import key_of
from dsviz.grading.grade import grade
from dsviz.grading.lab import Lab, all_labs, lab_named
from dsviz.grading.submission import read_submission

LABS = guided_labs()
every_lab = pytest.mark.parametrize("lab", LABS.values(), ids=list(LABS))
every_lab_and_problem = pytest.mark.parametrize("lab", all_labs().values(), ids=list(all_labs()))


def every(kind: str):
    """Parametrize over each lab's answers of this kind. Its first wrong one is a guard."""
    chosen = [
        pytest.param(answer, marks=[pytest.mark.guard] * (kind == "wrong" and place == 0))
        for slug in LABS
        for place, answer in enumerate(answers(kind, slug))
    ]
    return pytest.mark.parametrize("answer", chosen, ids=lambda a: f"{a.lab.slug}-{a.name}")


def unsolved(lab: Lab):
    return ROOT / "labs" / lab.slug / f"{lab.slug}.ipynb"


def unwritten(lab: Lab) -> list[str]:
    """Return what is not yet written of the lab's lesson; nothing while there is no lesson."""
    there = (ROOT / "course" / f"{lab.slug}.ipynb").exists() and lab.slug in lessons()
    return list(everything_is_written(read(lab.slug))) if there else []


@pytest.mark.guard
@every_lab_and_problem
def test_the_solution_gets_every_point(lab):
    found = grade(solution(lab))
    assert (found.points, found.max) == (10, 10), told(found)


@every("right")
def test_a_differently_built_answer_gets_every_point(answer):
    found = result(answer)
    assert (found.points, found.max) == (10, 10), told(found)


@every_lab_and_problem
def test_the_unsolved_lab_gets_nothing_and_is_told_what_is_missing(lab):
    found = grade(read_submission(unsolved(lab)))
    assert found.points == 0, told(found)
    asked = {questions.name for questions in lab.questions}
    has_stubs = lab.slug in LABS or lab.slug == "P1-url-shortener"  # other designs start empty
    missing = "not yet: " if has_stubs else "has no on_"
    for given in found.marks:
        what = "not yet answered" if given.name in asked else missing
        assert what in given.sentence, given.sentence
        assert "StandIn" not in given.sentence


@every("wrong")
def test_a_wrong_answer_fails_and_is_told_why(answer):
    fails_and_is_told_why(answer, result(answer, brief=True), brief=True)


@every("stronger")
def test_an_answer_that_is_stronger_than_asked_passes_and_loses_one_visible_check(answer):
    found = result(answer)
    [failed] = [given for given in found.marks if not given.ok]
    assert failed.name == answer.about["loses"]
    assert failed.name in [check.name for check in answer.lab.checks if check.visible]
    if "advice" in answer.about:
        assert key_of(answer.lab, failed.advice) == answer.about["advice"], failed.sentence
    else:
        assert is_quoted(answer.about["message"], failed.sentence), failed.sentence
    assert found.points >= 7


@pytest.mark.parametrize("slug", ["00-your-first-node", "04-quorum", "18-write-ahead-log"])
def test_processes_of_their_own_change_no_mark_and_no_hint(slug, tmp_path):
    """The slow tests in `test_class.py` make this comparison for every answer to every lab."""
    answer = answers("wrong", slug)[0]
    made = read_submission(written(tmp_path, notebook(slug, answer.cells)))
    apart = grade(dataclasses.replace(made, lab=submitted(answer).lab))
    assert told(apart) == told(result(answer))


@every_lab
def test_there_are_six_numbered_mutants_and_six_more(lab):
    if any(f"concepts/{name_of(lab.slug)}/lab" in left for left in unwritten(lab)):
        pytest.skip(f"{lab.slug}: the lab is not yet written; `make lint` lists what is left")
    wrong = answers("wrong", lab.slug)
    names = [answer.name for answer in wrong]
    mutants = [name.split("_")[0] for name in names if name[0] == "m" and name[1].isdigit()]
    assert mutants == ["m1", "m2", "m3", "m4", "m5", "m6"]
    assert len(names) >= 12
    assert answers("right", lab.slug), "no right answer that is built in another way"
    cells = {*lab.classes.values(), *(questions.cell for questions in lab.questions)}
    for answer in [*wrong, *answers("stronger", lab.slug)]:
        assert "misconception" in answer.about, answer.name
        assert set(answer.cells) == cells, answer.name


@every_lab
def test_at_least_half_of_the_wrong_answers_get_a_fitting_hint(lab):
    """The tests of each answer check that the hints that it names are shown."""
    wrong = answers("wrong", lab.slug)
    helped = [answer for answer in wrong if {"advice", "step_advice"} & set(answer.about)]
    assert 2 * len(helped) >= len(wrong)


@every_lab
def test_a_steps_check_shows_the_hint_that_an_answer_names(lab):
    for answer in (one for one in answers("wrong", lab.slug) if "step_advice" in one.about):
        shown = failed_check(lab, answer.code(), answer.about["step"]).advice
        assert key_of(lab, shown) == answer.about["step_advice"], answer.name


@every_lab
def test_no_wrong_answer_quotes_a_time(lab):
    for answer in answers("wrong", lab.slug):
        assert not re.search(r"\d ms", answer.about.get("message", "")), answer.name


@every_lab
def test_hints_contain_no_code(lab):
    for hint in lab.hints:
        for word in ("self.", "def ", "on_", "()", "msg", "`"):
            assert word not in hint.advice, hint.advice


@every_lab_and_problem
def test_the_points_add_up(lab):
    assert lab.points == 10
    assert 4 <= sum(check.points for check in lab.checks if check.visible) <= 8
    slug = lab.slug
    assert re.match(r"([0-9]{2}|[A-F]|P[0-9])-[a-z]", slug)
    assert lab_named(slug) is lab


@every_lab_and_problem
def test_the_notebook_has_the_cells_and_what_the_lab_gives(lab):
    made = json.loads(unsolved(lab).read_text(encoding="utf-8"))
    cells = {cell["id"]: "".join(cell["source"]) for cell in made["cells"]}
    wanted = {*lab.classes.values(), *(questions.cell for questions in lab.questions)}
    assert wanted <= set(cells)
    if lab.given:
        assert lab.given.strip() in "\n".join(cells.values())
    assert made["metadata"]["dsviz"]["lab"] == lab.slug
