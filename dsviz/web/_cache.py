"""Reuses the result of a build step for as long as nothing that it has read changes.

Each step runs in a new process, so it inherits no module, memo or saved answer from another one,
and the files that this process reads are all of its inputs.
"""

from __future__ import annotations

import gzip
import multiprocessing
import os
import pickle
import sys
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ProcessPoolExecutor
from contextlib import suppress
from functools import cache
from hashlib import sha256
from importlib import import_module, metadata
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypeVar, cast
from urllib.parse import quote

from dsviz._files import write_atomically

T = TypeVar("T")

_MAX_AGE_S = 30 * 24 * 3600  # so that the entries of removed pages do not pile up
_READS = "dsviz.web._reads"
#: No worker of this process has read anything before this time.
_STARTED = time.time()


class Cache:
    """Keeps the latest result of each step in `folder`, which is safe to delete.

    The steps may look for files in `sources`. Workers begin by importing the modules in `preload`.
    """

    def __init__(self, folder: Path, sources: Path, preload: Sequence[str] = ()) -> None:
        self._folder, self._preload = folder, [_READS, *preload]
        # Asking whether a file exists does not open it, so every step depends on all the names.
        self._sources, self._names = sources, _names_in(sources)
        self._environment = _hash([self._names, self._preload, _environment()])
        self._digest = cache(_digest)
        if sys.platform == "win32":
            self._context = multiprocessing.get_context("spawn")
        else:  # it imports those modules only once
            self._context = multiprocessing.get_context("forkserver")
            self._context.set_forkserver_preload(self._preload)
        for entry in folder.glob("*"):
            with suppress(OSError):
                if entry.stat().st_mtime < time.time() - _MAX_AGE_S:
                    entry.unlink()

    def get(self, name: str, step: Callable[..., T], *arguments: object) -> tuple[T, bool]:
        """Return ``step(*arguments)``, and whether it was reused. The arguments are plain data."""
        entry = self._folder / f"{quote(name, safe='')}.gz"
        key = _hash([self._environment, step.__module__, step.__qualname__, arguments])
        with suppress(Exception):  # it is missing, or damaged, which gzip's checksum detects
            saved_key, digests, saved = pickle.loads(gzip.decompress(entry.read_bytes()))
            if saved_key == key and all(self._digest(path) == digests[path] for path in digests):
                return cast(T, pickle.loads(saved)), True
        with ProcessPoolExecutor(1, self._context, _import_all, (self._preload,)) as worker:
            result, paths = worker.submit(_run, step, arguments).result()
        if paths is not None:
            digests = {path: self._digest(path) for path in paths}
            # The step may have read an earlier version of a file that was edited meanwhile.
            if not any(map(_has_just_changed, paths)) and _names_in(self._sources) == self._names:
                content = pickle.dumps((key, digests, pickle.dumps(result)))
                with suppress(OSError):
                    write_atomically(entry, gzip.compress(content, compresslevel=1))
        return result, False


def _names_in(sources: Path) -> list[str]:
    """Return the paths of the files, except hidden ones and bytecode."""
    found = []
    for folder, folders, files in os.walk(sources):
        folders[:] = [name for name in folders if not name.startswith((".", "__pycache__"))]
        found += [os.path.join(folder, name) for name in files if not name.startswith(".")]
    return sorted(found)


def _environment() -> list[object]:
    """Return what identifies Python, its libraries and their settings."""
    installed = [f"{one.name} {one.version}" for one in metadata.distributions()]
    variables = [
        f"{name}={value}"
        for name, value in os.environ.items()
        if name.startswith(("DSVIZ_", "PYTHON", "MPL")) and name != "DSVIZ_HOME"
    ]
    return [sys.version, sys.path, sorted(installed), sorted(variables)]


def _hash(data: object) -> str:
    return sha256(repr(data).encode()).hexdigest()


def _digest(path: str) -> bytes | None:
    with suppress(OSError):
        if os.path.isfile(path):
            return sha256(Path(path).read_bytes()).digest()
    return None


def _has_just_changed(path: str) -> bool:
    with suppress(OSError):
        status = os.stat(path)
        return os.path.isfile(path) and max(status.st_mtime, status.st_ctime) >= _STARTED
    return False


def _import_all(modules: Sequence[str]) -> None:
    for name in modules:
        import_module(name)


def _run(step: Callable[..., T], arguments: tuple[Any, ...]) -> tuple[T, set[str] | None]:
    with TemporaryDirectory() as home:
        os.environ["DSVIZ_HOME"] = home
        return step(*arguments), import_module(_READS).files_read()
