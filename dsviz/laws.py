"""Closed forms and published numbers that the lessons reproduce, each with its source.

Times are ms. A number that was published is a `Published`, with where it was read, so that a
lesson can print the source beside it and a test can check that it has one.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from math import comb

from dsviz.errors import DsvizError

#: "Probabilistically Bounded Staleness for Practical Partial Quorums".
PBS_PAPER = "Bailis et al., PVLDB 5(8), 2012"


@dataclass(frozen=True)
class Published:
    """A number as somebody printed it, and where."""

    value: float
    unit: str
    source: str

    def __str__(self) -> str:
        return f"{self.value:,} {self.unit} ({self.source})"


#: P(a read right after the commit returns it), N = 3, R = W = 1.
PBS_AT_ONCE = {
    "lnkd-ssd": Published(97.4, "%", f"{PBS_PAPER}, section 5.6"),
    "lnkd-disk": Published(43.9, "%", f"{PBS_PAPER}, section 5.6"),
    "ymmr": Published(89.3, "%", f"{PBS_PAPER}, section 5.6"),
}


def must_intersect(N: int, R: int, W: int) -> bool:
    """Return whether every set of R replicas meets every set of W of N: the pigeonhole R + W > N.

    Raises DsvizError unless 1 <= R, W <= N.
    """
    _check_quorum(N, R, W)
    return R + W > N


def availability(N: int, needed: int, p: float) -> float:
    """Return P(at least `needed` of N nodes are up), each up with probability p, independently.

    The upper tail of the binomial distribution. Raises DsvizError for p outside 0 to 1.
    """
    if not 0.0 <= p <= 1.0:
        raise DsvizError(f"p={p!r} must be a probability between 0 and 1")
    return sum(comb(N, up) * p**up * (1 - p) ** (N - up) for up in range(needed, N + 1))


def majority_availability(N: int, p: float) -> float:
    """Return P(at least a majority of N nodes is up): `availability` with N // 2 + 1 needed."""
    return availability(N, N // 2 + 1, p)


def _check_quorum(N: int, R: int, W: int) -> None:
    for name, value in (("R", R), ("W", W)):
        if not 1 <= value <= N:
            raise DsvizError(f"{name}={value!r} must be between 1 and N={N}")


def percentile(values: Sequence[float], share: float) -> float:
    """Return the smallest value that at least `share` of the values do not exceed.

    Raises DsvizError for no values or a share outside 0 to 1.
    """
    if not values or not 0.0 <= share <= 1.0:
        raise DsvizError(
            f"percentile needs at least one value and a share between 0 and 1, not {share!r}"
        )
    ordered = sorted(values)
    rank = -int(-share * len(ordered) // 1)  # ceiling
    return ordered[max(rank, 1) - 1]
