"""Is a history linearizable: can each operation be given one moment between its call and its
return at which it took effect, so that all results fit a single object that does one operation
at a time (Herlihy & Wing, "Linearizability", ACM TOPLAS 1990)?

Each key is judged by a frontier search of its own (`dsviz.check.linearizability_search.frontier`);
they take turns, so that a key which is hard to judge cannot hide one that is easy to refute.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from dsviz._prose import counted
from dsviz.check.linearizability_search.explain import explain, with_operations
from dsviz.check.linearizability_search.parts import began, objects
from dsviz.check.linearizability_search.race import Budget, Race, default_budget
from dsviz.check.linearizability_search.window import Refuter, Window
from dsviz.check.model import Model
from dsviz.check.models import fitting
from dsviz.check.verdict import Verdict, any_workload
from dsviz.check.words import count_clients, named
from dsviz.errors import DsvizError
from dsviz.trace import CLIENT_EVENTS, Trace
from dsviz.trace._history import History, Operation

__all__ = ["Budget", "Judged", "judged", "linearizable"]

NAME = "linearizable"
_MOST_KEYS = 16
_NO_OPERATIONS = "It checks the operations of a Client, and there were none."

Judgeable = Trace | History | Iterable[Operation]


@any_workload
def linearizable(
    history: Judgeable, model: Model | None = None, budget: Budget | None = None
) -> Verdict:
    """Judge whether a history, or the history of a trace, is linearizable.

    `model` says what is being judged (default: the one of `dsviz.check.models` that fits the
    names of the operations). A violated verdict says at which time in ms it became certain: when
    the operation returned at which nothing was left that could explain the history so far. Its
    `operations` are the few that show it, ending with that one, and for a trace its `events` are
    theirs. The default `budget` grows with the history. Raises DsvizError for an operation that
    the model does not know.
    """
    ops = _operations(history)
    model = model or fitting(ops.operations)
    race = Race(objects(ops.operations, model), model, budget or default_budget(len(ops)))
    refuted = race.first_refuted()
    if refuted is None:
        status = "undecided" if race.undecided else "ok"
        sentence = _gave_up(race) if race.undecided else _fits(ops)
        return Verdict(NAME, status, sentence, _untested="" if ops else _NO_OPERATIONS)
    key, end = refuted
    tasks = race.objects[key]
    at = next(task.op.return_ms for task in tasks if task.returned == end)
    window = Refuter(began(tasks, end), model.of(key)).ending(end)
    ids = tuple(op.id for op in window.operations)
    events = _events(history, window.operations) if isinstance(history, Trace) else ()
    sentence = _full(explain(window, model, ops))
    return Verdict(NAME, "violated", sentence, at, events, ids)


@dataclass(frozen=True)
class Judged:
    """All that a report on a whole history needs.

    `sentence` names the operations of the shortest `window` when the status is ``violated``.
    """

    status: str
    sentence: str
    window: Window | None = None


def judged(history: Judgeable, model: Model | None = None, budget: Budget | None = None) -> Judged:
    """Judge every key, and explain a violation by the shortest window found anywhere.

    `linearizable` explains the first moment at which a violation is certain; a shorter window
    may end later. Raises DsvizError for an operation that the model does not know.
    """
    ops = _operations(history)
    model = model or fitting(ops.operations)
    race = Race(objects(ops.operations, model), model, budget or default_budget(len(ops)))
    if race.all_refuted() is None:
        if race.undecided:
            return Judged("undecided", _gave_up(race))
        return Judged("ok", _fits(ops))
    best: Window | None = None
    for key, end in race.refuted[:_MOST_KEYS]:
        window = Refuter(race.objects[key], model.of(key)).shortest(end)
        if best is None or len(window.operations) < len(best.operations):
            best = window
    return Judged("violated", with_operations(best, model, ops), best)


def _operations(history: Judgeable) -> History:
    if isinstance(history, Trace):
        return history.history()
    if isinstance(history, History):
        return history
    try:
        ops = list(history)
    except TypeError:
        ops = [None]
    if not all(isinstance(op, Operation) for op in ops):
        raise DsvizError(
            f"history={type(history).__name__} cannot be checked; pass a Trace, a History or a "
            "list of Operations"
        )
    return History(ops)


def _fits(ops: History) -> str:
    if not ops:
        return "The history has no operations, so it is trivially linearizable."
    clients = count_clients(ops)
    which = "each" if all(op.status == "ok" for op in ops) else "each one that succeeded"
    return (
        f"A single order explains all {len(ops):,} operations from "
        f"{counted(clients, 'client')}: {which} took effect between its call and its "
        "return."
    )


def _gave_up(race: Race) -> str:
    keys = [named(key) for key in race.undecided if key is not None][:3]
    where = f" on {', '.join(keys)}" if keys else ""
    return (
        f"The search{where} reached its limit ({race.budget}) before it could decide whether the "
        "history is linearizable. Try a larger Budget(steps=…, configurations=…)."
    )


def _full(sentence: str) -> str:
    """Return a sentence as it stands alone. The name of a client keeps its first letter."""
    own_words = sentence.startswith(("client ", "no "))
    return (sentence[0].upper() if own_words else sentence[0]) + sentence[1:] + "."


def _events(trace: Trace, operations: Iterable[Operation]) -> tuple[int, ...]:
    """Return the seq numbers of the events that begin and end these operations.

    The positions of a trace's history count its invocations and returns, in order.
    """
    wanted = {position for op in operations for position in (op.invoked, op.returned)}
    ends = (row[1] for row in trace.select(CLIENT_EVENTS))
    return tuple(seq for position, seq in enumerate(ends) if position in wanted)
