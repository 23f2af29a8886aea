"""Common mistakes in a node's code are reported, with advice, instead of passing silently."""

import functools
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

import pytest

from dsviz import Client, DiskError, DsvizError, Network, Node, Op, Player, Scenario

from dsviz import exhaust, linearizable, sweep  # isort: skip
from dsviz.grading.run import bounded
from dsviz.grading.sandbox import wire
from dsviz.sim.values import frozen, thawed


def cluster(**handlers):
    """A client writes to `db`. Both `db` and `backup` have these handlers."""
    store = type("Store", (Node,), handlers)
    work = (Op("write", "x", 1, to="db", at=10),)
    nodes = {"app": Client(operations=work, timeout=50), "db": store(), "backup": store()}
    return Scenario("A store", nodes, 100, Network(5), checks=(linearizable,))


def verdict_of(**handlers):
    scenario = cluster(**handlers)
    return scenario.judge(scenario.run(1))[0].sentence


# Exceptions -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("handlers", "error"),
    [
        ({"on_wirte": lambda self, msg: None}, "Store has no on_write"),
        ({"on_write": lambda self, msg: 1 / 0}, "ZeroDivisionError"),
        ({"on_start": lambda self: self.missing}, "has no attribute 'missing'"),
    ],
)
def test_every_summary_of_a_run_reports_an_exception(handlers, error):
    scenario = cluster(**handlers)
    player = Player(scenario, seed=1)
    assert error in verdict_of(**handlers)
    assert error in repr(player)
    assert error in player._view["notice"]
    swept = sweep(scenario, range(3))
    assert swept.failing == (0, 1, 2)
    assert error in repr(swept)


def test_crashing_on_a_disk_error_is_not_a_mistake():
    def on_write(self, msg):
        raise DiskError("the sync failed")

    assert "exception" not in verdict_of(on_write=on_write)


# Handlers whose body does not run ---------------------------------------------------------------


async def coroutine(self, *args):
    self.log("ran")


def generator(self, *args):
    yield self.log("ran")


async def async_generator(self, *args):
    yield self.log("ran")


@functools.wraps(coroutine)
def decorated(self, *args):
    return coroutine(self, *args)


STARTS = {
    "on_write": lambda self: None,
    "on_timer_tick": lambda self: self.set_timer("tick", 1),
    "on_disk_done": lambda self: self.disk.sync(then="done"),
    "on_start": None,
}


@pytest.mark.parametrize("name", STARTS)
@pytest.mark.parametrize(
    ("handler", "problem"),
    [
        (coroutine, "coroutine is declared with async def"),
        (decorated, "coroutine is declared with async def"),
        (async_generator, "async_generator is declared with async def"),
        (generator, "generator contains yield"),
    ],
)
def test_a_handler_whose_body_does_not_run_is_named(name, handler, problem):
    assert f"DsvizError: {problem}" in verdict_of(**{"on_start": STARTS[name], name: handler})


def test_an_exhaustive_search_names_it_too():
    assert "async def" in str(exhaust(cluster(on_write=coroutine), [lambda world: True]))


def test_a_handler_may_return_a_value():
    assert "exception" not in verdict_of(on_write=lambda self, msg: [self.reply(msg, "ok")])


# Handlers that do not return --------------------------------------------------------------------


def spins(self, *args):
    end = time.monotonic() + 20
    while time.monotonic() < end:
        pass


def sleeps(self, *args):
    end = time.monotonic() + 20
    while time.monotonic() < end:
        try:  # noqa: SIM105
            time.sleep(0.01)
        except Exception:
            pass


def in_a_thread(scenario):
    with ThreadPoolExecutor(1) as thread:
        thread.submit(scenario.run).result()


@pytest.mark.parametrize(
    ("name", "handler", "run"),
    [
        ("on_write", spins, Scenario.run),
        ("on_start", sleeps, Scenario.run),
        ("on_write", spins, in_a_thread),
        ("on_write", spins, lambda scenario: bounded(scenario, 1)),
        ("on_write", spins, lambda scenario: exhaust(scenario, [lambda world: True])),
    ],
)
def test_a_handler_that_waits_is_interrupted(name, handler, run, monkeypatch):
    monkeypatch.setenv("DSVIZ_HANDLER_SECONDS", "0.5")
    with pytest.raises(DsvizError, match=rf"{handler.__name__} has not returned.*: while time"):
        run(cluster(**{name: handler}))


def test_the_limit_is_for_one_handler_and_not_for_the_run(monkeypatch):
    def on_timer_tick(self):
        time.sleep(0.01)
        self.set_timer("tick", 2)

    monkeypatch.setenv("DSVIZ_HANDLER_SECONDS", "0.5")
    assert cluster(on_start=on_timer_tick, on_timer_tick=on_timer_tick).run().duration == 100


def test_a_limit_that_is_no_number_is_refused(monkeypatch):
    monkeypatch.setenv("DSVIZ_HANDLER_SECONDS", "long")
    with pytest.raises(DsvizError, match="must be a number of seconds"):
        cluster().run()


@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")  # pytest has threads of its own
def test_the_watchdog_is_not_running_during_a_fork():
    cluster().run()
    if not (pid := os.fork()):
        os._exit(0)
    os.waitpid(pid, 0)
    assert "dsviz-watchdog" not in [thread.name for thread in threading.enumerate()]


# Nodes that are not running ---------------------------------------------------------------------


@pytest.mark.parametrize(
    "use",
    [
        lambda node: node.name,
        lambda node: node.peers,
        lambda node: node.now,
        lambda node: node.random,
        lambda node: node.disk.read("log"),
        lambda node: node.send("db", "hello"),
        lambda node: node.set_timer("tick", 10),
        lambda node: node.cancel_timer("tick"),
        lambda node: node.log("hello"),
    ],
)
def test_init_cannot_use_what_only_a_running_node_has(use):
    class Store(Node):
        def __init__(self):
            use(self)

        def on_timer_tick(self):
            pass

    with pytest.raises(DsvizError, match=r"Store is not running yet.*move this code to on_start"):
        Store()
    assert not hasattr(Node(), "disk")


# Messages ---------------------------------------------------------------------------------------


def assigns_item(self, msg):
    msg.entries[0] = 2


def reads_like_a_dictionary(self, request):
    return request["entries"]


@pytest.mark.parametrize(
    ("on_copy", "advice"),
    [
        (lambda self, msg: msg.entries.append(2), "read-only tuple, so take list(...)"),
        (lambda self, msg: [0] + msg.entries, "take list(...)"),  # noqa: RUF005
        (assigns_item, "take list(...)"),
        (lambda self, msg: msg.seen.add(2), "take set(...)"),
        (reads_like_a_dictionary, "write request.entries"),
        (lambda self, msg: msg.get("entries"), "a message is not a dictionary"),
        (lambda self, msg: self.reply(msg, {"type": "ok"}), "is a string, not a dict"),
        (lambda self, msg: self.send("db", {"type": "ok"}), "fields are keyword arguments"),
        (lambda self, msg: self.send("db", msg), "is a string, not a Message"),
        (lambda self, msg: self.send("db", "ok", {"value": 1}), "fields are keyword arguments"),
        (lambda self, msg: self.send(self.peers, "ok"), "use self.broadcast"),
        (lambda self, msg: self.send(["db"], "ok"), "use self.broadcast"),
        (lambda self, msg: self.send(msg, "ok"), "use self.reply"),
    ],
)
def test_a_misused_message_gets_advice(on_copy, advice):
    def on_write(self, msg):
        self.send("backup", "copy", entries=[1], seen={1})

    assert advice in verdict_of(on_write=on_write, on_copy=on_copy)


@dataclass(frozen=True)
class Append:
    entries: object


@pytest.mark.parametrize(
    ("make", "change"),
    [
        (lambda: [1], lambda value: value.append(2)),
        (lambda: {"a": [1]}, lambda value: value["a"].append(2)),
        (lambda: {1}, lambda value: value.add(2)),
        (lambda: Append([1]), lambda value: value.entries.append(2)),
        (lambda: bytearray(b"1"), lambda value: value.append(2)),
    ],
)
def test_a_frozen_dataclass_shares_nothing_with_its_sender(make, change):
    kept = make()
    sent = frozen(Append(kept))
    change(kept)
    through_the_sandbox = wire.decode(wire.encode(sent), {"Append": Append}.get)
    for received in (sent, through_the_sandbox):
        assert received == Append(make())
        with pytest.raises((DsvizError, AttributeError)):
            change(received.entries)


def test_a_dataclass_from_the_disk_is_a_copy_that_can_be_changed():
    stored = frozen(Append([1]))
    thawed(stored).entries.append(2)
    assert stored == Append([1])
