"""The capstone's reference solution as real processes, beside etcd, under one load generator."""

from __future__ import annotations

import json
import shutil
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from pathlib import Path
from statistics import median

import psutil

from benchmarks.table import Row, against, reaching
from dsviz.grading._lab_data import deployment
from dsviz.grading.kit import packed
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed
from dsviz.real import Cluster
from dsviz.real._etcd import DirectEtcd

SLUG = "F-your-own-etcd"
CLIENT = "go.etcd.io/etcd/client/v3@v3.6.17"
Result = dict[str, float]


def capstone(quick: bool, pairs: int, peers: bool) -> list[Row]:
    """Return the rows of the startup time, the speed, and the growth of memory and disk."""
    rows = [reaching("capstone, three nodes have a leader", "s", _startup(pairs), "≤", 2)]
    if not peers or not shutil.which("go"):
        note = "The load generator needs Go and etcd's client."
        return [*rows, Row("capstone / etcd, writes", "1/s", None, note=note)]
    with tempfile.TemporaryDirectory() as folder:
        writers = _build(Path(folder))
        rows += _speed(writers, 5_000 if quick else 50_000, pairs)
        rows += _growth(writers, 50_000 if quick else 1_000_000, Path(folder) / "data")
    return rows


def _start(data: Path | None = None) -> Cluster:
    classes = executed(compiled(packed.read(packed.place(SLUG))))
    nodes = deployment.servers(lab_named(SLUG), classes)
    cluster = Cluster(nodes, time_scale=deployment.TIME_SCALE, redis=True, data=data)
    cluster.wait_for(state="leader")
    return cluster


def _startup(times: int) -> float:
    seconds = []
    for _ in range(times):
        began = time.monotonic()
        with _start():
            seconds.append(time.monotonic() - began)
    return median(seconds)


def _build(folder: Path) -> Path:
    shutil.copy(Path(__file__).with_name("writers") / "main.go", folder)
    for command in (["mod", "init", "writers"], ["get", CLIENT], ["build", "-o", "writers", "."]):
        subprocess.run(["go", *command], cwd=folder, check=True, timeout=600)
    return folder / "writers"


def _write(writers: Path, port: int | None, count: int, *flags: str) -> Result:
    command = [str(writers), f"-port={port}", f"-count={count}", *flags]
    return json.loads(subprocess.check_output(command, timeout=1800))


def _measure(writers: Path, port: int | None, count: int, *flags: str) -> Result:
    idle = _write(writers, port, count // 2, "-idle", *flags)
    return _write(writers, port, count, *flags) | {"idle": idle["rate"]}


def _speed(writers: Path, count: int, pairs: int) -> list[Row]:
    ours, theirs = [], []
    for _ in range(pairs):
        with _start() as cluster:
            ours.append(_measure(writers, cluster.redis_port, count))
        with closing(DirectEtcd()) as etcd:
            theirs.append(_measure(writers, etcd[etcd.leader_first()[0]].ports[0], count, "-etcd"))

    def both(figure: str) -> tuple[float, float]:
        return median(one[figure] for one in ours), median(one[figure] for one in theirs)

    rate, etcd_rate = both("rate")
    return [
        against("capstone / etcd, writes", "1/s", rate, etcd_rate, rate / etcd_rate, 0.5),
        Row("capstone / etcd, median latency", "ms", *both("median")),
        Row("capstone / etcd, p99 latency", "ms", *both("p99")),
        Row("capstone / etcd, load generator's CPU", "cores", *both("cores")),
        Row("capstone / etcd, requests that write nothing", "1/s", *both("idle")),
    ]


def _growth(writers: Path, count: int, data: Path) -> list[Row]:
    """Compare the peaks in the first and the last fifth of a long run."""
    memory, disk = [], []
    with _start(data) as cluster, ThreadPoolExecutor(1) as thread:
        processes = [psutil.Process(node.pid) for node in cluster.status().values()]
        writing = thread.submit(_write, writers, cluster.redis_port, count)
        while wait([writing], 0.1).not_done:
            memory.append(sum(one.memory_info().rss for one in processes) / 1e6)
            disk.append(sum(file.stat().st_size for file in data.glob("*.disk")) / 1e6)
        writing.result()
    rows, fifth = [], len(memory) // 5
    for name, samples in (("memory", memory), ("disk", disk)):
        first, last = max(samples[:fifth]), max(samples[-fifth:])
        label = f"capstone, {name} after {count:,} writes"
        rows.append(reaching(label, "MB", last, "≤", 1.1 * first, f"At first: {first:.1f} MB."))
    return rows
