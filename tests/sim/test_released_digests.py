"""The models and stored runs of earlier releases still give the same traces, byte for byte."""

from digests import assert_equal_everywhere, digests_under

#: Prints a digest for each run that has a golden transcript, and for some with many faults.
DIGESTS = """
import json, pathlib, sys
from dsviz.commands.replay import recalled
from dsviz.sim.faults import Duplicate, Loss, PowerLoss, Restart
from dsviz.concepts.consensus import chaos as consensus_chaos
from dsviz.concepts.consensus import runs as consensus_runs
from dsviz.concepts.quorum import runs as quorum_runs
faults = (Loss(0.1), Duplicate(0.2, at=50), PowerLoss(("r1", "r2"), at=80), Restart("r1", at=150))
runs = [
    quorum_runs.staleness("ymmr", trials=50).run(3),
    quorum_runs.inversion("write-back", "az").run(5),
    quorum_runs.inversion("async", "lan").run(7, faults),
    quorum_runs.sloppy_quorum().run(1),
    consensus_runs.cluster(3, duration=900, every=300).run(1),
    consensus_runs.figure8().run(1),
    consensus_chaos.chaos(4).run(4),
]
for path in sorted(pathlib.Path("tests/golden/found").glob("*.txt")):
    for line in path.read_text(encoding="utf-8").splitlines():
        if line.startswith("{"):
            scenario, seed = recalled(json.loads(line))
            runs.append(scenario.run(seed))
print(*[run.digest() for run in runs])
"""


GOLDEN = [
    "b72de5c7c49d4087",
    "1afcaaf8114d93ff",
    "7205adce7abfffbd",
    "d2233baa58694d00",
    "3579b6e5fe498fad",
    "eeaaefa802b91e37",
    "a1eb27c6a23c0844",
]


def test_digests_are_the_ones_of_every_machine():
    """Golden: a change here changes every trace of the course. Make sure that it is meant."""
    here = digests_under(DIGESTS, "random")
    assert len(set(here)) > 12
    assert here[: len(GOLDEN)] == GOLDEN


def test_digests_are_equal_under_five_hash_seeds_on_the_oldest_and_the_newest_python():
    assert_equal_everywhere(DIGESTS)
