"""Who waits for an engine sees a bar after a second, and nothing of it when the answer is there."""

import os
import subprocess
import sys

import pytest

WAITS = """
import time
from dsviz.engines.patience import patience
with patience("etcd: get", {at_most}):
    time.sleep({seconds})
"""


def shown(seconds, at_most=None):
    """Return what is written while something takes so long."""
    env = {name: value for name, value in os.environ.items() if name != "TQDM_DISABLE"}
    script = WAITS.format(seconds=seconds, at_most=at_most)
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, env=env)
    assert (done.returncode, done.stdout) == (0, b"")
    return done.stderr.decode()


@pytest.mark.parametrize(("at_most", "words"), [(3000, "s (timeout 3 s)"), (None, "etcd: get 1 s")])
def test_a_long_wait_has_a_bar_that_goes_away(at_most, words):
    written = shown(1.8, at_most)
    assert words in written
    assert written.rpartition("\r")[0].rpartition("\r")[2].isspace()


def test_a_short_one_has_none():
    assert shown(0.01) == ""


def test_a_wait_that_outlasts_a_short_timeout_has_a_bar_too():
    written = shown(1.8, 100)
    assert "(timeout 0.1 s)" in written
    assert "Traceback" not in written
