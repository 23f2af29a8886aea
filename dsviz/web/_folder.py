"""Replaces the site in an output folder, and changes no file that a build did not write."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from zipfile import ZipFile

from dsviz._files import write_atomically
from dsviz.content._installation import STUDENT
from dsviz.errors import DsvizError
from dsviz.web._offline import MANIFEST, is_built

_FOR_THE_HOST = ("CNAME", "_headers", "_redirects")


def replaceable_files(folder: Path, for_class: bool) -> list[Path]:
    """Return the files of the earlier build. Raises DsvizError if that may not be replaced."""
    files = list(_files_in(folder, is_top=True)) if folder.exists() else []
    if not files:
        return []
    try:
        manifest = json.loads((folder / MANIFEST).read_bytes())
    except (OSError, ValueError):
        manifest = None
    if not isinstance(manifest, dict) or not {"build", "files"} <= manifest.keys():
        raise DsvizError(
            f"{folder} is not empty, and holds no site with a list of its files ({MANIFEST}): "
            "move its files away, or name another folder"
        )
    for file in files:
        if file.is_symlink() or not is_built(file, file.relative_to(folder).as_posix(), manifest):
            raise DsvizError(
                f"{file} is not part of the site, or has been edited: move it, and build again"
            )
    if not for_class and _is_for_class(folder):
        raise DsvizError(
            f"{folder} holds a site for a class, and this build would add the solutions to it: "
            "add --class, or move that folder away to build a site with solutions"
        )
    return files


def replace_site(folder: Path, site: Path, for_class: bool) -> None:
    """Copy a finished site into `folder`, in place of the earlier one."""
    old = replaceable_files(folder, for_class)  # again, because a build takes minutes
    same = {file for file in old if _is_same(file, site / file.relative_to(folder))}
    # The manifest changes between the two sites, so it lists whatever an interruption leaves.
    for file in old:
        if file != folder / MANIFEST and file not in same:
            file.unlink()
    for path in sorted(folder.glob("*/**/"), reverse=True):
        if not any(part.startswith(".") for part in path.relative_to(folder).parts):
            with suppress(OSError):  # it is not empty
                path.rmdir()
    for file in sorted(_files_in(site), key=lambda one: one != site / MANIFEST):
        if (copy := folder / file.relative_to(site)) not in same:
            write_atomically(copy, file.read_bytes())
    (folder / ".nojekyll").touch()  # or GitHub Pages leaves out _static/


def _is_same(old: Path, new: Path) -> bool:
    return new.is_file() and old.read_bytes() == new.read_bytes()


def _files_in(folder: Path, is_top: bool = False) -> Iterator[Path]:
    """Yield the files and links below a folder, except hidden ones such as .git, and the host's."""
    for path in sorted(folder.iterdir()):
        if path.name.startswith(".") or (is_top and path.name in _FOR_THE_HOST):
            continue
        if path.is_dir() and not path.is_symlink():
            yield from _files_in(path)
        else:
            yield path


def _is_for_class(site: Path) -> bool:
    with suppress(FileNotFoundError), ZipFile(site / "app/course.zip") as package:
        return STUDENT.encode() in package.read("dsviz/__init__.py")
    return False
