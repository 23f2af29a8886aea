"""What clients saw: operations with their outcomes, in the style of Jepsen's histories."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, make_dataclass
from operator import attrgetter
from typing import Any

from dsviz.errors import DsvizError


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation as its client saw it.

    `invoked` and `returned` are positions in the history (any increasing integers): they alone
    decide which operation came before which. `status` is ``ok``, ``fail`` (it definitely did not
    take effect) or ``info`` (outcome unknown: it may take effect at any later time, or never;
    then `returned` is None). `call_ms` and `return_ms` are for pictures and may be None.
    """

    id: int
    process: str
    f: str
    key: Any
    value: Any
    invoked: int
    returned: int | None
    status: str
    result: Any = None
    call_ms: float | None = None
    return_ms: float | None = None

    def __str__(self) -> str:
        outcome = {"ok": "", "fail": " failed", "info": " (outcome unknown)"}[self.status]
        got = f" → {self.result}" if self.status == "ok" and self.result is not None else ""
        return f"{self.process} {request_text(self.f, self.key, self.value)}{got}{outcome}"


_Unfrozen = make_dataclass("_Unfrozen", Operation.__slots__, slots=True, repr=False, eq=False)


def new_operation(*fields: Any) -> Operation:
    """Return ``Operation(*fields)``, given all its fields, in a third of the time.

    A frozen dataclass makes a call to set each field, so this fills a class with the same slots.
    """
    op = _Unfrozen(*fields)
    op.__class__ = Operation
    return op


def request_text(f: str, key: Any, value: Any, say: Callable[[Any], str] = str) -> str:
    """Return what a client asks for: ``read x``, ``write x = v1``, ``write 3``, ``transfer A B 5``.

    `say` puts one value in words.
    """
    keyed = key not in (None, "")
    words = f"{f} {say(key)}" if keyed else f
    if value is None:
        return words
    if isinstance(value, (list, tuple)):
        return " ".join([words, *map(say, value)])
    return f"{words} = {say(value)}" if keyed else f"{words} {say(value)}"


class History(Sequence[Operation]):
    """Operations in the order in which they were invoked."""

    def __init__(self, operations: Iterable[Operation]) -> None:
        self.operations = tuple(sorted(operations, key=attrgetter("invoked")))

    def __len__(self) -> int:
        return len(self.operations)

    def __getitem__(self, index):
        return self.operations[index]

    def __iter__(self) -> Iterator[Operation]:
        return iter(self.operations)

    def __repr__(self) -> str:
        return f"History({len(self)} operations)"

    def by_key(self) -> dict[Any, History]:
        """Split into one history a key; keys in order of first use."""
        groups: dict[Any, list[Operation]] = {}
        for op in self.operations:
            groups.setdefault(op.key, []).append(op)
        return {key: History(ops) for key, ops in groups.items()}

    def to_jsonl(self) -> str:
        """Return JSON lines, one ``invoke/ok/fail/info`` event a line, in order of position."""
        events: list[tuple[int, dict]] = []
        for op in self.operations:
            head = {"process": op.process, "op": op.id}
            call = {"type": "invoke", "f": op.f, "key": op.key, "value": op.value}
            events.append((op.invoked, head | call | _time(op.call_ms)))
            if op.returned is not None:
                done = {"type": op.status, "result": op.result}
                events.append((op.returned, head | done | _time(op.return_ms)))
        events.sort(key=lambda pair: pair[0])
        return "".join(json.dumps(event) + "\n" for _, event in events)

    @classmethod
    def from_jsonl(cls, text: str) -> History:
        """Read what `to_jsonl` wrote.

        Raises DsvizError naming the line that is not an event of a history.
        """
        lines = enumerate(text.splitlines(), 1)
        return cls.from_events((n, _event(line, n)) for n, line in lines if line.strip())

    @classmethod
    def from_events(cls, events: Iterable[tuple[int, dict[str, Any]]]) -> History:
        """The same for lines that are parsed already, each with its number."""
        builder = HistoryBuilder()
        for number, event in events:
            kind, op = event["type"], event["op"]
            try:
                if kind == "invoke":
                    builder.invoke(
                        op,
                        str(event.get("process")),
                        event["f"],
                        event.get("key"),
                        event.get("value"),
                        event.get("time"),
                    )
                else:
                    builder.complete(op, kind, event.get("result"), event.get("time"))
            except (KeyError, TypeError, DsvizError) as error:
                raise DsvizError(f"line {number}: {error}") from None
        return builder.history()


def _event(line: str, number: int) -> dict[str, Any]:
    try:
        event = json.loads(line)
        _ = event["type"], event["op"]
    except (ValueError, KeyError, TypeError) as error:
        raise DsvizError(
            f"line {number} is not an event of a history ({error}); each line needs "
            'the fields "type", "op" and "process"'
        ) from None
    return event


def _time(ms: float | None) -> dict[str, float]:
    return {} if ms is None else {"time": ms}


class HistoryBuilder:
    """Collects invoke and return events, in order, into a `History`."""

    def __init__(self) -> None:
        self._position = 0
        self._open: dict[Any, tuple] = {}
        self._done: list[Operation] = []
        self._count = 0

    def invoke(
        self, op: Any, process: str, f: str, key: Any, value: Any, ms: float | None = None
    ) -> None:
        """Note that `process` began operation `op`. Raises DsvizError if `op` is open already."""
        if op in self._open:
            raise DsvizError(f"operation {op} is invoked twice; give each operation its own number")
        number = op if isinstance(op, int) else self._count
        self._open[op] = (number, process, f, key, value, self._position, ms)
        self._count += 1
        self._position += 1

    def complete(self, op: Any, status: str, result: Any = None, ms: float | None = None) -> None:
        """Note how `op` ended. Raises DsvizError for an unknown `op` or status."""
        if status not in ("ok", "fail", "info"):
            raise DsvizError(f"unknown event type {status!r}; use invoke, ok, fail or info")
        if op not in self._open:
            raise DsvizError(f"operation {op} returns without having been invoked")
        number, process, f, key, value, invoked, call_ms = self._open.pop(op)
        returned = None if status == "info" else self._position
        self._position += 1
        self._done.append(
            new_operation(
                number, process, f, key, value, invoked, returned, status, result, call_ms, ms
            )
        )

    def history(self) -> History:
        """Return the history so far; what has not returned has an unknown outcome."""
        still = [
            Operation(number, process, f, key, value, invoked, None, "info", None, call_ms, None)
            for number, process, f, key, value, invoked, call_ms in self._open.values()
        ]
        return History(self._done + still)
