"""An instructor's hidden scenarios and wrong answers test the grader, and stay in the judge."""

import json
import re
from pathlib import Path

import pytest
from classroom.test_nbgrader import command, exported
from classroom.test_students import put
from labtools import RELEASED, ROOT
from nbformat.v4 import new_code_cell
from nbgrader.api import Gradebook
from own_course import NO_SYNC, OWN, STORE, edit, new_course, rewrite, with_store

from dsviz import Node
from dsviz.classroom.course.folder import Course, CourseError
from dsviz.classroom.nbgrader.cells import follow_answer_cells
from dsviz.classroom.platforms.gradescope import results_json
from dsviz.classroom.workers.work import graded, task_of
from dsviz.commands.cli import main
from dsviz.grading._declared.labs import custom_of, customized, is_answer
from dsviz.grading._declared.search import searches
from dsviz.grading._search.explorer import Explorer
from dsviz.grading.sandbox import nursery
from dsviz.grading.submission import submitted

CALL = "hidden_tests(scenarios=[power_loss_after_a_write], wrong=[NeverSyncs])"
#: The search has no key "z", so only a hidden scenario can find this bug.
LOSES_Z = STORE.replace("self.disk.write(", "msg.key == 'z' or self.disk.write(")
ANY_WORKLOAD = "from dsviz import any_workload\n\n\n@any_workload\n"
RARE = """\
class Rare(Store):
    def on_start(self):
        self.data = self.disk.read("data", default={})  # it may be only in the page cache
"""


@pytest.fixture
def course(tmp_path, monkeypatch):
    monkeypatch.chdir(new_course(tmp_path / "fall"))
    return Path.cwd()


@pytest.fixture
def grade(course, capsys):
    def run(code):
        put(course, {"work.ipynb": with_store(course, code)})
        capsys.readouterr()
        assert main(["grade", "work.ipynb", "--json", "--quick"]) == 0, capsys.readouterr()
        return json.loads(capsys.readouterr().out)

    return run


def test_every_submission_has_to_pass_a_hidden_scenario(course, grade):
    assert grade(LOSES_Z)["points"] == 10
    rewrite(course, OWN, '"x", 1, to="db"), Op("read", "x"', '"z", 1, to="db"), Op("read", "z"')
    result = grade(LOSES_Z)
    assert (result["points"], "a hidden scenario" in json.dumps(result)) == (3.7, True)
    assert grade(STORE)["points"] == 10
    assert grade(STORE.replace("self.reply(", "msg.key == 'z' or self.reply("))["points"] == 3


def test_extra_writes_are_made_only_if_the_declaration_asks(course, grade):
    """Only a phased run has them, so the judge has to replay one, and to explain it."""
    loses_large = STORE.replace("self.disk.write(", "msg.value >= 10 or self.disk.write(")
    rewrite(course, OWN, "2})", "2}, extra_writes=True)")
    with pytest.raises(CourseError, match="decorate each with @any_workload"):
        Course(course).lab(OWN)
    rewrite(course, OWN, "def never_refuses", ANY_WORKLOAD + "def never_refuses")
    result = grade(loses_large)
    assert (result["points"], "Nemesis" in json.dumps(result)) == (3.7, False)
    assert not result.get("needs_review")
    assert grade(STORE)["points"] == 10
    assert "repeat any operation" in json.dumps(Course(course).handout(OWN))
    rewrite(course, OWN, "extra_writes=True", "extra_writes=False")
    assert grade(loses_large)["points"] == 10


@pytest.mark.parametrize(("version", "has_phases"), [(3, False), (4, True)])
def test_the_search_of_a_stored_handout_works(version, has_phases):
    custom = custom_of(json.loads((RELEASED / f"own-lab-handout-{version}.json").read_bytes()))
    [search] = searches(custom.program, custom.measured)
    names = {"Node": Node}
    exec(STORE, names)
    explorer = Explorer(search, lambda: {"Store": names["Store"]}, 1)
    passed = [explorer.passes() and bool(explorer.plan.phases) for _ in range(60)]
    assert (any(passed), explorer.passes()) == (has_phases, True)


def test_the_run_that_catches_a_wrong_answer_joins_every_submissions(course, grade, monkeypatch):
    code = STORE.replace("self.disk.sync()\n\n", "pass\n\n")
    # As if the search missed the bug in this student's design.
    monkeypatch.setattr("dsviz.grading._search.judging._Searches._of", lambda *_: ())
    assert grade(code)["points"] == 10
    rewrite(course, OWN, CALL, f"{RARE}\nhidden_tests(wrong=[Rare])")
    result = grade(code)
    assert (result["points"], re.search("Rare|self.data", json.dumps(result))) == (
        3.7,
        None,
    )
    assert grade(STORE)["points"] == 10


def test_a_wrong_answer_that_passes_stops_the_handout_but_no_grades(course, capsys):
    rewrite(course, OWN, "import Client,", "import Client, Pause,")
    rewrite(course, OWN, "2})", "2}, faults=[Pause])")
    Course(course).require_ready(OWN)
    assert "NeverSyncs fails, as it should: seed 5, a hidden scenario" in capsys.readouterr().err
    rewrite(course, OWN, "scenarios=[power_loss_after_a_write], ", "")
    with pytest.raises(CourseError, match="the wrong answer NeverSyncs passes"):
        Course(course).require_ready(OWN)
    Course(course).try_out(OWN, thorough=False)


def test_a_trial_is_repeated_unless_the_same_one_has_passed(course, monkeypatch):
    trials = []

    def is_tried():
        trials.clear()
        Course(course).require_ready(OWN)
        return bool(trials)

    def fail(*_):
        raise CourseError("the solution does not pass")

    monkeypatch.setattr("dsviz.classroom.course.folder._require_failures", lambda *_: None)
    monkeypatch.setattr(Course, "try_out", fail)
    with pytest.raises(CourseError):
        is_tried()
    monkeypatch.setattr(Course, "try_out", lambda _, slug: trials.append(slug))
    assert (is_tried(), is_tried()) == (True, False)
    for change in (
        lambda: rewrite(course, OWN, "self.data.get(msg.key)", "self.data.get(msg.key, None)"),
        lambda: rewrite(course, OWN, '("x", 15)', '("x", 16)'),
        lambda: rewrite(course, OWN, "at=100", "at=101"),  # in the hidden scenario
        lambda: put(course, {"course.secret": "s" * 20}),
        lambda: monkeypatch.setattr(
            "dsviz.classroom.course.folder.fingerprint", lambda: "upgraded"
        ),
    ):
        change()
        assert (is_tried(), is_tried()) == (True, False)


def test_the_solution_has_to_pass_too(course):
    rewrite(course, OWN, '"x", 1, to="db"), Op("read", "x"', '"z", 1, to="db"), Op("read", "z"')
    rewrite(course, OWN, "self.data.get(msg.key)", "self.data.get(msg.key.replace('z', ''))")
    with pytest.raises(CourseError, match=r"(?s)the solution does not pass.*hidden scenario"):
        Course(course).try_out(OWN, thorough=False)


def test_the_budget_multiplies_the_search(course):
    runs = Course(course).lab(OWN)._searches[0].runs
    rewrite(course, OWN, "[NeverSyncs])", "[NeverSyncs], budget=3)")
    assert Course(course).lab(OWN)._searches[0].runs == 3 * runs


@pytest.mark.guard
def test_neither_a_handout_nor_a_sandbox_gets_them(course, grade, monkeypatch):
    sent = [json.dumps(Course(course).master(OWN)).encode()]
    send, shake = nursery.Channel.send, nursery.Nursery._shakes_hands
    monkeypatch.setattr(nursery.Channel, "send", lambda s, x: sent.append(x) or send(s, x))
    monkeypatch.setattr(
        nursery.Nursery, "_shakes_hands", lambda s, x: sent.append(repr(x).encode()) or shake(s, x)
    )
    assert grade(STORE)["points"] == 10
    assert any(b"never_refuses" in one for one in sent[1:])
    assert not re.search(b"NeverSyncs|power_loss_after|A power loss\\b[\"']", b"".join(sent))


@pytest.mark.parametrize("has_some", [True, False])
def test_gradescope_says_that_it_lacks_them(course, has_some, monkeypatch):
    if not has_some:
        edit(course, OWN, lambda notebook, _: notebook.cells.pop())
    notebook = json.loads(with_store(course, NO_SYNC))
    lab = customized(OWN, custom_of(notebook))
    monkeypatch.setattr("dsviz.classroom.platforms.gradescope.lab_named", lambda _: lab)
    row = graded(task_of(submitted(notebook, lab), None, False, False))
    assert ("hidden tests" in json.loads(results_json(row))["output"]) == has_some


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("a_write(Store)", "a_write(seed)", "has to take the students' classes"),
        ("faults, checks=(linearizable,)", "faults", "has no checks"),
        ("NeverSyncs(Store)", "NeverSyncs(Node)", "has to be a subclass of one of Store"),
        ("[NeverSyncs]", "NeverSyncs", "`wrong` is a list"),
        ("[power_loss_after_a_write]", "[power_loss_after_a_write(Store)]", "list of functions"),
        ("[NeverSyncs])", "[NeverSyncs], budget=0.5)", "from 1 to 10"),
        (CALL, f"{CALL}\n{CALL}", "calls hidden_tests again"),
        (CALL, CALL[:-1], "cell 6, line 20"),
        (CALL, f"### END HIDDEN TESTS\n{CALL}\n### BEGIN HIDDEN TESTS", "line 21: students would"),
        ("class NeverSyncs", "### END HIDDEN TESTS\nclass B(Store): ...\n### BEGIN HIDDEN TESTS\n"
         "class NeverSyncs", "line 14: students would read"),
        ("get(msg.key))\n        ### END SOLUTION", "get(msg.key))\n        ### END SOLUTION\n"
         "class Wrong(Store): ...", "cell 3, line 20: students would"),
        ("def power_loss_after", "### END HIDDEN TESTS\ndef power_loss_after_a_write(): ...\n"
         "### BEGIN HIDDEN TESTS\ndef old_power_loss_after", "cell 6, line 7: students would"),
        ("    for op in", "    ### BEGIN HIDDEN TESTS\n    assert 1\n    ### END HIDDEN TESTS\n"
         "    for op in", "cell 5, line 2: hidden tests cannot be a part of a function"),
        ('f"{op}."', "NeverSyncs.__name__", "uses NeverSyncs from a solution cell or from hidden"),
    ],
)  # fmt: skip
def test_a_mistake_in_them_gets_one_message(course, old, new, said):
    rewrite(course, OWN, old, new)
    with pytest.raises(CourseError, match=re.escape(said)):
        Course(course).lab(OWN)


def test_a_stored_handout_says_that_it_has_some():
    assert custom_of(json.loads((RELEASED / "own-lab-handout-3.json").read_bytes())).lacks_hidden


def test_the_guides_example_works(course, capsys):
    guide = (ROOT / "docs/own-lab-grading.md").read_text("utf-8")
    (code,) = re.findall(r"(?s)```python\n(.*?)```", guide)
    edit(course, OWN, lambda notebook, _: notebook.cells[-1].update(source=code))
    Course(course).require_ready(OWN)
    assert "ForgetsToLoad fails" in capsys.readouterr().err


def test_a_lab_can_be_edited_after_nbgrader_has_graded_it(course):
    rewrite(course, OWN, "2})", "2}, faults=[])")  # the hidden scenario is enough, and faster
    command(course, "nbgrader", "generate_assignment", OWN)
    put(course, {f"submitted/ada/{OWN}/{OWN}.ipynb": with_store(course, NO_SYNC)})
    command(course, "nbgrader", "autograde", OWN)
    with Gradebook(url := f"sqlite:///{course / 'gradebook.db'}") as book:
        book.find_comment("answer-store", OWN, OWN, "ada").manual_comment = "Sync first."
        book.db.commit()
    rewrite(course, OWN, "class Store(", 'FILE = "data"\n\n\nclass Store(')
    command(course, "nbgrader", "autograde", OWN)
    command(course, "nbgrader", "generate_assignment", OWN, "--force")
    command(course, "nbgrader", "autograde", OWN, "--force")
    command(course, "nbgrader", "generate_feedback", OWN)
    command(course, "nbgrader", "export")
    assert exported(course) == {"ada": "3.7"}
    assert "FILE" in (course / f"release/{OWN}/{OWN}.ipynb").read_text("utf-8")
    page = (course / f"feedback/ada/{OWN}/{OWN}.html").read_text("utf-8")
    assert ("Sync first." in page, "NeverSyncs" in page) == (True, False)

    helper = "def helper():\n    ### BEGIN SOLUTION\n    pass\n    ### END SOLUTION"
    for change in (lambda cells: cells.append(new_code_cell(helper)), list.pop):
        edit(course, OWN, lambda notebook, _, change=change: change(notebook.cells))
        follow_answer_cells(url, OWN, master := Course(course).master(OWN))
        with Gradebook(url) as book:
            comments = book.find_submission_notebook(OWN, OWN, "ada").comments
            assert {one.name for one in comments} == {c.id for c in master.cells if is_answer(c)}
            assert "Sync first." in [one.manual_comment for one in comments]
