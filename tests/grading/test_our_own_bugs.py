"""A bug in a check or in a locked cell is not blamed on the student."""

import ast
import json
from dataclasses import replace

import pytest
from labtools import ROOT, with_released_given
from marked import solution

from dsviz import DsvizError
from dsviz.grading.grade import grade
from dsviz.grading.lab import lab_named
from dsviz.grading.properties import no_errors
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import source_of, submitted

pytestmark = pytest.mark.guard


LAB = lab_named("00-your-first-node")


def graded_with(judge, submission):
    check = next(one for one in LAB.checks if one.points)
    lab = replace(LAB, checks=(replace(check, properties=(judge,)), LAB.checks[0]), _searches=())
    return grade(replace(submission, lab=lab))


def test_a_typo_in_a_property_gives_no_grade():
    with pytest.raises(DsvizError, match="affects the reference solution too"):
        graded_with(lambda trace: trace.histroy(), solution(LAB))


def test_a_property_that_fails_only_on_this_submission_asks_for_a_review():
    def expects_numbers(trace):
        sum(one.data.total for one in trace.select("deliver", kind="total"))
        return no_errors(trace)

    right = solution(LAB)
    odd = right.cells["broadcast"].replace("total=self.total", "total=None")
    result = graded_with(expects_numbers, replace(right, cells=right.cells | {"broadcast": odd}))
    assert result.to_dict()["needs_review"]
    assert "cannot tell which" in result.marks[0].sentence
    assert "needs_review" not in graded_with(expects_numbers, right).to_dict()


def test_released_given_code_is_replaced_unless_the_student_changed_it():
    lab, notebook = lab_named("19-log-based-storage"), with_released_given()
    [given] = [cell for cell in notebook["cells"] if cell["id"] == "given"]
    assert ast.dump(ast.parse(source_of(given))) != ast.dump(ast.parse(lab.given))
    found = submitted(notebook, lab)
    assert (found.code(), found.notes) == (solution(lab).code(), ())
    given["source"] = source_of(given).replace("(Node):\n", "(Node):\n    mine = 1\n")
    edited = submitted(notebook, lab)
    assert "mine = 1" in "".join(edited.cells.values())
    assert "so your version is graded" in edited.notes[0]


@pytest.mark.parametrize("is_old", [False, True])
@pytest.mark.parametrize(
    ("slug", "base", "heir"),
    [
        ("10-cqrs", "Database", "ReadModelBase"),
        ("23-caching", "Service", "RelayBase"),
        ("C-ordering-service", "Subscriber", "SagaBase"),
    ],
)
def test_given_classes_inherit_the_students_edit_of_their_base(slug, base, heir, is_old):
    notebook = json.loads((ROOT / "solutions" / slug / f"{slug}.ipynb").read_bytes())
    [given] = [cell for cell in notebook["cells"] if cell["id"] == "given"]
    head, heirs_head = f"class {base}(Node):\n", f"class {heir}({base}):\n"
    source = source_of(given).replace(head, f"MINE = (\n1); TWO = 2\n{head}    mine = MINE\n")
    source = source.replace(heirs_head, heirs_head + '    "Old words."\n' * is_old)
    given["source"] = f"{source}\n{heir}.later = TWO"
    graded = executed(compiled(submitted(notebook, lab_named(slug)).code()))[heir]
    assert (graded.mine, graded.later) == (1, 2)
    assert graded.__doc__ != "Old words."
