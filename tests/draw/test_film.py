"""Films: frames that look like the stills, cost little, and become a GIF."""

import numpy
import pytest
import quorum_runs
from PIL import Image

from dsviz import Network, Node, Scenario
from dsviz.draw.export import save
from dsviz.draw.film import Film, strip
from dsviz.draw.theme import TOKENS
from dsviz.errors import DsvizError
from dsviz.sim.faults import Partition
from dsviz.trace import Trace


@pytest.fixture(scope="module")
def run():
    return quorum_runs.inversion().run(seed=1)


@pytest.fixture(scope="module")
def film(run):
    return Film(run)


def rgb(colour):
    return tuple(int(colour[i : i + 2], 16) for i in (1, 3, 5))


def has(pixels, colour):
    return bool((numpy.abs(pixels.astype(int) - rgb(colour)).sum(axis=2) < 12).any())


@pytest.mark.parametrize("theme", TOKENS)
def test_a_frame_shows_what_happens_in_the_colours_of_the_theme(run, theme):
    tokens = TOKENS[theme]
    pixels = Film(run, theme=theme).pixels(115.0)  # messages under way, two links cut
    assert pixels.dtype == numpy.uint8
    assert tuple(pixels[2, 2]) == rgb(tokens["background"])
    for name in ("ink", "vermilion", "purple"):  # nodes, the cut, the messages
        assert has(pixels, tokens[name]), name
    assert not has(Film(run, theme=theme).pixels(80.0), tokens["vermilion"])


def test_a_frame_is_the_same_whatever_was_drawn_before(run, film):
    fresh = Film(run).pixels(215.0)
    film.pixels(115.0)
    film.pixels(325.0)
    assert (film.pixels(215.0) == fresh).all()


def test_a_message_moves_and_nothing_else_does(film):
    one, other = film.pixels(102.0), film.pixels(106.0)
    changed = numpy.argwhere((one != other).any(axis=2))
    below = film.size[1] - 46  # the time is written there
    rows = changed[changed[:, 0] < below]
    assert 0 < len(rows) < 0.06 * one.shape[0] * one.shape[1]


class Member(Node):
    shows = ("owns",)

    def on_start(self):
        self.owns = "partitions 0 1 2"

    def on_committed(self, msg):
        pass


class Coordinator(Node):
    def on_start(self):
        for member, at in (("c1", 11), ("c2", 12), ("c4", 13)):
            self.set_timer("answer", at, member=member)

    def on_timer_answer(self, member):
        self.send(member, "committed", generation=1)


def test_the_label_of_a_message_covers_no_words_under_a_node():
    nodes = {f"c{n}": Member() for n in range(1, 5)} | {"coord": Coordinator()}
    nodes |= {"b": Node(role="broker"), "db": Node(role="sink")}  # they crowd the picture
    film = Film(Scenario("group", nodes, 100, Network(10.0)).run(seed=0))
    sent, calm = film.pixels(18.0), film.pixels(90.0)  # the coordinator answers; it rests
    differs = (sent != calm).any(axis=2)
    for name in ("c1", "c2", "c4"):
        x, y = map(round, film._places[name])
        assert not differs[y + 26 : y + 41, x - 56 : x + 56].any(), f"the words under {name}"
    assert differs[: film.size[1] - 46].any(), "there are labels"


def test_walls_and_crowds_are_drawn():
    wall = Partition(("r1", "k1"), ("r2", "r3"), at=50, duration=100)
    cut = Film(quorum_runs.inversion().run(1, faults=(wall,)))
    for tint in ("side_one", "side_other"):
        share = [
            (cut.pixels(t) == rgb(TOKENS["light"][tint])).all(axis=2).mean() for t in (20, 100)
        ]
        assert share[0] < 0.001 < 0.01 < share[1]
    crowd = Film(quorum_runs.staleness(N=7, trials=8).run(0))
    assert crowd.pixels(3.0).shape == (crowd.size[1], crowd.size[0], 3)


def test_a_gif_has_the_colors_that_its_first_frame_lacks(tmp_path):
    wall = Partition(("r1", "k1"), ("r2", "r3"), at=50, duration=100)
    film = Film(quorum_runs.inversion().run(1, faults=(wall,)))
    with Image.open(film.gif(tmp_path / "run.gif", moments=[0, 100])) as image:
        image.seek(1)
        assert has(numpy.asarray(image.convert("RGB")), TOKENS["light"]["side_one"])


def test_gif_strip_and_other_files(run, film, tmp_path):
    path = film.gif(tmp_path / "run.gif", moments=[0, 100, 115, 320], seconds=1)
    with Image.open(path) as image:
        assert (image.n_frames, image.size) == (4, film.size)
        assert image.info["duration"] == 250
    assert strip(film, [0, 115]).size == (film.size[0], 2 * film.size[1])
    for ending in ("html", "png", "txt", "jsonl", "gif"):
        assert save(run, tmp_path / f"saved.{ending}").stat().st_size > 1000
    assert "FAULT" in (tmp_path / "saved.txt").read_text()
    assert Trace.from_jsonl((tmp_path / "saved.jsonl").read_text()) == run


@pytest.mark.parametrize(
    ("do", "said"),
    [
        (lambda film, at: film.pixels(-1), "outside this run; choose a time from 0 to 500 ms"),
        (lambda film, at: film.gif(at / "run.mp4"), "must end in .gif"),
        (lambda film, at: film.gif(at / "no" / "run.gif"), "there is no folder"),
        (lambda film, at: film.gif(at / "run.gif", moments=[]), "0 frames"),
        (lambda film, at: save(film.trace, at / "run.docx"), "must end in .html, .gif"),
        (lambda film, at: save(film.trace, at / "no" / "run.html"), "there is no folder"),
        (lambda film, at: strip(film, []), "moments is empty"),
        (lambda film, at: Film(film.trace, theme="pink"), "the themes are"),
    ],
)
def test_bad_input_gets_one_sentence(do, said, film, tmp_path):
    with pytest.raises(DsvizError, match=said):
        do(film, tmp_path)
