"""Charts of what nodes hold and own: logs and disks, owners over time, places, series."""

from itertools import pairwise

import pytest
import quorum_runs

from dsviz import Network, Node, Scenario
from dsviz.draw import charts
from dsviz.draw.chart_types.series import _stairs
from dsviz.draw.layers import layered
from dsviz.errors import DsvizError
from pictures import THEMES, check, words

# A log and its disk -----------------------------------------------------------------------------


class Writer(Node):
    every = 50.0

    def on_start(self):
        self.on_timer_write()

    def on_timer_write(self):
        self.send("db", "write")
        self.set_timer("write", self.every)

    def on_ok(self, msg):
        pass


class Log(Node):
    """Answers when a record is durable. With an `interval` between syncs, it answers at once."""

    shows = ("lsn", "flushed")
    interval = 0

    def on_start(self):
        self.lsn, self.flushed, self.waiting = 0, 0, {}
        if self.interval:
            self.set_timer("sync", self.interval)

    def on_write(self, msg):
        self.lsn += 1
        self.disk.append("log", self.lsn)
        if self.interval:
            self.reply(msg, "ok", value=self.lsn)
            return
        if not self.waiting:
            self.sync()
        self.waiting[self.lsn] = msg

    def on_timer_sync(self):
        self.sync()
        self.set_timer("sync", self.interval)

    def sync(self):
        self.syncing = self.lsn
        self.disk.sync(then="flushed")

    def on_disk_flushed(self, result):
        self.flushed = self.syncing
        for lsn in [lsn for lsn in self.waiting if lsn <= self.flushed]:
            self.reply(self.waiting.pop(lsn), "ok", value=lsn)
        if self.waiting:
            self.sync()


def logged(every, duration, interval=0):
    nodes = {"c": Writer(every=every), "db": Log(interval=interval)}
    return Scenario("log", nodes, duration, Network(0.5), sync_ms=5).run(0)


@THEMES
def test_shelves_show_what_only_the_page_cache_knows(theme):
    run = logged(every=50, duration=2_500, interval=1_000)
    picture = charts.shelves(run, at=2_499, theme=theme)
    check(picture, 30_000)
    assert picture.caption == (
        "At 2,499 ms, the newest record is 50 and the log is durable up to 40. 10 records are "
        "only in the page cache, and 10 of them have already been acknowledged."
    )
    assert words(picture).count("50") == 2  # told the client, page cache
    assert words(picture).count("40") == 2  # told the client, on the disk


def test_shelves_of_a_log_that_is_all_durable():
    group = logged(every=50, duration=2_500)
    assert charts.shelves(group, at=2_480).caption.endswith(
        "durable up to 50, so every record is on disk."
    )
    waits = charts.shelves(group, at=2_452).caption
    assert waits.endswith("1 record is only in the page cache and has not been acknowledged.")
    with pytest.raises(DsvizError, match="outside the run"):
        charts.shelves(group, at=9_999)
    with pytest.raises(DsvizError, match="has not shown lsn"):
        charts.shelves(quorum_runs.inversion().run(0), at=10)


@THEMES
def test_buses_take_who_waits(theme):
    run = logged(every=1, duration=300)
    picture = charts.buses(run, 100, 150, sync_ms=5, theme=theme)
    check(picture, 40_000)
    assert "records in 10 syncs of 5 ms" in picture.caption
    counts = [int(word) for word in words(picture) if word.isdigit() and int(word) < 100]
    assert sum(counts) == pytest.approx(50, abs=12)  # a record each ms
    with pytest.raises(DsvizError, match="no sync of db ends"):
        charts.buses(run, 1, 2, sync_ms=5)


@THEMES
def test_sectors_of_a_torn_page(theme):
    old, new, same = b"o" * 512, b"n" * 512, b"=" * 512 * 14
    picture = charts.sectors(old + same + old, new + same + new, new + same + old, theme=theme)
    check(picture, 20_000)
    assert picture.caption == (
        "The page has 16 sectors, of which 1 is old, 1 is new and 14 are unchanged."
    )
    empty = charts.sectors(b"", b"x" * 1024, b"x" * 512 + b"\0" * 512, what="record")
    assert empty.caption == ("The record has 2 sectors, of which 1 is new and 1 is unwritten.")
    with pytest.raises(DsvizError, match="nothing was being written"):
        charts.sectors(b"a", b"", b"")


# Owners, logs, places ---------------------------------------------------------------------------

OWNERS = {
    "p0": [(0, 13_000, "c1"), (14_000, 30_000, "c1")],
    "p1": [(0, 22_000, "c2"), (20_000, 30_000, "c10")],
}


@THEMES
def test_gantt_hatches_nobody_and_frames_two_at_once(theme):
    picture = charts.gantt(OWNERS, 30_000, title="Consumers", theme=theme)
    check(picture, 30_000)
    assert picture.caption == (
        "The chart shows the owners of 2 rows over time: c1, c2 and c10. There is no owner for "
        "a total of 1,000 ms, and two owners overlap for 2,000 ms."
    )
    assert words(picture).count("c1") == 2


def test_gantt_of_one_owner_and_of_nonsense():
    said = charts.gantt({"lease": [(0, 10, "a")]}, 10).caption
    assert said == (
        "The chart shows the owners of “lease” over time: a. There is always an owner, and "
        "owners never overlap."
    )
    with pytest.raises(DsvizError, match="rows is empty"):
        charts.gantt({}, 10)
    with pytest.raises(DsvizError, match="a ends at 1, before 5"):
        charts.gantt({"lease": [(5, 1, "a")]}, 10)


@THEMES
def test_logs_show_where_they_differ(theme):
    entries = {"s1": [(1, "x=1"), (2, "x=9"), (4, "z")], "s2": [(1, "x=1"), (3, "q=7")], "s3": []}
    picture = charts.logs(entries, {"s1": 1, "s2": 1}, theme=theme)
    check(picture, 30_000)
    assert picture.caption == (
        "The log has 3 entries on s1, 2 entries on s2, and 0 entries on s3. The number of "
        "committed entries is 1 on s1 and s2. The logs conflict at index 2."
    )
    assert {"x=9", "q=7", "4"} <= set(words(picture))


def test_long_logs_show_their_ends():
    log = [(1, f"e{i}") for i in range(40)]
    picture = charts.logs({"a": log, "b": log[:30]})
    check(picture, 30_000)
    assert picture.caption == (
        "The log has 40 entries on a, and 30 entries on b. No entries conflict."
    )
    assert "e39" in words(picture)
    assert "e0" not in words(picture)
    with pytest.raises(DsvizError, match="entries is empty"):
        charts.logs({})


@THEMES
def test_ring_says_who_owns_what(theme):
    tokens = {0.1: "a", 0.3: "b", 0.45: "c", 0.7: "a", 0.93: "b"}
    picture = charts.ring(tokens, moved=[(0.45, 0.55)], theme=theme)
    check(picture, 30_000)
    assert picture.caption == (
        "The ring has 3 nodes and 5 tokens. The largest share is 43.0 % (b) and the smallest is"
        " 15.0 % (c). Ownership changed for 10.0 % of the ring."
    )
    assert charts.ring({0.5: "a"}).caption.startswith(
        "The ring has 1 node and 1 token. The largest share is 100.0 % (a)"
    )
    with pytest.raises(DsvizError, match="not a position from 0 to 1"):
        charts.ring({1.5: "a"})
    with pytest.raises(DsvizError, match="tokens is empty"):
        charts.ring({})


@THEMES
def test_levels_say_how_much_is_dead(theme):
    picture = charts.levels([[(4, 0), (4, 1)], [(30, 6)], [(200, 60)]], theme=theme)
    check(picture, 30_000)
    assert picture.caption == (
        "The store has 4 runs in 3 levels. Of 305 MB, 238 are live and 67 are obsolete, so the "
        "space amplification is 1.28."
    )
    for wrong, said in (([], "runs is empty"), ([[(1, -1)]], "an amount is negative")):
        with pytest.raises(DsvizError, match=said):
            charts.levels(wrong)


# Owners, matrices, series ------------------------------------------------------------------------


@THEMES
def test_gantt_with_epochs_and_marks(theme):
    rows = {"p0": [(0, 40, "c1"), (30, 90, "c2")], "p1": [(10, 100, "c1")]}
    ribbon = ("generation", [(0, 30, "1"), (30, 100, "2")])
    marks = {12.0: "c1 pauses", 13.0: "c1 wakes"}
    picture = charts.gantt(rows, 100, ribbon=ribbon, marks=marks, theme=theme)
    check(picture)
    assert {"generation", "1", "2", "c1 pauses", "c1 wakes"} <= set(words(picture))
    assert picture.caption == (
        "The chart shows the owners of 2 rows over time: c1 and c2. There is no owner for a "
        "total of 20 ms, and two owners overlap for 10 ms."
    )


@THEMES
def test_assignment_sets_off_what_moved(theme):
    before = {"a": ["p-0", "p-1"], "b": ["p-2"]}
    after = {"a": ["p-0"], "b": ["p-2"], "c": ["p-1"]}
    picture = charts.assignment(before, after, theme=theme)
    check(picture)
    assert picture.caption == (
        "The partitions are assigned as follows: 1 to a, 1 to b and 1 to c. 1 partition moved "
        "when c joined."
    )
    assert charts.assignment({}, after).caption == (
        "The partitions are assigned as follows: 1 to a, 1 to b and 1 to c."
    )
    assert "Nothing moved" in charts.assignment(after, after).caption
    with pytest.raises(DsvizError, match="a and b both have p-0"):
        charts.assignment({}, {"a": ["p-0"], "b": ["p-0"]})
    wide = {f"m{i}": [f"p-{j}" for j in range(i, 60, 11)] for i in range(11)}
    check(charts.assignment({}, wide, theme=theme))


@THEMES
def test_series_of_lags(theme):
    lines = {"p0": [(0, 0), (40, 7), (90, 0)], "p1": [(0, 0), (90, 0)]}
    marks = {40.0: "evicted", 41.0: "and back again"}
    picture = charts.series(lines, marks=marks, y_label="records that wait", theme=theme)
    check(picture)
    assert picture.caption == (
        "The chart shows “records that wait” over time. The line “p0” peaks at 7 after 40 ms. "
        "The line “p1” stays at 0. The chart marks “evicted” at 40 ms and “and back again” at "
        "41 ms."
    )
    with pytest.raises(DsvizError, match="is empty"):
        charts.series({"p0": []})


@THEMES
def test_what_a_node_shows_holds_until_it_changes(theme):
    """Between two values there is no slope: the node did not pass through them."""
    trace = quorum_runs.inversion().run(0)
    held = [(time, len(value)) for time, value in trace.shown("r1", "holds")]
    assert held[0] == (0.0, 0)
    assert [count for _, count in held] == [0, 1, 1]
    check(charts.series({"r1": held}, steps=True, duration=500, theme=theme))
    assert _stairs([(0, 1), (40, 7)], 90) == [(0, 1), (40, 1), (40, 7), (90, 7)]
    with pytest.raises(DsvizError, match="r1 never shows 'nothing': name it in"):
        trace.shown("r1", "nothing")
    with pytest.raises(DsvizError, match="node='r9' does not exist"):
        trace.shown("r9", "holds")


def test_a_moment_without_room_for_its_name_is_a_line_in_both_charts():
    names = ("c2 wakes up again", "c3 is told of it", "and c4, too late")
    marks = dict(zip((970.0, 980.0, 990.0), names, strict=True))
    for picture in (
        charts.gantt({"p0": [(0, 1000, "c1")]}, 1000, marks=marks),
        charts.series({"p0": [(0, 1), (1000, 2)]}, marks=marks),
    ):
        check(picture)
        assert [name for name in names if name in words(picture)] == ["c2 wakes up again"]


# Flags on logs, choices in a plane ---------------------------------------------------------------


@THEMES
def test_flags_on_logs(theme):
    """Also where they stand close together, at the same place, or before the first place shown."""
    logs = {
        "b1": {"end": 994, "high watermark": 964, "on disk": 0},
        "b2": {"end": 984, "high watermark": 984, "on disk": 983, "committed offset": 980},
        "b3": {"end": 0},
    }
    picture = charts.positions(logs, theme=theme)
    check(picture)
    assert {"high watermark 964", "committed offset 980", "end 0"} <= set(words(picture))
    assert picture.caption.startswith(
        "On b1, “end” is at 994, “high watermark” is at 964 and “on disk” is at 0. "
        "On b2, “end” is at 984"
    )
    check(charts.positions(logs, start=900, theme=theme))
    for empty in ({}, {"b1": {}}):
        with pytest.raises(DsvizError, match="is empty"):
            charts.positions(empty)


@THEMES
def test_choices_in_a_plane(theme):
    points = {"one": (99.99, 20), "none": (99.99, 25), "all, min 1": (99.99, 3010), "all": (97, 0)}
    words_ = {"x_label": "writes accepted, %", "y_label": "records lost"}
    picture = charts.plane(points, **words_, theme=theme)
    check(picture)
    assert set(points) <= set(words(picture))
    assert picture.caption.endswith(
        "“one” is at (99.99, 20), “none” is at (99.99, 25), "
        "“all, min 1” is at (99.99, 3,010) and “all” is at (97, 0)."
    )
    check(charts.plane({"alone": (1, 1)}, **words_, theme=theme))
    with pytest.raises(DsvizError, match="is empty"):
        charts.plane({}, **words_)


# What adds up, what leads where ------------------------------------------------------------------


@THEMES
def test_bars_made_of_parts(theme):
    wholes = {
        "defaults": {"detect": 10_000, "vote": 30, "redirect": 2_400},
        "T = 300 ms": {"detect": 300, "redirect": 240},
    }
    picture = charts.parts(wholes, unit="ms", limit=(5_000, "objective"), theme=theme)
    check(picture)
    assert {"detect 10,000", "12,430 ms", "540 ms", "objective: 5,000 ms"} <= set(words(picture))
    assert "vote 30" not in words(picture), "it has no room, the caption tells it"
    assert picture.caption == (
        "“defaults” totals 12,430 ms: 10,000 for “detect”, 30 for “vote” and 2,400 for "
        "“redirect”. “T = 300 ms” totals 540 ms: 300 for “detect” and 240 for “redirect”."
    )
    check(charts.parts({"nothing yet": {"detect": 0}}, theme=theme))


@pytest.mark.parametrize(
    ("wholes", "said"),
    [
        ({}, "wholes is empty"),
        ({"a": {}}, r"wholes\['a'\] is empty"),
        ({"a": {"x": -1}}, "negative part"),
        ({"a": dict.fromkeys("abcdefg", 1)}, "use at most 6"),
    ],
)
def test_parts_that_cannot_be_drawn(wholes, said):
    with pytest.raises(DsvizError, match=said):
        charts.parts(wholes)


@THEMES
def test_flows_from_place_to_place(theme):
    moves = {("s1", "s4"): 300, ("s1", "s1"): 700, ("s2", "s2"): 900, ("s2", "s4"): 100}
    picture = charts.flows(moves, unit="keys", theme=theme)
    check(picture, 60_000)
    assert picture.caption == (
        "400 of 2,000 keys move (20.0 %). That is 300 from s1 to s4 and 100 from s2 to s4."
    )
    assert [w for w in words(picture) if w[0] == "s"] == ["s1", "s2", "s1", "s2", "s4"]
    assert {"1,000", "700", "900", "400"} <= set(words(picture))
    assert charts.flows({("a", "a"): 3}).caption == "0 of 3 move (0 %)."
    for bad in ({("a", "b"): 0}, {("a", "b"): 2, ("a", "a"): -1}):
        with pytest.raises(DsvizError, match="0 or more, and not all 0"):
            charts.flows(bad)


TRANSACTION = {
    ("empty", "ongoing"): "begin",
    ("ongoing", "ongoing"): "add",
    ("ongoing", "committing"): "commit",
    ("ongoing", "aborting"): "abort",
    ("committing", "done"): "markers",
    ("aborting", "done"): "markers",
    ("done", "ongoing"): "next",
}


@THEMES
def test_a_graph_of_states(theme):
    lit = ["committing", ("ongoing", "committing")]
    picture = charts.graph(TRANSACTION, lit=lit, flags={"ongoing": "t2"}, theme=theme)
    check(picture)
    assert {"empty", "committing", "begin", "add", "next", "t2"} <= set(words(picture))
    assert picture.caption.startswith(
        "Arrows lead from empty to ongoing (begin), from ongoing to ongoing (add)"
    )
    assert picture.caption.endswith("highlights “committing”. The label “t2” is on “ongoing”.")
    check(charts.graph([("a", "a")], theme=theme))


def test_what_no_graph_has():
    with pytest.raises(DsvizError, match="edges is empty"):
        charts.graph([])
    with pytest.raises(DsvizError, match="'x' is not a node of this graph; the nodes are a and b"):
        charts.graph([("a", "b")], flags={"x": "HEAD"})


def test_arrows_lead_to_the_right_but_for_one_that_closes_a_circle():
    columns, ways = layered(TRANSACTION)
    column = {stop: i for i, stops in enumerate(columns) for stop in stops}
    back = [edge for edge in TRANSACTION if column[edge[0]] > column[edge[1]]]
    assert back == [("done", "ongoing")]
    for edge, way in ways.items():
        assert (way[0], way[-1]) == edge
        steps = [abs(column[a] - column[b]) for a, b in pairwise(way)]
        assert steps == [0] if edge[0] == edge[1] else set(steps) == {1}, "a stop in each column"


def test_no_arrow_crosses_another_where_none_has_to():
    edges = ("sa", "sb", "ay", "bx", "by", "az", "ze", "xe", "ye")
    columns, _ = layered([(start, end) for start, end in edges])
    assert len(columns) == 4
    row = {name: i for names in columns for i, name in enumerate(names)}
    between = [(row[start], row[end]) for start, end in edges if start in "ab"]
    assert not [1 for a, b in between for c, d in between if a < c and b > d]
