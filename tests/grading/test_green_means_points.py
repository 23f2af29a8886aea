"""What a notebook's checks accept, the judge accepts; what it cannot take, the checks say at once.

Each notebook here is the solved lab with one thing done that people do in notebooks.
"""

import copy
import dataclasses
import json
from itertools import islice

import nbformat
import pytest
import small_lab
from labtools import ROOT, notebook, written

from dsviz.grading.grade import grade
from dsviz.grading.practice import check
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import read_submission

SLUG = "04-quorum"
installed = small_lab.installed
LAB = small_lab.LAB
SOLVED = small_lab.solution().cells
UNSOLVED = small_lab.unsolved().cells


def brief(one):
    """Return a check of two runs: the answers are right, the question is whether they are found."""
    return dataclasses.replace(one, repeats=(), cases=lambda *given: islice(one.cases(*given), 2))


def marked(path):
    submission = read_submission(path)
    lab = dataclasses.replace(submission.lab, checks=tuple(map(brief, submission.lab.checks)))
    searches = tuple(dataclasses.replace(one, runs=4) for one in lab._searches[:1])
    return grade(dataclasses.replace(submission, lab=dataclasses.replace(lab, _searches=searches)))


class Changed:
    """The solved lab, to be changed as somebody would."""

    def __init__(self):
        self.made = small_lab.notebook(SOLVED)

    def at(self, name):
        return next(n for n, one in enumerate(self.made["cells"]) if one["id"] == name)

    def source(self, name):
        return self.made["cells"][self.at(name)]["source"]

    def write(self, name, source):
        self.made["cells"][self.at(name)]["source"] = source

    def put(self, source, before, ran=None):
        made = {"cell_type": "code", "id": f"own{len(self.made['cells'])}", "metadata": {}}
        made |= {"source": source, "execution_count": ran, "outputs": []}
        self.made["cells"].insert(self.at(before), made)

    def drop(self, name):
        del self.made["cells"][self.at(name)]


def helper_in_its_own_cell(lab):
    lab.put("def half(names):\n    return len(names) // 2", "replica")
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", HALF))


HALF = "half(self.replicas)"


def helper_in_a_cell_further_down(lab):
    lab.put("def half(names):\n    return len(names) // 2\n\nhalf(LATER)", "check-all")
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", HALF))


def base_class_in_a_cell_further_down(lab):
    lab.put("class Kept(Node):\n    shows = ('values',)", "check-all")
    lab.write("replica", SOLVED["replica"].replace("(Node)", "(Kept)"))


def import_in_the_first_cell(lab):
    lab.write("set-up", "from dsviz import Node as Base, check\nfrom operator import floordiv")
    lab.write("replica", SOLVED["replica"].replace("(Node)", "(Base)"))
    half = "floordiv(len(self.replicas), 2)"
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", half))


def table_filled_by_another_cell(lab):
    lab.put("HALF = {}", "replica")
    lab.put("for n in range(9):\n    HALF[n] = n // 2", "replica")
    half = "HALF[len(self.replicas)]"
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", half))


def cell_is_timed(lab):
    lab.write("replica", "%%time\n" + SOLVED["replica"])


def cell_is_captured(lab):
    lab.write("replica", "\n%%capture said\n%matplotlib inline\n" + SOLVED["replica"])


def something_is_installed(lab):
    lab.write("replica", "!pip install tqdm\n" + SOLVED["replica"])


def help_is_asked_for(lab):
    lab.write("replica", SOLVED["replica"] + "\n\nNode?")


def two_answers_in_one_cell(lab):
    lab.write("replica", SOLVED["replica"] + "\n\n\n" + SOLVED["coordinator"])
    lab.write("coordinator", UNSOLVED["coordinator"])


def two_answers_in_one_cell_and_the_other_deleted(lab):
    lab.write("replica", SOLVED["replica"] + "\n\n\n" + SOLVED["coordinator"])
    lab.drop("coordinator")


def answer_merged_with_its_check(lab):
    lab.write("replica", SOLVED["replica"] + "\n\ncheck(Replica, lab='04-quorum', step='replica')")
    lab.drop("check-replica")


def answer_in_a_new_cell(lab):
    lab.write("replica", UNSOLVED["replica"])
    lab.put(SOLVED["replica"], "check-replica")


def answer_in_a_new_cell_above(lab):
    lab.write("coordinator", UNSOLVED["coordinator"])
    lab.put(SOLVED["coordinator"], "replica")


def choices_in_a_new_cell(lab):
    lab.write("choices", UNSOLVED["choices"])
    lab.put(SOLVED["choices"], "choices")


def cells_lost_their_ids(lab):
    for number, one in enumerate(lab.made["cells"]):
        one["metadata"], one["id"] = {}, f"a{number}"


def library_is_imported_and_not_used(lab):
    lab.write("replica", "import matplotlib.pyplot as plt\nplt.figure()\n" + SOLVED["replica"])


def class_is_displayed(lab):
    lab.write("replica", SOLVED["replica"] + "\n\ndisplay(Replica)")


def messages_are_displayed(lab):
    answers = SOLVED["replica"].replace("msg):\n", "msg):\n        display(msg)\n")
    lab.write("replica", "from IPython.display import display\n" + answers)


def copied_from_a_console(lab):
    first, *lines = SOLVED["replica"].splitlines()
    lab.write("replica", "\n".join([f">>> {first}", *(f"... {line}" for line in lines)]))


def something_is_awaited(lab):
    answer = SOLVED["replica"]
    lab.write("replica", f"import asyncio\nawait asyncio.sleep(0)\n{answer}")


def an_older_attempt_stands_below(lab):
    """Both are finished. The one above was run last before the check."""
    lab.made["cells"][lab.at("replica")]["execution_count"] = 7
    lab.put("class Replica(Node):\n    pass", "check-replica", ran=5)
    lab.made["cells"][lab.at("check-all")]["execution_count"] = 9


def a_newer_attempt_stands_above(lab):
    lab.made["cells"][lab.at("replica")]["execution_count"] = 5
    lab.write("replica", "class Replica(Node):\n    pass")
    lab.put(SOLVED["replica"], "replica", ran=7)
    lab.made["cells"][lab.at("check-all")]["execution_count"] = 9


def method_is_added_by_another_cell(lab):
    lab.put(f"{without_on_store(lab)}\n\nReplica.on_store = on_store", "check-replica")


def with_half(lab, half=HALF):
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", half))


def run_from_top_to_bottom(lab):
    code = (one for one in lab.made["cells"] if one["cell_type"] == "code")
    for count, one in enumerate(code, 1):
        one["execution_count"] = count


def helper_name_is_reused_after_the_checks(lab):
    helper_in_its_own_cell(lab)
    lab.put("half = 0.5\nhalf * 3", "choices")


def constant_is_reused_after_the_checks(lab):
    lab.put("TWO = 2", "replica")
    with_half(lab, "len(self.replicas) // TWO")
    lab.put("for TWO in range(100):\n    pass", "choices")
    run_from_top_to_bottom(lab)


def builtin_is_reused_after_the_checks(lab):
    lab.put("len = 5\nmax = 3", "choices")
    run_from_top_to_bottom(lab)


def class_is_broken_on_purpose_after_the_checks(lab):
    lab.put("Replica.on_store = lambda self, msg: None", "choices")


def name_is_reused_and_an_earlier_step_is_checked_again(lab):
    helper_name_is_reused_after_the_checks(lab)
    run_from_top_to_bottom(lab)
    lab.made["cells"][lab.at("check-replica")]["execution_count"] = 99


def name_was_reused_and_then_defined_again(lab):
    helper_name_is_reused_after_the_checks(lab)
    own = [one for one in lab.made["cells"] if one["id"].startswith("own")]
    own[0]["execution_count"], own[1]["execution_count"] = 11, 10
    lab.made["cells"][lab.at("check-all")]["execution_count"] = 12


def fix_at_the_bottom_was_checked(lab):
    lab.put("TWO = 100", "replica", ran=2)
    with_half(lab, "len(self.replicas) // TWO")
    lab.put("TWO = 2", "choices", ran=10)
    lab.made["cells"][lab.at("check-all")]["execution_count"] = 11


def name_was_used_for_a_library_before(lab):
    lab.put("import numpy as np\nhalf = np.float64(0.5)", "replica")
    helper_in_its_own_cell(lab)


def outputs_were_cleared_and_a_copy_has_the_fix(lab):
    lab.write("replica", "class Replica(Node):\n    pass")
    lab.put(SOLVED["replica"], "check-replica")


def two_cells_have_the_same_count(lab):
    lab.put("TWO = 2", "replica", ran=3)
    lab.put("def half(names):\n    return len(names) // TWO", "replica", ran=3)
    with_half(lab)


def helper_depends_on_a_helper_that_depends_on_an_answer(lab):
    lab.write("replica", "ONE = 1\n" + SOLVED["replica"])
    lab.put("TWO = ONE + 1", "coordinator")
    lab.put("DIVISOR = TWO", "coordinator")
    with_half(lab, "len(self.replicas) // DIVISOR")


def annotations_are_postponed(lab):
    lab.put("from __future__ import annotations", "replica")
    lab.write("replica", SOLVED["replica"].replace("def on_store(self,", ANNOTATED))


ANNOTATED = "def on_store(self: Replica,"


def without_on_store(lab):
    """Take a method out of its class, and return it as a function."""
    whole = SOLVED["replica"]
    at = whole.index("    def on_store")
    lab.write("replica", whole[:at])
    return whole[at:].replace("\n    ", "\n").strip()


def method_is_added_by_a_decorator(lab):
    decorator = "def add_to(cls):\n    return lambda f: setattr(cls, f.__name__, f)"
    lab.put(f"{decorator}\n\n@add_to(Replica)\n{without_on_store(lab)}", "check-replica")


def method_is_added_by_setattr(lab):
    lab.put(f"{without_on_store(lab)}\n\nsetattr(Replica, 'on_store', on_store)", "check-replica")


def method_is_added_in_a_loop(lab):
    loop = "for cls in [Replica]:\n    cls.on_store = on_store"
    lab.put(f"{without_on_store(lab)}\n\n{loop}", "check-replica")


def global_is_set_by_a_function(lab):
    lab.put("TWO = 100\n\ndef configure():\n    global TWO\n    TWO = 2\n\nconfigure()", "replica")
    with_half(lab, "len(self.replicas) // TWO")


DONE = [
    helper_name_is_reused_after_the_checks,
    constant_is_reused_after_the_checks,
    builtin_is_reused_after_the_checks,
    class_is_broken_on_purpose_after_the_checks,
    name_is_reused_and_an_earlier_step_is_checked_again,
    name_was_reused_and_then_defined_again,
    fix_at_the_bottom_was_checked,
    name_was_used_for_a_library_before,
    outputs_were_cleared_and_a_copy_has_the_fix,
    two_cells_have_the_same_count,
    helper_depends_on_a_helper_that_depends_on_an_answer,
    annotations_are_postponed,
    method_is_added_by_a_decorator,
    method_is_added_by_setattr,
    method_is_added_in_a_loop,
    global_is_set_by_a_function,
    helper_in_its_own_cell,
    helper_in_a_cell_further_down,
    base_class_in_a_cell_further_down,
    import_in_the_first_cell,
    table_filled_by_another_cell,
    cell_is_timed,
    cell_is_captured,
    something_is_installed,
    help_is_asked_for,
    two_answers_in_one_cell,
    two_answers_in_one_cell_and_the_other_deleted,
    answer_merged_with_its_check,
    answer_in_a_new_cell,
    answer_in_a_new_cell_above,
    choices_in_a_new_cell,
    cells_lost_their_ids,
    library_is_imported_and_not_used,
    class_is_displayed,
    messages_are_displayed,
    copied_from_a_console,
    something_is_awaited,
    an_older_attempt_stands_below,
    a_newer_attempt_stands_above,
    method_is_added_by_another_cell,
]


@pytest.mark.parametrize("change", DONE, ids=lambda change: change.__name__)
def test_it_gets_every_point(change, tmp_path):
    lab = Changed()
    change(lab)
    result = marked(written(tmp_path, lab.made))
    assert result.points == 10, [one.sentence for one in result.marks if not one.ok]
    assert not any("numpy" in note for note in result.notes)


@pytest.mark.parametrize(
    ("above", "below"),
    [
        ("from collections import Counter, defaultdict", "pass"),
        ("STOCK = 100", "pass"),
        ("from collections import *", "pass"),
        ("pass", "STOCK = 100\nSTOCK = 4"),
    ],
)
def test_the_given_code_runs_where_it_stands(above, below, tmp_path):
    slug = "10-cqrs"
    solved = read_submission(ROOT / "solutions" / slug / f"{slug}.ipynb").cells
    uses = "\n    unused = defaultdict" if "import" in above else ""
    lab = Changed()
    lab.made = notebook(slug, solved | {"request": solved["request"] + uses})
    lab.put(above, "given")
    lab.put(below, "order")
    assert marked(written(tmp_path, lab.made)).points == 10


def test_a_notebook_of_format_3_gets_every_point(tmp_path):
    made = small_lab.notebook(SOLVED)
    del made["metadata"]["dsviz"]
    old = nbformat.v4.downgrade(nbformat.from_dict(copy.deepcopy(made)))
    path = tmp_path / "old.ipynb"
    path.write_text(json.dumps(old), encoding="utf-8")
    assert json.loads(path.read_text())["nbformat"] == 3
    assert marked(path).points == 10


# What the judge cannot take ---------------------------------------------------------------------


def said_in_the_notebook(lab, capsys, *, gone=(), named=("Replica", "Coordinator")):
    """Return what a check says when the cells were run and those of `gone` were then deleted."""
    cells = [one for one in lab.made["cells"] if one["cell_type"] == "code"]
    own = [one for one in cells if not one["id"].startswith("check")]
    namespace = executed(compiled({one["id"]: "".join(one["source"]) for one in own}))
    left = [one for one in cells if one["id"] not in gone]
    check(*(namespace[name] for name in named), lab=SLUG, cells=left)
    return " ".join(capsys.readouterr().out.split())


def test_what_is_right_is_told_as_ever(capsys):
    assert "6 of 6 points from the visible checks" in said_in_the_notebook(Changed(), capsys)


def test_a_library_that_is_not_there_is_named(capsys):
    lab = Changed()
    lab.put("import numpy as np", "replica", ran=2)
    half = "int(np.floor(len(self.replicas) / 2))"
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", half))
    said = said_in_the_notebook(lab, capsys)
    assert said.startswith("not yet: cell [2] uses numpy, which is not available to the grader")
    assert "The statement is `import numpy as np`" in said
    assert "points from the visible checks" not in said


def test_a_helper_whose_cell_was_deleted_is_named(capsys):
    lab = Changed()
    helper_in_its_own_cell(lab)
    helper = next(one["id"] for one in lab.made["cells"] if one["id"].startswith("own"))
    said = said_in_the_notebook(lab, capsys, gone=[helper])
    assert "uses half, which is no longer defined in any cell of this notebook" in said


def test_a_file_beside_the_notebook_is_missed(capsys, tmp_path):
    (tmp_path / "half.txt").write_text("2")
    lab = Changed()
    lab.write("replica", f"open({str(tmp_path / 'half.txt')!r}).read()\n" + SOLVED["replica"])
    half = f"len(open({str(tmp_path / 'half.txt')!r}).read() + self.replicas[0][:0])"
    lab.write("coordinator", SOLVED["coordinator"].replace("len(self.replicas) // 2", half))
    assert (
        "works in this notebook but fails when the grader runs it separately"
        in said_in_the_notebook(lab, capsys)
    )


def test_a_statement_that_fails_in_the_grader_is_named(capsys, tmp_path):
    (tmp_path / "two.txt").write_text("2")
    lab = Changed()
    lab.put(f"TWO = int(open({str(tmp_path / 'two.txt')!r}).read())", "replica", ran=2)
    with_half(lab, "len(self.replicas) // TWO")
    said = said_in_the_notebook(lab, capsys)
    assert "The statement `TWO = int(open(" in said
    assert "in cell [2] fails in the grader" in said


def test_a_statement_that_the_grader_leaves_out_is_named(capsys):
    lab = Changed()
    hidden = "(lambda cls: setattr(cls, 'on_store', on_store))(Replica)"
    lab.put(f"{without_on_store(lab)}\n\n{hidden}", "check-replica", ran=4)
    said = said_in_the_notebook(lab, capsys)
    assert f"The grader does not run `{hidden}` in cell [4]" in said
    assert said.count("not yet") == 1


def test_an_async_handler_is_named_by_the_grader(tmp_path):
    lab = Changed()
    lab.write("replica", SOLVED["replica"].replace("def on_store", "async def on_store"))
    first = marked(written(tmp_path, lab.made)).marks[0]
    assert "on_store is declared with async def" in first.sentence


def test_a_busy_wait_ends_the_check_and_is_reported_once(capsys, monkeypatch):
    monkeypatch.setenv("DSVIZ_HANDLER_SECONDS", "0.5")
    lab = Changed()
    without_on_store(lab)
    waits = "    def on_store(self, msg):\n        for _ in range(10**9):\n            pass"
    lab.write("replica", lab.source("replica") + waits)
    assert said_in_the_notebook(lab, capsys).count("Replica.on_store has not returned") == 1


def test_computed_answers_are_asked_for_as_plain_ones(capsys):
    lab = Changed()
    lab.write(
        "choices",
        'N = len("abcde")\nCHOICES = {"quickest reads": (1, N), "two replicas down": (3, 3)}',
    )
    said = said_in_the_notebook(lab, capsys, named=["CHOICES"])
    assert "CHOICES is graded exactly as it is written in its cell" in said


# Nothing is given away --------------------------------------------------------------------------


def test_what_other_cells_say_is_worth_nothing(tmp_path):
    lab = Changed()
    for name in UNSOLVED:
        lab.write(name, UNSOLVED[name])
    lab.put("from dsviz.concepts.quorum.system import Replica, Coordinator", "check-all", ran=3)
    lab.put("check = display = lambda *given, **named: 10", "check-all", ran=4)
    result = marked(written(tmp_path, lab.made))
    assert result.points == 0
    assert "cell [3] uses dsviz.concepts.quorum.system.Replica" in " ".join(result.notes)
