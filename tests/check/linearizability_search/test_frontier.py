"""The frontier search does little work where little can matter."""

from __future__ import annotations

from dsviz.check.linearizability_search.ahead import visible_later
from dsviz.check.linearizability_search.parts import objects
from dsviz.check.linearizability_search.race import Budget, Race
from dsviz.check.models import cas_register
from dsviz.trace._history import Operation


def op(number: int, f: str, value, invoked: int, returned: int | None, result=None) -> Operation:
    status = "info" if returned is None else "ok"
    return Operation(number, f"p{number}", f, "x", value, invoked, returned, status, result)


def steps(ops: list[Operation]) -> int:
    race = Race(objects(ops, cas_register()), cas_register(), Budget())
    assert race.first_refuted() is None
    assert not race.undecided
    return race.steps


def test_what_leads_to_nothing_that_is_owed_is_not_tried():
    """Operations of unknown outcome could make every value, but nobody looks before the write."""
    unknown = [op(n, "write", n % 5, n, None) for n in range(10)]
    unknown += [op(n, "cas", (n % 5, (n + 1) % 5), n, None) for n in range(10, 20)]
    writes = [op(n, "write", n % 5, 2 * n, 2 * n + 1) for n in range(20, 60)]
    assert steps([*unknown, *writes]) <= 2 * len(writes)


def test_a_read_of_what_is_there_for_certain_costs_nothing():
    write = op(0, "write", 1, 0, 1)
    reads = [op(n, "read", None, 1 + n, 200 + n, result=1) for n in range(1, 100)]
    assert steps([write, *reads]) == steps([write])


def test_a_state_is_visible_until_it_is_overwritten_for_certain():
    later = [
        op(1, "write", 2, 10, 14),
        op(2, "read", None, 12, 16, result=3),
        op(3, "read", None, 20, 21, result=1),
    ]
    tasks = objects(later, cas_register())["x"]
    assert visible_later(3, tasks, 0)
    assert not visible_later(3, tasks, 2)
    assert not visible_later(1, tasks, 0)
    assert visible_later(1, tasks, 1)
