"""What lesson 19 says about the classes that it defines."""

from itertools import permutations
from types import MappingProxyType

import pytest
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import Player
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.log_based_storage import cluster, demos, stops
from dsviz.draw.data import sections_at
from dsviz.sim.faults import Crash, PowerLoss, Restart

SLUG = "19-log-based-storage"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-log", "idea-code", "e6-code", "e1-code", "e1-fix", "e3-code", "e4-code")
    return lesson_code(SLUG, *cells, "e3-reveal", "e3-fix")


def at_stops(scenario, narration):
    """Return the text of each row of the data views, by its label, at each stop."""
    views, found = scenario.run(1, views=True).views, []
    for at, _, _ in Player(scenario, 1, stops=narration)._guide.stops:
        state = {}
        for section in sections_at(views, at):
            rows = [(row, [c[0] for c in row["cells"] if c]) for row in section["rows"]]
            if section["kind"] == "table":
                state[section["title"]] = dict(cells for _, cells in rows)
            else:
                state |= {row["label"]: " ".join(cells) for row, cells in rows}
        found.append(state)
    return found


def test_all_stops_are_shown_and_changed_code_turns_them_off(code):
    def shown(scenario, narration):
        return [stop.name for stop in Player(scenario, 1, stops=narration)._guide.stops]

    class NeverCompacts(code.LsmTree):
        def on_timer_compact(self):
            pass

    for scenario, narration in (
        (demos.prices(code.LsmTree()), stops.PRICES),
        (demos.prices(code.LsmTree()), stops.PRICES[3:]),
        (demos.six_prices(code.PriceLog()), stops.SCAN),
        (demos.six_prices(code.LsmTree()), stops.FLUSH),
        (demos.delete_kiwi(code.ErasingTree()), stops.ERASED),
        (demos.flushes_only(code.LsmTree()), stops.PILE),
        (demos.steady_writes(code.PacedTree()), stops.BENCHMARK),
        (demos.three_deletes(code.PartialTree()), stops.PARTIAL_COMPACTION),
        (demos.steady_writes(code.PacedTree(stop_at=4), 40), stops.BACKLOG),
        (demos.crash_in_compaction(code.TidyTree()), stops.CRASH_IN_COMPACTION),
    ):
        assert len(shown(scenario, narration)) == len(narration)
    assert shown(demos.prices(NeverCompacts()), stops.PRICES[3:]) == []
    careful = demos.three_deletes(code.CarefulTree())
    assert shown(careful, stops.PARTIAL_COMPACTION) == []
    safe = demos.crash_in_compaction(code.LsmTree())
    assert shown(safe, stops.CRASH_IN_COMPACTION) == []


def test_tombstones_and_hidden_records_are_marked_and_a_key_keeps_its_color(code):
    player = Player(demos.prices(code.LsmTree()), 1, stops=stops.PRICES)
    on_disk = sections_at(player.trace.views, player._guide.stops[3].at)[1]
    looks = {cell[0]: cell[2:] for row in on_disk["rows"] for cell in row["cells"]}
    assert (looks["kiwi=5"], looks["kiwi=3"]) == ([0], [0, "shadowed"])
    assert (looks["fig=DEL"], looks["fig=2"]) == ([1, "tombstone"], [1, "shadowed"])


def test_an_old_key_takes_a_scan_of_the_whole_log(code):
    last = at_stops(demos.six_prices(code.PriceLog()), stops.SCAN)[-1]
    assert last["Reads"] == {"kiwi": "1 of 6", "pear": "6 of 6"}


def test_erasing_a_key_uncovers_its_old_price(code):
    assert demos.last_read(demos.delete_kiwi(code.ErasingTree()).run(1)) == "a price of 3"
    assert demos.last_read(demos.delete_kiwi(code.LsmTree()).run(1)) == "not found"


def test_without_compaction_files_and_dead_records_pile_up(code):
    last = at_stops(demos.flushes_only(code.LsmTree()), stops.PILE)[-1]
    assert list(last["Read path for pear"].values()) == ["not there"] * 3 + ["pear=4"]
    files = [[cell.split("=") for cell in last[f"L0 #{n}"].split()] for n in (1, 2, 3)]
    records = [record for file in files for record in file]
    live = [value for value in dict(records).values() if value != "DEL"]
    assert (len(records), len(dict(records)), len(live)) == (12, 7, 5)
    assert sum(cluster.SSTable("", file).covers("pear") for file in files) == 2


def test_keys_move_through_a_flush_and_a_compaction(code):
    states = at_stops(demos.prices(code.LsmTree()), stops.PRICES)
    written, flushed, updated, two, compacted, third, read = states
    first = "fig=2 kiwi=3 pear=4 plum=6"
    assert written == {"memtable": first, "WAL": "pear=4 fig=2 plum=6 kiwi=3"}
    assert flushed == {"memtable": "", "WAL": "", "L0 #1": first}
    assert updated["memtable"] == "fig=DEL kiwi=5 lime=1"
    assert (two["L0 #2"], two["L0 #1"]) == ("date=7 fig=DEL kiwi=5 lime=1", first)
    level_1 = {"L1 #3": "date=7 kiwi=5 lime=1", "L1 #4": "pear=4 plum=6"}
    assert compacted == {"memtable": "", "WAL": "", **level_1}
    assert third == compacted | {"L0 #5": "apple=2 date=DEL lime=8 plum=9"}
    assert read["memtable"] == read["WAL"] == "mango=6"
    assert list(read["Read path for pear"].items()) == [
        ("memtable", "not there"),
        ("L0 #5", "Bloom: no"),
        ("L1 #3", "range: no"),
        ("L1 #4", "pear=4"),
    ]


def test_the_lsm_tree_returns_the_latest_value_under_random_faults(code):
    faults = Schedule(("Crash", "PowerLoss"), (1, 3), ("s",), since=0.1, until=0.7, longest=0.05)
    found = code.hunt(lambda seed: demos._busy(seed, code.LsmTree()), range(150), faults)
    assert str(found).startswith("No violation found")
    assert "raised" not in str(found)


def test_a_dropped_tombstone_brings_the_key_back(code):
    for tree, found in (
        (code.LsmTree, "none"),
        (code.PartialTree, "date"),
        (code.CarefulTree, "none"),
    ):
        assert demos.found(demos.three_deletes(tree()).run(1)) == found


def test_a_full_level_0_stalls_the_writer(code):
    assert code.rates == "10 and 4"
    assert demos.report(code.bench) == "4.3 MB/s in minute 10, and the slowest put took 16 s"
    at, files = max(code.bench.shown("s", "files"), key=lambda point: point[1])
    assert (round(at / 60_000), files) == (6, 36)
    states = at_stops(demos.steady_writes(code.PacedTree()), stops.BENCHMARK)
    assert [state["Write path"]["puts"] for state in states] == ["running", "running", "stalled"]
    enough = demos.steady_writes(code.PacedTree(bandwidth=10 * 20), 120).run(1)
    assert max(files for _, files in enough.shown("s", "files")) <= 2


def test_backpressure_replaces_the_stall_with_short_delays(code):
    assert demos.report(code.throttled) == "4.0 MB/s in minute 10, and the slowest put took 4 s"
    assert max(files for _, files in code.throttled.shown("s", "files")) in (20, 21)


def compaction_sizes(code, keys, batch):
    """Return the records that each compaction reads and writes, with one after every flush."""
    sizes = []

    class Eager(code.LsmTree):
        def schedule_compaction(self):
            before = sum(len(table.records) for table in self.l0 + self.l1)
            self.on_timer_compact()
            sizes.append((before, sum(len(table.records) for table in self.l1)))

    work = cluster.changes([(str(key), 1) for key in keys], 200)
    cluster.stored("sizes", work, Eager(memtable_limit=batch), 200 * len(work)).run(1)
    return sizes


@pytest.mark.parametrize(("batch", "r"), [(25, 0.2), (100, 0.5)])
def test_compacting_at_a_share_of_dead_records(code, batch, r):
    held, copied = compaction_sizes(code, [*range(100)] * 2, batch)[-1]
    assert ((batch + copied) / batch, held / copied) == (1 / r, 1 / (1 - r))


def test_a_level_that_fills_in_ten_merges(code):
    assert sum(written for _, written in compaction_sizes(code, range(40), 4)) / 40 == 5.5


def test_the_bloom_filter_rules_out_99_percent():
    table = cluster.SSTable("#1", [(f"{n:05}", 1) for n in range(0, 10_000, 2)])
    passed = sum(table.may_contain(f"{n:05}") for n in range(1, 10_000, 2))
    assert round(100 * passed / 5000) == 1


@pytest.mark.parametrize("stop", [Crash, PowerLoss])
def test_what_a_crash_leaves_behind_is_deleted(code, stop):
    class Watched(code.LsmTree):
        shows = ("orphans",)

        @property
        def orphans(self):
            return sum(bool(self.disk.read(f"#{n}")) for n in range(9)) - len(self.l0 + self.l1)

    for at in range(122, 134):
        run = demos.two_flushes(Watched()).run(1, [stop("s", at + 0.5), Restart("s", 160)])
        assert (demos.keys_found(run), run.shown("s", "orphans")[-1][1]) == (6, 0)


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("return False", "return True")
    reveals = "e1-reveal-reads"
    settings = MappingProxyType({"careful": False})


def test_deleting_the_inputs_first_loses_all_but_the_wal(code):
    crash = demos.crash_in_compaction(code.TidyTree())
    assert demos.keys_found(crash.run(1)) == 1
    flushed, before, restarted = at_stops(crash, stops.CRASH_IN_COMPACTION)
    assert flushed["L0 #1"] == before["L0 #1"] == "fig=2 kiwi=3 pear=4 plum=6"
    assert (before["L0 #2"], before["WAL"]) == ("date=7 fig=DEL kiwi=5 lime=1", "mango=6")
    del restarted["Read path for plum"]
    missing = dict.fromkeys(("L0 #2", "L0 #1"), "missing")
    assert restarted == {"memtable": "mango=6", "WAL": "mango=6", **missing}
    lost = Player(crash, 1)._first.lamps[0]["marks"]["lost"]
    assert [ghost["text"] for ghost in lost] == ["pear=4", "plum=6", "kiwi=5", "lime=1", "date=7"]
    assert demos.keys_found(demos.crash_in_compaction(code.LsmTree()).run(1)) == 6


def test_the_solution_is_the_only_order_that_passes(code):
    printed = solved(SLUG, "e4-fix", r"(?s)self\.delete_files.*sync_files\(new\)", code)
    assert printed.startswith("The search found no violation in 150 runs")
    assert "raised" not in printed
    for order in list(permutations(("sync", "save", "delete")))[1:]:

        class Reordered(code.LsmTree):
            def install(self, new, obsolete, order=order):
                steps = {
                    "sync": lambda: self.sync_files(new),
                    "save": self.save_manifest,
                    "delete": lambda: self.delete_files(obsolete),
                }
                for step in order:
                    steps[step]()

        scenario = demos.two_flushes(Reordered())
        assert code.hunt(lambda seed, made=scenario: made, range(150), demos.FAILURES), order
