"""What a judge says."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import wraps
from typing import ParamSpec

_P = ParamSpec("_P")


@dataclass(frozen=True)
class Verdict:
    """The outcome of one check.

    `status` is ``ok``, ``violated`` or ``undecided`` (the run does not tell: never a guess).
    `sentence` says why, in words a learner can follow in the trace. `at` is the time in ms from
    which the check is violated (None otherwise). `events` are the seq numbers of the events that
    show it, in order of time, and `operations` the ids of the operations involved.

    `check` is an id, which missions, links and found runs refer to. Where it does not read well,
    `label` is shown instead. `entries` are outlined in the data views from `at` on: each is the
    label of a row, and the number of a log entry or the text of a cell. `tag` names the
    failure in a few words, such as "processed twice", for a red label in the cluster.
    """

    check: str
    status: str
    sentence: str
    at: float | None = None
    events: tuple[int, ...] = ()
    operations: tuple[int, ...] = ()
    label: str = ""
    entries: tuple[tuple[str, int | str], ...] = ()
    tag: str = ""
    #: The check looks only at the final state, so a player must not say that it holds so far.
    _final: bool = field(default=False, repr=False, compare=False)
    #: It is undecided because the check has worked out that a real system would not have failed.
    _model_limit: bool = field(default=False, repr=False, compare=False)
    #: Why the run gave it nothing to check. A search does not count it as decided, even if ``ok``.
    _untested: str = field(default="", repr=False, compare=False)

    @property
    def title(self) -> str:
        """The name of the check as a reader sees it."""
        return self.label or self.check

    @property
    def ok(self) -> bool:
        """True only for ``ok``: an undecided check has not passed."""
        return self.status == "ok"

    def __str__(self) -> str:
        return f"{self.title}: {self.status}. {self.sentence}"


def labeled(label: str) -> Callable[[Callable[_P, Verdict]], Callable[_P, Verdict]]:
    """Return a decorator that sets `label` on every verdict that a check returns."""

    def decorate(check: Callable[_P, Verdict]) -> Callable[_P, Verdict]:
        @wraps(check)
        def with_label(*args: _P.args, **named: _P.kwargs) -> Verdict:
            return replace(check(*args, **named), label=label)

        return with_label

    return decorate
