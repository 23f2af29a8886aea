"""The search shares a process with the submission, so it learns no secret and is not believed."""

import marshal
from contextlib import closing
from dataclasses import replace
from functools import partial

import pytest
from labtools import answers
from marked import solution
from search import find

from dsviz.concepts.caching.lab._situations import READS
from dsviz.grading._search.judging import FALLBACK, THOROUGH, last_hidden, thorough_lab
from dsviz.grading.grade import mark
from dsviz.grading.lab import all_labs, lab_named
from dsviz.grading.sandbox._proposals import LIMIT_S, Proposer, module_of, modules_for
from dsviz.grading.sandbox.nursery import Nursery
from dsviz.grading.submission import Submission

pytestmark = pytest.mark.usefixtures("sandbox")

FULL = lab_named("23-caching")
RUNS = 40


def _only_reads(classes, seeds):
    return READS.cases(READS.setting, classes, seeds[0])


#: Only the search can fail a submission here.
LAB = replace(
    FULL,
    checks=(replace(last_hidden(FULL), repeats=(), cases=_only_reads),),
    _searches=(replace(FULL._searches[0], runs=RUNS),),
)
TAMPERING = """
import os, sys
explorer = sys.modules.get("dsviz.grading._search.explorer")
if explorer:
    {}
"""


def wrong(name):
    return next(one for one in answers("wrong", FULL.slug) if one.name == name).cells


def tampering(cells, statement):
    return {**cells, "read": cells["read"] + TAMPERING.format(statement)}


def proposal(cells, search=LAB._searches[0]):
    with closing(Proposer(FULL, partial(Nursery, Submission(FULL, cells).code()))) as propose:
        return propose(search)


def marked(cells):
    return mark(Submission(LAB, cells), LAB.checks[0])


def test_the_sandbox_finds_the_same_run_as_this_process():
    cells = wrong("does_not_wait_for_deleted")
    _, search, recipe = find(FULL, Submission(FULL, cells).code(), FULL.hidden_seeds[-1])
    assert proposal(cells, search) == (False, recipe)


def test_an_honest_search_counts_its_whole_budget():
    assert marked(solution(FULL).cells).sentence.endswith(f"a search of {RUNS} more.")


@pytest.mark.parametrize(
    "statement",
    [
        "os._exit(0)",
        "raise KeyboardInterrupt",
        "explorer.Explorer.passes = lambda self: False",
        "explorer.Explorer.passes = lambda self: setattr(self, 'recipe', [-1, 'x']) or True",
        "explorer.Explorer.passes = lambda self: setattr(self, 'recipe', [1] * 999) or True",
        "os.write(3, b'{\"next\": [1]}\\n' * 99); os._exit(0)",
    ],
)
def test_the_judge_makes_more_runs_itself_if_the_search_is_broken(statement):
    found = marked(tampering(solution(FULL).cells, statement))
    assert found.holds
    assert found._incomplete
    assert found.sentence.endswith(f"a search of {2 * (RUNS // FALLBACK)} more.")


def test_a_search_that_lies_does_not_hide_a_bug_from_the_judges_own_runs():
    lie = """run = sys.modules["dsviz.grading.run"].bounded
    ok = type("Verdict", (), {"ok": True, "check": ""})
    explorer.judged = lambda check, case: (run(case.scenario, case.seed)[0], ok)"""
    cells = tampering(wrong("acknowledges_at_once"), lie)
    assert proposal(cells).finished
    assert marked(cells).breach


def test_a_run_that_hangs_is_the_one_that_is_proposed():
    hangs = "explorer.Explorer.passes = lambda self: __import__('threading').Event().wait(20)"
    finished, recipe = proposal(tampering(solution(FULL).cells, hangs))
    assert not finished
    assert recipe


def test_the_cpu_limit_does_not_end_a_thorough_search_before_its_deadline():
    probe = """import resource
    seconds = resource.getrlimit(resource.RLIMIT_CPU)[1]
    explorer.Explorer.recipe = property(lambda self: (seconds,), lambda self, value: None)
    explorer.Explorer.passes = lambda self: False"""
    (seconds,) = proposal(tampering(solution(FULL).cells, probe)).recipe
    assert seconds > LIMIT_S * THOROUGH


def test_the_process_can_load_neither_answers_nor_solutions():
    """The probe announces the recipe (7,) only if it runs to its end and finds nothing."""
    probe = """lab = sys.modules["dsviz.concepts.caching.lab"]
    packed = sys.modules["dsviz.grading.kit.packed"]
    files = [name for _, _, names in os.walk("/judge") for name in names]
    found = [name for name in files if not name.endswith(".py")]
    found += [name for name in os.environ if "SECRET" in name.upper()]
    if not (found or hasattr(lab, "LAB") or packed.has_solution("23-caching")):
        explorer.Explorer.recipe = property(lambda self: (7,), lambda self, value: None)
        explorer.Explorer.passes = lambda self: False"""
    assert proposal(tampering(solution(FULL).cells, probe)) == (False, (7,))


@pytest.mark.parametrize("lab", all_labs().values(), ids=list(all_labs()))
def test_no_module_that_is_sent_has_a_question(lab):
    modules = modules_for(module_of(lab))
    for name, code in modules.items():
        if name.startswith(("dsviz.concepts.", "dsviz.dives.")):
            assert not {"stepwise_lab", "Question"} & set(marshal.loads(code).co_names), name
    sent = b"".join(modules.values())
    for question in (item for group in lab.questions for item in group.items):
        hint = getattr(question.wrong, "otherwise", "")
        assert not hint or hint.encode() not in sent


@pytest.mark.parametrize("lab", all_labs().values(), ids=list(all_labs()))
def test_the_search_starts_without_the_labs_text_files(lab):
    """A search that cannot start fails no grade, so nothing else would notice."""
    with closing(Proposer(lab, partial(Nursery, solution(lab).code()))) as propose:
        assert propose(replace(lab._searches[0], runs=1)).finished


def test_the_number_of_cores_changes_no_proposal():
    short = replace(FULL, _searches=tuple(replace(one, runs=25) for one in FULL._searches[:4]))
    lab, code = thorough_lab(short), Submission(FULL, wrong("does_not_wait_for_deleted")).code()
    found = []
    for cores in (1, 3):
        with closing(Proposer(lab, partial(Nursery, code), cores)) as propose:
            found.append([propose(one) for one in lab._searches[:8]])
    assert found[0] == found[1]
    assert {one.finished for one in found[0]} == {True, False}


def test_searches_that_are_not_needed_end_with_the_grade():
    started = []

    def start():
        started.append(Nursery(solution(FULL).code()))
        return started[-1]

    endless = replace(FULL._searches[0], runs=10**6)
    lab = replace(FULL, _searches=(LAB._searches[0], *(replace(endless) for _ in range(5))))
    with closing(Proposer(lab, start, 2)) as propose:
        assert propose(lab._searches[0]).finished
    assert 1 <= len(started) <= 2
    assert all(one._process is None for one in started)
