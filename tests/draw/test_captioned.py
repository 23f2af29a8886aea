"""An author's caption replaces the generated one."""

import inspect

import pytest
from quorum_runs import inversion

from dsviz import charts, film_strip, spacetime
from dsviz.errors import DsvizError
from pictures import check, words

CAPTION = "Reader B gets the old value after reader A has already seen the new one."
BARS = {"s1": 2, "s2": 1}


@pytest.mark.parametrize(
    "draw", [*(getattr(charts, name) for name in charts.__all__), film_strip, spacetime]
)
def test_every_picture_takes_a_caption(draw):
    assert inspect.signature(draw).parameters["caption"].kind is inspect.Parameter.KEYWORD_ONLY


@pytest.mark.parametrize("draw", [charts.history, film_strip, spacetime])
def test_the_caption_is_the_text_and_the_alt_text_and_is_drawn(draw):
    trace = inversion().run(seed=0)
    picture = draw(trace, caption=CAPTION)
    check(picture, 120_000)
    assert picture.caption == picture.alt == CAPTION
    assert CAPTION in " ".join(words(picture))
    generated = draw(trace)
    assert generated.caption in " ".join(words(generated))
    assert generated.caption not in " ".join(words(picture))


def test_the_card_grows_with_a_long_caption():
    long = charts.bars(BARS, caption=" ".join([CAPTION] * 6))
    check(long)
    assert long.size[1] > charts.bars(BARS, caption=CAPTION).size[1]


def test_writing_the_generated_caption_gives_the_same_picture():
    lines = {"lag": [(0, 1), (10, 3)]}
    generated = charts.series(lines)
    assert charts.series(lines, caption=generated.caption).png() == generated.png()


@pytest.mark.parametrize("caption", ["", " ", 3])
def test_a_caption_must_be_text(caption):
    with pytest.raises(DsvizError, match="must be a sentence; leave it out"):
        charts.bars(BARS, caption=caption)
