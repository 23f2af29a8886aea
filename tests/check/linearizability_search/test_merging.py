"""Merging configurations changes no verdict, nor the moment at which it is certain."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

import pytest
from histories_support import KINDS, Dice, Kind, explained, legal, spoilt, told
from wgl import wgl

from dsviz.check.linearizability import linearizable
from dsviz.check.linearizability_search import frontier
from dsviz.trace._history import Operation

each_kind = pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)


@pytest.fixture(autouse=True)
def merges(monkeypatch) -> Counter:
    """Merge in the smallest history, and count how often each way is used."""
    monkeypatch.setattr(frontier, "_FEW", 0)
    monkeypatch.setattr(frontier, "_LARGE", 1)
    counts = Counter()
    for name in ("_fewest_bits", "_common_bits"):

        def counting(masks, name=name, merge=getattr(frontier, name)):  # noqa: B008
            counts[name] += 1
            return merge(masks)

        monkeypatch.setattr(frontier, name, counting)
    return counts


def with_timeouts(seed: int, kind: Kind, length: int) -> list[Operation]:
    """Return a history, right or wrong, in which many early changes time out and a few fail."""
    dice, ops = Dice(seed), []
    for op in legal(dice, kind, length):
        if op.f not in ("read", "get"):
            if op.id < length // 2 and dice.below(3):
                op = replace(op, status="info", returned=None, result=None, return_ms=None)
            elif op.f != "cas" and op.status == "ok" and not dice.below(10):
                op = replace(op, status="fail")
        ops.append(op)
    for _ in range(length // 3):
        ops = spoilt(dice, ops, kind)
    return ops


def refuted_at(ops: list[Operation], kind: Kind) -> int | None:
    """Return the first return that no order explains, by brute force."""
    certain = [op for op in ops if op.status == "ok" or (op.status == "fail" and op.f == "cas")]
    for end in sorted(op.returned for op in certain):
        if not explained([op for op in certain if op.returned <= end], ops, kind, from_start=True):
            return end
    return None


@each_kind
def test_verdict_and_moment_against_brute_force(kind: Kind):
    seen = Counter()
    for seed in range(150):
        ops = with_timeouts(seed, kind, 6 + seed % 4)
        verdict, moment = linearizable(ops, kind.model), refuted_at(ops, kind)
        assert (verdict.status, verdict.at) == ("ok" if moment is None else "violated", moment), (
            seed
        )
        seen[verdict.status] += 1
    assert min(seen["ok"], seen["violated"]) >= 20


def test_longer_histories_against_the_second_search(merges: Counter):
    seen = Counter()
    for seed in range(600):
        kind = KINDS[(0, 1, 1, 5)[seed % 4]]
        ops = with_timeouts(seed, kind, 22)
        second = wgl(ops, kind.model, 10_000)
        assert second in (linearizable(ops, kind.model).status, "undecided"), seed
        seen[second] += 1
    assert min(seen["ok"], seen["violated"]) >= 80
    assert min(merges["_fewest_bits"], merges["_common_bits"]) >= 100


@pytest.mark.parametrize("later", [(1,), (2,), (1, 2), (2, 1)])
def test_either_of_two_unknown_writes_can_be_saved_but_not_both(later, merges: Counter):
    """The failed cas needs one of them, and only the later reads tell which."""
    lines = ["U write 1 0-?", "V write 2 1-?", "W write 3 2-3", "A cas! 3>4 4-5", "W write 3 6-7"]
    lines += [f"A read {value} {10 + 2 * n}-{11 + 2 * n}" for n, value in enumerate(later)]
    verdict = linearizable(told(*lines))
    assert (verdict.status, verdict.at) == (("ok", None) if len(later) == 1 else ("violated", 13))
    assert merges["_fewest_bits"]
