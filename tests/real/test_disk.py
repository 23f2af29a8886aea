"""The disk in a file holds what the simulator's disk holds, also after it is opened again."""

import math
from random import Random
from types import SimpleNamespace

import pytest

from dsviz import DsvizError
from dsviz.real import _disk
from dsviz.real._codec import Decoder
from dsviz.sim.disk import Disk

pytestmark = pytest.mark.guard


HOST = SimpleNamespace(name="n", handler_time=lambda: 0.0, effect=lambda *_: None)


def opened(path):
    disk = _disk.FileDisk(HOST, HOST, 0, path, Decoder({}))
    disk._crash(math.inf, False)
    return disk


def closed(disk):
    disk._flush()
    disk._file.close()
    return disk._path


@pytest.mark.parametrize("seed", range(8))
def test_random_changes_syncs_crashes_and_compactions(seed, tmp_path, monkeypatch):
    monkeypatch.setattr(_disk, "COMPACT_AFTER", 300)
    random, model, disk = Random(seed), Disk(HOST, HOST, 0), opened(tmp_path / "n.disk")
    for _ in range(200):
        name, other = random.sample("abc", 2)
        changes = {"write": [1], "append": random.randbytes(3), "truncate": 1, "rename": other}
        action = random.choice([*changes, "sync", "sync", "crash", "power"])
        if action == "sync":
            names, failed = random.choice([(), (name,)]), random.random() < 0.1
            _disk.sync_and_close(disk._begin_sync())
            for one in (model, disk):
                one._settle(one._serial, names, failed)
        elif action in ("crash", "power"):
            torn = random.choice([None, "torn"])
            lost = model._crash(math.inf, action == "power", torn and Random(torn))
            assert lost == (disk._lose_power(torn) if action == "power" else 0)
            disk = opened(closed(disk))
        elif action != "rename" or name in model._files:
            for one in (model, disk):
                getattr(one, action)(name, changes[action])
        assert (disk._files, disk._durable) == (model._files, model._durable)
    assert closed(disk).stat().st_size < 3000


VERSION_1 = b'dsviz disk 1\ndee5cea0 [["write",1,"x",{"t":[1,"a"]}],["sync",1,[],false]]\n'


@pytest.mark.parametrize("tail", [b'12345678 [["wri', b"\0\0\0]]\n"])
def test_version_1_opens_and_a_half_written_line_is_dropped(tail, tmp_path):
    path = tmp_path / "n.disk"
    path.write_bytes(VERSION_1 + tail)
    disk = opened(path)
    assert (disk.read("x"), disk.unsynced) == ([1, "a"], 0)
    assert closed(disk).read_bytes() == VERSION_1


def with_a_hole(path, text):
    """Zero the start of the line that has this text, as a power failure can."""
    content = path.read_bytes()
    start = content.rindex(b"\n", 0, content.index(text)) + 1
    path.write_bytes(content[:start] + bytes(12) + content[start + 12 :])
    return path


@pytest.mark.parametrize("case", ["plain", "compacted", "two syncs", "a value like a record"])
def test_a_hole_in_what_was_written_during_a_background_sync_is_dropped(case, tmp_path):
    disk = opened(tmp_path / "n.disk")
    disk.write("x", "old")
    if case == "compacted":  # the file then has no numbered change
        disk._settle(disk._serial, (), False)
        disk._limit = 0
    serial = disk._serial
    _disk.sync_and_close(disk._begin_sync())
    disk.write("x", "new")
    disk._flush()
    disk.write("y", ["sync", 99, [], False] if case == "a value like a record" else 1)
    for _ in range(2 if case == "two syncs" else 1):
        disk._settle(serial, (), False)
        disk._flush()
    disk = opened(with_a_hole(closed(disk), b"new"))
    assert (disk.read("x"), disk.read("y")) == ("old", None)
    closed(disk)


@pytest.mark.parametrize("names", [(), ("x",)])
def test_a_hole_in_what_a_sync_covered_is_reported(names, tmp_path):
    disk = opened(tmp_path / "n.disk")
    for value in ("old", "new"):
        disk.write("x", value)
        _disk.sync_and_close(disk._begin_sync())
        disk._settle(disk._serial, names, False)
    with pytest.raises(DsvizError, match="a wrong checksum"):
        opened(with_a_hole(closed(disk), b"new"))


@pytest.mark.parametrize("content", [VERSION_1.replace(b'"a"', b'"b"'), b"my notes"])
def test_a_damaged_file_is_reported_and_kept(content, tmp_path):
    path = tmp_path / "n.disk"
    path.write_bytes(content)
    with pytest.raises(DsvizError, match=r"cannot be read \(line [12]"):
        opened(path)
    assert path.read_bytes() == content
