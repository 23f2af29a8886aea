"""What a judge says."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from functools import wraps
from typing import Any, NoReturn, ParamSpec, TypeVar

from dsviz.errors import DsvizError

_P = ParamSpec("_P")
_Check = TypeVar("_Check", bound=Callable[..., Any])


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

    def __bool__(self) -> NoReturn:
        raise DsvizError(
            "a Verdict is neither true nor false; test `verdict.ok`, or compare `verdict.status`"
        )

    def __str__(self) -> str:
        return f"{self.title}: {self.status}. {self.sentence}"


def any_workload(check: _Check) -> _Check:
    """Declare that a correct design passes this check with any operations, at any moment.

    `hunt` may then remove operations and time from a failing run, and add reads.
    """
    check._any_workload = True  # type: ignore[attr-defined]
    return check


def holds_for_any_workload(check: Callable[..., Any]) -> bool:
    """Return whether a check, or the one that a `partial` wraps, has declared that."""
    return any(hasattr(one, "_any_workload") for one in (check, getattr(check, "func", None)))


def exit_status(statuses: Iterable[str]) -> int:
    """Return what a command exits with: 1 after a violation, and 0 only if all are ``ok``."""
    seen = set(statuses)
    return 1 if "violated" in seen else 0 if seen == {"ok"} else 2


def labeled(label: str) -> Callable[[Callable[_P, Verdict]], Callable[_P, Verdict]]:
    """Return a decorator that sets `label` on every verdict that a check returns."""

    def decorate(check: Callable[_P, Verdict]) -> Callable[_P, Verdict]:
        @wraps(check)
        def with_label(*args: _P.args, **named: _P.kwargs) -> Verdict:
            return replace(check(*args, **named), label=label)

        return with_label

    return decorate
