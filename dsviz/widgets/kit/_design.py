"""The widgets of a design problem: the interviewer, the sketch, the costs and the debrief."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from html import escape
from typing import Any

from dsviz.answers import answer, keep
from dsviz.errors import DsvizError
from dsviz.widgets.kit.base import HERE, Kit, script
from dsviz.widgets.style import style

MOST_QUESTIONS = 5
MOST_CHARACTERS = 10_000  # in one part of a sketch
SKETCH_PARTS = {"api": "The API", "data": "The data model", "path": "The path of one request"}

Versions = Mapping[str, Sequence[str]]


class _Stage(Kit):
    _esm = script("lab_text", "design")
    _css = style(HERE / "kit.css", HERE / "design.css")

    def static(self) -> str:
        return f"<p>{escape(repr(self))}</p>"


class Interviewer(_Stage):
    """Answers five questions, and then shows the others and which ones decide the design."""

    verbs = ("ask", "restart")

    def __init__(self, slug: str, questions: Mapping[str, Mapping[str, Any]]) -> None:
        self._key, self._questions = f"{slug}/asked", questions
        super().__init__()

    def _asked(self) -> list[str]:
        saved = answer(self._key)
        return [id for id in self._questions if isinstance(saved, list) and id in saved]

    def ask(self, id: str) -> None:
        """Put a question to the interviewer."""
        if id not in self._questions:
            raise DsvizError(f"there is no question {id!r}")
        if len(asked := self._asked()) < MOST_QUESTIONS and id not in asked:
            keep(self._key, [*asked, id])

    def restart(self) -> None:
        """Forget which questions were asked."""
        keep(self._key, [])

    def state(self) -> dict[str, Any]:
        asked = self._asked()
        left, rows = MOST_QUESTIONS - len(asked), []
        for id, question in self._questions.items():
            row = {"id": id, "ask": question["ask"], "asked": id in asked}
            if id in asked or left <= 0:
                row["answer"] = question["answer"]
            if left <= 0:
                row["matters"] = question.get("matters", "")
            rows.append(row)
        return {"stage": "ask", "questions": rows, "left": max(left, 0)}

    def __repr__(self) -> str:
        return f"Run this cell, and choose {MOST_QUESTIONS} of {len(self._questions)} questions."


class Sketch(_Stage):
    """Saves the learner's sketch, and only then shows what a good one covers."""

    verbs = ("save", "compare")

    def __init__(self, slug: str, covers: Mapping[str, Sequence[str]]) -> None:
        self._slug, self._covers, self._compared = slug, covers, False
        super().__init__()

    def _text(self, part: str) -> str:
        saved = answer(f"{self._slug}/sketch/{part}")
        return saved if isinstance(saved, str) else ""

    def save(self, texts: Mapping[str, str], own: Versions | None = None) -> None:
        """Save the parts that have changed. `own` has the versions that the sender knows of each.

        If another tab or kernel has saved a part since, both versions are kept.
        """
        too_long = []
        for part, title in SKETCH_PARTS.items():
            saved = self._text(part)
            text = str(texts.get(part, saved))
            if saved not in (own or {}).get(part, [saved]) and saved not in text:
                text = f"{saved}\n\n{text}"
            if len(text) > MOST_CHARACTERS:
                too_long.append(title)
            elif text != saved:
                keep(f"{self._slug}/sketch/{part}", text)
        if too_long:
            raise DsvizError(f"To save “{too_long[0]}”, cut it to {MOST_CHARACTERS:,} characters.")

    def compare(self, texts: Mapping[str, str], own: Versions | None = None) -> None:
        """Save the sketch, and show the checklist if no part is empty."""
        self.save(texts, own)
        for part, title in SKETCH_PARTS.items():
            if not self._text(part).strip():
                raise DsvizError(f"Write a line or two under “{title}” first.")
        self._compared = True

    def state(self) -> dict[str, Any]:
        parts = [
            {
                "id": part,
                "title": title,
                "text": self._text(part),
                "covers": list(self._covers[part]) if self._compared else [],
            }
            for part, title in SKETCH_PARTS.items()
        ]
        return {"stage": "sketch", "parts": parts}

    def __repr__(self) -> str:
        return "Run this cell, and sketch the API, the data model and the path of one request."


class Costs(_Stage):
    """A bar chart for each cost. `designs` has the costs of each design, by their label."""

    def __init__(
        self, workload: str, designs: Mapping[str, Mapping[str, int]], budgets: Mapping[str, int]
    ) -> None:
        self.workload, self.designs, self.budgets = workload, designs, budgets
        super().__init__()

    def _labels(self) -> list[str]:
        return list(next(iter(self.designs.values())))

    def state(self) -> dict[str, Any]:
        charts = [
            {
                "label": label,
                "budget": self.budgets.get(label),
                "bars": [[name, costs[label]] for name, costs in self.designs.items()],
            }
            for label in self._labels()
        ]
        return {"stage": "costs", "workload": self.workload, "charts": charts}

    def __repr__(self) -> str:
        lines = [f"{self.workload:<32}" + "".join(f"{n:>13}" for n in (*self.designs, "Budget"))]
        for label in self._labels():
            budget = f"{self.budgets[label]:>13,}" if label in self.budgets else ""
            costs = "".join(f"{one[label]:>13,}" for one in self.designs.values())
            lines.append(f"{label:<32}{costs}{budget}")
        return "\n".join(lines)

    def static(self) -> str:
        return Kit.static(self)


class Debrief(_Stage):
    """The page, and so a saved notebook, gets the debrief only once it is asked for."""

    verbs = ("unfold",)

    def __init__(self, texts: Mapping[str, Any], sources: Mapping[str, str]) -> None:
        self._texts, self._sources, self._unfolded = texts, sources, False
        super().__init__()

    def unfold(self) -> None:
        """Show it."""
        self._unfolded = True

    def state(self) -> dict[str, Any]:
        shown = {"texts": dict(self._texts), "code": dict(self._sources)} if self._unfolded else {}
        return {"stage": "debrief", **shown}

    def __repr__(self) -> str:
        return "Run this cell to open the debrief."
