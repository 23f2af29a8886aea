"""Readers for the logs of other tools: Jepsen's, and those of stores of keys."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from dsviz.check.histories.events import TYPES, Event, edn_events, log_events, with_values
from dsviz.check.histories.keys import set_keys
from dsviz.check.histories.reading import NO_EFFECT, NOT_EQUAL, Reading, read_first
from dsviz.check.model import Model, misfit
from dsviz.check.models import cas_register, key_value
from dsviz.check.words import shown
from dsviz.errors import DsvizError, listed
from dsviz.trace._history import History, HistoryBuilder, new_operation

ETCD = re.compile(r"INFO\s+jepsen\.util\s+-\s+")


def jepsen_log(text: str, reading: Reading | None = None) -> tuple[History, Model]:
    """Read a Jepsen log of etcd: ``INFO  jepsen.util - 3  :invoke  :cas  [1 2]`` for each event.

    What the nemesis did is passed over. A cas that failed without another reason had read another
    value than it expected, and a register holds nothing at first. Raises DsvizError naming the
    first event that is damaged, or cannot follow those before.
    """
    reading = reading or Reading()
    strict = Reading(reading.key, None, reading.failed_cas or NOT_EQUAL)
    history, model = assembled(log_events(text), strict)
    return history, reading.applied(model)


def key_value_log(text: str, reading: Reading | None = None) -> tuple[History, Model]:
    """Read a history in EDN: ``{:process 3, :type :invoke, :f :get, :key "x", :value nil}``.

    ``:time`` is in nanoseconds, as Jepsen writes it; ``:error`` gives the reason of a failure.
    Raises DsvizError naming the first line that is no such event, or cannot follow those before.
    """
    return assembled(edn_events(text), reading or Reading())


def assembled(events: Iterable[Event], reading: Reading) -> tuple[History, Model]:
    """Return the history that events come to, and its model.

    That is a key-value store whose keys hold "" at first, or, when there are only reads, writes and
    cas, a register for each key. `read_first` infers a register's initial value. As in Jepsen, what
    failed did not happen, and that is all that a failed cas says.
    """
    events = list(with_values(events))
    set_keys(events, reading.key)
    registers = {event.f for event in events} <= cas_register().operations
    model = cas_register() if registers else key_value("")
    log = Log(model.operations, model)
    for event in events:
        failed = event.type == "fail" and event.error is not None
        value = event.error if failed else event.value
        log.add(event.line, event.process, event.type, event.f, event.key, value, event.ms)
    history = log.history()
    if registers and not reading.knows_first:
        model = model.with_firsts(read_first(history))
    said = Reading(first=reading.first, failed_cas=reading.failed_cas or NO_EFFECT)
    return history, said.applied(model)


class Log:
    """What a log with one line for each call and return comes to.

    A process has at most one operation in progress; its returns carry no operation number.
    """

    def __init__(self, operations: frozenset[str], model: Model) -> None:
        self._known, self._model = operations, model
        self._builder = HistoryBuilder()
        self._open: dict[str, tuple[int, str, Any, Any, int]] = {}
        self._count = 0

    def add(
        self, number: int, process: str, kind: str, f: str, key: Any, value: Any, ms: float | None
    ) -> None:
        """Add what line `number` says. Raises DsvizError when it cannot follow the lines before."""
        if kind not in TYPES:
            raise DsvizError(
                f"line {number}: unknown event type {kind!r}; use one of {listed(TYPES)}"
            )
        if f not in self._known:
            raise DsvizError(
                f"line {number}: unknown operation {f!r}; the supported operations are "
                f"{listed(self._known)}"
            )
        if kind == "invoke":
            self._invoke(number, process, f, key, value, ms)
        else:
            self._return(number, process, kind, f, key, value, ms)

    def _invoke(
        self, number: int, process: str, f: str, key: Any, value: Any, ms: float | None
    ) -> None:
        if process in self._open:
            raise DsvizError(
                f"line {number}: process {process} starts an operation, but its operation on line "
                f"{self._open[process][-1]} has not returned; a line is missing between them"
            )
        op = new_operation(self._count, process, f, key, value, 0, None, "info", None, None, None)
        complaint = misfit(op, self._model)
        if complaint:
            raise DsvizError(f"line {number}: {complaint}")
        self._builder.invoke(self._count, process, f, key, value, ms)
        self._open[process] = (self._count, f, key, value, number)
        self._count += 1

    def _return(
        self, number: int, process: str, kind: str, f: str, key: Any, value: Any, ms: float | None
    ) -> None:
        if process not in self._open:
            raise DsvizError(
                f"line {number}: process {process} returns from an operation that it did not "
                "begin; the line with its :invoke is missing"
            )
        op, begun, of_key, argument, line = self._open.pop(process)
        reads = f in ("read", "get")
        if (begun, of_key) != (f, key):
            raise DsvizError(
                f"line {number}: process {process} returns from {f} {shown(key)}, but at line "
                f"{line} it began {begun} {shown(of_key)}; lines are missing between them"
            )
        if not reads and value != argument and (kind == "ok" or isinstance(value, tuple)):
            raise DsvizError(
                f"line {number}: process {process} returns from {f} with {shown(value)}, but at "
                f"line {line} it began with {shown(argument)}; lines are missing between them"
            )
        if kind == "fail" and value == argument:
            value = None  # no reason given: it repeats what was asked
        self._builder.complete(op, kind, value if reads or kind == "fail" else None, ms)

    def history(self) -> History:
        return self._builder.history()
