"""The narration of the players in lesson 14.

A stop follows its event when the learner changes the code, so a sentence states only what its
conditions guarantee.
"""

from dsviz.concepts.topic_partitioning.checks import disordered as _disordered
from dsviz.concepts.topic_partitioning.demos import consumers_keep_up as _consumers_keep_up
from dsviz.narration import Stop, When, arrives, holds, in_flight, sent


def _processed(number: int) -> When:
    return holds("db", f"ada #{number}")


def _lag(partition: str, records: int) -> When:
    """A partition has this lag once everything that happens at the same instant is done."""
    return lambda trace: [
        t for t, lag in dict(trace.shown(partition, "lag")).items() if lag == records
    ]


def _backlog(first: int, last: int) -> list[tuple[str, str]]:
    return [("t1", str(number)) for number in range(first, last + 1)]


def _in_order(event: When) -> When:
    """An event happens in a run that keeps the records of every key in order."""
    return lambda trace: () if _disordered(trace) else event(trace)


def _out_of_order(event: When) -> When:
    """An event happens in a run that processes the records for ada out of order."""
    return lambda trace: event(trace) if "ada" in _disordered(trace) else ()


def _without_backlog(event: When) -> When:
    """An event happens in a run whose consumers keep up."""
    return lambda trace: event(trace) if _consumers_keep_up(trace).ok else ()


def _only_in_t1(event: When) -> When:
    """An event happens in a run that sends no record for ada to t0."""
    return lambda trace: () if list(sent("produce", dst="t0", key="ada")(trace)) else event(trace)


CALM = (
    Stop(
        holds("t1", "ada #1"),
        "First record",
        "The key ada hashes to partition t1, where its record gets offset 0.",
        delay=3,
        highlight=["p", "t1", "record", ("t1", "ada #1")],
        unless=[_lag("t1", 2)],
    ),
    Stop(
        holds("t0", "bo #1"),
        "Another key",
        "The key bo hashes to partition t0, which has its own offsets.",
        delay=3,
        highlight=["p", "t0", "record", ("t0", "bo #1")],
    ),
    Stop(
        holds("db", "bo #1"),
        "No global order",
        "bo #1 was sent after ada #1, but its consumer has finished it first.",
        delay=1,
        highlight=["c0", "c1", "db", ("db", "bo #1"), ("t1", "ada #1")],
        unless=[_processed(1)],
    ),
    Stop(
        _in_order(_processed(2)),
        "Order per key",
        "The keys are interleaved, but the records of each key are in order.",
        delay=1,
        highlight=["db", ("db", "ada #1"), ("db", "ada #2")],
        given=[holds("db", "bo #1"), holds("db", "bo #2")],
    ),
)
HOT_KEY = (
    Stop(
        _only_in_t1(_lag("t1", 3)),
        "One partition",
        "All of ada's records go to t1, and they arrive faster than c1 can process them.",
        delay=1,
        highlight=["p", "t1", "c1"],
    ),
    Stop(
        _lag("t1", 5),
        "Lag grows",
        "Five records are waiting in t1, although c0 keeps up with t0.",
        highlight=["t1", "c1", "t0", "c0", *_backlog(6, 10)],
        unless=[_lag("t0", 2)],
    ),
    Stop(
        _lag("t1", 9),
        "Hot partition",
        "The lag of t1 is nine records, and c0 is not allowed to help.",
        highlight=["t1", "c1", "c0", *_backlog(12, 20)],
        unless=[sent("record", src="t1", dst="c0")],
    ),
)
SALTED = (
    Stop(
        arrives("produce", key="ada", number=4),
        "Two partitions",
        "The records for ada are now spread over both partitions.",
        delay=1,
        highlight=["p", "t0", "t1"],
        given=[arrives("produce", key="ada", dst=partition) for partition in ("t0", "t1")],
    ),
    Stop(
        _out_of_order(_without_backlog(_processed(7))),
        "The price",
        "Both consumers keep up, but ada #8 was processed before ada #7.",
        highlight=["c0", "c1", "db", ("db", "ada #8"), ("db", "ada #7")],
        given=[_processed(8)],
    ),
)
GROWING = (
    Stop(
        holds("t1", "ada #1"),
        "Waiting",
        "ada #1 is in partition t1, behind a record that c1 is still processing.",
        delay=1,
        highlight=["t1", "c1", ("t1", "ada #1")],
        given=[_lag("t1", 2)],
        unless=[sent("apply", src="c1")],
    ),
    Stop(
        in_flight("metadata", dst="p", partitions=3),
        "Third partition",
        "The controller tells the producer that there are now three partitions.",
        highlight=["ctl", "p", "t2", "metadata"],
    ),
    Stop(
        holds("t2", "ada #2"),
        "Key moved",
        "The key ada now hashes to t2, so its two records are in different partitions.",
        delay=1,
        highlight=["p", "t1", "t2", ("t1", "ada #1"), ("t2", "ada #2")],
        unless=[_processed(1)],
    ),
    Stop(
        _processed(2),
        "Overtaking",
        "c2 has processed ada #2, while ada #1 is still unprocessed in t1.",
        delay=1,
        highlight=["t1", "c2", "db", ("t1", "ada #1"), ("db", "ada #2")],
        given=[sent("apply", src="c2", key="ada")],
        unless=[_processed(1)],
    ),
    Stop(
        _out_of_order(_processed(1)),
        "Out of order",
        "ada #1 has reached the database after ada #2.",
        delay=1,
        highlight=["c1", "db", ("db", "ada #1"), ("db", "ada #2")],
    ),
)
TWO_CLIENTS = (
    Stop(
        arrives("produce", src="java", dst="t1"),
        "Java client",
        "The Java client hashed the key ada, and chose t1.",
        delay=1,
        highlight=["java", "t1", ("t1", "ada #1")],
    ),
    Stop(
        arrives("produce", src="py", dst="t0"),
        "Python client",
        "The Python client hashed the same key differently, and chose t0.",
        delay=1,
        highlight=["py", "t0", ("t0", "ada #2"), ("t1", "ada #1")],
    ),
    Stop(
        _out_of_order(_processed(1)),
        "Out of order",
        "The consumer of t1 was slower, so ada #1 was processed after ada #2.",
        delay=1,
        highlight=["c1", "db", ("t1", "ada #1"), ("db", "ada #1"), ("db", "ada #2")],
    ),
)
