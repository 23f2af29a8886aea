"""Lab 01: the counterexample of a failed check shows the store's versions."""

from labtools import answers

from dsviz import check
from dsviz.draw.data import sections_at
from dsviz.grading.source import compiled, executed

SLUG = "01-immutability"


def test_the_counterexample_shows_head_and_the_pins():
    wrong = next(one for one in answers("wrong", SLUG) if one.name == "m3_deletes_what_is_read")
    defined = executed(compiled(wrong.code()))
    trace = check(
        *(defined[name] for name in ("Store", "Writer")),
        lab=SLUG,
        play=lambda scenario, seed, **_: scenario.run(seed, views=True),
    )
    assert not [track for track in trace.views if track["kind"] == "error"]
    [table] = [one for one in sections_at(trace.views, 70, ()) if "Versions" in str(one)]
    assert "head, slow" in str(table)
