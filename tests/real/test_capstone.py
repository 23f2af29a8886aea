"""The capstone's reference solution as real servers, under load and random faults."""

import shutil
import time
from dataclasses import replace
from random import Random

import pytest
from real_support import CAPSTONE, client_of, reference

from benchmarks.porcupine import Porcupine
from dsviz import linearizable
from dsviz.lesson._lab._real_runs import ROWS, comparison
from dsviz.real import Cluster, Load
from dsviz.trace._history import History, Operation

pytestmark = pytest.mark.engine
SERVERS = ("s1", "s2", "s3")


def disturb(cluster, random):
    """Apply one fault, more often than not to the leader, and repair it after a while."""
    name = random.choice([cluster.wait_for(state="leader"), random.choice(SERVERS)])
    others = [one for one in SERVERS if one != name]
    faults = (
        lambda: cluster.kill(name),
        lambda: cluster.power_off(name),
        lambda: cluster.power_off(*SERVERS),
        lambda: cluster.pause(name, 60),
        lambda: cluster.partition(name),
        lambda: cluster.partition(name, others),  # clients can still reach it
    )
    random.choice(faults)()
    time.sleep(random.uniform(0, 0.5))
    assert "crashed" not in cluster.logs()
    cluster.heal()
    for server in SERVERS:
        cluster.restart(server)
    time.sleep(random.uniform(0.1, 0.4))


def with_final_reads(history, cluster):
    """Read every key once more, so that a lost write makes the history non-linearizable."""
    client, operations = client_of(cluster, decode_responses=True), list(history)
    for n, key in enumerate(history.by_key(), len(history) + 1):
        value = client.get(key)
        operations.append(Operation(n, "audit", "get", key, None, 2 * n, 2 * n + 1, "ok", value))
    return History(operations)


@pytest.fixture(scope="module", params=[12, pytest.param(200, marks=pytest.mark.slow)])
def history(request):
    nodes = dict.fromkeys(SERVERS, reference(CAPSTONE)["Store"](snapshot_every=100))
    random = Random(request.param)
    with Cluster(nodes, time_scale=2, redis=True) as cluster:
        with Load(cluster.redis_port, clients=8, keys=20 * request.param) as load:
            for _ in range(request.param):
                disturb(cluster, random)
        print(load, cluster, sep="\n")
        assert cluster.logs() == ""
        assert cluster.status()["s1"].shown["term"] > request.param / 4
        assert sum(op.status == "ok" for op in load.history) > 30 * request.param
        return with_final_reads(load.history, cluster)


def with_a_lost_write(history):
    last = next(op for op in reversed(history) if op.result)
    return History(replace(op, result=None) if op is last else op for op in history)


def test_the_history_is_linearizable_and_no_write_is_lost(history):
    assert linearizable(history).status == "ok"
    assert linearizable(with_a_lost_write(history)).status == "violated"


@pytest.mark.skipif(not shutil.which("go"), reason="Porcupine needs Go")
def test_porcupine_agrees(history):
    porcupine = Porcupine()
    if porcupine.why_not:
        pytest.skip(f"{porcupine.why_not}")

    def on_a_register(op):
        f = {"get": "read", "put": "write"}[op.f]
        value, result = (text and int(text) for text in (op.value, op.result))
        return replace(op, f=f, value=value, result=result)

    def verdicts(history):
        return set(porcupine.check(History(map(on_a_register, history)).by_key().values()).verdicts)

    assert verdicts(history) == {"ok"}
    assert verdicts(with_a_lost_write(history)) == {"ok", "violated"}


def test_the_comparison_measures_a_failover_in_each_column():
    heading, *lines = comparison(
        dict.fromkeys(SERVERS, reference(CAPSTONE)["Store"]()), "Ours"
    ).splitlines()
    assert heading.split()[:3] == ["Simulated", "Ours", "etcd"]
    rows = [
        [float(one.replace(",", "")) for one in line.split()[-3:]] for line in lines[: len(ROWS)]
    ]
    for rate, median, p99, gap in zip(*rows, strict=True):
        assert rate > 50
        assert 0 < median <= p99
        assert gap > 240  # the shortest election timeout
