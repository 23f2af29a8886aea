"""The classes of a lab's steps, joined into one program."""

from dataclasses import replace

from dsviz.content._steps import Step
from dsviz.grading._in_kernel.program import program
from dsviz.grading.lab import lab_named

STEPS = tuple(Step(n, name.lower(), "", (name,), "", ()) for n, name in enumerate("ABC", 1))
GUIDE = replace(lab_named("11-consensus")._guide, steps=STEPS, finished=("C",))
CELLS = {
    "given": "class Base:\n    def f(self):\n        return 'base'",
    "a": "LIMIT = 3\n\n\nclass A(Base):\n    '''Step 1.'''\n\n    size = 1\n\n"
    "    # why\n    def f(self):\n        # YOUR CODE HERE\n        return super().f() + ' a'\n\n"
    "    def g(self):\n        return 'replaced'",
    "b": "class B(A):\n    size = 2\n\n    def f(self):\n        return super().f() + ' b'",
    "c": "class C(B):\n    @property\n    def g(self):\n        return super().f() * self.size",
}


def result(source):
    names = {}
    exec(f"{CELLS['given']}\n{source}", names)
    return names["C"]().g, names["LIMIT"]


def test_it_keeps_comments_and_the_methods_that_super_calls_and_drops_the_replaced_ones():
    joined = program(GUIDE, CELLS)
    assert result(joined) == ("base a bbase a b", 3)
    assert joined.count("class ") == 1
    assert "# why\n    def _f_step1(self):" in joined
    assert not [gone for gone in ("replaced", "size = 1", "YOUR CODE", "Step 1.") if gone in joined]


def test_classes_that_name_each_other_are_left_apart():
    cells = CELLS | {"b": CELLS["b"].replace("super().f()", "A.f(self)")}
    joined = program(GUIDE, cells)
    assert joined.count("class ") == 3
    assert result(joined) == ("base a bbase a b", 3)
