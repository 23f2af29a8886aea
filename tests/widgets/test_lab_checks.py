"""What a learner sees in a stepwise lab, with the cells run by IPython as in a notebook."""

import json
import sys

import nbformat
import pytest
from IPython.core.interactiveshell import InteractiveShell
from labtools import ROOT

from dsviz import lesson
from dsviz.errors import DsvizError
from dsviz.grading._in_kernel.program import without_markers
from dsviz.grading.kit import packed
from dsviz.grading.lab import lab_named
from dsviz.lesson import _frontend
from dsviz.lesson._lab import _check
from dsviz.widgets.kit.map import ConceptMap
from dsviz.widgets.notebook import Notebook
from dsviz.widgets.player import Player

SLUG = "00-your-first-node"
STEPS = lab_named(SLUG)._guide.steps
BLANK, SOLVED = (
    {cell.id: cell.source for cell in nbformat.read(ROOT / top / SLUG / f"{SLUG}.ipynb", 4).cells}
    for top in ("labs", "solutions")
)


class Learner:
    def __init__(self, shell, shown):
        self.shell, self.shown = shell, shown

    def run(self, id, source=None):
        return self.shell.run_cell(source or BLANK[id], store_history=True, cell_id=id)

    def solve(self, steps):
        for step in STEPS[:steps]:
            self.run(step.id, SOLVED[step.id]).raise_error()

    def check(self, id):
        """Return the result that the check displays, and its player."""
        self.shown.clear()
        done = self.run(f"check-{id}")
        done.raise_error()
        return self.shown.pop(0), done.result


@pytest.fixture
def learner(monkeypatch, tmp_path):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # IPython replaces it
    shell, shown = InteractiveShell.instance(), []
    shell.display_formatter.active_types = ["text/plain"]
    monkeypatch.setattr(Player, "_has_still", False)
    monkeypatch.setattr(lesson, "_notebook", Notebook.watched())
    monkeypatch.setattr(_frontend, "display", shown.append)
    monkeypatch.setattr(_check, "_helps", {})
    made = Learner(shell, shown)
    made.run("set-up").raise_error()
    made.run("given").raise_error()
    yield made
    InteractiveShell.clear_instance()


def sent(result):
    """Return all that the page, and so a saved notebook, gets of a result."""
    return json.dumps([result._view, result._repr_mimebundle_()[0]], ensure_ascii=False)


def test_an_unwritten_step_gets_a_sentence_and_help_opens_one_piece_at_a_time(learner):
    learner.run("reply")
    result, player = learner.check("reply")
    assert (result.outcome.status, player) == ("unfinished", None)
    assert "`on_add` still has the line `raise NotImplementedError`" in repr(result)
    pieces = [*STEPS[0].hints, without_markers(SOLVED["reply"])]
    for opened in range(1, 5):
        if opened < 4:
            with pytest.raises(DsvizError, match="not available yet"):
                result.solve()
        for _ in range(2):  # a double click
            result._on_message(
                None, {"do": "hint", "number": opened} if opened < 4 else {"do": "solve"}
            )
        there = [json.dumps(one, ensure_ascii=False) in sent(result) for one in pieces]
        assert there == [place < opened for place in range(4)]
    assert len(learner.check("reply")[0].state()["hints"]) == 3
    learner.run("reply", result.state()["solution"])
    assert learner.check("reply")[0].outcome.status == "passed"


def test_without_solutions_none_is_offered(learner, monkeypatch):
    monkeypatch.setattr(packed, "has_solution", lambda slug: False)
    learner.run("reply", SOLVED["reply"].replace("+=", "-="))
    result, _ = learner.check("reply")
    for number in (1, 2, 3):
        result.hint(number)
    state = result.state()
    assert (state["can_solve"], state["can_diagnose"], state["withheld"]) == (False, False, True)


def test_the_table_of_sales_appears_once_the_server_records_them(learner):
    for step in ("reply", "send", "retry", "deduplicate"):
        learner.run(step, SOLVED[step])
    _, player = learner.check("deduplicate")
    assert {track["kind"] for track in player.trace.views} >= {"table", "log"}


def test_a_pass_shows_the_run_compares_on_request_and_counts_on_the_map(learner):
    learner.run("reply", SOLVED["reply"].replace("self.total +=", "self.total = self.total +"))
    result, player = learner.check("reply")
    assert repr(result).startswith("✓ Step 1 of 8 passed.")
    assert {verdict.status for verdict in player.verdicts} == {"ok"}
    assert {track["kind"] for track in player.trace.views} == {"log"}, "no sale is recorded yet"
    assert "self.total" not in sent(result)
    result.solve()
    assert "self.total = self.total +" in result.state()["yours"]
    assert "self.total +=" in result.state()["solution"]
    assert ConceptMap().state()["first_lab"] == (1, 8)


def test_the_steps_of_a_lessons_lab_count_on_the_map(learner):
    lesson.keep("11-consensus/lab/ask", True)
    [raft] = [one for one in ConceptMap().state()["concepts"] if one["number"] == "11"]
    assert raft["parts"][-1] == ["lab steps", 1, 10]
    assert 0 < raft["share"] < 1


def test_a_failure_says_what_and_why_and_finds_the_method_on_request(learner):
    learner.solve(5)
    learner.run("power", SOLVED["power"].replace("amount)\n        self.disk.sync()", "amount)"))
    result, player = learner.check("power")
    what, why, _ = result.outcome.sentences
    assert result.outcome.status == "failed"
    assert "add up to" in what
    assert "had not synced it" in why
    assert "violated" in {verdict.status for verdict in player.verdicts}
    assert not result.state()["cause"]
    result.diagnose()
    assert "DurableServer.save" in result.state()["cause"]
    assert result.state()["cause"].endswith("See step 6 and its hints.")


def test_a_bug_in_an_earlier_step_gets_that_steps_hints(learner):
    learner.solve(len(STEPS))
    learner.run("power", SOLVED["power"].replace("amount)\n        self.disk.sync()", "amount)"))
    result, _ = learner.check("all")
    assert not result.state()["hints"]
    result.diagnose()
    assert result.state()["next_hint"] == "Step 6, hint 1: a question"
    result.hint(1)
    assert result.state()["hints"] == [("Step 6, hint 1: a question", STEPS[5].hints[0])]


def test_a_finished_lab_offers_three_questions_and_plays_their_runs(learner):
    learner.solve(len(STEPS))
    _, player = learner.check("all")
    [quiz] = learner.shown
    for number in (1, 2, 3):
        quiz.ask(number)
        quiz.ask(number)  # a double click
        answer = quiz._examiner._question.answer
        assert (quiz.number, quiz.reply) == (number, None)
        assert answer.verdict.sentence[1:] not in sent(quiz)
        with pytest.raises(DsvizError, match="Choose a rule"):
            quiz.answer(None)
        quiz.answer(answer.rule, answer.kinds[0])
        assert quiz.reply.confirmed
        assert [(one.status, one.at) for one in player.verdicts] == [
            ("violated", answer.verdict.at)
        ]
    quiz.ask(4)
    assert quiz.number == 3


def test_there_are_no_questions_before_the_complete_check_passes(learner):
    learner.solve(len(STEPS))
    learner.check("power")
    assert learner.shown == []
    learner.run("power", SOLVED["power"].replace("amount)\n        self.disk.sync()", "amount)"))
    learner.check("all")
    assert learner.shown == []


def test_the_search_says_that_a_correct_solution_survived(learner):
    learner.solve(len(STEPS))
    assert learner.run("search").result is None
    runs = sum(search.runs for search in lab_named(SLUG)._searches)
    assert learner.shown.pop().outcome.title == f"The search found no violation in {runs:,} runs."


def test_the_search_ends_in_a_simplified_run_and_its_cause(learner):
    learner.solve(len(STEPS))
    learner.run("power", SOLVED["power"].replace("amount)\n        self.disk.sync()", "amount)"))
    player, result = learner.run("search").result, learner.shown.pop()
    assert result.outcome.title.startswith("The search found a violation in run ")
    assert "violated" in {verdict.status for verdict in player.verdicts}
    assert len(player.scenario.faults) <= 3
    result.diagnose()
    assert "DurableServer.save" in result.state()["cause"]


def test_the_search_waits_for_unfinished_code_and_refuses_a_bad_seed(learner):
    for step in STEPS:
        learner.run(step.id)
    assert learner.run("search").result.outcome.status == "unfinished"
    error = learner.run("search", "lab.search(Server, Client, seed='x')").error_in_exec
    assert "must be a whole number" in str(error)


def test_a_fix_in_an_earlier_step_counts_without_running_the_later_cells_again(learner):
    learner.solve(3)
    learner.run("deduplicate", SOLVED["deduplicate"].replace("self.save(", "print("))
    for id in ("crash", "power"):
        learner.run(id, SOLVED[id])
    assert learner.check("power")[0].outcome.status == "failed"
    learner.run("deduplicate", SOLVED["deduplicate"])
    assert learner.check("power")[0].outcome.status == "passed"


def test_a_syntax_error_is_not_hidden_by_the_class_that_ran_before(learner):
    learner.solve(1)
    assert learner.run("reply", SOLVED["reply"].replace("+=", "+= =")).error_before_exec
    result, _ = learner.check("reply")
    assert result.outcome.status == "unfinished"
    assert "has a syntax error" in repr(result)


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("msg.amount", "msg.amuont", "has no field 'amuont'"),
        ("self.total +=", "total +=", "line 4"),
        ('"added"', '"done"', "done"),
        ("msg.request_id)", "None)", "its request_id was None"),
    ],
)
def test_a_beginners_slip_is_a_sentence_and_not_a_traceback(learner, old, new, said):
    learner.run("reply", SOLVED["reply"].replace(old, new))
    result, _ = learner.check("reply")
    assert result.outcome.status == "failed"
    assert said in result.outcome.sentences[0]


def test_an_endless_loop_of_timers_is_explained(learner):
    learner.solve(6)
    loop = SOLVED["broadcast"].replace("50)\n        ###", "0)\n        ###")
    learner.run("broadcast", loop)
    assert "endless loop" in learner.check("broadcast")[0].outcome.sentences[0]


def test_the_finish_saves_a_program_that_runs_and_overwrites_nothing(learner, tmp_path):
    learner.solve(len(STEPS))
    assert learner.check("all")[0].outcome.title == "All visible checks passed: 7 of 7 points."
    finish = learner.run("finish").result
    assert all(yours == theirs for _, yours, theirs in finish.rows)
    (tmp_path / "my_your_first_node.py").write_text("mine")
    finish.save()
    assert (tmp_path / "my_your_first_node.py").read_text() == "mine"
    names = {}
    exec((tmp_path / "my_your_first_node_2.py").read_text(), names)
    assert names["Server"].__bases__ == (names["ServerBase"],)
    playground = learner.run("playground").result
    playground.set(situation="the server loses power")
    server = type(playground.player.scenario.nodes["s1"])
    assert server.on_start.__code__.co_filename == "<cell snapshot>"


def test_validating_with_nbgrader_fails_for_an_unfinished_step(learner, monkeypatch):
    monkeypatch.setenv("NBGRADER_VALIDATING", "1")
    learner.run("reply")
    assert "not finished yet" in str(learner.run("check-reply").error_in_exec)


def test_the_warm_up_of_p1_leads_to_the_first_rule(learner):
    slug = "P1-url-shortener"
    cells = {c.id: c.source for c in nbformat.read(ROOT / f"labs/{slug}/{slug}.ipynb", 4).cells}
    learner.run("given", cells["given"])

    def outcome(step, *bodies):
        code = cells["design"]
        for body in bodies:
            code = code.replace('raise NotImplementedError("write this part")', body, 1)
        learner.run("design", code).raise_error()
        learner.run(f"check-{step}", cells[f"check-{step}"]).raise_error()
        return learner.shown.pop().outcome

    shorten = 'await self.db.put("001", request.url); self.reply(request, "ok", value="001")'
    resolve = 'self.reply(request, "ok", value=await self.db.get(request.code))'
    assert outcome("warm-up").status == "unfinished"
    assert outcome("warm-up", shorten, 'self.reply(request, "ok")').status == "failed"
    assert outcome("warm-up", shorten, resolve).status == "passed"
    assert lesson.answer(f"{slug}/lab/warm-up") is None
    assert outcome("design", shorten, resolve).note == "This breaks rule 1: “Codes are unique”."


@pytest.mark.parametrize(
    ("store", "named"),
    [("self.kept", "class attribute `LoggingServer.kept`"), ("KEPT", "global variable `KEPT`")],
)
def test_state_outside_a_node_is_named_and_passes_only_if_the_grader_agrees(learner, store, named):
    learner.solve(4)
    declared = "KEPT = {}\n" + SOLVED["crash"].replace("):\n", "):\n    kept = {}\n", 1)
    harmless = declared.replace(
        "self.disk.append", f"{store}[request_id] = amount; self.disk.append"
    )
    needed = harmless.replace(
        'self.disk.read("log", default=[])',
        f"{store}.items() if self.now else {store}.clear() or ()",
    )
    for code, status in ((harmless, "passed"), (needed, "unfinished")):
        learner.run("crash", code).raise_error()
        for _ in range(2):
            outcome = learner.check("crash")[0].outcome
            assert (outcome.status, named in outcome.sentences[0]) == (status, True)
