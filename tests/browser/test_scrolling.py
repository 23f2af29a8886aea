"""The page goes where the learner expects, however JupyterLab renders its cells."""

import io
import json

import nbformat
import pytest
from notebook_tab import expect
from PIL import Image
from screen_support import Learner, shipped
from waiting import after_timers

LESSON = "course/04-quorum.ipynb"
PLAYER = "e1-watch"
LAST = "e2-fix"
PLACE = "Go to where you stopped"
MODES = [None, "contentVisibility", "full"]  # the course's, and JupyterLab's defaults

# Jupyter renders distant cells when the browser is idle, which it now is only after `rest()`.
BUSY_MACHINE = """
const whenIdle = requestIdleCallback;
const resting = new Promise((resolve) => (window.rest = resolve));
window.requestIdleCallback = (...options) => void resting.then(() => whenIdle(...options));
"""


@pytest.fixture
def mode(request, lab):
    """Choose a windowing mode in the user's settings, which override the course's."""
    file = lab.folder.parent / "settings/@jupyterlab/notebook-extension/tracker.jupyterlab-settings"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps({"windowingMode": request.param} if request.param else {}))
    yield request.param
    file.unlink()


def learner_at_player(tab):
    learner = Learner(tab(shipped(LESSON)))
    while not learner.cell(PLAYER).is_visible():  # mode "full" leaves it out at first
        learner.wheel(500)
    learner.use(PLAYER, "Continue")
    return learner


def next_day(tab, prepare=lambda page: None):
    """Open the lesson as if the learner had stopped at a player far down."""
    notebook = shipped(LESSON)
    last = next(cell for cell in notebook.cells if cell.id == LAST)
    last.metadata = {}  # unfolded
    view = {"model_id": "gone", "version_major": 2, "version_minor": 0}
    last.outputs[-1].data["application/vnd.jupyter.widget-view+json"] = view
    learner = Learner(tab(notebook, prepare))
    learner.click(learner.page.get_by_role("button", name=PLACE))
    return learner


def has_arrived(learner):
    is_focused = learner.tab.js("return cell.node === document.activeElement", LAST)
    return learner.selected == LAST and is_focused and learner.sees(LAST)


def grow_cell_above(learner):
    """Do what a saved widget does when it finally loads."""
    learner.tab.js("content.widgets[index - 1].node.style.minHeight = '1500px'", LAST)
    learner.look()


# Windowing ----------------------------------------------------------------------------------------


def test_every_cell_has_its_real_height_and_is_painted(tab):
    """WebKit needs this for full screen, and to scroll evenly."""
    opened = tab(shipped(LESSON))
    skipped = """return content.widgets.filter(({ node, placeholder }) =>
      placeholder || !node.offsetHeight || getComputedStyle(node).contentVisibility !== "visible"
    ).length"""
    Learner(opened)
    assert opened.js(skipped) == 0


@pytest.mark.parametrize("mode", MODES, indirect=True)
def test_a_distant_selected_cell_comes_into_view_when_it_runs(mode, tab):
    learner = learner_at_player(tab)
    learner.select(PLAYER)
    learner.wheel(6000)
    assert not learner.sees(PLAYER)
    learner.press("Shift+Enter")
    assert learner.sees(PLAYER)


def test_the_cell_toolbar_is_never_over_rendered_text(tab):
    cells = [nbformat.v4.new_markdown_cell("dsviz", id="text")]
    notebook = nbformat.v4.new_notebook(cells=cells, metadata=shipped(LESSON).metadata)
    learner = Learner(tab(notebook))
    toolbar = learner.cell("text").locator(".jp-cell-toolbar")
    learner.select("text")
    learner.press("Enter")
    expect(toolbar).to_be_visible()
    learner.press("Control+Enter")
    assert toolbar.is_hidden()


# Go to where you stopped --------------------------------------------------------------------------


@pytest.mark.parametrize("mode", MODES, indirect=True)
def test_the_last_place_stays_in_view_until_the_learner_scrolls(mode, tab):
    learner = next_day(tab)
    assert has_arrived(learner)
    after_timers(learner.page, 3000)
    grow_cell_above(learner)
    assert has_arrived(learner)
    learner.wheel(2000)
    learner.tab.js("content.widgets[index + 1].node.style.minHeight = '1500px'", LAST)
    assert not learner.sees(LAST)


def test_a_scroll_without_a_key_or_a_pointer_also_leaves_the_last_place(tab):
    learner = next_day(tab)
    learner.tab.js("content.outerNode.scrollTop = 0")
    learner.look()
    grow_cell_above(learner)
    assert learner.offset == 0


@pytest.mark.parametrize("waits", [True, False])
@pytest.mark.parametrize("mode", ["contentVisibility"], indirect=True)
def test_a_busy_machine_gets_to_the_last_place_if_the_learner_waits(mode, tab, waits):
    learner = next_day(tab, lambda page: page.add_init_script(BUSY_MACHINE))
    if not waits:
        learner.wheel(100)
    after_timers(learner.page, 3000)
    assert learner.tab.js("return cell.placeholder", LAST)
    learner.tab.js("rest(); await Promise.all(content.widgets.map(one => one.ready))")
    assert learner.sees(LAST) == waits
    assert has_arrived(learner) == waits
    assert learner.page.get_by_role("button", name=PLACE).count() == (0 if waits else 1)


# Tab in a player ----------------------------------------------------------------------------------


def test_tab_shows_all_of_a_player_that_fits_and_otherwise_the_control(tab):
    learner = learner_at_player(tab)
    focused = learner.cell(PLAYER).locator(".ds-player :focus")
    for pixels, key in [(300, "Tab"), (-300, "Tab"), (900, "Shift+Tab")]:  # from Next
        learner.wheel(pixels)
        assert not learner.sees(PLAYER)
        learner.press(key)
        assert learner.sees(PLAYER)
    learner.wheel(200)
    offset = learner.offset
    learner.click(learner.cell(PLAYER).get_by_role("button", name="Inspect"))
    assert learner.offset == offset
    assert not learner.look()[PLAYER]["fits"]
    for _ in range(12):
        learner.press("Tab")
        expect(focused).to_be_in_viewport()


@pytest.mark.parametrize("theme", ["Light", "Dark"])
def test_a_gap_separates_the_focus_ring_from_a_blue_button(open_notebook, theme):
    source = "from dsviz import Player, tour\nPlayer(tour.cluster(), seed=1, stops=tour.STOPS)"
    page = open_notebook([source], dark=theme == "Dark")
    button = page.get_by_role("button", name="Next stop")
    button.focus()
    page.keyboard.press("Shift+Tab")
    page.keyboard.press("Tab")
    box = button.bounding_box()
    strip = {"x": box["x"] + box["width"] / 2, "y": box["y"] - 6, "width": 1, "height": 10}
    picture = Image.open(io.BytesIO(page.screenshot(clip=strip)))
    outside, ring, gap, face = (picture.getpixel((0, y)) for y in (0, 3, 5, 9))
    assert outside == gap != ring == face
