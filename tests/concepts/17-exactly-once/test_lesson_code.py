"""What lesson 17 says about the classes that it defines."""

from dataclasses import replace

import pytest
from lesson_code_support import EditTests, cells_of, lesson_code

from dsviz import Crash, Network, Pause, Restart
from dsviz.concepts.exactly_once import cluster, demos, stops
from dsviz.draw.data import sections_at
from dsviz.narration import _locate, sent

SLUG = "17-exactly-once"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-brokers", "e1-code", "e1-swap", "idea-code", "idea-own-markers", "idea-trusting")
    return lesson_code(SLUG, *cells, "e2-code", "e3-fix", "e2-email-fix")


def crash_after(demo, processor, written, records):
    """Return `batches` in which p1 crashes after so many results, and p2 takes over."""
    calm = demo.batches(processor, records)
    at = demos._written(calm, written)
    p2 = demos._configured(processor, generation=2, joins_at=at + 100)
    return replace(calm, nodes={**calm.nodes, "p2": p2}, faults=(Crash("p1", at=at),))


def at_stops(scenario, narration):
    """Return what each node shows at each stop, by the node's name."""
    run, found = scenario.run(1, views=True), []
    for at, _ in _locate(narration, run):
        state = {}
        for section in sections_at(run.views, at, places=20):
            for row in section["rows"]:
                cells = [":".join(filter(None, cell[:2])) for cell in row["cells"]]
                markers = [text for text, _ in row.get("markers", ())]
                shown = {"in": markers, "out": cells + markers, "ctl": cells[1:]}
                state[row["node"]] = " ".join(shown.get(row["node"], cells))
        found.append(state)
    return found


def test_results_and_offset_count_only_after_the_markers(code):
    init, opened, pending, decided, done = at_stops(
        code.demo.calm(code.Processor()), stops.TRANSACTION
    )
    assert init["ctl"] == "1 Empty"
    assert (opened["rc"], opened["ru"]) == ("", "Ann Bob")
    assert pending["in"] == "committed 0 open 2"
    assert (decided["ctl"], decided["out"]) == ("1 Prepare Commit", "Ann:open Bob:open LSO 0")
    assert (done["in"], done["rc"], done["ctl"]) == ("committed 2", "Ann Bob", "1 Complete Commit")


def test_a_coordinator_that_crashes_after_the_commit_point_finishes_the_job(code):
    faults = [Crash("ctl", at=115), Restart("ctl", at=130)]
    views = code.demo.calm(code.Processor()).run(1, faults=faults, views=True).views
    log = next(one for one in sections_at(views, 160) if one["title"] == "Transaction log")
    assert [cell[0] for cell in log["rows"][0]["cells"][2:]] == ["Complete Commit"]


def test_a_crash_causes_duplicates_only_without_a_transaction(code):
    plain = code.demo.crash(code.PlainProcessor())
    crashed, _, done = at_stops(plain, stops.REPEATED_BATCH)
    assert (crashed["in"], crashed["rc"], done["rc"]) == (
        "committed 0",
        "Ann Bob",
        "Ann Bob Ann Bob",
    )
    assert demos.no_duplicates(plain.run(1)).at == 182
    crashed, aborted, done = at_stops(code.demo.crash(code.Processor()), stops.TAKEOVER)
    assert (crashed["out"], crashed["rc"]) == ("Ann:open Bob:open", "")
    assert aborted["out"] == "Ann:aborted Bob:aborted abort"
    assert (aborted["ctl"], done["rc"]) == ("2 Complete Abort", "Ann Bob")


def test_only_read_uncommitted_gets_aborted_records(code):
    opened, aborted, done = at_stops(
        code.demo.retry(code.UnluckyProcessor(failing=(1,))), stops.RETRY
    )
    assert (opened["ru"], aborted["out"]) == ("Ann Bob", "Ann:aborted Bob:aborted abort LSO 3")
    assert (done["rc"], done["ru"]) == ("Ann Bob", "Ann Bob Ann Bob")


def test_an_open_transaction_blocks_other_records_until_it_times_out(code):
    _, blocked, done = at_stops(code.demo.abandoned(code.Processor()), stops.LEFT_OPEN)
    assert (blocked["rc"], blocked["ru"], done["rc"]) == ("", "Ann Bob fee tax", "fee tax")


def test_a_zombie_commits_unless_its_generation_is_checked(code):
    unsafe = code.demo.zombie(code.Processor(), cluster.Input())
    frozen, replaced, done = at_stops(unsafe, stops.ZOMBIE_COMMITS)
    assert frozen["out"] == "Ann:open"
    assert (replaced["in"], replaced["rc"]) == ("committed 2", "")
    assert (done["in"], done["rc"]) == ("committed 1", "Ann Ann Bob")
    *_, done = at_stops(
        code.demo.zombie(code.Processor(), code.FencingInput()), stops.ZOMBIE_ABORTS
    )
    assert (done["in"], done["rc"]) == ("committed 2", "Ann Bob")
    assert done["out"].startswith("Ann:aborted Ann:committed")


def test_committing_the_offset_first_skips_a_click(code):
    scenario = code.demo.crash(code.OffsetFirst())
    _, done = at_stops(scenario, stops.SKIPPED_CLICK)
    assert (done["in"], done["rc"]) == ("committed 2", "Ann")
    assert [verdict.ok for verdict in scenario.judge(scenario.run(1))] == [True, False]


def test_only_a_coordinator_recovers_from_a_crash_between_the_markers(code):
    _, torn, _, done = at_stops(code.demo.crash(code.MarkingProcessor()), stops.ONE_MARKER)
    assert (torn["in"], torn["rc"]) == ("committed 0 open 2", "Ann Bob")
    assert done["rc"] == "Ann Bob Ann Bob"
    _, torn, done = at_stops(code.demo.coordinator_crash(code.Processor()), stops.RECOVERY)
    assert (torn["in"], torn["rc"]) == ("committed 0 open 2", "Ann Bob")
    assert (done["in"], done["out"]) == ("committed 2", "Ann:committed Bob:committed commit commit")


def test_only_the_epoch_stops_a_zombie_with_the_same_id(code):
    for brokers, charges in ((code.trusting, 4), (code.demo, 2)):
        assert len(demos.results(brokers.crash(code.Processor()).run(1))) == 2
        assert len(demos.results(brokers.freeze(code.Processor()).run(1))) == charges


def test_analytics_counts_the_aborted_charges(code):
    _, done = at_stops(code.demo.crash(code.Processor(), analytics=True), stops.TWO_READERS)
    assert (done["rc"], done["ru"], done["ctl"][0]) == ("Ann Bob", "Ann Bob Ann Bob", "3")


def test_a_crash_repeats_one_batch(code):
    for processor, count in ((code.PlainProcessor(), 10), (code.Processor(), 0)):
        run = crash_after(code.demo, processor, 30, 100).run(1)
        assert (demos.duplicates(run), len(demos.results(run))) == (count, 100 + count)


def test_six_aborted_batches_are_read_too(code):
    run = code.demo.batches(code.UnluckyProcessor(), 600).run(1)
    assert (len(demos.results(run, "ru")), len(demos.results(run))) == (660, 600)
    ends = [event.data.outcome for event in run.select("deliver", kind="end_txn")]
    assert (len(ends), ends.count("Abort")) == (66, 6)


def test_a_zombie_repeats_one_batch_and_moves_the_offset_back(code):
    run = code.demo.freeze_after(code.Processor(), cluster.Input(), 100, 130).run(1)
    assert demos.outcome(run) == "Ten duplicates, and the committed offset moves back"
    assert "from 130 to 100" in demos.offsets_grow(run).sentence
    assert demos.outcome(code.fenced) == "One result per record"


@pytest.mark.parametrize("same_id", [True, False])
def test_either_fence_is_enough_whenever_p1_freezes(code, same_id):
    source = cluster.Input() if same_id else code.FencingInput()
    scenario = code.demo._takeover(code.Processor(), source, same_id, records=6)
    for at in range(40, 140, 5):
        run = scenario.run(1, [Pause("p1", at=at, duration=400)])
        assert demos.results(run) == tuple("ABCDEF"), at


def test_the_share_of_harmful_crashes_is_that_of_the_window(code):
    scenario = code.demo._takeover(code.PlainProcessor(), cluster.Input(), records=4)
    calm = scenario.run(1)
    first, _, second, _ = (int(time) for time in sent("produce")(calm))
    window = min(sent("commit_offset")(calm)) - first
    runs = (scenario.run(1, [Crash("p1", at=at + 0.5)]) for at in range(first, second))
    assert sum(demos.duplicates(run) > 0 for run in runs) == window


def test_duplicated_messages_change_nothing(code):
    scenario = code.demo._takeover(code.Processor(), code.FencingInput(), records=6)
    run = replace(scenario, network=Network(5, duplicate=1.0)).run(1)
    assert demos.results(run, "ru") == demos.results(run) == tuple("ABCDEF")


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("self.produce(charge_for(click))  # the first write", "pass")
    reveals = "e1-reveal"


@pytest.mark.parametrize(
    ("key", "printed"),
    [
        ('key = f"{self.name}/{position}"', "Two emails"),
        ('key = "clicks/0"', "No email was sent"),
        ('key = f"clicks/0/{position}"', "no violation in 50 runs"),
    ],
)
def test_only_a_key_that_identifies_the_record_sends_each_email_once(code, capsys, key, printed):
    cells = cells_of(SLUG)
    assert (key in cells["e2-email-solution"]) == printed.startswith("no violation")
    exec(cells["e2-email-fix"].replace('key = f"{self.name}/{position}"', key), dict(vars(code)))
    said = capsys.readouterr().out
    assert printed in said
    assert "raised" not in said
