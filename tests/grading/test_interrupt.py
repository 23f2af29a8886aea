"""An interrupt stops a grade at once, says so, and leaves no process behind."""

import signal
import threading
import time

import psutil
import pytest
from labtools import ROOT

from dsviz import open_lab

LAB = "11-consensus"
EARLIER = {"status": "failed", "title": "5 of 10", "report": "", "time": 1}


@pytest.mark.parametrize("seconds", [0.3, 2])
def test_an_interrupt_stops_the_grade_and_keeps_the_earlier_one(seconds):
    submit, before = open_lab(LAB).submit(), set(psutil.Process().children(recursive=True))
    submit._restore(EARLIER)
    assert not submit.state()["stopped"]
    # A background job inherits an ignored SIGINT.
    handler = signal.signal(signal.SIGINT, signal.default_int_handler)
    timer = threading.Timer(seconds, signal.pthread_kill, [threading.get_ident(), signal.SIGINT])
    began = time.monotonic()
    timer.start()
    try:
        submit._grade(str(ROOT), f"solutions/{LAB}/{LAB}.ipynb")
    finally:
        timer.cancel()
        signal.signal(signal.SIGINT, handler)
    assert time.monotonic() - began < seconds + 3
    state = submit.state()
    assert (state["stopped"], state["progress"], state["bookmark"]) == (True, "", EARLIER)
    assert set(psutil.Process().children(recursive=True)) <= before


@pytest.mark.parametrize("damaged", ["checkouts.1", {"title": "10 of 10"}, EARLIER | {"time": ""}])
def test_a_damaged_bookmark_shows_no_grade(damaged):
    submit = open_lab(LAB).submit()
    submit._restore(damaged)
    assert submit.state()["bookmark"] is None
