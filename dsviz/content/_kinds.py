"""What a lesson's ``_practice.py`` builds its generated questions from. See docs/practice.md."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from random import Random
from typing import Any

#: A whole number, one option, or a set of options.
Answer = int | str | frozenset[str]


@dataclass(frozen=True)
class Table:
    """A table in a prompt or a solution. The first cell of each row is its heading."""

    head: Sequence[object]
    rows: Sequence[Sequence[object]]


@dataclass(frozen=True)
class Steps:
    """A numbered list, such as the events of a run."""

    items: Sequence[str]


@dataclass(frozen=True)
class Listing:
    """Text in a monospaced font: code, or a small diagram."""

    text: str


class Kind:
    """A kind of question. An object is one instance, which `draw` fills in at random.

    Each method ``mistake_NAME`` returns the answer of a learner with that misconception.
    """

    #: What the learner chooses from. Without options, the answer is a whole number.
    options: Sequence[str] = ()

    def __init__(self, random: Random, words: Mapping[str, str]) -> None:
        self._words = words
        self.draw(random)

    def draw(self, random: Random) -> None:
        """Choose the details, with no other source of randomness."""
        raise NotImplementedError

    def is_fair(self) -> bool:
        """Return False for an instance that is ambiguous or too tedious, to draw another."""
        return True

    def values(self) -> dict[str, object]:
        """Return what ``{name}`` stands for in the prompt, the solution and the feedback."""
        raise NotImplementedError

    def answer(self) -> Answer:
        """Apply the rule, as a learner would on paper."""
        raise NotImplementedError

    def observed(self) -> Answer:
        """Find the answer again by running the lesson's code or a checker. Only tests call this."""
        raise NotImplementedError

    def scenario(self) -> Any:
        """Return the Scenario that the solution plays with seed 0, or None."""
        return None

    def say(self, phrase: str, /, **values: object) -> str:
        """Return one of the kind's `words` from practice.toml."""
        return self._words[phrase].format(**values)

    def mistakes(self) -> dict[str, Answer]:
        """Return each misconception's answer, by its name."""
        names = (name for name in dir(type(self)) if name.startswith("mistake_"))
        return {name.removeprefix("mistake_"): getattr(self, name)() for name in names}


def those(options: Iterable[str], holds: Callable[[str], object]) -> frozenset[str]:
    """Return the options for which something holds, as an answer."""
    return frozenset(filter(holds, options))
