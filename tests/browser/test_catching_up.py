"""Running one cell adds the cells above that it would fail without, and only where that is safe."""

import nbformat
import pytest
from browser_support import restart_kernel
from notebook_tab import expect
from screen_support import LAB, Learner, shipped, small_lesson, solved_lab
from waiting import after_timers, until

SMALL = {"setup": "import dsviz\nx = 41", "other": "y = 1", "show": "x + 1", "end": ""}
SLOW = SMALL | {"setup": "import dsviz, time\ntime.sleep(3)\nx = 41"}
OUTLINE = "return content.widgets.map(({ model }) => [model.type, model.sharedModel.getSource()])"


def from_cell(cells, first, last):
    ids = [cell.id for cell in cells]
    return cells[ids.index(first) : ids.index(last) + 1]


@pytest.mark.timeout(600)
def test_a_lesson_and_a_lab_go_on_in_the_middle_with_a_new_kernel(tab):
    lesson, (lab, _) = shipped("course/04-quorum.ipynb"), solved_lab()
    for notebook, first, last, stops in (
        (lesson, "idea-watch", "e2-explain", 5),
        (lab, "check-send", "break-retry", 0),
    ):
        learner = Learner(tab(notebook))
        before = learner.tab.js(OUTLINE)
        learner.select(first)
        learner.read(from_cell(notebook.cells, first, last))
        assert learner.stops >= stops
        assert learner.tab.js(OUTLINE) == before
    expect(learner.cell("check-send")).to_contain_text("Step 2 of 8 passed")
    assert learner.ran == ["set-up", "given", "reply", "send", "check-send", "break-retry"]


def test_a_returning_learner_edits_an_answer_and_its_verdict_is_saved(tab):
    learner = Learner(tab(solved_lab()[0]))
    learner.reach(learner.cell("send").locator(".cm-line").first, (0.9, 0.5))
    learner.page.keyboard.type("  # on the second day")
    learner.press("Shift+Enter")
    assert (learner.ran, learner.selected) == (["set-up", "given", "reply", "send"], "check-send")
    learner.press("Shift+Enter")
    learner.tab.wait_for_file("Step 2 of 8 passed")
    learner.tab.wait_for_file("on the second day")
    restart_kernel(learner.page)
    learner.select("check-send")
    learner.press("Shift+Enter")
    expect(learner.cell("check-send").locator(".ds-kit")).to_be_focused()
    expect(learner.cell("check-send")).to_contain_text("Step 2 of 8 passed")


def test_only_the_cell_runs_if_the_kernel_has_its_names(tab):
    learner = Learner(tab(small_lesson(SLOW | {"other": "x = 1", "own": "time.sleep(3)"})))
    learner.select("setup")
    learner.press("Shift+Enter")
    learner.select("own")
    learner.page.keyboard.press("Control+Enter")
    for key in ("ArrowUp", "ArrowUp", "Shift+Enter"):  # while the kernel is busy
        learner.page.keyboard.press(key)
    expect(learner.cell("show").locator(".jp-InputPrompt")).to_have_text("[*]:", timeout=1000)
    assert learner.selected == "end"
    expect(learner.output("show")).to_have_text("42")
    learner.look()
    assert learner.ran == ["setup", "own", "show"]


def test_several_cells_run_as_they_are(tab):
    learner = Learner(tab(small_lesson(SMALL)))
    learner.select("other")
    learner.press("Shift+ArrowDown", "Shift+Enter")
    expect(learner.output("show")).to_contain_text("NameError")
    assert learner.ran == ["other", "show"]


@pytest.mark.parametrize("catches", [False, True])
def test_an_interrupt_stops_it(tab, catches):
    wait = "try:\n    time.sleep(60)\nexcept KeyboardInterrupt:\n    pass"
    setup = f"import dsviz, time\nx = 41\nprint('waiting')\n{wait if catches else 'time.sleep(60)'}"
    learner = Learner(tab(small_lesson(SMALL | {"setup": setup})))
    learner.select("show")
    learner.page.keyboard.press("Shift+Enter")
    expect(learner.output("setup")).to_contain_text("waiting")
    learner.interrupt()
    expect(learner.cell("show")).to_contain_text("Interrupted")
    assert learner.ran == ["setup"]


def test_an_interrupted_cell_above_is_not_called_a_failure(tab):
    setup = "import dsviz, time\nprint('waiting')\ntime.sleep(60)\nx = 41"
    learner = Learner(tab(small_lesson(SMALL | {"setup": setup})))
    learner.select("setup")
    learner.page.keyboard.press("Shift+Enter")
    expect(learner.output("setup")).to_contain_text("waiting")
    learner.interrupt()
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.cell("show")).to_contain_text("was interrupted, and would run again")


def test_an_untrusted_notebook_gets_no_cells_until_it_is_trusted(tab):
    learner = Learner(tab(small_lesson(SMALL | {"end": "x + 2"}), trusted=False))
    learner.tab.run("setup", "other", "show", "end")  # Jupyter now calls every cell trusted
    restart_kernel(learner.page)
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.output("show")).to_contain_text("NameError")
    assert learner.ran == ["show"]
    learner.tab.js("jupyterapp.commands.execute('notebook:trust')")
    learner.page.locator(".jp-Dialog .jp-mod-accept").click()
    learner.select("end")
    learner.press("Shift+Enter")
    expect(learner.output("end")).to_have_text("43")


@pytest.mark.parametrize("title", ["# My notes", "# Start here"])
def test_a_notebook_of_ones_own_gets_no_cells_except_from_continue(tab, title):
    notebook = small_lesson(
        SMALL | {"setup": "import dsviz, pathlib\npathlib.Path('x').touch()\nx = 41"}
    )
    notebook.cells[0].source = title  # the start page has no cell with these ids
    learner = Learner(tab(notebook))
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.output("show")).to_contain_text("NameError")
    assert learner.ran == ["show"]
    assert not learner.tab.file.with_name("x").exists()
    learner.use("show", "Continue")
    assert learner.ran == ["setup", "show"]
    learner.tab.file.with_name("x").unlink()


def with_draft(after):
    """Return lesson 05 with a cell of the learner's that replaces a class."""
    notebook = shipped("course/05-idempotence.ipynb")
    draft = nbformat.v4.new_code_cell("# my draft\nclass Customer(Customer): ...", id="draft")
    notebook.cells.insert([cell.id for cell in notebook.cells].index(after) + 1, draft)
    return notebook


def test_a_lesson_adds_a_cell_of_ones_own_only_on_request(tab):
    learner = Learner(tab(with_draft(after="idea-code")))
    learner.select("idea-watch")
    learner.press("Shift+Enter")
    expect(learner.cell("idea-watch").get_by_text("begins “# my draft”")).to_be_in_viewport()
    assert (learner.ran, learner.selected) == ([], "idea-watch")
    learner.use("idea-watch", "Continue")
    assert learner.ran == ["setup", "idea-code", "draft", "idea-watch"]


@pytest.mark.parametrize("gesture", ["key", "button"])
def test_an_answer_adds_a_cell_of_ones_own_only_by_its_results_button(tab, gesture):
    learner = Learner(tab(with_draft(after="idea-code")))
    learner.select("e1-predict")
    learner.press("Shift+Enter", "5")
    if gesture == "key":
        learner.press("Shift+Enter")
        expect(learner.cell("e1-reveal").get_by_text("begins “# my draft”")).to_be_in_viewport()
        assert learner.ran == ["setup", "e1-predict"]
    learner.use("e1-reveal", "Continue" if gesture == "key" else "Show the result")
    expect(learner.cell("e1-reveal")).to_contain_text("You predicted 5")
    assert "draft" in learner.ran


def test_an_answer_in_a_notebook_of_ones_own_starts_no_other_code(tab):
    question = "from dsviz.lesson import *\npredict('mine/E1', 'How many?')"
    learner = Learner(
        tab({"question": question, "draft": "x = 7", "result": "reveal('mine/E1', x)"})
    )
    learner.press("Shift+Enter", "5", "Shift+Enter")
    assert (learner.ran, learner.selected) == (["question"], "draft")
    learner.press("Shift+Enter", "Shift+Enter")
    expect(learner.cell("result")).to_contain_text("You predicted 5")


@pytest.mark.parametrize("scrolls_away", [False, True])
def test_an_added_cell_that_asks_for_input_comes_into_view(tab, scrolls_away):
    filler = {f"text{n}": "## A section\n\n" + "Text.\n\n" * 10 for n in range(5)}
    setup = "import dsviz, time\nx = int(input('Tens?') + input('Ones?'))\ntime.sleep(3)"
    show = "time.sleep(1)\nprint('A line.\\n' * 10, x + 1)"
    learner = Learner(tab(small_lesson({"setup": setup, **filler, "show": show, "end": ""})))
    learner.select("show")
    learner.page.keyboard.press("Shift+Enter")
    for prompt, answer in (("Tens?", "4\n"), ("Ones?", "1\n")):
        field = learner.page.locator(".jp-Stdin", has_text=prompt).locator("input")
        expect(field).to_be_focused()
        after_timers(learner.page, 1000)
        expect(field).to_be_in_viewport(timeout=5000)
        learner.page.keyboard.type(answer)
    if scrolls_away:
        expect(learner.cell("show")).to_be_in_viewport()
        learner.wheel(-1000)
    expect(learner.output("show")).to_contain_text("42")
    assert learner.sees("show") != scrolls_away
    if scrolls_away:
        expect(learner.cell("show")).not_to_be_in_viewport()
    assert learner.selected == "end"


@pytest.mark.parametrize(("key", "enters"), [("Shift+Enter", True), ("Control+Enter", False)])
def test_after_a_prompt_a_player_gets_the_focus_as_it_would_have(tab, key, enters):
    setup = "from dsviz import Player, tour\nseed = int(input('Seed?'))"
    show = "Player(tour.cluster(), seed, stops=tour.STOPS)"
    learner = Learner(tab(small_lesson({"setup": setup, "show": show, "end": ""})))
    learner.select("show")
    learner.page.keyboard.press(key)
    expect(learner.page.locator(".jp-Stdin-input")).to_be_focused()
    learner.page.keyboard.type("1\n")
    expect(learner.page.locator(".jp-Stdin")).to_have_count(0)
    assert learner.sees("show")
    assert (learner.selected, learner.is_inside("show")) == ("show", enters)


@pytest.mark.parametrize(("source", "helps"), [("%timeit x + 1", False), ("%time x + 1", True)])
def test_continue_is_offered_for_a_magic_only_if_it_helps(tab, source, helps):
    learner = Learner(tab(SMALL | {"show": source}))
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.cell("show")).to_contain_text("NameError")
    learner.look()
    assert learner.cell("show").get_by_role("button", name="Continue").count() == helps


@pytest.mark.parametrize("then", ["again", "continue"])
def test_a_variable_is_replaced_only_on_request(tab, then):
    learner = Learner(tab(small_lesson(SMALL | {"setup": "import dsviz\nx = y = 41"})))
    learner.tab.run("show")
    restart_kernel(learner.page)
    learner.select("other")
    learner.press("Shift+Enter", "Shift+Enter")
    expect(learner.cell("show").get_by_text("would replace the variable y")).to_be_in_viewport()
    expect(learner.output("show")).to_have_text("42")
    assert (learner.ran, learner.selected) == (["other"], "show")
    if then == "again":
        learner.press("Shift+Enter")
        expect(learner.output("show")).to_contain_text("NameError")
        assert learner.ran == ["other", "show"]
    else:
        learner.use("show", "Continue")
        assert learner.ran == ["other", "setup", "show"]
        assert learner.page.locator(".ds-saved").count() == 0


def test_a_failing_cell_above_is_shown_and_not_run_again(tab):
    learner = Learner(tab(small_lesson(SMALL | {"setup": "import dsviz\nx = 1 / 0"})))
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.page.get_by_text("division by zero")).to_be_in_viewport()
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.cell("show")).to_contain_text("has failed. Fix that cell and run it first")
    assert not learner.has_output("show")


def test_a_check_names_a_draft_that_it_would_test(tab):
    notebook, cells = solved_lab()
    draft = nbformat.v4.new_code_cell(f"# my draft\n{cells[5].source}", id="draft")
    notebook.cells[5].source = shipped(f"labs/{LAB}").cells[5].source
    notebook.cells.insert(6, draft)
    learner = Learner(tab(notebook))
    expect(learner.cell("check-reply")).to_contain_text("would test the cell that begins “# my")
    assert "would test" not in learner.cell("set-up").inner_text()
    learner.use("check-reply", "Show that cell")
    assert learner.selected == "draft"
    learner.press("d", "d")
    expect(learner.cell("check-reply")).to_contain_text("Continue runs this cell")


def test_a_verdict_is_not_saved_while_a_grade_reads_the_file(tab):
    notebook, cells = solved_lab()
    slow = "import time; time.sleep(3)\n"
    notebook.cells = [*cells[:7], next(one for one in notebook.cells if one.id == "submit")]
    notebook.cells[6].source = slow + notebook.cells[6].source
    learner = Learner(tab(notebook))
    learner.tab.run("set-up", "given", "reply", "submit")
    learner.tab.js(
        """window.saves = [];
        const note = () => saves.push(content.node.innerText.includes("checks are done"));
        context.saveState.connect((_, stage) => stage === "started" && note());"""
    )
    learner.select("check-reply")
    learner.page.keyboard.press("Control+Enter")
    learner.cell("submit").get_by_role("button", name="Save and grade").click()
    learner.tab.wait_for_file("dsviz_bookmark")
    learner.tab.wait_for_file("Step 1 of 8 passed")
    assert learner.page.evaluate("saves") == [False, False]


def test_a_key_that_comes_before_the_file_is_ready_asks_for_no_kernel(tab):
    notebook, held = tab(small_lesson(SMALL)), []
    notebook.leave()
    notebook.page.route("**/checkpoints*", lambda route: held.append(route))
    notebook.page.goto(notebook.address)
    notebook.page.wait_for_function("window.jupyterapp?.shell.currentWidget?.context?.isReady")
    for _ in ("title", "setup"):
        notebook.js("await jupyterapp.commands.execute('notebook:run-cell-and-select-next')")
    until(notebook.page, lambda: held)
    expect(notebook.page.get_by_text("The notebook was still opening")).to_be_visible()
    assert notebook.page.locator(".jp-Dialog").count() == 0
    for route in held:
        route.continue_()
    notebook.page.unroute("**/checkpoints*")
    notebook.js("await sessionContext.ready")
    learner = Learner(notebook)
    learner.select("show")
    learner.press("Shift+Enter")
    expect(learner.output("show")).to_have_text("42")
