"""What a recorded history leaves open, and how it is read: its keys, first values, failed cas."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.histories import edn
from dsviz.check.model import Model, State, freeze
from dsviz.check.models import READS, cas_register, key_value
from dsviz.errors import DsvizError
from dsviz.trace._history import History, Operation

NOT_EQUAL, NO_EFFECT = "not-equal", "no-effect"
_OPEN = object()


@dataclass(frozen=True)
class Reading:
    """What somebody said of a history; what was not said is found out, or asked for.

    `key` is the field that holds the key, ``value`` when each value is a pair of key and value,
    ``none`` when all is about one object. `first` is what every register holds at first.
    `failed_cas` is ``not-equal`` when a failed cas has read another value than expected, or
    ``no-effect`` when it says only that it did not happen.
    """

    key: str | None = None
    first: Any = _OPEN
    failed_cas: str | None = None

    def __post_init__(self) -> None:
        if self.failed_cas not in (None, NOT_EQUAL, NO_EFFECT):
            raise DsvizError(
                f"failed_cas={self.failed_cas!r} is neither {NOT_EQUAL} nor {NO_EFFECT}"
            )

    @property
    def knows_first(self) -> bool:
        """Tell whether somebody said what a register holds at first."""
        return self.first is not _OPEN

    def applied(self, model: Model) -> Model:
        """Return a model that goes by what was said."""
        if self.knows_first:
            stores = "get" in model.operations
            model = key_value(self.first) if stores else replace(model, init=freeze(self.first))
        if self.failed_cas:
            tells = cas_register().tells if self.failed_cas == NOT_EQUAL else frozenset[str]()
            model = replace(model, tells=tells)
        return model


def value_of(text: str) -> Any:
    """Return a value as somebody types it: ``0``, ``nil``, ``[1 2]``, or a text as it stands."""
    try:
        return edn.parse(text)
    except ValueError:
        return text


def read_first(history: History) -> Mapping[Any, State]:
    """Return for each key the value read before any write began, if it is safe to infer."""
    found: dict[Any, State] = {}
    for key, operations in history.by_key().items():
        done = [op for op in operations if op.returned is not None and observed(op) is not None]
        if not done:
            continue
        earliest = min(done, key=lambda op: op.returned or 0)
        changes = (op for op in operations if op.f not in READS and op.status != "fail")
        others = [op.invoked for op in changes if op is not earliest]
        value = freeze(observed(earliest)[0])  # type: ignore[index]
        unwritten = all(begun > (earliest.returned or 0) for begun in others)
        if value is not None and unwritten and suspect_write(operations, value) is None:
            found[freeze(key)] = value
    return found


def suspect_write(operations: History, value: State) -> Operation | None:
    """Return a failed or later write of `value` among the operations on one register.

    If there is one, the value must not be inferred as the initial value. Reading it may be exactly
    the bug that the test looks for: a failed write that took effect, or a read from the future.
    A write is later if it began after the register's first successful operation had returned.
    Any cas to the value counts too, because it may have depended on such a write.
    """
    if value is None:  # an empty register is the default, not a guess
        return None
    first_end = first_return(operations)
    for op in operations:
        if op.f == "cas":
            suspect = freeze(op.value[1]) == value != freeze(op.value[0])
        else:
            failed_or_later = op.status == "fail" or op.invoked > first_end
            suspect = op.f not in READS and failed_or_later and freeze(op.value) == value
        if suspect:
            return op
    return None


def first_return(operations: History) -> float:
    """Return the position at which the first successful operation returned, or infinity."""
    ends = (op.returned for op in operations if op.status == "ok" and op.returned is not None)
    return min(ends, default=math.inf)


def observed(op: Operation) -> tuple[Any] | None:
    """Return the value that an operation found, in a tuple; None when it found out nothing."""
    if op.status != "ok":
        return None
    if op.f in READS:
        return (op.result,)
    return (op.value[0],) if op.f == "cas" and op.result is not False else None
