"""The partitioners of lesson 14 against Kafka's own clients, on a real Kafka, in random cases.

This file starts a Kafka broker, and Kafka's Java client where there is a compiler for Java.
"""

import shutil
import subprocess
from pathlib import Path
from random import Random

import pytest

from dsviz.concepts.topic_partitioning.partitioners import java
from dsviz.engines import kafka
from dsviz.engines.kafka.clients import SILENT
from dsviz.engines.kafka.install import installed

pytestmark = [
    pytest.mark.engine,
    pytest.mark.skipif(kafka.available() is not None, reason=str(kafka.available())),
]
needs_compiler = pytest.mark.skipif(not shutil.which("javac"), reason="needs javac")

LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789-_./éß漢🦀"


@pytest.fixture(scope="module")
def broker():
    running = kafka.Kafka(brokers=1)
    yield running
    running.stop()


@pytest.fixture(scope="module")
def keys():
    chance = Random(14)
    return ["".join(chance.choices(LETTERS, k=chance.randrange(1, 40))) for _ in range(1000)]


def address(broker):
    [port] = broker._doors()
    return f"127.0.0.1:{port}"


def placed_by_java(broker, topic, lines):
    """Return the topic partitions that Kafka's Java client chooses."""
    run = subprocess.run(
        ["java", "-cp", f"{installed()}/jars/*", Path(__file__).with_name("Placed.java"),
         address(broker), topic],
        input="\n".join(lines), capture_output=True, text=True, encoding="utf-8", timeout=120,
    )  # fmt: skip
    assert run.returncode == 0, run.stderr[-2000:]
    return [int(line) for line in run.stdout.split()]


def placed_by_librdkafka(broker, topic, keys, **settings):
    """Return the topic partitions that librdkafka chooses."""
    from confluent_kafka import Producer

    found = {}
    producer = Producer({"bootstrap.servers": address(broker), **settings}, logger=SILENT)
    for number, key in enumerate(keys):
        producer.produce(
            topic, b"x", key.encode(),
            on_delivery=lambda error, msg, number=number: found.update({number: msg.partition()}),
        )  # fmt: skip
    assert producer.flush(30) == 0
    return [found[number] for number in range(len(keys))]


def first_difference(found, expected):
    """Return where two lists part, or None: pytest's own diff of such lists takes minutes in CI."""
    for number, (one, other) in enumerate(zip(found, expected, strict=True)):
        if one != other:
            return f"record {number} went to {one}, not to {other}"
    return None


@needs_compiler
def test_keys_go_where_the_java_client_puts_them(broker, keys):
    broker.create("keys", 12)
    found = placed_by_java(broker, "keys", [f"key {key}" for key in keys])
    assert first_difference(found, [java(key, 12) for key in keys]) is None


def frame(size):
    """Return how many bytes a record has beside its value, among the first 64 of a batch: five of a
    byte each (attributes, time, offset, no key, no headers), and two lengths."""
    length = 1 if size < 64 else 2 if size < 8192 else 3
    body = 5 + length + size
    return 5 + length + (1 if body < 64 else 2 if body < 8192 else 3)


def test_adding_moves_keys_and_no_records(broker, keys):
    """As the lesson says of `kafka-topics --alter`: the count grows, what is there stays."""
    from confluent_kafka import KafkaException
    from confluent_kafka.admin import NewPartitions

    records = [(key, "x") for key in keys[:200]]
    broker.create("grows", 6)
    old = [row["partition"] for row in broker.produce("grows", *records).value]
    admin = broker._admin()
    admin.create_partitions([NewPartitions("grows", 8)])["grows"].result(30)
    with pytest.raises(KafkaException):
        admin.create_partitions([NewPartitions("grows", 6)])["grows"].result(30)
    held = broker.read("grows").value
    assert sorted(row["partition"] for row in held) == sorted(old)
    new = placed_by_librdkafka(broker, "grows", keys[:200], partitioner="murmur2_random")
    assert new == [java(key, 8) for key in keys[:200]]
    assert 0.65 < sum(a != b for a, b in zip(old, new, strict=True)) / 200 < 0.85
