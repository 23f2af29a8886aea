"""Lab 14: the counterexample of a failed check shows the partitions' records."""

from labtools import answers

from dsviz import check
from dsviz.concepts.topic_partitioning.lab._cluster import cluster
from dsviz.concepts.topic_partitioning.lab._properties import keys_in_order
from dsviz.grading.source import compiled, executed

SLUG = "14-topic-partitioning"
WRONG = next(one for one in answers("wrong", SLUG) if one.name == "m2_one_mark_is_enough")


def counterexample():
    """Return the run that check() hands to the player, with its data views."""
    defined = executed(compiled(WRONG.code()))
    return check(
        *(defined[name] for name in WRONG.lab.classes),
        lab=SLUG,
        play=lambda scenario, seed, **_: scenario.run(seed, views=True),
    )


def tracks(trace, kind):
    return {track["row"]: track for track in trace.views if track["kind"] == kind}


def cells(track):
    """Return the final text and color of each entry of a log."""
    return [(history[-1][1][0], history[-1][1][2]) for history in track.get("cells", [])]


def test_the_counterexample_shows_a_key_in_two_partitions():
    trace = counterexample()
    assert not tracks(trace, "error")
    logs = tracks(trace, "log")
    assert cells(logs["t0"])[:2] == [("8997 #2", 0), ("barrier v2", -1)]
    assert cells(logs["t2"])[:2] == [("barrier v2", -1), ("8997 #4", 0)]
    offsets = tracks(trace, "position")
    assert set(offsets) == {"t0", "t1", "t2", "t3", "t4"}
    for partition, offset in offsets.items():
        assert offset["frames"][-1]["markers"] == [["consumer offset", len(cells(logs[partition]))]]


def test_the_records_that_were_processed_out_of_order_are_outlined():
    trace = counterexample()
    processed = cells(tracks(trace, "log")["db"])
    outlined = [(row, processed[number - 1][0]) for row, number in keys_in_order(trace).entries]
    assert outlined == [("db", "8997 #4"), ("db", "8997 #2")]


def test_each_key_has_one_color_in_every_partition():
    scenario = cluster(executed(compiled(WRONG.code())), seed=1, over=150)
    logs = tracks(scenario.run(1, views=True), "log").values()
    colors = {(text.split()[0], color) for log in logs for text, color in cells(log) if "#" in text}
    assert len(colors) == 6  # one pair for each key
    assert len({color for _, color in colors}) == 5  # the player has five colors
