"""What a course has changed about a lab, or all there is to one of its own, as plain data."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

#: Why a notebook whose metadata has the entry ``course`` is not graded just anywhere.
NEEDS_ITS_COURSE = (
    "this notebook is from a course with its own labs, points or dates, so grade it in that "
    "course's folder, or with its student package"
)
#: Such a notebook may be right for what was handed out, so up to a quarter, it needs a review.
OTHER_VERSION = "this notebook is from another version of the lab than the one that graded it"
NO_HIDDEN_TESTS = "this grade lacks the instructor's hidden tests, so the final one may be lower"


@dataclass(frozen=True)
class Custom:
    """`weights` multiply points: by the name of a group of questions, and "" for the code.

    The other fields belong to a declared lab. `program` has the cells that its declaration needs,
    and `measured` what runs of the solution have shown. Only a course folder has the `solution`,
    and in `hidden` the cells that the hidden tests need.
    """

    weights: Mapping[str, float] = field(default_factory=dict)
    program: Mapping[str, str] = field(default_factory=dict)
    measured: Mapping[str, Any] = field(default_factory=dict)
    solution: Mapping[str, str] = field(default_factory=dict)
    blank: Mapping[str, str] = field(default_factory=dict)  # the answers as they are handed out
    hidden: Mapping[str, str] = field(default_factory=dict)
    effects: Sequence[str] = ()  # of the solution, by which partial credit is measured
    lacks_hidden: bool = False  # it was read from a handout of a lab that has hidden tests

    def weight(self, name: str) -> float:
        """Return the factor for a check or a group of questions."""
        return self.weights.get(name, self.weights.get("", 1))
