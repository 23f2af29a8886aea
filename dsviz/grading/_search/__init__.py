"""Searches for a run in which a submission breaks a rule. See docs/search.md."""

from dsviz.check.explorer.model import FaultModel, Links, Nodes, between
from dsviz.check.explorer.recipes import starts
from dsviz.grading._search.extremes import (
    PREFIXES,
    TIMES,
    backlogs,
    long_outages,
    long_runs,
    lost_kinds,
    odd_values,
)
from dsviz.grading._search.runs import Search

__all__ = [
    "PREFIXES",
    "TIMES",
    "FaultModel",
    "Links",
    "Nodes",
    "Search",
    "backlogs",
    "between",
    "long_outages",
    "long_runs",
    "lost_kinds",
    "odd_values",
    "starts",
]
