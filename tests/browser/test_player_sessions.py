"""What learners do in a long session: from future to future, in haste, on a small screen."""

from __future__ import annotations

from typing import Any

import pytest
import quorum_runs
from browser_support import SETUP, Watched

from dsviz import Player
from dsviz.sim.faults import Crash


def test_what_is_done_while_looking_at_the_run_as_scripted_is_done_to_that(watch: Any) -> None:
    player = watch()
    player.open_future()
    player.root.get_by_role("tab", name="original").click()
    player.scrub(62)
    player.node("r2").click()
    player.menu_item("Crash").click()
    player.root.get_by_role("tab", name="what-if 2 · crash r2 at 62").wait_for()
    assert player.chips() == ["crash r2"]
    assert player.root.get_by_role("tab", name="what-if 1 · crash r1 at 25").count() == 1
    player.root.get_by_role("tab", name="original").click()
    assert player.root.get_by_role("button", name="Close this what-if run").is_disabled()


def test_a_link_copied_from_either_tab_opens_that_one(
    watch: Any, chromium: Any, tmp_path: Any
) -> None:
    player = watch()
    player.open_future()
    player.root.get_by_role("tab", name="original").click()
    player.scrub(62)
    link = player.copied_link()
    other = watch(SETUP + f"player = Player(scenario, link={link!r})\nplayer")
    saved = tmp_path / "futures.html"
    player.run(f"player.to_html({str(saved)!r})")
    page = chromium.new_page()
    page.goto(f"file://{saved}#{link}")
    for opened in (other, Watched(page).inspect()):
        assert opened.time == 62
        assert opened.chips() == []
        assert opened.root.locator("[role=tab][aria-selected=true]").inner_text() == "original"
    page.close()


def test_a_menu_is_about_the_moment_at_which_it_was_opened(watch: Any) -> None:
    player = watch()
    player.scrub(25)
    player.node("r1").click()
    for key in ("ArrowRight", "k", "End"):
        player.page.keyboard.press(key)
    player.menu_item("Crash").click()
    player.wait_for_text("player.inject(Crash('r1', at=25))")


def test_a_fault_leaves_what_was_seen_until_then(watch: Any) -> None:
    player = watch()
    player.button("Next event").click()
    player.button("Next event").click()
    player.wait_for_text("r1 and r2 each receive a “store” message")
    player.node("r1").click()
    player.menu_item("Crash").click()
    player.wait_for_text("player.inject(Crash('r1', at=20.1))")
    player.root.locator(".ds-words", has_text="r1 crashes at 20.1 ms").wait_for()
    player.button("Previous event").click()
    player.wait_for_text("r1 and r2 each receive a “store” message")


def test_keys_and_clicks_in_haste_mean_the_faults_that_are_seen(watch: Any) -> None:
    faults = "[Crash('r1', at=25), Crash('r2', at=80), Crash('k', at=140)]"
    player = watch(SETUP + f"player = Player(scenario, faults={faults})\nplayer")
    player.root.locator(".ds-chip .ds-grip").first.focus()
    for _ in range(7):
        player.page.keyboard.press("ArrowRight")
    player.wait_for_text("player.move(0, at=32)")
    assert player.root.evaluate("({ player }) => player.view.revision") == 1, "one run, not seven"
    player.root.evaluate(
        "root => [...root.querySelectorAll('.ds-off')].slice(0, 2).forEach((off) => off.click())"
    )
    player.page.wait_for_function("() => document.querySelectorAll('.ds-chip').length === 1")
    assert player.chips() == ["crash k"]


def test_menus_fit_into_a_narrow_player(watch: Any) -> None:
    player = watch(width=390)
    player.node("r2").click()
    menu, whole = (player.root.locator(".ds-menu").bounding_box(), player.root.bounding_box())
    assert whole["x"] <= menu["x"]
    assert menu["x"] + menu["width"] <= whole["x"] + whole["width"]


@pytest.fixture
def phone(chromium: Any, tmp_path: Any) -> Any:
    """A saved page with two futures on a small touch screen, without a network."""
    player = Player(quorum_runs.inversion())
    player.inject(Crash("k1", at=21))
    player.save(tmp_path / "run.html")
    size = {"width": 360, "height": 740}
    context = chromium.new_context(viewport=size, has_touch=True, is_mobile=True, offline=True)
    page = context.new_page()
    page.goto(f"file://{tmp_path}/run.html")
    yield page
    context.close()


@pytest.mark.parametrize("part", [".ds-stage", ".ds-time"])
def test_a_finger_scrolls_a_saved_page_and_changes_nothing(phone: Any, part: str) -> None:
    player = Watched(phone).inspect()
    phone.locator(part).evaluate("it => it.scrollIntoView({block: 'end'})")
    box = phone.locator(part).bounding_box()
    x, y = box["x"] + box["width"] / 2, box["y"] + box["height"] * 0.8
    finger = phone.context.new_cdp_session(phone)

    def touch(kind: str, *points: dict[str, float]) -> None:
        finger.send("Input.dispatchTouchEvent", {"type": kind, "touchPoints": list(points)})
        phone.wait_for_timeout(16)

    before, opened_at = phone.evaluate("scrollY"), player.time
    touch("touchStart", {"x": x, "y": y})
    for step in range(1, 12):
        touch("touchMove", {"x": x, "y": y - 15 * step})
    touch("touchEnd")
    phone.wait_for_function("before => scrollY > before + 50", arg=before)
    assert player.time == opened_at
    assert phone.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_a_notebook_that_is_opened_another_day_shows_its_players(watch: Any) -> None:
    player = watch()
    player.open_future()
    player.page.evaluate("""async () => {
        await window.jupyterapp.commands.execute("docmanager:save");
        await window.jupyterapp.shell.currentWidget.context.sessionContext.shutdown();
    }""")
    player.page.reload()
    again = Watched(player.page)
    assert again.chips() == ["crash r1"]
    again.scrub(62)
    assert again.time == 62
    again.node("r2").click()
    again.menu_item("Crash").click()
    again.page.get_by_text("Click Continue first").wait_for()
