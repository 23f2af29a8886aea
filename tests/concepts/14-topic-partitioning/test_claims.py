"""The invariant and the formulas that lesson 14 states, with its own partitioner."""

from collections import Counter, defaultdict
from random import Random
from statistics import fmean

import pytest
from formulas import topic_partitioning as formulas

from dsviz.concepts._targets import targets
from dsviz.concepts.topic_partitioning import laws
from dsviz.concepts.topic_partitioning.partitioners import java


def test_every_record_is_in_one_partition_and_a_key_moves_only_when_the_topic_grows():
    [target] = targets("topic_partitioning", "correct")
    produced = [row.data for row in target.make(1).run(1).select("deliver", kind="produce")]
    produced = [msg for msg in produced if msg.key.startswith("key-")]  # without the barriers
    assert set(Counter(repr(msg.body) for msg in produced).values()) == {1}
    visited = defaultdict(list)
    for msg in produced:
        if visited[msg.key][-1:] != [msg.dst]:
            visited[msg.key].append(msg.dst)
    assert {len(partitions) for partitions in visited.values()} == {1, 2}


def test_the_share_of_keys_that_move():
    expected = {(6, 8): 75, (4, 5): 80, (12, 13): 92.3, (12, 18): 66.7, (8, 16): 50, (6, 12): 50}
    keys = [f"user-{number}" for number in range(20_000)]
    for (before, after), percent in expected.items():
        assert 100 * formulas.moved(before, after) == pytest.approx(percent, abs=0.05)
        moved = sum(java(key, before) != java(key, after) for key in keys)
        assert moved / len(keys) == pytest.approx(formulas.moved(before, after), abs=0.01)


def test_no_topic_is_faster_than_its_hottest_key_lets_it_be():
    weights = laws.weights(1000, 1.2)

    def speedup(partitions):
        load = Counter()
        for number, weight in enumerate(weights, 1):
            load[java(f"key-{number}", partitions)] += weight
        return sum(weights) / max(load.values())

    ceiling = sum(weights) / weights[0]
    assert speedup(4) < 0.9 * ceiling < speedup(500) <= ceiling


@pytest.mark.parametrize(("keys", "ratio"), [(12, 2.94), (100, 1.61)])
def test_few_keys_never_spread_evenly(keys, ratio):
    random = Random(14)
    loads = (Counter(java(f"{random.random()}", 12) for _ in range(keys)) for _ in range(200))
    assert fmean(max(one.values()) * 12 / keys for one in loads) == pytest.approx(ratio, rel=0.05)
