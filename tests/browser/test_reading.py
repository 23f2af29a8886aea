"""A reader sees each picture, predicts before the answer shows, and finds the next step in view."""

import nbformat
import pytest
from browser_support import restart_kernel
from labtools import ROOT
from notebook_tab import expect
from screen_support import LAB, Learner, shipped, solved_lab

LESSON = "course/04-quorum.ipynb"
COVER = "Show the text that discusses the result"
ANSWER_FIELD = "input, .dk-plot"
LESSONS = [
    pytest.param(one.stem, marks=() if one.stem == "04-quorum" else pytest.mark.slow)
    for one in sorted(ROOT.glob("course/[012][0-9]-*.ipynb"))[1:]
]


def core_of(slug):
    notebook = shipped(f"course/{slug}.ipynb")
    end = next(n for n, cell in enumerate(notebook.cells) if cell.id.startswith("deeper"))
    return notebook, notebook.cells[:end]


@pytest.mark.timeout(600)
@pytest.mark.parametrize("slug", LESSONS)
def test_a_core_path_with_keys(tab, slug):
    notebook, cells = core_of(slug)
    Learner(tab(notebook)).read(cells)


@pytest.mark.timeout(600)
@pytest.mark.parametrize("slug", LESSONS)
def test_a_core_path_with_only_the_mouse(tab, slug):
    notebook, cells = core_of(slug)
    learner = Learner(tab(notebook))
    for number, cell in enumerate(cells):
        place = learner.cell(cell.id)
        if cell.cell_type == "markdown":
            learner.wheel_to(place)
            for _ in range(8):
                if cell.id not in learner.bottoms:
                    learner.wheel(400)
        elif (button := place.locator(".ds-saved button")).count():
            learner.reach(button)
            assert button.count() == 0, place.inner_text()
            assert learner.sees(cell.id), cell.id
        if place.locator(".dk-prediction").count():
            learner.click(place.locator(ANSWER_FIELD).first, (0.87, 0.3))  # or a number's up arrow
            learner.click(place.get_by_role("button", name="Save prediction"))
            expect(place).to_contain_text("Saved:")
            show = learner.cell(cells[number + 1].id).get_by_role("button", name="Show the result")
            assert learner.is_in_reach(show)
    learner.assert_all_was_seen(cells)


@pytest.mark.parametrize("gesture", ["keys", "buttons", "toolbar"])
def test_two_steps_of_a_lab(tab, gesture):
    notebook, cells = solved_lab()
    learner = Learner(tab(notebook))
    if gesture == "keys":
        learner.read(cells[:-1])
        learner.press("Shift+Enter")
    elif gesture == "buttons":
        for id in ("set-up", "check-reply", "check-send"):
            learner.use(id, "Continue")
            assert learner.sees(id)
            assert learner.is_inside(id)
    else:
        for cell in cells:
            for _ in range(8):
                if learner.selected == cell.id:
                    learner.click_run()
            assert learner.sees(cell.id) or not learner.has_output(cell.id)
        learner.assert_all_was_seen(cells)
    expect(learner.cell("check-send").locator(".dk-verdict")).to_contain_text("✓")
    expect(learner.cell("check-send").locator(".dk-verdict")).to_be_in_viewport()


SLOW_WIDGETS = """
const create = URL.createObjectURL;
const pause = "await new Promise((done) => setTimeout(done, 3500));";
URL.createObjectURL = (blob) =>
  create(blob.type === "text/javascript" ? new Blob([pause, blob], { type: blob.type }) : blob);
"""


@pytest.mark.parametrize("waits", [True, False])
def test_a_widget_that_loads_slowly_comes_into_view_if_the_learner_waits(tab, waits):
    learner = Learner(tab(shipped(LESSON)))
    learner.tab.js(SLOW_WIDGETS)
    quiz = learner.cell("quiz")
    button = quiz.get_by_role("button", name="Continue")
    learner.wheel_to(button)
    box = button.bounding_box()
    learner.page.mouse.click(box["x"] + 9, box["y"] + 9)
    expect(button).to_have_count(0)
    if not waits:
        learner.wheel(-1500)
    expect(quiz.locator(".ds-kit")).to_be_attached()
    assert learner.sees("quiz") == waits


# What does not move ------------------------------------------------------------------------------


def test_nothing_moves_for_an_output_in_view_or_after_the_learner_has_scrolled(tab):
    slow = "import time\ntime.sleep(2)\nPlayer(tour.cluster())"
    cells = {"setup": "from dsviz import Player, quiz, tour", "short": "1 + 1", "slow": slow}
    learner = Learner(tab(cells | {f"more{n}": "#\n" * 20 for n in range(6)}))
    learner.press("Shift+Enter", "Shift+Enter")
    assert (learner.offset, learner.selected) == (0, "slow")
    learner.page.keyboard.press("Shift+Enter")
    learner.wheel(1500)
    learner.cell("slow").locator(".ds-player").wait_for(state="attached")
    assert not learner.look()["slow"]["top"]
    learner.select("slow")
    learner.press("Control+Enter")
    assert learner.sees("slow")
    offset = learner.offset
    learner.press("Control+Enter")
    assert (learner.offset, learner.selected) == (offset, "slow")


def test_run_all_does_not_jump_to_each_output_and_shows_no_answer(tab):
    notebook, cells = core_of("04-quorum")
    notebook.cells = cells
    learner = Learner(tab(notebook))
    learner.tab.js(
        """window.offsets = [];
        content.outerNode.addEventListener("scroll", ({ target }) => {
          offsets.push(target.scrollTop / target.scrollHeight);
        });"""
    )
    learner.click(learner.page.get_by_role("menuitem", name="Run", exact=True))
    learner.click(learner.page.locator(".lm-Menu").get_by_text("Run All Cells", exact=True))
    expect(learner.cell("quiz").locator(".ds-kit")).to_be_attached()
    screen = learner.look()
    assert all(offset > 0.8 for offset in learner.page.evaluate("offsets"))  # Jupyter's own move
    assert screen["e1-explain"]["covered"]  # its outcome waits for a prediction
    assert not screen["idea-rule"]["covered"]


def test_a_notebook_that_is_not_ours_behaves_as_in_plain_jupyter(tab):
    def read(prepare):
        new = nbformat.v4
        folded = new.new_code_cell("1", id="e1-reveal", execution_count=7)
        folded.outputs, folded.metadata = [new.new_output("stream", text="1")], {"collapsed": True}
        texts = [new.new_markdown_cell("Text\n\n" * 40, id=id) for id in ("e1-explain", "end")]
        cells = [new.new_code_cell("print('line\\n' * 60)"), texts[0], folded, texts[1]]
        notebook = new.new_notebook(cells=cells, metadata=shipped(LESSON).metadata)
        learner, steps = Learner(tab(notebook, prepare)), []
        assert learner.page.locator(".ds-saved, .ds-cover, [data-not-run]").count() == 0
        for _ in range(2):
            learner.press("Shift+Enter")
            steps.append((learner.selected, learner.offset))
        return steps

    without = read(lambda page: page.route("**/extensions/dsviz/**", lambda to: to.abort()))
    assert read(lambda page: None) == without


# Covered text -----------------------------------------------------------------------------------


def covered(learner):
    return {id for id, one in learner.look().items() if one["covered"]}


def test_covered_text_opens_without_a_kernel_and_stays_open(tab):
    notebook = shipped(LESSON)
    place = [cell.id for cell in notebook.cells].index("e1-explain")
    notebook.cells.insert(place, nbformat.v4.new_markdown_cell("My own note", id="own"))
    learner = Learner(tab(notebook))
    learner.tab.js("await sessionContext.shutdown()")
    expect(learner.cell("e1-explain").locator("p").first).to_be_hidden()
    expect(learner.page.get_by_text("My own note").last).to_be_visible()
    expect(learner.page.get_by_role("heading", name="Let the read finish")).to_be_visible()
    learner.use("e1-explain", COVER)
    expect(learner.cell("e1-explain").locator("p").first).to_be_in_viewport()
    learner.press("Control+f")
    learner.page.keyboard.insert_text("both turn off their phones")
    learner.look()
    learner.press("Enter", "Escape")
    assert covered(learner) & {"e1-explain", "e2-explain", "e2-result"} == {"e2-result"}
    learner.page.wait_for_function("!jupyterapp.shell.currentWidget.context.model.dirty")
    learner.tab.leave(save=False)
    assert [cell.source for cell in learner.tab.read().cells] == [c.source for c in notebook.cells]
    learner.tab.open()
    assert covered(Learner(learner.tab)) & {"e1-explain", "e2-explain", "e2-result"} == {
        "e2-result"
    }


def test_a_result_is_shown_once_and_for_good_but_not_those_that_it_needs(tab):
    learner = Learner(tab(shipped(LESSON)))
    learner.use("e1-reveal", "Show the result")  # without a prediction
    expect(learner.cell("e1-reveal").get_by_text("45 of 100")).to_be_in_viewport()
    learner.reach(learner.cell("e1-reveal").locator(".jp-OutputCollapser"))
    assert learner.tab.js("return cell.outputHidden", "e1-reveal")
    assert "e1-explain" not in covered(learner)
    count = learner.tab.js("return cell.model.executionCount", "e1-reveal")
    learner.use("e1-reveal", "Show the result")
    assert learner.tab.js("return cell.model.executionCount", "e1-reveal") == count
    learner.tab.leave()
    learner.tab.open()
    learner = Learner(learner.tab)
    expect(learner.cell("e1-reveal").get_by_text("45 of 100")).to_be_visible()
    assert "e1-explain" not in covered(learner)
    learner.tab.edit("e2-watch", "w")  # from the cell with the table
    learner.use("e2-watch", "Show the player")
    assert prompt(learner, "idea-settings") != "[ ]:"
    assert learner.tab.js("return cell.outputHidden", "idea-settings")
    assert "idea-rule" in covered(learner)


def test_a_prediction_that_was_only_entered_counts_and_the_next_day_begins_there(tab):
    learner = Learner(tab(shipped(LESSON)))
    place = learner.page.get_by_role("button", name="Go to where you stopped")
    assert place.count() == 0
    learner.use("e2-predict", "Continue")
    learner.reach(learner.cell("e2-predict").get_by_text("Ann: v2, Bob: v1"))
    learner.use("e2-reveal", "Show the result")
    expect(learner.cell("e2-reveal")).to_contain_text("Correct")
    learner.tab.leave()
    learner.tab.open()
    learner = Learner(learner.tab)
    learner.click(place)
    expect(learner.cell("e2-reveal").get_by_text("✓ Correct")).to_be_in_viewport()


def test_an_untrusted_notebook_only_unfolds(tab):
    notebook = shipped(LESSON)
    notebook.cells[0].source += "\n\nFrom a classmate."
    learner = Learner(tab(notebook, trusted=False))
    learner.use("e1-reveal", "Show the result")
    expect(learner.cell("e1-reveal").get_by_text("Observed: 45 of 100")).to_be_in_viewport()
    assert "e1-explain" not in covered(learner)
    assert learner.page.locator(".jp-CodeCell:not([data-not-run])").count() == 0


def test_a_result_that_cannot_be_computed_can_still_be_seen(tab):
    learner = Learner(tab(shipped("course/00-start-here.ipynb")))
    learner.tab.edit("first-cluster", "broken = 1 / 0")
    learner.tab.edit("reveal", "broken")
    learner.use("reveal", "Show the result")
    learner.use("reveal", "Show the stored output")
    expect(learner.cell("reveal").get_by_text("Observed: one")).to_be_in_viewport()


# What has run -----------------------------------------------------------------------------------


def prompt(learner, id):
    return (
        learner.cell(id)
        .locator(".jp-InputPrompt:visible, .jp-InputArea-prompt")
        .first.evaluate(
            """(node) => getComputedStyle(node).visibility === "visible" && node.textContent
          || JSON.parse(getComputedStyle(node, "::after").content)"""
        )
    )


def test_only_what_this_kernel_has_run_shows_a_count(tab):
    learner = Learner(tab(shipped(LESSON)))
    ids = ("setup", "e1-watch", "idea-watch")
    stored = learner.tab.js("return cell.model.executionCount", "idea-watch")
    assert [prompt(learner, id) for id in ids] == ["[ ]:"] * 3
    learner.use("e1-watch", "Continue")
    ran = [prompt(learner, id) for id in ids]
    assert (ran[0], ran[1] != "[ ]:", ran[2]) == ("[1]:", True, "[ ]:")
    learner.tab.js("await context.save()")
    assert {c.id: c.get("execution_count") for c in learner.tab.read().cells}[ids[2]] == stored
    learner.tab.open()  # the kernel lives on
    learner = Learner(learner.tab)
    assert [prompt(learner, id) for id in ids] == ran
    restart_kernel(learner.page)
    learner.look()
    assert [prompt(learner, id) for id in ids] == ["[ ]:"] * 3


def test_a_check_says_when_its_code_was_edited_and_runs_both(tab):
    notebook, cells = solved_lab()
    right, wrong = cells[5].source, shipped(f"labs/{LAB}").cells[5].source
    learner = Learner(tab(notebook))
    check, note = learner.cell("check-reply"), "This result is for your earlier code"
    learner.tab.run("set-up", "given", "reply", "send")
    learner.tab.edit("reply", wrong)
    learner.tab.run("reply")
    learner.tab.edit("send", cells[8].source + "\n# not needed by this check")
    learner.tab.run("check-reply")
    expect(check).to_contain_text("…")
    learner.tab.wait_for_kernel(timers_ms=300)  # the page asks Python at most that often
    expect(check).not_to_contain_text(note)
    learner.tab.edit("reply", right)  # as it ran before, like an undo
    learner.select("check-reply")
    expect(check.get_by_text(note)).to_be_in_viewport()
    expect(check.locator(".dk-verdict")).to_be_in_viewport()
    learner.tab.run("reply")  # the result is still the earlier one
    learner.look()
    expect(check).to_contain_text(note)
    learner.tab.edit("reply", wrong)
    expect(check).not_to_contain_text(note)
    learner.tab.edit("reply", right)
    learner.use("check-reply", "Continue")
    expect(check.locator(".dk-verdict")).to_contain_text("✓")
    expect(check).not_to_contain_text(note)


def test_the_start_page_in_notebook_7(tab, lab):
    notebook = shipped("course/00-start-here.ipynb")
    page = tab({"empty": ""})
    page.write(notebook)
    page.address = f"{lab.url}/notebooks/days/{page.file.name}?token=tests"
    page.page.goto("about:blank")
    page.open()
    learner = Learner(page)
    learner.select("welcome")
    learner.read(notebook.cells[:15])
