"""A reopened widget is a saved view with its picture and progress, and one click makes it live."""

import json
import zipfile

import nbformat
import pytest
from browser_support import restart_kernel
from labtools import ROOT
from notebook_tab import Tab, expect
from waiting import after_timers

LAB = "00-your-first-node/00-your-first-node.ipynb"
STATE = "application/vnd.jupyter.widget-state+json"
SMALL = {
    "setup": "from dsviz import Player, quiz, tour\nfrom dsviz.lesson import on_call",
    "player": "Player(tour.cluster())",
    "quiz": "quiz('03-failover')",
}


def crash(cell, node):
    cell.locator(f".ds-node[data-node='{node}']").click()
    cell.locator(".ds-menu").get_by_role("button", name="Crash").click()


def grade(lab, points):
    cell = lab.cell("submit")
    cell.get_by_role("button", name="Save and grade").click()
    expect(cell).to_contain_text("Grading")
    expect(cell).to_contain_text(f": {points} of 10 points")


@pytest.mark.timeout(600)
def test_three_days(tab):
    lesson = tab(nbformat.read(ROOT / "course/03-failover.ipynb", 4))
    lesson.run("setup", "idea-code", "e1-fix", "quiz", "e3-watch")
    lesson.js("await context.save()")
    for answer in range(4):
        lesson.cell("quiz").locator(f"[data-key='0-{answer}']").click()
    lesson.wait_for_file('"right": 1')
    lesson.leave(save=False)
    lab = tab(nbformat.read(ROOT / "labs" / LAB, 4))
    lab.run("submit")
    grade(lab, 0)
    for cell in nbformat.read(ROOT / "solutions" / LAB, 4).cells:
        if cell.metadata.get("nbgrader", {}).get("solution"):
            lab.edit(cell.id, cell.source)
    lab.run("set-up", "given", "reply", "check-reply")
    grade(lab, 10)
    lab.wait_for_file("10 of 10 points")
    lab.leave(save=False)

    for one, id in ((lesson, "quiz"), (lab, "submit")):
        states = set(one.read().metadata.widgets[STATE].state)
        one.open()
        one.cell(id).locator(".ds-kit").wait_for()
        one.leave()
        assert set(one.read().metadata.widgets[STATE].state) == states

    lesson.open()
    expect(lesson.cell("quiz").get_by_text("1 of 3 correct")).to_be_visible()
    cell = lesson.cell("e3-watch")
    crash(cell, "b")
    expect(cell).to_contain_text("Click Continue first")
    # Only a player that is wholly in view stays where it is.
    lesson.page.mouse.wheel(0, cell.locator(".ds-player").bounding_box()["y"] - 140)
    lesson.page.wait_for_timeout(500)
    top = cell.locator(".ds-player").bounding_box()["y"]
    cell.get_by_role("button", name="Continue").click()
    expect(cell.locator(".jp-InputPrompt")).to_have_text("[4]:")
    expect(cell.locator(".ds-saved")).to_have_count(0)
    lesson.wait_for_kernel()
    expect(cell.locator("[style*='--ds-room']")).to_have_count(0)
    after_timers(lesson.page, 2000)  # for this long, the extension keeps the player in place
    assert cell.locator(".ds-player").bounding_box()["y"] == pytest.approx(top, abs=10)
    crash(cell, "b")
    expect(cell).to_contain_text("West ends up down")
    expect(lesson.resume("quiz").locator(".jp-OutputPrompt")).to_have_text("[5]:")
    lesson.leave()

    lab.open()
    expect(lab.cell("submit").get_by_text("Graded on")).to_be_visible()
    expect(lab.resume("check-reply")).to_contain_text("✓")
    expect(lab.resume("submit")).to_contain_text("10 of 10 points")
    grade(lab, 10)
    lab.leave()


def saved_by_day_one(tab):
    notebook = tab(SMALL)
    notebook.run(*SMALL)
    notebook.cell("quiz").locator(".ds-kit").wait_for()
    notebook.leave()
    return notebook, notebook.read()


@pytest.mark.guard
def test_an_untrusted_notebook_gets_no_button_and_runs_no_script(tab):
    notebook, saved = saved_by_day_one(tab)
    for widget in saved.metadata.widgets[STATE].state.values():
        if "_esm" in widget.state:
            widget.state["_esm"] += "\nwindow.ran = true;"
    saved.cells[2].outputs[0].data["text/html"] += "<img src='' onerror='window.ran = true'>"
    notebook.write(saved, trusted=False)
    for _ in range(2):
        notebook.open()
        expect(notebook.cell("player").locator("img")).to_be_visible()
        notebook.run("setup")
        notebook.wait_for_widgets()
        assert notebook.page.locator(".ds-saved").count() == 0
        assert notebook.page.evaluate("window.ran") is None
        notebook.leave()
    assert "window.ran" not in json.dumps(notebook.read().metadata)
    notebook.write(saved, trusted=True)
    notebook.open()
    notebook.cell("player").locator(".ds-player").wait_for()
    assert notebook.page.evaluate("window.ran")


@pytest.mark.parametrize("has_state", [True, False])
def test_a_notebook_saved_by_0_7_0_shows_pictures_and_no_stale_count(tab, has_state):
    saved = nbformat.reads(
        zipfile.Path(ROOT / "tests/released/saved-ab59f6c4.zip", "saved.ipynb").read_bytes(), 4
    )
    if not has_state:  # as after its second day
        saved.metadata.widgets[STATE].state = {}
    notebook = tab(saved)
    expect(notebook.cell("player").locator(".ds-player" if has_state else "img")).to_be_visible()
    notebook.wait_for_widgets()
    after_timers(notebook.page, 2000)  # ipywidgets gives up after two seconds
    expect(notebook.cell("quiz").locator(".ds-still details").first).to_be_visible()
    text = notebook.page.locator(".jp-Notebook").inner_text()
    assert "Error displaying" not in text
    assert "0 of" not in text
    crash(notebook.resume("player"), "leader")
    expect(notebook.cell("player")).to_contain_text("ends up down")


def test_a_restart_keeps_unsaved_pictures_and_the_incident(tab):
    notebook = tab(SMALL | {"pager": "on_call()"})
    notebook.run("setup", "pager")
    notebook.cell("pager").get_by_role("button", name="Page me").click()
    code = notebook.cell("pager").locator(".dc-share code").inner_text()
    notebook.wait_for_file(code)
    notebook.run("player")
    crash(notebook.cell("player"), "leader")
    expect(notebook.cell("player")).to_contain_text("ends up down")
    assert notebook.page.locator(".ds-saved").count() == 0
    restart_kernel(notebook.page)
    expect(notebook.cell("player")).to_contain_text("starts afresh")
    notebook.leave()
    notebook.open()
    expect(notebook.cell("player")).to_contain_text("ends up down")
    notebook.js("await sessionContext.shutdown()")  # Continue then has to start a kernel
    expect(notebook.resume("pager")).to_contain_text(code)
    notebook.cell("pager").get_by_role("button", name="All pages").click()
    expect(notebook.cell("pager")).to_contain_text("You have solved")
    assert notebook.js("return cell.model.getMetadata('dsviz_bookmark')", "pager") is None


def test_what_was_typed_into_a_saved_view_survives(tab):
    notebook = tab({"form": "from dsviz.lesson import run_book\nrun_book('A-message-log/G1')"})
    notebook.run("form")
    field = notebook.cell("form").locator(".ds-kit input").first
    field.wait_for()
    restart_kernel(notebook.page)
    expect(notebook.cell("form")).to_contain_text("Saved view")
    field.fill("a slow disk")
    notebook.resume("form")
    expect(field).to_have_value("a slow disk")
    field.press("Enter")
    notebook.wait_for_file("a slow disk")


def test_a_name_error_offers_the_button_and_a_failing_prerequisite_is_shown(tab):
    long = {f"filler{n}": "#\n" * 20 for n in range(4)}
    notebook = tab({"a": "import dsviz\nx = 1 / 0", **long, "b": "x + 1", "typo": "y"})
    notebook.run("typo", "b")
    notebook.cell("b").get_by_role("button", name="Continue").click()
    expect(notebook.page.get_by_text("division by zero")).to_be_in_viewport()
    notebook.edit("a", "import dsviz\nx = 41")
    expect(notebook.resume("b")).to_contain_text("42")
    assert notebook.page.locator(".ds-saved").count() == 0


def test_a_check_that_fails_now_keeps_its_record_and_a_grade_can_be_stopped(tab):
    lab = tab(nbformat.read(ROOT / "solutions" / LAB, 4))
    lab.run("set-up", "given", "reply", "check-reply", "submit")
    records = "return cell.model.outputs.toJSON().flatMap(one => one.metadata?.dsviz ?? [])"
    (record,) = lab.js(records, "check-reply")
    cell = lab.cell("submit")
    for stop in ("interrupt", "restart"):
        cell.get_by_role("button", name="Save and grade").click()
        expect(cell).to_contain_text("checks are done")
        lab.js(f"await sessionContext.session.kernel.{stop}()")
        expect(cell).to_contain_text("Grading was stopped", timeout=4000)
    expect(lab.resume("submit").get_by_role("button", name="Save and grade")).to_be_enabled()
    lab.edit("reply", "class BasicServer(ServerBase):\n    def on_add(self, msg): pass")
    expect(lab.resume("check-reply")).to_contain_text("✗")
    assert lab.js(records, "check-reply") == [record]


FREEZE = """
const create = URL.createObjectURL;
URL.createObjectURL = blob => {
  if (blob.type !== "text/javascript") return create(blob);
  for (const end = Date.now() + 2500; Date.now() < end; );
  // Without this, the module can still win the race against the overdue timer.
  const pause = "await new Promise(done => AbortSignal.timeout(500).onabort = done);";
  return create(new Blob([pause, blob], { type: blob.type }));
};"""
COUNT_REQUESTS = """
window.requests = 0;
sessionContext.session.kernel.anyMessage.connect((_, { msg }) => {
  window.requests += msg.content.data?.method === "request_state";
});"""


@pytest.mark.parametrize("is_frozen", [True, False])
def test_a_widget_that_loads_slowly_still_hears_python(tab, is_frozen):
    early = "q = quiz('03-failover')\nq.choose(0, q.items[0].right)\nq"
    notebook = tab(SMALL | {"quiz": early})
    notebook.js(FREEZE * is_frozen + COUNT_REQUESTS)
    notebook.run(*SMALL)
    expect(notebook.cell("quiz")).to_contain_text("1 of")
    crash(notebook.cell("player"), "leader")
    expect(notebook.cell("player")).to_contain_text("ends up down")
    assert bool(notebook.page.evaluate("window.requests")) == is_frozen


def test_without_the_extension_the_advice_works_literally(tab):
    notebook = tab(SMALL, lambda page: page.route("**/extensions/dsviz/**", lambda to: to.abort()))
    notebook.run(*SMALL)
    cell = notebook.cell("quiz")
    expect(cell.locator(".dk-tally")).to_be_visible()
    restart_kernel(notebook.page)
    cell.get_by_text("Run › Run All Above Selected Cell, and then press Shift+Enter").click()
    expect(cell.locator(".dk-tally")).to_be_hidden()
    notebook.page.get_by_role("menuitem", name="Run", exact=True).click()
    notebook.page.locator(".lm-Menu").get_by_text("Run All Above Selected Cell").click()
    notebook.page.keyboard.press("Shift+Enter")
    expect(cell.locator(".dk-tally")).to_be_visible()


def test_links_in_notebook_7(chromium, lab):
    for path in ("course/00-start-here.ipynb", "course/03-failover.ipynb", f"labs/{LAB}"):
        Tab(None, lab, f"seven/{path}").write(nbformat.read(ROOT / path, 4))
    with chromium.new_context() as context:
        page = context.new_page()
        page.goto(f"{lab.url}/notebooks/seven/course/00-start-here.ipynb?token=tests")
        cell = page.locator(".jp-CodeCell", has_text="see the next step").last
        cell.get_by_role("button", name="Continue").click()
        for part in (".ds-kit", ".jp-RenderedMarkdown"):
            with context.expect_page() as opened:
                page.locator(f"{part} a[href*='00-your-first-node.ipynb']").first.click()
            opened.value.wait_for_url(f"**/notebooks/seven/labs/{LAB}*")
            opened.value.close()


def test_an_untrusted_notebook_without_cells_runs_no_script(tab):
    notebook, saved = saved_by_day_one(tab)
    for widget in saved.metadata.widgets[STATE].state.values():
        if "_esm" in widget.state:
            widget.state["_esm"] += "\nwindow.ran = true;"
    saved.cells = []
    notebook.write(saved, trusted=False)
    notebook.open()
    notebook.wait_for_widgets()
    assert notebook.page.evaluate("window.ran") is None
    notebook.leave()
    assert "window.ran" not in json.dumps(notebook.read().metadata)


def test_a_stored_grade_is_shown_only_once_the_notebook_is_trusted(tab):
    notebook = nbformat.read(ROOT / "labs" / LAB, 4)
    forged = {"status": "passed", "title": "10 of 10 points", "report": "", "time": 1}
    next(one for one in notebook.cells if one.id == "submit").metadata["dsviz_bookmark"] = forged
    lab = tab(notebook, trusted=False)
    lab.run("submit")
    expect(lab.cell("submit")).to_contain_text("Save and grade")
    lab.wait_for_kernel()
    expect(lab.cell("submit")).not_to_contain_text("10 of 10")
    assert lab.js("return cell.model.getMetadata('dsviz_bookmark')", "submit") == forged
    lab.js("jupyterapp.commands.execute('notebook:trust')")
    lab.page.locator(".jp-Dialog .jp-mod-accept").click()
    expect(lab.cell("submit")).to_contain_text("10 of 10")


def test_a_saved_view_shows_no_progress_that_other_notebooks_change(tab):
    notebook = tab(SMALL | {"map": "from dsviz.lesson import concept_map\nconcept_map()"})
    notebook.run("setup", "quiz", "map")
    expect(notebook.cell("map")).to_contain_text("0 of 24")
    restart_kernel(notebook.page)
    for _ in range(2):
        expect(notebook.cell("map").locator(".ds-still table").first).to_be_visible()
        expect(notebook.cell("map").get_by_text("0 of 24")).to_be_hidden()
        expect(notebook.cell("quiz").locator(".dk-tally")).to_be_visible()
        notebook.leave()
        notebook.open()
    expect(notebook.resume("map").get_by_text("0 of 24")).to_be_visible()


def test_a_read_only_lab_is_graded_unless_its_code_was_edited(tab):
    def read_only(route):  # the tests may run as root, who can write any file
        reply = route.fetch()
        route.fulfill(response=reply, json=reply.json() | {"writable": False})

    notebook = nbformat.read(ROOT / "labs" / LAB, 4)
    lab = tab(notebook, lambda page: page.route("**/api/contents/days/*.ipynb?*", read_only))
    lab.run("submit")
    grade(lab, 0)
    lab.edit("reply", "# not in the file")
    lab.cell("submit").get_by_role("button", name="Save and grade").click()
    expect(lab.cell("submit")).to_contain_text("unsaved changes")


LINKED = """import ipywidgets as w
a, b, unused = w.IntSlider(), w.IntText(), w.Button()
w.jslink((a, "value"), (b, "value"))
w.VBox([a, b])"""


def test_a_notebook_that_is_not_ours_keeps_its_widget_state_only_if_it_is_trusted(tab):
    def models():
        return {
            id: one.model_name for id, one in notebook.read().metadata.widgets[STATE].state.items()
        }

    notebook = tab({"linked": LINKED})
    notebook.run("linked")
    notebook.cell("linked").locator("input").wait_for()
    notebook.leave()
    saved, first_day = notebook.read(), models()
    assert {"LinkModel", "ButtonModel"} <= set(first_day.values())
    notebook.open()
    field = notebook.cell("linked").locator("input")
    field.fill("7")
    field.press("Enter")
    expect(notebook.cell("linked").locator(".widget-readout")).to_have_text("7")
    notebook.leave()
    assert models() == first_day
    saved.cells[0].source += "  # from a classmate"
    notebook.write(saved, trusted=False)
    notebook.open()
    notebook.leave()
    assert models() == {}
