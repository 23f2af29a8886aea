"""Chooses the kinds of question that an exam asks."""

from __future__ import annotations

import re
from collections.abc import Sequence
from random import Random

from dsviz.errors import DsvizError
from dsviz.practice._kinds import Generator, kinds, lessons

#: A question takes two or three minutes in practice, but in an exam each is a new scenario to read.
MINUTES_EACH = 5
#: The share of the points for breaking a changed protocol and finding the missing safeguard.
REASONING = 1 / 3


def name_of(kind: Generator) -> str:
    """Return what the command line calls a kind, such as ``11/election``."""
    return f"{kind.lesson[:2]}/{kind.name}"


def listing(chosen: Sequence[Generator]) -> str:
    """Return a line for each kind."""
    return "\n".join(
        f"{name_of(one):<22}{one.minutes} points  {one.title}"
        + (" (bookkeeping)" if one.bookkeeping else "")
        for one in sorted(chosen, key=lambda one: one.lesson)
    )


def offered(among: Sequence[str], without: Sequence[str] = ()) -> list[Generator]:
    """Return the kinds of some lessons, apart from those named. Raises DsvizError."""

    def names(kind: Generator) -> set[str]:
        spellings = {name_of(kind), name_of(kind).lstrip("0"), kind.name}
        return spellings | {"bookkeeping"} if kind.bookkeeping else spellings

    words = set(re.findall(r"[^,;\s]+", " ".join(without).lower().replace("-", "_")))
    known = {name for lesson in lessons() for kind in kinds(lesson) for name in names(kind)}
    if unknown := words - known:
        raise DsvizError(f"there is no kind {min(unknown)!r}; to see them all, run exam all --list")
    return [kind for lesson in among for kind in kinds(lesson) if not names(kind) & words]


def choose(available: Sequence[Generator], minutes: int, random: Random) -> list[Generator]:
    """Return as many kinds as fit. Each lesson gets one before any gets a second."""
    left, chosen = random.sample(available, len(available)), list[Generator]()

    def rank(kind: Generator) -> tuple[int, bool, bool]:
        reasoning = sum(one.minutes for one in chosen if one.shared)
        is_due = reasoning < REASONING * sum(one.minutes for one in chosen)
        asked = sum(one.lesson == kind.lesson for one in chosen)
        return asked, kind.bookkeeping, kind.shared != is_due

    while len(chosen) < minutes // MINUTES_EACH:
        # Never both shared kinds of a lesson: the question of one can be the answer to the other.
        taken = {one.lesson for one in chosen if one.shared}
        left = [one for one in left if not (one.shared and one.lesson in taken)]
        if not left:
            break
        chosen.append(min(left, key=rank))
        left.remove(chosen[-1])
    return chosen
