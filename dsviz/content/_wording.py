"""Reads the text that belongs to a module, by id, from a TOML file in the module's folder."""

from __future__ import annotations

import tomllib
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Any

from dsviz.errors import DsvizError
from dsviz.narration import Stop, When

FEEDBACK = "feedback.toml"

#: Set in a search's sandbox, which has none of these files and shows no text.
blank = False


class Table(dict[str, Any]):
    """A table of a TOML file. A missing id is reported with the file that should have it."""

    def __init__(self, values: dict[str, Any], path: Path, prefix: str = "") -> None:
        self._path, self._prefix = path, prefix
        for id, value in values.items():
            self[id] = Table(value, path, f"{prefix}{id}.") if isinstance(value, dict) else value

    def __missing__(self, id: str) -> Any:
        raise DsvizError(f"{self._path} has no entry {self._prefix}{id}; add it, or restore its id")


@cache
def read(path: Path) -> Table:
    """Return the contents of a file."""
    try:
        return Table(tomllib.loads(path.read_text(encoding="utf-8-sig")), path)
    except UnicodeDecodeError:
        raise DsvizError(f"{path} is not in UTF-8; save it again in that encoding") from None
    except tomllib.TOMLDecodeError as error:
        raise DsvizError(f"{path} is not valid TOML: {error}") from None


def playground_text(module_file: str) -> Table:
    """Return a playground's `labels`, `about` and `missions`."""
    return read(Path(module_file).with_name("playground.toml"))


class Feedback:
    """A lab's ``feedback.toml``. Without a file, each id is its own text."""

    def __init__(self, table: Table | None) -> None:
        self._table = table

    def situation(self, id: str) -> tuple[str, str]:
        """Return a situation's name and its advice."""
        return self.name(id), self.advice(id)

    def name(self, id: str) -> str:
        """Return what a situation is called."""
        return id if self._table is None else self._table["situations"][id]["name"]

    def advice(self, id: str) -> str:
        """Return what to ask a learner whose code fails in a situation."""
        return id if self._table is None else self._table["situations"][id]["advice"]

    def hint(self, id: str) -> str:
        """Return advice that does not belong to one situation."""
        return id if self._table is None else self._table["hints"][id]


def feedback_text(module_file: str) -> Feedback:
    """Return the texts of a lab's situations, and its other hints."""
    return Feedback(None if blank else read(Path(module_file).with_name(FEEDBACK)))


class Narration:
    """Makes stops. ``narration.toml`` has what each one says and shows, under ``[run.stop]``."""

    def __init__(self, module_file: str) -> None:
        self._runs = read(Path(module_file).with_name("narration.toml"))

    def at(self, id: str, time: float) -> tuple[float, str, str]:
        """Return a stop at a fixed time, in the short form that a player also takes."""
        stop = self(id, time)
        return time, stop.name, stop.text

    def __call__(
        self, id: str, when: When | float, given: Sequence[When] = (), unless: Sequence[When] = ()
    ) -> Stop:
        run, _, stop = id.partition(".")
        entry = self._runs[run][stop]
        shown = [tuple(one) if isinstance(one, list) else one for one in entry.get("highlight", ())]
        return Stop(
            when,
            entry["name"],
            entry["text"],
            highlight=shown,
            delay=entry.get("delay", 0.0),
            given=given,
            unless=unless,
        )
