"""Applies the invariants and checks of an exhaustive search to each state."""

from __future__ import annotations

import reprlib
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from dsviz.check._evidence import Finding, Operations, verdict_of
from dsviz.check.exhaustive._coverage import Coverage
from dsviz.check.exhaustive._operations_only import USE_AN_INVARIANT, NotRecorded, OperationsOnly
from dsviz.check.exhaustive.search import Search, View
from dsviz.check.verdict import Verdict, holds_for_any_workload
from dsviz.errors import DsvizError
from dsviz.trace import Trace


class Judge:
    """Says what is wrong with a state, or None, and keeps track of what has been decided.

    `is_default` says that the user has not chosen the checks.
    """

    def __init__(
        self,
        search: Search,
        invariants: tuple[Callable[[View], Any], ...],
        checks: tuple[Callable[[Trace], Any], ...],
        is_default: bool,
    ) -> None:
        self._search, self._invariants, self._checks = search, invariants, checks
        self._is_default = is_default
        self._titles = [named(one) for one in invariants]
        self._pasts: dict[int, str | None] = {}
        self._holding: set[int] = set()  # invariants that have held, which saves counting again
        self.used = (*invariants, *checks)
        self.coverage = Coverage()
        self.undecided = 0
        #: Without invariants it is only what the clients saw that can be wrong.
        self.looks_at = search.lower if invariants else search.past_field

    def __call__(self, state: int) -> str | None:
        view = View(self._search, state)
        for position, invariant in enumerate(self._invariants):
            try:
                said = invariant(view)
            except (AttributeError, TypeError, DsvizError) as error:
                _reject_check_of_traces(invariant, view)
                _explain_down_node(invariant, view, error)
                raise
            if said is True and position in self._holding and not view._unseen:
                continue
            if (violation := self._of_invariant(position, said, view._unseen)) is not None:
                return violation
            view._unseen = ""
        past = self._search.past_of(state)
        if past not in self._pasts:
            self._pasts[past] = self._of_past(past)
        return self._pasts[past]

    def _of_invariant(self, position: int, said: Any, unseen: str) -> str | None:
        if isinstance(said, str) and said:
            return said
        name = self._titles[position]
        if isinstance(said, Verdict):
            if said.status == "violated":
                return said.sentence
            finding = Finding.of(said)
            self.coverage.undecided_states += not said.ok
        elif not _is_boolean(said):
            raise DsvizError(
                f"invariants: “{name}” returned {reprlib.repr(said)}, but on every path it must "
                "return True, False, a sentence that describes a violation, or a Verdict; wrap "
                "several conditions in all(…)"
            )
        elif not said:
            return f"The invariant “{name}” does not hold."
        else:
            finding = Finding(name)
        if unseen:
            finding = finding._replace(doubt=unseen, is_mistake=True)
        elif not finding.doubt:
            self._holding.add(position)
        self.coverage.checks.add(position, finding)
        return None

    def _of_past(self, past: int) -> str | None:
        trace = self._search.pasts.trace(past)
        self.coverage.histories += 1
        operations = Operations.of(self._search.world.scenario, trace)
        self.coverage.operations.add(operations)
        for number, check in enumerate(self._checks):
            verdict = self._verdict(check, OperationsOnly(trace))
            if verdict.status == "violated":
                return verdict.sentence
            # A history that is too short to have anything to check is not a gap in the search.
            is_due = operations.succeeded == operations.kinds or holds_for_any_workload(check)
            is_open = verdict.status != "ok" and not getattr(verdict, "_untested", "")
            self.undecided += is_due and is_open
            self.coverage.checks.add(len(self._invariants) + number, Finding.of(verdict))
        return None

    def _verdict(self, check: Callable[[Trace], Any], trace: Trace) -> Verdict:
        try:
            return verdict_of(check, trace)
        except NotRecorded:
            text = f"checks: “{named(check)}” needs more than it can see. {USE_AN_INVARIANT}"
            raise DsvizError(text) from None
        except DsvizError as error:
            if self._is_default:
                raise DsvizError(
                    "checks: by default, exhaust checks that the clients' operations are "
                    f"linearizable, and that does not fit these ({error}); pass checks=() to "
                    "check only your invariants, or pass a check of your own"
                ) from None
            raise
        except AttributeError as error:
            if isinstance(error.obj, Trace) and error.name and hasattr(View, error.name):
                raise _misplaced_invariant(check) from None
            raise
        except TypeError as error:
            if "'OperationsOnly' object is not subscriptable" in str(error):
                raise _misplaced_invariant(check) from None
            raise


def _is_boolean(value: Any) -> bool:
    """NumPy's Boolean is no `bool`, and is called that only since NumPy 2."""
    return type(value).__name__ in ("bool", "bool_")


def _explain_down_node(invariant: Callable[..., Any], view: View, error: Exception) -> None:
    down = [name for name in view if view[name] is None]
    if down and "'NoneType'" in str(error):
        raise DsvizError(
            f"invariants: “{named(invariant)}” failed while {down[0]} was down, so "
            f"view[{down[0]!r}] was None; test for that, or use view.of_role(ROLE), which returns "
            "only the running nodes"
        ) from error


def _misplaced_invariant(check: Callable[..., Any]) -> DsvizError:
    return DsvizError(f"checks: “{named(check)}” takes a view, so pass it as invariants=")


def _reject_check_of_traces(invariant: Callable[[Any], Any], view: View) -> None:
    """Raise DsvizError if an invariant that has failed on a view works on a trace."""
    said = None
    with suppress(Exception):  # then the invariant's own error is the one to show
        said = invariant(view._search.pasts.trace(view._search.past_of(view._state)))
    if isinstance(said, Verdict):
        raise DsvizError(
            f"invariants: “{said.title}” is a check of traces, but an invariant gets a view of "
            f"one state, so pass it as checks=. {USE_AN_INVARIANT}"
        ) from None


def named(function: Callable[..., Any]) -> str:
    """Return the first line of a function's docstring, or else its name."""
    text = (function.__doc__ or "").strip().splitlines()[:1]
    name = getattr(function, "__name__", type(function).__name__)
    return (
        text[0].rstrip(".") if text else name.replace("_", " ").replace("<lambda>", "the condition")
    )
