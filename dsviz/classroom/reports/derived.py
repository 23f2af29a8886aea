"""Keeps the files that follow from the facts up to date, without making each one every time.

Like git's index, a manifest has each file's size and time beside its hash, so that an unchanged
file need not even be read. Losing the manifest costs only time.
"""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from contextlib import suppress
from hashlib import sha256
from itertools import count
from pathlib import Path
from typing import NamedTuple

from dsviz._files import write_atomically

MANIFEST = ".derived.json"
#: What was about to be written since the manifest was saved. After a kill, those files are ours.
_JOURNAL = ".derived.journal"


class _Written(NamedTuple):
    key: str  # a hash of what it was made from
    checksum: str
    size: int = -1
    modified: int = -1


class Derived:
    """The derived files of a folder. `notes` say which edited tables were set aside."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.notes: list[str] = []
        self.created: list[str] = []
        self._old: dict[str, _Written] = {}
        self._new: dict[str, _Written] = {}
        with suppress(OSError, ValueError, TypeError, AttributeError):
            saved = json.loads((folder / MANIFEST).read_bytes())
            self._old = {name: _Written(*entry) for name, entry in saved.items()}
        with suppress(OSError):
            self._recover((folder / _JOURNAL).read_bytes().splitlines())

    def _recover(self, lines: list[bytes]) -> None:
        for line in lines:
            with suppress(OSError, ValueError, TypeError):
                name, checksum = json.loads(line)
                if sha256((self.folder / name).read_bytes()).hexdigest() == checksum:
                    self._old[name] = _Written("", checksum)

    def adopt(self, name: str, checksum: str) -> None:
        """Accept a file with this hash as ours, so that it is replaced without being set aside."""
        self._old.setdefault(name, _Written("", checksum))

    def read(self, name: str) -> bytes | None:
        """Return a file, if it is still as it was written."""
        return (self.folder / name).read_bytes() if self._is_intact(name) else None

    def put(self, name: str, content: bytes) -> None:
        """Make a file have this content."""
        self.ensure(name, sha256(content).hexdigest()[:24], lambda: content)

    def ensure(self, name: str, key: str, make: Callable[[], bytes]) -> None:
        """Make a file again, unless it is intact and was made from the same `key`."""
        is_intact, path = self._is_intact(name), self.folder / name
        if is_intact and self._old[name].key == key:
            self._new[name] = self._old[name]
            return
        content = make()
        if not path.exists():
            self.created.append(name)
        elif not is_intact and _is_table(name) and path.read_bytes() != content:
            self.notes.append(f"{name} is new, and yours is now {self._set_aside(path)}.")
        checksum = sha256(content).hexdigest()
        self.folder.mkdir(parents=True, exist_ok=True)
        with open(self.folder / _JOURNAL, "a", encoding="ascii") as journal:
            journal.write(f"\n{json.dumps([name, checksum])}")
        write_atomically(path, content)
        about = path.stat()
        written = _Written(key, checksum, about.st_size, about.st_mtime_ns)
        self._old[name] = self._new[name] = written

    def save(self, is_complete: bool = True) -> None:
        """Save the manifest. If every file was ensured, delete those that are no longer derived."""
        for name in self._old.keys() - self._new.keys() if is_complete else ():
            path = self.folder / name
            if not path.resolve().is_relative_to(self.folder.resolve()):
                continue
            if _is_table(name) and path.exists() and not self._is_intact(name):
                self.notes.append(f"{name} is outdated, and yours is now {self._set_aside(path)}.")
            path.unlink(missing_ok=True)
            with suppress(OSError):
                path.parent.rmdir()
        write_atomically(
            self.folder / MANIFEST, json.dumps(self._new if is_complete else self._old)
        )
        (self.folder / _JOURNAL).unlink(missing_ok=True)

    def _is_intact(self, name: str) -> bool:
        if (written := self._old.get(name)) is None:
            return False
        try:
            about = os.stat(f"{self.folder}/{name}")
            if (about.st_size, about.st_mtime_ns) == (written.size, written.modified):
                return True
            if sha256((self.folder / name).read_bytes()).hexdigest() != written.checksum:
                return False
        except OSError:
            return False
        self._old[name] = written._replace(size=about.st_size, modified=about.st_mtime_ns)
        return True

    def _set_aside(self, path: Path) -> Path:
        names = (path.with_stem(f"{path.stem}-outdated-{number}") for number in count(1))
        return path.rename(next(one for one in names if not one.exists()))


def _is_table(name: str) -> bool:
    return name.endswith(".csv")
