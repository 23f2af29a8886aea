"""Playing an incident: the answer, the debrief, progress and links."""

import json

import pytest

from dsviz import Player
from dsviz.errors import DsvizError
from dsviz.lesson import answer, on_call
from dsviz.oncall._incident import from_code
from dsviz.oncall._pager import guided

CODE = "checkouts.3"
DEAF = "It can send to the other servers, but receives nothing from them"
SAVED = "on-call/checkouts/deaf-follower"
RIGHT = {"where": "db-1", "what": DEAF, "pins": ["change/1"], "action": "stop db-1"}


@pytest.fixture(autouse=True)
def _own_answers(tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))


def click(pager, verb, **fields):
    desk = pager.children[0]
    desk._on_message(desk, {"do": verb, **fields})
    return desk._view


def test_a_right_answer_is_saved_and_opens_the_player():
    pager = on_call(CODE)
    pins = ["metric/db-1/received from db-2/s"]
    told = click(pager, "act", **RIGHT | {"pins": pins})["debrief"]
    assert told["solved"]
    assert pager._desk._view["counts"]
    assert [clue["pinned"] for clue in told["route"]] == [False, True]
    assert answer(SAVED) is True
    assert isinstance(pager.children[1], Player)
    assert {fault.label for fault in pager.children[1].faults} >= {"one-way cut", "crash"}
    assert ["checkouts", "Checkouts fail intermittently", 1, 3] in click(pager, "leave")["pages"]
    assert len(pager.children) == 1


def test_a_wrong_action_has_its_consequences_and_a_second_try_does_not_count():
    pager = on_call(CODE)
    assert not click(pager, "act", **RIGHT | {"action": "stop db-2"})["debrief"]["recovered"]
    assert {one.value for one in pager.telemetry.metric("checkout", "succeeded/s")[-5:]} == {0}
    click(pager, "again")
    shown = click(pager, "act", **RIGHT)
    assert (shown["debrief"]["solved"], shown["counts"]) == (True, False)
    assert answer(SAVED) is None


@pytest.mark.parametrize("wrong", [{"where": "db-2"}, {"what": "Its disk has become slow"}])
def test_a_lucky_action_with_a_wrong_diagnosis_does_not_solve_it(wrong):
    told = click(on_call(CODE), "act", **RIGHT | wrong)["debrief"]
    assert (told["recovered"], told["solved"], answer(SAVED)) == (True, False, None)


def test_nothing_in_an_open_incident_names_its_cause():
    pager, cause = on_call(CODE), from_code(CODE).cause
    shown = json.dumps(pager.children[0]._view) + repr(pager) + pager.children[0].static()
    for secret in (cause.id, cause.lasting_fix, cause.precedent["url"], "consensus", "Raft"):
        assert secret not in shown


@pytest.mark.parametrize(
    ("missing", "says"),
    [
        ({"where": ""}, "Say where"),
        ({"pins": []}, "Pin at least"),
        ({"action": [1]}, "Choose what"),
    ],
)
def test_an_incomplete_answer_says_what_is_missing(missing, says):
    view = click(on_call(CODE), "act", **RIGHT | missing)
    assert says in view["problem"]
    assert not view["debrief"]


@pytest.mark.parametrize(
    "text", [CODE, " Checkouts.3\n", f"https://a.example/v1.2/on-call.html#incident={CODE}"]
)
def test_a_code_or_link_opens_the_same_incident(text):
    view = click(on_call(), "follow", code=text)
    assert view["code"] == CODE
    assert view["seen"] == from_code(CODE).seen._for_javascript()


@pytest.mark.parametrize("text", ["", "checkouts", "nothing.3", "checkouts.1234567890", None])
def test_a_damaged_code_says_what_a_code_is(text):
    with pytest.raises(DsvizError, match="a page and a number"):
        from_code(text)


def test_each_page_gives_a_new_incident():
    pager = on_call()
    assert len({click(pager, "begin", id="checkouts")["code"] for _ in range(3)}) > 1


def test_the_guided_incident_is_the_one_that_its_steps_describe():
    found = from_code(guided()["code"])
    seen = found.seen
    assert (found.cause.id, found.where) == ("slow-server", "web-2")
    assert "to 500 on lb" in str(seen.changes[1])
    assert "release to web-1" in str(seen.changes[2])
    warnings = [str(line) for line in seen.logs(containing="warn") if line.node == "lb"]
    assert warnings[0].startswith("03:00:02.8")
    assert all("web-2" in line for line in warnings)
    pager = on_call("first")
    assert "So web-2 has become slow" in str(pager.children[0]._view["steps"])
    right = RIGHT | {"where": "web-2", "what": found.cause.what, "action": "drain web-2"}
    assert click(pager, "act", **right)["debrief"]["solved"]
    assert answer("path/first-incident") is True
    assert answer("on-call/storefront/slow-server") is None


def test_the_debriefs_player_tells_the_cause_the_action_and_the_result():
    pager = on_call(CODE)
    story = click(pager, "act", **RIGHT)["debrief"]["story"]
    cause, action, result = (stop["text"] for stop in pager.children[1]._view["stops"][-1])
    assert (cause, result) == (story, "The alert has stopped.")
    assert "db-1" in action
