"""Lab 19: runs that its reference solution or its given code used to get wrong."""

from marked import solution

from dsviz.concepts.log_based_storage.lab._cluster import KEYS, _store
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.node import Op

CLASSES = executed(compiled(solution(lab_named("19-log-based-storage")).code()))


def test_a_restart_finds_the_segments_after_number_99():
    work = [Op("put", KEYS[n % 8], f"v{n}", "s", 10 + 8 * n) for n in range(245)]
    reads = [Op("get", key, to="s", at=2000) for key in KEYS]
    faults = Crash("s", 1903.5), Restart("s", 1905), Crash("s", 1978), Restart("s", 1979)
    history = _store("a store", CLASSES, work, reads, 2050).branch(*faults).run(seed=1).history()
    assert {op.key: op.result for op in history if op.f == "get"} == {
        op.key: op.value for op in work
    }
