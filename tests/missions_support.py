"""Tests that every lesson's missions pass: each can be achieved, none before anything is done."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from itertools import count
from types import ModuleType
from typing import Any

import pytest
from lesson_code_support import playground_of

from dsviz.sim.faults import Fault, fault_from_dict
from dsviz.widgets.controls import Playground
from dsviz.widgets.kit.missions import Missions

opener = cache(playground_of)
TRIES = count()  # what was achieved is kept under a name: each try has its own
Way = tuple[dict[str, Any], Sequence[Fault]]  # settings that differ from the first ones, and faults


def way_of(mission):
    """Return the settings and the faults of a mission's stored solution."""
    faults = mission.solution.get("faults", ())
    return dict(mission.solution.get("settings", {})), [*map(fault_from_dict, faults)]


def enter(play, solution):
    """Send a solution as clicks do, and fail if the controls and menus do not offer it."""
    assert solution.keys() <= {"settings", "faults"}
    settings, player = solution.get("settings", {}), play.player
    play.settings._on_message(None, {"do": "set", **settings})
    assert "problem" not in play.settings._view
    assert settings.items() <= play.values.items()
    for fault in solution.get("faults", ()):
        assert_offered(player, fault)
        player._on_message(None, {"do": "inject", "fault": fault})
        assert not player._problem


def assert_offered(player, fault):
    menus, trace = player._view["menus"], player.trace
    ((menu, entry),) = ((m, e) for m in menus for e in menus[m] if e["fault"] == fault["fault"])
    # The time axis leaves out a long rest at the end, as in `trim` of player_parts/view.js.
    busy = max(run.columns["steps"]["t"][-1] for run in player._on_show)
    assert 0 <= fault["at"] <= (1.05 * busy if busy < trace.duration / 2 else trace.duration)
    for field in entry["fields"]:
        assert field["name"] in fault or not field["required"]
    target = fault.keys() - {"fault", "at", *(field["name"] for field in entry["fields"])}
    if menu == "node":
        assert target == {"node"} or (target == {"targets"} and len(fault["targets"]) == 1)
        changes = (
            e for kind in ("crash", "start") for e in trace.select(kind, node=fault.get("node"))
        )
        last = max((e for e in changes if e.time <= fault["at"]), key=lambda e: e.seq, default=None)
        assert entry["when"] in ("", "down" if last and last.what == "crash" else "up")
    elif target != {"a"}:
        assert target in ({"src", "dst"}, {"a", "b"})
        ends = {fault["src"], fault["dst"]} if menu == "link" else {*fault["a"], *fault["b"]}
        names = list(trace.nodes)
        assert ends in [{names[a], names[b]} for a, b in player._on_show[-1].columns["edges"]]


class MissionTests:
    """Inherit, and say of each mission what is half of it (`half_ways`).

    `given` is the `lesson`'s ``playground`` module. Unless `apart` is False, the solution of one
    mission achieves no other. `wins` and `misses` are further runs, each after its mission's number
    from 1, that must and must not meet it.
    """

    lesson: str
    given: ModuleType
    half_ways: Sequence[Way]
    wins: Sequence[tuple[int, dict[str, Any], Sequence[Fault]]] = ()
    misses: Sequence[tuple[int, dict[str, Any], Sequence[Fault]]] = ()
    apart = True

    @pytest.fixture(autouse=True)
    def home(self, tmp_path, monkeypatch):
        monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))

    def start(self, settings: dict[str, Any]) -> tuple[Playground, Missions]:
        """Return the playground with these settings, and its missions."""
        play = opener(self.lesson)()
        missions = Missions(f"try {next(TRIES)}", self.given.MISSIONS, play)
        play.set(**settings)
        return play, missions

    def achieved(self, settings: dict[str, Any], faults: Sequence[Fault]) -> list[int]:
        """Return the numbers of the missions that this achieves."""
        play, missions = self.start(settings)
        assert not missions._errors, missions._errors
        for fault in faults:
            play.player.inject(fault)
            assert not missions._errors, missions._errors
        return [number for number, done in enumerate(missions.done) if done]

    def test_each_control_explains_itself(self):
        assert sorted(self.given.ABOUT) == sorted(self.given.CONTROLS)

    def test_nothing_is_achieved_by_looking(self):
        assert self.achieved({}, []) == []

    def test_each_mission_can_be_achieved(self):
        found = [self.achieved(*way_of(one)) for one in self.given.MISSIONS]
        if self.apart:
            assert found == [[number] for number in range(len(found))]
        assert all(number in achieved for number, achieved in enumerate(found)), found

    def test_half_of_it_is_not_enough(self):
        found = [self.achieved(*way) for way in self.half_ways]
        assert len(found) == len(self.given.MISSIONS)
        assert not any(number in achieved for number, achieved in enumerate(found)), found

    def test_a_mission_is_met_exactly_when_its_text_is(self):
        for expected, cases in ((True, self.wins), (False, self.misses)):
            for number, settings, faults in cases:
                play, missions = self.start(settings)
                for fault in faults:
                    play.player.inject(fault)
                met = self.given.MISSIONS[number - 1].done(missions._seen())
                assert bool(met) == expected, (number, settings, faults)
