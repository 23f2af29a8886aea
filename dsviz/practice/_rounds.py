"""Which question comes next: in a drill of one kind, a mixed review, or the placement test."""

from __future__ import annotations

import random
from collections.abc import Mapping
from typing import Any

from dsviz.answers import keep, kept
from dsviz.answers._schedule import DUE, NEW, priority, rescheduled, saved_box
from dsviz.content import PLACEMENT, concepts
from dsviz.practice._kinds import Generator, kinds, lessons, own_kinds
from dsviz.widgets.kit import practice as cards

STREAK = 3
REVIEW_LENGTH = 8
PLACEMENT_MINUTES = 15
#: What "I don't know" counts for in the placement test.
PASS_MINUTES = 0.5


def streak(kind: Generator, answers: Mapping[str, Any]) -> int:
    """Return how many of the last answers were right, up to `STREAK`."""
    saved = answers.get(f"{kind.id}/streak")
    return min(max(saved, 0), STREAK) if isinstance(saved, int) else 0


def _priority(kind: Generator, answers: Mapping[str, Any]) -> tuple[int, int]:
    return priority(*saved_box(kind.id, answers), cards._today())


def due() -> tuple[int, int]:
    """Return how many kinds of question and how many interview cards are due."""
    answers, today = kept(), cards._today()
    boxed = (name.removesuffix("/box") for name in answers if name.endswith("/box"))
    names = [name for name in boxed if priority(*saved_box(name, answers), today)[0] <= DUE]
    questions = sum("/practice/" in name for name in names)
    return questions, len(names) - questions


class Round:
    """A sequence of questions. `results` has each kind that was asked, and how that went."""

    name = ""
    names_the_lesson = False

    def __init__(self) -> None:
        self.results: list[tuple[Generator, bool]] = []

    def next(self) -> Generator | None:
        """Return the kind to ask, or None at the end."""
        raise NotImplementedError

    def record(self, kind: Generator, right: bool, passed: bool) -> None:
        """Save an answer. The learner has `passed` if they gave none."""
        self.results.append((kind, right))
        answers = kept(kind.id)
        run = min(streak(kind, answers) + 1, STREAK) if right else 0
        keep(f"{kind.id}/streak", run)
        if run == STREAK:
            keep(kind.id, True)
        box, since = rescheduled(*saved_box(kind.id, answers), right, cards._today())
        keep(f"{kind.id}/box", [box, since.isoformat()])


class Drill(Round):
    """One kind, for as long as the learner likes."""

    name = "drill"
    names_the_lesson = True

    def __init__(self, kind: Generator) -> None:
        super().__init__()
        self.kind = kind

    def next(self) -> Generator:
        return self.kind


class Review(Round):
    """What is due, and then what is new in the lessons that the learner has worked on."""

    name = "review"

    def __init__(self) -> None:
        super().__init__()
        answers = kept()
        begun = [
            lesson
            for lesson in lessons()
            if cards._is_done(lesson) or any(_priority(k, answers)[0] != NEW for k in kinds(lesson))
        ]
        pool = [kind for lesson in begun or lessons() for kind in kinds(lesson)]
        random.shuffle(pool)
        self.queue = sorted(pool, key=lambda kind: _priority(kind, answers))[:REVIEW_LENGTH]
        random.shuffle(self.queue)

    def next(self) -> Generator | None:
        return self.queue[len(self.results)] if len(self.results) < len(self.queue) else None


class Placement(Round):
    """One question for each of a few lessons, chosen so that each answer says most about the rest.

    A right answer also counts for the lessons that this one builds on, and a wrong one against
    those that build on it.
    """

    name = "placement"

    def __init__(self, resume: bool = False) -> None:
        super().__init__()
        self.advice: dict[str, str] = placement_advice() if resume else {}
        self.minutes = 0.0
        self._replaces = not resume and bool(placement_advice())
        slugs = {one.number: one.slug for one in concepts() if one.slug in lessons()}
        self._before: dict[str, set[str]] = {}
        for one in concepts():
            if one.number in slugs:
                direct = [slugs[number] for number in one.after if number in slugs]
                self._before[one.slug] = set(direct).union(*map(self._before.__getitem__, direct))

    def _after(self, lesson: str) -> set[str]:
        return {other for other, before in self._before.items() if lesson in before}

    def next(self) -> Generator | None:
        open_ = {lesson for lesson in self._before if lesson not in self.advice}
        score = sum(1 if right else -1 for _, right in self.results)
        related = self._before.__getitem__ if score >= 0 else self._after
        fitting = [
            kind
            for lesson in sorted(open_)
            for kind in own_kinds(lesson)
            if self.minutes + kind.minutes <= PLACEMENT_MINUTES
        ]
        random.shuffle(fitting)
        return max(fitting, key=lambda kind: len(related(kind.lesson) & open_), default=None)

    def record(self, kind: Generator, right: bool, passed: bool) -> None:
        self.results.append((kind, right))
        self.minutes += PASS_MINUTES if passed else kind.minutes
        self.advice[kind.lesson] = "skip" if right else "take"
        for other in self._before[kind.lesson] if right else self._after(kind.lesson):
            self.advice.setdefault(other, "skim" if right else "take")
        if not self._replaces:  # then another tab may have added to it, and nothing is lost
            keep(PLACEMENT, dict(sorted((placement_advice() | self.advice).items())))
        elif self.next() is None:  # an earlier result stays until this test is finished
            keep(PLACEMENT, dict(sorted(self.advice.items())))


class LastPlacement(Round):
    """No question, and so only the result of the last placement test."""

    name = Placement.name

    def next(self) -> None:
        return None


def placement_advice() -> dict[str, str]:
    """Return the result of the last placement test: skip, skim or take, by lesson."""
    saved = kept(PLACEMENT).get(PLACEMENT)
    found = saved.items() if isinstance(saved, dict) else ()
    return {lesson: advice for lesson, advice in found if advice in ("skip", "skim", "take")}
