"""A seed gives the same trace as in the last release, byte for byte, on every machine."""

import pytest
from digests import assert_equal_everywhere, digests_under

pytestmark = pytest.mark.guard


#: Prints a digest for each run that a hunt has stored, and for some with many faults.
DIGESTS = """
import json, pathlib, sys
from dsviz.commands.replay import recalled
from dsviz.sim.faults import Duplicate, Loss, PowerLoss, Restart
from dsviz.concepts._targets import targets
import quorum_runs
faults = (Loss(0.1), Duplicate(0.2, at=50), PowerLoss(("r1", "r2"), at=80), Restart("r1", at=150))
runs = [
    quorum_runs.staleness(trials=50).run(3),
    quorum_runs.inversion("write-back", "az").run(5),
    quorum_runs.inversion("off", "lan").run(7, faults),
    quorum_runs.sloppy_quorum().run(1),
    *(targets("consensus", "correct")[0].make(seed).run(seed) for seed in (1, 2, 4)),
]
for line in pathlib.Path("tests/released/found-runs-75bfdb57.jsonl").read_bytes().splitlines():
    scenario, seed = recalled(json.loads(line))
    runs.append(scenario.run(seed))
print(*[run.digest() for run in runs])
"""


GOLDEN = [
    "3fc631e018198ab5",
    "6b619d85a358e4eb",
    "4d0d9dff3ffc70cf",
    "06ce44e7a76418b8",
    "c244d944923d613d",
    "1c31201414784230",
    "12f1c3f7fdf281fc",
    "24e9c1d8d6f51ba7",
    "b34280a10e085256",
    "d7e4ac56793cec60",
    "590b6c51218ad11c",
    "a4efe2c79e879f4e",
    "9d7e506e4849e521",
]


def test_digests_are_the_ones_of_every_machine():
    """Golden: a change here changes every trace of the course. Make sure that it is meant."""
    here = digests_under(DIGESTS, "random")
    assert len(set(here)) > 12
    assert here == GOLDEN


def test_digests_are_equal_under_five_hash_seeds_on_the_oldest_and_the_newest_python():
    assert_equal_everywhere(DIGESTS)
