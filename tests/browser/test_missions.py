"""A stuck learner gets a hint, then a solution, and then wins by hand and is told why."""

import pytest
from browser_support import Watched, audit
from lesson_code_support import code_cells
from playwright.sync_api import expect
from web_support import build_site, served

from dsviz._cells.needs import needs
from dsviz.concepts.failover.playground import MISSIONS

LESSON = "03-failover"


def cells_for(lesson):
    cells = code_cells(lesson)
    sources, place = list(cells.values()), list(cells).index("missions-explore")
    above = "\n".join(sources[n] for n in needs(sources)[place])
    return [f"{above}\nfrom dsviz.lesson import forget\nforget({lesson!r});", sources[place]]


@pytest.fixture(params=["jupyterlab", "web"])
def playground(request, chromium, tmp_path):
    if request.param == "jupyterlab":
        yield request.getfixturevalue("open_notebook")(cells_for(LESSON), width=1366, height=768)
        return
    build_site(tmp_path, f"course/{LESSON}")
    with (
        served(tmp_path) as site,
        chromium.new_context(viewport={"width": 1366, "height": 768}) as context,
    ):
        context.set_default_timeout(90_000)
        page = context.new_page()
        page.goto(f"{site}/course/{LESSON}.html#cell-missions-explore")
        page.locator("#cell-missions-explore").scroll_into_view_if_needed()
        yield page.locator("#cell-missions-explore")


def test_a_hint_a_solution_and_a_win(playground):
    player, explanation = Watched(playground), MISSIONS[3].explanation
    page = player.page = player.root.page
    player.inspect(False)
    tasks, timeout = player.root.locator(".ds-tasks"), playground.get_by_label("timeout, ms, typed")
    assert "asks East to write “x1”" in player.caption
    tasks.get_by_role("button", name="Task 4").click()
    assert player.button("Show a solution").count() == 0
    player.button("hint").click()
    player.button("Show a solution").click()
    tasks.get_by_text("Nothing is ticked").wait_for()
    assert explanation in tasks.inner_text()
    assert timeout.input_value() == "600"
    player.root.locator(".ds-chip").wait_for()
    audit(page, ".ds-tasks", "a solution")

    player.button("Back to my run").click()
    player.root.locator(".ds-chip").wait_for(state="detached")
    assert timeout.input_value() == "200"
    assert playground.get_by_text("0 of 5 done").is_visible()
    timeout.fill("600")
    timeout.press("Enter")
    playground.get_by_text("was 221 ms").wait_for()
    player.node("a").click()
    player.menu_item("Pause").click()
    tasks.get_by_text("✓ Mission 4 done.").wait_for()
    assert explanation in tasks.inner_text()
    assert MISSIONS[3].text not in tasks.inner_text()
    box, picture = tasks.bounding_box(), player.root.locator(".ds-body").bounding_box()
    assert 0 <= box["y"] < box["y"] + box["height"] <= min(768, picture["y"] + 0.5)

    player.button("Next mission").click()
    assert MISSIONS[4].text in tasks.inner_text()
    playground.get_by_role("button", name="Why it works for mission 4").click()
    assert explanation in playground.locator(".dk-missions").inner_text()

    # East's id is "a", which is also how this sentence begins.
    player.scrub(1000)
    player.node("a").click()
    player.menu_item("Partition").click()
    player.root.locator(".ds-caption", has_text="partition separates").wait_for()
    assert player.root.locator(".ds-caption").inner_text().startswith("A network partition")


def expect_on_screen(player):
    for part in (".ds-story", ".ds-tasks", ".ds-axis"):
        expect(player.root.locator(part)).to_be_in_viewport(ratio=0.99)


def test_a_solution_and_a_win_fit_a_laptop_and_grow_in_a_tall_window(open_notebook):
    page = open_notebook(cells_for("16-consumer-groups"), width=1366, height=768)
    player = Watched(page).inspect(False)
    player.root.get_by_role("button", name="Task 2").click()
    player.button("hint").click()
    player.button("Show a solution").click()
    player.wait_for_text("Nothing is ticked")
    expect_on_screen(player)
    player.button("Back to my run").click()
    player.root.locator(".ds-chip").wait_for(state="detached")

    page.locator(".dk-missions").scroll_into_view_if_needed()
    player.run("from dsviz import Pause; play.player.inject(Pause('c2', at=5000, duration=15000))")
    player.wait_for_text("Mission 1 done")
    expect_on_screen(player)
    assert player.root.bounding_box()["height"] <= 648
    page.set_viewport_size({"width": 1366, "height": 1080})
    assert player.root.locator(".ds-body").bounding_box()["height"] == 440


def test_one_button_restores_the_default_settings_and_seed(playground):
    player, settings = Watched(playground), playground.locator(".dk-settings")
    page = player.page = player.root.page
    restore = settings.get_by_role("button", name="Restore defaults")
    timeout, seed = settings.get_by_label("timeout, ms, typed"), player.root.get_by_label("Seed")
    expect(restore).to_be_disabled()
    height = settings.bounding_box()["height"]
    player.inspect()
    seed.fill("7")
    seed.press("Enter")
    expect(restore).to_be_enabled(timeout=90_000)
    timeout.fill("600")
    timeout.press("Enter")
    settings.get_by_text("was 221 ms").wait_for()
    assert settings.bounding_box()["height"] == height

    restore.focus()
    page.keyboard.press("Enter")
    expect(timeout).to_have_value("200")
    expect(seed).to_have_value("0")
    expect(restore).to_be_disabled()
    expect(restore).to_be_focused()
    assert settings.bounding_box()["height"] == height
    player.inspect(False)


def test_only_controls_get_a_focus_outline(open_notebook):
    page = open_notebook(cells_for(LESSON))
    player = Watched(page).inspect(False)
    player.root.evaluate("it => { it.tabIndex = -1; }")  # as the extension does
    for root in (page.locator(".dk-settings"), player.root):
        root.click(position={"x": 8, "y": 8})
        page.keyboard.press("x")  # after a key, the browser shows where the focus is
        expect(root).to_be_focused()
        expect(root).to_have_css("outline-style", "none")
        page.keyboard.press("Tab")
        expect(root.locator(":focus")).to_have_css("outline-style", "solid")
