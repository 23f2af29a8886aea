"""An operation as the judge sees it: what the model says of it, and its part in a search."""

from __future__ import annotations

from dsviz.check.model import ANYWHERE, Model, State
from dsviz.trace._history import Operation


class Kind:
    """What a model says of all operations that asked for the same and got the same answer.

    `keeps`, `overwrites`, `grows`: what they do to the state (see `Model`). `pin` is the one state
    in which they are legal, ANYWHERE when there are several; `made` the state that they lead to,
    ANYWHERE when that depends on the one before.
    """

    __slots__ = ("args", "grows", "keeps", "made", "overwrites", "pin")

    def __init__(self, op: Operation, model: Model) -> None:
        self.args = args = (op.f, op.value, op.result, op.status)
        self.keeps = keeps = model.keeps(op)
        self.overwrites = overwrites = not keeps and model.overwrites(op)
        self.grows = grows = not keeps and not overwrites and op.f in model.growing
        self.pin = pin = ANYWHERE if overwrites or grows else model.pins(op)
        self.made: State = ANYWHERE
        if overwrites or not (keeps or pin is ANYWHERE):
            legal, made = model.step(model.init if overwrites else pin, *args)
            if legal:
                self.made = made


class Task:
    """An operation's part in a search: when it may take effect, and whether it has to.

    `invoked` and `returned` are positions in the history. One that is not `required` may take
    effect or not; without `returned` it may do so at any later time. While it is in progress, the
    search gives it bits (see `Progress`): so a task takes part in one search at a time.
    """

    __slots__ = ("invoked", "kind", "op", "owed", "required", "returned", "used")

    def __init__(self, op: Operation, kind: Kind, returned: int | None, required: bool) -> None:
        self.op = op
        self.kind = kind
        self.invoked = op.invoked
        self.returned = returned
        self.required = required

    def optional(self, end: int) -> Task:
        """Return a task for the same operation that need not take effect, as seen at `end`."""
        returned = self.returned
        seen = returned if returned is not None and returned <= end else None
        return Task(self.op, self.kind, seen, False)
