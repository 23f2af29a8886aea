"""Runs the goal of a lesson's exercise on a learner's answer, and words the verdict."""

from __future__ import annotations

import re
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import Any

from dsviz.check._goals import NotYet
from dsviz.check.shared_state import REAL, SharedState, own_classes
from dsviz.errors import DsvizError
from dsviz.sim._tracebacks import own_frames
from dsviz.sim.node import Node
from dsviz.sim.slot import in_words

_PACKAGE = Path(__file__).parents[1]


def verdict_on(lesson: str, *answer: Any) -> str:
    """Return "Solved" or "Not yet", followed by a reason."""
    goal = _goal_of(lesson)
    nodes = [one for one in answer if issubclass(one if isinstance(one, type) else type(one), Node)]
    shared = SharedState(own_classes(nodes))
    verdict = _verdict(goal, answer)
    warning = shared.warning(REAL)
    return f"Not yet. {warning}" if warning else verdict


def _verdict(goal: Callable[..., str], answer: tuple[Any, ...]) -> str:
    try:
        return f"Solved. {goal(*answer)}"
    except NotYet as reason:
        return f"Not yet. {reason}"
    except Exception as error:  # in a function of the learner's, or because of what one returned
        frames = own_frames(error)
        own = [frame for frame in frames if not Path(frame.filename).is_relative_to(_PACKAGE)]
        if not own:
            return f"Not yet. Your answer could not be checked: {in_words(error)}"
        place = f"in {own[-1].name}, line {own[-1].lineno}: {own[-1].line}"
        return f"Not yet. Your code raised an exception {place}: {in_words(error)}"


def _goal_of(lesson: str) -> Callable[..., str]:
    match = re.fullmatch(r"(\d\d|[A-Z])-([a-z-]+)", str(lesson))
    if match:
        part, name = "concepts" if match[1].isdigit() else "dives", match[2].replace("-", "_")
        if (_PACKAGE / part / name / "_exercise.py").exists():
            goal: Callable[..., str] = import_module(f"dsviz.{part}.{name}._exercise").goal
            return goal
    raise DsvizError(f'lesson={lesson!r} has no exercise; name one that has, as in "04-quorum"')
