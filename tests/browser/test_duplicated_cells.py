"""After a cut, JupyterLab's Duplicate keeps a cell's id. No cell then runs in place of another."""

import pytest
from notebook_tab import expect
from screen_support import Learner, small_lesson

ORIGINAL = "idea-code"  # it came with the lesson, so Shift+Enter may add it
CELLS = {
    "setup": "import dsviz\nx = 41",
    "spare": "pass",
    ORIGINAL: "y = 1\ny",
    "show": "x + 1",
    "end": "",
}
SOON = 20_000  # ms


def with_copy(tab, source, cells=CELLS):
    """Return a learner who has duplicated a cell, and typed this into the duplicate, `copy`."""
    learner = Learner(tab(small_lesson(cells)))
    learner.select("spare")
    learner.press("x")
    learner.select(ORIGINAL)
    learner.click(learner.cell(ORIGINAL).locator("[data-command='notebook:duplicate-below']").first)
    assert learner.tab.js("return content.widgets[index + 1].model.id", ORIGINAL) == ORIGINAL
    learner.tab.js("content.widgets[index + 1].node.dataset.id = 'copy'", ORIGINAL)
    learner.click(learner.cell("copy").locator(".cm-line").first)
    learner.page.keyboard.press("Control+a")
    learner.page.keyboard.type(source)
    learner.press("Escape")
    return learner


def run(learner, id):
    learner.select(id)
    learner.page.keyboard.press("Shift+Enter")


def test_each_runs_alone_and_another_cell_still_gets_what_it_needs(tab):
    learner = with_copy(tab, "1 + 1")
    run(learner, "copy")
    expect(learner.output("copy")).to_have_text("2", timeout=SOON)
    assert learner.output(ORIGINAL).count() == 0
    run(learner, ORIGINAL)
    expect(learner.output(ORIGINAL)).to_have_text("1")
    assert learner.output("copy").inner_text().strip() == "2"
    assert "setup" not in learner.ran
    run(learner, "show")
    expect(learner.output("show")).to_have_text("42")


def test_continue_runs_only_the_copy(tab):
    learner = with_copy(tab, "x + 2")
    learner.select(ORIGINAL)
    learner.press("Shift+ArrowDown", "Control+Enter")  # a run of several cells needs no plan
    expect(learner.output("copy")).to_contain_text("NameError")
    learner.use("copy", "Continue")
    prompts = [
        learner.cell(id).locator(".jp-InputPrompt").text_content() for id in (ORIGINAL, "copy")
    ]
    assert prompts == ["[1]:", "[3]:"]
    run(learner, "setup")
    learner.use("copy", "Continue")
    expect(learner.output("copy")).to_have_text("43")


def test_a_copy_waits_for_its_turn(tab):
    slow = {"setup": "import dsviz, time\ntime.sleep(5)\nx = 41", "first": "z = x"}
    learner = with_copy(tab, "z + 2", slow | {"spare": "pass", ORIGINAL: "1", "text": "## The end"})
    run(learner, "first")
    for key in ("ArrowDown", "Shift+Enter", "Shift+Enter"):  # the last one has to wait
        learner.page.keyboard.press(key)
        learner.page.wait_for_timeout(200)
    expect(learner.page.get_by_text("does not go on until")).to_be_visible(timeout=SOON)
    expect(learner.output("copy")).to_have_text("43", timeout=SOON)
    learner.look()
    assert learner.output(ORIGINAL).count() == learner.page.locator(".ds-saved").count() == 0


@pytest.mark.parametrize("gesture", ["key", "continue"])
def test_the_original_is_not_added_in_place_of_its_copy(tab, gesture):
    learner = with_copy(tab, "y = 2", CELLS | {"show": "y + 1"})
    if gesture == "key":
        run(learner, "show")
        expect(learner.output("show")).to_contain_text("NameError", timeout=SOON)
    else:
        learner.select("show")
        learner.press("Shift+ArrowDown", "Control+Enter")
        learner.use("show", "Continue")
        expect(learner.cell("show")).to_contain_text("could not choose the cells", timeout=SOON)
    assert learner.ran == ["show"]
