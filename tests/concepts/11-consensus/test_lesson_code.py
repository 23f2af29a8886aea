"""What lesson 11 says about the Raft that it defines."""

from dataclasses import replace
from statistics import mean

import pytest
from formulas import consensus as formulas
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import Client, Network, Op, Player, Schedule, hunt
from dsviz.check.election import one_leader
from dsviz.check.linearizability import linearizable
from dsviz.check.measures import stale_between
from dsviz.concepts.consensus import demos, stops
from dsviz.draw.data import sections_at

CELLS = (
    "idea-election",
    "idea-unanimous",
    "idea-replication",
    "idea-one-follower",
    "idea-blind",
    "e1-code",
    "e1-fix",
    "e2-code",
    "e2-fix",
    "e3-fix",
    "e3-table",
)


@pytest.fixture(scope="module")
def code():
    return lesson_code("11-consensus", *CELLS)


def logs_at(scenario, narration):
    """Each server's log at each stop, with a question mark on what it has not committed."""
    views = scenario.run(1, views=True).views
    return {
        name: [
            " ".join(cell[0] + "?" * (i >= row["solid"]) for i, cell in enumerate(row["cells"]))
            for row in sections_at(views, at)[0]["rows"]
        ]
        for at, name, _ in Player(scenario, 1, stops=narration)._guide.stops
    }


def statuses(scenario):
    return [verdict.status for verdict in scenario.judge(scenario.run(1))]


def hidden(scenario, narration):
    """The names of the stops that a player does not show."""
    player = Player(scenario, 1, stops=narration)
    return {stop.name for stop in narration} - {stop.name for stop in player._guide.stops}


def test_all_stops_are_shown_and_changed_code_turns_them_off(code):
    for scenario, narration in (
        (demos.election(code.Elector), stops.ELECTION),
        (demos.election(code.Unanimous), stops.UNANIMOUS),
        (demos.same_timeouts(code.Elector), stops.SPLIT_VOTE),
        (demos.minority_write(code.WaitsForOne), stops.MINORITY_WRITE),
        (demos.missed_write(code.VotesBlindly), stops.BLIND_VOTE),
        (demos.missed_write(code.Raft), stops.REFUSED_VOTE),
        (demos.replication(code.Raft), stops.REPLICATION),
        (demos.deposed_leader(code.LocalReads), stops.DEPOSED),
        (demos.figure8(code.CountsCopies), stops.FIGURE8),
        (demos.figure8(code.NoOpRaft), stops.FIGURE8_WITH_NO_OP),
        (demos.deaf_follower(code.Raft), stops.DEAF),
        (demos.partial_partition(code.Raft), stops.PARTIAL),
    ):
        assert hidden(scenario, narration) == set()
    for scenario, narration in (
        (demos.deposed_leader(code.LogReads), stops.DEPOSED),
        (demos.figure8(code.Raft), stops.FIGURE8),
        (demos.figure8(code.NoOpRaft), stops.FIGURE8),
        (demos.deaf_follower(code.PreVoteRaft), stops.DEAF),
        (demos.partial_partition(code.PreVoteRaft), stops.PARTIAL),
    ):
        assert hidden(scenario, narration) == {stop.name for stop in narration}


def test_figure_8_strikes_out_the_committed_entry(code):
    marks = Player(demos.figure8(code.CountsCopies), 1)._first.lamps[1]["marks"]
    assert [ghost["text"] for ghost in marks["lost"]] == ["x=1"]
    assert marks["labels"] == [{"node": "s2", "text": "committed x=1 lost", "bad": True}]


def test_s1_and_then_s2_are_elected(code):
    assert demos.leaders(demos.election(code.Elector).run(1)) == ["s1", "s2"]


def test_nobody_replaces_s1_if_an_election_needs_all_five_votes():
    edit = ("count > (len(self.peers) + 1) / 2", "count == 5")
    edited = run_cell("11-consensus", "idea-election-watch", edit)
    assert demos.leaders(demos.election(edited.Elector).run(1)) == ["s1"]


@pytest.mark.parametrize(
    ("cell", "id", "outcome"),
    [
        ("e4-reveal", "E4", 0),
        ("e2-reveal", "E5", "Server 5 leads, and x is overwritten"),
        ("e1-reveal-requests", "E6", "The write times out, and the read returns 1"),
    ],
)
def test_the_core_predictions(cell, id, outcome):
    assert run_cell("11-consensus", cell).outcomes == {f"11-consensus/{id}": outcome}


def test_two_copies_lose_a_write_that_raft_does_not_acknowledge(code):
    for server, answer, final in ((code.WaitsForOne, "ok", "violated"), (code.Raft, "info", "ok")):
        scenario = demos.minority_write(server)
        assert [op.status for op in scenario.run(1).history()] == ["ok", answer, "ok"]
        assert statuses(scenario) == ["ok", final]


def test_the_election_restriction_saves_the_missed_write(code):
    blind, raft = (demos.missed_write(server) for server in (code.VotesBlindly, code.Raft))
    assert [statuses(blind), statuses(raft)] == [["ok", "violated"], ["ok", "ok"]]
    assert logs_at(blind, stops.BLIND_VOTE)["Elected"] == [*["x=1 y=2"] * 4, "x=1"]
    assert logs_at(raft, stops.REFUSED_VOTE)["Repair"] == ["x=1 y=2"] * 5
    assert [op.status for op in raft.run(1).history()] == ["ok", "ok", "fail"]


def test_the_narration_of_replication_is_true(code):
    logs = logs_at(demos.replication(code.Raft), stops.REPLICATION)
    assert logs["Append"] == ["x=1?", "", "", "", ""]
    assert logs["Commit"] == ["x=1", *["x=1?"] * 4]
    assert logs["Majority"] == logs["Mismatch"] == [*["x=1 y=2"] * 4, "x=1"]
    assert logs["Repair"] == ["x=1 y=2"] * 5


def test_a_local_read_is_stale_and_a_read_through_the_log_is_not(code):
    assert statuses(demos.deposed_leader(code.LocalReads)) == ["ok", "violated"]
    assert statuses(demos.deposed_leader(code.LogReads)) == ["ok", "ok"]
    logs = logs_at(demos.deposed_leader(code.LocalReads), stops.DEPOSED)
    assert logs["Stale read"] == ["x=1 y=9?", *["x=1 x=2"] * 4]
    assert logs["Healed"] == ["x=1 x=2"] * 5


def test_figure_8_replaces_a_committed_entry_only_without_the_commit_rule(code):
    servers = (code.CountsCopies, code.Raft, code.NoOpRaft)
    assert [statuses(demos.figure8(server))[1] for server in servers] == ["violated", "ok", "ok"]
    fates = [demos.fate_of_x(demos.figure8(server).run(1)) for server in servers]
    assert fates == [*["s5 leads, and x is overwritten"] * 2, "s2 leads, and x survives"]
    logs = logs_at(demos.figure8(code.CountsCopies), stops.FIGURE8)
    assert logs["x on a majority"] == ["x=1", "x=1", "x=1", "", "y=2?"]


@pytest.mark.parametrize("scenario", [demos.deaf_follower, demos.partial_partition])
def test_prevote_keeps_the_first_leader(code, scenario):
    assert len(demos.leaders(scenario(code.Raft).run(1))) >= 3
    assert demos.leaders(scenario(code.PreVoteRaft).run(1)) == ["s1"]


@pytest.mark.parametrize("variant", ["Raft", "NoOpRaft", "PreVoteRaft", "Both"])
def test_the_lessons_raft_is_safe_under_random_faults(code, variant):
    server = type("Server", (getattr(code, variant),), {"on_read": code.LogReads.on_read})
    clients = {
        f"c{name}": Client(
            operations=tuple(
                Op("read", "x", to=name) if n % 2 else Op("write", "x", f"{name}.{n}", name)
                for n in range(12)
            ),
            think=120,
            timeout=150,
        )
        for name in demos.FIVE[:3]
    }
    scenario = replace(
        demos.election(server),
        nodes=clients | dict.fromkeys(demos.FIVE[:3], server()),
        duration=2000,
        network=Network(10),
        faults=(),
        checks=(one_leader, linearizable, demos.committed_entries_survive),
    )
    faults = Schedule(("Crash", "Partition", "Cut", "Duplicate", "Delay"), (2, 5), demos.FIVE[:3])
    assert sum(op.status == "ok" for op in scenario.run(1).history()) >= 5
    assert not hunt(lambda seed: scenario, range(40), faults)


def test_the_exercise_fails_until_it_is_solved(code):
    given = run_cell("11-consensus", "missions-fix")
    assert next(given.my_figure()).endswith(": violated")
    printed = solved("11-consensus", "missions-fix", r"return count >= 3.*", code)
    assert [line.split(": ")[1] for line in printed.splitlines()] == ["ok", "['s1', 's2']"]


def test_experiment_1_the_deposed_leader(code):
    local, logged = (demos.long_partition(one).run(1) for one in (code.LocalReads, code.LogReads))
    assert sum(op.f == "read" for op in local.history()) == 100
    assert [stale_between(run, 1000, 6000) for run in (local, logged)] == [96, 0]


def test_prevote_and_check_quorum_fix_one_fault_each(code):
    assert run_cell("11-consensus", "e3-reveal").outcomes == {"11-consensus/E3": 67}
    servers = (code.Raft, code.PreVoteRaft, code.CheckQuorumRaft, code.Both)
    for leader, writes in (("s1", [40, 50, 40, 50]), ("s5", [0, 0, 34, 43])):
        runs = [demos.deaf_server(server, 5, leader).run(1) for server in servers]
        assert [demos.answered(run, 1000, 6000) for run in runs] == writes


@pytest.mark.parametrize(
    ("timeout", "heartbeat", "delay", "ms"), [(150, 50, 0.5, 156.5), (200, 25, 5, 242.5)]
)
def test_law_of_elections(code, timeout, heartbeat, delay, ms):
    assert formulas.election_ms(timeout, timeout, heartbeat, delay) == ms
    options = {"election_timeout": (timeout, 2 * timeout), "heartbeat": heartbeat}
    assert mean(demos._failovers(code.Raft, delay, 100, **options)) == pytest.approx(ms, rel=0.05)


def test_a_heartbeat_slower_than_the_timeout_causes_elections(code):
    for heartbeat, stable in ((50, True), (400, False)):
        nodes = demos._led_by("s1", code.Raft, heartbeat=heartbeat)
        calm = replace(demos.election(code.Raft), nodes=nodes, faults=())
        assert (demos.leaders(calm.run(1)) == ["s1"]) == stable


class TestEdit(EditTests):
    lesson = "11-consensus"
    edit = ("count > (len(self.peers) + 1) / 2", "count > len(self.peers)")
    reveals = "e1-reveal"
