"""The graded checks of lab 04. They work with any messages between coordinators and replicas."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from dsviz.concepts.quorum.lab import _directed, _random, _recovery
from dsviz.concepts.quorum.lab._properties import AVAILABLE, DURABLE, REGISTER
from dsviz.grading.lab import Case, Check, Classes, with_classes_named

BOTH = ("Replica", "Coordinator")
FINISHED = {"Replica": "AbdReplica", "Coordinator": "AbdCoordinator"}

Seeds = Sequence[int]
Cases = Callable[[Classes, Seeds], Iterator[Case]]


def _visible(n: int) -> Cases:
    def chosen(classes: Classes, seeds: Seeds) -> Iterator[Case]:
        yield from _directed.directed(
            classes, n, seeds[0], _directed.SAFETY if n == 3 else _directed.LARGER
        )
        yield _random.quiet(classes, n, seeds[0])
        yield _random.coordinator_crash(classes, n, seeds[0])
        yield from _directed.directed(
            classes, n, seeds[0], (_recovery.racing_writes, _recovery.largest_minority)
        )

    return chosen


def _hidden(n: int, *kinds: _random.Drawn) -> Cases:
    """Return random cases, one kind after the other, a seed each."""

    def chosen(classes: Classes, seeds: Seeds) -> Iterator[Case]:
        for place, seed in enumerate(seeds):
            yield kinds[place % len(kinds)](classes, n, seed)

    return chosen


def _available(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for n in (3, 5):
        yield from _directed.minority_down(classes, n, seeds[0])


def _durable(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    for n in (3, 5):
        yield from _directed.directed(classes, n, seeds[0], (_directed.power_everywhere,))
    for seed in seeds[:4]:
        yield _random.power(classes, 3, seed)
    yield from _recovery.crash_then_power_loss(classes, 3, seeds[0])
    yield from _recovery.aimed(classes, 3, seeds[0], runs=24)
    yield from _recovery.aimed(classes, 5, seeds[0], runs=8)


def _operation_ids(classes: Classes, seeds: Seeds) -> Iterator[Case]:
    yield from _directed.directed(
        classes, 3, seeds[0], (_directed.late_answers, _directed.everything_twice)
    )
    yield from _recovery.first_write_again(classes, 3, seeds[0])
    yield from _recovery.replies_outlive_a_restart(classes, 3, seeds[0])


_CHECKS = (
    Check("linearizable, 3 replicas", 1, REGISTER, _visible(3), BOTH, fixed_seeds=True),
    Check("linearizable, 5 replicas", 1, REGISTER, _visible(5), BOTH, fixed_seeds=True),
    Check(
        "linearizable, 3 replicas, hidden seeds",
        1,
        REGISTER,
        _hidden(3, _random.one_of, _random.coordinator_crash, _random.loss, _random.duplication),
        BOTH,
        visible=False,
        repeats=("linearizable, 3 replicas",),
    ),
    Check(
        "linearizable, 5 replicas, hidden seeds",
        1,
        REGISTER,
        _hidden(5, _random.one_of, _random.partition, _random.power),
        BOTH,
        visible=False,
        repeats=("linearizable, 5 replicas",),
    ),
    Check("answers although a minority is down", 2, AVAILABLE, _available, BOTH),
    Check("durable across power loss", 1, DURABLE, _durable, BOTH),
    Check("counts only its own answers", 1, REGISTER, _operation_ids, BOTH, fixed_seeds=True),
)
GRADED = tuple(with_classes_named(check, FINISHED) for check in _CHECKS)
