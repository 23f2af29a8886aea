"""The console shows what nodes could know, and nothing else."""

import json

import pytest

from dsviz import Client, Network, Node, Op, Scenario
from dsviz.concepts import name_of
from dsviz.concepts._targets import targets
from dsviz.content import concepts
from dsviz.errors import DsvizError
from dsviz.lesson import console
from dsviz.oncall import _logs, _telemetry
from dsviz.sim.faults import ClockDrift, ClockSkew, Crash, Cut, DiskStall, Pause, Restart


class Store(Node):
    shows = ("mode", "size")
    limit = 100

    def on_start(self):
        self.mode, self.size = "empty", 0

    def on_write(self, msg):
        self.mode, self.size = "filled", self.size + 1
        self.log(f"WARN writing {msg.key}")
        self.disk.write(msg.key, 1 / msg.value)
        self.disk.sync()
        self.reply(msg, "ok")


def shop(*faults, keys=None, value=1):
    keys = keys or [f"k{n}" for n in range(10)]
    work = tuple(Op("write", key, value, "db", 10 + 100 * n) for n, key in enumerate(keys))
    nodes = {"app": Client(operations=work, timeout=90), "db": Store()}
    return Scenario("shop", nodes, 1000, Network(2.0), faults)


def seen(*faults, **options):
    return console(shop(*faults, **options)).telemetry


def values(telemetry, node, name):
    return [sample.value for sample in telemetry.metric(node, name)]


def total(telemetry, node, name):
    return round(sum(filter(None, values(telemetry, node, name))) * telemetry.step / 1000)


def test_any_node_has_logs_metrics_requests_and_settings():
    found = seen()
    assert [str(line) for line in found.logs("db", until=100)] == [
        "03:00:00.000 db INFO process started",
        "03:00:00.012 db WARN writing k0",
        "03:00:00.013 db INFO mode changed from empty to filled",
    ]
    assert str(found.requests()[0]) == "03:00:00.010 app → db write k0 1: ok in 5 ms"
    assert values(found, "db", "size")[-1] == total(found, "app", "succeeded/s") == 10
    assert max(filter(None, values(found, "app", "response time of db (ms)"))) == 5
    assert found.settings["db"] == {"limit": "100"}


def test_logs_are_merged_and_filtered():
    found = seen().logs(containing="K3", since=310, until=313, messages=True)
    assert [(line.node, line.text.split()[0]) for line in found] == [
        ("app", "sent"),
        ("db", "received"),
        ("db", "writing"),
    ]


def test_a_cut_link_shows_only_as_messages_that_were_never_received():
    found = seen(Cut("app", "db", 500))
    assert total(found, "app", "sent to db/s") == 10
    assert total(found, "db", "received from app/s") == 5
    assert not {"cut", "drop", "fault", "lost"} & set(str(found._for_javascript()).lower().split())


@pytest.mark.parametrize("fault", [Crash("db", 500), Pause("db", 500, 10_000)])
def test_a_node_that_stops_falls_silent_and_its_callers_still_count_their_messages(fault):
    found = seen(fault)
    assert found.logs("db", since=500, messages=True) == []
    assert {one.value for one in found.metric("db", "size") if one.time >= 500} == {None}
    assert total(found, "app", "sent to db/s") == 10


def test_a_restart_does_not_lose_the_counts_of_its_interval():
    found = seen(Crash("db", 519), Restart("db", 530))
    assert total(found, "db", "sent to app/s") == total(found, "app", "received from db/s") == 10


def test_a_console_does_not_know_the_future():
    early = console(shop(Crash("db", 700), Restart("db", 800)), until=600).telemetry
    assert early._for_javascript() == console(shop(), until=600).telemetry._for_javascript()


@pytest.mark.parametrize(
    ("fault", "time"), [(ClockSkew("db", -300, 50), 612), (ClockDrift("db", 500_000, 12, 100), 962)]
)
def test_a_line_has_the_time_of_its_nodes_own_clock(fault, time):
    assert seen(fault).logs(containing="writing k9")[0].time == pytest.approx(time)


def test_a_stalled_disk_shows_in_the_sync_time_and_the_log():
    found = seen(DiskStall("db", 300, 80))
    assert max(filter(None, values(found, "db", "disk sync time (ms)"))) == 68
    assert [line.text for line in found.logs(containing="fsync")] == ["fsync took 68 ms"]


def test_an_exception_is_the_last_line_of_a_log():
    assert seen(value=0).logs("db")[-1].text == "exiting: ZeroDivisionError: division by zero"


def test_a_nodes_own_text_is_not_a_template():
    assert seen(keys=["{text.__class__}"]).logs("db")[1].text == "writing {text.__class__}"


@pytest.mark.parametrize(
    ("call", "says"),
    [
        (lambda: console("shop"), "takes a Scenario"),
        (lambda: console(shop(), since=900, until=100), "choose from 0 to 1,000 ms"),
        (lambda: console(shop(), until="soon"), "must be times"),
        (lambda: console(shop(), incident="B/G9"), "B-replicated-database/G1"),
        (lambda: seen().logs("dv"), "the nodes are app and db"),
        (lambda: seen().metric("db", "sise"), "size"),
    ],
)
def test_bad_input_says_what_to_do(call, says):
    with pytest.raises(DsvizError, match=says):
        call()


def test_a_run_that_is_too_long_can_be_shown_in_parts(monkeypatch):
    monkeypatch.setattr(_telemetry, "MOST_EVENTS", 50)
    with pytest.raises(DsvizError, match="since=… and until=…"):
        seen()
    assert console(shop(), until=200).telemetry.requests()


@pytest.mark.parametrize("slug", [concept.slug for concept in concepts()])
def test_every_lessons_system_has_a_console(slug):
    view = console(targets(name_of(slug))[0].make(1), seed=1)
    assert json.dumps(view.state(), allow_nan=False)
    assert len(view.telemetry.logs(messages=True)) > len(view.telemetry.nodes)


def test_each_line_of_a_system_has_a_level_and_a_known_event():
    events = {"sent", "received", "timer", "state", "gauge", "ok", "fail", "info", "start", "log"}
    for needed, templates in _logs._files():
        for (_, event, _), among in templates.items() if needed else ():
            assert event in events | {"crash", "slow_sync", "disk_error"}
            assert all(one.text.split(" ")[0] in ("", *_logs.LEVELS) for one in among), among


@pytest.mark.parametrize("until", [510, 430])
def test_a_constant_load_has_no_peak_wherever_the_period_ends(until):
    telemetry = _telemetry.Telemetry(shop().run(0), 10, until, step=100)
    assert telemetry._metrics.series["app"]["requests/s"] == [10] * 5
