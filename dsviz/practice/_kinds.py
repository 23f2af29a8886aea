"""Finds the kinds of question. A question is a pure function of its kind and a seed."""

from __future__ import annotations

import functools
import tomllib
from collections.abc import Callable
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from random import Random
from types import ModuleType
from typing import Any

from dsviz.content import _practice, concepts, file_of
from dsviz.content._kinds import Answer, Kind
from dsviz.errors import DsvizError, listed
from dsviz.practice import _changes
from dsviz.practice._html import blocks
from dsviz.practice._question import Question

FILE = "practice.toml"
#: How often an instance is drawn again before a kind counts as broken.
TRIES = 2000


@dataclass(frozen=True)
class Generator:
    """A kind of question. It is `shared` if every lesson has it."""

    lesson: str
    name: str
    title: str
    minutes: int
    make: Callable[[Random], Question]
    shared: bool = False
    bookkeeping: bool = False  # careful tracing is enough to answer it

    @property
    def id(self) -> str:
        """The name under which a learner's progress is saved."""
        return f"{self.lesson}/practice/{self.name}"

    def question(self, seed: int | str) -> Question:
        """Return the question of a seed."""
        return self.make(Random(f"{self.id}/{seed}"))


@functools.cache
def texts() -> dict[str, Any]:
    """Return the texts that belong to no lesson."""
    return tomllib.loads(Path(__file__).with_name("texts.toml").read_text(encoding="utf-8"))


def lessons() -> list[str]:
    """Return the lessons that have generated questions."""
    return [one.slug for one in concepts() if file_of(one.slug).with_name(FILE).is_file()]


def code_of(lesson: str) -> ModuleType:
    """Import a lesson's ``_practice.py``. Lists of kinds do without it, and so open at once."""
    return import_module(f"dsviz.concepts.{file_of(lesson).parent.name}._practice")


def protocol_of(lesson: str) -> _changes.Protocol:
    """Return the lesson's protocol with its changes, for the two shared kinds."""
    table = _practice(lesson)["protocol"]
    return _changes.Protocol(code=functools.partial(code_of, lesson), texts=texts(), **table)


@functools.cache
def kinds(lesson: str) -> tuple[Generator, ...]:
    """Return a lesson's own kinds, and then the shared ones. Raises DsvizError."""
    if lesson not in lessons():
        raise DsvizError(f"there is no lesson {lesson!r}; there are {listed(lessons())}")
    own = [
        Generator(
            lesson,
            name,
            one["title"],
            one["minutes"],
            functools.partial(_own, lesson, name),
            bookkeeping=one.get("bookkeeping", False),
        )
        for name, one in _practice(lesson)["kinds"].items()
    ]
    protocol = protocol_of(lesson)
    makers = {"break": protocol.which_faults, "diagnose": protocol.which_safeguard}
    shared = [
        Generator(lesson, name, texts()[name]["title"], texts()[name]["minutes"], make, shared=True)
        for name, make in makers.items()
    ]
    return (*own, *shared)


def own_kinds(lesson: str) -> list[Generator]:
    """Return the kinds that a learner masters in this lesson."""
    return [kind for kind in kinds(lesson) if not kind.shared]


def instance(lesson: str, name: str, random: Random) -> Kind:
    """Draw until an instance is fair, and separates the right answer from known mistakes."""
    table = _practice(lesson)["kinds"][name]
    kind: type[Kind] = getattr(code_of(lesson), name.title().replace("_", ""))
    for _ in range(TRIES):
        drawn = kind(random, table.get("words", {}))
        if not drawn.is_fair():
            continue
        key = drawn.answer()
        # The platforms cannot ask for no option at all, and all of them is too good a guess.
        trivial = isinstance(key, frozenset) and len(key) in (0, len(drawn.options))
        wrong = set(drawn.mistakes().values()) - {key, frozenset()}
        if not trivial and len(wrong) >= table.get("separates", 2):
            return drawn
    raise DsvizError(f"{lesson}: no instance of {name} separates its mistakes; change its draw()")


def _own(lesson: str, name: str, random: Random) -> Question:
    table = _practice(lesson)["kinds"][name]
    drawn = instance(lesson, name, random)
    key, values = drawn.answer(), drawn.values()
    feedback: dict[Answer, str] = {}
    for mistake, answer in drawn.mistakes().items():
        if answer != key:
            feedback[answer] = feedback.get(answer, "") + blocks(table["mistakes"][mistake], values)
    plays = type(drawn).scenario is not Kind.scenario
    prompt, solution = blocks(table["prompt"], values), blocks(table["solution"], values)
    scenario = drawn.scenario if plays else None
    return Question(prompt, tuple(drawn.options), key, solution, feedback, scenario)
