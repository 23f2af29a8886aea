"""The laws of lesson 13: what a batch holds, what it costs to wait, what a broker can take.

All times are ms, rates are records a second.
"""

from __future__ import annotations

import json
import zlib
from collections.abc import Sequence
from random import Random


def wire_bytes(sizes: Sequence[int] = (1, 10, 100, 1000)) -> dict[str, float]:
    """Return how many bytes a record takes on the wire, in compressed batches of these sizes.

    The records are events as an application logs them, 150 bytes of JSON. Each batch has a header
    of 61 bytes (Kafka's record batch, version 2).
    """
    random, texts = Random("events"), []
    for i in range(max(sizes)):
        event = {
            "event_id": f"{random.getrandbits(48):012x}",
            "time": f"2026-01-05T10:{i // 60 % 60:02}:{i % 60:02}.{random.randrange(1000):03}Z",
            "user": random.randrange(100_000),
            "action": random.choice(["view", "search", "add_to_cart", "buy"]),
            "page": f"/products/{random.randrange(500)}",
            "ms": random.randrange(20, 900),
        }
        texts.append(json.dumps(event))
    packed = {n: len(zlib.compress("".join(texts[:n]).encode(), 6)) for n in sizes}
    return {f"{n:,} a batch": round((61 + size) / n) for n, size in packed.items()}
