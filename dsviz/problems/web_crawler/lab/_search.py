"""The crawler's guarantees, and the searches for a run that breaks one."""

from __future__ import annotations

from dataclasses import replace

from dsviz.check.verdict import Verdict
from dsviz.grading._search import long_outages, long_runs, odd_values
from dsviz.grading.kit.promises import broken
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
from dsviz.problems.web_crawler.lab._web import Fetch, fetches, host_of, served
from dsviz.problems.web_crawler.lab._workloads import (
    CRAWL_MS,
    HUGE,
    HUGE_CRAWL_MS,
    everyday,
    odd_pages,
    skewed,
)
from dsviz.trace import Trace

GAP_MS = 20
ROUNDING_MS = 0.01
RECENT_MS = 60  # of work that a fault may undo


def _deadline(trace: Trace) -> float:
    start = max([calm_since(trace), *map(began, requests(trace, "crawl"))])
    return start + (HUGE_CRAWL_MS if trace.name == HUGE else CRAWL_MS)


def _violated(name: str, earlier: Fetch, later: Fetch, reason: str) -> Verdict:
    said = f"{earlier}, and {later}, {reason}"
    return Verdict(name, "violated", said, later.at, (earlier.event, later.event))


def _first_heard(trace: Trace, url: str) -> tuple[int, ...]:
    """Return the event in which a server first got a URL, as a seed or as a link."""
    for event in trace.select("deliver"):
        msg = event.data
        is_seed = (msg.src, msg.kind) == ("users", "crawl") and msg.url == url
        if is_seed or (msg.src == "web" and "value" in msg.body and url in msg.value[1]):
            return (event.seq,)
    return ()


def every_page_is_crawled(trace: Trace) -> Verdict:
    """If every seed and every link of a fetched page is fetched, so is every reachable page."""
    name = "every page is crawled"
    kept = Verdict(name, "ok", "No violation was found in this run.")
    if (deadline := _deadline(trace)) >= trace.duration:
        return kept
    due = {link: f"{url} links to it" for url, (_, to) in served(trace).items() for link in to}
    due |= {op.key: "a user submitted it" for op in answered(trace, "crawl")}
    fetched = {fetch.url for fetch in fetches(trace) if fetch.at <= deadline}
    when = f"the deadline at {deadline:,.0f} ms"
    for url, reason in due.items():
        if url not in fetched:
            said = f"{url} was not fetched by {when}, although {reason}"
            return Verdict(name, "violated", said, trace.duration, _first_heard(trace, url))
    for op in answered(trace, "lookup"):
        if op.key in due and op.result is None and began(op) >= deadline:
            said = f"{op.key} was fetched, but a lookup after {when} returned None"
            return broken(name, trace, said, op)
    return kept


@guarantee("lookups are correct")
def lookups_are_correct(trace: Trace) -> Violations:
    titles = {url: title for url, (title, _) in served(trace).items()}
    lookups = sorted(answered(trace, "lookup"), key=acknowledged)
    first = {op.key: op for op in reversed(lookups) if op.result is not None}
    for op in lookups:
        said = f"the lookup of {op.key} that began at {began(op):,.0f} ms returned {op.result!r}"
        if op.result not in (None, titles.get(op.key)):
            yield f"{said}, which is neither None nor the title that web sent", op
        elif op.result is None and (at := acknowledged(first.get(op.key, op))) < began(op):
            yield f"{said}, but another returned its title at {at:,.0f} ms", first[op.key], op


def fetches_are_polite(trace: Trace) -> Verdict:
    """Two fetches from one host keep their distance, even during faults."""
    name = "fetches are polite"
    latest: dict[str, Fetch] = {}
    for fetch in fetches(trace):
        previous = latest.get(host_of(fetch.url))
        if previous and fetch.at - previous.at < GAP_MS - ROUNDING_MS:
            return _violated(name, previous, fetch, f"less than {GAP_MS} ms later")
        latest[host_of(fetch.url)] = fetch
    return Verdict(name, "ok", "Every host had its gap between fetches.")


def progress_is_kept(trace: Trace) -> Verdict:
    """A fault repeats only recent work, and the crawl ends."""
    name, deadline = "progress is kept", _deadline(trace)
    fault = min((one.at for one in trace.faults), default=float("inf"))
    first: dict[str, Fetch] = {}
    for fetch in fetches(trace):
        earlier = first.setdefault(fetch.url, fetch)
        if earlier.at + RECENT_MS < fault < fetch.at:
            reason = f"although the first fault began only at {fault:,.0f} ms"
            return _violated(name, earlier, fetch, reason)
        if earlier is not fetch and fetch.at > deadline:
            return _violated(name, earlier, fetch, f"after the deadline at {deadline:,.0f} ms")
    return Verdict(name, "ok", "No finished page was fetched again.")


GUARANTEES = (
    no_errors,
    servers_have_no_disk,
    fetches_are_polite,
    lookups_are_correct,
    requests_complete,
    every_page_is_crawled,
    progress_is_kept,
)
MODEL = fault_model()
_EVERYDAY = search("everyday", everyday, MODEL, GUARANTEES, runs=150)
SEARCHES = (
    _EVERYDAY,
    search("skewed", skewed, MODEL, GUARANTEES, runs=150),
    odd_values(_EVERYDAY, 15, cluster=odd_pages),
    long_runs(_EVERYDAY, 10, times=5, bursts=False),  # the text allows more time, but no more pages
    replace(_EVERYDAY, name="repeated requests", runs=45, probes=("crawl", "lookup")),
    long_outages(_EVERYDAY, 15),
    network_faults(_EVERYDAY, 100),
)
