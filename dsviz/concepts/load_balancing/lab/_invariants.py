"""The rules of lab 06, checked by keeping the same records as the balancer.

The text leaves some choices open, such as whether a failure during a cooldown extends it. A server
whose readiness depends on such a choice may be counted either way.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import combinations
from math import comb, inf
from typing import NamedTuple

from dsviz.check.verdict import Verdict
from dsviz.grading.kit.deeds import SENT
from dsviz.trace import Message, Trace

SERVERS = ("s1", "s2", "s3", "s4", "s5", "s6")
PATIENCE, LIMIT, REST = 40, 3, 100  # as the notebook gives them
PRICE, MOST = 10, 30
#: An idle server wins about one pick in six, so chance alone passes it over this often in fewer
#: than one case in ten million. A limit in ms would depend on how many requests arrive.
PASSED_OVER = 100
#: In a panic, at least two draws in five have no allowed server in them.
AVOIDED = 30
EXACTLY = 1e-6  # ms: at a boundary, both answers are right

LESS_BUSY = "the less busy of two"
RESTS = "a failing server rests"
ONE_TRY = "one try after a rest"
RETURNS = "a rested server is tried again"
ALL_ASKED = "with too few ready, any server is asked"
RETRIES = "retry when it can help"
RESPONDS = "every request gets its response"
TIMES_OUT = "attempts time out"
UNUSED = "healthy servers get requests"
#: The step that introduces each property.
STEPS = {
    RESPONDS: 1,
    UNUSED: 1,
    LESS_BUSY: 2,
    TIMES_OUT: 3,
    RESTS: 4,
    RETURNS: 5,
    ONE_TRY: 6,
    ALL_ASKED: 7,
    RETRIES: 8,
}
DEADLINE_STEP, BUDGET_STEP = 9, 10
LABELS = {
    LESS_BUSY: "two choices",
    RESTS: "failing servers are ejected",
    ONE_TRY: "one trial request after a cooldown",
    RETURNS: "ejected servers get a trial request",
    ALL_ASKED: "panic threshold",
    RETRIES: "retry when it can help",
}

Breach = tuple[str, str]  # the property, and what happened


class Try(NamedTuple):
    """A request that is at a server."""

    server: str
    deadline: float
    sent: float


@dataclass
class _Server:
    """What the balancer knows of a server."""

    errors: int = 0
    ends: tuple[float, ...] = ()  # when its cooldown may end, as each failure may restart it
    latest: float = 0.0  # the last of those
    passed_over: float = 0
    trials: bool = True  # whether a half-open server is limited to one request
    flying: list[float] = field(default_factory=list)  # when each of its tries was sent

    def ended(self, at: float, well: bool, limit: float) -> None:
        """Note how a try ended."""
        self.errors, self.passed_over = 0 if well else self.errors + 1, 0
        if well:
            self.ends, self.latest = (), 0.0
        elif self.errors >= limit:
            self.latest = at + REST
            self.ends = (*(end for end in self.ends if at < end + EXACTLY), self.latest)

    def ready(self, at: float) -> bool | None:
        """Whether it may get a request, or None if either answer is right."""
        if not self.latest:
            return True
        if at < self.ends[0] - EXACTLY:
            return False
        if self.trials and any(sent > self.latest for sent in self.flying):
            return False
        return True if at > self.latest + EXACTLY and not self.flying else None


def follows_the_rules(trace: Trace, step: int = 3) -> Verdict:
    """Check each choice and each retry. Part 2 adds the circuit breakers, and part 3 retries."""
    return follows_the_steps(trace, (STEPS[TIMES_OUT], STEPS[ALL_ASKED], BUDGET_STEP)[step - 1])


def follows_the_steps(trace: Trace, step: int, spread: bool = False) -> Verdict:
    """Check what has been introduced by a step. With `spread`, no healthy server may be ignored."""
    for at, event, (name, sentence) in _breaches(trace, step, spread):
        if step >= STEPS[name] and (spread or name != UNUSED):
            said = f"At {at:,.0f} ms {sentence}"
            return Verdict(name, "violated", said, at, (event,), label=LABELS.get(name, name))
    return Verdict("follows the rules", "ok", "Each request went to a server that could take it.")


def _attempts(trace: Trace) -> dict[int, Message]:
    """Return the balancer's attempts, by the event that caused each."""
    messages = trace.select(SENT)
    attempts = {row.cause: row.data for row in messages if row.data.kind == "work"}
    recorded = {row.data.id for row in messages}
    for row in trace.select("queued"):
        if row.node in SERVERS and row.data not in recorded:
            # The trace has only the id of a message that is still queued at the end. It got no
            # response, so any unused number will do.
            work = Message.of("work", "lb", row.node, row.data, None, {"number": -row.data})
            attempts.setdefault(row.cause, work)
    return attempts


def _breaches(trace: Trace, step: int, spread: bool) -> Iterator[tuple[float, int, Breach]]:
    """Yield when, and in which event, the balancer breaks a rule."""
    sent = _attempts(trace)
    replies: dict[int, list[str]] = {}  # by what caused them
    for row in trace:
        if row.what in SENT and (row.data.src, row.data.dst) == ("lb", "users"):
            replies.setdefault(row.cause, []).append(row.data.kind)
    servers = {name: _Server(trials=step >= STEPS[ONE_TRY]) for name in SERVERS}
    limit = LIMIT if step >= STEPS[RESTS] else inf
    tries, credit, avoided = dict[int, Try](), MOST, 0
    for at, seq, what, node, _, data, *_ in trace.rows:
        if node != "lb" or what not in ("deliver", "timer"):
            continue
        failed, work, replied = "", sent.get(seq), replies.get(seq, [])
        oldest = next(iter(tries.values()), None)
        if oldest and oldest.sent + PATIENCE < at - EXACTLY:
            late = f"the attempt sent to {oldest.server} at {oldest.sent:,.0f} ms had no response"
            yield at, seq, (TIMES_OUT, f"{late}, and had not timed out")
        if what == "deliver" and data.kind == "get":
            credit, deadline = min(MOST, credit + 1), data.deadline
            if work is None or work.dst not in servers:
                yield at, seq, (RESPONDS, "lb received a request, but sent it to no server")
        else:
            due = (n for n, one in tries.items() if abs(one.sent + PATIENCE - at) < EXACTLY)
            number = data.number if what == "deliver" else next(due, 0)
            if what == "timer" and number not in tries and "fail" in replied:
                yield at, seq, (TIMES_OUT, f"lb timed out an attempt, but not after {PATIENCE} ms")
            if number not in tries or (what == "timer" and data != "timeout"):
                continue
            failed, deadline, since = tries.pop(number)
            well = what == "deliver" and data.kind == "done"
            servers[failed].flying.remove(since)
            servers[failed].ended(at, well, limit)
            if said := _wrong_response(failed, well, work, replied):
                yield at, seq, (RESPONDS if what == "deliver" else TIMES_OUT, said)
            if well:
                continue
            if said := _wrong_retry(failed, work, deadline - at, credit, step):
                yield at, seq, (RETRIES, said)
            credit -= PRICE if work is not None else 0
        if work is not None and work.dst in servers:
            if breach := _wrong_choice(servers, at, work.dst, failed):
                yield at, seq, breach
            if breach := _passed_over(servers, at, work.dst, failed, step):
                yield at, seq, breach
            allowed = [name for name, server in servers.items() if server.ready(at) is not False]
            if spread and 2 * len(allowed) < len(SERVERS):
                avoided = avoided + 1 if work.dst in allowed else 0
                if avoided == AVOIDED:
                    said = f"lb had made {AVOIDED} attempts with fewer than three servers allowed"
                    yield at, seq, (ALL_ASKED, f"{said}, and had sent none to the others")
            tries[work.number] = Try(work.dst, deadline, at)
            servers[work.dst].flying.append(at)


def _wrong_response(server: str, ok: bool, work: Message | None, replied: list[str]) -> str | None:
    if (not ok or work is None) and replied == (["ok"] if ok else [] if work else ["fail"]):
        return None
    answer = " and ".join(f"“{kind}”" for kind in replied) or "nothing"
    said = f"an attempt at {server} {'succeeded' if ok else 'failed'}, and lb replied {answer}"
    return f"{said} although it also retried" if work else said


def _wrong_retry(
    failed: str, work: Message | None, left: float, credit: int, step: int
) -> str | None:
    if work is None:
        could = left > PATIENCE + EXACTLY and credit >= PRICE
        said = f"an attempt at {failed} failed, and lb gave up with {left:,.0f} ms left"
        said += f" and {credit} tokens" if step >= BUDGET_STEP else ""
        return said if could else None
    if left < PATIENCE - EXACTLY and step >= DEADLINE_STEP:
        return f"lb retried only {left:,.0f} ms before the deadline"
    if credit < PRICE and step >= BUDGET_STEP:
        return f"lb retried with only {credit} of the {PRICE} tokens that it costs"
    said = f"lb retried on {failed}, where the request had just failed"
    return said if work.dst == failed else None


def _wrong_choice(servers: dict[str, _Server], at: float, to: str, failed: str) -> Breach | None:
    """Return what is wrong with a choice, unless some way to count the ready servers allows it."""
    ready = [name for name, server in servers.items() if server.ready(at)]
    either = [name for name, server in servers.items() if server.ready(at) is None]
    ways = (more for count in range(len(either) + 1) for more in combinations(either, count))
    found = [_wrong_among(servers, [*ready, *more], at, to, failed) for more in ways]
    first, last = found[0], found[-1]
    if not all(found):
        return None
    return first if first and first[0] == ALL_ASKED else last


def _wrong_among(
    servers: dict[str, _Server], ready: list[str], at: float, to: str, failed: str
) -> Breach | None:
    few, chosen = 2 * len(ready) < len(SERVERS), servers[to]
    allowed, busy = SERVERS if few else ready, f"with {len(chosen.flying)} in flight"
    if to not in allowed and at < chosen.latest:
        said = f"lb chose {to}, ejected after {chosen.errors} consecutive failures, although "
        return RESTS, f"{said}{len(ready)} of 6 were allowed"
    if to not in allowed:
        return ONE_TRY, f"lb chose {to} {busy}, although its breaker was half-open"
    others = [len(servers[name].flying) for name in allowed if name not in (to, failed)]
    if len(chosen.flying) <= max(others, default=inf):
        return None
    said = f"lb chose {to} {busy}, the busiest available server"
    if few:
        return ALL_ASKED, f"{said}; only {len(ready)} of 6 were allowed, so all were available"
    return LESS_BUSY, said


def _passed_over(
    servers: dict[str, _Server], at: float, to: str, failed: str, step: int
) -> Breach | None:
    ready = [name for name, server in servers.items() if server.ready(at)]
    available = SERVERS if 2 * len(ready) < len(SERVERS) else ready
    loads = [len(servers[name].flying) for name in available if name != failed]
    for name, server in servers.items():
        if name == to or name not in ready:
            server.passed_over = 0
        elif server.latest or step < STEPS[LESS_BUSY]:
            server.passed_over += 1
        else:  # it may lose every tie, so an attempt counts less if few draws would favor it
            wins = sum(load > len(server.flying) for load in loads)
            server.passed_over += min(1, len(SERVERS) * wins / comb(len(loads), 2))
        # A finished balancer ejects servers even in the runs of the steps before its breakers.
        if server.passed_over >= PASSED_OVER and server.errors < LIMIT:
            return UNUSED, f"{name} had got none of the last {PASSED_OVER} attempts"
        if server.passed_over >= PASSED_OVER and server.latest:
            said = (
                f"{name} still had no trial request. Its cooldown ended at {server.latest:,.0f} ms"
            )
            return RETURNS, f"{said}, {PASSED_OVER} attempts earlier"
    return None
