"""A question as it is asked, and how an answer to it is read and judged."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from dsviz._prose import joined
from dsviz.content._kinds import Answer
from dsviz.errors import DsvizError

Form = Literal["number", "one", "several"]
LETTERS = "ABCDEFGHIJ"
_SCALE = re.compile(r"ten|tenth|half|dozen|hundred|thousand|\w+illion|second|minute|hour|day|.ib")


@dataclass(frozen=True)
class Question:
    """One instance of a kind. `prompt`, `solution` and each text of `feedback` are HTML."""

    prompt: str
    options: Sequence[str]
    key: Answer
    solution: str
    #: What to say about the wrong answers that a known mistake leads to.
    feedback: Mapping[Answer, str]
    #: Returns the run that the solution plays.
    scenario: Callable[[], Any] | None = field(default=None, compare=False)

    @property
    def form(self) -> Form:
        """Whether the answer is a number, one option or several."""
        if isinstance(self.key, int):
            return "number"
        return "one" if isinstance(self.key, str) else "several"

    def chosen(self, answer: Answer) -> list[int]:
        """Return the positions of the options in an answer."""
        picked = answer if isinstance(answer, frozenset) else {answer}
        return [place for place, option in enumerate(self.options) if option in picked]

    def in_letters(self, answer: Answer) -> str:
        """Return an answer as it is written on paper: a number, or the options' letters."""
        if isinstance(answer, int):
            return str(answer)
        return joined(LETTERS[place] for place in self.chosen(answer))

    def read(self, given: object) -> Answer:
        """Return the answer for typed text, or for the positions of options. Raises DsvizError."""
        if self.form == "number":
            return _whole_number(str(given), self.prompt)
        places = given if isinstance(given, list) else []
        picked = [option for place, option in enumerate(self.options) if place in places]
        if self.form == "one" and len(picked) != 1:
            raise DsvizError("Choose one answer first.")
        if not picked:
            raise DsvizError("Choose at least one answer first.")
        return picked[0] if self.form == "one" else frozenset(picked)


def _whole_number(typed: str, prompt: str) -> int:
    """Read a number with any thousands separators, and perhaps a unit or a currency sign."""
    found = re.fullmatch(
        r"(?P<sign>[-−+]?)[$€£]? ?"
        r"(?P<digits>[1-9]\d{0,2}(?P<gap>[,.' ])\d{3}(?:(?P=gap)\d{3}){0,4}|\d{1,18})"
        r"(?:(?!(?P=gap))[.,]0{1,2})? ?(?P<unit>[a-z]*|[$€£%])\.?",
        " ".join(typed.lower().split()),
    )
    if (
        found is None
        or re.fullmatch(r"\d+\.000", found["digits"])  # a whole number in both readings
        or not _is_unit(found["unit"], prompt)
    ):
        raise DsvizError("Type one whole number in digits only, such as 12 or 5000.")
    return int(re.sub(r"\D", "", found["digits"])) * (-1 if found["sign"] in ("-", "−") else 1)


def _is_unit(word: str, prompt: str) -> bool:
    """Whether a word after a number only says what is counted, and leaves its size alone."""
    if word in ("", "ms", "milliseconds", *"$€£%"):
        return True
    stem = word.removesuffix("s")
    is_in_prompt = re.search(rf"\b{stem}s?\b", prompt.lower()) is not None
    return len(stem) > 2 and is_in_prompt and not _SCALE.fullmatch(stem)
