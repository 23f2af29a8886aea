"""What lesson 04 says about the classes that it defines."""

import pytest
from lesson_code_support import EditTests, cells_of, lesson_code, solved

from dsviz import sweep
from dsviz.answers._options import same_option
from dsviz.check.measures import latencies, stale_between, stale_reads
from dsviz.concepts.quorum import demos
from dsviz.draw.data import sections_at


@pytest.fixture(scope="module")
def code():
    return lesson_code("04-quorum", "idea-code", "e2-fix", "e2-async-run", "e3-code")


def shown(scenario, at):
    """Return the last cell of each replica's row, and all the cells of each set."""
    sections = {one["title"]: one for one in sections_at(scenario.run(1, views=True).views, at)}
    held = [row["cells"][-1][0] for row in sections["Replicas"]["rows"]]
    titles = {"write": "Write set", "read": "Read set"}
    return held, {
        f"{row['label']} {kind}": [cell[0] for cell in row["cells"]]
        for kind, title in titles.items()
        for row in sections[title]["rows"]
    }


def test_no_read_is_stale_exactly_where_the_sets_overlap(code, capsys):
    exec(cells_of("04-quorum")["idea-settings"], dict(vars(code)))
    rows = [line.split()[3:] for line in capsys.readouterr().out.splitlines()[2:]]
    safe = [(w, r) for w in (1, 2, 3) for r in (1, 2, 3) if rows[w - 1][r - 1] == "0"]
    assert safe == [(1, 3), (2, 2), (2, 3), (3, 1), (3, 2), (3, 3)]


def test_a_read_that_goes_back_in_time_misses_no_acknowledged_write(code):
    trace = code.cluster.partial_write(code.Coordinator()).run(1, views=True)
    assert demos.told(trace) == "Ann: v2, Bob: v1"
    assert not list(stale_reads(trace.history()))
    # A released notebook offers today's choices, but reveals the outcome with ids.
    assert same_option("04-quorum/E2", "Ann: v2, Bob: v1", "A: v2, B: v1")


def test_the_sets_overlap_in_r2(code):
    held, sets = shown(code.cluster.far_apart(code.Coordinator()), 332)
    assert held == ["v2", "v2", "v1"]
    assert sets == {"C write": ["r1: v2", "r2: v2"], "D read": ["r3: v1", "r2: v2"]}


def test_sets_of_one_replica_do_not_overlap(code):
    scenario = code.cluster.far_apart(code.Coordinator(R=1, W=1))
    assert shown(scenario, 312)[1] == {
        "C write": ["r1: v2"],
        "D read": ["r3: v1"],
    }
    assert demos.told(scenario.run(1)) == "D: v1"


def test_overlap_makes_every_read_fresh_for_less_than_a_millisecond(code):
    fast, safe = (code.cluster.trials(code.Coordinator(R=k, W=k), 3000).run(0) for k in (1, 2))
    assert 1 - len(list(stale_reads(fast.history()))) / 3000 == pytest.approx(0.439, abs=0.02)
    assert not list(stale_reads(safe.history()))
    before, after = (sorted(latencies(trace, "read"))[2970] for trace in (fast, safe))
    assert 0 < after - before < 1


def test_blocking_repair_prevents_the_inversion_for_one_round_trip(code):
    kinds = (code.Coordinator, code.RepairingCoordinator)
    traces = [code.cluster.partial_write(kind()).run(1) for kind in kinds]
    assert [demos.told(trace) for trace in traces] == ["A: v2, B: v1", "A: v2, B: v2"]
    assert [latencies(trace, "read")[0] for trace in traces] == [40, 61]


def test_only_blocking_repair_survives_racing_reads(code):
    kinds = (code.Coordinator, code.BackgroundRepair, code.RepairingCoordinator)
    results = [sweep(code.cluster.racing_reads(kind()), seeds=range(200)) for kind in kinds]
    assert [len(result.failing) for result in results] == [37, 9, 0]


def test_the_solution_of_the_exercise_passes(code):
    printed = solved("04-quorum", "e2-skip-fix", r"if versions\[0\].*", code)
    assert "no violation in 200 runs" in printed


def test_a_sloppy_quorum_is_stale_and_a_strict_one_unavailable(code):
    kinds = (code.SloppyCoordinator, code.Coordinator)
    traces = [code.cluster.long_partition(kind()).run(0) for kind in kinds]
    assert [stale_between(trace, 2000, 7000) for trace in traces] == [50, 0]
    timeouts = [[op for op in trace.history() if op.status != "ok"] for trace in traces]
    assert [sum(op.f == "write" for op in ops) for ops in timeouts] == [0, 60]
    assert (len(timeouts[1]), len(traces[1].history())) == (70, 178)


def test_hints_complete_the_write_set_and_are_handed_off(code):
    scenario = code.cluster.short_partition(code.SloppyCoordinator())
    held, sets = shown(scenario, 242)
    assert held == ["v1", "v1", "v2"]
    assert sets == {"C write": ["r3: v2", "h1: v2"], "D read": ["r1: v1", "r2: v1"]}
    assert shown(scenario, 474)[0] == ["v2"] * 3


class TestEdit(EditTests):
    lesson = "04-quorum"
    edit = ("if msg.version > op.version:", "if False:")
    reveals = "e2-reveal"
