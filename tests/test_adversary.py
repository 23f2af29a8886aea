"""The adversary: each challenge can be won, and only by the rules."""

from random import Random

import pytest
from stored_samples import EARLIER_CHALLENGE, LINKS

from dsviz import adversary
from dsviz.answers import answer
from dsviz.content import concepts
from dsviz.errors import DsvizError
from dsviz.sim.faults import Crash, Cut, Loss, Pause, PowerLoss, Restart, fault_from_dict
from dsviz.sim.node import Client
from dsviz.widgets.adversary import Challenge, challenge, challenges, counted
from dsviz.widgets.links import encoded
from dsviz.widgets.menus import menus

CUTS = [Cut("k1", "r2", at=120, duration=30), Cut("k1", "r3", at=120, duration=30)]
CLICKS = 48  # of each challenge


@pytest.fixture(autouse=True)
def _own_answers(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def clicks(given: Challenge) -> list:
    """Return faults as the player's menus offer them: each alone, with the numbers they suggest."""
    scenario = given.scenario
    servers = [name for name, node in scenario.nodes.items() if not isinstance(node, Client)]
    names = given.nodes or servers
    offered = menus(scenario.duration, 1.0, given._outage_ms)
    made = []
    for at in (scenario.duration * (i + 0.5) / 16 for i in range(12)):
        for where in ("node", "link"):
            for entry in offered[where]:
                if entry["fault"] not in given.kinds:
                    continue
                numbers = {field["name"]: field["default"] for field in entry["fields"]}
                links = [{"src": a, "dst": b} for a in names for b in names if a != b]
                power = entry["fault"] == "PowerLoss"
                nodes = [{"targets": [name]} if power else {"node": name} for name in names]
                for hit in nodes if where == "node" else links:
                    made.append(
                        fault_from_dict({"fault": entry["fault"], "at": at} | numbers | hit)
                    )
    return Random(given.lesson).sample(made, min(CLICKS, len(made)))


def revived(fault) -> list:
    """Return a fault, and the restart of the node that it stops: that one is free."""
    stops = isinstance(fault, Crash | PowerLoss)
    return [fault, *(Restart(name, fault.at + 20) for name in fault.nodes if stops)]


def test_each_lesson_has_a_challenge():
    assert challenges() == [one.slug for one in concepts()]


@pytest.mark.parametrize("lesson", challenges())
def test_the_best_known_schedule_wins_and_has_no_fault_too_many(lesson):
    given = challenge(lesson)
    given.check(given.best)
    assert not given.breaks(())
    assert given.breaks(given.best)
    assert counted(given.best) <= given.most
    for fault in given.best:
        assert not given.breaks(other for other in given.best if other is not fault)


@pytest.mark.parametrize("lesson", challenges())
def test_the_idea_of_the_lesson_withstands_it(lesson):
    given = challenge(lesson)
    assert not given.breaks((), given.fixed)
    assert not given.breaks(given.best, given.fixed)


@pytest.mark.parametrize("lesson", challenges())
def test_no_challenge_is_won_by_clicking_anywhere(lesson):
    given = challenge(lesson)
    won = [fault for fault in clicks(given) if given.breaks(revived(fault))]
    if counted(given.best) > 1:
        assert not won
    else:
        assert len(won) <= CLICKS / 4


def test_the_score_is_told_after_each_click_and_kept():
    player = adversary("04-quorum")
    assert not player.broken
    player.inject(CUTS[0])
    assert "still holds. You have used 1 of 3 faults" in player._tasks["items"][0]["text"]
    player.inject(Crash("k2", at=250))
    player.inject(CUTS[1])
    assert [task["done"] for task in player._tasks["items"]] == [True, False]
    assert "You broke it with 3 faults. The best known solution uses 2." in player.score
    player.remove(1)
    assert [task["done"] for task in player._tasks["items"]] == [True, True]
    assert "the same faults do no harm" in player.score
    assert answer("04-quorum/adversary") == 2
    assert "Your best: 2 faults." in adversary("04-quorum")._tasks["items"][0]["text"]


def test_more_faults_than_allowed_do_not_win():
    player = adversary("04-quorum")
    for at in (240, 250):
        player.inject(Crash("k2", at=at))
    for cut in CUTS:
        player.inject(cut)
    assert not player.broken
    assert "the limit is 3" in player.score
    assert answer("04-quorum/adversary") is None


@pytest.mark.parametrize(
    ("fault", "says"),
    [
        (
            Pause("r1", at=20, duration=5),
            "pause is not allowed here; you can use: crash, one-way cut",
        ),
        (Crash("C", at=20), "Carol cannot be targeted here; you can target coordinator 1"),
        (Cut("C", "k1", at=20), "Carol cannot be targeted"),
    ],
)
def test_what_is_not_allowed_is_refused_in_a_sentence(fault, says):
    player = adversary("04-quorum")
    player._on_message(player, {"do": "inject", "fault": fault.to_dict()})
    assert says in player._view["problem"]
    assert player.faults == ()


def test_one_fault_cannot_hit_every_link_or_several_machines():
    given = Challenge(
        "04-quorum", "", "linearizable", "", {"variant": "inversion"}, {}, ("Loss",), ()
    )
    with pytest.raises(DsvizError, match="give it a src and a dst"):
        given.check([Loss(1.0)])
    assert counted([PowerLoss(("r1", "r2"), at=1), Restart("r1", at=2), Crash("r3", at=3)]) == 3


def test_seed_and_system_stay_as_they_are():
    player = adversary("04-quorum")
    with pytest.raises(DsvizError, match="uses seed 1"):
        player.seed(2)
    with pytest.raises(DsvizError, match="only runs its challenge"):
        player.load(challenge("03-failover").scenario)


def test_a_link_opens_the_schedule_and_runs_it_again():
    player = adversary("04-quorum")
    for cut in CUTS:
        player.inject(cut)
    shared = {}
    exec(player._view["scripts"][-1].replace("\nadv", "\nplayed = adv"), shared)
    for opened in (shared["played"], adversary("04-quorum", link=f"{player.link}@130")):
        assert opened.faults == tuple(CUTS)
        assert opened.score == player.score


def test_the_schedule_of_somebody_else_is_no_own_score(tmp_path, monkeypatch):
    player = adversary("04-quorum")
    for cut in CUTS:
        player.inject(cut)
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path / "somebody else"))
    assert adversary("04-quorum", link=player.link).broken
    assert answer("04-quorum/adversary") is None


def test_a_link_cannot_bring_what_a_click_cannot():
    name = challenge("04-quorum").scenario.name
    faults = (Pause("r1", at=20, duration=5),)
    for link, says in {
        encoded(name, 1, (), [faults], 1, 0): "pause is not allowed",
        encoded(name, 1, faults, [], 0, 0): "pause is not allowed",
        encoded(name, 2, (), [], 0, 0): "uses seed 1",
        adversary("03-failover").link: "03-failover",
        "dsviz1.xyz": "copy the whole text",
    }.items():
        with pytest.raises(DsvizError, match=says):
            adversary("04-quorum", link=link)
        with pytest.raises(DsvizError, match=says):
            adversary("04-quorum").follow(link)


@pytest.mark.parametrize(("script", "futures"), [((), [tuple(CUTS)]), (tuple(CUTS), [])])
def test_a_link_is_followed_in_an_open_player_and_undone(script, futures):
    player = adversary("04-quorum")
    player.inject(CUTS[0])
    player.follow(encoded(player.scenario.name, 1, script, futures, len(futures), 0))
    assert player.broken
    assert answer("04-quorum/adversary") is None
    player.undo()
    assert player.futures == [(), (CUTS[0],)]


@pytest.mark.parametrize("lesson", LINKS["adversary 2"])
def test_a_stored_link_of_version_2_still_wins(lesson):
    player = adversary(lesson, link=LINKS["adversary 2"][lesson])
    assert player.broken
    assert not player._view["linkText"]


def test_a_link_to_an_earlier_challenge_is_shown_and_not_run():
    player = adversary("04-quorum", link=EARLIER_CHALLENGE)
    data, _ = player._repr_mimebundle_()
    for text in (player._view["linkText"], data["text/plain"]):
        assert "commit 75bfdb57" in text
        assert "Seed: 1" in text
        assert all(repr(cut) in text for cut in CUTS)  # which would win today's challenge
    assert (player.futures, player.broken, answer("04-quorum/adversary")) == ([()], False, None)
    with pytest.raises(DsvizError, match="it is for 'adversary 04-quorum'"):
        adversary("03-failover", link=EARLIER_CHALLENGE)


def test_an_earlier_link_leaves_the_learners_faults_and_stays_until_the_next_link():
    player, fault = adversary("04-quorum"), Crash("r1", at=50)
    player.inject(fault)
    player.follow(EARLIER_CHALLENGE)
    assert player.futures == [(), (fault,)]
    player.undo()
    assert player.futures == [()]
    for cut in CUTS:
        player.inject(cut)
    assert repr(CUTS[0]) in player._view["linkText"]
    assert answer("04-quorum/adversary") == 2
    player.follow(LINKS["adversary 2"]["04-quorum"])
    assert not player._view["linkText"]


def test_an_earlier_link_may_hold_what_todays_challenge_refuses_and_stays_text():
    link = encoded("adversary 04-quorum", 9, (Pause("<b>", at=20, duration=5),), [], 0, 0)
    html = adversary("04-quorum", link=link).static()
    assert "Seed: 9" in html
    assert "&lt;b&gt;" in html
    assert "<b>" not in html


def test_the_menus_offer_what_is_allowed():
    offered = adversary("04-quorum")._view["menus"]
    assert [entry["fault"] for entry in offered["node"]] == ["Crash", "Restart"]
    assert [entry["fault"] for entry in offered["link"]] == ["Cut"]


def test_a_page_without_a_kernel_asks_and_tells_no_schedule():
    player = adversary("12-producer-acks")
    data, _ = player._repr_mimebundle_()
    assert "The best known solution uses 3." in data["text/plain"]
    assert "<summary>Hint</summary>" in data["text/html"]
    for fault in player.challenge.best:
        assert f"{fault.at:g}" not in data["text/plain"] + data["text/html"]


def test_a_lesson_without_a_challenge_names_those_that_have_one():
    with pytest.raises(DsvizError, match="04-quorum"):
        adversary("04")
