"""A node's disk in a real file: a log of the changes and syncs, which is compacted as it grows.

Killing a process loses nothing that it has written. To emulate a power failure, the supervisor
appends a record, and replaying it drops the unsynced changes exactly as the simulator does.
"""

from __future__ import annotations

import math
import os
import zlib
from collections.abc import Callable
from pathlib import Path
from random import Random
from typing import Any

from dsviz._files import write_atomically
from dsviz.errors import DsvizError
from dsviz.grading.sandbox import wire
from dsviz.real._codec import Decoder
from dsviz.sim.disk import Disk, DiskError

MAGIC = b"dsviz disk 1\n"
COMPACT_AFTER = 2 << 20  # bytes, or twice the size after the last compaction if that is more

sync_file: Callable[[int], None] = getattr(os, "fdatasync", os.fsync)


class FileDisk(Disk):
    """A `Disk` that is stored in the file `path`. Raises DsvizError if the file is damaged."""

    def __init__(self, kernel: Any, slot: Any, sync_ms: float, path: Path, decoder: Decoder):
        super().__init__(kernel, slot, sync_ms)
        self._path, self._decoder = path, decoder
        self._records: list[tuple[Any, ...]] = []
        self._limit = COMPACT_AFTER
        if not path.exists():
            self._replace(MAGIC)
        os.truncate(path, self._replay(path.read_bytes()))
        self._file = path.open("ab")

    def _change(self, verb: str, name: str, value: Any) -> None:
        super()._change(verb, name, value)
        self._records.append((verb, self._serial, name, wire.encode(value)))

    def _settle(self, serial: int, names: tuple[str, ...], failed: bool) -> int | DiskError:
        # Name a change that is in the file, so that `_replay` can tell which lines were covered.
        last = max((change[0] for change in self._changes if change[0] <= serial), default=0)
        self._records.append(("sync", last, names, failed))
        return super()._settle(serial, names, failed)

    def _rot(self, file: str, record: int, byte: int) -> bool:
        self._records.append(("rot", file, record, byte))
        return super()._rot(file, record, byte)

    def _fail(self, count: int, file: str = "") -> None:
        if count >= 0:  # a lasting failure is applied again at each restart
            self._records.append(("fail", count, file))
        super()._fail(count, file)

    def _adopt(self) -> None:
        """Make durable what an earlier cluster left, whose last sync may have gone unrecorded."""
        sync_and_close(self._begin_sync())
        self._settle(self._serial, (), False)
        self._fail(0)

    def _lose_power(self, torn: str | None) -> int:
        """Drop the unsynced changes, and return their number. `torn` seeds the torn writes."""
        self._records.append(("power", torn))
        self._flush()
        return self._crash(math.inf, True, Random(torn) if torn else None)

    def _flush(self) -> None:
        """Hand the changes to the operating system, where they survive the process."""
        if self._records:
            self._file.write(_line(self._records))
            self._file.flush()
            self._records = []

    def _begin_sync(self) -> int:
        """Return a descriptor to sync and close, which stays valid during a later compaction."""
        self._flush()
        # After a failed sync, what is readable differs from what is durable in a way that only
        # the full log describes.
        if self._file.tell() > self._limit and not (self._doomed or self._failing):
            self._compact()
        return os.dup(self._file.fileno())

    def _compact(self) -> None:
        durable = [("file", name, wire.encode(value)) for name, value in self._durable.items()]
        unsynced = [(verb, n, name, wire.encode(v)) for n, _, verb, name, v in self._changes]
        content = MAGIC + _line([*durable, *unsynced])
        self._replace(content)
        self._file.close()
        self._file = self._path.open("ab")
        self._limit = max(COMPACT_AFTER, 2 * len(content))

    def _replace(self, content: bytes) -> None:
        write_atomically(self._path, content)
        folder = os.open(self._path.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)

    def _replay(self, content: bytes) -> int:
        """Apply the file's records, and return its length without a half-written last line."""
        length, number = len(MAGIC), 1
        try:
            if not content.startswith(MAGIC):
                raise wire.WireError("not a disk of this version of dsviz")
            lines = content[length:].split(b"\n")[:-1]
            for line in lines:
                number += 1
                # A real power failure can leave holes in what was not synced. A later sync record
                # may be that of a background sync, which began before this line was written.
                if b"\0" in line and _last_synced(lines[number - 1 :]) <= self._serial:
                    break
                if not _is_intact(line):
                    raise wire.WireError("a wrong checksum")
                for record in wire.load(line[9:]):
                    self._redo(*record)
                length += len(line) + 1
        except wire.WireError as error:
            raise DsvizError(
                f"{self._path} cannot be read (line {number}: {error}); it was left unchanged, so "
                "restore it, or use another data folder"
            ) from None
        return length

    def _redo(self, verb: str, *fields: Any) -> None:
        if verb == "file":
            self._durable[fields[0]] = self._decoder.stored(fields[1])
        elif verb == "sync":
            super()._settle(fields[0], tuple(fields[1]), fields[2])
            self._failing = 0 if fields[2] else self._failing
        elif verb == "fail":
            super()._fail(*fields)
        elif verb == "rot":
            super()._rot(*fields)
        elif verb == "power":
            self._crash(math.inf, True, Random(fields[0]) if fields[0] else None)
        else:
            self._serial, name, value = fields
            self._changes.append((self._serial, 0.0, verb, name, self._decoder.stored(value)))


def sync_and_close(descriptor: int) -> None:
    """Wait until the file is on the disk."""
    try:
        sync_file(descriptor)
    finally:
        os.close(descriptor)


def _last_synced(lines: list[bytes]) -> int:
    """Return the number of the last change that the sync records in these lines cover."""
    records = (record for line in lines if _is_intact(line) for record in wire.load(line[9:]))
    return max((record[1] for record in records if record[0] == "sync"), default=0)


def _is_intact(line: bytes) -> bool:
    return line[:9] == b"%08x " % zlib.crc32(line[9:])


def _line(records: list[tuple[Any, ...]]) -> bytes:
    text = wire.dump(records)
    return b"%08x %b" % (zlib.crc32(text[:-1]), text)
