"""Step 5 of lab E asks for the longest safe lease, although no graded rule needs it."""

import pytest

from dsviz.dives.sharded_store.lab import LAB
from dsviz.grading.kit import packed
from dsviz.grading.run import judged
from dsviz.grading.source import compiled, executed


@pytest.mark.parametrize(
    ("duration", "accepted"),
    [("MARGIN", False), ("LEASE - 2 * MARGIN", False), ("LEASE - MARGIN - 1", True)],
)
def test_the_drift_step_rejects_a_lease_that_is_much_too_short(duration, accepted):
    cells = dict(packed.read(packed.place(LAB.slug)))
    assert cells["drift"].count("return LEASE - MARGIN") == 1
    cells["drift"] = cells["drift"].replace("return LEASE - MARGIN", f"return {duration}")
    classes = executed(compiled(cells))
    check = [check for check in LAB.checks if check.step == "drift"][-1]
    verdicts = [judged(check, case)[1] for case in LAB.cases(check, classes, False)]
    assert {verdict.ok for verdict in verdicts} == {accepted}
