"""The adversary finds bugs that need a fault at one exact event, and leaves correct code alone."""

import pytest

from dsviz.check.verdict import Verdict
from dsviz.grading._checking.adversary import Adversary, Kill, Late, Lose, Repeat
from dsviz.grading.kit import Attack, Rule, Setting, promises, situations
from dsviz.grading.lab import Lab
from dsviz.grading.run import run_check
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario


class Sender(Node):
    """Sends 1, 2 and 3, each until it is acknowledged, and then asks what the store holds."""

    def on_start(self):
        self.number = 1
        self.on_timer_send()

    def on_timer_send(self):
        self.send("s", "put" if self.number <= 3 else "get", number=self.number)
        self.set_timer("send", 20)

    def on_stored(self, msg):
        self.number = max(self.number, msg.number + 1)

    def on_holds(self, msg):
        self.log(str(msg.number))


class Store(Node):
    def on_put(self, msg):
        self.disk.write("number", max(msg.number, self.disk.read("number", default=0)))
        self.disk.sync()
        self.reply(msg, "stored", number=msg.number)

    def on_get(self, msg):
        self.reply(msg, "holds", number=self.disk.read("number", default=0))


class ObeysLatePuts(Store):
    def on_put(self, msg):
        self.disk.write("number", msg.number)
        self.disk.sync()
        self.reply(msg, "stored", number=msg.number)


class RepliesFirst(Store):
    def on_put(self, msg):
        self.reply(msg, "stored", number=msg.number)
        self.disk.write("number", max(msg.number, self.disk.read("number", default=0)))
        self.disk.sync()


class AnswersOnce(Store):
    def on_put(self, msg):
        if msg.number > self.disk.read("number", default=0):
            super().on_put(msg)


class TrustsThePageCache(Store):
    """After a crash it acknowledges a retry without syncing what it had written before."""

    def on_put(self, msg):
        if msg.number > self.disk.read("number", default=0):
            super().on_put(msg)
        else:
            self.reply(msg, "stored", number=msg.number)


def holds_three(trace):
    held = [row[5] for row in trace.rows if row[2] == "log"][-1:]
    return Verdict("holds 3", "ok" if held == ["3"] else "violated", f"the store holds {held}")


def cluster(classes, seed, over):
    return Scenario("one store", {"c": Sender(), "s": classes["Store"]()}, over + 150, Network(2))


def marked(store, *moves, checks=(holds_three,), **options):
    setting = Setting(cluster, checks, ("Store",), begin=50.0)
    attack = Attack(Adversary(("s",), moves, **{"cases": 24, "until": 60} | options))
    check = situations(setting, "aimed", 1, attack)
    lab = Lab("toy", "Toy", {"Store": "store"}, (check,), (), (), rules={"holds 3": Rule(1)})
    return run_check(lab, check, {"Store": store}, hidden=False)


def test_correct_code_survives_every_move():
    assert marked(Store, Lose(), Repeat(), Late(), Kill(), Kill(power=True), depth=3).ok


@pytest.mark.parametrize(
    ("store", "move", "fault"),
    [
        (ObeysLatePuts, Late(), "The “put” from c to s, sent at"),
        (AnswersOnce, Lose(), "The “stored” from s to c, sent at"),
        (RepliesFirst, Kill(power=True), "Node s loses power at"),
    ],
)
def test_one_aimed_fault_finds_the_bug(store, move, fault):
    assert marked(store, move, depth=0).ok
    mark = marked(store, move, depth=1)
    assert mark.report.faults[0].startswith(fault)
    case = mark.counterexample  # its faults are ordinary data, so a player can replay it
    assert holds_three(case.scenario.run(case.seed)).status == "violated"


def test_a_second_fault_during_recovery_finds_the_bug():
    moves = (Kill((5,)), Kill((5,), power=True))
    assert marked(TrustsThePageCache, *moves, depth=1, cases=120).ok
    faults = marked(TrustsThePageCache, *moves, depth=2, cases=120).report.faults
    verbs = [fault.removeprefix("Node s ").split()[0] for fault in faults]
    assert verbs == ["crashes", "restarts", "loses", "restarts"]


def test_a_waived_verdict_does_not_count():
    assert marked(AnswersOnce, Lose(), waives=("holds 3",)).ok


def test_a_reply_before_the_sync_is_seen_without_any_fault():
    saved = (promises.saves_before_sending("saved", "", ("stored",)),)
    assert marked(Store, Kill(), checks=saved).ok
    assert "sent “stored” to c at 2 ms, before" in marked(RepliesFirst, checks=saved).sentence
