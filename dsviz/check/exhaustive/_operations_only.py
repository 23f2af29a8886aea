"""What a check gets to see in an exhaustive search."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import Any, NoReturn

from dsviz.errors import DsvizError
from dsviz.trace import CLIENT_EVENTS, Event, History, Trace

USE_AN_INVARIANT = (
    "In an exhaustive search, a check sees only the clients' operations. To check the nodes' "
    'state, pass an invariant, such as lambda view: view["db"].balance >= 0.'
)


class NotRecorded(DsvizError):
    """A check has asked for events that the search does not keep."""


def _refuse(*_: object) -> NoReturn:
    raise NotRecorded(USE_AN_INVARIANT)


class OperationsOnly(Trace):
    """The clients' operations. A check that found no other events would pass, so asking fails."""

    # Every other way of reading a trace goes through one of these.
    records = rows = faults = views = property(_refuse)

    def __init__(self, operations: Trace) -> None:
        self._operations = operations
        self.name, self.seed, self.nodes = operations.name, operations.seed, operations.nodes
        self.duration, self._cast = operations.duration, {}

    def history(self) -> History:
        return self._operations.history()

    def select(
        self,
        what: str | Sequence[str] | None = None,
        node: str | None = None,
        kind: str | None = None,
        since: float = 0.0,
        until: float = float("inf"),
    ) -> list[Event]:
        wanted = {what} if isinstance(what, str) else set(what or ("anything",))
        if kind is not None or not wanted.issubset(CLIENT_EVENTS):
            _refuse()
        return self._operations.select(what, node, None, since, until)

    def _index(self) -> dict[Hashable, Any]:
        return {}  # what was read from the whole trace may be more than its operations

    def __repr__(self) -> str:
        return f"The clients' operations in {self.name!r}"
