"""The formulas of lesson 09, against a sample and against every other interval."""

from random import Random

import pytest
from formulas import event_sourcing as formulas


@pytest.mark.parametrize("think_ms", [20, 50, 100])
def test_the_share_of_conflicts(think_ms):
    random = Random(9)
    gaps = [1000 * random.expovariate(20) for _ in range(20_000)]
    share = sum(gap < think_ms for gap in gaps) / len(gaps)
    assert share == pytest.approx(formulas.conflicts(20, think_ms), abs=0.01)


def test_the_best_interval_between_snapshots():
    def cost(every):
        return sum(version % every + 50 * (version % every == 0) for version in range(2520))

    assert min(range(1, 40), key=cost) == formulas.best_snapshot(snapshot=50, event=1) == 10
