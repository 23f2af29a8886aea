"""Stills of a cluster: legible at every size, and the same signs for the same state."""

import io

import pytest
import quorum_runs
from PIL import Image

from dsviz.draw.cluster import cluster, film_strip
from dsviz.draw.figure import PAD, Picture, Sheet
from dsviz.draw.measure import fit, text_width, wrap
from dsviz.draw.theme import TOKENS
from dsviz.errors import DsvizError
from dsviz.sim.faults import ClockSkew, Crash, Delay, Loss, Partition, Pause
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.open_loop import OpenLoop
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from pictures import PNG, boxes, check, clipped, overlapping, words


class Peer(Node):
    """Sends to all others now and then, and shows two attributes."""

    shows = ("term", "leader")

    def on_start(self):
        self.term, self.leader = 0, None
        self.set_timer("tick", 20 + 30 * self.random.random())

    def on_timer_tick(self):
        self.term += 1
        self.disk.write("term", self.term)
        self.broadcast(self.peers, "heartbeat", term=self.term, leader=self.name)

    def on_heartbeat(self, msg):
        self.term, self.leader = max(self.term, msg.term), msg.leader
        self.reply(msg, "append_response", term=self.term)

    def on_append_response(self, msg):
        pass


def peers(count, *faults):
    nodes = {f"n{i}": Peer() for i in range(1, count + 1)}
    return Scenario(f"peers {count}", nodes, 120, Network(12.0), faults).run(1)


@pytest.fixture(scope="module")
def run():
    return quorum_runs.inversion().run(seed=0)


@pytest.mark.parametrize("theme", list(TOKENS))
@pytest.mark.parametrize("at", [0, 113, 205, 340])
def test_every_moment_is_legible(run, at, theme):
    check(cluster(run, at, theme=theme), 40_000)


@pytest.mark.parametrize("count", [1, 2, 3, 5, 7, 9])
def test_circles_of_equals_are_legible(count):
    check(cluster(peers(count), 45))


def test_faults_are_legible_and_named():
    faults = (
        Pause("r2", at=100, duration=300), ClockSkew("r1", 250, at=50), Crash("k1", at=130),
        Delay(30, "k2", "r3", at=0), Loss(0.2, at=0), Partition(("C",), ("k1", "k2"), at=150),
    )  # fmt: skip
    picture = cluster(quorum_runs.inversion().run(0, faults), 205)
    check(picture)
    assert {"+250", "down since 130", "paused since 100", "+30 ms"} <= set(words(picture))
    assert "every link: 20 % lost" in words(picture)
    assert {"down", "paused", "clock skew in ms"} <= set(words(picture))


def test_long_names_stand_under_their_node():
    replicas = ("replica-a", "replica-b", "replica-c")
    operation = Op("write", "account-balance", "a-very-long-value-indeed", "coordinator-eu-1", 0)
    nodes = {
        "client-number-1": Client(operations=(operation,)),
        "coordinator-eu-1": quorum_runs.Coordinator(replicas=replicas),
        **dict.fromkeys(replicas, quorum_runs.Replica()),
    }
    picture = cluster(Scenario("long names", nodes, 100, Network(10.0)).run(0), 14)
    check(picture)
    assert {*replicas, "coordinator-eu-1", "client-number-1"} <= set(words(picture))


class Auditor(Node):
    """Its icon is a client's, which is narrow."""

    shows = ("high_watermark",)

    def on_start(self):
        self.high_watermark = 7


class Shelf(Node):
    """A role without an icon of its own."""


ROLES = {"n1": Peer(), "s1": Shelf(), "auditor-1": Auditor()}


def test_a_name_that_an_icon_has_no_room_for_stands_below():
    picture = cluster(Scenario("roles", ROLES, 100, Network(10.0)).run(0), 14)
    check(picture)
    assert {"auditor-1", "high watermark 7"} <= set(words(picture))


def test_many_messages_become_dots_and_the_kinds_are_named_below():
    picture = cluster(peers(7), 52)
    shown = words(picture)
    assert not any(word.startswith("heartbeat t") for word in shown)
    assert {"heartbeat", "append_response"} <= set(shown)


def test_among_dots_what_begins_or_ends_now_is_labelled():
    trace = peers(7)
    sent = next(each for each in trace if each.what == "deliver" and each.time > 50).sent_at
    labels = [word for word in words(cluster(trace, sent)) if word.startswith("6 × heartbeat t")]
    assert len(labels) == 1, "it counts each that it is sent to"


def test_no_label_of_a_message_is_left_out(run):
    assert sum(word == "3 × store v2.k1" for word in words(cluster(run, 113))) == 1


def test_caption_of_a_moment(run):
    assert str(cluster(run, 135)) == (
        "At 135 ms: k1 is down; messages from k1 to r2 and r3 are blocked; C is waiting for "
        "write x = v2."
    )


def test_a_snapshot_of_a_guided_stop_has_the_stops_sentence(run):
    shown = " ".join(words(film_strip(run, moments=[113, 135], captions={135: "k1 is gone."})))
    assert "k1 is gone." in shown
    assert "k1 is down" not in shown


def test_a_client_with_many_open_requests_has_them_counted():
    work = [Op("write", "x", n, to="server", at=10 + n) for n in range(5)]
    nodes = {"app": OpenLoop(operations=tuple(work)), "server": Node()}
    run = Scenario("A dead server", nodes, 100, faults=(Crash("server", at=1),)).run(1)
    assert "app is waiting for 5 responses" in str(cluster(run, 50))


@pytest.mark.parametrize("theme", list(TOKENS))
def test_film_strip(run, theme):
    scenario = quorum_runs.inversion()
    picture = film_strip(run, scenario.judge(run), theme=theme)
    check(picture)
    assert sum(word.endswith(" ms") for word in words(picture)) >= 4
    assert "The check “linearizable” is violated." in picture.caption


@pytest.mark.parametrize("moments", [[15], [15, 113], [15, 113, 205], [15, 16, 17, 18, 340]])
def test_film_strip_of_chosen_moments(run, moments):
    picture = film_strip(run, moments=moments)
    check(picture, 80_000)
    assert {f"{time} ms" for time in moments} <= set(words(picture))


def test_film_strip_png_is_small(run):
    png = film_strip(run, n=4).png(1.0)
    assert png.startswith(PNG)
    assert len(png) < 40_000


def test_pictures_repeat_byte_for_byte(run):
    assert cluster(run, 113).png() == cluster(run, 113).png()
    assert cluster(run, 113).caption == cluster(quorum_runs.inversion().run(seed=0), 113).caption


def test_saving(run, tmp_path):
    picture = cluster(run, 15)
    picture.save(tmp_path / "one.png")
    assert (tmp_path / "one.png").read_bytes() == picture.png() == picture._repr_png_()
    picture.save(str(tmp_path / "one.svg"))
    assert "<svg" in (tmp_path / "one.svg").read_text()
    with pytest.raises(DsvizError, match=r"must end in .png, .svg or .pdf"):
        picture.save(tmp_path / "one.bmp")


@pytest.mark.parametrize("at", [-1, 501, "soon", None, True, float("nan")])
def test_a_time_outside_the_run(run, at):
    with pytest.raises(DsvizError, match="is outside this run; choose a time from 0 to 500 ms"):
        cluster(run, at)
    with pytest.raises(DsvizError, match="choose a time from 0 to 500 ms"):
        film_strip(run, moments=[10, at])


def test_other_bad_input(run):
    with pytest.raises(DsvizError, match="moments is empty"):
        film_strip(run, moments=[])
    with pytest.raises(DsvizError, match="the themes are dark and light"):
        cluster(run, 0, theme="sepia")
    with pytest.raises(DsvizError, match="no nodes"):
        cluster(Trace("empty", 0, 10, {}), 0)


# The sheet, and the checks themselves ---------------------------------------------------------


def test_the_card_is_opaque_with_round_corners_and_exact_colours(run, tmp_path):
    from PIL import Image

    for theme, tokens in TOKENS.items():
        picture = cluster(run, 135, theme=theme)
        picture.save(tmp_path / "card.png")
        image = Image.open(tmp_path / "card.png").convert("RGBA")
        assert image.getpixel((0, 0))[3] == 0
        assert image.getpixel((image.width // 2, 8)) == (*_rgb(tokens["background"]), 255)
        there = {colour[:3] for _, colour in image.getcolors(256)}
        assert {_rgb(tokens[name]) for name in ("background", "ink", "fill_node")} <= there


def _rgb(colour):
    return tuple(int(colour[i : i + 2], 16) for i in (1, 3, 5))


def test_clipped_and_overlapping_texts_would_be_found():
    sheet = Sheet(200, 100)
    sheet.text(100, 50, "one")
    sheet.text(110, 52, "two")
    sheet.text(215, 20, "beyond the edge", align="left")
    picture = Picture(sheet, "A caption.", "")
    assert overlapping(picture) == [("one", "two")]
    assert clipped(picture) == ["beyond the edge"]


def test_measured_widths_are_those_that_are_drawn(run):
    sheet = Sheet(400, 60)
    expected = sheet.text(10, 20, "a line → of text, 100 ms", size=12, align="left")
    (_, left, _, right, _), *_ = boxes(Picture(sheet, "", ""))
    assert right - left == pytest.approx(expected[2] - expected[0], abs=2)


@pytest.mark.parametrize("scale", [1.25, 1.5, 2.0])
def test_a_long_line_is_as_wide_on_the_screen_as_it_was_measured(scale):
    sheet = Sheet(700, 30, card=False)
    text = (
        "shared: 5.249 at 20 to 7.5 at 5,000; one each, simulated: 5.841 at 50 to 12.47 at 150 ms"
    )
    _, _, right, _ = sheet.text(0, 15, text, size=12, align="left")
    with Image.open(io.BytesIO(Picture(sheet, "", "").png(scale))) as image:
        _, _, ink, _ = image.convert("RGBA").getchannel("A").getbbox()
    assert ink / scale - PAD == pytest.approx(right, abs=2.5)


def test_wrapping_keeps_units_with_their_numbers():
    lines = wrap("it took 100 ms and N = 3 nodes k1 → r2 did it", 90, 12)
    assert all(text_width(line, 12) <= 90 for line in lines)
    assert not any(line.startswith(("ms", "=", "→")) or line.endswith(("=", "→")) for line in lines)
    assert fit("a very long word", 40, 12).endswith("…")
