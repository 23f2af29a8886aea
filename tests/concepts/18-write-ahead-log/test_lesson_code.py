"""What lesson 18 says about the classes that it defines."""

import pytest
from formulas import write_ahead_log as formulas
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz.concepts.write_ahead_log import audit, demos, stops
from dsviz.concepts.write_ahead_log.demos import _LOAD_BEGINS, _load
from dsviz.concepts.write_ahead_log.format import (
    PAGE,
    Page,
    Record,
    page_of,
    record_of,
)
from dsviz.draw.data import sections_at
from dsviz.narration import Stop, _locate
from dsviz.sim.faults import Crash, PowerLoss
from dsviz.sim.node import Node
from dsviz.trace import Trace

SLUG = "18-write-ahead-log"
AB, BC, CA = "A→B 30", "B→C 20", "C→A 5"
OLD = "100 @0"
INTACT = "acknowledged transfers lost: 0, total balance: 300"


def stopped_under_load(database: Node, power_loss: bool) -> Trace:
    """Run 1,000 transfers per second, and stop the database at 1,500 ms."""
    stop = PowerLoss(("db",), at=1500) if power_loss else Crash("db", at=1500)
    return _load(database, [ms + 0.5 for ms in range(int(_LOAD_BEGINS), 1500)], stop)


@pytest.fixture(scope="module")
def code():
    return lesson_code(SLUG, "idea-code", "e1-code", "e2-code", "e3-fix", "e4-fix", "e5-code")


def at_stops(scenario, narration, seed=1):
    """Return each log, and each page in the buffer pool, the page cache and the disk."""
    trace, found = scenario.run(seed, views=True), []
    for at, _ in _locate(narration, trace):
        state = {}
        for section in sections_at(trace.views, at, places=20):
            for row in section["rows"]:
                cells = [cell[0] for cell in row["cells"]]
                state |= (
                    {row["label"]: cells} if section["kind"] == "log" else {cells[0]: cells[1:]}
                )
        found.append(state)
    return found


def logs(state):
    return state["acked"], state["page cache"], state["disk"]


def pool(state):
    return [state[account][0] for account in "ABC"]


def test_an_ordinary_recovery_redoes_the_log_after_the_checkpoint(code):
    scenario = demos.recovery(code.Database())
    append, commit, checkpoint, before, restart, redo, _ = at_stops(scenario, stops.RECOVERY)
    assert (logs(append), pool(append)) == (([], [AB], []), ["70 @1", "130 @1", OLD])
    assert (logs(commit), commit["A"]) == (([AB], [AB], [AB]), ["70 @1", OLD, OLD])
    assert (checkpoint["disk"], checkpoint["A"]) == (["deleted"], ["70 @1"] * 3)
    assert logs(before) == ([AB, BC], ["deleted", BC, CA], ["deleted", BC])
    assert (restart["page cache"], pool(restart)) == (["deleted", BC], pool(checkpoint))
    assert pool(redo) == ["70 @1", "110 @2", "120 @2"]
    assert demos.report(scenario.run(1)) == INTACT


def test_asynchronous_commit_survives_a_kill_but_not_a_power_loss(code):
    scenario = demos.kill_then_power_loss(code.AsyncDatabase())
    acked, killed, exposed, lost = at_stops(scenario, stops.KILL_AND_POWER)
    assert logs(acked) == logs(killed) == ([AB], [AB], [])
    assert pool(killed) == [OLD] * 3
    assert logs(exposed) == ([AB, BC, CA], [AB, BC, CA], [AB])
    assert logs(lost) == ([AB, BC, CA], [AB], [AB])
    cell = run_cell(SLUG, "e1-reveal-result")
    assert (cell.outcomes, demos.total(cell.stopped)) == ({f"{SLUG}/E7": 2}, 300)


def test_without_a_log_either_order_leaves_half_a_transfer():
    scenario = demos.between_pages(run_cell(SLUG, "idea-no-log").NoLogDatabase())
    on_disk = [[state[a][1] for a in "ABC"] for state in at_stops(scenario, stops.NO_LOG)]
    assert on_disk == [["100"] * 3, ["70", "100", "100"], ["70", "100", "100"]]
    swap = ("(source, -amount), (target, amount)", "(target, amount), (source, -amount)")
    swapped = demos.between_pages(run_cell(SLUG, "idea-no-log", swap).NoLogDatabase())
    assert (demos.total(scenario.run(1)), demos.total(swapped.run(1))) == (270, 330)


def test_redo_debits_twice_unless_it_compares_lsns(code):
    cell, seed = run_cell(SLUG, "e8-reveal"), demos.LOG_FIRST_SEED
    assert cell.outcomes[f"{SLUG}/E8"] == 40
    restart, twice = at_stops(cell.replayed, stops.PAID_TWICE, seed)
    same, once = at_stops(demos.early_checkpoint(code.Database(), at=88), stops.PAID_ONCE, seed)
    assert same == restart
    assert (restart["disk"], pool(restart)) == ([AB], ["70 @1", OLD, OLD])
    assert (pool(twice), pool(once)) == (["40 @1", "130 @1", OLD], ["70 @1", "130 @1", OLD])


def test_waiting_for_the_sync_loses_nothing_at_any_moment(code):
    assert demos.runs_with_loss(code.AsyncDatabase()) == 145
    assert demos.runs_with_loss(code.Database()) == 0


def test_a_retry_loses_a_transfer_and_a_panic_does_not(code):
    committed, retried, lost = at_stops(demos.failed_sync(code.RetryingDatabase()), stops.RETRY)
    assert logs(committed) == ([AB], [AB], [AB])
    assert (retried["disk"], retried["A"]) == (["deleted"], ["70 @1", "70 @1", OLD])
    assert lost["A"] == [OLD] * 3
    restart, recovered = at_stops(demos.failed_sync(code.Database()), stops.PANIC)
    assert restart["disk"] == [AB]
    assert pool(recovered) == ["70 @1", "110 @2", "120 @2"]


def test_skipping_a_torn_record_overdraws_an_account_and_stopping_does_not(code):
    seed = demos.TORN_LOG_SEED
    syncing, hole, skipped = at_stops(demos.torn_log(code.Database()), stops.SKIP, seed)
    assert [len(log) for log in logs(syncing)] == [1, 3, 1]
    assert hole["disk"] == ["A→B 10", "damaged", "C→B 150"]
    assert skipped["C"][0] == "-50 @3"
    same, stopped = at_stops(demos.torn_log(code.PrefixDatabase()), stops.PREFIX, seed)
    assert same == hole
    assert (stopped["disk"], pool(stopped)) == (["A→B 10"], ["90 @1", "110 @1", OLD])


def test_the_solution_refuses_only_the_corrupt_log(code):
    assert "lost: 2" in demos.report(demos.corrupt_log(code.PrefixDatabase()).run(1))
    printed = solved(SLUG, "e3-corrupt-fix", r"was_synced = False.*", code)
    assert printed == f"Corrupt log: refuses to start\nTorn log: {INTACT}\n"


def test_a_torn_page_needs_a_full_page_image(code):
    seed, plain = demos.TORN_PAGE_SEED, demos.torn_page(code.PrefixDatabase())
    assert at_stops(plain, stops.TORN_PAGE, seed)[1]["A"][2] == "100 @1"
    assert demos.total(plain.run(seed)) == 330
    imaged = demos.torn_page(code.FullPageDatabase())
    torn, repaired = at_stops(imaged, stops.FULL_PAGE, seed)
    assert (torn["A"][2], torn["disk"]) == ("100 @1", [f"{AB} +img"])
    assert pool(repaired) == ["70 @1", "130 @1", OLD]
    assert {demos.report(imaged.run(other)) for other in range(50)} == {INTACT}


def test_writing_pages_before_the_log_leaves_half_a_transfer(code):
    seed, early = demos.PAGES_FIRST_SEED, demos.early_checkpoint(code.PagesFirstDatabase())
    before, half, _ = at_stops(early, stops.PAGES_FIRST, seed)
    assert logs(before) == ([], [AB], [])
    assert (half["A"][2], half["B"][2], half["disk"]) == ("70 @1", OLD, ["damaged"])
    assert demos.total(early.run(seed)) == 270
    safe = demos.early_checkpoint(code.PrefixDatabase())
    assert {demos.report(safe.run(other)) for other in range(50)} == {INTACT}


def test_the_original_order_finishes_the_same_half_written_transfer(code):
    scenario = demos.early_checkpoint(code.Database(), at=88)
    (end,) = at_stops(scenario, [Stop(scenario.duration, "End", "")], demos.LOG_FIRST_SEED)
    assert (end["A"][2], end["B"][2], pool(end)) == ("70 @1", OLD, ["70 @1", "130 @1", OLD])


def test_a_kill_loses_nothing_and_a_power_loss_500(code):
    killed = stopped_under_load(code.AsyncDatabase(), power_loss=False)
    unplugged = stopped_under_load(code.AsyncDatabase(), power_loss=True)
    assert (demos.missing(killed), demos.missing(unplugged)) == (0, 500)
    assert demos.total(unplugged) == 300
    assert audit.recovers_a_prefix(unplugged).ok


def test_a_hole_is_not_a_prefix():
    cell = run_cell(SLUG, "e3-reveal-result")
    assert cell.outcomes == {f"{SLUG}/E6": "a balance is negative"}
    assert not audit.recovers_a_prefix(cell.skipped).ok


def test_only_a_retry_reports_success(code):
    for database, result in ((code.RetryingDatabase(), "success"), (code.Database(), "a crash")):
        assert demos.after_error(demos.failed_sync(database).run(1)) == result


def test_recovery_can_be_interrupted(code):
    for at in range(101, 135, 3):
        faults = [*demos._outage(70), *demos._outage(at, torn=True)]
        trace = demos._bank("Twice", code.Database(), [(30, "A", "B", 30)], faults).run(at)
        assert demos.balances(trace) == {"A": 70, "B": 130, "C": 100}


def test_the_checks_are_undecided_without_a_restart(code):
    scenario = demos.recovery(code.Database())
    verdicts = scenario.judge(scenario.run(0, scenario.faults[:1]))
    assert {verdict.status for verdict in verdicts} == {"undecided"}


def test_group_commit_follows_the_formula():
    for rate, latency in run_cell(SLUG, "law-plot").points:
        assert latency == pytest.approx(formulas.group_commit(rate, 5).mean, abs=0.15)
    each = run_cell(SLUG, "idea-sync-each").SyncEachDatabase()
    assert demos.throughput(demos.random_load(each, 1000)) == pytest.approx(200, abs=2)
    assert round(demos.throughput(run_cell(SLUG, "e1-fix").grouped)) == 997


def test_undo_keeps_only_the_committed_transaction():
    assert run_cell(SLUG, "deeper-undo-run").pages == {"A": 70, "B": 130, "C": 100}


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("self.when_durable(lambda:", "self.sync_log(); self.when_durable(lambda:")
    reveals = "e1-reveal-result"


def test_the_laws_of_a_commit_delay_and_of_separate_syncs():
    assert formulas.group_commit(1000, 5, delay_ms=2) == pytest.approx((7.0, 8.5, 11.93), rel=0.01)
    assert (formulas.sync_each(150, 5), formulas.sync_each(200, 5)) == (12.5, float("inf"))


def test_full_page_images_cost_less_the_more_often_a_page_is_changed():
    factors = [formulas.full_page_factor(10**k) for k in (4, 5, 6)]
    assert factors == pytest.approx([79, 53, 9.2], rel=0.01)
    assert formulas.redo_seconds(4.8e9, 80e6) == 60


# Bytes ------------------------------------------------------------------------------------------

RECORD = Record(7, 5, "A", "B", 12, {"A": Page(6, 125, 3).packed()})


def test_a_record_and_a_page_come_back_as_they_were():
    assert record_of(RECORD.packed()) == RECORD
    page = Page(2**40, -17, 9)
    assert (len(page.packed()), page_of(page.packed())) == (PAGE, page)


def test_every_damaged_byte_is_noticed():
    whole = RECORD.packed()
    for at in (*range(40), len(whole) // 2, len(whole) - 1):
        damaged = whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :]
        assert record_of(damaged) is None, f"byte {at}"
    for length in (0, 10, 23, 24, 100, len(whole) - 1):
        assert record_of(whole[:length]) is None
    assert record_of(whole + b"\0") is None
