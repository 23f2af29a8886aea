"""A sandbox that is used again has forgotten the code that it ran before."""

from contextlib import closing

import pytest
from judge_support import cells, one_write

from dsviz.grading.run import Stopped
from dsviz.grading.sandbox.pool import Pool

LOOKS_BACK = "import linecache\nself.log(sorted(n for n in linecache.cache if n[:5] == '<cell'))"


@pytest.fixture
def pool():
    with closing(Pool()) as made:
        yield made


def logged(pool, code):
    """Return what the handler logged, and the sandbox's first process."""
    with pool.host(code) as host:
        return [event.data for event in one_write(host).select("log")], host._nursery._process


def test_the_next_code_runs_in_the_same_sandbox_and_sees_nothing_of_the_last(pool):
    first, process = logged(pool, {"secret": "X = 1", **cells(LOOKS_BACK)})
    assert first == ["['<cell bad>', '<cell secret>']"]
    assert logged(pool, cells(LOOKS_BACK)) == (["['<cell bad>']"], process)
    pool.close()
    assert process.poll() is not None


def test_a_sandbox_in_which_a_run_was_stopped_is_replaced(pool):
    _, process = logged(pool, cells("pass"))
    with pytest.raises(Stopped):
        logged(pool, cells("raise SystemExit"))
    assert process.poll() is not None
    assert logged(pool, cells("self.log('fresh')"))[0] == ["fresh"]


def test_a_sandbox_that_died_while_idle_is_replaced(pool):
    with pool.host(cells("pass")) as host:
        pass
    host._nursery.close()
    assert logged(pool, cells("self.log('fresh')"))[0] == ["fresh"]
