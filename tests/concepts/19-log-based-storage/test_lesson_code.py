"""What lesson 19 says about the classes that it defines."""

from itertools import permutations

import pytest
from lesson_code_support import lesson_code, solved

from dsviz import Player
from dsviz.check.random_search.chaos import Schedule
from dsviz.concepts.log_based_storage import demos, runs, stops
from dsviz.draw.data import sections_at

SLUG = "19-log-based-storage"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e1-code", "e1-fix", "e2-code", "e2-fix", "e4-code")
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


def test_all_stops_are_shown_and_changed_code_hides_the_untrue_ones(code):
    def shown(scenario, narration):
        return [stop.name for stop in Player(scenario, 1, stops=narration)._guide.stops]

    class NeverCompacts(code.LsmTree):
        def on_timer_compact(self):
            pass

    for scenario, narration in (
        (demos.prices(code.LsmTree()), stops.PRICES),
        (demos.deleted_key(code.HastyStore()), stops.DELETED_KEY),
        (demos.paused_consumer(code.RetainingStore()), stops.PAUSED_CONSUMER),
        (demos.small_benchmark(), stops.WRITE_STALL),
        (demos.crash_in_compaction(code.TidyTree()), stops.CRASH_IN_COMPACTION),
    ):
        assert Player(scenario, 1, stops=narration)._view["untrue"] == 0
    assert shown(demos.prices(NeverCompacts()), stops.PRICES)[-1] == "Two files"
    assert shown(demos.deleted_key(code.CarefulStore()), stops.DELETED_KEY) == ["Tombstone"]
    patient = demos.paused_consumer(code.PatientStore())
    assert shown(patient, stops.PAUSED_CONSUMER) == ["Paused", "Deleted", "Retained"]
    safe = demos.crash_in_compaction(code.LsmTree())
    assert shown(safe, stops.CRASH_IN_COMPACTION) == ["Flush", "Before"]


def test_tombstones_and_hidden_records_are_marked_and_a_key_keeps_its_color(code):
    player = Player(demos.prices(code.LsmTree()), 1, stops=stops.PRICES)
    on_disk = sections_at(player.trace.views, player._guide.stops[3].at)[1]
    looks = {cell[0]: cell[2:] for row in on_disk["rows"] for cell in row["cells"]}
    assert (looks["kiwi=5"], looks["kiwi=3"]) == ([0], [0, "shadowed"])
    assert (looks["fig=DEL"], looks["fig=2"]) == ([1, "tombstone"], [1, "shadowed"])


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
    found = code.hunt(lambda seed: runs.busy(seed, code.LsmTree()), range(150), faults)
    assert str(found).startswith("No violation found")
    assert "raised" not in str(found)


def test_a_dropped_tombstone_brings_the_key_back(code):
    hasty = demos.deleted_key(code.HastyStore())
    assert demos.reads(hasty.run(1)) == "nothing, v1"
    before, compacted, restarted = states = at_stops(hasty, stops.DELETED_KEY)
    assert [state["Index entry for k"]["k"] for state in states] == ["#3", "no entry", "#1"]
    assert "k=DEL" in before["#3"]
    assert "k=v1" in restarted["#1"]
    assert "k=" not in compacted["#6"]
    assert not {"#3", "#4"} & compacted.keys()
    assert demos.reads(demos.deleted_key(code.CarefulStore()).run(1)) == "nothing, nothing"


def test_a_paused_consumer_misses_the_delete(code):
    paused = demos.paused_consumer(code.RetainingStore())
    states = at_stops(paused, stops.PAUSED_CONSUMER)
    logs = [" ".join(v for name, v in state.items() if name[0] == "#").split() for state in states]
    of_k = [[record for record in log if record.startswith("k=")] for log in logs]
    assert of_k == [["k=v1"], ["k=v1", "k=DEL"], ["k=DEL"], [], []]
    assert all("k=v1" in state["t"] for state in states)
    latest = dict(record.split("=") for record in logs[-1])
    assert dict(record.split("=") for record in states[-1]["t"].split()) == latest | {"k": "v1"}
    assert demos.reads(demos.paused_consumer(code.PatientStore()).run(1)) == "nothing"


def test_a_full_level_0_stalls_the_writer():
    states = at_stops(demos.small_benchmark(), stops.WRITE_STALL)
    assert [state["L0"].count("SSTable") for state in states] == [1, 3, 4]
    assert [state["Write path"]["writer"] for state in states] == ["running", "running", "stalled"]
    assert states[2]["Write path"]["memtable"] == "64 MB"
    [label] = Player(demos.small_benchmark(), 1)._first.lamps[0]["marks"]["labels"]
    assert (label["node"], label["text"]) == ("w", "writes stalled")


def test_backpressure_replaces_the_stall_with_short_delays(code):
    assert runs.outcome(code.throttled) == "4.0 MB/s in minute 10, longest put 500 ms, no stall"
    assert max(files for _, files in code.throttled.shown("s", "files")) in (20, 21)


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
    assert printed.startswith("No violation found in 150 runs")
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
