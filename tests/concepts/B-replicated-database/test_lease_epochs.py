"""A lease from an earlier epoch does not make the monitors fence the primaries since then."""

from dsviz.dives.replicated_database.lab import LAB
from dsviz.dives.replicated_database.lab._cluster import MONITORS, few_writes
from dsviz.dives.replicated_database.lab._search_properties import answers_are_fresh
from dsviz.grading.kit import packed
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Cut, Delay, Partition


def test_a_reelected_primary_does_not_use_its_old_lease():
    faults = [
        Partition("a", ("b",), 40),
        Partition("a", ("c",), 40, 200),
        Partition("b", ("c",), 230),
    ]
    for monitor in MONITORS:
        faults += [
            Cut("a", monitor, 40, 180),  # b wins epoch 2, and then a renews its lease of epoch 1
            Cut("b", monitor, 0, 380),
            Cut(monitor, "c", 0),
            Delay(70, monitor, "a", 195, 10),  # a late report makes a win epoch 3
            Cut("a", monitor, 240),
        ]
    classes = executed(compiled(packed.read(packed.place(LAB.slug))))
    trace = few_writes(classes, 480, app=[20], atm=[295]).branch(*faults).run()
    primaries = {(row.data.src, row.data.epoch) for row in trace.select("deliver", kind="wal")}
    assert primaries == {("a", 1), ("b", 2), ("a", 3)}
    assert answers_are_fresh(trace).ok
