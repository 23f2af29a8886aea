"""What the runs of lab 24 are checked for, and the rule that each property belongs to."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from functools import partial
from numbers import Real

from dsviz.check.liveness import last_fault
from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.rate_limiting.demos import GATEWAYS
from dsviz.concepts.rate_limiting.lab._allowance import Allowance
from dsviz.concepts.rate_limiting.lab._cluster import (
    BURST_SECONDS,
    EVERY,
    LEASE,
    LIMIT,
    MEASURED,
    RESERVE,
    SETTLE,
    SPARE,
)
from dsviz.grading.kit import Rule
from dsviz.grading.properties import no_errors
from dsviz.sim.faults import Delay, Partition, Reorder
from dsviz.trace import Trace

SHARE, AVAILABLE = "gateways stay within their shares", "the reserve is always available"
FAIR, TOTAL = "shares follow the traffic", "shares fit the limit"
EXPIRES, EMPTY, REMEMBERS = "leases end", "restarts create no tokens", "grants outlast a restart"

SLACK = 0.5  # tokens that a gateway may be ahead of its allowance
STARVED = 120.0  # ms without an admission, in which the reserve yields more than one token
ENOUGH = 0.8  # of a fair share
ROUNDING = 1e-6


def _violation(step: Step, name: str, did: str, but: str, tag: str) -> Verdict:
    return replace(step.violates(name, did, but), tag=tag)


def _within_allowance(name: str, trace: Trace) -> Verdict:
    """Check admissions against the grants received.

    SHARE overlooks expiry and restarts, and EXPIRES overlooks restarts, so that the first of the
    three properties to fail names the rule that was broken.
    """
    allowances: dict[str, Allowance] = {}
    sent: dict[tuple[str, object], float] = {}  # the true time of each renewal, by its asked_at
    for step in timeline(trace):
        if step.sends("renew"):
            sent[step.node, field(step.data, "asked_at", Real)] = step.time
        elif step.what == "start" and step.node in GATEWAYS:
            empty = name == EMPTY and step.node in allowances
            allowances[step.node] = Allowance(step.time, 0 if empty else RESERVE * BURST_SECONDS)
        elif step.node in allowances and (step.receives("grant") or step.sends("ok")):
            allowance = allowances[step.node]
            allowance.advance(step.time)
            if step.sends("ok"):
                if allowance.tokens < 1 - SLACK:
                    but = _no_token(name, allowance)
                    return _violation(step, name, "admitted a request", but, "over its share")
                allowance.tokens -= 1
            else:
                share = max(RESERVE, field(step.data, "share", Real) or 0)
                began = sent.get((step.node, field(step.data, "asked_at", Real)), -LEASE)
                allowance.leases.append((began + LEASE, share))
                if name == SHARE:
                    allowance.floor = share
    return Verdict(name, "ok", "Every admitted request had a token.")


def _no_token(name: str, allowance: Allowance) -> str:
    cause = {SHARE: "", EXPIRES: "a lease had ended, and ", EMPTY: "it had restarted, and "}[name]
    return (
        f"but {cause}at its valid share of {allowance.share:g} per second it should have "
        f"only {max(0, allowance.tokens):.1f} tokens"
    )


def shares_fit_the_limit(trace: Trace, since: float = 0.0) -> Verdict:
    """Check that each grant from `since` ms on fits beside all the grants that have not expired."""
    arrived: dict[tuple[str, object], float] = {}
    grants: list[tuple[str, float, float]] = []  # gateway, share, and when its renew arrived
    started = 0.0
    for step in timeline(trace):
        if step.node != "coord":
            continue
        if step.what == "start":
            started = step.time
        elif step.receives("renew"):
            arrived.setdefault((step.data.src, field(step.data, "asked_at", Real)), step.time)
        elif step.sends("grant"):
            gateway, share = step.data.dst, field(step.data, "share", Real)
            began = arrived.get((gateway, field(step.data, "asked_at", Real)))
            if share is None or began is None:
                but = "without a numeric share and the asked_at of one of its renewals"
                return _violation(step, TOTAL, f"sent {gateway} a grant", but, "invalid grant")
            grants.append((gateway, share, began))  # it can have expired before it is sent
            grants = [one for one in grants if one[2] + LEASE > step.time + ROUNDING]
            held = _held(grants)
            if step.time >= since and sum(held.values()) > LIMIT + ROUNDING:
                recent = _held([one for one in grants if one[2] >= started])
                forgot = sum(recent.values()) <= LIMIT + ROUNDING
                each = ", ".join(f"{name} {rate:g}" for name, rate in held.items())
                but = (
                    f"{'after a restart, ' if forgot else ''}so the shares that may be in use "
                    f"({each}) add up to {sum(held.values()):g}, above the limit of {LIMIT}"
                )
                did = f"granted {gateway} a share of {share:g}"
                return _violation(step, REMEMBERS if forgot else TOTAL, did, but, "over the limit")
    return Verdict(TOTAL, "ok", "The shares never added up to more than the limit.")


def _held(grants: list[tuple[str, float, float]]) -> dict[str, float]:
    return {g: max([RESERVE, *(share for to, share, _ in grants if to == g)]) for g in GATEWAYS}


def reserve_is_available(trace: Trace) -> Verdict:
    """Check that each request gets one response at once, and that no gateway fails closed."""
    steps = timeline(trace)
    responses = Counter((step.event, step.data.re) for step in steps if step.sends("ok", "fail"))
    admitted: dict[str, float] = {}  # when each gateway last admitted a request, or started
    for step in steps:
        if step.what == "start" or step.sends("ok"):
            admitted[step.node] = step.time
        elif step.receives("get") and (count := responses[step.event, step.data.id]) != 1:
            but = f"but sent {count} responses to it instead of one"
            return _violation(step, AVAILABLE, "received a request", but, f"{count} responses")
        elif step.sends("fail") and (waited := step.time - admitted[step.node]) >= STARVED:
            but = f"although it had admitted nothing for {waited:,.0f} ms"
            return _violation(step, AVAILABLE, "rejected a request", but, "reserve unused")
    return Verdict(AVAILABLE, "ok", "Every gateway kept admitting requests.")


def shares_follow_the_traffic(trace: Trace) -> Verdict:
    """Check that the busy gateways admit most of their fair shares at the end of the run."""
    since = trace.duration - MEASURED
    busy = _steadily_busy(trace, since - SETTLE)
    admitted = Counter(s.node for s in timeline(trace) if s.sends("ok") and s.time >= since)
    for gateway in busy:
        fair = RESERVE + SPARE / len(busy)
        if admitted[gateway] < ENOUGH * fair * MEASURED / 1000 - ROUNDING:
            said = (
                f"{gateway} admitted {admitted[gateway]} requests from {since:,.0f} to "
                f"{trace.duration:,.0f} ms, but its fair share of {fair:g} per second allows "
                f"about {fair * MEASURED / 1000:.0f}"
            )
            return Verdict(FAIR, "violated", said, trace.duration, tag="share unused")
    return Verdict(FAIR, "ok", "The busy gateways used their fair shares.")


def _steadily_busy(trace: Trace, since: float) -> list[str]:
    """Return the busy gateways that reach the coordinator, or none if things are unsettled."""
    delayed = (f.ends + f.ms for f in trace.faults if isinstance(f, Delay | Reorder) and f.ends)
    steps = timeline(trace)
    lifecycle = [s.what for s in steps if s.node == "coord" and s.what in ("start", "crash")]
    if max([last_fault(trace), *delayed]) > since or lifecycle[-1] == "crash":
        return []
    requests = Counter(s.node for s in steps if s.receives("get") and s.time >= since)
    if any(count < (trace.duration - since) / EVERY - 1 for count in requests.values()):
        return []
    cut_off = {g for f in trace.faults if isinstance(f, Partition) and not f.ends for g in f.nodes}
    return sorted(set(requests) - cut_off)


within_share = partial(_within_allowance, SHARE)
leases_end = partial(_within_allowance, EXPIRES)
restarts_empty = partial(_within_allowance, EMPTY)

BASIC = (no_errors, within_share, reserve_is_available)
JUDGED = (
    no_errors,
    shares_fit_the_limit,
    within_share,
    leases_end,
    restarts_empty,
    reserve_is_available,
    shares_follow_the_traffic,
)
RULES = {
    SHARE: Rule(
        1, "Is the share one that was granted? Is time counted once, and the bucket capped?"
    ),
    AVAILABLE: Rule(2, "Is every request answered, and does the bucket keep gaining tokens?"),
    FAIR: Rule(3, "Is the whole spare rate granted to the busy gateways, and do they use it?"),
    TOTAL: Rule(4, "What is the most that each gateway may be using, if any grant can be lost?"),
    EXPIRES: Rule(5, "When did the lease begin, and what happens to the bucket when it ends?"),
    EMPTY: Rule(6, "Can a gateway that starts know how many tokens it has just spent?"),
    REMEMBERS: Rule(6, "What does the coordinator know about the grants it sent before it failed?"),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
