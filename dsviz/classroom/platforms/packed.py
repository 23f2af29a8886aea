"""Files of a class, those in zips among them: a zip is read like a folder, and never unpacked.

``class.zip/ada/04-quorum.ipynb`` is the path of a notebook inside of a zip. Nothing is written
anywhere, so no name in a zip can lead out of it. What a zip may bring is limited far above what
classes hand in, and judged by its table of contents: nothing is unpacked to find out.
"""

from __future__ import annotations

import io
import os
import re
import struct
import zlib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path, PurePosixPath
from typing import IO
from zipfile import ZIP_DEFLATED, ZIP_STORED, BadZipFile, ZipFile, ZipInfo

from dsviz.errors import DsvizError
from dsviz.grading.submission import MAX_BYTES, content_of
from dsviz.texts import decoded

MOST_FILES = 60_000  # in one zip; a class of a thousand brings some thousands
MOST_INNER_BYTES = 250_000_000  # of a zip within another one: it is held in memory
DEEPEST = 3  # a class's zip, a student's in it, and one more in that
_MOST_CONTENTS = 20_000_000  # bytes of a table of contents, which says itself how long it is

SKIP = (".ipynb_checkpoints", "__pycache__")  # what Jupyter and Python keep for themselves
#: What systems add to a folder or a zip.
_ADDED = re.compile(
    r"__MACOSX|\.DS_Store|\._.*|\.Trashes|\.Spotlight-V100|\.fseventsd|Icon\r|Thumbs\.db"
    r"|ehthumbs\.db|desktop\.ini|\$RECYCLE\.BIN|~\$.*",
    re.IGNORECASE,
)


class CannotUnpack(DsvizError):
    """A zip that cannot be read, or that holds more than a class brings."""


def added_by_system(name: str) -> bool:
    """Tell whether a file or folder of this name is nobody's work."""
    return name in SKIP or _ADDED.fullmatch(name) is not None


def is_zip(name: str | os.PathLike[str]) -> bool:
    """Tell by its name whether a file is a zip."""
    return os.fspath(name).lower().endswith(".zip")


def files_below(folder: Path) -> Iterator[Path]:
    """Yield every file below a folder or in a zip, in order, without what systems add.

    A folder that holds none is yielded itself, and so is a zip that is empty or cannot be read:
    `content_at` says why. Links to folders are not followed.
    """
    if folder.is_dir():
        entries = sorted(folder.iterdir(), key=lambda entry: (_is_folder(entry), entry.name))
        for entry in entries:
            if added_by_system(entry.name):
                continue
            if _is_folder(entry) or (is_zip(entry) and not entry.is_symlink()):
                yield from _or_itself(entry)
            else:
                yield entry
    else:
        yield from _in_zip(folder, folder, 1)


def _is_folder(path: Path) -> bool:
    return path.is_dir() and not path.is_symlink()


def _or_itself(folder: Path) -> Iterator[Path]:
    empty = True
    for path in files_below(folder):
        empty = False
        yield path
    if empty:
        yield folder


def _in_zip(shown: Path, zip_path: Path, depth: int) -> Iterator[Path]:
    try:
        packed = _opened(zip_path)
    except DsvizError:
        yield shown
        return
    for name in sorted(packed.files):
        inner = zip_path / name
        if is_zip(name) and depth < DEEPEST:
            found = list(_in_zip(inner, inner, depth + 1))
            yield from found or [inner]
        else:
            yield inner


def content_at(path: Path) -> bytes:
    """Return the bytes of a file, which may lie in a zip. Raises DsvizError.

    `CannotUnpack` says that the zip is at fault, and not the file.
    """
    outer = _zip_around(path)
    if outer is None:
        if is_zip(path) and path.is_file():
            _refuse(path)
        return content_of(path)
    packed = _opened(outer)
    info = packed.files.get(path.relative_to(outer).as_posix())
    if info is None:
        raise DsvizError(f"{path} does not exist")
    if is_zip(path):
        _refuse(path)
    if info.file_size > MAX_BYTES:
        raise DsvizError(
            f"{path} is larger than {MAX_BYTES:,} bytes; clear its outputs, restart its kernel, "
            "and save it again"
        )
    return _read(packed.archive, info, path)


def size_at(path: Path) -> int:
    """Return how many bytes a file has, which may lie in a zip; 0 for what cannot be read."""
    outer = _zip_around(path)
    if outer is None:
        return path.lstat().st_size
    try:
        return _opened(outer).files[path.relative_to(outer).as_posix()].file_size
    except (DsvizError, KeyError):
        return 0


def beneath(path: Path) -> list[Path]:
    """Return the files below a folder, a zip, or a folder in a zip."""
    if _depth(path) > DEEPEST:
        return []
    outer = path if path.is_dir() or is_zip(path) else _zip_around(path)
    return [] if outer is None else [f for f in files_below(outer) if path in f.parents]


def zipped(files: Mapping[str, bytes]) -> bytes:
    """Return a zip of these files."""
    with ZipFile(content := io.BytesIO(), "w", ZIP_DEFLATED) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()


def _refuse(path: Path) -> None:
    """Say why nothing can be taken out of a zip."""
    if _depth(path) > DEEPEST:
        raise CannotUnpack(
            f"{path} is nested inside more than {DEEPEST - 1} other zip files; unpack it"
        )
    _opened(path)
    raise CannotUnpack(f"{path} is an empty zip file")


def _depth(path: Path) -> int:
    """Return through how many zips a path leads, itself included."""
    return sum(is_zip(part) and not part.is_dir() for part in (path, *path.parents))


def _zip_around(path: Path) -> Path | None:
    """Return the innermost zip that a path leads into, or None."""
    for outer in path.parents:
        if is_zip(outer) and not outer.is_dir():
            return outer
    return None


@dataclass(frozen=True)
class _Packed:
    """An open zip, and its files by names that lead nowhere else."""

    archive: ZipFile
    files: dict[str, ZipInfo]


def _opened(path: Path) -> _Packed:
    """Open a zip, which may lie in another one. Raises `CannotUnpack`."""
    outer = _zip_around(path)
    if outer is not None:
        return _inner(path, outer, _stamp(path))
    return _outer(path, _stamp(path))


def _stamp(path: Path) -> tuple[int, int]:
    """Tell a file from what it was before: a zip that was replaced is opened again."""
    while not path.exists():
        path = path.parent
    about = path.stat()
    return about.st_mtime_ns, about.st_size


@lru_cache(maxsize=4)
def _outer(path: Path, _stamp: tuple[int, int]) -> _Packed:
    try:
        with open(path, "rb") as file:
            _check_contents(file, path)
        return _table(ZipFile(path), path)
    except (OSError, ValueError, BadZipFile, NotImplementedError, struct.error) as error:
        raise CannotUnpack(
            f"{path} cannot be unpacked ({error}); ask the student to resubmit it"
        ) from None


@lru_cache(maxsize=2)
def _inner(path: Path, outer: Path, _stamp: tuple[int, int]) -> _Packed:
    packed = _opened(outer)
    info = packed.files.get(path.relative_to(outer).as_posix())
    if info is None:
        raise CannotUnpack(f"{path} does not exist")
    if info.file_size > MOST_INNER_BYTES:
        raise CannotUnpack(f"{path} is larger than {MOST_INNER_BYTES:,} bytes; unpack it")
    content = _read(packed.archive, info, path)
    try:
        _check_contents(io.BytesIO(content), path)
        return _table(ZipFile(io.BytesIO(content)), path)
    except (OSError, ValueError, BadZipFile, NotImplementedError, struct.error) as error:
        raise CannotUnpack(
            f"{path} cannot be unpacked ({error}); ask the student to resubmit it"
        ) from None


def _check_contents(file: IO[bytes], path: Path) -> None:
    """Refuse a table of contents that would take long to read, by what its last lines say."""
    size = file.seek(0, os.SEEK_END)
    start = max(0, size - 65_557 - 76)  # the longest comment behind it, and what zip64 puts before
    file.seek(start)
    tail = file.read()
    at = tail.rfind(b"PK\x05\x06")
    if at < 0 or len(tail) < at + 22:
        raise CannotUnpack(
            f"{path} is not a zip file or is truncated; ask the student to resubmit it"
        )
    files, length = struct.unpack_from("<HL", tail, at + 10)
    zip64 = tail[at - 76 : at - 72] + tail[at - 20 : at - 16] if at >= 76 else b""
    if zip64 == b"PK\x06\x06PK\x06\x07":
        files, length = struct.unpack_from("<QQ", tail, at - 76 + 32)
    if files > MOST_FILES or length > _MOST_CONTENTS:
        raise _too_many(path)


def _too_many(path: Path) -> CannotUnpack:
    return CannotUnpack(
        f"{path} contains more than {MOST_FILES:,} files; only the notebook is needed"
    )


def _table(archive: ZipFile, path: Path) -> _Packed:
    files: dict[str, ZipInfo] = {}
    infos = archive.infolist()
    if len(infos) > MOST_FILES:
        raise _too_many(path)
    for info in infos:
        parts = _safe(_name(info))
        if parts and not info.is_dir() and not any(map(added_by_system, parts)):
            files["/".join(parts)] = info
    return _Packed(archive, files)


def _name(info: ZipInfo) -> str:
    """Return a name as it was meant: a Mac writes UTF-8 without saying so."""
    if not info.flag_bits & 0x800:
        with suppress(UnicodeEncodeError, DsvizError):  # newer zips may have a Unicode name too
            return decoded(info.filename.encode("cp437"), "cp437").text
    return info.filename


def _safe(name: str) -> tuple[str, ...]:
    """Return the parts of a name that lead down, and only those."""
    parts = PurePosixPath(name.replace("\\", "/")).parts
    return tuple(part for part in parts if part not in ("/", "//", "..", "."))


def _read(archive: ZipFile, info: ZipInfo, path: Path) -> bytes:
    """Unpack one file. No more is read than the size that the table of contents gives."""
    if info.compress_type not in (ZIP_STORED, ZIP_DEFLATED):  # the others may grow without limit
        raise CannotUnpack(
            f"{path} uses an unsupported compression method; ask for a standard zip file"
        )
    if info.flag_bits & 1:
        raise CannotUnpack(f"{path} is password-protected; ask for a copy without a password")
    try:
        with archive.open(info) as file:
            return file.read(info.file_size)
    except (OSError, EOFError, BadZipFile, RuntimeError, ValueError, zlib.error) as error:
        raise CannotUnpack(f"{path} is damaged ({error}); ask the student to resubmit it") from None
