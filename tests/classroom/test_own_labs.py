"""A lab of one's own is one notebook, and a submission decides nothing about its test."""

import json
import re
from pathlib import Path

import nbformat
import pytest
from classroom.test_students import put
from labtools import RELEASED, ROOT
from own_course import NO_SYNC, OWN, STORE, edit, new_course, rewrite, source, with_store

from dsviz import Client, Network, Node, Op, Scenario, Verdict
from dsviz.classroom.course.folder import Course, CourseError, course_in
from dsviz.classroom.platforms.columns import column_of
from dsviz.classroom.platforms.roster import Roster
from dsviz.commands.cli import main
from dsviz.grading._declared import measuring
from dsviz.grading._declared.labs import program_of
from dsviz.grading._declared.search import PROGRESS, _located
from dsviz.grading.run import run_check
from dsviz.lesson._lab._grade import grade_of

DECLARATION = 'declare_lab(cluster, points={"linearizable": 8, "never refuses": 2})'

REFUSES_LATER = STORE.replace(
    "def on_start(self):", "def on_start(self):\n        self.at = self.now"
).replace('msg, "ok", value', 'msg, "fail" if self.at else "ok", value')


@pytest.fixture
def course(tmp_path, monkeypatch):
    """The example without its hidden tests, which must not stand in for the search here."""
    monkeypatch.chdir(new_course(tmp_path / "fall"))
    edit(Path(), OWN, lambda notebook, _: notebook.cells.pop())
    return Path()


@pytest.fixture
def grade(course, capsys):
    """Grade a notebook's text with a learner's budget, and return the result."""

    def run(text):
        put(course, {"work.ipynb": text})
        assert main(["grade", "work.ipynb", "--json", "--quick"]) == 0, capsys.readouterr()
        return json.loads(capsys.readouterr().out)

    return run


def points(result):
    return {one["name"]: one["points"] for one in result["checks"]}


def refusal(course, thorough=False):
    with pytest.raises(CourseError) as error:
        Course(course).try_out(OWN, thorough)
    return str(error.value)


# Grades -----------------------------------------------------------------------------------------


def test_another_right_design_gets_every_point_and_the_search_finds_a_bug(course, grade):
    assert grade(with_store(course, STORE))["points"] == 10
    result = grade(with_store(course, NO_SYNC))
    assert points(result) == {"linearizable": 2.4, "never refuses": 1.3}
    assert "power" in json.dumps(result)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("self.disk.sync()\n\n", "pass\n\n"),
        (
            'disk.sync()\n        self.reply(msg, "ok")',
            'reply(msg, "ok")\n        self.disk.sync()',
        ),
    ],
)
def test_a_bug_that_only_the_search_finds_costs_its_own_check(course, grade, old, new):
    text = with_store(course, STORE.replace(old, new))
    lab, classes = Course(course).lab(OWN), {"Node": Node}
    exec(STORE.replace(old, new), classes)
    assert run_check(lab, lab.checks[0], {"Store": classes["Store"]}, hidden=False).holds
    assert points(grade(text)) == {"linearizable": 2.4, "never refuses": 1.3}


@pytest.mark.parametrize(
    ("place", "is_listed"),
    [(", at=op.return_ms", True), (", operations=(op.id,)", True), ("", False)],
)
def test_feedback_lists_handlers_only_if_it_knows_the_moment(course, grade, place, is_listed):
    rewrite(course, OWN, ", at=op.return_ms", place)
    events = grade(with_store(course, REFUSES_LATER))["checks"][1]["report"]["events"]
    assert any("sent “fail”" in event for event in events) == bool(events) == is_listed


@pytest.mark.parametrize(
    ("sentence", "blamed"),
    [("db failed", {"db"}), ("nobody knows", {"db", "db2"}), ("db2 and db", {"db", "db2"})],
)
def test_a_violation_points_at_the_nodes_that_it_names(sentence, blamed):
    names = {"Node": Node}
    exec(STORE, names)
    nodes = {name: names["Store"]() for name in ("db", "db2")}
    nodes |= {f"to-{to}": Client(operations=[Op("read", "x", to=to)]) for to in [*nodes]}
    trace = Scenario("Two stores", nodes, 50, Network(5)).run()
    verdict = _located(Verdict("mine", "violated", sentence, at=5), trace)
    assert {trace.event(seq).node for seq in verdict.events} == blamed


def test_feedback_names_the_definition_that_runs(course, grade):
    again = "\n    def on_write(self, msg):\n        self.reply(msg, 'ok')\n"
    events = " ".join(grade(with_store(course, STORE + again))["checks"][0]["report"]["events"])
    line = (STORE + again).count("\n") - 1
    assert {*re.findall(r"on_write \(line (\d+)", events)} == {str(line)}


def test_one_search_finds_the_violations_of_both_checks(course, grade):
    refuses = NO_SYNC.replace(
        "    def on_read(self, msg):\n",
        "    def on_read(self, msg):\n"
        "        if self.began > 0 and msg.key == 'y':\n"
        "            return self.reply(msg, 'fail')\n",
    ).replace("def on_start(self):\n", "def on_start(self):\n        self.began = self.now\n")
    assert points(grade(with_store(course, refuses))) == {"linearizable": 2.4, "never refuses": 0.6}


def test_a_broken_rule_cannot_pass_however_little_it_is_worth(course, grade, capsys):
    rewrite(course, OWN, '8, "never refuses": 2', '1, "never refuses": 19')
    result = grade(with_store(course, NO_SYNC))
    assert (result["points"], result["max"], result["passed"]) == (12.65, 20, False)
    put(course, {"in/ada/store.ipynb": with_store(course, NO_SYNC)})
    assert main(["grade", "in", "--quick", "--jobs", "1"]) == 0
    line = capsys.readouterr().out.splitlines()[0]
    assert ("12.65/20  rule 1 is broken" in line, "at most" in line) == (True, False)
    assert "The median is 12.65 of" in Path("graded/preview/report.html").read_text("utf-8")


@pytest.mark.parametrize("instead", ["pass", 'self.reply(msg, "fail")'])
def test_doing_nothing_earns_nothing(course, grade, instead):
    result = grade(with_store(course, re.sub(r"self\.reply.*", instead, STORE)))
    assert result["points"] == 0
    assert PROGRESS in json.dumps(result)
    assert "Store.on_write" in result["checks"][0]["report"]["events"][-1]


def test_better_work_gets_more_points(course, grade):
    raises_later = STORE.replace("self.disk.sync()\n\n", "assert not self.now\n\n")
    ranking = {
        STORE.replace('self.reply(msg, "ok")', "pass"): 1.25,  # only reads succeed
        STORE.replace("self.disk.write(msg.key, msg.value)", "pass"): 1.25,
        STORE.replace("msg.key, msg.value", "msg.key, 0"): 2.5,
        STORE.replace(
            "msg):\n        self.reply",
            "msg):\n        while msg.key == 'y': pass\n        self.reply",
        ): 2.09,
        raises_later: 3,
        NO_SYNC: 3.7,
        REFUSES_LATER: 5.8,
        STORE: 10,
    }
    assert {code: grade(with_store(course, code))["points"] for code in ranking} == ranking


def test_the_blank_lab_earns_nothing_although_its_given_code_answers(course, grade):
    def change(notebook, _):
        given, read = notebook.cells[2].source.split("def on_read")
        notebook.cells[2].source = re.sub(r" *###.*\n", "", given) + "def on_read" + read

    edit(course, OWN, change)
    blank = Course(course).handout(OWN).cells[2].source
    assert grade(with_store(course, blank))["points"] == 0
    assert grade(with_store(course, blank.replace("raise Not", "raise  Not")))["points"] > 0


def test_a_submission_cannot_change_its_test(course, grade):
    text = with_store(course, NO_SYNC)
    forged = text.replace("2})", "2}, faults=[])").replace("(linearizable, never", "(never")
    forged = re.sub(r"(runs['\"]: )\d+", r"\g<1>0", forged)
    assert forged.count("faults=[]") == 1
    assert grade(forged)["points"] == grade(text)["points"] == 3.7


def test_the_budget_charges_more_for_phased_runs_and_only_for_them(course, monkeypatch):
    def runs():
        return Course(course).lab(OWN)._searches[0].runs

    charged, cost = runs(), measuring._PHASED_COST
    monkeypatch.setattr(measuring, "_PHASED_COST", 1)
    assert runs() / cost * 1.1 < charged < runs() / 1.1


def test_the_declaration_narrows_the_faults(course, grade):
    rewrite(course, OWN, "import Client,", "import Client, Crash,")
    rewrite(course, OWN, "2})", "2}, faults=[Crash])")
    assert grade(with_store(course, NO_SYNC))["points"] == 10
    rewrite(course, OWN, "[Crash]", "[]")
    assert grade(with_store(course, NO_SYNC))["points"] == 10


def test_a_scenario_may_have_a_seed_its_own_faults_and_our_building_blocks(course, grade):
    rewrite(course, OWN, "import Client,", "import Client, Pause, Player,")
    rewrite(course, OWN, "def cluster(Store):", "def cluster(Store, seed):")
    rewrite(course, OWN, "def never", "from dsviz.check.invariants import fresh_reads\n\ndef never")
    rewrite(course, OWN, '("x", 15)', '("x", 15 + seed % 20)')
    rewrite(course, OWN, "Network(5), ", 'Network(5), [Pause("db", at=40, duration=9)], ')
    rewrite(course, OWN, "(linearizable, never", "(fresh_reads, never")
    rewrite(course, OWN, '"linearizable": 8', '"fresh_reads": 8')
    assert grade(with_store(course, STORE))["points"] == 10
    assert grade(with_store(course, NO_SYNC))["points"] == 3.7


@pytest.mark.parametrize(
    "more", ['Network(5), [Crash("db", at=50), Restart("db", at=60)]', "Network(5, loss=0.02)"]
)
def test_a_slower_design_need_not_escape_the_scenarios_own_faults(course, grade, more):
    rewrite(course, OWN, "import Client,", "import Client, Crash, Restart,")
    rewrite(course, OWN, "Network(5)", more)
    later = 'self.set_timer("ack", 10, to=msg)\n\n    def on_timer_ack(self, to):\n        '
    slower = STORE.replace('self.reply(msg, "ok")', f'{later}self.reply(to, "ok")')
    assert grade(with_store(course, slower))["points"] == 10
    assert grade(with_store(course, STORE.replace('msg, "ok")', 'msg, "no")')))["points"] == 1.25


def test_the_declaration_keeps_the_calls_that_build_its_workload(course, grade):
    adding = 'WORK = []\ndef add(key):\n    WORK.append(Op("write", key, 1, to="db"))\nadd("x")\n'
    rewrite(course, OWN, "def never", f"{adding}def never")
    rewrite(course, OWN, "operations=writes", "operations=WORK")
    assert grade(with_store(course, NO_SYNC))["points"] == 3.7


@pytest.mark.parametrize(
    ("instead", "expected"),
    [
        ('"failed", "No."', (8, True)),
        ('"violated", 1 / 0', (8, True)),
        ('"violated", next(n for n in iter(int, 1) if n)', (8, True)),
        ('"violated", op', (5.8, None)),
    ],
)
def test_a_mistake_in_a_check_never_becomes_a_final_grade(course, grade, instead, expected):
    rewrite(course, OWN, '"violated", f"{op}."', instead)
    result = grade(with_store(course, REFUSES_LATER))
    assert (result["points"], result.get("needs_review")) == expected


def test_a_notebook_is_not_graded_without_its_course(course, tmp_path, monkeypatch, capsys):
    put(tmp_path, {"elsewhere/in/ada/store.ipynb": with_store(course, STORE)})
    monkeypatch.chdir(tmp_path / "elsewhere")
    assert main(["grade", "in/ada/store.ipynb"]) == 2
    assert "that course's folder" in capsys.readouterr().err
    assert main(["grade", "in"]) == 1
    assert "that course's folder" in capsys.readouterr().out
    assert [row["points"] for row in json.loads(Path("graded/marks.json").read_bytes())] == [None]


@pytest.mark.parametrize("heading", ["Lab 1: Two-phase commit", "Two-phase commit", "3. store"])
def test_the_labs_column_may_have_a_number(course, heading):
    def retitle(notebook, _):
        first = notebook.cells[0]
        first.source = re.sub(r"(?m)^# .*", "# Two-phase commit", first.source, count=1)

    edit(course, OWN, retitle)
    roster = f"Student,ID,SIS Login ID,Section,Quiz 1,{heading}\nAda Ito,7,ada,A,,\n"
    put(course, {"roster.csv": roster})
    with course_in(course):
        assert column_of(Roster(course / "roster.csv"), OWN, None) == 5


def test_a_changed_declaration_is_not_answered_from_a_saved_result(course):
    def graded():
        assert main(["grade", "in", "--quick", "--jobs", "1"]) == 0
        return json.loads(Path("graded/preview/marks.json").read_bytes())[0]["points"]

    put(course, {"in/ada/store.ipynb": with_store(course, NO_SYNC)})
    assert graded() == 3.7
    rewrite(course, OWN, "2})", "2}, faults=[])")
    assert graded() == 10


def test_a_course_among_the_submissions_is_never_run(course, capsys):
    rewrite(course, OWN, DECLARATION, f"open('ran', 'w')\n{DECLARATION}")
    assert main(["grade", "..", "--secret", "course.secret"]) == 2
    assert "among the submissions" in capsys.readouterr().err
    assert not Path("ran").exists()


# Before anything is handed out --------------------------------------------------------------------


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("self.disk.sync()\n        self.reply", "self.reply", "the solution does not pass"),
        (" SOLUTION", " HERE", "no solution cell defines the class Store"),
        ("self.data.get(", "self.date.get(", "the solution fails without faults"),
        ('self.reply(msg, "ok"', 'self.reply(msg, "fail"', "no operation succeeds"),
        ("def never", "### BEGIN SOLUTON\n### END SOLUTION\ndef never", "misspelled marker"),
        ("END SOLUTION\n\n    def on_read", "\n    def on_read", "cell 3, line 9 has a `### BEGIN"),
        ("def never", "# begin solution\ndef never", "misspelled marker"),
        ('("x", 15)', '("x", __import__("random").random())', "do not repeat"),
        ('"ok", "No request', '"fine", "No request', "the status 'fine'"),
        (DECLARATION, "", "0 calls of declare_lab"),
        (DECLARATION, f"{DECLARATION}\n{DECLARATION}", "2 calls of declare_lab"),
        ('"linearizable": 8', '"linear": 8', "the scenario's checks are 'linearizable'"),
        ('"linearizable": 8', '"linearizable": 0.5', "a whole number above 0"),
        ("2})", "2}, version=2)", "upgrade dsviz"),
        ("2})", "2}, faults=['Fire'])", "'Fire' is not a kind"),
        ("def cluster(Store)", "def cluster(Server)", "the declaration uses Store"),
        ("Network(5)", "Network(1 / 0)", "cell 5 of the lab, line 12: ZeroDivisionError"),
        ("def never", "import numpy\nnumpy.e\ndef never", None),
        ("for op in trace", "import numpy\n    for op in trace", "no numpy"),
        (
            "    for op in trace",
            "    while trace:\n        pass\n    for op in trace",
            "line 2: while trace",
        ),
        ('"ok", "No request', '"undecided", "No request', "no run decides the check never"),
    ],
)
def test_a_lab_with_a_mistake_gets_one_message(course, old, new, said):
    rewrite(course, OWN, old, new)
    if said is None:  # the declaration does not need that import
        Course(course).try_out(OWN, thorough=False)
    else:
        assert said in refusal(course)


@pytest.mark.parametrize(
    ("old", "new", "code", "expected"),
    [
        ("Store(Node):", "Store(Node):\n    limit = 5\n", STORE, (0, True)),
        ('("x", 15)', '("x", 16)', NO_SYNC, (3.7, None)),
        ("Write a server", "Build a server", "", (0, None)),
    ],
)
def test_only_a_low_grade_for_another_declaration_needs_a_review(
    course, grade, old, new, code, expected
):
    text = with_store(course, code)
    rewrite(course, OWN, old, new)
    if "limit" in new:
        rewrite(course, OWN, "Store()", "Store(limit=9)")
    result = grade(text)
    assert (result["points"], result.get("needs_review")) == expected


def test_a_solution_that_is_only_partly_marked_is_found(course):
    def change(notebook, _):
        code = re.sub(r" *###.*\n?", "", notebook.cells[2].source)
        notebook.cells[2].source = "### BEGIN SOLUTION\nUNUSED = 1\n### END SOLUTION\n" + code

    edit(course, OWN, change)
    assert "still contains the solution" in refusal(course)


def test_a_dictionary_in_the_solution_does_not_keep_the_rest_uncut(course):
    first = '### BEGIN SOLUTION\nFILES = {"main": "data"}\n### END SOLUTION\n'
    rewrite(course, OWN, "class Store", f"{first}class Store")
    assert "self.data" not in json.dumps(Course(course).handout(OWN))


def test_whole_methods_can_be_the_solution(course):
    def change(notebook, _):
        head, body = STORE.split("\n", 1)
        notebook.cells[2].source = f"{head}\n    ### BEGIN SOLUTION\n{body}    ### END SOLUTION"

    edit(course, OWN, change)
    Course(course).try_out(OWN, thorough=False)
    stub = Course(course).handout(OWN).cells[2].source
    assert stub == "class Store(Node):\n    # YOUR CODE HERE\n    pass"


def test_a_stored_course_and_its_handout_still_work(course, grade):
    put(course, {
        "course.toml": (RELEASED / "course-1.toml").read_bytes(),
        source(course, OWN): (RELEASED / "own-lab-1.json").read_bytes(),
    })  # fmt: skip
    assert Course(course).term.extensions["ada@example.edu"]["03-failover"].day == 4
    handout = (RELEASED / "own-lab-handout-1.json").read_text("utf-8")
    assert grade(handout)["points"] == 3.7
    assert grade_of(Path("work.ipynb"), lambda *_: None).title.startswith("work.ipynb: 3.7 of 10")
    cells = (cell for cell in json.loads(handout)["cells"] if cell["cell_type"] == "code")
    names = {}
    with course_in(Path("nowhere")):
        exec("\n".join(cell["source"] for cell in [*cells][:4]), names)
    assert names["lab"].name == OWN


def test_the_students_version_has_no_solution_and_no_output(course):
    def change(notebook, _):
        output = nbformat.v4.new_output("stream", text="self.data[msg.key] = msg.value")
        notebook.cells[4].outputs = [output]
        notebook.metadata.widgets = {"state": "self.data[msg.key] = msg.value"}

    edit(course, OWN, change)
    handout = Course(course).handout(OWN)
    assert "self.data" not in json.dumps(handout)
    assert "declare_lab(" in "".join(program_of(handout).values())


@pytest.mark.parametrize("name", [OWN, "04-quorum", "P9-mine", "my lab", "../up"])
def test_a_new_lab_replaces_nothing_and_needs_a_plain_name(course, name, capsys):
    before = source(course, OWN).read_bytes(), sorted(course.glob("source/*"))
    assert main(["new-lab", name]) == 2
    assert capsys.readouterr().err.count("\n") == 1
    assert (source(course, OWN).read_bytes(), sorted(course.glob("source/*"))) == before


def test_the_guide_is_short_and_its_declaration_works(course):
    guide = (ROOT / "docs/own-course.md").read_text("utf-8")
    (code,) = re.findall(r"(?s)```python\n(.*?)```", guide)
    edit(course, OWN, lambda notebook, _: notebook.cells[4].update(source=code))
    Course(course).try_out(OWN, thorough=False)
    assert len(guide.split()) < 900
