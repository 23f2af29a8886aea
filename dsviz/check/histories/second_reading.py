"""Judging a history that leaves something open, and saying where that decides the verdict."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import Any

from dsviz.check.histories.reading import NO_EFFECT, NOT_EQUAL, Reading, first_return, suspect_write
from dsviz.check.linearizability import Judged, judged
from dsviz.check.linearizability_search.parts import objects
from dsviz.check.linearizability_search.race import Budget, Race
from dsviz.check.linearizability_search.window import Window
from dsviz.check.model import Model, State, freeze
from dsviz.check.models import READS, cas_register
from dsviz.check.words import named, shown
from dsviz.trace._history import History, Operation


def judged_as_read(
    history: History, model: Model, reading: Reading, budget: Budget
) -> tuple[Judged, str]:
    """Return the verdict, and what it rests on: "" when no other reading leads to another one."""
    found, model, rejected = _settled(history, model, budget)
    notes = [_held_at_first(model)] if found.status == "ok" and model.firsts else []
    notes += rejected[:1]
    if reading.failed_cas is None and _has_failed_cas(history):
        strict = bool(model.tells)
        tells = frozenset[str]() if strict else cas_register().tells
        # What is right even if each failed cas had read another value is right anyway.
        if found.status == ("violated" if strict else "ok"):
            other, _, _ = _settled(history, replace(model, tells=tells), budget)
            if strict and other.status == "ok":
                notes.append(
                    "the result depends on a failed cas: the history is linearizable if a "
                    f"failure only means that the cas had no effect (--failed-cas {NO_EFFECT})"
                )
            elif not strict and other.status == "violated":
                notes.append(
                    "a failed cas is assumed to have had no effect: the history is not "
                    "linearizable if a failure also means that the comparison failed "
                    f"(--failed-cas {NOT_EQUAL})"
                )
    return found, "; ".join(notes)


def _has_failed_cas(history: History) -> bool:
    return any(op.f == "cas" and op.status == "fail" for op in history)


def _held_at_first(model: Model) -> str:
    firsts = dict(model.firsts or {})
    if len(firsts) > 1:
        return f"the initial values of {len(firsts):,} registers were inferred from reads (--first)"
    [(key, value)] = firsts.items()
    where = "the register" if key is None else named(key)
    return f"the initial value of {where} was inferred from a read to be {shown(value)} (--first)"


def _rejected_guess(value: State, write: Operation) -> str:
    where = "the register" if write.key is None else named(write.key)
    reason = "a failed" if write.status == "fail" else "a client's"
    return (
        f"{shown(value)} was not assumed to be the initial value of {where}, because {reason} "
        f"{write.f} has the same value (if it really was the initial value, pass it with --first)"
    )


def _settled(history: History, model: Model, budget: Budget) -> tuple[Judged, Model, list[str]]:
    """Judge a history; where initial values are unknown, try those that it suggests.

    The value of a failed or later write is unsafe to infer. If only such values explain the
    history, it stays violated, and the list has a note on each.
    """
    found = judged(history, model, budget)
    if found.window is None or model.firsts is None:
        return found, model, []
    registers = history.by_key()
    if _refutes_anyway(found.window, registers, model, budget):
        return found, model, []
    firsts, rejected, decided = dict(model.firsts), [], True
    for key, operations in registers.items():
        status = _status(operations, model, budget)
        decided &= status != "undecided"
        if status != "violated":
            continue
        suspects = {value: suspect_write(operations, value) for value in _maybe_first(operations)}
        for value in sorted(suspects, key=lambda value: suspects[value] is not None):
            if _status(operations, model.with_firsts({freeze(key): value}), budget) == "ok":
                firsts[freeze(key)] = value
                if write := suspects[value]:
                    rejected.append(_rejected_guess(value, write))
                break
        else:
            return found, model, []
    if rejected:
        return found, model, rejected if decided else []
    model = model.with_firsts(firsts)
    return judged(history, model, budget), model, []


def _refutes_anyway(
    window: Window, registers: dict[Any, History], model: Model, budget: Budget
) -> bool:
    """Tell whether a window refutes the history whatever its register may have held at first.

    That takes a few operations to find out, and saves judging them all again for each value.
    """
    if not window.from_start:
        return True
    key = window.operations[0].key
    operations = next(ops for other, ops in registers.items() if freeze(other) == key)
    optional = (replace(op, returned=None) for op in window.possible)
    few = History([*window.operations, *optional])
    trials = (model.with_firsts({key: value}) for value in _maybe_first(operations))
    return all(_status(few, trial, budget) == "violated" for trial in trials)


def _status(operations: History, model: Model, budget: Budget) -> str:
    race = Race(objects(operations, model), model, budget)
    if race.first_refuted() is not None:
        return "violated"
    return "undecided" if race.undecided else "ok"


def _maybe_first(operations: History) -> list[State]:
    """Return the values that a register may have held at first, if that matters.

    Whatever took effect first had begun before anything returned. If it needed a value, that was
    there; if it wrote one, nobody saw what had been there.
    """
    first_end = first_return(operations)
    seen: dict[State, None] = {}
    for op in operations:
        if op.invoked < first_end < math.inf and op.status != "fail":
            if op.f in READS and op.status == "ok":
                seen[freeze(op.result)] = None
            elif op.f == "cas":
                seen[freeze(op.value[0])] = None
    return list(seen)
