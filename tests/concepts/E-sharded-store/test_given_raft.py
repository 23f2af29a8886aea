"""Lab E's given Raft survives faults that the search rarely draws, or that it excuses."""

from dsviz.dives.sharded_store.lab import LAB
from dsviz.dives.sharded_store.lab._cluster import SERVERS, few_requests
from dsviz.grading.kit import packed
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Partition, PowerLoss, Restart

CLASSES = executed(compiled(packed.read(packed.place(LAB.slug))))


def test_candidates_with_equal_logs_elect_one_of_them():
    alone = [Partition(server, (), 1000, 7000) for server in SERVERS]
    trace = few_requests(CLASSES, 12_500, app=[8000]).branch(*alone).run()
    assert [op.result for op in trace.history()] == [1]


def test_a_follower_syncs_what_it_recovers_before_confirming_it():
    scenario = few_requests(CLASSES, 7000, app=[810], reads=[6000]).branch(
        *(Partition(server, (), 590, 1000) for server in ("b2", "c1")),
        Crash("b1", 851.5),  # in the middle of the increment's sync
        Restart("b1", 852),
        PowerLoss("b1", 990),
        Restart("b1", 991),
        *(Crash(server, 980) for server in ("a1", "a2")),
    )
    assert [op.result for op in scenario.run().history()] == [1, 1]
