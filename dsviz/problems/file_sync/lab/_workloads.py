"""The users of the synced folder, and how they edit its files."""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Mapping, Sequence
from dataclasses import replace
from random import Random
from typing import Any

from dsviz.grading._checking.budgets import BYTES_SENT, LATENCY, Workload
from dsviz.grading.lab import Classes
from dsviz.problems._nodes import RETRY_MS, Users, cluster, in_order
from dsviz.problems._properties import RESPONSE_MS
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

DEVICES = ("d1", "d2", "d3")
PATHS = ("notes", "plan")
SYNC_MS = 200  # within which a save reaches the other devices
LATENCY_MS = 50
MEASURED_EDITS = 8  # of each file


def _text(random: Random, length: int) -> str:
    """Return random text, which compression shortens by only a quarter."""
    return b64encode(random.randbytes(length)).decode()[:length]


def _edited(random: Random, old: str, edit: str) -> str:
    at, length = random.randint(0, max(0, len(old) - 20)), random.randint(1, 20)
    new, late = _text(random, length), (at + 4 * len(old)) // 5
    return {
        "overwrite": old[:at] + new + old[at + length :],
        "shift": new[0] + old[:late] + random.choice((new + old[late:], old[late + length :])),
        "append": old + new,
        "paste": old[: at + 512] + old[at:],
        "pad": old + " " * 30 * length,
        "truncate": old[:at],
        "clear": "",
        "keep": old,
    }[edit]


class Editors(Users):
    """A planned `save` names an edit, which is applied to what the device last showed or saved."""

    servers = ()
    #: The length of a new file.
    size = 0

    def on_start(self) -> None:
        self._saved: dict[str, dict[str, str]] = {path: {} for path in PATHS}
        self._seen: dict[tuple[str, str], list[str]] = {}  # versions, by device and path
        self._sent: dict[str, Op] = {}  # by version
        super().on_start()

    def prepared(self, op: Op) -> Op:
        if op.f == "open":
            return op
        version, edit, seed = op.value
        if version in self._sent:
            return self._sent[version]
        random, saved = Random(seed), self._saved[op.key]
        seen = self._seen.get((op.to, op.key), [])
        replaces = random.sample(seen, random.randint(1, len(seen))) if seen else []
        everything = [content for file in self._saved.values() for content in file.values()]
        if edit == "copy" and everything:
            saved[version] = random.choice((everything[-1], random.choice(everything)))
        elif replaces:
            saved[version] = _edited(random, saved[replaces[0]], edit)
        else:
            saved[version] = _text(random, self.size)
        return self._sent.setdefault(version, replace(op, value=(version, *replaces)))

    def request_fields(self, op: Op) -> dict[str, Any]:
        if op.f == "open":
            return {"path": op.key}
        version, replaces = op.value[0], op.value[1:]
        content = self._saved[op.key][version]
        return {"path": op.key, "version": version, "replaces": replaces, "content": content}

    def operation_ended(self, op: Op, status: str, result: Any) -> None:
        if op.f == "save" and status == "ok":
            self._seen[op.to, op.key] = [op.value[0]]
        elif isinstance(result, Mapping):
            self._seen[op.to, op.key] = [one for one in self._saved[op.key] if one in result]


def _versions(random: Random, count: int) -> list[str]:
    return [str(number) for number in random.sample(range(100, 1000), count)]


def _open_everywhere(paths: Sequence[str], at: float) -> list[Op]:
    return [Op("open", path, to=device, at=at) for path in paths for device in DEVICES]


def _run(classes: Classes, users: Editors, duration: float) -> Scenario:
    devices = dict.fromkeys(DEVICES, classes["Device"]())
    return cluster("file sync", {"users": users, **devices}, duration)


def _small(
    classes: Classes, seed: int, end: int, edits: Sequence[str], names: Sequence[str] = ()
) -> Scenario:
    random = Random(seed)
    paths, ops, at = PATHS[: random.choice((1, 1, 2))], [], 1
    versions = random.sample(names, len(names)) or _versions(random, random.choice((4, 8, 12)))
    while versions:
        path, device = random.choice(paths), random.choice(DEVICES)
        if at > 1 and random.random() < 0.8:
            ops.append(Op("open", path, to=device, at=max(1, at - random.randint(9, 30))))
        plan = versions.pop(), random.choice(edits), random.getrandbits(30)
        ops.append(Op("save", path, plan, device, at))
        if versions and random.random() < 0.3:  # a copy of content that is still being uploaded
            plan = versions.pop(), "copy", random.getrandbits(30)
            ops.append(Op("save", random.choice(paths), plan, device, at + random.randint(1, 9)))
        if random.random() < 0.3:  # an open that began before the save may still be waiting
            ops += [Op("open", path, to=device, at=at + ms) for ms in (1, 22, 45)]
        reader = random.choice((device, random.choice(DEVICES)))
        ops.append(Op("open", path, to=reader, at=at + random.randint(1, 30)))
        at = at + random.randint(0, 3) if random.random() < 0.3 else random.randint(15, end + 30)
    if random.random() < 0.3:  # the first save again, which has probably been replaced by then
        ops.append(replace(ops[0], at=end + 30))
    last = end + 2 * RETRY_MS + SYNC_MS + 40  # by then, even a resent save has to be visible
    ops += _open_everywhere(paths[:1], end + SYNC_MS + 10) + _open_everywhere(paths, last)
    users = Editors(operations=in_order(ops), size=random.choice((30, 600, 1024, 1500)))
    return _run(classes, users, last + RESPONSE_MS + 10)


def everyday(classes: Classes, seed: int, over: float, names: Sequence[str] = ()) -> Scenario:
    """Return concurrent edits of all kinds, after which every device opens every file.

    The versions have these `names`, or else random ones.
    """
    edits = (*["overwrite"] * 4, "copy", "append", "paste", "pad", "truncate", "clear", "keep")
    return _small(classes, seed, int(over), edits, names)


def shifting(classes: Classes, seed: int, over: float) -> Scenario:
    """Return such a run in which most edits move the rest of the file."""
    return _small(classes, seed, int(over), ("shift", "shift", "shift", "paste", "pad", "copy"))


def _measured(classes: Classes, seed: int, paths: Sequence[str], size: int, edit: str) -> Scenario:
    """Each version is opened once it has to be visible, so no design can skip one."""
    random, ops = Random(seed), []
    turn = SYNC_MS + 2 * LATENCY_MS + 2
    times = range(1, (MEASURED_EDITS + 1) * turn, turn)
    versions = _versions(random, len(paths) * len(times))
    for at in times:
        for path in paths:
            plan = versions.pop(), edit, random.getrandbits(30)
            ops.append(Op("save", path, plan, random.choice(DEVICES), at))
        ops += _open_everywhere(paths, at + LATENCY_MS + SYNC_MS + 1)
    return _run(classes, Editors(workload=in_order(ops), size=size), times.stop + LATENCY_MS)


def _small_edits(classes: Classes, seed: int) -> Scenario:
    return _measured(classes, seed, PATHS, 8_000, "overwrite")


def _insertions(classes: Classes, seed: int) -> Scenario:
    return _measured(classes, seed, PATHS[:1], 20_000, "shift")


WORKLOADS = (
    Workload("small edits", _small_edits, {BYTES_SENT: 210_000, LATENCY: LATENCY_MS}),
    Workload("insertions", _insertions, {BYTES_SENT: 260_000, LATENCY: LATENCY_MS}),
)
