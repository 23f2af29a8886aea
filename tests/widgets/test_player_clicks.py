"""What a click means: the future that its viewer looks at, and the fault that was seen."""

from __future__ import annotations

from dataclasses import fields
from typing import Any

import pytest
from draw_support import all_answered, everything

from dsviz.sim.faults import FAULTS, Crash, Pause
from dsviz.widgets.player import Player

EARLY, LATE, STILL = Crash("r1", at=20), Crash("r1", at=60), Pause("k", at=90, duration=9)


@pytest.fixture
def player() -> Player:
    return Player(everything((), (all_answered,), hurt=False), seed=1)


def click(player: Player, *, revision: int | None = None, **message: Any) -> str:
    """Send what the page sends, which shows this revision (default: the newest)."""
    seen = player._view["revision"] if revision is None else revision
    player._on_message(player, message | {"revision": seen}, [])
    return player._view["problem"]


def crash(node: str, at: float = 50) -> dict[str, Any]:
    return {"do": "inject", "fault": Crash(node, at=at).to_dict()}


def test_a_click_on_the_run_as_scripted_leaves_the_what_if_as_it_is(player):
    player.inject(EARLY)
    assert click(player, looking=0, **crash("k")) == ""
    assert player.futures == [(), (EARLY,), (Crash("k", at=50),)]
    assert player._view["names"] == ["original", "what-if 2"]
    line = player._view["line"]
    assert line == "player.show(0, beside=1); player.inject(Crash('k', at=50))"
    player.undo()
    assert player.futures == [(), (EARLY,)]
    assert player._view["names"] == ["what-if 1", "original"], "what the viewer looked at"
    exec(line)
    assert player.faults == (Crash("k", at=50),), "the line does the same"


def test_a_click_on_the_what_if_beside_changes_that_one(player):
    player.inject(EARLY)
    player.what_if()
    player.inject(STILL)
    click(player, looking=1, do="remove", index=0)
    assert player.futures == [(), (), (EARLY, STILL)]


def test_two_quick_clicks_change_the_same_future(player):
    seen = player._view["revision"]
    click(player, looking=0, revision=seen, **crash("r1"))
    click(player, looking=0, revision=seen, **crash("r2"))
    assert player.futures == [(), (Crash("r1", at=50), Crash("r2", at=50))]


def test_a_click_means_the_fault_that_was_seen(player):
    for fault in (EARLY, LATE, STILL):
        player.inject(fault)
    click(player, do="remove", index=0, seen=EARLY.to_dict())
    click(player, do="remove", index=1, seen=LATE.to_dict())
    assert player.faults == (STILL,)
    click(player, do="move", index=0, seen=STILL.to_dict(), at=95)
    click(player, do="move", index=0, seen=STILL.to_dict(), at=99)
    assert player.faults == (Pause("k", at=99, duration=9),)
    sentence = "that fault was already removed by an earlier click"
    assert click(player, do="remove", index=0, seen=LATE.to_dict()) == sentence
    assert len(player.faults) == 1


def test_another_seed_keeps_a_what_if_that_is_still_the_same(player):
    player.what_if()
    player.seed(5)
    assert player.futures == [(), ()]
    assert player.trace.seed == 5


@pytest.mark.parametrize(
    ("shown", "beside", "closed", "left"),
    [
        (3, 1, 3, ["original", "what-if 1"]),
        (1, 3, 1, ["original", "what-if 2"]),
        (3, 1, 1, ["original", "what-if 2"]),
        (3, 1, 2, ["what-if 1", "what-if 2"]),
        (2, 0, 2, ["original", "what-if 1"]),
    ],
)
def test_a_future_that_is_closed_leaves_the_other_one_on_show(player, shown, beside, closed, left):
    for fault in (EARLY, LATE, STILL):
        player.what_if()
        player.inject(fault)
    player.show(shown, beside)
    kept = player.futures[shown if closed != shown else beside or shown - 1]
    click(player, do="close", future=closed)
    assert player._view["names"] == left
    assert player.faults == kept


def test_the_link_and_the_python_of_either_future_open_that_one(player):
    player.inject(EARLY)
    player.what_if()
    player.inject(STILL)
    for link, code, faults in zip(
        player._view["links"], player._view["scripts"], player.futures[1:], strict=True
    ):
        other = Player(everything((), (all_answered,), hurt=False), link=link)
        assert other.faults == faults
        assert {other._view["names"][0], other._view["names"][1]} == {"what-if 1", "what-if 2"}
        assert code == f"Player(scenario, seed=1, faults=[{', '.join(map(repr, faults))}])"
    assert player.link == player._view["links"][1]


def test_the_run_as_scripted_is_the_same_whatever_is_on_show(player):
    scripted = player.scripted
    player.inject(EARLY)
    player.show(0, beside=1)
    assert player.scripted.digest() == scripted.digest()


def test_an_interrupted_run_is_not_done_and_says_so():
    asked = []

    def interrupted(trace: Any) -> Any:
        asked.append(trace)
        if len(asked) == 2:
            raise KeyboardInterrupt
        return all_answered(trace)

    player = Player(everything((), hurt=False), checks=[interrupted])
    assert click(player, **crash("k")).startswith("Python was interrupted")
    assert player.faults == ()
    assert not player._view["pending"]
    assert click(player, **crash("k")) == ""
    assert player.faults == (Crash("k", at=50),)


def test_what_a_menu_lets_one_leave_empty_may_be_left_out(player):
    """The page asks for the others itself: Python's own words would say little to a learner."""
    where = {
        "node": {"node": "r1", "targets": ["r1"]},
        "link": {"src": "k", "dst": "r1"},
        "group": {"a": ["k"]},
    }
    left_out = set()
    for target, entries in player._view["menus"].items():
        for entry in entries:
            known = {field.name for field in fields(FAULTS[entry["fault"]])}
            needed = {f["name"]: f["default"] for f in entry["fields"] if f["required"]}
            left_out |= {entry["fault"] for f in entry["fields"] if not f["required"]}
            places = {name: place for name, place in where[target].items() if name in known}
            fault = {"fault": entry["fault"], "at": 30} | places | needed
            assert click(player, do="inject", fault=fault) == "", entry
    assert left_out == {"Slow", "Cut", "Partition", "Delay", "Loss"}
