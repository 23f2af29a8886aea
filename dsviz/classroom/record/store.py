"""Keeps facts as one file each, named by a hash of its content.

So a write never replaces anything, two copies are merged by copying what is missing, and a damaged
file is recognized without harming the others. A blob holds what is too large to read every time.
"""

from __future__ import annotations

import gzip
import json
import os
import re
import zlib
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from dsviz._files import write_atomically
from dsviz.classroom.record.facts import (
    KINDS,
    Fact,
    Facts,
    decoded,
    encoded,
    hash_of,
    id_of,
    kind_of,
)
from dsviz.errors import DsvizError

FOLDER = "facts"
BLOBS, _BLOB_SUFFIX = "blobs", ".json.gz"
_ID = re.compile("[0-9a-f]{24}")


@dataclass
class Additions:
    """Facts and blobs that are not stored yet, so that a command can still stop without a trace."""

    facts: Facts = field(default_factory=Facts)
    blobs: dict[str, bytes] = field(default_factory=dict)

    def add(self, fact: Fact) -> str:
        """Add a fact, and return its id."""
        return self.facts.add(fact)

    def add_blob(self, value: object) -> str:
        """Add a value that JSON can hold, and return its id."""
        content = json.dumps(value).encode()
        if (id := hash_of(content)) not in self.blobs:
            self.blobs[id] = gzip.compress(content, 6, mtime=0)
        return id


class Store:
    """The facts in an output folder. `damaged` are the files that had to be left out.

    With a `base`, it also has that store's facts, but never writes there.
    """

    def __init__(self, folder: Path, base: Store | None = None) -> None:
        self._folder, self._base = folder / FOLDER, base
        self.facts = Facts()
        self.damaged: dict[Path, None] = {}
        self._blobs: set[str] = set()
        self._copies: dict[Path, str] = {}  # the id in each file that has another name
        self.refresh()

    def refresh(self) -> None:
        """Catch up with what other processes have added or erased."""
        names = _files_in(self._folder / BLOBS)
        self._blobs = {
            one.removesuffix(_BLOB_SUFFIX) for one in names if one.endswith(_BLOB_SUFFIX)
        }
        self.damaged.clear()
        self._copies.clear()
        for name in os.listdir(self._folder) if self._folder.is_dir() else ():
            is_known = name in (BLOBS, *KINDS.values()) or not name.isalpha()
            if not is_known and any(map(_ID.search, _files_in(self._folder / name))):
                raise later_release(self._folder.parent)
        stored = Facts(**{name: self._read(kind) for kind, name in KINDS.items()})
        self.facts = stored | self._base.facts if self._base else stored

    def _read(self, kind: type[Any]) -> dict[str, Any]:
        folder, known = self._folder / KINDS[kind], self.facts.of_kind(kind)
        facts, unreadable = {}, []
        for name in _files_in(folder):
            if (id := name.removesuffix(".json")) in known:
                facts[id] = known[id]
                continue
            with suppress(FileNotFoundError), open(f"{folder}/{name}", "rb", 0) as file:
                content = file.read()
                if (id := hash_of(content)) in name:
                    facts[id] = self._decoded(kind, content)
                elif not _ID.search(name) and (fact := _if_intact(kind, content)):
                    facts[id] = fact
                elif _ID.search(name) or name.endswith(".json"):
                    unreadable.append(folder / name)
                    continue
                if name != f"{id}.json":  # such as Dropbox's "conflicted copy"
                    self._copies[folder / name] = id
        self.damaged.update({path: None for path in unreadable if id_in(path) not in facts})
        self._copies.update({path: id_in(path) for path in unreadable})
        return facts

    def _decoded(self, kind: type[Any], content: bytes) -> Any:
        try:
            return decoded(kind, content)
        except (TypeError, KeyError):
            raise later_release(self._folder.parent) from None

    @property
    def damaged_ids(self) -> set[str]:
        """The ids of the facts that could not be read."""
        return {id_in(path) for path in self.damaged if path.parent.name != BLOBS}

    def add(self, fact: Fact) -> None:
        """Store one fact, unless it is there already."""
        self._write(id_of(fact), fact)

    def add_all(self, new: Additions) -> None:
        """Store what is not there yet, so that nothing refers to what a crash has left out."""
        for id, content in new.blobs.items():
            if not self.has_blob(id):
                write_atomically(self._blob_path(id), content)
                self._blobs.add(id)
                self.damaged.pop(self._blob_path(id), None)
        for kind in KINDS:
            for id, fact in new.facts.of_kind(kind).items():
                self._write(id, fact)

    def _write(self, id: str, fact: Fact) -> None:
        facts, path = self.facts.of_kind(kind_of(fact)), self._path(kind_of(fact), id)
        if id not in facts:
            write_atomically(path, encoded(fact))
            facts[id] = fact
            self.damaged.pop(path, None)

    def has_blob(self, id: str) -> bool:
        """Whether a blob is stored, and not known to be damaged."""
        return id in self._blobs or (self._base is not None and self._base.has_blob(id))

    def blob(self, id: str) -> Any:
        """Return a blob's value, or None if it is missing or damaged.

        A damaged one is deleted, so that the next command knows that it has to be made again.
        """
        if id not in self._blobs:
            return self._base.blob(id) if self._base else None
        if content := _unpacked(id, self._blob_path(id).read_bytes()):
            return json.loads(content)
        self._blobs.remove(id)
        self._blob_path(id).unlink()
        self.damaged[self._blob_path(id)] = None
        return None

    def packed_blob(self, id: str) -> bytes | None:
        """Return a blob as another store takes it, or None. This store is not changed."""
        if id not in self._blobs:
            return None
        packed = self._blob_path(id).read_bytes()
        if _unpacked(id, packed):
            return packed
        self.damaged[self._blob_path(id)] = None
        return None

    def keep_only(self, left: Facts) -> None:
        """Delete all other facts, and their blobs. Only erasing a student may do this.

        Identities go last, so that the next command can finish what a crash has interrupted.
        """
        self._blobs &= blobs_of(left)
        for name in _files_in(self._folder / BLOBS):
            if id_in(path := self._folder / BLOBS / name) not in self._blobs:
                path.unlink()
        for kind in reversed(KINDS):
            gone = self.facts.of_kind(kind).keys() - left.of_kind(kind).keys()
            for path in [path for path, id in self._copies.items() if id in gone]:
                path.unlink(missing_ok=True)
            for id in gone:
                self._path(kind, id).unlink(missing_ok=True)
                del self.facts.of_kind(kind)[id]

    def _path(self, kind: type[Any], id: str) -> Path:
        return self._folder / KINDS[kind] / f"{id}.json"

    def _blob_path(self, id: str) -> Path:
        return self._folder / BLOBS / f"{id}{_BLOB_SUFFIX}"


def blobs_of(facts: Facts) -> set[str]:
    """Return the ids of the blobs that these facts may refer to."""
    ids = {attempt.work for attempt in facts.attempts.values()}
    for result in facts.results.values():
        ids.update(result.blobs)
    return ids


def id_in(path: Path) -> str:
    """Return the id in a file's name, or else the name."""
    return found[0] if (found := _ID.search(path.name)) else path.name


def later_release(folder: Path) -> DsvizError:
    """Return the error for a record that this release cannot read."""
    return DsvizError(f"{folder} was written by a later release; upgrade dsviz")


def _files_in(folder: Path) -> list[str]:
    """Return the names in a folder. A hidden file is an unfinished write, or the system's own."""
    entries = os.scandir(folder) if folder.is_dir() else ()
    return sorted(one.name for one in entries if one.is_file() and not one.name.startswith("."))


def _if_intact(kind: type[Any], content: bytes) -> Any:
    """Return the fact in a renamed file, if that is exactly as we write one."""
    with suppress(ValueError, TypeError, KeyError, AttributeError, RecursionError):
        if encoded(fact := decoded(kind, content)) == content:
            return fact
    return None


def _unpacked(id: str, packed: bytes) -> bytes | None:
    try:
        content = gzip.decompress(packed)
    except (OSError, EOFError, zlib.error):
        return None
    return content if hash_of(content) == id else None
