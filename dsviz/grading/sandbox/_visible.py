"""What a submission can read of this machine: Python, and the libraries that Python loads.

A course may be anywhere else, also in ``/usr/src`` or in Python's prefix, as in many containers.
"""

import site
import sys
from pathlib import Path

from dsviz.content._installation import PACKAGE
from dsviz.errors import DsvizError

_SYSTEM = ("/usr/lib", "/usr/lib64", "/usr/local/lib", "/lib", "/lib64", "/etc/ld.so.cache")


def _visible() -> list[Path]:
    paths = [Path(path) for path in _SYSTEM]
    # Python starts by its real path, but may look for its libraries through a symbolic link.
    for prefix in (Path(sys.base_prefix).resolve(), Path(sys.base_prefix)):
        paths += [prefix / "lib", prefix / sys.platlibdir]
    return [path for path in dict.fromkeys(paths) if path.exists()]


def _covered() -> set[Path]:
    """Return the folders where our solutions, or those of another release, may be installed."""
    installed = (PACKAGE.parent, *map(Path, site.getsitepackages([sys.base_prefix])))
    return {folder.resolve() for folder in installed if folder.is_dir()}


def mounts(python: str) -> list[str]:
    """Return bubblewrap's options for what is visible, with the interpreter at this path."""
    visible, words = [*_visible(), Path(python)], []
    # A Python in somebody's home: the way to it, and nothing else of it, is open to all.
    for folder in sorted({folder for path in visible for folder in path.parents[:-1]}):
        words += ["--dir", str(folder)]
    for path in visible:
        words += ["--ro-bind", str(path), str(path)]
    for path in visible:  # a folder may be visible twice, as where /lib links to /usr/lib
        for folder in sorted(_covered(), reverse=True):
            if folder.is_relative_to(path.resolve()):
                words += ["--tmpfs", str(path / folder.relative_to(path.resolve()))]
    return words


def require_out_of_sight(path: Path) -> None:
    """Raise DsvizError if a submission could read something private at this path."""
    real = path.resolve()
    if any(map(real.is_relative_to, _covered())):
        return
    for folder in _visible():
        if real.is_relative_to(folder.resolve()):
            raise DsvizError(
                f"{real} is private, but submissions can read {folder}, because Python needs it; "
                "move it to another place, such as your home folder"
            )
