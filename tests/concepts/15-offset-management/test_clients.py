"""The consumer and the log of lesson 15 against librdkafka on a real Kafka, in random cases.

This file starts a Kafka broker.
"""

from contextlib import closing

import pytest

from dsviz.engines import kafka
from dsviz.engines.kafka.clients import SILENT, common

pytestmark = [
    pytest.mark.engine,
    pytest.mark.skipif(kafka.available() is not None, reason=str(kafka.available())),
]
client = pytest.importorskip("confluent_kafka")

RECORDS = 60
WORK = 1000.0  # ms a record: beside it, the time that messages take does not count


@pytest.fixture(scope="module")
def broker():
    soon = {f"group.consumer.{name}heartbeat.interval.ms": 100 for name in ("", "min.")}
    with kafka.Kafka(brokers=1, settings=soon) as running:
        running.create("orders")
        running.load("orders", RECORDS)
        yield running


def consumer(broker, group, reset="earliest", protocol="classic"):
    told = common(broker._doors(), "c") | {
        "group.id": group,
        "group.protocol": protocol,
        "auto.offset.reset": "error" if reset == "none" else reset,
        "enable.auto.commit": False,
        "enable.partition.eof": True,
        "fetch.wait.max.ms": 20,
    }
    return closing(client.Consumer(told, logger=SILENT))


def set_offset(broker, group, offset):
    """Set the offset from outside of the group, as an operator does."""
    with consumer(broker, group) as outsider:
        outsider.commit(offsets=[client.TopicPartition("orders", 0, offset)], asynchronous=False)


def poll(member, most):
    """Return so many records, or fewer at the end of the log and without an offset."""
    batch = []
    while len(batch) < most:
        record = member.poll(60)
        assert record is not None, "neither a record nor the end of the log"
        if record.error():
            assert record.error().name() in ("_PARTITION_EOF", "_AUTO_OFFSET_RESET")
            break
        batch.append(record)
    return batch


def life(member, commits, most, count):
    """Return the records that a member does until it ends in the one after `count`. Which number
    is committed is left to the client."""
    done = []
    member.subscribe(["orders"])
    while batch := poll(member, most):
        if commits == "before":
            member.commit(asynchronous=False)
        for record in batch:
            if len(done) == count:
                return done
            done.append(record.offset())
            if commits == "each":
                member.commit(record, asynchronous=False)
        if commits == "after":
            member.commit(asynchronous=False)
    return done


def test_a_group_has_to_stop_before_its_offset_is_set(broker):
    with consumer(broker, "runs") as member:
        life(member, "after", 5, 10)
        with pytest.raises(client.KafkaException, match="UNKNOWN_MEMBER_ID"):
            set_offset(broker, "runs", 3)
    set_offset(broker, "runs", 3)
    with consumer(broker, "runs") as member:
        assert life(member, "after", 5, 2) == [3, 4]
