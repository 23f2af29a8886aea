"""Charts of what nodes hold and own: logs and disks, owners over time, places, series."""

import pytest
import quorum_runs

from dsviz import Node
from dsviz.draw import charts
from dsviz.draw.chart_types.series import _stairs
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


# Owners, matrices, series ------------------------------------------------------------------------


@THEMES
def test_gantt_with_marks(theme):
    rows = {"p0": [(0, 40, "c1"), (30, 90, "c2")], "p1": [(10, 100, "c1")]}
    marks = {12.0: "c1 pauses", 13.0: "c1 wakes"}
    picture = charts.gantt(rows, 100, marks=marks, theme=theme)
    check(picture)
    assert {"c1 pauses", "c1 wakes"} <= set(words(picture))
    assert picture.caption == (
        "The chart shows the owners of 2 rows over time: c1 and c2. There is no owner for a "
        "total of 20 ms, and two owners overlap for 10 ms."
    )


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
