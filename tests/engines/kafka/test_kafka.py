"""Apache Kafka: brokers that replicate, consumer groups, transactions. Real where it is."""

from __future__ import annotations

import importlib.util
import sys
import threading
import types

import pytest
from engines_support import all_ended, killed_kernel, needs

from dsviz import engines
from dsviz.engines import kafka, replay
from dsviz.engines.kafka import Kafka, coordinator_partition
from dsviz.engines.kafka import brokers as kafka_brokers
from dsviz.engines.kafka import clients as kafka_clients
from dsviz.engines.kafka import transactions as kafka_transactions
from dsviz.engines.kafka.records import ONLY_THERE, KafkaRecords, _overtaken
from dsviz.engines.live import eventually
from dsviz.errors import DsvizError

# ---- one broker, shared by what leaves it as it was -------------------------------------------


@pytest.fixture(scope="module")
def k():
    with Kafka(brokers=1) as one:
        yield one


@needs("kafka.multi")
def test_where_a_group_is_coordinated_is_what_the_formula_says(k):
    # A consumer's first commit tells: the record is in that topic partition and in no other.
    k.create("where", 1)
    k.load("where", 10)
    k.join("payments", "w1", topic="where")
    assert k.drain("payments").ok
    assert k.leave("w1").ok
    found = k.coordinator("payments").value
    assert found == {"partition": 13, "broker": "b1"}
    ends = {p: k._ends("__consumer_offsets", p)[1] for p in (12, 13, 14)}
    assert ends[13] > 0
    assert ends[12] == ends[14] == 0


@needs("kafka.multi")
def test_numbers_of_a_load_are_counted_and_batches_are_requests(k):
    k.create("batches", 1)
    single = k.load("batches", 300, batch=1, linger_ms=0)
    many = k.load("batches", 300, linger_ms=50)
    assert (single.acked, single.requests) == (300, 300)
    assert many.acked == 300
    assert many.requests < 30
    paced = k.load("batches", 100, per_second=200)
    assert paced.took_ms >= 490
    assert k.audit("batches").value == {
        "acked": 700,
        "present": 700,
        "lost": 0,
        "hidden": 0,
        "duplicates": 0,
        "extra": 0,
        "reordered": 0,
    }
    assert k.describe("batches").value[0]["high"] == 700
    with pytest.raises(DsvizError, match="there is no topic 'nothing'; the topics are batches"):
        k.load("nothing", 1)


@needs("kafka.multi")
def test_a_key_goes_where_the_java_client_would_send_it(k):
    k.create("keys", 6)
    rows = k.produce("keys", *((key, "v") for key in MURMUR)).value
    assert [r["partition"] for r in rows] == [(h & 0x7FFFFFFF) % 6 for h in MURMUR.values()]
    read = k.read("keys")
    assert sorted(row["key"] for row in read.value) == sorted(MURMUR)
    assert k.produce("keys", "x", partition=5).value[0]["partition"] == 5
    with pytest.raises(DsvizError, match="partition=6 must be from 0 to 5"):
        k.produce("keys", "x", partition=6)


@needs("kafka.multi")
@pytest.mark.parametrize("limit", ["messages", "kbytes"])
def test_records_wait_for_room_in_a_full_client_queue(k, limit):
    from confluent_kafka import Producer

    topic, values = f"queue-{limit}", [f"{n:0500}" for n in range(20)]
    k.create(topic, 1)
    settings = kafka_clients.producer_settings(k._doors(), "all", True, 10_000)
    producer = Producer(settings | {f"queue.buffering.max.{limit}": 2}, logger=kafka_clients.SILENT)
    rows = kafka_clients.send_all(producer, topic, [(None, v) for v in values], None, 10_000)
    assert [(row["status"], row["offset"]) for row in rows] == [("ok", n) for n in range(20)]
    assert [row["value"] for row in k.read(topic).value] == values


#: What Kafka's own tests expect of its hash (UtilsTest.testMurmur2).
MURMUR = {
    "21": -973932308,
    "foobar": -790332482,
    "a-little-bit-long-string": -985981536,
    "a-little-bit-longer-string": -1486304829,
    "abc": 479470107,
}


@needs("kafka.multi")
def test_a_static_consumer_that_comes_back_in_time_changes_nothing_for_the_others(k):
    k.create("static", 4)
    k.join("calm", "t1", "t2", topic="static", static=True, session_ms=10_000)
    before = k.assignment("calm").value
    k.leave("t2")
    back = k.join("calm", "t2", topic="static", static=True, session_ms=10_000)
    assert back.assignment == before["consumers"]
    assert {c["consumer"] for c in back.callbacks} == {"t2"}, "t1 was asked nothing"
    k.leave("t1", "t2")


@needs("kafka.multi")
@pytest.mark.parametrize("strategy", [None, "range"])
def test_in_the_new_protocol_members_give_back_only_what_moves(k, strategy):
    topic, group = f"topic-{strategy}", f"next-{strategy}"
    names = [f"{group}-{number}" for number in (1, 2, 3)]
    k.create(topic, 6)
    joined = k.join(group, *names, topic=topic, protocol="consumer", strategy=strategy)
    assert f"(protocol consumer, {strategy or 'uniform'})" in joined.text
    assert sorted(p for owned in joined.assignment.values() for p in owned) == list(range(6))
    assert {len(owned) for owned in joined.assignment.values()} == {2}
    given_back = {
        name: {p for c in joined.callbacks if c["consumer"] == name and c["what"] == "revoked"
               for p in c["partitions"]}
        for name in names
    }  # fmt: skip
    if strategy is None:
        assert all(not given_back[name] & set(joined.assignment[name]) for name in names)
    described = k._admin().describe_consumer_groups([group])[group].result(10)
    assert described.type.name == "CONSUMER"
    k.leave(*names)


@needs("kafka.multi")
def test_in_the_new_protocol_brokers_set_the_session_and_refuse_whom_they_evicted():
    told = {"group.consumer.session.timeout.ms": 3000, "group_consumer_heartbeat_interval_ms": 300}
    with Kafka(brokers=1, settings=told) as new:
        new.create("orders", 4)
        new.load("orders", 1000)
        worker = {"protocol": "consumer", "session_ms": 60_000, "work_ms": 10}
        new.join("app", "c1", "c2", topic="orders", **worker)
        new.freeze("c2", after=10)
        left = new.regroup("app")
        assert left.assignment["c1"] == [0, 1, 2, 3]
        assert 1000 < left.took_ms < 20_000, "after 3 s, not 60"
        late = new.thaw("c2", commit=True)
        assert (late.status, late.error) == ("fail", "UNKNOWN_MEMBER_ID")
        assert new.drain("app").ok
        effects = new.effects("app")
        assert effects.records == 1000
        assert effects.twice > 0
        assert new.lag("app").value == 0, "what was drained is committed"
        defaults = new.broker_defaults("group.consumer.session.timeout.ms", "log.dirs")
        assert defaults.value["group.consumer.session.timeout.ms"] == "45000", "not what is set"
        with pytest.raises(DsvizError, match=r"brokers have no property no\.such"):
            new.broker_defaults("no.such")


@needs("kafka.multi")
def test_who_polls_too_seldom_is_out_and_does_the_same_records_again(k):
    k.create("slow", 1)
    k.load("slow", 20)
    k.join("livelock", "l1", topic="slow", session_ms=1000, max_poll_ms=1000, work_ms=120)

    def twice() -> bool:
        return k.effects("livelock").twice >= 20

    assert eventually(twice, 20_000)
    assert k.offsets("livelock").value[0]["committed"] is None, "no commit was ever accepted"
    assert "lost" in {c["what"] for c in k.rebalances("livelock").value}
    k.crash("l1")
    assert k.crash("l1").status == "fail"


@needs("kafka.multi")
def test_a_manual_commit_is_where_the_next_one_goes_on(k):
    k.create("resume", 1)
    k.load("resume", 30)
    k.join("hand", "h1", topic="resume", commit="never")
    assert k.drain("hand").ok
    assert k.lag("hand").value == 30
    assert k.commit("h1").value == {"offsets": {"0": 30}, "error": None}
    assert k.lag("hand").value == 0
    k.leave("h1")
    k.load("resume", 5)
    k.join("hand", "h2", topic="resume")
    assert k.drain("hand").ok
    assert k.effects("hand").by == {"h1": 30, "h2": 5}
    k.leave("h2")
    for call in (lambda: k.freeze("nobody"), lambda: k.lag("nogroup")):
        with pytest.raises(
            DsvizError, match=r"there is no consumer 'nobody'|no consumer has joined"
        ):
            call()


@needs("kafka.multi")
def test_a_cut_link_of_the_clients_is_an_unknown_outcome_and_not_a_failure(k):
    k.create("cut", 1)
    assert k.produce("cut", "a").ok
    k.cut("b1", "client")
    lost = k.produce("cut", "b", timeout_ms=1500)
    assert lost.unknown
    k.heal()
    assert k.produce("cut", "c").ok
    assert k.read("cut").value[0]["value"] == "a"
    operations = [op for op in k.history() if op.f == "append"]
    assert {op.status for op in operations} >= {"ok", "info"}


@needs("kafka.multi")
def test_what_is_hidden_is_not_lost_and_a_transaction_that_takes_too_long_is_fenced(monkeypatch):
    """KIP-966: the high watermark waits for min.insync.replicas; KIP-98: who is fenced, and why."""
    with Kafka(settings={"transaction.abort.timed.out.transaction.cleanup.interval.ms": 500}) as k:
        k.create("t", 1, min_insync_replicas=3)
        k.create("u", 1)
        assert k.txn_begin("first").ok  # the coordinator is up from here on
        monkeypatch.setattr(kafka_transactions, "TIMEOUT_MS", 8000)
        assert k.txn_begin("slow", timeout_ms=7900).ok
        assert k.txn_send("slow", "u", "a").ok
        assert eventually(lambda: not k.txn_send("slow", "u", "a").ok, 30_000, 1000)
        late = k.txn_end("slow")
        assert late.status == "fail"
        assert late.text.endswith("open for more than 8 s and was aborted (fenced)")
        assert k.txn_begin("next", id="slow", timeout_ms=7900).ok
        assert k.txn_end("slow").text.endswith("refused, a newer producer has this id (fenced)")

        k.kill("b3")
        k.settle()
        k.load("t", 100, acks=1)
        hidden = k.audit("t")
        assert (hidden.present, hidden.hidden, hidden.lost) == (0, 100, 0)
        assert "no acknowledged record is lost, some are not shown yet" in hidden.text
        k.start("b3")
        k.settle()
        shown = k.audit("t")
        assert (shown.present, shown.hidden, shown.lost) == (100, 0, 0)


def test_a_record_that_is_too_large_is_refused_and_the_others_go_on():
    """librdkafka's message.max.bytes is 1 000 000."""
    confluent_kafka = pytest.importorskip("confluent_kafka")
    nobody = confluent_kafka.Producer({"message.timeout.ms": 200}, logger=kafka_clients.SILENT)
    rows = kafka_clients.send_all(nobody, "t", [(None, "a" * 1_100_000), (None, "b")], None, 300)
    assert [(row["status"], row["error"]) for row in rows] == [
        ("fail", "MSG_SIZE_TOO_LARGE"),
        ("info", "_MSG_TIMED_OUT"),
    ]


def test_records_that_never_fit_in_the_client_queue_are_refused():
    confluent_kafka = pytest.importorskip("confluent_kafka")
    settings = {"queue.buffering.max.messages": 1}
    nobody = confluent_kafka.Producer(settings, logger=kafka_clients.SILENT)
    rows = kafka_clients.send_all(nobody, "t", [(None, "a")] * 100, None, 1)
    nobody.purge()
    assert rows[0]["status"] == "info"
    assert {(row["status"], row["error"]) for row in rows[1:]} == {("fail", "_QUEUE_FULL")}


@needs("kafka.multi")
def test_no_broker_and_no_consumer_outlives_a_kernel_that_is_killed():
    script = (
        "from dsviz.engines import Kafka\ne = Kafka(brokers=1)\n"
        "e.create('t', 1); e.join('g', 'c1', 'c2', topic='t'); e.freeze('c1')\n"
    )
    pids, folder = killed_kernel(script)
    assert len(pids) == 3
    assert all_ended(pids, folder)


def test_a_leader_dies_only_when_it_has_acknowledged_what_its_followers_lack():
    """Also when it stood still for longer than they are behind."""
    ended, cut = threading.Event(), []
    cluster = types.SimpleNamespace(
        members=("b1", "b2", "b3"),
        _cut=lambda src, dst: cut.append((src, dst)),
        _processes={"b1": types.SimpleNamespace(kill=ended.set)},
        _note_deaths=lambda: None,
    )
    with KafkaRecords._killing(cluster, "b1", after=10, lag_ms=20, acks="1") as acked:
        acked(9)
        assert cut == []
        acked(10)
        assert cut == [("b2", "b1"), ("b3", "b1")]
        assert not ended.wait(0.3), "nothing more was acknowledged: nothing could be lost"
        acked(10 + ONLY_THERE)
        assert ended.wait(5)


# ---- without a broker -------------------------------------------------------------------------


def test_without_any_broker_the_same_cells_run_on_the_recording(monkeypatch, capsys):
    monkeypatch.setattr(kafka, "available", lambda: "Kafka is not here: run this")
    k = Kafka.open("kafka-groups", brokers=1)
    assert "recorded from Apache Kafka 4." in capsys.readouterr().out
    assert k.create("orders", 6).ok
    assert k.load("orders", 1200).acked == 1200
    with pytest.raises(DsvizError, match="run this"):
        Kafka()
    assert not engines.available("kafka.groups")
    assert kafka.version() == ""


# ---- parts ------------------------------------------------------------------------------------


def test_a_group_lives_where_java_s_hash_says():
    groups = {"orders": 31, "payments": 13, "billing": 9, "analytics": 10}
    assert {name: coordinator_partition(name) for name in groups} == groups
    # "polygenelubricants".hashCode() is Integer.MIN_VALUE, whose absolute value is none.
    assert coordinator_partition("polygenelubricants") == 0
    assert coordinator_partition("orders", 1) == 0


def test_overtaken_numbers_are_counted_and_repeats_are_not():
    assert _overtaken([1, 2, 3]) == 0
    assert _overtaken([1, 3, 2, 3, 4]) == 1
    assert _overtaken([1, 2, 1, 2]) == 0


def test_an_outcome_is_known_only_when_the_broker_refused():
    def error(name):
        return types.SimpleNamespace(name=lambda: name)

    assert kafka_clients.outcome(None) == "ok"
    assert kafka_clients.outcome(error("NOT_ENOUGH_REPLICAS")) == "fail"
    for name in ("_MSG_TIMED_OUT", "NOT_ENOUGH_REPLICAS_AFTER_APPEND", "REQUEST_TIMED_OUT"):
        assert kafka_clients.outcome(error(name)) == "info"


def test_log_lines_and_the_quorum_are_read(tmp_path):
    line = "[2026-11-25T21:52:01,919] WARN [Broker id=1] no room (KafkaServer)"
    assert kafka_brokers.log_words(line) == "[Broker id=1] no room"
    assert kafka_brokers.quorum(tmp_path) == (None, None)
    state = tmp_path / "__cluster_metadata-0" / "quorum-state"
    state.parent.mkdir()
    state.write_text('{"leaderId": 2, "leaderEpoch": 7}')
    assert kafka_brokers.quorum(tmp_path) == (2, 7)


def test_settings_of_a_learner_win(tmp_path):
    places = {n: kafka_brokers.Place((1, 2, 3), (4, 5, 6)) for n in (1, 2, 3)}
    told = {"broker.session.timeout.ms": 9000, "min.insync.replicas": 2}
    text = kafka_brokers.configuration(1, places, tmp_path, told)
    lines = dict(line.split("=", 1) for line in text.splitlines())
    assert lines["broker.session.timeout.ms"] == "9000"
    assert lines["min.insync.replicas"] == "2"
    assert lines["controller.quorum.voters"].count("@") == 3
    assert lines["offsets.topic.replication.factor"] == "3"


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda _: Kafka(brokers=4), "brokers=4 must be 1, 2 or 3"),
        (lambda k: k.create("a b"), "topic='a b' must be letters"),
        (lambda k: k.create("a", 0), "partitions=0 must be"),
        (lambda k: k.create("a", 1, 2), "replication=2 must be"),
        (lambda k: k.produce("a"), "name a record"),
        (lambda k: k.produce("a", ("k", "\ud800")), "unpaired surrogate"),
        (lambda k: k.produce("a", ("k", "v", "w")), r"must be a value or a pair"),
        (lambda k: k.produce("a", "b", acks=2), "acks=2 must be one of 0, 1 and 'all'"),
        (lambda k: k.load("a", acks=1, idempotent=True), "needs acks='all'"),
        (lambda k: k.load("a", kill="b1"), "pass kill and kill_after together"),
        (lambda k: k.load("a", kill="b9", kill_after=1), "no member 'b9'"),
        (lambda k: k.load("a", lag_ms=100), "pass kill as well"),
        (lambda k: k.load("a", kill="b1", kill_after=1, lag_ms=5000), "whole number from 0 to 900"),
        (lambda k: k.load("a", linger_ms=-1), "linger_ms=-1 must be"),
        (lambda k: k.join("g", topic="a"), "pass at least one consumer"),
        (lambda k: k.join("g", "c", "c", topic="a"), "without duplicates"),
        (lambda k: k.join("g", "b1", topic="a"), "b1 is a broker"),
        (lambda k: k.join("g", "c", topic="a", strategy="sticky"), "strategy='sticky' must be"),
        (lambda k: k.join("g", "c", topic="a", protocol="new"), "must be 'classic' or 'consumer'"),
        (
            lambda k: k.join("g", "c", topic="a", protocol="consumer", strategy="roundrobin"),
            "strategy='roundrobin' must be one of range and uniform",
        ),
        (lambda k: k.broker_defaults(), "name a property"),
        (lambda k: k.join("g", "c", topic="a", commit="often"), "commit='often' must be"),
        (lambda k: k.join("g", "c", topic="a", max_poll_ms=10), "max_poll_ms=10 must be"),
        (lambda k: k.read("a", isolation="serializable"), "isolation='serializable' must be"),
        (lambda k: k.kill("c1"), "no member 'c1'"),
    ],
)
def test_a_bad_argument_is_named_with_what_would_do(call, message):
    with pytest.raises(DsvizError, match=message):
        call(replay.load("kafka-groups"))


def test_without_the_client_the_sentence_names_it(monkeypatch):
    find = importlib.util.find_spec
    monkeypatch.setattr(importlib.util, "find_spec", lambda n, *a: find(n, *a))
    monkeypatch.setitem(sys.modules, "confluent_kafka", None)
    assert kafka.client_problem() == (
        'the package confluent-kafka is not installed: run pip install "confluent-kafka~=2.16"'
    )


def test_the_client_tells_its_own_defaults():
    pytest.importorskip("confluent_kafka")
    from dsviz.engines.kafka.defaults import default

    assert default("partition.assignment.strategy") == "range,roundrobin"
    assert default("session.timeout.ms") == "45000"
    assert default("acks") == "-1"
    with pytest.raises(DsvizError, match=r"librdkafka has no option 'acks\.all'"):
        default("acks.all")
