"""A search reuses a submission's classes only while no run can tell the difference."""

import pytest

from dsviz.grading._search.loading import Loader
from dsviz.grading.source import compiled

CELL = """
import collections, dataclasses, enum, functools, itertools, random

class Kind(enum.Enum):
    A = 1

@dataclasses.dataclass
class Box:
    items: list

def counter():
    n = 0
    def step():
        nonlocal n
        n += 1
        return n
    return step

{state}

class Server(Node):
    top, table = 0, {{"a": [1]}}

    def run(self, seen=[]):
        {change}
"""


def loader(change, state=""):
    return Loader(compiled({"cell": CELL.format(state=state, change=change)}))


def test_classes_that_nothing_has_changed_are_reused():
    load = loader("self.top = len(self.table) + Kind.A.value + len(Box([]).items)")
    first = load()
    first["Server"]().run()
    assert load() is first


@pytest.mark.parametrize(
    ("state", "change"),
    [
        ("", "Server.top += 1; return Server.top"),
        ("", "self.table['a'].append(1); return len(self.table['a'])"),
        ("", "seen.append(1); return len(seen)"),
        ("n = 0", "global n; n += 1; return n"),
        ("", "Server.more = getattr(Server, 'more', 0) + 1; return Server.more"),
        ("step = counter()", "return step()"),
        ("box = Box([])", "box.items.append(1); return len(box.items)"),
        ("box = Box(0)", "box.items += 1; return box.items"),
        ("queue = collections.deque()", "queue.append(1); return len(queue)"),
        ("ids = itertools.count()", "return next(ids)"),
        ("dice = random.Random(1)", "return dice.random()"),
        ("page = bytearray(1)", "page[0] += 1; return page[0]"),
        ("once = functools.cache(list)", "once().append(1); return len(once())"),
    ],
)
def test_no_run_sees_what_an_earlier_one_has_changed(state, change):
    load = loader(change, state)
    assert len({load()["Server"]().run() for _ in range(3)}) == 1
