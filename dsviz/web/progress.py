"""What counts toward a reader's progress, as data, so that a page can count without Python."""

from __future__ import annotations

from typing import Any

from dsviz import shipped
from dsviz.answers._options import released
from dsviz.content import Content, Question, _practice_keys, content, lessons
from dsviz.content._steps import progress_key, steps_of
from dsviz.oncall._pages import pages, solved_key


def progress_table() -> dict[str, Any]:
    """Return the questions of each lesson. assets/progress.js counts as the notebook's map does."""
    return {slug: _questions(content(slug)._part("core")) for slug in lessons()}


def _steps_table() -> dict[str, list[str]]:
    """Return the names under which each lab's passed steps are saved, and the solved causes."""
    labs = (path.stem for path in shipped.own_notebooks() if path.match("labs/*/*"))
    steps = {slug: [progress_key(slug, step) for step in steps_of(slug)] for slug in labs}
    causes = [solved_key(page, cause) for page in pages().values() for cause in page.causes]
    return steps | {"on-call": causes}


def _questions(about: Content) -> dict[str, Any]:
    return {
        "predictions": [one.id for one in about.items if one.id[0] == "E" and one.id[1:].isdigit()],
        "replaces": about._replaces,
        "quiz": {one.id: _right_answer(about.lesson, one) for one in about.questions},
        "interview": [one.id for one in about.cards] + [one.id for one in about.whiteboards],
        "practice": _practice_keys(about.lesson),
    }


def _right_answer(lesson: str, question: Question) -> list[str]:
    """Return the right answer's id, followed by each text under which it may have been saved."""
    id = question.answer_ids[question.right]
    earlier = [
        text for text, to in released().get(f"{lesson}/{question.id}", {}).items() if to == id
    ]
    return [id, *dict.fromkeys([question.answers[question.right], *earlier])]
