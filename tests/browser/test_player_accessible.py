"""The player without a mouse, without motion, and under an accessibility audit."""

from __future__ import annotations

from typing import Any

import pytest
from browser_support import SETUP, audit


def test_everything_by_keyboard(watch: Any) -> None:
    player = watch()
    player.scrub(25)
    player.node("r1").focus()
    player.page.keyboard.press("Enter")
    assert player.menu_item("Crash").evaluate("e => e === document.activeElement")
    player.page.keyboard.press("ArrowDown")
    player.page.keyboard.press("ArrowUp")
    player.page.keyboard.press("Enter")
    player.wait_for_run()
    assert player.chips() == ["crash r1"]
    assert player.node("r1").evaluate("e => e === document.activeElement"), "focus is kept"
    chip = player.root.locator(".ds-chip .ds-grip")
    chip.focus()
    player.page.keyboard.press("Shift+ArrowRight")
    player.wait_for_text("player.move(0, at=35)")
    player.page.keyboard.press("Delete")
    player.wait_for_text("The runs diverge", gone=True)
    assert player.chips() == []
    assert player.page.locator(".jp-Notebook .jp-Cell").count() == 1, "no key reached the notebook"


def test_keys_of_the_notebook_are_left_alone(watch: Any) -> None:
    player = watch()
    player.node("r1").focus()
    for key in ("b", "a", "x"):
        player.page.keyboard.press(key)
    assert player.page.locator(".jp-Notebook .jp-Cell").count() == 1


def test_reduced_motion_plays_in_steps(watch: Any) -> None:
    player = watch(reduced_motion=True)
    player.button("play").click()
    player.wait_until_playing()
    player.button("pause").click()
    assert player.time in player.step_times()


@pytest.mark.parametrize("dark", [False, True])
def test_an_accessibility_audit_finds_nothing_serious(watch: Any, dark: bool) -> None:
    """axe-core looks at the player in several states; anything serious or critical fails."""
    player = watch(
        SETUP + "player = Player(scenario, faults=Crash('r1', at=25))\nplayer", dark=dark
    )
    player.run("player.inject(Crash('r2', at=120))")
    player.wait_for_text("The runs diverge at 120 ms")
    player.scrub(130)
    audit(player.page, ".ds-player", "two futures")
    player.node("k").click()
    audit(player.page, ".ds-player", "the menu of a node")
    player.page.keyboard.press("Escape")
    player.root.get_by_role("button", name="why …").click()
    player.page.keyboard.press("Enter")
    player.wait_for_text("if one of these had arrived")
    audit(player.page, ".ds-player", "an explanation")


def test_the_audit_can_fail(watch: Any) -> None:
    player = watch()
    player.root.evaluate("root => root.querySelector('.ds-scrub').removeAttribute('aria-label')")
    with pytest.raises(AssertionError, match="label"):
        audit(player.page, ".ds-player", "a slider without a name")
