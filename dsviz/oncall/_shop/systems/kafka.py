"""The shop as a producer on three Kafka brokers, and its shipping service as a consumer group."""

from __future__ import annotations

import functools
import json
import logging
import signal
import threading
import time
from collections.abc import Collection
from concurrent.futures import Future
from typing import Any

from dsviz.engines.kafka import _tools, available, brokers, install
from dsviz.engines.kafka.jars import command
from dsviz.engines.ports import HOST, free_ports
from dsviz.engines.process import Process
from dsviz.errors import DsvizError
from dsviz.oncall._shop.catalog import text
from dsviz.oncall._shop.ledger import Ledger
from dsviz.oncall._shop.site import Service, Site
from dsviz.oncall._shop.systems._programs import listens

SERVERS = ("kafka1", "kafka2", "kafka3")
TOPIC, GROUP, PARTITIONS = "orders", "shipping", 3
SETTINGS = {"offsets.topic.num.partitions": 3, "min.insync.replicas": 2}
SHIPPING_S = 0.01  # the work for one order

log = logging.getLogger("shop")


def problem() -> str | None:
    """Return what is missing."""
    if reason := available():
        return reason
    kafka = install.installed()
    return None if kafka and _tools.has_tools(kafka) else text("no_kafka_tools")


def version() -> str:
    """Return the product's name with its version."""
    return f"Apache Kafka {install.release()}"


def create(site: Site) -> None:
    """Start the brokers, and create the topic."""
    kafka = install.installed()
    assert kafka is not None, "problem() has found it"
    free = iter(free_ports(3 * len(SERVERS)))
    ports = {n: (next(free), next(free), next(free)) for n in range(1, len(SERVERS) + 1)}
    places = {number: brokers.Place(own, own) for number, own in ports.items()}
    # A Java process that is killed would leave files in /tmp.
    tidy = ["-XX:-UsePerfData", f"-Djava.io.tmpdir={site.private / 'tmp'}"]
    for number, name in enumerate(SERVERS, 1):
        site.values[name] = ports[number][0]
        data = site.root / "data" / name
        brokers.lay_out(kafka, data, number)
        settings = brokers.configuration(number, places, data, SETTINGS)
        config = site.write(f"etc/{name}.properties", settings)
        java, *rest = command(kafka, brokers.MAIN, str(config))
        process = Process(name, [java, *tidy, *rest], site.workspace, brokers.environment())
        site.add_service(Service(process, functools.partial(listens, ports[number][0])))
    servers = ",".join(f"{HOST}:{own[0]}" for own in ports.values())
    site.values["brokers"] = site.variables["BROKERS"] = servers
    quiet = install.LOG4J.replace("INFO", "ERROR") + "appender.out.target = SYSTEM_ERR\n"
    logging_config = site.write(".shop/tools-log4j2.properties", quiet)
    connect = f'case "$*" in *--boots*) ;; *) set -- --bootstrap-server {servers} "$@";; esac'
    for tool in _tools.CLASSES:
        java, *rest = _tools.tool_command(kafka, tool, logging_config)
        for name in (tool, f"{tool}.sh"):
            site.add_tool(name, [java, *tidy, *rest], connect)
    site.add_application("shipping")
    site.start(*SERVERS)
    _create_topic(servers)


def _create_topic(servers: str) -> None:
    """kafka-topics would take seconds longer, and fail while a broker is still registering."""
    from confluent_kafka import KafkaException
    from confluent_kafka.admin import AdminClient, NewTopic  # type: ignore[attr-defined]

    admin = AdminClient({"bootstrap.servers": servers, "log_level": 0})
    replicas = [[1, 2, 3], [2, 3, 1], [3, 1, 2]]
    topic = NewTopic(TOPIC, PARTITIONS, replica_assignment=replicas)
    deadline = time.monotonic() + 60
    try:
        while len(admin.list_topics(timeout=60).brokers) < 3 and time.monotonic() < deadline:
            time.sleep(0.1)
        admin.create_topics([topic], request_timeout=60)[TOPIC].result()
    except KafkaException as error:
        raise DsvizError(text("no_start", reason=error.args[0].str())) from None


def _log_statistics(report: str) -> None:
    for broker in json.loads(report)["brokers"].values():
        if broker["nodeid"] >= 0:
            times = (broker["rtt"]["max"] // 1000, broker["throttle"]["max"])
            line = "producer: broker %d is %s, max rtt %d ms, max throttle time %d ms"
            log.info(line, broker["nodeid"], broker["state"], *times)


class Client:
    """One worker of the shop. All share one producer."""

    REQUESTS = ("checkout",)
    WRITE = "checkout"
    _producer: Any = None

    def __init__(self, config: dict[str, Any], ledger: Ledger) -> None:
        from confluent_kafka import Producer

        if Client._producer is None:
            reports = {"stats_cb": _log_statistics, "statistics.interval.ms": 5000, "logger": log}
            Client._producer = Producer(config["producer"] | reports)

    def checkout(self, number: int) -> None:
        """Send an order, and wait for the acknowledgment."""
        result: Future[Any] = Future()
        order = json.dumps({"id": number, "items": [{"product": "teapot", "units": 1}]})
        self._producer.produce(
            TOPIC, order, str(number), on_delivery=lambda error, _: result.set_result(error)
        )
        while not result.done():
            self._producer.poll(0.02)
        if result.result():
            raise OSError(result.result().str())


def shipping(config: dict[str, Any], ledger: Ledger) -> None:
    """Run the group's consumers until the service is stopped."""
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    arguments = [(f"shipping-{n}", config, ledger, stopping) for n in range(1, PARTITIONS + 1)]
    threads = [threading.Thread(target=_consume, args=one) for one in arguments]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def _consume(name: str, config: dict[str, Any], ledger: Ledger, stopping: threading.Event) -> None:
    from confluent_kafka import Consumer, KafkaException

    def assigned(_: Any, partitions: list[Any]) -> None:
        log.info("%s was assigned the partitions %s", name, [one.partition for one in partitions])

    consumer = Consumer(config["consumer"] | {"client.id": name, "logger": log})
    consumer.subscribe([TOPIC], on_assign=assigned)
    while not stopping.is_set():
        try:
            _ship_batch(name, consumer, consumer.consume(config["batch_size"], 0.3), ledger)
        except KafkaException as error:
            log.error("%s: %s", name, error.args[0].str())
    consumer.close()


def _ship_batch(name: str, consumer: Any, batch: list[Any], ledger: Ledger) -> None:
    """Ship the orders, and then commit. A partition stops at a record that fails."""
    from confluent_kafka import TopicPartition

    done: dict[int, int] = {}
    failed: dict[int, int] = {}
    for record in batch:
        if record.error():
            log.error("%s: %s", name, record.error().str())
        elif (partition := record.partition()) not in failed:
            try:
                order = int(json.loads(record.value())["id"])
            except (ValueError, TypeError, KeyError) as error:
                log.error("%s could not ship an order, and will retry: %r", name, error)
                failed[partition] = record.offset()
                continue
            time.sleep(SHIPPING_S)
            ledger.add("shipments", order)
            done[partition] = record.offset() + 1
    for partition, offset in failed.items():
        consumer.seek(TopicPartition(TOPIC, partition, offset))
        time.sleep(1)
    if done:
        offsets = [TopicPartition(TOPIC, *position) for position in done.items()]
        consumer.commit(offsets=offsets, asynchronous=False)


def missing(site: Site, orders: Collection[int]) -> set[int]:
    """Return the orders that have not been shipped, and that the group is not going to read."""
    from confluent_kafka import Consumer, KafkaException

    if not set(orders) - set(site.ledger.shipments()):
        return set()
    options = {"enable.auto.commit": False, "enable.partition.eof": True, "log_level": 0}
    options |= {"auto.offset.reset": "earliest", "group.id": GROUP}  # type: ignore[dict-item]
    consumer = Consumer({"bootstrap.servers": site.variables["BROKERS"], **options})
    try:
        waiting = _uncommitted_keys(consumer)
    except KafkaException as error:
        raise DsvizError(error.args[0].str()) from None
    finally:
        consumer.close()
    shipped = set(site.ledger.shipments())
    return {order for order in orders if order not in shipped and b"%d" % order not in waiting}


def _uncommitted_keys(consumer: Any) -> set[bytes]:
    """Read from the group's offsets to the end, without joining the group."""
    from confluent_kafka import KafkaException, TopicPartition

    unread = set(consumer.list_topics(TOPIC, timeout=5).topics[TOPIC].partitions)
    consumer.assign([TopicPartition(TOPIC, partition) for partition in unread])
    keys, deadline = set(), time.monotonic() + 15
    while unread:
        if time.monotonic() > deadline:
            raise DsvizError(f"partition {min(unread)} of {TOPIC} cannot be read")
        record = consumer.poll(0.2)
        if record is None:
            continue
        if not record.error():
            keys.add(record.key())
        elif record.error().name() == "_PARTITION_EOF":
            unread.discard(record.partition())
        else:
            raise KafkaException(record.error())
    return keys
