"""The formulas of lesson 11, in ms: how long an election takes, and how long a commit does."""

from __future__ import annotations


def election_ms(
    timeout: float, randomness: float, heartbeat: float, delay: float, servers: int = 5
) -> float:
    """Return the mean time from the death of a leader until the next one leads.

    The last heartbeat left half a period ago, on average, and the followers began to wait when it
    arrived, one `delay` later. The first of the n - 1 that are left gives up after T + R/n, because
    that is the mean of the smallest of n - 1 waits that are equally likely up to R. Then its
    question and the answers take a round trip. Split votes are left out: they are rare while R is
    much longer than a round trip (Ongaro & Ousterhout 2014, section 9.3).
    """
    return timeout + randomness / servers - heartbeat / 2 + 3 * delay
