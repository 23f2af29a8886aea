"""Covers in JupyterLab: in learners' older copies, for a screen reader, and before real servers."""

import nbformat
import pytest
from notebook_tab import expect
from screen_support import Learner, shipped


def excerpt(name, *ids):
    """Return a lesson with only its title, its setup and these cells, and its cells by id."""
    notebook = shipped(f"course/{name}.ipynb")
    notebook.cells[1:] = [cell for cell in notebook.cells if cell.id in ("setup", *ids)]
    return notebook, {cell.id: cell for cell in notebook.cells}


@pytest.mark.parametrize("is_older", [False, True])
def test_a_last_paragraph_stays_open_only_if_it_is_todays(tab, is_older):
    notebook, cells = excerpt("01-immutability", "e2-reveal", "e2-explain")
    if is_older:  # 0.8.0 has the outcome and the fix in one paragraph
        cells["e2-explain"].source = cells["e2-explain"].source.replace("\n\nThe fix", " The fix")
    learner = Learner(tab(notebook, trusted=False))
    text = learner.cell("e2-explain").locator(".jp-RenderedMarkdown > p")
    outcome, fix = text.filter(has_text="lost update"), text.filter(has_text="The fix is")
    expect(learner.cell("e2-explain").locator(".ds-cover")).to_be_visible()
    assert not outcome.is_visible()
    assert fix.is_visible() != is_older
    learner.use("e2-reveal", "Show the result")
    expect(outcome).to_be_visible()
    expect(fix).to_be_visible()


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
