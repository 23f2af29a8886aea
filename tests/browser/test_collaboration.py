"""With jupyter-collaboration, the server saves a notebook, and our saves must not race with it.

That package changes how every notebook opens, so install it in an environment of its own.
"""

from importlib.util import find_spec

import pytest
from notebook_tab import expect
from screen_support import Learner, shipped
from waiting import after_timers

pytestmark = pytest.mark.skipif(
    not find_spec("jupyter_collaboration"), reason="jupyter-collaboration is not installed"
)

LAB = "00-your-first-node/00-your-first-node.ipynb"


def test_answers_are_saved_without_a_dialog(tab):
    learner = Learner(tab({"quiz": "from dsviz import quiz\nquiz('03-failover')"}))
    assert learner.tab.js("return context.model.collaborative")
    learner.press("Control+Enter")
    for answer in range(4):
        learner.reach(learner.cell("quiz").locator(f"[data-key='0-{answer}']"))
        learner.tab.wait_for_kernel()
        after_timers(learner.page, 1500)  # both saves would begin after a second
        learner.tab.js("await context.listCheckpoints()")  # the server answers in order
        assert learner.page.locator(".jp-Dialog").count() == 0
    learner.tab.wait_for_file("widget-view")


def test_a_grade_reads_the_latest_edit_without_a_dialog(tab):
    lab = tab(shipped(f"labs/{LAB}"))
    lab.run("submit")
    for cell in shipped(f"solutions/{LAB}").cells:
        if cell.metadata.get("nbgrader", {}).get("solution"):
            lab.edit(cell.id, cell.source)
    lab.cell("submit").get_by_role("button", name="Save and grade").click()
    expect(lab.cell("submit")).to_contain_text("10 of 10 points")
    assert lab.page.locator(".jp-Dialog").count() == 0
