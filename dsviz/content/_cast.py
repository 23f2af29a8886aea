"""Reads ``cast.toml``, which says what a lesson's nodes are called and where they are drawn."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, TypeVar

from dsviz.content import _wording

_Scenario = TypeVar("_Scenario", bound=Any)  # content does not import the simulator


def labels_in(folder: Path) -> dict[str, dict[str, str]]:
    """Return the labels of a folder's ``cast.toml``, which need not exist."""
    path = folder / "cast.toml"
    labels = _wording.read(path).get("labels", {}) if path.is_file() else {}
    return {sort: dict(templates) for sort, templates in labels.items()}


@dataclass(frozen=True)
class Cast:
    """Marks a scenario as a lesson's, and applies a `table` of the ``cast.toml`` beside a module.

    See docs/lessons.md.
    """

    module_file: str
    table: str = ""

    def __call__(self, scenario: _Scenario) -> _Scenario:
        """Return the scenario with display names. Its ids, events and links stay the same."""
        if _wording.blank:
            return scenario
        folder = Path(self.module_file).parent
        path = folder / "cast.toml"
        members = _wording.read(path)[self.table] if self.table else scenario._cast
        cast = {id: dict(member) for id, member in members.items()}
        return replace(
            scenario, _cast=cast, _labels=labels_in(folder) or scenario._labels, _lesson=str(folder)
        )
