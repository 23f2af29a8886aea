"""Every mission has an explanation, and a solution that wins when it is entered in the menus."""

from importlib import import_module

import pytest
from missions_support import enter, opener

from dsviz import Crash, DsvizError
from dsviz.check.mission import Mission
from dsviz.concepts import name_of
from dsviz.content import lessons
from dsviz.sim.faults import Corrupt
from dsviz.widgets._solutions import describe
from dsviz.widgets.kit.missions import Missions


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def missions_of(slug):
    return import_module(f"dsviz.concepts.{name_of(slug)}.playground").MISSIONS


def start(slug="03-failover"):
    play = opener(slug)()
    return play, Missions(slug, missions_of(slug), play)


@pytest.mark.parametrize(
    ("slug", "number"), [(slug, n) for slug in lessons() for n in range(len(missions_of(slug)))]
)
def test_the_stored_solution_wins(slug, number):
    play, missions = start(slug)
    mission = missions.missions[number]
    enter(play, mission.solution)
    assert not missions._errors
    assert mission.done(missions._seen())
    assert missions.done[number]
    assert mission.hint
    assert 0 < len(mission.explanation.split()) <= 50
    assert play.player._tasks["items"][number]["explanation"] == mission.explanation
    # At the time of an event, the menus add a fault just after it.
    if faults := mission.solution.get("faults"):
        play.player.reset()
        enter(play, {"faults": [one | {"at": one["at"] and one["at"] + 0.1} for one in faults]})
        assert mission.done(missions._seen())


@pytest.mark.parametrize(
    "solution",
    [
        {"settings": {"timeout_ms": 333}},
        {"faults": [{"fault": "Restart", "node": "a", "at": 5}]},
        {"faults": [{"fault": "Cut", "src": "c1", "dst": "c2", "at": 5}]},
        {"faults": [{"fault": "PowerLoss", "targets": ["a", "b"], "at": 5}]},
        {"faults": [{"fault": "Reorder", "src": "a", "dst": "b", "ms": 5, "at": 5, "duration": 9}]},
    ],
)
def test_what_the_menus_do_not_offer_cannot_be_entered(solution):
    with pytest.raises(AssertionError):
        enter(start()[0], solution)


def test_nothing_is_ticked_until_the_learner_is_back_at_their_own_run():
    play, missions = start()
    player = play.player
    play.set(beat_ms=25)
    player.seed(3)
    player.inject(Crash("c2", at=900))
    own = play.values, play.rows, player.link, player.trace.digest()
    assert not any(item["explanation"] or item["steps"] for item in player._tasks["items"])
    for number in (0, 3):
        player._do({"do": "solution", "number": number})
        assert missions.missions[number].done(missions._seen())
    assert (play.values["beat_ms"], player.trace.seed, len(player.faults)) == (50, 0, 1)
    player.move(0, 310)
    player._do({"do": "solution", "number": None})
    assert (play.values, play.rows, player.link, player.trace.digest()) == own
    player.undo()
    assert not player.faults
    assert not any(missions.done)
    assert player._tasks["items"][3]["steps"] == (
        "From the default settings, set “timeout, ms” to 600. At 300 ms: East › Pause for 400 ms."
    )
    enter(play, missions.missions[3].solution)
    assert missions.done == [False, False, False, True, False]


def test_a_static_page_folds_the_solution_and_its_explanation():
    _, missions = start()
    assert missions.static().count("<details><summary>A solution") == 5
    assert missions.missions[3].explanation in missions.static()
    assert missions.missions[3].explanation not in repr(missions)


def test_a_teachers_mission_needs_no_solution_and_a_wrong_one_loses_nothing():
    play = opener("03-failover")()
    wrong = {"settings": {"beat_ms": 25}, "faults": [{"fault": "Crash", "node": "z", "at": 1}]}
    own = [Mission("Crash.", lambda seen: bool(seen.faults)), Mission("Try.", solution=wrong)]
    missions = Missions("mine", own, play)
    assert [item["solvable"] for item in play.player._tasks["items"]] == [False, True]
    for number in (0, 1, 2):
        with pytest.raises(DsvizError):
            play.player._do({"do": "solution", "number": number})
    assert play.values["beat_ms"] == 50
    play.player.inject(Crash("a", at=5))
    assert missions.done == [True, False]


def test_a_win_with_corrupted_messages_counts_but_qualifies_its_explanation():
    play = opener("03-failover")()
    Missions("mine", [Mission("Break it.", lambda seen: bool(seen.faults), "", "Because.")], play)
    play.player.inject(Corrupt(0.3, "a", "c1"))
    assert play.player._tasks["items"][0]["explanation"].startswith("Your run corrupts messages")


def test_a_solution_says_when_the_menus_suggested_duration_has_to_be_cleared():
    play, link = start()[0], {"src": "a", "dst": "b", "at": 5}
    assert "left empty" in describe(play, {"faults": [link | {"fault": "Cut"}]})
    assert "left empty" not in describe(play, {"faults": [link | {"fault": "Delay", "ms": 9}]})
