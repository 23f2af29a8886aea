"""The console and an incident, played in JupyterLab and in the web edition."""

from pathlib import Path

import pytest
from browser_support import audit
from web_support import build_site, served

from dsviz.oncall._incident import from_code

CODE = "checkouts.3"
HOSTILE = "<img src=x onerror=alert(1)>"


def play(desk, code, action=None):
    """Answer an incident correctly, apart from the `action` if one is given."""
    found = from_code(code)
    desk.get_by_role("combobox", name="1. Where").select_option(found.where)
    desk.get_by_role("radio", name=found.cause.what).check()
    desk.get_by_role("combobox", name="4. What").select_option(
        action or found.action_for(found.cause.fix)
    )
    desk.get_by_role("button", name="Do it").click()
    return desk.locator(".dc-headline").inner_text()


def test_an_incident_in_jupyterlab(open_notebook):
    page = open_notebook([f"from dsviz.lesson import on_call\non_call({CODE!r})"])
    desk = page.locator(".dc-on-call")
    rows = desk.locator(".dc-row")
    assert "process started" in rows.first.inner_text(timeout=60_000)

    chart = desk.locator(".dc-chart > svg").first
    chart.scroll_into_view_if_needed()
    box = chart.bounding_box()
    page.mouse.move(box["x"] + box["width"] * 0.7, box["y"] + 20)
    page.mouse.down()
    page.mouse.move(box["x"] + box["width"] * 0.9, box["y"] + 20)
    page.mouse.up()
    assert "03:00:04" <= rows.first.inner_text() < "03:00:05"

    desk.get_by_role("button", name="db-1", exact=True).click()
    desk.get_by_role("searchbox").fill("warn -heartbeat")
    assert all("db-1" in text and "timed out" in text for text in rows.all_inner_texts())
    for key in ("Tab", "ArrowDown", "Enter"):
        page.keyboard.press(key)
    assert "timed out" in desk.locator(".dc-pins").inner_text()
    audit(page, ".dc-on-call", "logs")

    desk.get_by_role("tab", name="Logs").focus()
    for key in ("ArrowLeft", "ArrowLeft"):
        page.keyboard.press(key)
    assert "received 0" in rows.filter(has_text="db-2 → db-1").inner_text()
    audit(page, ".dc-on-call", "diagram")

    assert play(desk, CODE) == "Solved."
    page.locator(".ds-player", has_text="What really happened").wait_for()
    assert 60 < desk.locator(".dc-headline").bounding_box()["y"] < 500
    audit(page, ".dc-on-call", "debrief")


def test_a_console_of_a_learners_own_node_shows_its_text_as_text(open_notebook):
    cell = f"""
from dsviz import Node, Scenario
from dsviz.lesson import console
class Mine(Node):
    def on_start(self):
        self.log({HOSTILE!r})
console(Scenario("mine", {{"n": Mine()}}, 100))
"""
    desk = open_notebook([cell]).locator(".dc-root")
    assert HOSTILE in desk.locator(".dc-row").last.inner_text(timeout=60_000)
    for tab in desk.get_by_role("tab").all_inner_texts():
        desk.get_by_role("tab", name=tab).click()
        assert desk.get_by_role("tabpanel", name=tab).inner_text()
    assert desk.locator("img").count() == 0


@pytest.fixture(scope="module")
def address(tmp_path_factory):
    folder = tmp_path_factory.mktemp("on-call")
    build_site(folder, "course/on-your-own/on-call")
    with served(folder) as site:
        yield f"{site}/course/on-your-own/on-call.html"


def test_a_shared_incident_on_a_phone_counts_toward_progress(chromium, address):
    with chromium.new_context(viewport={"width": 390, "height": 800}) as context:
        context.set_default_timeout(120_000)
        page, errors = context.new_page(), []
        page.on("pageerror", errors.append)
        page.goto(f"{address}#incident={CODE}")
        desk = page.locator("#cell-pager .dc-on-call")
        assert desk.locator(".dc-share code").inner_text() == f"{address}#incident={CODE}"
        assert desk.evaluate("desk => desk.scrollWidth <= desk.clientWidth")
        desk.locator(".dc-row").first.click()
        assert play(desk, CODE) == "Solved."
        page.locator("#cell-pager .ds-player").wait_for()
        assert page.locator(".bd-docs-nav a .done").first.text_content().startswith("1/")
        desk.get_by_role("button", name="All pages").click()
        desk.get_by_text("You have solved 1 of").wait_for()
        assert page.locator("#cell-pager .ds-player").count() == 0
    assert not errors


def test_the_button_opens_an_incident_in_a_terminal(open_notebook):
    page = open_notebook(Path(__file__).parents[2] / "course/on-your-own/real-servers.ipynb")
    page.get_by_text("The product page is timing out").click()
    page.get_by_text("GoCardless's API was down").wait_for()

    page.get_by_role("button", name="Go on call").click()
    page.locator(".jp-Terminal").wait_for()
    page.evaluate(
        """() => {
          window.terminal = [...jupyterapp.shell.widgets("main")].at(-1).content.session;
          window.printed = "";
          terminal.messageReceived.connect((_, { content }) => (printed += content.join("")));
        }"""
    )
    try:
        page.wait_for_function(r"/Starting the servers|dsviz oncall: /.test(printed)")
    finally:
        page.evaluate("terminal.shutdown()")
