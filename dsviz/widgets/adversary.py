"""The adversary: break a promise of a lesson's system with as few faults as the hunt.

Each lesson has a ``challenge.toml`` beside its ``lesson.toml``: the system, the promise, what is
allowed, and the best schedule that is known. `adversary` plays it. What a schedule is worth is
found by running it, every time: a link holds the faults, and no score that could be forged.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property
from html import escape
from typing import Any

from dsviz._prose import counted as with_noun
from dsviz._what_if.run import WhatIf
from dsviz.answers import answer, keep
from dsviz.concepts import name_of, part
from dsviz.concepts._targets import targets
from dsviz.content import concepts, file_of
from dsviz.errors import DsvizError, listed
from dsviz.sim.faults import FAULTS, Fault, Partition, PowerLoss, Restart, fault_from_dict
from dsviz.sim.scenario import Scenario
from dsviz.trace._names import name_of as name_of_node
from dsviz.widgets._link_text import link_as_text
from dsviz.widgets.futures import Faults, State
from dsviz.widgets.links import decoded, encoded, opened_by
from dsviz.widgets.menus import menus
from dsviz.widgets.player import Player
from dsviz.widgets.screen import Screen

__all__ = ["Adversary", "Challenge", "adversary", "challenge", "challenges"]


def counted(faults: Iterable[Fault]) -> int:
    """Return how many faults these are: one for each machine without power, none for a restart."""
    return sum(
        len(fault.targets) if isinstance(fault, PowerLoss) else not isinstance(fault, Restart)
        for fault in faults
    )


@dataclass(frozen=True, eq=False)
class Challenge:
    """What the adversary is asked for in one lesson.

    `system` names what is attacked and `mended` the same with the fix of the lesson, as
    `_scenario_of` reads it. Only faults of `kinds` that hit `nodes` alone are allowed (every node
    when there are none), and restarts. `best` is the schedule with the fewest faults that is known.
    """

    lesson: str
    goal: str
    promise: str
    hint: str
    system: dict[str, Any]
    mended: dict[str, Any]
    kinds: tuple[str, ...]
    best: Faults
    nodes: tuple[str, ...] = ()
    seed: int = 1
    most: int = 3
    _outage_ms: float | None = None  # what the menus suggest, if the usual length would just win

    @cached_property
    def scenario(self) -> Scenario:
        """The system under attack, judged by the promise alone. Nothing goes wrong in it yet."""
        return self._promising(_scenario_of(self.lesson, self.system, self.seed))

    @cached_property
    def fixed(self) -> Scenario:
        """The same system with the fix of the lesson."""
        return self._promising(_scenario_of(self.lesson, self.mended, self.seed))

    def _promising(self, made: Scenario) -> Scenario:
        """Return a scenario without faults, and with that of its checks that the promise names."""
        calm = replace(made, name=f"adversary {self.lesson} v2", faults=())
        run = calm.run(self.seed)
        checks = tuple(check for check in calm.checks if check(run).check == self.promise)
        if not checks:
            raise DsvizError(f"challenge of {self.lesson}: there is no check {self.promise!r}")
        return replace(calm, checks=checks)

    def breaks(self, faults: Iterable[Fault], scenario: Scenario | None = None) -> bool:
        """Tell whether these faults break the promise, in the system or in another `scenario`."""
        (verdict,) = WhatIf(scenario or self.scenario, self.seed, (), tuple(faults)).verdicts
        return bool(verdict.status == "violated")

    @property
    def asks(self) -> str:
        """The goal, how many faults may be used, and which."""
        return f"{self.goal} Use at most {_faults(self.most)} ({self._allowed})."

    @property
    def _allowed(self) -> str:
        return ", ".join(FAULTS[kind].label for kind in self.kinds)

    def check(self, faults: Iterable[Fault]) -> None:
        """Raise DsvizError, with what to do instead, for a fault that is not allowed."""
        for fault in faults:
            if type(fault).__name__ not in (*self.kinds, "Restart"):
                raise DsvizError(f"{fault.label} is not allowed here; you can use: {self._allowed}")
            beyond = set(fault.nodes) - set(self.nodes or self.scenario.nodes)
            if beyond:
                refused, allowed = (
                    listed(name_of_node(self.scenario._cast, id, article=True) for id in ids)
                    for ids in (beyond, self.nodes)
                )
                raise DsvizError(f"{refused} cannot be targeted here; you can target {allowed}")
            if fault.hits_links and not isinstance(fault, Partition) and len(fault.nodes) < 2:
                raise DsvizError(f"{fault!r} affects several links; give it a src and a dst")


def _scenario_of(lesson: str, how: dict[str, Any], seed: int) -> Scenario:
    """Return a ``variant`` of the hunts of a lesson, or what a function ``run`` of its runs makes
    ``with`` some options."""
    name = name_of(lesson)
    if "variant" in how:
        (target,) = targets(name, how["variant"])
        return target.make(seed)
    made: Scenario = getattr(part(name, "runs"), how["run"])(**how.get("with", {}))
    return made


def challenges() -> list[str]:
    """Return the lessons that have a challenge."""
    slugs = [one.slug for one in concepts()]
    return [slug for slug in slugs if file_of(slug).with_name("challenge.toml").is_file()]


def challenge(lesson: str) -> Challenge:
    """Return the challenge of a lesson. Raises DsvizError when it has none, or a bad one."""
    if lesson not in challenges():
        raise DsvizError(f"there is no challenge {lesson!r}; there are {listed(challenges())}")
    text = file_of(lesson).with_name("challenge.toml").read_text(encoding="utf-8")
    try:
        data: dict[str, Any] = tomllib.loads(text)
        data |= {name: tuple(data[name]) for name in ("kinds", "nodes") if name in data}
        data["best"] = tuple(map(fault_from_dict, data["best"]))
        outage = data.pop("outage_ms", None)
        return Challenge(lesson, **data, _outage_ms=outage)
    except (KeyError, TypeError, ValueError) as error:
        raise DsvizError(f"challenge.toml of {lesson}: {error}") from None


def _earlier_link_text(lesson: str, link: str) -> str:
    """Return what a link to version 1 of a challenge holds, or "" for any other link."""
    if decoded(link)["of"] != f"adversary {lesson}":
        return ""
    text = link_as_text(link, "it is for an earlier challenge, whose system has been removed")
    return f"{text}\n\nToday's challenge is below, and the link has not changed it."


class Adversary(Player):
    """A player of a challenge: it allows what the challenge allows, and keeps the score."""

    def __init__(self, given: Challenge, link: str | None = None) -> None:
        self.challenge = given
        self._link_text = "" if link is None else _earlier_link_text(given.lesson, link)
        if self._link_text:
            link = None
        self._opened: set[Faults] = set()  # schedules of others: shown, and not counted as own
        if link is not None:
            opened = opened_by(link, given.scenario.name)
            self._opened = {opened["script"], *opened["futures"]}
            self._allow(opened["seed"], self._opened)
        number, title = given.lesson[:2], next(c for c in concepts() if c.slug == given.lesson)
        super().__init__(
            given.scenario, given.seed, title=f"Adversary {number}: {title.title}", link=link
        )
        self._count()

    def _allow(self, seed: int, futures: Iterable[Faults]) -> None:
        if seed != self.challenge.seed:
            raise DsvizError(
                f"this challenge always uses seed {self.challenge.seed}, so scores are comparable"
            )
        for faults in futures:
            self.challenge.check(faults)

    def _settle(self, state: State, line: str, note: Any) -> None:
        self._allow(state.seed, state.futures)
        super()._settle(state, line, note)

    def follow(self, link: str) -> None:
        """Show and score the schedule of somebody else.

        A link to an earlier challenge is only shown as text, and leaves the runs as they are.
        """
        text = _earlier_link_text(self.challenge.lesson, link)
        if not text:
            opened = opened_by(link, self.challenge.scenario.name)
            self._opened |= {opened["script"], *opened["futures"]}
            super().follow(link)
        if text or self._link_text:
            self._link_text, self._problem = text, ""
            self._publish()

    def load(self, *args: Any, **named: Any) -> None:
        """Refuse: a score belongs to its system."""
        raise DsvizError("this player only runs its challenge; for others use Player(scenario)")

    # The score ------------------------------------------------------------------------------------

    @property
    def used(self) -> int:
        """How many faults the future on show has."""
        return counted(self.faults)

    @property
    def broken(self) -> bool:
        """Whether the promise is broken in the future on show, with no more faults than allowed."""
        return self._violated and self.used <= self.challenge.most

    @property
    def _violated(self) -> bool:
        return any(verdict.status == "violated" for verdict in self.verdicts)

    @property
    def score(self) -> str:
        """Where the learner stands, in a sentence or two."""
        given, used = self.challenge, _faults(self.used)
        best, most = counted(given.best), given.most
        if not self._violated:
            title = self.verdicts[0].title
            more = "" if self.used < most else " Move a fault, or remove one."
            return f"“{title}” still holds. You have used {self.used} of {_faults(most)}.{more}"
        if self.used > most:
            return f"You broke it with {used}, but the limit is {most}. Which one can you remove?"
        rank = f"The best known solution uses {best}"
        if self.used <= best:
            rank = "That ties the record" if self.used == best else "That is a new record"
        harmless = not given.breaks(self.faults, given.fixed)
        fix = " With the lesson's fix, the same faults do no harm." if harmless else ""
        return f"You broke it with {used}. {rank}.{fix}"

    def _publish(self, judged: bool = True) -> None:
        super()._publish(judged)
        if judged:
            self._count()

    def _count(self) -> None:
        """Keep the score of an own schedule, and say at the player where the learner stands."""
        name, broken = f"{self.challenge.lesson}/adversary", self.broken
        known = answer(name)
        scores = [known] if isinstance(known, int) else []
        if broken and self.faults not in self._opened and self.used < min(scores, default=99):
            keep(name, self.used)
        self._tell(min([*scores, *([self.used] if broken else [])], default=None))

    def _tell(self, fewest: int | None) -> None:
        given, best = self.challenge, counted(self.challenge.best)
        asked = [(given.most, given.asks)]
        if best < given.most:
            asked.append((best, f"Now match the record: do it with {_faults(best)}."))
        now = f" Your best: {_faults(fewest)}." if fewest else ""
        now = f" {self.score}" if self.faults else now
        done = [fewest is not None and fewest <= most for most, _ in asked]
        self.set_tasks(
            [
                {"text": text + now, "hint": given.hint, "done": one}
                for (_, text), one in zip(asked, done, strict=True)
            ]
        )

    # What is shown --------------------------------------------------------------------------------

    def _state(self, judged: bool = True) -> dict[str, Any]:
        state = super()._state(judged)
        state["_view"]["linkText"] = self._link_text
        return state

    def _menus(self) -> dict[str, Any]:
        """Offer what is allowed. The page needs an entry for groups: it says when it is not."""
        kinds = (*self.challenge.kinds, "Restart")
        pace = self._first.columns["pace"]
        offered = menus(self.challenge.scenario.duration, pace, self.challenge._outage_ms)
        for where in ("node", "link"):
            offered[where] = [entry for entry in offered[where] if entry["fault"] in kinds]
        if "Partition" not in kinds:
            no = {"label": "Partition (not allowed here)", "fields": []}
            offered["group"] = [entry | no for entry in offered["group"]]
        return offered

    def _as_python(self, future: int) -> str:
        """Return the lines that share a schedule: they open it, and its score, elsewhere."""
        faults, given = self._branches.all[future], self.challenge
        link = encoded(given.scenario.name, given.seed, (), [faults], 1, 0)
        return f'from dsviz import adversary\nadversary("{given.lesson}", link="{link}")'

    @property
    def _summary(self) -> str:
        given = self.challenge
        return f"{given.lesson}: {given.asks} The best known solution uses {counted(given.best)}."

    def __repr__(self) -> str:
        return f"{self._link_text}\n\n{self._summary}" if self._link_text else self._summary

    def static(self) -> str:
        """Return what a page without a kernel shows: what is asked, and the hint, folded."""
        hint = escape(self.challenge.hint)
        link = f"<pre>{escape(self._link_text)}</pre>" if self._link_text else ""
        return (
            f"{link}<p>{escape(self._summary)} <i>(run the cell to play)</i></p>"
            f"<details><summary>Hint</summary>{hint}</details>"
        )

    def _repr_mimebundle_(self, **kwargs: Any) -> Any:
        bundle = super(Screen, self)._repr_mimebundle_(**kwargs)  # no picture: nothing has happened
        data, metadata = bundle if isinstance(bundle, tuple) else (bundle or {}, {})
        return {**data, "text/plain": repr(self), "text/html": self.static()}, metadata


def _faults(count: int) -> str:
    return with_noun(count, "fault")


def adversary(lesson: str, link: str | None = None) -> Adversary:
    """Return the challenge of a lesson, to be played: ``adversary("04-quorum")``.

    `link` is what "copy link" copied, or the last line below a player: the same schedule, which is
    run and scored again. A link to an earlier challenge is only shown as text. Raises DsvizError
    for a lesson without a challenge, and for a link of another one or with faults that are not
    allowed.
    """
    return Adversary(challenge(lesson), link)
