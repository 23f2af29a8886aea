"""A busy run is a livelock only if it leaves a request unanswered for no reason."""

from dataclasses import replace

import pytest
from marked import solution

from dsviz import Client, Crash, Delay, Node, Op, Reorder, Restart, Scenario
from dsviz.check.verdict import Verdict
from dsviz.grading._checking.long_runs import is_final, is_livelock
from dsviz.grading._search.judging import last_hidden
from dsviz.grading.lab import lab_named
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed

SINCE, END = 500, 1000


class Server(Node):
    def on_write(self, msg):
        if msg.value != "silence":
            self.reply(msg, msg.value)


class Caller(Client):
    def on_unknown(self, msg):
        self.answer("info")


def run(replies, faults=(), timeout=5000):
    """Send a request at each of these times, which gets that reply."""
    clients = {
        f"c{at}": Caller(operations=[Op("write", "x", reply, to="s", at=at)], timeout=timeout)
        for at, reply in replies.items()
    }
    return Scenario("busy", {"s": Server(), **clients}, faults=faults, duration=END).run(0)


def test_events_that_take_no_time_are_a_livelock():
    assert is_livelock(run({100: "ok"}), END)


def test_a_request_has_to_be_waiting_from_the_start():
    assert is_livelock(run({400: "silence"}), SINCE)
    assert not is_livelock(run({600: "silence"}), SINCE)
    assert not is_livelock(run({}), SINCE)


@pytest.mark.parametrize("reply", ["ok", "fail", "unknown"])
def test_every_reply_is_an_answer(reply):
    assert not is_livelock(run({100: reply}), SINCE)
    assert not is_livelock(run({100: "silence", 600: reply}), SINCE)
    assert is_livelock(run({100: "silence", 200: reply}), SINCE)


@pytest.mark.parametrize("timeout", [50, 600])
def test_a_clients_timeout_is_no_answer(timeout):
    assert is_livelock(run({100: "silence"}, timeout=timeout), SINCE)


def test_an_earlier_timeout_is_excused_by_a_later_answer_or_by_an_outage():
    assert not is_livelock(run({100: "silence", 200: "ok"}, timeout=50), SINCE)
    outage = [Crash("s", at=90), Restart("s", at=200)]
    assert not is_livelock(run({100: "ok"}, outage, timeout=50), SINCE)
    assert is_livelock(run({300: "silence"}, outage, timeout=50), SINCE)


@pytest.mark.parametrize(
    ("faults", "is_excused"),
    [
        ([Crash("s", at=450)], True),
        ([Crash("s", at=100), Restart("s", at=200)], False),
        ([Delay(300)], True),
        ([Reorder(300)], True),
        ([Delay(700, at=390, duration=20)], True),
        ([Delay(300, at=0, duration=20)], False),
        ([Delay(20)], False),
    ],
)
def test_only_a_fault_that_can_hold_up_the_answer_excuses_the_wait(faults, is_excused):
    assert is_livelock(run({400: "silence"}, faults), SINCE) != is_excused


@pytest.mark.parametrize("serves", [True, False])
def test_a_producer_with_a_busy_idle_timer_passes_if_it_serves(serves):
    lab = lab_named("13-producer-batching")
    right = solution(lab)
    busy = f"""
class Producer(Producer):
    def on_start(self):
        super().on_start()
        self.on_timer_idle()

    def on_timer_idle(self):
        self.set_timer("idle", 0.075)

    def on_write(self, call):
        if {serves}:
            super().on_write(call)
"""
    code = replace(right, cells=right.cells | {"flush": right.cells["flush"] + busy}).code()
    search = next(one for one in lab._searches if "long runs" in one.name)
    check = search.replaying(last_hidden(lab), [(657471,)])
    mark = run_check(lab, check, executed(compiled(code)), True, explain=False)
    assert mark.holds == serves, mark.sentence


@pytest.mark.parametrize(("duration", "counts"), [(2000, False), (500, True), (None, True)])
def test_a_violation_is_not_final_during_a_delay_that_is_still_to_end(duration, counts):
    trace = run({100: "fail"}, [Delay(50, duration=duration)])
    assert is_final(Verdict("goes on", "violated", "", 300), trace) == counts
