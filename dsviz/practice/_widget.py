"""The widget that asks generated questions, with a player for a solution's run."""

from __future__ import annotations

import secrets
from collections.abc import Callable
from html import escape
from typing import Any

from dsviz.answers import kept
from dsviz.content import PLACEMENT, concepts
from dsviz.content._kinds import Answer
from dsviz.content._paths import CHOSEN
from dsviz.errors import DsvizError
from dsviz.practice import _rounds
from dsviz.practice._html import inline
from dsviz.practice._kinds import Generator, kinds, lessons, own_kinds, texts
from dsviz.practice._question import Question
from dsviz.widgets._with_player import WithPlayer
from dsviz.widgets.kit._path import choose_path
from dsviz.widgets.kit.base import HERE, Kit, script
from dsviz.widgets.player import Player
from dsviz.widgets.style import style

#: How many of the last questions a new one must differ from. The shared kinds have only a few.
MEMORY = 20


def _lesson(slug: str) -> dict[str, str]:
    concept = next(one for one in concepts() if one.slug == slug)
    return {"slug": slug, "title": f"{concept.number} {concept.title}"}


class Questions(Kit):
    """A menu, a question, or the end of a round. `play` is called with a Scenario, or None."""

    _esm = script("questions")
    _css = style(HERE / "kit.css", HERE / "questions.css")
    verbs = ("_follow", "drill", "review", "place", "_reopen", "answer", "watch", "go_on", "leave")

    def __init__(self, lesson: str | None, play: Callable[[Any], None]) -> None:
        self._lesson, self._play = lesson, play
        self._offered = own_kinds(lesson) if lesson is not None else []
        self._round: _rounds.Round | None = None
        self._asked: tuple[Generator, Question] | None = None
        self._given: tuple[Answer | None] | None = None
        self._earlier: list[str] = []
        self._number = 0
        super().__init__()

    def drill(self, id: Any) -> None:
        """Practice one kind."""
        kind = next((k for k in kinds(str(id).partition("/")[0]) if k.id == id), None)
        if kind is None:
            raise DsvizError(f"there is no kind of question {id!r}")
        self._begin(_rounds.Drill(kind))

    def review(self) -> None:
        self._begin(_rounds.Review())

    def place(self, resume: Any = False) -> None:
        self._begin(_rounds.Placement(bool(resume)))

    def _reopen(self) -> None:
        self._begin(_rounds.LastPlacement())

    def leave(self) -> None:
        self._begin(None)

    def _begin(self, round: _rounds.Round | None) -> None:
        self._round = round
        self._ask()

    def go_on(self) -> None:
        if self._given is not None:
            self._ask()

    def _ask(self) -> None:
        self._play(None)
        self._number += 1
        self._asked = self._given = None
        if kind := self._round and self._round.next():
            for _ in range(10):
                question = kind.question(secrets.randbits(48))
                if question.prompt not in self._earlier:
                    break
            self._asked = kind, question
            self._earlier = [question.prompt, *self._earlier[: MEMORY - 1]]

    def answer(self, given: Any = None) -> None:
        """Judge typed text or the positions of options. Without either, the learner passes."""
        if self._round is None or self._asked is None or self._given is not None:
            return
        kind, question = self._asked
        answer = None if given is None else question.read(given)
        self._given = (answer,)
        self._round.record(kind, answer == question.key, passed=answer is None)

    def watch(self) -> None:
        if self._asked and self._given and self._asked[1].scenario:
            self._play(self._asked[1].scenario())

    def state(self) -> dict[str, Any]:
        shown: dict[str, Any] = {"number": self._number, "mode": self._round and self._round.name}
        if self._round is None:
            return shown | {"menu": self._menu()}
        if self._asked is None:
            return shown | {"end": self._end(self._round)}
        kind, question = self._asked
        shown["question"] = {
            "prompt": question.prompt,
            "options": list(map(inline, question.options)),
            "form": question.form,
            "instruction": texts()["instructions"][question.form],
            "count": len(self._round.results) + (self._given is None),
        }
        if self._round.names_the_lesson or self._given:
            shown["kind"] = self._kind(kind, kept(kind.id)) | {"lesson": _lesson(kind.lesson)}
        if self._given:
            shown["result"] = self._result(question, *self._given)
        return shown

    def _kind(self, kind: Generator, answers: dict[str, Any]) -> dict[str, Any]:
        progress = {"streak": _rounds.streak(kind, answers), "of": _rounds.STREAK}
        mastered = answers.get(kind.id) is True
        return {"id": kind.id, "title": kind.title, "mastered": mastered, **progress}

    def _result(self, question: Question, answer: Answer | None) -> dict[str, Any]:
        return {
            "right": answer == question.key,
            "given": None if answer is None else question.in_letters(answer),
            "chosen": [] if answer is None else question.chosen(answer),
            "key": question.in_letters(question.key),
            "correct": question.chosen(question.key),
            "feedback": "" if answer is None else question.feedback.get(answer, ""),
            "solution": question.solution,
            "plays": question.scenario is not None,
        }

    def _menu(self) -> dict[str, Any]:
        answers = kept()
        if self._lesson is not None:
            return {"kinds": [self._kind(kind, answers) for kind in self._offered]}
        advice = _rounds.placement_advice()
        every = [
            _lesson(slug)
            | {"advice": advice.get(slug)}
            | {"kinds": [self._kind(k, answers) | {"shared": k.shared} for k in kinds(slug)]}
            for slug in lessons()
        ]
        return {"lessons": every, "due": _rounds.due()}

    def _end(self, round: _rounds.Round) -> dict[str, Any]:
        results = [
            {"title": kind.title, "lesson": _lesson(kind.lesson), "right": right}
            for kind, right in round.results
        ]
        advice = _rounds.placement_advice()
        placed = [_lesson(slug) | {"advice": advice.get(slug)} for slug in lessons()]
        is_path = kept(CHOSEN).get(CHOSEN) == PLACEMENT
        return {"results": results, "lessons": placed, "due": _rounds.due(), "is_path": is_path}

    def _follow(self) -> None:
        choose_path(PLACEMENT)

    def __repr__(self) -> str:
        titles = "".join(f"\n- {kind.title}" for kind in self._offered)
        return f"Practice with generated questions. Run this cell to begin.{titles}"

    def static(self) -> str:
        titles = "".join(f"<li>{escape(kind.title)}</li>" for kind in self._offered)
        return "<p><b>Practice</b> with generated questions.</p>" + (
            titles and f"<ul>{titles}</ul>"
        )


class Practice(WithPlayer):
    """The questions, and below them a player while the learner watches a solution's run."""

    def __init__(self, lesson: str | None) -> None:
        self._questions = Questions(lesson, self._play)
        super().__init__(self._questions)

    def _play(self, scenario: Any) -> None:
        self._show(Player(scenario) if scenario else None)
