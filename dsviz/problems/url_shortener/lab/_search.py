"""The shortener's guarantees, and the searches for a run that breaks one."""

from __future__ import annotations

from dataclasses import replace

from dsviz.grading._search import long_outages, long_runs, odd_values
from dsviz.grading.properties import no_errors
from dsviz.problems._faults import fault_model, network_faults, search
from dsviz.problems._properties import (
    Violations,
    acknowledged,
    answered,
    began,
    calm_since,
    guarantee,
    requests,
    requests_complete,
    servers_have_no_disk,
)
from dsviz.problems.url_shortener.lab._workloads import (
    STALE_MS,
    everyday,
    is_code,
    many_links,
    viral,
    waves,
)
from dsviz.sim.faults import Crash
from dsviz.trace import Trace
from dsviz.trace._history import Operation


def _resolve(op: Operation) -> str:
    return f"the resolve of {op.key} that began at {began(op):,.0f} ms returned {op.result!r}"


@guarantee("codes are unique")
def codes_are_unique(trace: Trace) -> Violations:
    first: dict[str, Operation] = {}
    for op in sorted(answered(trace, "shorten"), key=acknowledged):
        got = f"{op.key} got the code {op.result!r} at {acknowledged(op):,.0f} ms"
        if not is_code(op.result):
            yield f"{got}, which is not a string of three digits", op
        elif (other := first.setdefault(op.result, op)).key != op.key:
            yield (
                f"{got}, which {other.key} already got at {acknowledged(other):,.0f} ms",
                other,
                op,
            )


@guarantee("links resolve")
def links_resolve(trace: Trace) -> Violations:
    links = {op.result: op for op in answered(trace, "shorten")}
    urls = [None, *(op.key for op in requests(trace, "shorten"))]
    deleted = {op.key: began(op) for op in reversed(requests(trace, "delete"))}
    for op in answered(trace, "resolve"):
        link = links.get(op.key)
        if link is None or began(op) < acknowledged(link):
            if op.result not in urls:
                yield f"{_resolve(op)}, which no user has submitted", op
        elif op.result != link.key:
            is_deleted = deleted.get(op.key, trace.duration) < acknowledged(op)
            if op.result is not None or not is_deleted:
                at = acknowledged(link)
                yield f"{_resolve(op)}, but {link.key} got that code at {at:,.0f} ms", link, op


@guarantee("deleted links stop working")
def deleted_links_stop_working(trace: Trace) -> Violations:
    calm = calm_since(trace)
    for delete in answered(trace, "delete"):
        at = acknowledged(delete)
        for op in answered(trace, "resolve"):
            is_late = op.key == delete.key and began(op) >= max(at, calm) + STALE_MS
            if is_late and op.result is not None:
                yield f"{_resolve(op)}, but its delete was acknowledged at {at:,.0f} ms", delete, op


GUARANTEES = (
    no_errors,
    servers_have_no_disk,
    codes_are_unique,
    links_resolve,
    deleted_links_stop_working,
    requests_complete,
)
MOST_CRASHES = 15  # each may cost a design some of the few codes
MODEL = replace(
    fault_model(),
    allows=lambda faults: sum(isinstance(one, Crash) for one in faults) <= MOST_CRASHES,
)
_EVERYDAY = search("everyday", everyday, MODEL, GUARANTEES, runs=550)
_VIRAL = search("viral", viral, MODEL, GUARANTEES, runs=200)
SEARCHES = (
    _EVERYDAY,
    _VIRAL,
    odd_values(
        _EVERYDAY, 20, keys=[f"example.com/{path}" for path in ("", "1", "10", "1/", "1:0")]
    ),
    long_runs(_EVERYDAY, 16, many_links, bursts=False),
    search("waves", waves, MODEL, GUARANTEES, runs=80),
    long_outages(_EVERYDAY, 15),
    network_faults(_VIRAL, 200),
)
