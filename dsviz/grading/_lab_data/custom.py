"""What a course has changed about a lab, or all there is to one of its own, as plain data."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

#: Why a notebook whose metadata has the entry ``course`` is not graded just anywhere.
NEEDS_ITS_COURSE = (
    "this notebook is from a course with its own labs, points or dates, so grade it in that "
    "course's folder, or with its student package"
)
#: Without any points, such a notebook needs a review: it may be right for what was handed out.
OTHER_VERSION = "this notebook is from another version of the lab than the one that graded it"


@dataclass(frozen=True)
class Custom:
    """`weights` multiply points: by the name of a group of questions, and "" for the code.

    The other fields belong to a declared lab. `program` has the cells that its declaration needs,
    and `measured` what runs of the solution have shown. Only a course folder has the `solution`.
    """

    weights: Mapping[str, float] = field(default_factory=dict)
    program: Mapping[str, str] = field(default_factory=dict)
    measured: Mapping[str, Any] = field(default_factory=dict)
    solution: Mapping[str, str] = field(default_factory=dict)
    blank: Mapping[str, str] = field(default_factory=dict)  # the answers as they are handed out

    def weight(self, name: str) -> float:
        """Return the factor for a check or a group of questions."""
        return self.weights.get(name, self.weights.get("", 1))
