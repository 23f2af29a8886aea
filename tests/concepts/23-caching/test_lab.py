"""Lab 23: its questions, and the faults that motivate its steps.

All that holds for every lab is in test_labs.py.
"""

import pytest
from formulas import caching as formulas
from labtools import ROOT

from dsviz.concepts.caching.lab import _properties as properties
from dsviz.grading.lab import lab_named
from dsviz.grading.run import judged
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission

LAB = lab_named("23-caching")
QUESTIONS = {item.name: item for item in LAB.questions[0].items}


@pytest.mark.parametrize(
    ("question", "answer", "remark"),
    [
        (
            "queries per second",
            formulas.database_load(5000, 0) + formulas.database_load(35000, 0.99),
            None,
        ),
        ("queries per second", 5000, "the other seven servers"),
        ("queries per second", 5400, "counted twice"),
        ("waiting readers", formulas.stampede_size(3000, 200 + 30), None),
        ("waiting readers", 600, "while the next lease holder loads"),
        ("waiting readers", 90, "until the lease has expired"),
        ("waiting readers", None, "not yet answered"),
    ],
)
def test_what_an_answer_is_told(question, answer, remark):
    said = QUESTIONS[question].problem(answer)
    assert said is None if remark is None else remark in said


@pytest.mark.parametrize(
    ("step", "earlier", "violated"),
    [
        ("lease", "WritingApp CacheBase", properties.FRESH),
        ("coalesce", "LeaseApp LeaseCache", properties.REFILLS),
        ("expire", "WaitingApp CoalescingCache", properties.RESPONDS),
        ("retry", "WaitingApp ExpiringCache", properties.RESPONDS),
        ("token", "App ExpiringCache", properties.FRESH),
        ("relay", "App Cache RelayBase", properties.CONVERGES),
    ],
)
def test_a_steps_first_fault_breaks_the_code_before_it(step, earlier, violated):
    code = read_submission(ROOT / "solutions" / LAB.slug / f"{LAB.slug}.ipynb").code()
    namespace = executed(compiled(code))
    [check] = [one for one in LAB.checks if one.step == step]
    classes = dict(zip(check.needs, (namespace[name] for name in earlier.split()), strict=True))
    _, verdict = judged(check, next(LAB.cases(check, classes, hidden=False)))
    assert (verdict.check, verdict.status) == (violated, "violated")
