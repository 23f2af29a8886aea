"""The still of a player: which moment it shows, and that the failure is in the picture."""

import pytest
from matplotlib.colors import to_hex
from matplotlib.patches import PathPatch

from dsviz import Crash, Node, Op, Partition, Scenario, film_strip, views
from dsviz.check.verdict import Verdict
from dsviz.draw._emphasis import emphasis_at, marked_sections, since, violations_of
from dsviz.draw._icon_paths import ICONS
from dsviz.draw._scene import scene
from dsviz.draw.cluster import cluster
from dsviz.draw.frames import key_moments
from dsviz.draw.glyphs import CORNERS, node_path
from dsviz.draw.theme import TOKENS
from dsviz.sim.network import Network
from dsviz.sim.node import Client
from pictures import THEMES, check, texts, words

LIGHT = TOKENS["light"]


class Store(Node):
    """Keeps a log in memory, which it empties at 100 ms."""

    def on_start(self):
        self.log = []
        self.set_timer("forget", 100)

    def on_timer_forget(self):
        self.log = []

    def on_write(self, msg):
        self.log.append(msg.value)
        self.reply(msg, "ok")

    def on_read(self, msg):
        self.reply(msg, "ok", value="v1")

    def data_views(self):
        return views.Log("Logs", [*self.log, views.Tombstone("gone"), views.Shadowed("old")])


def run(*faults):
    work = [Op("write", "x", "v1", "s", 10), Op("write", "x", "v2", "s", 30)]
    work.append(Op("read", "x", to="s", at=60))
    nodes = {"c": Client(operations=tuple(work)), "s": Store(), "idle": Store()}
    return Scenario("Forgetful", nodes, 200, Network(5.0), faults).run(1, views=True)


TRACE = run()
_, WRITE, READ = TRACE.history()
STALE = Verdict("fresh reads", "violated", "It is old.", at=70, operations=(WRITE.id, READ.id))
LOST = Verdict("writes survive", "violated", "v2 is lost.", at=40, operations=(WRITE.id,))


def stops(*times, **more):
    return [{"at": at, "name": f"At {at}", "text": "A sentence.", **more} for at in times]


def color_of(picture, word):
    return next(text.get_color() for text in texts(picture) if text.get_text() == word)


def fills(picture):
    patches = [one for one in picture.figure.artists if isinstance(one, PathPatch)]
    return {to_hex(patch.get_facecolor()) for patch in patches}


@pytest.mark.parametrize(
    ("faults", "verdicts", "shown"),
    [
        ((), [STALE], 80),
        ((), [LOST, STALE], 120),  # the write is acknowledged at 40 ms, but lost at 100 ms
        ((), [], 180),
        ((Crash("s", at=50),), [], 120),  # the read has stalled by then
    ],
)
def test_the_decisive_stop(faults, verdicts, shown):
    picture = scene(run(*faults), verdicts, stops(20, 50, 80, 120, 180))
    assert picture.caption == f"At {shown}. A sentence."


def test_without_stops_it_shows_the_last_violation_within_its_zoom():
    assert "seed 1 · at 100 ms" in words(scene(TRACE, [STALE, LOST]))
    assert "seed 1 · at 70 ms" in words(scene(TRACE, [STALE, LOST], zoom=(50, 90)))
    assert "” failed" not in scene(TRACE, [STALE, LOST], zoom=(120, 200)).alt
    assert 100 in key_moments(TRACE, [LOST], 1)


@THEMES
def test_a_wrong_answer_is_red_and_labeled(theme):
    picture = scene(TRACE, [STALE], theme=theme)
    check(picture)
    assert color_of(picture, "✗ read x → v1: stale") == TOKENS[theme]["vermilion"]
    assert emphasis_at(TRACE, 70, violations_of(TRACE, [STALE])).wrong_answers == [("s", "c")]
    assert len(picture.png(1.0)) < len(film_strip(TRACE, [STALE], theme=theme, n=2).png(1.0))


def test_a_lost_record_is_shown_only_once_it_is_lost():
    [violation] = violations_of(TRACE, [LOST])
    assert since(violation) == 100
    before, after = (film_strip(TRACE, [LOST], moments=[at]) for at in (99, 100))
    check(after)
    assert "Lost: v2, v1." in after.alt
    assert color_of(after, "v2") == LIGHT["vermilion"]
    assert "Lost" not in before.alt
    assert not emphasis_at(TRACE, 99, [violation]).callouts


def test_a_stalled_request_is_amber():
    trace = run(Crash("s", at=50))
    assert color_of(cluster(trace, 150), "read stalled for 90 ms") == LIGHT["amber"]
    assert not [word for word in words(cluster(trace, 65)) if "stalled" in word]


def test_a_partition_tints_both_sides_and_names_the_smaller():
    trace, tints = run(Partition(("idle",), at=120)), {LIGHT["side_one"], LIGHT["side_other"]}
    check(picture := cluster(trace, 150))
    assert tints <= fills(picture)
    assert "partition: idle cut off" in words(picture)
    assert not tints & fills(cluster(trace, 110))


def test_several_partitions_tint_only_their_smaller_sides():
    trace = run(Partition(("idle",), at=120), Partition(("c",), at=130, duration=30))
    tints = {LIGHT["side_one"], LIGHT["side_other"]}
    assert tints & fills(cluster(trace, 150)) == {LIGHT["side_one"]}
    assert tints <= fills(cluster(trace, 170))


def test_tombstones_and_shadowed_cells_differ_from_records():
    picture = scene(TRACE, (), stops(50))
    colors = [color_of(picture, word) for word in ("v1", "gone", "old")]
    assert colors == [LIGHT["ink"], LIGHT["background"], LIGHT["soft"]]


def test_a_stop_points_at_its_cells_and_dims_the_rest():
    highlight = {"nodes": ["s"], "texts": ["v1"]}
    [log] = marked_sections(TRACE, 50, (), highlight, places=2)
    assert [(row["pointed"], row["dimmed"]) for row in log["rows"]] == [([0], False), ([], True)]
    plain, pointed = (
        scene(TRACE, (), stops(50, **more)) for more in ({}, {"highlight": highlight})
    )
    assert color_of(plain, "s") == color_of(pointed, "s") == color_of(plain, "c")
    assert color_of(pointed, "c") != color_of(plain, "c")


@pytest.mark.parametrize("shape", [*ICONS, *CORNERS, "circle", "square", "diamond"])
def test_icons_and_plain_shapes_are_about_as_large_as_their_node(shape):
    box = node_path(shape, 100, 50, 20).get_extents()
    assert 26 < min(box.size) <= max(box.size) < 46
    assert box.contains(100, 50)


def test_each_icon_has_an_outline_of_its_own():
    outlines = {node_path(shape, 0, 0, 20).vertices.tobytes() for shape in (*ICONS, "circle")}
    assert len(outlines) == len(ICONS) + 1
