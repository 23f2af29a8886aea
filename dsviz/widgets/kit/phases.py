"""Phase diagrams: two settings across, a promise as colour, and behind each cell its runs."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from html import escape
from inspect import signature
from typing import Any

import ipywidgets as widgets

from dsviz._prose import counted
from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace
from dsviz.trace._names import in_prose
from dsviz.widgets.fallback import TextFallback
from dsviz.widgets.kit.base import Kit, script
from dsviz.widgets.kit.settings import called
from dsviz.widgets.player import Player

MOST = 12  # values of a setting: more are too narrow to click
MOST_RUNS = 2000

Check = Callable[[Trace], Verdict]


@dataclass(frozen=True)
class Cell:
    """Two settings, and in which of their runs the promise broke."""

    scenario: Scenario
    runs: int
    broken: tuple[int, ...]  # seeds
    undecided: int
    seed: int  # of the run to open: the first that broke it, else the first of all
    verdict: Verdict

    @classmethod
    def of(cls, scenario: Scenario, check: Check, seeds: range) -> Cell:
        """Run a scenario once a seed and judge each run."""
        verdicts = [check(scenario.run(seed)) for seed in seeds]
        if not all(isinstance(verdict, Verdict) for verdict in verdicts):
            raise DsvizError(f"check returned {verdicts[0]!r}; it must return a Verdict")
        statuses = [verdict.status for verdict in verdicts]
        broken = tuple(seed for seed in seeds if statuses[seed] == "violated")
        seed = broken[0] if broken else seeds[0]
        undecided = statuses.count("undecided")
        return cls(scenario, len(seeds), broken, undecided, seed, verdicts[seed])

    @property
    def count(self) -> str:
        """In how many runs the promise broke; a question mark where a judge could not tell."""
        return f"{len(self.broken)}{'?' if self.undecided else ''}"

    @property
    def said(self) -> str:
        """What its runs did, and which of them is opened."""
        runs = counted(self.runs, "run")
        told = f" ({self.undecided} undecided)" if self.undecided else ""
        if not self.broken:
            return f"no violation in {runs}{told}. The player shows the first run."
        at = "" if self.verdict.at is None else f" at {self.verdict.at:,.0f} ms"
        first = f"The player shows seed {self.seed}, which fails{at}."
        return f"violated in {len(self.broken)} of {runs}{told}. {first}"


@dataclass(frozen=True)
class Side:
    """A setting: its name in words, and its values."""

    name: str
    values: tuple[Any, ...]

    @property
    def labels(self) -> list[str]:
        """The values as text."""
        return [f"{v:,g}" if type(v) in (int, float) else str(v) for v in self.values]

    def at(self, place: int) -> str:
        """Return the setting with a value: ``R = 2``, ``lease 150 ms``."""
        words, has_unit, unit = self.name.partition(", ")
        value = self.labels[place]
        return f"{words} {value} {unit}" if has_unit else f"{words} = {value}"


class Grid(Kit):
    """The cells to choose from; `opened` is called when one was chosen."""

    _esm = script("phases")
    verbs = ("choose",)

    def __init__(
        self, x: Side, y: Side, rows: Sequence[Sequence[Cell]], opened: Callable[[], None]
    ) -> None:
        self.x, self.y, self.rows = x, y, rows
        self._played = opened
        places = [(column, row) for row in range(len(rows)) for column in range(len(rows[0]))]
        self.chosen = min(places, key=self._rarity)
        super().__init__()

    def _rarity(self, place: tuple[int, int]) -> float:
        """Sort the cells for the first look: where it breaks, but rarely, is the border."""
        return len(self.cell(*place).broken) or float("inf")

    def cell(self, column: int, row: int) -> Cell:
        """Return a cell by the places of its values, from 0. Raises DsvizError for no such."""
        if not (0 <= column < len(self.x.values) and 0 <= row < len(self.y.values)):
            raise DsvizError("there is no such cell")
        return self.rows[row][column]

    def choose(self, column: int, row: int) -> None:
        """Choose a cell, and open its run."""
        self.cell(column, row)
        self.chosen = column, row
        self.refresh()
        self._played()

    def name(self, column: int, row: int) -> str:
        """Return the settings of a cell, as in ``R = 2, W = 3``."""
        return f"{self.x.at(column)}, {self.y.at(row)}"

    @property
    def promise(self) -> str:
        """What the colour says."""
        cell = self.rows[0][0]
        return f"Number of runs, out of {cell.runs}, that violate “{cell.verdict.title}”"

    def state(self) -> dict[str, Any]:
        cell = self.cell(*self.chosen)
        return {
            "x": {"name": self.x.name, "labels": self.x.labels},
            "y": {"name": self.y.name, "labels": self.y.labels},
            "promise": self.promise,
            "cells": [
                [{"count": one.count, "share": len(one.broken) / one.runs} for one in row]
                for row in self.rows
            ],
            "chosen": self.chosen,
            "said": f"{self.name(*self.chosen)}: {cell.said}",
            "why": in_prose(cell.scenario._cast, cell.verdict.sentence),
        }

    def __repr__(self) -> str:
        left = [self.y.name, *reversed(self.y.labels), ""]
        wide = max(map(len, left))
        wider = max(map(len, self.x.labels)) + 2
        lines = [
            f"{label:>{wide}} " + "".join(f"{cell.count:>{wider}}" for cell in row)
            for label, row in zip(self.y.labels, self.rows, strict=True)
        ]
        below = " " * wide + " " + "".join(f"{label:>{wider}}" for label in self.x.labels)
        head = [f"Phase diagram of {self.x.name} and {self.y.name}", f"{self.promise}:"]
        return "\n".join(
            [*head, f"{self.y.name:>{wide}}", *reversed(lines), f"{below}  {self.x.name}"]
        )

    def static(self) -> str:
        rows = [
            f"<tr><th>{escape(label)}</th>"
            + "".join(f"<td>{_strong(cell)}</td>" for cell in row)
            + "</tr>"
            for label, row in zip(self.y.labels, self.rows, strict=True)
        ]
        below = "".join(f"<th>{escape(label)}</th>" for label in self.x.labels)
        corner = f"<th>{escape(self.y.name)} ↑ {escape(self.x.name)} →</th>"
        return (
            f"<p><b>Phase diagram</b></p>\n<p>{escape(self.promise)}:</p>"
            f"<table>{''.join(reversed(rows))}<tr>{corner}{below}</tr></table>"
        )


def _strong(cell: Cell) -> str:
    return f"<b>{cell.count}</b>" if cell.broken else cell.count


class PhaseDiagram(TextFallback, widgets.VBox):  # type: ignore[misc]
    """The grid, and below it a player with the run of the cell that was chosen."""

    def __init__(
        self,
        make: Callable[[Any, Any], Scenario],
        x: Iterable[Any],
        y: Iterable[Any],
        check: Check | None = None,
        seeds: int = 5,
    ) -> None:
        across, up = (Side(*pair) for pair in zip(_names(make), (tuple(x), tuple(y)), strict=True))
        _refuse(across, up, seeds)
        self._check = check
        rows = [[self._cell(make(a, b), range(seeds)) for a in across.values] for b in up.values]
        self.grid = Grid(across, up, rows, self._play)
        self.player = self._player()
        super().__init__([self.grid, self.player])

    @property
    def broken(self) -> set[tuple[Any, Any]]:
        """The pairs (x, y) that broke the promise at least once."""
        return {pair for pair, cell in self._pairs() if cell.broken}

    @property
    def kept(self) -> set[tuple[Any, Any]]:
        """The pairs (x, y) that kept the promise in every run."""
        return {pair for pair, cell in self._pairs() if not cell.broken and not cell.undecided}

    def _pairs(self) -> Iterator[tuple[tuple[Any, Any], Cell]]:
        for b, row in zip(self.grid.y.values, self.grid.rows, strict=True):
            yield from (((a, b), cell) for a, cell in zip(self.grid.x.values, row, strict=True))

    def choose(self, x: Any, y: Any) -> None:
        """Open the run of two settings, as a click does: ``diagram.choose(2, 3)``."""
        sides = self.grid.x, self.grid.y
        for side, value in zip(sides, (x, y), strict=True):
            if value not in side.values:
                raise DsvizError(f"{side.name} = {value!r} is not one of {', '.join(side.labels)}")
        self.grid.choose(*(side.values.index(v) for side, v in zip(sides, (x, y), strict=True)))

    def _cell(self, scenario: Any, seeds: range) -> Cell:
        if not isinstance(scenario, Scenario):
            raise DsvizError(f"make returned {scenario!r}; it must return a Scenario")
        if self._check is None and not scenario.checks:
            raise DsvizError("the scenario has no checks of its own; pass one as check=")
        return Cell.of(scenario, self._check or scenario.checks[0], seeds)

    def _player(self) -> Player:
        """Return a player of the cell that is chosen."""
        place = self.grid.chosen
        cell, checks = self.grid.cell(*place), None if self._check is None else (self._check,)
        return Player(
            cell.scenario,
            cell.seed,
            title=self.grid.name(*place),
            at=cell.verdict.at,
            checks=checks,
        )

    def _play(self) -> None:
        """Put a new player in the place of the last one: only a new one begins at a moment."""
        last, self.player = self.player, self._player()
        self.children = (self.grid, self.player)
        last.close()

    def __repr__(self) -> str:
        return repr(self.grid)

    def _repr_mimebundle_(self, **kwargs: Any) -> Any:
        bundle = super()._repr_mimebundle_(**kwargs)
        data = bundle[0] if isinstance(bundle, tuple) else bundle
        if data is not None:
            data["text/html"] = self.grid.static()
        return bundle


def _names(make: Callable[..., Any]) -> list[str]:
    """Return what the two settings are called: as the parameters of `make` are."""
    if not callable(make):
        raise DsvizError(f"make={make!r} must be a function of two settings")
    names = list(signature(make).parameters)[:2]
    if len(names) < 2:
        raise DsvizError("make needs two parameters, the settings: make(x, y)")
    return [called(name) for name in names]


def _refuse(x: Side, y: Side, seeds: Any) -> None:
    """Raise DsvizError for what is no grid, or one that takes too long."""
    for letter, side in (("x", x), ("y", y)):
        if not 2 <= len(side.values) <= MOST:
            raise DsvizError(f"{letter} has {len(side.values)} values; give 2 to {MOST}")
    if isinstance(seeds, bool) or not isinstance(seeds, int) or seeds < 1:
        raise DsvizError(f"seeds={seeds!r} must be a positive integer")
    runs = len(x.values) * len(y.values) * seeds
    if runs > MOST_RUNS:
        raise DsvizError(f"{runs:,} runs exceed the limit of {MOST_RUNS:,}; use fewer seeds")
