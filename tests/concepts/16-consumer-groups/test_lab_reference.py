"""Lab 16: runs that its reference solution or its given code used to get wrong."""

from marked import solution

from dsviz.concepts.consumer_groups.lab._cluster import grouped
from dsviz.concepts.consumer_groups.lab._search_properties import settles
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Cut, Delay

CLASSES = executed(compiled(solution(lab_named("16-consumer-groups")).code()))


def test_a_member_repeats_a_join_that_is_lost_after_an_outdated_unknown():
    late_unknown = Cut("c1", "coord", 0, 10), Delay(1500, "coord", "c1", 1000, 10)
    run = grouped(
        CLASSES, "a whole group", [0], 14_000, *late_unknown, Cut("c1", "coord", 2500, 50)
    )
    assert settles(run.run(seed=1)).ok
