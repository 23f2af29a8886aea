"""A scenario means the same on real processes as in the simulator."""

import enum
import os
import threading
from collections import namedtuple
from dataclasses import dataclass

import pytest
from real_support import Store

from dsviz import Client, DsvizError, Network, Node, Op, Player, Scenario, Trace, linearizable, real
from dsviz.sim import faults as f

pytestmark = pytest.mark.engine


def one_store(store):
    work = (Op("write", "x", b"abc", "db", 0), Op("read", "x", to="db", at=400))
    nodes = {"app": Client(operations=work, timeout=150), "db": store}
    return Scenario("one store", nodes, 600, Network(5), checks=(linearizable,))


def outline(trace):
    """Return what happened at each node, without times. A socket does not record its queue."""
    return {
        node: [
            (event.what, getattr(event.data, "kind", None))
            for event in trace.select(node=node)
            if event.what != "queued"
        ]
        for node in trace.nodes
    }, [(op.id, op.status, op.result) for op in trace.history()]


OUTAGE = [f.PowerLoss("db", 200), f.Restart("db", 250)]
CASES = {
    "crash keeps unsynced writes": (False, [f.Crash("db", 200), f.Restart("db", 250)]),
    "power loss drops them": (False, OUTAGE),
    "power loss keeps synced ones": (True, OUTAGE),
    "down": (True, [f.Crash("db", 200)]),
    "pause": (True, [f.Pause("db", 300, 170)]),
    "partition heals": (True, [f.Partition("db", at=0, duration=300)]),
    "cut outlasts a restart": (True, [f.Cut("db", "app", 150), *OUTAGE]),
    "loss": (True, [f.Loss(1, "db", at=200)]),
    "duplicate": (True, [f.Duplicate(1, "db", at=200)]),
    "delay": (True, [f.Delay(250, "app")]),
    "corrupt": (True, [f.Corrupt(1, "db", at=200)]),
    "slow": (True, [f.Slow("db", 230, 0, 300)]),
    "disk stall": (True, [f.DiskStall("db", 0, 250)]),
    "disk failure": (True, [f.DiskFailure("db", 0), *OUTAGE]),
}


@pytest.mark.parametrize("case", CASES)
def test_a_fault_has_the_effect_that_it_has_in_the_simulator(case):
    syncs, faults = CASES[case]
    scenario = one_store(Store(syncs=syncs))
    assert outline(real.run(scenario, 1, faults, time_scale=2)) == outline(scenario.run(1, faults))


def test_the_trace_works_with_the_checks_the_player_its_views_and_why():
    scenario = one_store(Store(syncs=False))
    trace, simulated = real.run(scenario, faults=OUTAGE), scenario.run(0, OUTAGE, views=True)
    (verdict,) = scenario.judge(trace)
    assert verdict.status == "violated"
    assert [one["frames"] for one in trace.views] == [one["frames"] for one in simulated.views]
    assert Trace.from_jsonl(trace.to_jsonl()) == trace
    assert all(trace.event(one.cause).time <= one.time for one in trace if one.cause != -1)
    assert "db" in str(Player.of(trace, [verdict]).why(2))


class Probe(Node):
    shows = ("seen",)

    def on_start(self):
        self.seen = (os.getpid(), self.now, self.disk.read("page"))
        self.disk.write("page", b"\0")
        self.disk.sync(then="flushed")

    def on_disk_flushed(self, count):
        self.log(f"flushed {count}")


def test_a_restart_is_a_new_process_with_the_faults_of_its_clock_and_disk():
    faults = [f.ClockSkew("n", 5e3, 50), f.ClockDrift("n", 1e6, 100, 50), f.Crash("n", 200)]
    faults += [f.BitRot("n", "page", 250), f.Restart("n", 300)]
    trace = real.run(Scenario("probe", {"n": Probe}, 500), faults=faults)
    (_, first), (time, second) = trace.shown("n", "seen")
    assert len({os.getpid(), first[0], second[0]}) == 3
    assert second[1:] == (pytest.approx(time + 5050), b"\1")
    assert [event.data for event in trace.select("log")] == ["flushed 1"] * 2


def test_a_disk_failure_waits_for_the_next_sync_across_restarts_and_strikes_once():
    faults = [f.DiskFailure("n", 80), f.Crash("n", 150), f.Restart("n", 160)]
    faults += [f.Crash("n", 350), f.Restart("n", 360)]
    trace = real.run(Scenario("probe", {"n": Probe}, 550), faults=faults)
    assert ["error" in event.data for event in trace.select("log")] == [False, True, False]


def test_values_keep_their_types_and_ids_stay_unique_across_restarts():
    Pair, Color = namedtuple("Pair", "a b"), enum.Flag("Color", "RED BLUE")
    namesake = namedtuple("Pair", "c")(1)

    @dataclass(frozen=True)
    class Row:
        cells: list

    value = (Pair(1.5, b"\xff"), namesake, Color(3), Row([1]), {(1, 2): frozenset("é")}, 10**30)

    class Echo(Node):
        def on_start(self):
            self.send(self.peers[0], "hello", value=value)

        def on_hello(self, msg):
            self.reply(msg, "echo", original=msg, number=msg.id)

        def on_echo(self, msg):
            self.log(msg.original.value == value and msg.original.value[0].b == b"\xff")

    scenario = Scenario("echo", {"a": Echo, "b": Echo}, 400)
    trace = real.run(scenario, faults=[f.Crash("a", 150), f.Restart("a", 200)])
    assert [event.data for event in trace.select("log")] == ["True"] * 3
    numbers = {event.data.number for event in trace.select(kind="echo")}
    assert numbers == {event.data.id for event in trace.select(kind="hello")}
    assert len(numbers) == 3


def test_an_exception_shows_the_line_and_prints_are_passed_on(capsys):
    class Typo(Store):
        def on_write(self, msg):
            print("before the typo")
            self.data[msg.kee] = 1

    scenario = one_store(Typo())
    (crash,) = real.run(scenario).select("crash")
    assert "db: before the typo" in capsys.readouterr().out
    assert "self.data[msg.kee] = 1" in crash.data
    assert crash.data == scenario.run().select("crash")[0].data


def test_what_cannot_run_says_why():
    class Meteor(f.Crash):
        pass

    with pytest.raises(DsvizError, match="Meteor cannot be applied to real processes"):
        real.run(one_store(Store()), faults=[Meteor("db", 1)])
    with pytest.raises(DsvizError, match=r"cannot be copied to other processes .*lock"):
        real.run(one_store(Store(syncs=threading.Lock())))
    with pytest.raises(DsvizError, match="time scale must be a number above 0"):
        real.run(one_store(Store()), time_scale=0)
