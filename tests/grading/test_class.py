"""A synthetic class a lab: what is handed in is varied, and marked alike here and on a cluster."""

import json
from collections import Counter
from operator import itemgetter

import pytest
from labtools import answers, guided_labs, notebook
from marked import fails_and_is_told_why, full_result

from benchmarks import grading as bench
from dsviz.grading.sandbox.isolation import lacking
from dsviz.grading.submission import submitted

LABS = guided_labs()
every_lab = pytest.mark.parametrize("lab", LABS.values(), ids=list(LABS))
SAMPLES = ("right", "stronger", "wrong")
WHOLE = {"solution", "doubled", "split", "huge_outputs", "other_kernel", "right"}


@every_lab
def test_three_hundred_different_ones_of_every_kind(lab):
    made = list(bench.submissions(lab))
    assert len({text for _, text in made}) == len(made) == bench.COUNT
    kinds = Counter(kind for kind, _ in made)
    stronger = {"stronger"} if answers("stronger", lab.slug) else set()
    assert set(kinds) >= WHOLE | stronger | {"wrong", "unfinished", "hostile", "no notebook"}
    assert min(kinds.values()) >= 5
    assert kinds["wrong"] >= 80
    assert list(bench.submissions(lab)) == made


@every_lab
def test_a_split_cell_is_no_python_until_it_is_joined(lab):
    text = next(text for kind, text in bench.submissions(lab) if kind == "split")
    first = next(iter(lab.classes.values()))
    parts = ["".join(c["source"]) for c in json.loads(text)["cells"] if c["id"] == first]
    assert len(parts) == 2
    with pytest.raises(IndentationError):
        compile(parts[1], "second half", "exec")
    compile("\n".join(parts), "both", "exec")


@every_lab
def test_a_copy_of_the_first_step_at_the_end_runs_before_the_later_steps(lab):
    texts = dict(bench.submissions(lab, bench.variety(lab)))
    doubled, plain = (submitted(json.loads(texts[kind]), lab) for kind in ("doubled", "solution"))
    assert list(doubled.code().items()) == list(plain.code().items())


class GradedClass:
    """A lab's synthetic class, graded on this machine. `rows` are in the order of `kinds`."""

    def __init__(self, lab, folder):
        # A larger class repeats the same code at the same seeds, so one lab is enough to test size.
        count = bench.COUNT if lab.slug == "00-your-first-node" else bench.variety(lab)
        self.lab, self.folder = lab, folder
        self.kinds, self._texts = zip(*bench.submissions(lab, count), strict=True)
        bench.hand_in(folder, lab, count)
        with bench.local(2) as executor:
            _, self.rows = bench.marked(folder, executor)

    def row_of(self, answer):
        """Find a sample answer by its cells, without the first one, which numbers the notebook."""
        cells = notebook(self.lab.slug, answer.cells)["cells"]
        return next(
            row
            for kind, text, row in zip(self.kinds, self._texts, self.rows, strict=True)
            if kind in SAMPLES and json.loads(text)["cells"][1:] == cells
        )


@pytest.fixture(scope="module", params=list(LABS))
def graded(request, tmp_path_factory):
    return GradedClass(LABS[request.param], tmp_path_factory.mktemp("class"))


@pytest.mark.slow
def test_the_sandbox_changes_no_mark_and_no_hint_whatever_the_answer(graded):
    fields = itemgetter("name", "points", "max", "sentence")
    for kind in SAMPLES:
        for answer in answers(kind, graded.lab.slug):
            found = full_result(answer)
            expected = [fields(mark.to_dict()) for mark in found.marks]
            assert list(map(fields, graded.row_of(answer)["checks"])) == expected, answer.name
            if kind == "wrong":
                fails_and_is_told_why(answer, found)


@pytest.mark.slow
def test_the_whole_class_gets_the_same_marks_on_dask(graded):
    with bench.on_dask(2) as executor:
        _, there = bench.marked(graded.folder, executor)
    assert bench.told(graded.rows) == bench.told(there)
    for kind, row, other in zip(graded.kinds, graded.rows, there, strict=True):
        if kind != "hostile":  # how much of its garbage is read at once is a matter of time
            assert row["checks"] == other["checks"]


@pytest.mark.slow
def test_the_whole_class_gets_what_it_deserves(graded):
    for kind, row in zip(graded.kinds, graded.rows, strict=True):
        assert row["status"] == "marked", row["reason"]
        if kind in WHOLE:
            assert row["points"] == row["max"], (kind, row["checks"])
        elif kind in ("wrong", "missing", "no_python"):
            assert row["points"] <= 6, (kind, row["checks"])
        elif kind == "stronger":
            assert row["points"] < row["max"], row["checks"]
        else:
            assert row["points"] == 0, (kind, row["checks"])


@pytest.mark.parametrize(
    ("isolation", "said", "unsaid"),
    [
        ("limits", "can read files", "network"),
        ("limits, without a filter of system calls", "reach the network", "each other"),
        ("limits, bubblewrap is installed but does not start here", "AppArmor", "network"),
        (
            "bubblewrap, without a filter of system calls",
            "outside the simulated network",
            "read files",
        ),
        ("bubblewrap, as root: processes are not limited", "number of processes", "files"),
    ],
)
def test_it_is_said_what_protection_is_missing(isolation, said, unsaid):
    assert said in lacking(isolation)
    assert unsaid not in lacking(isolation)
