"""Where the labs are: each beside its concept, its deep dive or its design problem."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from types import ModuleType

from dsviz import concepts, dives, problems
from dsviz.content import _steps


def folder_of(slug: str) -> Path:
    """Return the package of ``18-write-ahead-log`` or ``B-replicated-database``."""
    return _steps.folder_of(slug)


def lab_module(folder: Path) -> ModuleType | None:
    """Return what declares the lab of a concept or deep dive, or None where it has none."""
    return concepts.module_in(folder, "lab")


def lab_modules() -> Iterator[ModuleType]:
    """Yield what declares a lab, for all of them."""
    for home in (concepts, dives, problems):
        for path in sorted(Path(str(home.__file__)).parent.iterdir()):
            module = lab_module(path)
            if module is not None:
                yield module
