"""An old result does not pass for a new one, and an old notebook does not replace a new file."""

import pytest
from browser_support import restart_kernel
from notebook_tab import expect
from screen_support import LAB, Learner, shipped, solved_lab
from waiting import until

EARLIER = "This result is for your earlier code"
SOON = 20_000  # ms


def second_day(tab, is_older=False):
    """Return a learner with a new kernel and a saved lab, whose first two steps have passed."""
    notebook = tab(solved_lab()[0])
    notebook.run("set-up", "given", "reply", "check-reply", "send", "check-send")
    notebook.wait_for_file("Step 2 of 8 passed")
    notebook.leave()
    if is_older:  # as release 0.10.0 saved it
        saved = notebook.read()
        assert [cell for cell in saved.cells if cell.metadata.pop("dsviz_checked", None)]
        notebook.write(saved)
    notebook.open()
    return Learner(notebook)


@pytest.mark.parametrize("is_older", [False, True])
def test_a_saved_verdict_says_when_its_code_has_been_edited(tab, is_older):
    learner = second_day(tab, is_older)
    first, second = learner.cell("check-reply"), learner.cell("check-send")
    sources = {cell.id: cell.source for cell in solved_lab()[1]}
    expect(first).to_contain_text("Saved view")
    learner.tab.edit("send", "class BasicCl")
    expect(second).to_contain_text(EARLIER, timeout=SOON)
    expect(first).to_contain_text("Saved view")
    learner.tab.edit("send", sources["send"])
    expect(second).to_contain_text("Saved view")
    learner.tab.edit("reply", sources["reply"] + "\n    note = 1  # both checks test this class")
    learner.tab.leave()
    learner.tab.open()
    for id in ("check-reply", "check-send"):
        expect(learner.tab.cell(id)).to_contain_text(EARLIER, timeout=SOON)


def test_an_untrusted_lab_warns_of_an_old_verdict_without_a_button(tab):
    learner = second_day(tab)
    learner.tab.leave()
    saved, markup = learner.tab.read(), "<img class='planted' src='' onerror='window.ran = true'>"
    next(cell for cell in saved.cells if cell.id == "send").source = f"# {markup}\nBasicClient = 0"
    learner.tab.write(saved, trusted=False)
    learner.tab.open()
    learner = Learner(learner.tab)
    warning = learner.cell("check-send").locator(".ds-saved")
    expect(warning).to_contain_text(EARLIER, timeout=SOON)
    expect(learner.cell("check-reply")).to_contain_text("Step 1 of 8 passed")
    assert learner.page.locator(".ds-saved").count() == 1  # the first verdict is up to date
    assert warning.locator("button").count() == learner.page.locator(".planted").count() == 0
    assert learner.page.evaluate("window.ran") is None
    learner.reach(warning)
    assert learner.ran == []
    learner.press("Shift+Enter")
    assert learner.ran == ["check-send"]
    expect(warning).to_have_count(0)


def test_an_untrusted_lab_warns_of_an_edit_after_a_new_verdict(tab):
    learner = second_day(tab)
    learner.tab.leave()
    saved = learner.tab.read()
    saved.cells[0].source += "\n\nEdited elsewhere."
    learner.tab.write(saved, trusted=False)
    learner.tab.open()
    learner = Learner(learner.tab)
    learner.tab.run("set-up", "given", "reply", "check-reply")
    learner.look()
    assert learner.page.locator(".ds-saved").count() == 0
    learner.reach(learner.cell("reply").locator(".cm-line").first, (0.9, 0.5))
    learner.page.keyboard.type("  # edited")
    warning = learner.cell("check-reply").locator(".ds-saved")
    expect(warning).to_contain_text(EARLIER, timeout=SOON)
    assert warning.locator("button").count() == 0


def test_a_check_runs_right_after_its_step_in_a_new_kernel(tab):
    learner = second_day(tab)
    learner.tab.edit("reply", shipped(f"labs/{LAB}").cells[5].source)
    learner.select("reply")
    for _ in ("reply", "check-reply"):
        learner.page.keyboard.press("Shift+Enter")
        learner.page.wait_for_timeout(200)
    learner.look()
    assert learner.ran == ["set-up", "given", "reply", "check-reply"]
    expect(learner.cell("check-reply")).not_to_contain_text("passed")


def test_a_result_runs_again_only_after_its_class_has(tab):
    notebook = shipped("course/05-idempotence.ipynb")
    source = next(cell.source for cell in notebook.cells if cell.id == "e2-code")
    learner = Learner(tab(notebook))
    result = learner.cell("e2-reveal")

    def go_down_from(id):
        learner.select(id)
        for _ in range(6):
            if not learner.is_inside("e2-reveal"):
                learner.press("Shift+Enter")
        return learner.tab.js("return cell.model.executionCount", "e2-reveal")

    learner.select("e2-predict")
    learner.press("Shift+Enter")
    learner.click(learner.cell("e2-predict").get_by_role("radio", name="Both"))
    learner.press("Shift+Enter")
    expect(result).to_contain_text("KeyFirst: 1 after two copies, 0 after a crash")
    count = learner.tab.js("return cell.model.executionCount", "e2-reveal")
    assert go_down_from("e2-predict") == count
    learner.tab.edit("e2-code", source.replace('"make_payment", 10', '"make_payment", 2'))
    assert go_down_from("e2-code") > count
    expect(result).to_contain_text("KeyFirst: 1 after two copies, 1 after a crash")
    expect(result.locator(".dk-outcome")).to_contain_text("You predicted")
    expect(learner.cell("e2-predict").get_by_role("radio", name="Both")).to_be_checked()


@pytest.mark.guard
def test_a_file_that_has_changed_elsewhere_is_saved_only_on_request(tab):
    learner = Learner(tab(solved_lab()[0]))
    notice = learner.page.get_by_text("the file has changed elsewhere")
    learner.tab.run("set-up", "given", "reply", "check-reply")
    learner.tab.wait_for_file("Step 1 of 8 passed")
    until(learner.page, lambda: not learner.tab.js("return context.model.dirty"))
    assert notice.count() == 0
    newer = learner.tab.read()
    newer.cells[8].source += "\n# saved in another tab"
    learner.tab.write(newer)
    restart_kernel(learner.page)
    learner.select("check-reply")
    learner.press("Shift+Enter")
    expect(notice).to_be_visible(timeout=SOON)
    learner.press("Shift+Enter", "Shift+Enter")
    assert "saved in another tab" in learner.tab.file.read_text(encoding="utf-8")
    expect(notice).to_be_in_viewport(timeout=SOON)
    assert learner.page.locator(".jp-Dialog").count() == 0
    assert learner.tab.js("return context.model.dirty")
    learner.press("Control+s")
    learner.page.get_by_role("button", name="Overwrite").click()
    expect(notice).to_have_count(0)
    assert "saved in another tab" not in learner.tab.file.read_text(encoding="utf-8")


def test_an_automatic_save_waits_until_typing_has_paused(tab):
    notebook, cells = solved_lab()
    cells[6].source = f"import time; time.sleep(2)\n{cells[6].source}"  # it ends during the typing
    learner, comment = Learner(tab(notebook)), "  # typed while the verdict is waiting to be saved"
    learner.tab.run("set-up", "given", "reply")
    learner.select("check-reply")
    learner.tab.js(
        """window.saves = 0;
        context.saveState.connect((_, stage) => (saves += stage === "started"));"""
    )
    learner.page.keyboard.press("Control+Enter")
    learner.page.keyboard.press("ArrowUp")
    learner.page.keyboard.press("Enter")
    for _ in range(600):
        if "Step 1 of 8 passed" in learner.cell("check-reply").inner_text():
            break
        learner.page.keyboard.type(" ", delay=100)
    learner.page.keyboard.type(comment, delay=100)
    assert learner.page.evaluate("saves") == 0
    learner.tab.wait_for_file(comment)
    learner.tab.wait_for_file("Step 1 of 8 passed")
