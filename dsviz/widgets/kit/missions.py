"""Numbered missions beside a player: each ticks itself off when the run shows it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from html import escape
from typing import Any

from dsviz.answers import answer, keep
from dsviz.check.mission import Look, Mission
from dsviz.errors import DsvizError
from dsviz.sim.faults import Corrupt
from dsviz.widgets import _solutions
from dsviz.widgets.controls import Playground
from dsviz.widgets.kit.base import Kit, script

_CORRUPTED = "Your run corrupts messages, which may be why it won. In a win without that: "


class Missions(Kit):
    """A list that watches a player or a playground; what was achieved is kept."""

    _esm = script("missions")
    verbs = ("tick", "hint", "_solve")

    def __init__(self, lesson: str, missions: Sequence[Mission], of: Any = None) -> None:
        if not missions:
            raise DsvizError(f"missions({lesson!r}): give at least one mission")
        self.lesson, self.missions, self.of = lesson, tuple(missions), of
        self.player = getattr(of, "player", of)
        self.hinted: set[int] = set()
        self._achieved: set[int] = set()
        self._errors: dict[int, str] = {}  # what predicates raised for the run shown now
        self.fresh: int | None = None  # the one achieved last, to be announced
        self._corrupted: set[int] = set()  # won outside the model that the explanations assume
        self._solving: int | None = None  # whose solution is shown
        self._go_back: Callable[[], None] | None = None
        self._steps: dict[int, str] = {}  # of the solutions that were asked for
        super().__init__()
        self._tell_player()
        if self.player is not None:
            self.player._on_solution = self._solve
            # Not while the checks have not spoken: looking would make the picture wait for them.
            self.player.observe(lambda it: it.new.get("pending") or self.look(), "_view")

    def refresh(self) -> None:
        super().refresh()
        self._tell_player()

    def _tell_player(self) -> None:
        """Show the missions where they are worked on too: this list may be out of sight there."""
        if self.player is not None:
            items = [self._item(number, done) for number, done in enumerate(self.done)]
            fresh = sorted(self._achieved)
            self.player._tasks = {"items": items, "fresh": fresh, "solving": self._solving}

    def _item(self, number: int, done: bool) -> dict[str, Any]:
        mission = self.missions[number]
        explanation = _CORRUPTED * (number in self._corrupted) + mission.explanation
        return {
            "text": self._text(number),
            "done": done,
            "hint": mission.hint,
            "hinted": not mission.hint or number in self.hinted,
            "solvable": self._is_solvable(mission),
            "steps": self._steps.get(number, ""),
            "explanation": explanation if done or number == self._solving else "",
        }

    def _is_solvable(self, mission: Mission) -> bool:
        return bool(mission.solution) and isinstance(self.of, Playground)

    def _solve(self, number: int | None) -> None:
        """Show the solution of a mission, or with None go back to the learner's own run."""
        if number is None:
            if self._go_back:
                self._go_back()
            self._solving = self._go_back = None
        elif number in range(len(self.missions)) and self._is_solvable(self.missions[number]):
            self._solving, self._go_back = number, self._go_back or _solutions.remember(self.of)
            try:
                _solutions.show(self.of, self.missions[number].solution)
                self._steps[number] = _solutions.describe(self.of, self.missions[number].solution)
            except BaseException:  # also when the learner interrupts it
                self._solve(None)
                raise
        else:
            raise DsvizError("that mission has no solution to show")
        self.refresh()

    @property
    def done(self) -> list[bool]:
        """Which missions are achieved."""
        kept = [answer(self._name(n)) is True for n in range(len(self.missions))]
        return [on or n in self._achieved for n, on in enumerate(kept)]

    def _name(self, number: int) -> str:
        return f"{self.lesson}/M{number + 1}"

    def _text(self, number: int) -> str:
        text, error = self.missions[number].text, self._errors.get(number)
        return f"{text} (This run could not be checked: {error})" if error else text

    def look(self) -> None:
        """Tick off what the run shown now achieves. A predicate that raises shows its error."""
        if self._solving is not None:
            return
        seen = self._seen()
        before, errors = self.done, self._errors
        self._errors = {}
        for number, mission in enumerate(self.missions):
            try:
                achieved = bool(not before[number] and mission.done and mission.done(seen))
            except Exception as error:  # it must not stop the player or the other missions
                self._errors[number] = f"{type(error).__name__}: {error}"
                continue
            if achieved:
                self._achieved.add(number)
                if mission.explanation and any(isinstance(f, Corrupt) for f in seen.faults):
                    self._corrupted.add(number)
                self.fresh = number
                keep(self._name(number), True)
        if self.done != before or self._errors != errors:
            self.refresh()

    def _seen(self) -> Look:
        player = self.player
        return Look(
            player.trace,
            tuple(player.verdicts),
            tuple(player.faults),
            dict(getattr(self.of, "_applied", getattr(self.of, "values", {}))),
            dict(getattr(self.of, "rows", ())),
        )

    def tick(self, number: int, done: bool = True) -> None:
        """Tick mission `number` (from 0) off by hand, or take the tick away."""
        if not 0 <= number < len(self.missions):
            raise DsvizError(f"there is no mission {number + 1}")
        if self.missions[number].done is not None and done:
            raise DsvizError(f"mission {number + 1} is marked as done automatically")
        keep(self._name(number), bool(done))
        self.refresh()

    def hint(self, number: int) -> None:
        """Show the hint of mission `number` (from 0)."""
        self.hinted.add(number)
        self.refresh()

    def state(self) -> dict[str, Any]:
        done = self.done
        return {
            "items": [
                self._item(number, done[number])
                | {
                    "own": mission.done is None,
                    "hint": mission.hint if number in self.hinted else "",
                }
                for number, mission in enumerate(self.missions)
            ],
            "fresh": self.fresh,
            "solving": self._solving,
        }

    def __repr__(self) -> str:
        lines = [f"{number}. {mission.text}" for number, mission in enumerate(self.missions, 1)]
        return "\n".join(["Missions:", *lines])

    def static(self) -> str:
        def item(one: Mission) -> str:
            steps = _solutions.describe(self.of, one.solution) if self._is_solvable(one) else ""
            folds = {"Hint": one.hint, "A solution": steps, "Why it works": one.explanation}
            folded = "".join(
                f"<details><summary>{title}</summary>{escape(text)}</details>"
                for title, text in folds.items()
                if text
            )
            return f"<li>{escape(one.text)}{folded}</li>"

        items = "".join(map(item, self.missions))
        return f"<p><b>Missions</b></p><ol>{items}</ol>"
