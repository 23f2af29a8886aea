"""One folder a concept: its cluster, its runs, its missions, its lab, and what stands beside them.

No list names them: `names` finds the folders. `map.toml` says what builds on what.
"""

from __future__ import annotations

from importlib import import_module
from pathlib import Path
from types import ModuleType

FOLDER = Path(__file__).parent


def names() -> list[str]:
    """Return the concepts that have a folder, as in ``write_ahead_log``."""
    return sorted(path.name for path in FOLDER.iterdir() if (path / "__init__.py").is_file())


def name_of(slug: str) -> str:
    """Return the folder of the concept that is called ``18-write-ahead-log`` everywhere else."""
    return slug[3:].replace("-", "_")


def files(name: str) -> list[str]:
    """Return the modules of a concept, those of its lab excepted, as in ``nodes``."""
    found = sorted(path.stem for path in (FOLDER / name).glob("*.py"))
    return [module for module in found if module not in ("__init__", "lab")]


def part(name: str, module: str) -> ModuleType | None:
    """Return a module of a concept, ``part("quorum", "lab")``, or None where it has none."""
    return module_in(FOLDER / name, module)


def module_in(folder: Path, module: str) -> ModuleType | None:
    """Return a module of a concept or a deep dive by its folder, or None where it has none."""
    path = folder / module
    name = f"{folder.parent.name}.{folder.name}.{module}"
    exists = path.with_suffix(".py").is_file() or (path / "__init__.py").is_file()
    return import_module(f"dsviz.{name}") if exists else None
