"""A challenge of the adversary, won with the keyboard."""

from __future__ import annotations

from typing import Any

from stored_samples import EARLIER_CHALLENGE, LINKS

CELL = """\
from dsviz import adversary
from dsviz.lesson import forget

forget("02-checkpointing")  # the score of another test
adversary("02-checkpointing")
"""


def hit(player: Any, at: float, fault: str) -> None:
    """Break the sink at a moment, as somebody does who has no mouse."""
    player.scrub(at)
    player.node("sink").focus()
    player.page.keyboard.press("Enter")
    player.menu_item(fault).focus()
    player.page.keyboard.press("Enter")
    player.wait_for_run()


def test_a_schedule_is_found_scored_and_shared(watch: Any) -> None:
    player = watch(CELL)
    player.wait_for_text("Use at most 3 faults (crash, power loss).")
    hit(player, 200, "Crash")
    player.wait_for_text("still holds. You have used 1 of 3 faults")
    player.button("Undo the last change").click()
    player.wait_for_run()
    hit(player, 1000, "Crash")
    hit(player, 1100, "Restart")
    player.wait_for_text("✓ All done.")
    player.wait_for_text("You broke it with 1 fault. That ties the record.")
    player.wait_for_text('adversary("02-checkpointing", link="dsviz1.')


def test_what_is_not_allowed_is_said_in_the_player(watch: Any) -> None:
    player = watch(CELL)
    player.node("sink").focus()
    player.page.keyboard.press("Enter")
    player.menu_item("not allowed here").click()
    player.wait_for_text("partition is not allowed here; you can use: crash, power loss")


def test_a_link_to_an_earlier_challenge_is_shown_and_todays_is_run(watch: Any) -> None:
    opened = f'player = adversary("04-quorum", link={EARLIER_CHALLENGE!r})'
    player = watch(f"from dsviz import Crash, adversary\n{opened}\nplayer")
    text = player.root.locator(".ds-link-text")
    for part in ("commit 75bfdb57", "Seed: 1", "Cut('k1', 'r3', at=120, duration=30)"):
        assert part in text.inner_text()
    assert player.chips() == []
    player.run(f"player.follow({LINKS['adversary 2']['04-quorum']!r})")
    player.wait_for_text("You broke it with 2 faults")
    text.wait_for(state="hidden")
    player.run(
        f"player.reset(); player.inject(Crash('r1', at=50)); player.follow({EARLIER_CHALLENGE!r})"
    )
    text.wait_for()
    assert player.chips() == ["crash replica 1"]
