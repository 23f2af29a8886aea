"""The formulas of lesson 04: how stale a partial quorum is. Times are ms."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import comb
from random import Random
from typing import Protocol

from dsviz.laws import PBS_PAPER, Published, percentile

#: When 99.9 % of reads return the last write, N = 3, R = W = 1, YMMR.
PBS_YMMR_VISIBLE = Published(1364, "ms", f"{PBS_PAPER}, table 4")


def miss_probability(N: int, R: int, W: int) -> float:
    """Return P(a random read set of R misses a random write set of W of N replicas).

    C(N-W, R) / C(N, R): the chance that all R are among the N - W that have no copy yet.
    Source: Bailis et al. 2012, equation 1.
    """
    return comb(N - W, R) / comb(N, R)


def within_k_versions(N: int, R: int, W: int, k: int) -> float:
    """Return P(a read returns one of the last k versions): 1 - miss_probability ** k.

    k-staleness of Bailis et al. 2012, equation 2: k independent writes must all be missed.
    """
    return 1.0 - miss_probability(N, R, W) ** k


class Drawable(Protocol):
    """What `wars` needs of a latency distribution: `dsviz.latency` has them."""

    def draw(self, u: float) -> float:
        """Map a uniform draw to ms."""
        ...


@dataclass(frozen=True)
class Wars:
    """Outcome of many simulated trials of one write followed by one read; all times in ms.

    `needed[i]` is how long after its commit trial i's write stays invisible to the read quorum
    (0 or less: visible at once).
    """

    reads: tuple[float, ...]
    writes: tuple[float, ...]
    needed: tuple[float, ...]

    def consistent(self, after: float = 0.0) -> float:
        """Return P(a read that begins `after` ms after the commit returns the write)."""
        return sum(t <= after for t in self.needed) / len(self.needed)

    def visible(self, share: float = 0.999) -> float:
        """Return the time in ms after which `share` of reads return the write."""
        return max(0.0, percentile(self.needed, share))


def wars(
    latencies: Sequence[Drawable], N: int, R: int, W: int, trials: int = 10_000, seed: int = 0
) -> Wars:
    """Return a Monte Carlo of the WARS model of Bailis et al. 2012, section 4.1.

    `latencies` are the distributions of write, acknowledgment, read and response. A write
    commits when the W fastest of (write + acknowledgment) are back. A read that begins t ms
    later takes the first R of (read + response), and sees the write if one of these replicas had
    received it: commit + t + read >= write.
    """
    uniform = Random(f"{seed}/wars").random
    write, ack, read, response = (latency.draw for latency in latencies)
    reads, writes, needed = [], [], []
    for _ in range(trials):
        arrive = [write(uniform()) for _ in range(N)]
        commit = sorted(w + ack(uniform()) for w in arrive)[W - 1]
        asked = [read(uniform()) for _ in range(N)]
        answers = sorted((asked[i] + response(uniform()), i) for i in range(N))[:R]
        writes.append(commit)
        reads.append(answers[-1][0])
        needed.append(min(arrive[i] - asked[i] for _, i in answers) - commit)
    return Wars(tuple(reads), tuple(writes), tuple(needed))
