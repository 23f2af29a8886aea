"""A stepwise lab in a real JupyterLab: the three results, the hints, and the diagram."""

import nbformat
import pytest
from labtools import ROOT, answers
from playwright.sync_api import expect

from dsviz.grading.lab import lab_named
from dsviz.grading.submission import read_submission, submitted

pytestmark = pytest.mark.browser

SLUG = "00-your-first-node"


def test_a_learner_sees_three_different_results_and_opens_the_hints(open_notebook, tmp_path):
    lab, solved = (
        nbformat.read(ROOT / t / SLUG / f"{SLUG}.ipynb", 4) for t in ("labs", "solutions")
    )
    cells = {cell.id: cell.source for cell in lab.cells}
    right = next(cell.source for cell in solved.cells if cell.id == "reply")
    code = ["from dsviz import Node, check", cells["given"]]
    for answer in (cells["reply"], right.replace("+=", "-="), right):
        code.append(f"{answer}\n{cells['check-reply']};")
    lab.cells = [nbformat.v4.new_markdown_cell(cells["step-reply"])]
    lab.cells += map(nbformat.v4.new_code_cell, code)
    nbformat.write(lab, tmp_path / "lab.ipynb")
    page = open_notebook(tmp_path / "lab.ipynb", height=2600)

    results = page.locator(".dk-check")
    expect(results).to_have_count(3, timeout=30_000)
    statuses = results.evaluate_all("all => all.map(one => one.dataset.status)")
    borders = results.evaluate_all("all => all.map(one => getComputedStyle(one).borderColor)")
    assert statuses == ["unfinished", "failed", "passed"]
    assert len(set(borders)) == 3
    expect(page.locator(".jp-RenderedMermaid img")).to_be_visible(timeout=30_000)

    failed = results.nth(1)
    expect(failed.get_by_text("What your code did")).to_be_hidden()
    failed.get_by_text("Details of the failing run").click()
    failed.get_by_role("button", name="Hint 1").focus()
    for name in ("Hint 1", "Hint 2", "Hint 3", "Show the solution"):
        expect(failed.get_by_role("button", name=name)).to_be_focused()
        expect(failed).not_to_contain_text("self.total += msg.amount")
        page.keyboard.press("Enter")
    expect(failed.get_by_role("group", name="The solution")).to_contain_text("+= msg.amount")
    expect(failed.get_by_text("What your code did")).to_be_visible()
    results.nth(2).get_by_role("button", name="Compare with the solution").click()
    expect(results.nth(2).get_by_role("group", name="Your code")).to_be_visible()
    assert page.errors == []


def test_the_search_shows_a_failing_run_and_then_the_faulty_steps_hints(open_notebook):
    slug = "11-consensus"
    [bug] = [one for one in answers("rare", slug) if one.name == "term_and_length"]
    start = f"from dsviz import Node, open_lab\nlab = open_lab({slug!r})"
    page = open_notebook([start, *bug.code().values(), "lab.search(Raft, seed=2)"], height=1400)

    result = page.locator(".dk-check")
    expect(result).to_contain_text("The search found a violation in run", timeout=60_000)
    expect(page.locator(".ds-player", has_text="Your code: random faults")).to_be_attached()
    result.get_by_role("button", name="Which method is at fault?").click()
    expect(result).to_contain_text("See step 7 and its hints.", timeout=60_000)
    result.get_by_role("button", name="Step 7, hint 1").click()
    expect(result).to_contain_text("One log has five entries")
    assert page.errors == []


def test_a_question_about_your_own_code_ends_in_the_failing_run(open_notebook):
    slug = "11-consensus"
    code = read_submission(ROOT / "solutions" / slug / f"{slug}.ipynb").code()
    cells = ["from dsviz import Node, check", *code.values(), f"check(Raft, lab={slug!r})"]
    page = open_notebook(cells, height=1400)

    quiz = page.locator(".dk-own-code")
    quiz.get_by_role("button", name="Ask me a question").click(timeout=60_000)
    expect(quiz.locator("del")).to_contain_text("self.term_at(index) != entry.term", timeout=30_000)
    quiz.get_by_label("Acknowledged writes survive").check()
    quiz.get_by_role("button", name="Check my answer").click()
    expect(quiz.get_by_role("alert")).to_have_text("Choose a kind of fault too.")
    quiz.get_by_label("a delayed or reordered message").check()
    quiz.get_by_role("button", name="Check my answer").click()
    expect(quiz).to_contain_text("A run confirms your answer.", timeout=30_000)
    expect(quiz.get_by_role("button", name="Next question")).to_be_focused()
    expect(page.locator(".ds-player")).to_contain_text("with the change: rule 4 is broken")
    assert page.errors == []


RESTARTS = """
from dsviz import Crash, Node, Player, Restart, Scenario, Verdict

class Server(Node):
    role = "server"
    shows = ("state",)

    def on_start(self):
        self.state = "follower"

late = lambda trace: Verdict("it ends", "violated", "nothing happened", 900.0)
faults = (Crash("s1", 10), Restart("s1", 20))
Player(Scenario("a restart", {"s1": Server, "s2": Server}, 900, faults=faults, checks=(late,)))
"""


def test_a_restarted_node_keeps_its_label_and_a_late_violation_stays_on_the_axis(open_notebook):
    player = open_notebook([RESTARTS]).locator(".ds-player")
    expect(player).to_be_visible(timeout=30_000)
    assert player.evaluate("root => root.player.stage.labelBoxes.map(Boolean)") == [True, True]
    assert player.evaluate("root => root.player.run.duration") == 900


def test_a_saved_notebook_tells_the_grader_which_cell_was_checked(open_notebook, lab, tmp_path):
    made = nbformat.read(ROOT / "labs" / SLUG / f"{SLUG}.ipynb", 4)
    cells = {cell.id: cell for cell in made.cells}
    right = read_submission(ROOT / "solutions" / SLUG / f"{SLUG}.ipynb").cells["reply"]
    cells["set-up"].source = "from dsviz import Node, check"
    cells["reply"].source = right.replace("+=", "-=")
    made.cells = [cells["set-up"], cells["given"], cells["reply"]]
    made.cells += [nbformat.v4.new_code_cell(right), cells["check-reply"]]
    nbformat.write(made, tmp_path / "lab.ipynb")
    page = open_notebook(tmp_path / "lab.ipynb", height=1400)
    result = page.locator(".dk-check")
    expect(result).to_contain_text("from cell [4], not from the cell of step 1", timeout=30_000)
    name = page.evaluate(
        """async () => {
          const { context } = window.jupyterapp.shell.currentWidget;
          await context.save();
          return context.path;
        }"""
    )
    saved = nbformat.read(lab.folder / name, 4)
    saved.cells[2].execution_count, saved.cells[3].execution_count = 4, 3  # these would mislead
    code = "\n".join(submitted(saved, lab_named(SLUG)).code().values())
    assert "self.total += msg.amount" in code
    assert "self.total -= msg.amount" not in code
