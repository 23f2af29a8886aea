"""The playground: what can be set, what it means in numbers, and what a wrong setting does."""

from __future__ import annotations

import pytest
import quorum_runs
from quorum_runs import SloppyCoordinator

from dsviz import laws, lesson
from dsviz.check.mission import Mission
from dsviz.concepts.quorum import demos, system
from dsviz.concepts.quorum.playground import CONTROLS, Setup
from dsviz.errors import DsvizError
from dsviz.sim.faults import Crash
from dsviz.widgets.controls import Playground

SETUP = Setup(
    demos.Store(system.Replica),
    {"off": system.Coordinator},
    SloppyCoordinator,
)


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def numbers(N, R, W, p_up):
    return [
        ("overlap", str(laws.must_intersect(N, R, W))),
        ("replicas read", f"{100 * R / N:.2f} %"),
    ]


def playground(**more):
    return Playground(SETUP.scenario, numbers, **CONTROLS, **more)


def with_units():
    return Playground(
        lambda commit: quorum_runs.inversion(),
        lambda fsync_ms, transfers_per_s: [("batch", str(fsync_ms * transfers_per_s / 1000))],
        fsync_ms=(0.1, 10.0, 0.1, 5.0),
        transfers_per_s=(50, 5000, 50, 1000),
        commit=["group", "each", "never"],
    )


def click(play, **values):
    """Change a setting as the browser does; return what is then said to be wrong."""
    play.settings._on_message(play.settings, {"do": "set", **values})
    return play.settings._view.get("problem")


def test_a_setting_changes_the_run_and_the_numbers_say_what_they_were():
    play = playground()
    assert click(play, R=2) is None
    assert play.values["R"] == 2
    assert play.player._view["title"].startswith("N=3 R=2 W=1")
    share = play.settings._view["rows"][1]
    assert (share["value"], share["was"]) == ("66.67 %", "33.33 %")
    assert play.settings._view["rows"][0]["was"] == "", "the sets do not meet yet either"


def test_settings_that_make_no_sense_together_leave_picture_and_numbers():
    play = playground()
    title, rows = play.player._view["title"], play.rows
    assert "R" in click(play, R=5)
    assert (play.player._view["title"], play.rows) == (title, rows)
    assert play.settings._view["values"][1] == 5, "N can follow"
    assert click(play, N=5) is None
    assert play.player._view["title"].startswith("N=5 R=5")


@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        ({"Q": 1}, "no setting 'Q'"),
        ({"R": 8}, "R can be 1 to 7"),
        ({"R": "two"}, "R can be 1 to 7"),
        ({"R": True}, "R can be 1 to 7"),
        ({"p_up": float("nan")}, "p up can be 0.9 to 0.9999"),
        ({"latencies": "floppy"}, "latencies can be lnkd-disk, lnkd-ssd and ymmr"),
        ({"N": 5, "R": 8}, "R can be 1 to 7"),
    ],
)
def test_a_setting_that_does_not_exist_changes_nothing(wrong, said):
    play = playground()
    before = play.values
    with pytest.raises(DsvizError, match=said):
        play.set(**wrong)
    assert play.values == before
    assert said in click(play, **wrong)


def test_a_number_between_two_steps_becomes_the_nearest():
    play = with_units()
    play.set(fsync_ms=0.34, transfers_per_s=1_020)
    assert (play.values["fsync_ms"], play.values["transfers_per_s"]) == (0.3, 1000)
    assert isinstance(play.values["transfers_per_s"], int)


def test_a_control_shows_its_unit_and_two_states_are_a_switch():
    said = {each["name"]: each for each in with_units().settings.state()["controls"]}
    labels = [said[name]["label"] for name in ("fsync_ms", "transfers_per_s", "commit")]
    assert labels == ["fsync, ms", "transfers/s", "commit"]
    kinds = {each["name"]: each["kind"] for each in playground().settings.state()["controls"]}
    assert (kinds["sloppy"], kinds["repair"], kinds["N"]) == ("switch", "menu", "slider")


def test_a_control_on_which_nothing_depends_is_a_mistake():
    with pytest.raises(DsvizError, match="nothing depends on colour"):
        playground(colour=["red", "blue"])


def test_missions_see_settings_and_numbers():
    play = playground()
    meets = Mission("Let the sets meet.", lambda seen: seen.settings["R"] + seen.settings["W"] > 3)
    todo = lesson.missions("x", (meets,), play)
    play.set(R=2)
    assert todo.done == [False]
    play.set(W=2)
    assert todo.done == [True]


def restore(play):
    """Click "Restore defaults", and return how many runs the player has shown because of it."""
    before = play.player._revision
    play.settings._on_message(play.settings, {"do": "_restore_defaults"})
    assert "problem" not in play.settings._view
    return play.player._revision - before


def test_the_default_settings_and_seed_come_back_with_one_run_and_faults_stay():
    play, fresh = playground(), playground()
    crash = Crash(next(iter(play.player.scenario.nodes)), at=20)
    for one in (play, fresh):
        one.player.inject(crash)
    play.set(N=5, W=3)
    play.player.seed(7)
    assert click(play, R=7), "settings that have no run"
    assert restore(play) == 1
    assert (play.values, play.rows) == (fresh.values, fresh.rows)
    assert play.player.trace.digest() == fresh.player.trace.digest()
    assert not play.settings._view["differs"]


def test_defaults_are_offered_only_while_a_setting_or_the_seed_differs():
    play = playground()
    assert restore(play) == 0
    for change, differs in (
        (lambda: play.set(R=2), True),
        (lambda: play.set(R=1), False),
        (lambda: play.player.seed(7), True),
        (play.player.undo, False),
    ):
        change()
        assert play.settings._view["differs"] == differs


def test_a_limit_has_its_unit_after_the_numbers():
    from dsviz.widgets.kit.settings import Settings

    settings = Settings({"timeout_ms": (50, 300, 10, 100)}, lambda values: [], lambda: None)
    with pytest.raises(DsvizError, match="timeout can be 50 to 300 ms, not 5"):
        settings.set(timeout_ms=5)
