"""What a hunt came back with: a run that fails, or none."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from dsviz._prose import counted
from dsviz.check.random_search.reduce import operations_of
from dsviz.check.verdict import Verdict
from dsviz.trace import _names


@dataclass(frozen=True)
class Found:
    """A run that violates a check, made small. True in an ``if``.

    ``found.scenario.run(found.seed)`` is the run, ``Player(found.scenario, seed=found.seed)``
    plays it. `runs` counts the runs up to the one that failed, in the order of the seeds, and
    `shrink_runs` those it took to make it small. `minimal` says that no fault and no operation of
    a client can be left out; it is False when the budget for shrinking ran out before that was
    sure. `first_seed` is the seed that was found; shrinking may have moved to another one, `seed`,
    under which a smaller part fails. `failing` are the seeds that fail (the first only, unless
    all were counted or the smallest of several was wanted).
    """

    scenario: Any
    seed: int
    verdict: Verdict
    runs: int
    shrink_runs: int
    minimal: bool
    first_seed: int
    failing: tuple[int, ...] = ()
    undecided: tuple[int, ...] = ()
    raised: tuple[int, ...] = ()
    original: Any = None  # the scenario as it was found, with all its faults
    _raised: str = field(default="", repr=False, compare=False)  # about the other runs

    def __bool__(self) -> bool:
        return True

    @property
    def faults(self) -> tuple:
        """The faults that are left after shrinking."""
        return self.scenario.faults

    @property
    def size(self) -> int:
        """How many faults, and operations in the lists of clients, are left."""
        nodes = self.scenario.nodes.values()
        return len(self.faults) + sum(len(operations_of(node)) for node in nodes)

    @property
    def trace(self) -> Any:
        """The run itself, made again."""
        return self.scenario.run(self.seed)

    def __str__(self) -> str:
        verdict, faults = self.verdict, self.faults
        cast = self.scenario._cast
        said = _names.in_prose(cast, verdict.sentence)
        needs = f"{counted(len(faults), 'fault')}:" if faults else "no faults."
        lines = [
            f"The check “{verdict.title}” failed after {runs_of(self.runs)}. {said}",
            f"The simplified scenario reproduces the failure with seed {self.seed} and {needs}",
            *(f"  {_names.in_fault(cast, fault, article=True)}" for fault in faults),
        ]
        if not self.minimal:
            lines.append("Simplification stopped at its run limit, so a smaller example may exist.")
        elif self.size:
            part = "fault or operation" if faults else "operation"
            lines.append(f"It is minimal: removing any {part} makes the failure disappear.")
        return "\n".join([*lines, self._raised] if self._raised else lines)

    __repr__ = __str__


@dataclass(frozen=True)
class NotFound:
    """No run violated a check, which proves nothing beyond these runs. False in an ``if``.

    `undecided` are the seeds of runs that a judge could not decide within its budget, `raised`
    those in which a node stopped because its own code raised an error, `error` the first of these
    errors. Its text says what was tested, and opens with any reason to doubt it.
    """

    scenario: Any
    runs: int
    undecided: tuple[int, ...]
    raised: tuple[int, ...]
    error: str | None = None
    checked: tuple[str, ...] = ()  # the titles of the checks
    random_faults: bool = False  # whether a schedule added faults to the runs
    _evidence: Any = field(default=None, repr=False, compare=False)  # a `_runs.Runs`

    def __bool__(self) -> bool:
        return False

    def __str__(self) -> str:
        name = getattr(self.scenario, "name", None)
        text = f"No violation found in {runs_of(self.runs)}" + (f" of {name!r}" if name else "")
        text += " with random faults." if self.random_faults else "."
        undecided = f"The result was undecided in {runs_of(len(self.undecided))}."
        if self._evidence is None:
            return text
        checked = self._evidence.checks.checked()
        return self._evidence.report(text, checked, undecided if self.undecided else "")

    __repr__ = __str__


def runs_of(count: int) -> str:
    """Return ``1 run`` or ``2,000 runs``."""
    return counted(count, "run")
