"""The formulas of lesson 06."""

from __future__ import annotations

from itertools import count, takewhile


def time_in_system(load: float, choices: int) -> float:
    """Return the mean time from request to answer, in mean service times: Σ ρ^((dⁱ − d)/(d − 1)).

    Each server is busy a share `load` of the time, and each request goes to the shortest of
    `choices` lines, drawn by chance; for very many servers. Source: Mitzenmacher, "The Power of Two
    Choices in Randomized Load Balancing", IEEE TPDS 12(10), 2001.
    """
    if choices == 1:
        return 1 / (1 - load)
    terms = (load ** ((choices**i - choices) / (choices - 1)) for i in count(1))
    return sum(takewhile(lambda term: term > 1e-12, terms))
