"""Each classic bug is found in seconds and made small; what was found is stored, and plays.

The files of golden/found hold each run as data, with its sentence and its transcript.
"""

import json
from itertools import islice
from pathlib import Path
from time import process_time

import pytest

from dsviz.check.random_search.explore import hunt
from dsviz.check.random_search.reduce import parts_of
from dsviz.commands.hunt import targets
from dsviz.commands.replay import recalled, stored
from dsviz.trace import _names

FOUND = Path(__file__).parents[2] / "golden" / "found"
#: CPU seconds within which a bug is found and made small: 5 on an idle machine, thrice that on a
#: busy one. More means that a search has lost its way.
SECONDS = 45.0
#: So many failing runs are made small, and the smallest is kept.
SMALLEST_OF = 4

# (system, variant) -> (name of its files, runs that a hunt may take)
HUNTED = {
    ("failover", "no fencing"): ("03-failover-no-fencing", 60),
    ("quorum", "R+W<=N"): ("04-quorum-sets-that-do-not-meet", 60),
    ("idempotence", "key in memory"): ("05-idempotence-key-in-memory", 60),
    ("producer_acks", "acks=1"): ("12-producer-acks-one", 60),
    ("consumer_groups", "no fence at the sink"): ("16-consumer-groups-zombie", 60),
    ("write_ahead_log", "answers before it syncs"): ("18-write-ahead-log-late-sync", 60),
}
TWINS = {"failover": "synchronous", "quorum": "R+W>N", "consumer_groups": "fenced"}


def sought(system, variant, seeds):
    (target,) = targets(system, variant)
    return target, hunt(target.make, seeds, target.schedules, smallest_of=SMALLEST_OF)


def shortened(transcript, most=120):
    """Return a transcript, without its middle when it is long."""
    lines = transcript.splitlines()
    if len(lines) > most:
        half = most // 2
        lines[half:-half] = [f"     … {len(lines) - most} lines …"]
    return "\n".join(lines) + "\n"


def golden(path, text, request):
    if request.config.getoption("--update-golden"):
        path.parent.mkdir(exist_ok=True)
        path.write_text(text, encoding="utf-8")
    assert path.read_text(encoding="utf-8") == text


@pytest.mark.parametrize(("system", "variant"), HUNTED)
def test_a_hunt_finds_a_bug_and_stores_it(system, variant, request):
    name, runs = HUNTED[system, variant]
    begin = process_time()
    target, found = sought(system, variant, range(runs))
    assert process_time() - begin < SECONDS
    assert found.minimal
    scenario, seed = recalled(json.loads(json.dumps(stored(target, found))))
    assert scenario.run(seed) == found.trace
    text = f"{system}, {variant}: found by hunt\n{found}\n"
    text += f"\n{json.dumps(stored(target, found))}\n"
    text += f"\n{shortened(found.trace.transcript())}"
    golden(FOUND / f"{name}.txt", text, request)


@pytest.mark.parametrize(("system", "variant"), HUNTED)
def test_what_a_hunt_stored_plays_and_breaks_the_same_promise(system, variant):
    text = (FOUND / f"{HUNTED[system, variant][0]}.txt").read_text(encoding="utf-8")
    data = next(line for line in text.splitlines() if line.startswith("{"))
    scenario, seed = recalled(json.loads(data))
    (verdict,) = [
        v for v in scenario.judge(scenario.run(seed, views=True)) if v.status == "violated"
    ][:1]
    assert _names.in_prose(scenario._cast, verdict.sentence) in text


@pytest.mark.parametrize(("system", "variant"), HUNTED)
def test_the_mended_twin_passes_the_same_hunt(system, variant):
    assert not sought(system, TWINS.get(system, "correct"), range(60))[1]


@pytest.mark.slow
@pytest.mark.parametrize(("system", "variant"), HUNTED)
def test_no_other_seed_leads_to_a_much_smaller_run(system, variant):
    """1-minimal is not smallest: so the smallest of many, each shrunk from another seed."""
    (target,) = targets(system, variant)
    failing = (n for n in range(400) if hunt(target.make, [n], target.schedules, shrink_budget=1))
    others = [sought(system, variant, [seed])[1] for seed in islice(failing, 12)]
    first = sought(system, variant, range(HUNTED[system, variant][1]))[1]
    # Only some checks let operations go, and a restart belongs to its crash.
    alike = [one for one in others if one.verdict.check == first.verdict.check]
    assert len(parts_of(first.scenario)) <= 1.1 * min(len(parts_of(one.scenario)) for one in alike)
