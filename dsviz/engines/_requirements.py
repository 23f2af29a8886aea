"""The pip commands that error messages recommend.

They name an engine's own package, never an extra of dsviz: on PyPI, that name is not ours.
"""

from __future__ import annotations

import re
from importlib import metadata


def pip_install(package: str, *, reinstall: bool = False) -> str:
    """Return the command that installs a package in the version that dsviz requires."""
    option = "--force-reinstall " if reinstall else ""
    return f'pip install {option}"{_requirement(package)}"'


def _requirement(package: str) -> str:
    try:
        declared = metadata.requires("dsviz") or []
    except metadata.PackageNotFoundError:  # a checkout that is not installed, or the web edition
        return package
    without_markers = (line.partition(";")[0].strip() for line in declared)
    return next(
        (one for one in without_markers if re.split(r"[^\w.-]", one)[0] == package), package
    )
