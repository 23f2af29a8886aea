"""Measures the servers' disks, because a trace does not record the size of a write."""

from __future__ import annotations

import re
from typing import Any, cast

from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.sim.kernel import Kernel
from dsviz.sim.node import Node

_VALUE = re.compile(r"v\d+")  # what the clients put, in whatever format a server stores it


class DiskMonitor(Node):
    """Shows the most values that one server has `written` so far, and has `stored` now.

    It samples the simulator's disks, so it can miss a write but never counts one twice.
    """

    role = "monitor"
    __label__ = "disk monitor"
    _simulator_only = True  # as a real process, it would see only empty disks
    shows = ("written", "stored")

    def on_start(self) -> None:
        self.written = self.stored = 0
        # By server and id: each record and its size. Keeping the record keeps its id unique.
        self._seen: dict[str, dict[int, tuple[Any, int]]] = {server: {} for server in SERVERS}
        self.set_timer("sample", 10)

    def on_timer_sample(self) -> None:
        self.stored = max(map(self._sample, SERVERS))
        self.written = max(sum(size for _, size in seen.values()) for seen in self._seen.values())
        self.set_timer("sample", 10)

    def _sample(self, server: str) -> int:
        seen, stored = self._seen[server], 0
        for file in cast(Kernel, self._kernel).slots[server].disk._files.values():
            for record in file if isinstance(file, tuple) else (file,):
                if id(record) not in seen:
                    seen[id(record)] = record, len(_VALUE.findall(repr(record)))
                stored += seen[id(record)][1]
        return stored
