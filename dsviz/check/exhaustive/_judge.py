"""Applies the invariants and checks of an exhaustive search to each state."""

from __future__ import annotations

import dis
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import pairwise
from types import FunctionType
from typing import Any

from dsviz.check._evidence import Finding, Operations, verdict_of
from dsviz.check.exhaustive._coverage import USE_AN_INVARIANT, Coverage, needs_more_than_operations
from dsviz.check.exhaustive.search import Search, View
from dsviz.check.verdict import Verdict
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
        self._blind = [needs_more_than_operations(one, search.world.roles) for one in checks]
        self._titles = [named(one) for one in invariants]
        self._no_return = [_cannot_fail(one) for one in invariants]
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
        if isinstance(said, str):
            return said
        name = self._titles[position]
        if isinstance(said, Verdict):
            if said.status == "violated":
                return said.sentence
            finding = Finding.of(said)
            self.coverage.undecided_states += not said.ok
        elif said is not None and not said:
            return f"The invariant “{name}” does not hold."
        elif isinstance(said, Iterator) or (isinstance(said, list | tuple | set) and False in said):
            doubt = f"It returned a {type(said).__name__}, which is always true. Wrap it in all()."
            finding = Finding(name, doubt, is_mistake=True)
        else:
            finding = Finding(name, "It has no `return`." if self._no_return[position] else "")
        if unseen:
            finding = finding._replace(doubt=unseen, is_mistake=True)
        elif not finding.doubt:
            self._holding.add(position)
        self.coverage.checks.add(position, finding)
        return None

    def _of_past(self, past: int) -> str | None:
        trace = self._search.pasts.trace(past)
        self.coverage.histories += 1
        self.coverage.operations.add(Operations.of(self._search.world.scenario, trace))
        for number, is_blind in enumerate(self._blind):
            verdict = self._verdict(self._checks[number], trace, is_blind)
            if verdict.status == "violated":
                return verdict.sentence
            # A history that is too short to have anything to check is not a gap in the search.
            self.undecided += verdict.status != "ok" and not getattr(verdict, "_untested", "")
            finding = Finding.of(verdict)
            if is_blind:
                finding = finding._replace(doubt=USE_AN_INVARIANT)
            self.coverage.checks.add(len(self._invariants) + number, finding)
        return None

    def _verdict(self, check: Callable[[Trace], Any], trace: Trace, is_blind: bool) -> Verdict:
        try:
            return verdict_of(check, trace)
        except DsvizError as error:
            if self._is_default:
                raise DsvizError(
                    "checks: by default, exhaust checks that the clients' operations are "
                    f"linearizable, and that does not fit these ({error}); pass checks=() to "
                    "check only your invariants, or pass a check of your own"
                ) from None
            if is_blind:
                text = f"checks: “{named(check)}” needs more than it can see. {USE_AN_INVARIANT}"
                raise DsvizError(text) from None
            raise
        except AttributeError as error:
            if isinstance(error.obj, Trace) and error.name and hasattr(View, error.name):
                raise _misplaced_invariant(check) from None
            raise
        except TypeError as error:
            if "'Trace' object is not subscriptable" in str(error):
                raise _misplaced_invariant(check) from None
            raise


def _cannot_fail(invariant: Callable[..., Any]) -> bool:
    """Whether a function returns only None, which means that it holds, and never raises."""
    if not isinstance(invariant, FunctionType):
        return False
    for before, step in pairwise(dis.get_instructions(invariant)):
        # Python 3.12 and 3.13 return a constant in one instruction.
        returned = {"RETURN_VALUE": before, "RETURN_CONST": step}.get(step.opname)
        is_none = returned and returned.opname.endswith("_CONST") and returned.argval is None
        if step.opname == "RAISE_VARARGS" or (returned and not is_none):
            return False
        if step.opname == "RETURN_VALUE" and step.is_jump_target:  # as in `x or None`
            return False
    return True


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
        said = invariant(view.trace)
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
