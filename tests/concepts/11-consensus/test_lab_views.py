"""Lab 11: the counterexample of a failed check shows each server's data."""

from labtools import answers

from dsviz import check
from dsviz.grading.source import compiled, executed

SLUG = "11-consensus"
WRONG = next(one for one in answers("wrong", SLUG) if one.name == "m3_votes_for_anybody")


def counterexample():
    """Return the run that check() hands to the player, with its data views."""
    defined = executed(compiled(WRONG.code()))
    return check(
        defined["Raft"],
        lab=SLUG,
        play=lambda scenario, seed, **_: scenario.run(seed, views=True),
    )


def tracks(trace, kind):
    return {track["row"]: track for track in trace.views if track["kind"] == kind}


def test_the_counterexample_shows_a_committed_entry_being_overwritten():
    trace = counterexample()
    assert not tracks(trace, "error")
    logs = tracks(trace, "log")
    assert set(logs) == {"s1", "s2", "s3"}
    (_, lost), (_, replacement) = logs["s2"]["cells"][0]
    assert lost == ["w3", "1", 0]  # text, term, color
    assert replacement == ["read", "2", 1]
    committed = {server: log["frames"][-1]["solid"] for server, log in logs.items()}
    assert committed == {"s1": 1, "s2": 1, "s3": 1}


def test_the_follower_shows_its_election_timer_and_the_leader_does_not():
    trace = counterexample()
    status = tracks(trace, "status")
    assert trace.shown("s3", "state")[-1][1] == "leader"
    assert not status["s3"]["frames"][-1]["countdown"]
    assert status["s2"]["frames"][-1]["countdown"]
