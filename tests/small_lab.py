"""A lab with two classes in two cells and no guide, for tests of the grader.

It has the graded checks of lab 04, and takes that lab's place in tests that use `installed`.
"""

from dataclasses import replace
from functools import partial

import pytest

from dsviz.concepts.quorum import lab as quorum
from dsviz.grading.lab import with_classes_named
from dsviz.grading.submission import Submission

_NAMES = {"AbdReplica": "Replica", "AbdCoordinator": "Coordinator"}


def _cluster(make, classes, *more):
    return make({theirs: classes[ours] for theirs, ours in _NAMES.items()}, *more)


def _search(search):
    starts = tuple(one._replace(cluster=partial(_cluster, one.cluster)) for one in search.starts)
    return replace(search, cluster=partial(_cluster, search.cluster), starts=starts)


LAB = replace(
    quorum.LAB,
    classes={"Replica": "replica", "Coordinator": "coordinator"},
    given="",
    checks=tuple(with_classes_named(one, _NAMES) for one in quorum.LAB.checks if one.points),
    _searches=tuple(_search(one) for one in quorum.LAB._searches if not one.is_extreme),
    _guide=None,
)

_REPLICA = """\
class Replica(Node):
    shows = ("values",)

    def on_start(self):
        self.disk.sync()
        self.values = self.disk.read("values", default={})

    def lookup(self, key):
        version, value = self.values.get(key, ((0, 0), None))
        return tuple(version), value

    def on_fetch(self, msg):
        version, value = self.lookup(msg.key)
        self.reply(msg, "value", op=msg.op, version=version, value=value)

    def on_store(self, msg):
        if msg.version > self.lookup(msg.key)[0]:
            self.values[msg.key] = (msg.version, msg.value)
            self.disk.write("values", self.values)
            self.disk.sync()
        self.reply(msg, "stored", op=msg.op)"""

_COORDINATOR = """\
class Coordinator(Node):
    replicas = ()

    def on_start(self):
        self.open = {}

    def on_read(self, msg):
        self.begin(msg, "fetch")

    def on_write(self, msg):
        self.begin(msg, "fetch")

    def begin(self, request, kind, **fields):
        self.open[request.id, kind] = (request, fields, {})
        self.on_timer_ask(request.id, kind)

    def on_timer_ask(self, op, phase):
        if (op, phase) in self.open:
            request, fields, _ = self.open[op, phase]
            self.broadcast(self.replicas, phase, op=op, key=request.key, **fields)
            self.set_timer("ask", 50, op=op, phase=phase)

    def completes(self, msg, phase):
        if (msg.op, phase) not in self.open:
            return False
        replies = self.open[msg.op, phase][2]
        replies[msg.src] = msg
        return len(replies) > len(self.replicas) // 2

    def on_value(self, msg):
        if self.completes(msg, "fetch"):
            request, _, replies = self.open.pop((msg.op, "fetch"))
            version, value = max((one.version, one.value) for one in replies.values())
            if request.kind == "write":
                version, value = (version[0] + 1, request.id), request.value
            self.begin(request, "store", version=version, value=value)

    def on_stored(self, msg):
        if self.completes(msg, "store"):
            request, fields, _ = self.open.pop((msg.op, "store"))
            self.reply(request, "ok", value=fields["value"])"""

_STUB = "    def on_start(self):\n        # YOUR CODE HERE\n        raise NotImplementedError()"
_CELLS = {
    "set-up": "from dsviz import Node, check",
    "replica": f"class Replica(Node):\n{_STUB}",
    "check-replica": 'check(Replica, lab="04-quorum", step="replica")',
    "coordinator": f"class Coordinator(Node):\n    replicas = ()\n\n{_STUB}",
    "check-all": 'check(Replica, Coordinator, lab="04-quorum")',
    "choices": 'CHOICES = {"quickest reads": None, "two replicas down": None}',
    "check-choices": 'check(CHOICES, lab="04-quorum")',
}
_SOLVED = {
    "replica": _REPLICA,
    "coordinator": _COORDINATOR,
    "choices": 'CHOICES = {"quickest reads": (1, 5), "two replicas down": (3, 3)}',
}


@pytest.fixture(autouse=True)
def installed(monkeypatch):
    """Let the grader find this lab by its name, in each test of a file that has this fixture."""
    monkeypatch.setattr(quorum, "LAB", LAB)


def solution():
    return Submission(LAB, dict(_SOLVED))


def unsolved():
    return Submission(LAB, {id: _CELLS[id] for id in _SOLVED})


def notebook(cells):
    """Return the unsolved lab with these cells filled in."""
    made = [
        {
            "cell_type": "code",
            "id": id,
            "metadata": {"nbgrader": {"grade_id": id, "solution": id in _SOLVED}},
            "source": source,
            "execution_count": None,
            "outputs": [],
        }
        for id, source in (_CELLS | cells).items()
    ]
    metadata = {"dsviz": {"lab": LAB.slug}}
    return {"cells": made, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}
