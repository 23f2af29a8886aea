"""Who gets a topic partition at a rebalance: the assignors against those of Kafka's Java client,
in random groups. This file starts Java, and no broker."""

import shutil
import subprocess
from pathlib import Path
from random import Random

import pytest

from dsviz.concepts.consumer_groups.assignors import ASSIGNORS, assign, loads, moved
from dsviz.engines import kafka
from dsviz.engines.kafka.install import installed

pytestmark = [
    pytest.mark.engine,
    pytest.mark.skipif(kafka.available() is not None, reason=str(kafka.available())),
    pytest.mark.skipif(not shutil.which("javac"), reason="needs javac"),
]

MEMBERS = [f"c{number}" for number in range(1, 13)]


def group(seed):
    """Return members, topics, and what the members of the generation before had."""
    chance = Random(seed)
    names = sorted(chance.sample("abcdef", chance.randint(1, 4)))
    topics = {name: chance.randint(1, 24) for name in names}
    old, new = (chance.sample(MEMBERS, chance.randint(1, 12)) for _ in range(2))
    return new, topics, assign(chance.choice(ASSIGNORS), old, topics)


def line(assignor, members, topics, before):
    sizes = ",".join(f"{name}={count}" for name, count in topics.items())
    had = (f"{member}={','.join(before.get(member, ()))}" for member in members)
    return " ".join((assignor, sizes, *had))


@pytest.fixture(scope="module")
def by_java():
    """For each assignor 300 pairs: a group, and what Java makes of it."""
    cases = [(assignor, *group(seed)) for assignor in ASSIGNORS for seed in range(300)]
    command = ["java", "-cp", f"{installed()}/jars/*", Path(__file__).with_name("Assigned.java")]
    asked = "\n".join(line(*case) for case in cases)
    run = subprocess.run(command, input=asked, capture_output=True, text=True, timeout=120)
    assert run.returncode == 0, run.stderr[-2000:]
    found = {assignor: [] for assignor in ASSIGNORS}
    for (assignor, *case), answer in zip(cases, run.stdout.splitlines(), strict=True):
        pairs = (word.split("=") for word in answer.split())
        found[assignor].append((case, {who: has.split(",") if has else [] for who, has in pairs}))
    return found


@pytest.mark.parametrize("assignor", ["range", "roundrobin"])
def test_each_member_gets_what_java_gives_it(by_java, assignor):
    for case, theirs in by_java[assignor]:
        ours = assign(assignor, *case)
        assert {who: set(ours[who]) for who in ours} == {who: set(theirs[who]) for who in theirs}


def test_sticky_is_as_even_as_that_of_java_and_moves_as_many(by_java):
    """Which of several equally good assignments it takes is no part of its promise."""
    for (members, topics, before), theirs in by_java["sticky"]:
        ours = assign("sticky", members, topics, before)
        assert sorted(loads(ours)) == sorted(loads(theirs))
        assert moved(before, ours) == moved(before, theirs)
