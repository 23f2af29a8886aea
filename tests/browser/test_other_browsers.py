"""One short path through JupyterLab and one through the web edition, in Firefox and in WebKit."""

import re
import shutil

import nbformat
import pytest
from nbformat.sign import NotebookNotary
from other_browsers import BROWSERS, HEIGHT, WIDTH, opened
from selenium.webdriver import Keys
from web_support import ROOT, build_site, served

LESSON = "03-failover"
PANEL = "window.jupyterapp?.shell.currentWidget"
PLAYER = "#cell-idea-watch .ds-player"
PYTHON_SECONDS = 180  # WebKit can take a minute to start it on a busy machine


@pytest.fixture(params=BROWSERS)
def browser(request, tmp_path):
    with opened(request.param, tmp_path) as started:
        yield started


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("site")
    build_site(folder, f"course/{LESSON}")
    with served(folder) as address:
        yield address


def open_lesson(browser, lab):
    """Open the lesson as it is shipped, and give its cells the ids of the web edition."""
    path = shutil.copy(ROOT / "course" / f"{LESSON}.ipynb", lab.folder)
    NotebookNotary().sign(nbformat.read(path, 4))
    browser.driver.get(lab.address(f"{LESSON}.ipynb"))
    is_idle = f"return {PANEL}?.sessionContext?.session?.kernel?.status === 'idle'"
    browser.wait(lambda: browser.js(is_idle), "the kernel")
    browser.js(f"{PANEL}.content.widgets.forEach(one => one.node.id = 'cell-' + one.model.id)")


def resume(browser, id, label="Continue"):
    browser.js(
        f"""const {{ content }} = {PANEL};
        content.scrollToItem(content.widgets.findIndex(one => one.model.id === arguments[0]))""",
        id,
    )
    browser.click(f"#cell-{id} .ds-saved button", label)


def time_of(browser):
    return float(browser.find(f"{PLAYER} .ds-scrub").get_property("value"))


def crash_the_standby(browser):
    browser.click(f"{PLAYER} .ds-node[data-node='b']")
    browser.click(f"{PLAYER} .ds-menu button", "Crash")
    browser.find(f"{PLAYER} .ds-chip", "crash West")
    browser.find(f"{PLAYER} .ds-result", "East and West end up down")
    browser.find(f"{PLAYER} .ds-result", "Restart West")  # it comes last, and moves the buttons


def is_painted(browser):
    """Whether the full screen has the blue of the play button, and a node, in their places."""
    screen = browser.screenshot()

    def colors_at(element):
        box = browser.js("return arguments[0].getBoundingClientRect().toJSON()", element)
        part = screen.crop([round(box[side]) for side in ("left", "top", "right", "bottom")])
        return {color for _, color in part.getcolors(WIDTH * HEIGHT)}

    play, node = (browser.element(f"{PLAYER} {part}") for part in (".ds-primary", ".ds-node"))
    if not (play and node):
        return False
    blue = tuple(map(int, re.findall(r"\d+", play.value_of_css_property("color"))[:3]))
    return blue in colors_at(play) and len(colors_at(node)) > 1


def test_a_prediction_a_player_a_fault_and_full_screen_in_jupyterlab(browser, own_lab):
    open_lesson(browser, own_lab)
    resume(browser, "e1-predict")
    browser.click("#cell-e1-predict .dk-prediction input")
    browser.press("5" + Keys.ENTER)
    browser.find("#cell-e1-predict .dk-said", "Saved: 5 orders")
    resume(browser, "e1-reveal", "Show the result")
    browser.find("#cell-e1-reveal .dk-verdict", "Correct")

    resume(browser, "idea-watch")
    browser.find(PLAYER)
    start = time_of(browser)
    browser.click(f"{PLAYER} .ds-next")
    browser.wait(lambda: time_of(browser) > start, "the next stop")
    crash_the_standby(browser)

    browser.click(f"{PLAYER} button", "Inspect")
    browser.find(f"{PLAYER}.ds-inspecting")
    offset = f"return {PANEL}.content.outerNode.scrollTop"
    before = browser.js(offset)
    browser.wheel(300)
    browser.wait(lambda: browser.js(offset) > before, "the notebook to scroll")
    browser.click(f"{PLAYER} [aria-label^='Full screen']")
    fills = f"return document.fullscreenElement && innerHeight === {HEIGHT}"
    browser.wait(lambda: browser.js(fills), "full screen")
    browser.wait(lambda: is_painted(browser), "the player to be painted in full screen", 15)
    browser.js("document.fullscreenElement.style.opacity = 0")
    browser.wait(lambda: not is_painted(browser), "the check to miss an invisible player", 15)
    browser.js("document.fullscreenElement.style.opacity = ''")
    browser.click(f"{PLAYER} [aria-label^='Exit full screen']")
    browser.wait(lambda: browser.js("return !document.fullscreenElement"), "the notebook")


def test_a_what_if_in_the_web_edition(browser, site):
    browser.driver.get(f"{site}/course/{LESSON}.html")
    browser.js("arguments[0].scrollIntoView()", browser.find("#cell-idea-watch"))
    browser.find("#cell-idea-watch [data-prepared='yes']", seconds=PYTHON_SECONDS)
    crash_the_standby(browser)
    browser.click(f"{PLAYER} button", "Explain")
    browser.find(f"{PLAYER} .ds-said", "West crashes")
