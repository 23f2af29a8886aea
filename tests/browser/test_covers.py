"""Covers in JupyterLab: in learners' older copies, for a screen reader, and before real servers."""

import nbformat
import pytest
from notebook_tab import expect
from screen_support import Learner, shipped

from dsviz._covers import covers


def excerpt(name, *ids):
    """Return a lesson with only its title, its setup and these cells, and its cells by id."""
    notebook = shipped(f"course/{name}.ipynb")
    notebook.cells[1:] = [cell for cell in notebook.cells if cell.id in ("setup", *ids)]
    return notebook, {cell.id: cell for cell in notebook.cells}


@pytest.mark.parametrize("is_older", [False, True])
def test_a_last_paragraph_stays_open_only_if_it_is_todays(tab, is_older):
    notebook, cells = excerpt("01-immutability", "e1-fix", "idea-look")
    *earlier, last = cells["idea-look"].source.split("\n\n")
    assert covers(shipped("course/01-immutability.ipynb").cells)["idea-look"]["keep"] == 1
    if is_older:  # an earlier release may have the outcome in the last paragraph
        cells["idea-look"].source = "\n\n".join([*earlier, f"The outcome. {last}"])
    learner = Learner(tab(notebook, trusted=False))
    text = learner.cell("idea-look").locator(".jp-RenderedMarkdown > p")
    expect(learner.cell("idea-look").locator(".ds-cover")).to_be_visible()
    assert not text.first.is_visible()
    assert text.last.is_visible() != is_older
    learner.use("e1-fix", "Show the player")
    expect(text.first).to_be_visible()
    expect(text.last).to_be_visible()


@pytest.mark.parametrize("result", ["folded", "open", "text"])
def test_a_text_waits_only_for_a_result_that_its_copy_can_show(tab, result):
    notebook, cells = excerpt("03-failover", "engine-rewind", "engine-back", "engine-result")
    if result == "open":  # as in 0.9.0
        cells["engine-back"].metadata = {}
    elif result == "text":
        notebook.cells[-2] = nbformat.v4.new_markdown_cell("My notes", id="engine-back")
    learner = Learner(tab(notebook, trusted=False))
    learner.wheel_to(learner.cell("engine-result"))
    assert learner.look()["engine-result"]["covered"] == (result == "folded")
    if result == "folded":
        learner.use("engine-back", "Show the result")
    expect(learner.cell("engine-result").locator("p")).to_be_visible()


def spoken(page):
    """Return all that the browser gives to a screen reader."""
    nodes = page.context.new_cdp_session(page).send("Accessibility.getFullAXTree")["nodes"]
    return str([(node.get("name"), node.get("value")) for node in nodes if not node["ignored"]])


@pytest.mark.parametrize("gesture", ["click", "keys", "search"])
def test_covered_code_is_not_read_out_until_it_is_opened(tab, gesture):
    notebook, _ = excerpt("03-failover", "e1-reveal", "e1-watch")
    learner = Learner(tab(notebook))
    place, word = learner.cell("e1-watch"), "SPLIT_BRAIN"
    line = place.locator(".cm-line", has_text=word)
    learner.wheel_to(place)
    expect(line).to_be_attached()
    assert not line.is_visible()
    assert word not in spoken(learner.page)
    if gesture == "click":
        learner.click(place.locator(".cm-editor"))
    elif gesture == "keys":
        learner.select("e1-watch")
        learner.press("Enter")
    else:
        learner.press("Control+f")
        learner.page.keyboard.insert_text(word)
        learner.look()
        learner.press("Enter")
    expect(line).to_be_visible()
    assert word in spoken(learner.page)
    if gesture != "search":
        learner.press("End", "#")
        assert "#" in learner.tab.js("return cell.model.sharedModel.getSource()", "e1-watch")
