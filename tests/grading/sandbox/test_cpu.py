"""Graders that work side by side are bound to different processors."""

import os
import time

import pytest

from dsviz.classroom.workers.many import executor_of, local
from dsviz.grading.sandbox.cpu import as_worker, one_cpu

pytestmark = pytest.mark.skipif(
    not hasattr(os, "sched_getaffinity"), reason="this system binds no process"
)


def bound_to(_):
    with one_cpu():
        time.sleep(0.05)
        return os.getpid(), *os.sched_getaffinity(0)


def test_two_workers_do_not_share_a_processor():
    found = {}
    with local(2) as pool:
        for _ in range(200):  # until the second worker has started too
            found.update(pool.map(bound_to, range(2)))
            if len(found) == 2:
                break
    assert len(set(found.values())) == min(2, len(os.sched_getaffinity(0)))


def test_two_dask_workers_do_not_share_a_processor():
    from distributed import Client, LocalCluster

    def processors(client):
        return {processor for _, processor in client.run(bound_to, None).values()}

    cluster = LocalCluster(
        n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None
    )
    with cluster, Client(cluster) as client:
        client.run(as_worker, 0)  # as when both process ids choose the same processor
        assert len(processors(client)) == 1
        with executor_of(cluster.scheduler_address.replace("tcp", "dask"), 2):
            assert len(processors(client)) == min(2, len(os.sched_getaffinity(0)))
