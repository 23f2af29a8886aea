"""Updates a learner's copy of the course without losing work. See docs/formats.md.

A file that nobody has edited is replaced, after a backup if it was run. An edited one stays, and
the new version goes next to it. Every file is written atomically, so an update can be repeated.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date
from functools import cached_property
from hashlib import sha256
from itertools import count
from pathlib import Path
from typing import NamedTuple

from dsviz._files import write_atomically
from dsviz.commands._releases import DIGITS, cells, checksum, closest_release, content, released
from dsviz.content._installation import notebooks_of
from dsviz.errors import DsvizError

MANIFEST = ".dsviz-course.json"
_FIGURE = re.compile(rb"(?<=\]\()[\w./-]+\.(?:svg|png|jpe?g|gif|webp)(?=\))")


class Source(NamedTuple):
    """A notebook or figure to copy."""

    name: str  # its path in the copy
    data: bytes
    edited: bool = False  # somebody changed it in the clone, so it must never be replaced


class WorkingCopy:
    """A folder of lessons and labs, and what one update or reset did there."""

    def __init__(self, folder: Path) -> None:
        self.folder = Path(os.path.abspath(folder))
        self.newer: list[str] = []  # saved next to an edited notebook
        self.backups: list[str] = []
        self.damaged: list[str] = []  # kept, although JupyterLab cannot open them
        self.adopted = False  # it had edited notebooks, and no manifest
        self.recovered: list[str] = []  # from a git stash
        self.renamed: list[str] = []  # labs that stand in for a missing one
        #: The content hash of each version that came with the course, by its checksum.
        self._contents = {file.checksum: file.content for file in released()}
        #: The hash of the version that each file began as, by its name.
        self._bases: dict[str, str] = {}
        self._read_manifest()

    def update(
        self, sources: Sequence[Source], stashed: Iterable[tuple[str, bytes, bytes]] = ()
    ) -> None:
        """Copy what is new. Raises DsvizError if a file cannot be written."""
        self._remember(sources)
        for name, data, base in stashed:
            if not any(source.data == data for source in sources):  # as after `git stash apply`
                self._recover(name, data, base)
        notebooks = [source for source in sources if source.name.endswith(".ipynb")]
        places = {source.name: self._place(source) for source in notebooks}
        self._install(sources, {name: path for name, path in places.items() if path})

    def reset(self, sources: Sequence[Source], name: str, path: Path) -> None:
        """Put the source called `name` at `path`, whatever is there, after a backup."""
        self._remember(sources)
        self._install(sources, {name: path}, force=True)

    def _recover(self, name: str, data: bytes, base: bytes) -> None:
        """Save a stashed notebook, once, if it has new work. `base` is what it began as.

        It takes the usual name, which links lead to, unless that notebook has work of its own.
        """
        usual = self.folder / name
        there = {content(path.read_bytes()) for path in usual.parent.glob(f"{usual.stem}*.ipynb")}
        known = {*there, *self._contents.values()}
        if checksum(data) in self._bases.values() or content(data) in known:
            return
        spare = (one for one in _places(usual, "stashed") if one != usual and not one.exists())
        path = next(one for one in spare if self._name(one) not in self._bases)
        self._bases[self._name(path)] = checksum(data)  # even if unused: a reset must not undo it
        if self._is_free(usual):
            if usual.exists() and checksum(usual.read_bytes()) not in self._contents:
                self._back_up(usual)
            path, self._bases[name] = usual, checksum(base)
        _write(path, _linked(Source(name, data), path, {}))
        self.recovered.append(self._name(path))
        self._write_manifest()

    def _is_free(self, usual: Path) -> bool:
        if not usual.exists():
            return renamed_lab(usual) is None
        return content(usual.read_bytes()) in self._contents.values()

    def _read_manifest(self) -> None:
        try:
            saved = dict(json.loads((self.folder / MANIFEST).read_bytes()))
            self._contents |= saved.pop("contents", {})
            self._bases = {name: str(digest) for name, digest in saved.items()}
        except (FileNotFoundError, ValueError, TypeError):  # the files themselves say enough
            found = {content(path.read_bytes()) for path in self._notebooks()}
            self._bases, self.adopted = (
                closest_release(found),
                bool(found - {*self._contents.values()}),
            )

    def _write_manifest(self) -> None:
        old = {file.checksum for file in released()}
        contents = {key: value for key, value in self._contents.items() if key not in old}
        text = json.dumps(self._bases | {"contents": contents}, indent=1, sort_keys=True)
        _write(self.folder / MANIFEST, text.encode() + b"\n")

    def _remember(self, sources: Sequence[Source]) -> None:
        """Record the new versions first, so that a later release knows an interrupted update."""
        for source in sources:
            if not source.edited and checksum(source.data) not in self._contents:
                self._contents[checksum(source.data)] = content(source.data)
        self._write_manifest()

    def _notebooks(self) -> Iterator[Path]:
        for part in ("course", "labs"):
            for path in (self.folder / part).rglob("*.ipynb"):
                if path.is_file() and ".ipynb_checkpoints" not in path.parts:
                    yield path

    def _name(self, path: Path) -> str:
        return path.relative_to(self.folder).as_posix()

    def _began_as(self, path: Path, source: Source) -> bool:
        base = self._bases.get(self._name(path), "")[:DIGITS]
        return base == checksum(source.data) or self._contents.get(base) == content(source.data)

    def _is_replaceable(self, path: Path, source: Source) -> bool:
        data = path.read_bytes()
        if source.data.startswith(data):  # the same, empty, or cut off by a full disk
            return True
        # The manifests of earlier releases have only the hashes of whole files.
        untouched = self._bases.get(self._name(path)) == sha256(data).hexdigest()
        return untouched or content(data) in self._contents.values()

    def _place(self, source: Source) -> Path | None:
        """Return where a notebook belongs, or None if the learner already has this version."""
        usual = self.folder / source.name
        for path in _places(usual):
            if path == usual and (own := renamed_lab(usual)):  # links would prefer a blank one
                self.renamed.append(self._name(own))
                if self._began_as(path, source):
                    return None
                continue
            if not path.exists():  # a newer version that the learner has deleted stays deleted
                return None if path != usual and self._began_as(path, source) else path
            if self._is_replaceable(path, source):
                return path
            if cells(path.read_bytes()) is None:
                self.damaged.append(self._name(path))
            if self._began_as(path, source):
                return None
        raise AssertionError("there is always a next place")

    def _place_figure(self, source: Source, in_use: set[Path]) -> Path:
        return next(
            path
            for path in _places(self.folder / source.name)
            if not path.exists()
            or content(path.read_bytes()) == content(source.data)
            or (path not in in_use and self._is_replaceable(path, source))
        )

    def _install(
        self, sources: Sequence[Source], places: Mapping[str, Path], force: bool = False
    ) -> None:
        kept = set(self._notebooks()) - set(places.values())
        in_use = {figure for path in kept for figure in _figures(path)}
        files: list[tuple[Path, Source, bytes]] = []
        figures = {}
        for source in sources:
            if not source.name.endswith(".ipynb"):
                figures[self.folder / source.name] = self._place_figure(source, in_use)
                files.append((figures[self.folder / source.name], source, source.data))
        for source in sources:
            if path := places.get(source.name):
                files.append((path, source, _linked(source, path, figures)))

        changed = [file for file in files if self._is_outdated(file[0], file[2], force)]
        for path, source, _ in changed:  # before any figure is replaced
            # No list says what the solutions are, so one may have come with the learner's notes.
            is_unverified = source.name.startswith("solutions/")
            if path.exists() and (
                is_unverified or checksum(path.read_bytes()) not in self._contents
            ):
                self._back_up(path)
            if path != self.folder / source.name and path.suffix == ".ipynb":
                self.newer.append(self._name(path))
        for path, _, data in changed:
            _write(path, data)
        for path, source, data in files:
            # A whole hash would mark an edited source as replaceable.
            digits = DIGITS if source.edited else None
            self._bases[self._name(path)] = sha256(source.data).hexdigest()[:digits]
            if not source.edited and data != source.data:
                self._contents[checksum(data)] = content(data)
        self._write_manifest()

    def _is_outdated(self, path: Path, new: bytes, force: bool) -> bool:
        """Tell whether to write a file. The learner's outputs stay while the cells are current."""
        if not path.exists():
            return True
        old = path.read_bytes()
        if old == new:
            return False
        written = cells(old)
        return force or checksum(old) in self._contents or written is None or written != cells(new)

    @cached_property
    def backup_folder(self) -> Path:
        """A new folder for this run's backups."""
        today = self.folder / "backups" / date.today().isoformat()
        names = (today.with_name(f"{today.name}-{n}") if n > 1 else today for n in count(1))
        return next(path for path in names if not path.exists())

    def _back_up(self, path: Path) -> None:
        for file in (path, *_figures(path)):
            if file.is_file() and file.is_relative_to(self.folder):
                _write(self.backup_folder / self._name(file), file.read_bytes())
        self.backups.append(self._name(path))


def copy_around(path: Path) -> Path | None:
    """Return the copy of the course that a file is in."""
    parents = Path(os.path.abspath(path)).parents
    return next((parent for parent in parents if (parent / MANIFEST).is_file()), None)


def located(path: Path) -> Path:
    """Return the file that a name from the course's texts means, in any folder of a copy."""
    folder = copy_around(Path(MANIFEST))
    if folder is None or path.exists() or path.is_absolute():
        return renamed_lab(path) or path
    if path.parts[0] in ("course", "labs", "solutions"):
        return renamed_lab(folder / path) or folder / path
    lab = folder / "labs" / path.stem / path
    return lab if lab.is_file() else renamed_lab(lab) or renamed_lab(path) or path


def is_own(path: Path) -> bool:
    """Whether a notebook is a learner's own, so that it may run without the full sandbox.

    A submission can contain a copy of the course, so the command has to be run in that copy or
    right beside it.
    """
    path, here = Path(os.path.abspath(located(path))), Path.cwd()
    copy = copy_around(path)
    is_here = copy is not None and (here.is_relative_to(copy) or here == copy.parent)
    return is_here or path.resolve().is_relative_to(notebooks_of("labs").resolve())


def lab_in(notebook: bytes) -> object:
    """Return the lab that a notebook says it is, or None."""
    try:
        return json.loads(notebook)["metadata"]["dsviz"]["lab"]
    except (ValueError, LookupError, TypeError, RecursionError):
        return None


def is_lab_of_its_folder(path: Path) -> bool:
    """Tell whether a notebook is the lab that its folder is named after, whatever its own name."""
    try:
        return lab_in(path.read_bytes()) == path.parent.name
    except OSError:
        return False


def renamed_lab(usual: Path) -> Path | None:
    """Return what stands in for a missing lab of a copy: as for links, the one saved last."""
    if usual.stem != usual.parent.name or usual.exists() or copy_around(usual) is None:
        return None
    others = (one for one in usual.parent.glob("*.ipynb") if f"{usual.stem}-newer" not in one.name)
    return max(filter(is_lab_of_its_folder, others), key=os.path.getmtime, default=None)


def _places(usual: Path, suffix: str = "newer") -> Iterator[Path]:
    yield usual
    yield usual.with_stem(f"{usual.stem}-{suffix}")
    for number in count(2):
        yield usual.with_stem(f"{usual.stem}-{suffix}-{number}")


def _target(notebook: Path, link: bytes) -> Path:
    return Path(os.path.normpath(notebook.parent / link.decode()))


def _figures(notebook: Path) -> list[Path]:
    return [_target(notebook, link) for link in _FIGURE.findall(notebook.read_bytes())]


def _linked(source: Source, path: Path, figures: Mapping[Path, Path]) -> bytes:
    """Return a notebook that shows its own figures, and whose Submit command names itself."""

    def relink(link: re.Match[bytes]) -> bytes:
        usual = _target(path, link[0])
        return link[0].removesuffix(usual.name.encode()) + figures.get(usual, usual).name.encode()

    usual, own = (f"dsviz grade {name}".encode() for name in (Path(source.name).name, path.name))
    return _FIGURE.sub(relink, source.data).replace(usual, own)


def _write(path: Path, data: bytes) -> None:
    try:
        write_atomically(path, data)
    except OSError as error:
        raise DsvizError(
            f"cannot write {path} ({error.strerror}). Nothing was lost: make sure that the disk "
            "has free space and the folder is writable, then run the command again"
        ) from error
