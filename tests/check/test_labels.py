"""Reports show the label of a check, while its id stays the same."""

from dataclasses import replace

from dsviz.check.election import OneLeader, one_leader
from dsviz.check.random_search.explore import hunt, sweep
from dsviz.check.verdict import Verdict, labeled
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace


@labeled("a readable name")
def fails(trace: Trace) -> Verdict:
    return Verdict("an id", "violated", "It failed.")


IDLE = Scenario("idle", {"a": Node()}, 10.0, checks=(fails,))


def test_a_label_does_not_change_the_id() -> None:
    verdict = fails(IDLE.run(0))
    assert (verdict.check, verdict.title) == ("an id", "a readable name")


def test_a_check_that_the_caller_named_keeps_that_name() -> None:
    trace = IDLE.run(0)
    assert one_leader(trace).check == "one leader a term"
    assert one_leader(trace).title == "one leader per term"
    assert OneLeader(name="one primary")(trace).title == "one primary"


def test_a_hunt_reports_the_label_and_one_seed() -> None:
    assert str(hunt(IDLE, seeds=[7], faults=())).splitlines() == [
        "The check “a readable name” failed after 1 run. It failed.",
        "The simplified scenario reproduces the failure with seed 7 and no faults.",
    ]


class Leader(Node):
    shows = ("state", "term")
    state, term = "leader", 1


def test_a_hunt_that_finds_nothing_says_what_it_checked() -> None:
    result = hunt(
        replace(IDLE, nodes={"a": Leader}, checks=(one_leader,)), seeds=range(3), faults=()
    )
    assert str(result) == (
        "No violation found in 3 runs of 'idle'. Checked: one leader per term. "
        "The nodes sent 0 messages. No faults were injected."
    )


def test_a_sweep_reports_the_label() -> None:
    result = sweep(IDLE, range(2))
    assert result.check == "an id"
    assert repr(result).startswith("The check “a readable name” failed in 2 of 2 runs (100.0%; ")
