"""A stored link plays, or else is shown as text."""

import pytest
from stored_samples import LINKS

from dsviz import Crash, DsvizError, Player, Restart, tour
from dsviz.widgets._link_text import link_as_text
from dsviz.widgets.links import encoded

pytestmark = pytest.mark.guard


CRASH, RESTART = Crash("leader", at=120), Restart("leader", at=200)


def test_a_stored_link_opens_its_runs_at_its_moment():
    player = Player(tour.cluster(), link=LINKS["player"])
    assert player.futures == [(), (CRASH,), (CRASH, RESTART)]
    assert (player.faults, player.trace.seed, player._view["at"]) == ((CRASH, RESTART), 1, 150)


def test_the_text_has_all_that_a_link_holds():
    link = encoded("a shop", 7, (CRASH,), [(), (CRASH, RESTART)], 2, 1)
    assert link_as_text(f"{link}@12345.678", "it is old", '{"n": 3}').splitlines() == [
        "This link is not run because it is old, but commit 75bfdb57 of the course can run it.",
        "",
        "Scenario: a shop",
        "Seed: 7",
        'Settings: {"n": 3}',
        "Faults (original):",
        "    Crash('leader', at=120)",
        "Faults (what-if 1): none",
        "Faults (what-if 2):",
        "    Crash('leader', at=120)",
        "    Restart('leader', at=200)",
        "Shown: what-if 2, compared with what-if 1, at 12,345.678 ms",
    ]


def test_the_text_leaves_out_what_a_link_lacks():
    text = link_as_text(encoded("a shop", 0, (), [], 0, 0), "it is old")
    assert text.endswith("Seed: 0\nFaults (original): none\nShown: original")


def test_a_damaged_link_has_no_text():
    with pytest.raises(DsvizError, match="part of it is missing"):
        link_as_text(LINKS["player"][:60], "it is old")
