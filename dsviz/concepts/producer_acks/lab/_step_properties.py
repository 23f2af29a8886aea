"""The properties that only the steps of lab 12 check, so that a mistake fails its own step."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from dsviz.check.timeline import Step, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.producer_acks.lab._invariants import BROKERS, MIN
from dsviz.grading._checking.long_runs import eventual
from dsviz.grading._checking.required_parts import relies_on
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.sim.faults import Crash, Cut
from dsviz.trace import Trace

LAG_MAX = 150  # ms

ANSWERED = "only current fetches are answered"
SERVED = "every current fetch is answered"
RECORDED = "only current fetches are recorded"
ONCE = "a request is acknowledged once"
AT_ONCE = "committed records are acknowledged at once"
RISES = "the high watermark never falls"
ACKNOWLEDGED = "records are acknowledged"
REMOVED = "slow followers are removed"
PROPOSED = "proposals are justified"
PATIENT = "only slow followers are removed"
UNBLOCKED = "records are acknowledged without a slow follower"
TOO_FEW = "a small ISR commits nothing"
REFUSES = "a small ISR refuses records"
REFUSED = "a refused record is not appended"
REJOINED = "followers rejoin"
REPEATED = "a proposal is repeated until it is settled"
SETTLED = "no proposal is abandoned"
ONE_PROPOSAL = "one proposal in each epoch"
GRANTED = "current proposals are accepted"
REMEMBERED = "the controller remembers its epoch"

STEP_RULES = {
    ANSWERED: Rule(1, "Which fetches should get records, and which should be ignored?"),
    RECORDED: Rule(
        1, "The dictionary should have each follower's offset from this epoch only.", step_only=True
    ),
    ONCE: Rule(2, "Is a request still waiting after you have answered it?", step_only=True),
    AT_ONCE: Rule(2, "Do you remove requests from the list that you loop over?", cost=True),
    RISES: Rule(2, "In a new epoch, every follower counts as having no records until it fetches."),
    ACKNOWLEDGED: Rule(6, "What is this record waiting for? Compare the logs with the ISR."),
    REMOVED: Rule(
        4, "A follower that keeps fetching may still be behind. When did it catch up?", cost=True
    ),
    UNBLOCKED: Rule(
        4, "What is this record waiting for? Compare the logs with the ISR.", cost=True
    ),
    PATIENT: Rule(5, "Which brokers belong in the proposal, and in which order?", cost=True),
    PROPOSED: Rule(5, "Which brokers belong in the proposal, and in which order?", step_only=True),
    TOO_FEW: Rule(2, "Can your high watermark rise while the ISR is below the minimum?"),
    REFUSES: Rule(
        2,
        "Refuse exactly when the ISR is below the minimum, and then do nothing else.",
        step_only=True,
    ),
    REFUSED: Rule(9, "After a refusal, do nothing else with that record."),
    REJOINED: Rule(6, "What does the leader do when a follower outside the ISR has caught up?"),
    REPEATED: Rule(
        5, "No new epoch has answered the proposal. What sends it again?", step_only=True
    ),
    SETTLED: Rule(5),
    ONE_PROPOSAL: Rule(5, "The controller may still accept the first proposal.", step_only=True),
    GRANTED: Rule(
        7,
        "A current proposal must lead to a higher epoch, which is then announced.",
        step_only=True,
    ),
    REMEMBERED: Rule(7, "Was the new epoch in the state that you saved?"),
}
STEP_RULES[SERVED] = replace(STEP_RULES[ANSWERED], step_only=True)


@dataclass
class _Epoch:
    """What a broker has been told in its current epoch, and has done since."""

    number: int = 0
    isr: tuple[str, ...] = ()
    since: float = 0.0
    fetched: dict[str, list[int]] = field(default_factory=dict)
    caught_up: dict[str, float] = field(default_factory=dict)
    proposal: tuple[str, ...] = ()

    def lag(self, follower: str, now: float) -> float:
        return now - self.caught_up.get(follower, self.since)


def _brokers(trace: Trace) -> Iterator[tuple[Step, _Epoch]]:
    """Yield the steps of brokers that never restart, each with that broker's epoch."""
    epochs = {name: _Epoch() for name in BROKERS}
    for step in (step for step in timeline(trace) if step.node in BROKERS):
        epoch, msg = epochs[step.node], step.data
        if step.receives("role") and msg.epoch > epoch.number:
            epoch = epochs[step.node] = _Epoch(msg.epoch, tuple(msg.isr), step.time)
        elif step.receives("fetch") and msg.epoch == epoch.number:
            epoch.fetched.setdefault(msg.src, []).append(msg.offset)
        elif step.sends("records") and not msg.records:
            epoch.caught_up[msg.dst] = step.time
        elif step.sends("alter_isr"):
            epoch.proposal = epoch.proposal or tuple(msg.isr)
        yield step, epoch


def _ok(name: str) -> Verdict:
    return Verdict(name, "ok", f"In this run, {name}.")


def _replies(trace: Trace, kind: str) -> set[int]:
    return {step.data.re for step in timeline(trace) if step.sends(kind)}


def stale_fetches_are_ignored(trace: Trace) -> Verdict:
    """Check that the leader sends no records for a fetch of another epoch."""
    answered = _replies(trace, "records")
    for step, epoch in _brokers(trace):
        msg = step.data
        if step.receives("fetch") and msg.epoch != epoch.number and msg.id in answered:
            did = f"received a fetch of epoch {msg.epoch} from {msg.src}"
            return step.violates(ANSWERED, did, f"in epoch {epoch.number}, and answered it")
    return _ok(ANSWERED)


def fetches_are_answered(trace: Trace) -> Verdict:
    """Check that every current fetch gets records. A finished broker may long-poll instead."""
    answered = _replies(trace, "records")
    for step, epoch in _brokers(trace):
        msg = step.data
        if step.receives("fetch") and msg.epoch == epoch.number and msg.id not in answered:
            did = f"received a fetch of epoch {msg.epoch} from {msg.src}"
            but = f"in epoch {epoch.number}, and did not answer it"
            return replace(step.violates(ANSWERED, did, but), label=SERVED)
    return _ok(SERVED)


def offsets_are_recorded(trace: Trace) -> Verdict:
    """Check the offsets that the leader reports when it is inspected."""
    for step, epoch in _brokers(trace):
        for follower in BROKERS[1:] if step.sends("ok") else ():
            found = step.data.value
            found = found.get(follower) if hasattr(found, "get") else found
            offsets = epoch.fetched.get(follower, [0])
            if found not in (offsets[-1], max(offsets)):
                but = f"but the fetches of epoch {epoch.number} show {offsets[-1]}"
                return step.violates(RECORDED, f"had the offset {found} for {follower}", but)
    return _ok(RECORDED)


def acknowledged_once(trace: Trace) -> Verdict:
    """Check that no request gets two acknowledgments."""
    answered = set()
    for step in (step for step in timeline(trace) if step.sends("stored")):
        if step.data.re in answered:
            return step.violates(ONCE, "sent “stored”", "for a request that it had answered before")
        answered.add(step.data.re)
    return _ok(ONCE)


def acknowledged_at_once(trace: Trace) -> Verdict:
    """Check that b1 answers every request below its high watermark before it does anything else."""
    committed = answered = 0
    for step in (step for step in timeline(trace) if step.node == "b1"):
        answered += step.sends("stored")
        if step.what == "state":
            committed = dict(step.data).get("high_watermark", committed)
        elif step.what == "deliver" and answered < committed:
            but = f"although its high watermark was {committed}"
            return step.violates(AT_ONCE, f"had acknowledged {answered} of the records", but)
    return _ok(AT_ONCE)


def high_watermark_rises(trace: Trace) -> Verdict:
    """Check the high watermark of b1, which leads for as long as it runs."""
    highest = 0
    for step in timeline(trace):
        if step.what == "state" and step.node == "b1":
            now = dict(step.data).get("high_watermark", highest)
            if now < highest:
                return step.violates(
                    RISES, "lowered its high watermark", f"from {highest} to {now}"
                )
            highest = now
    return _ok(RISES)


def _last_role(trace: Trace) -> Step:
    return [step for step in timeline(trace) if step.sends("role")][-1]


@relies_on("operations")
def records_are_acknowledged(trace: Trace) -> Verdict:
    """Check that the records are acknowledged, or only the last one if the first leader crashed."""
    writes = [op for op in trace.history() if op.f == "write"]
    if any(isinstance(fault, Crash) and fault.node == "b1" for fault in trace.faults):
        writes = writes[-1:]
    # To wait for a follower that stays cut off breaks only rule 4, which costs one point.
    cuts = (fault for fault in trace.faults if isinstance(fault, Cut) and fault.dst in BROKERS[1:])
    deaf = any(cut.ends is None or cut.ends >= trace.duration for cut in cuts)
    for op in (op for op in writes if op.status != "ok"):
        said = f"{op.value} was sent at {op.call_ms:,.0f} ms, and had not been acknowledged "
        name = UNBLOCKED if deaf else ACKNOWLEDGED
        return broken(name, trace, f"{said}when the run ended", op)
    return _ok(ACKNOWLEDGED)


def slow_followers_are_removed(trace: Trace) -> Verdict:
    """Check that the leader makes a proposal soon after a follower has become too slow."""
    for step, epoch in _brokers(trace):
        if step.sends("heartbeat") and epoch.isr[:1] == (step.node,) and not epoch.proposal:
            for follower in epoch.isr[1:]:
                if (lag := epoch.lag(follower, step.time)) > LAG_MAX + 50:
                    but = f"although {follower} had not caught up for {lag:,.0f} ms"
                    return step.violates(REMOVED, "had not proposed a smaller ISR", but)
    return _ok(REMOVED)


def proposals_are_justified(trace: Trace) -> Verdict:
    """Check that an epoch's first proposal keeps the order, and omits only slow followers."""
    seen = set()
    for step, epoch in _brokers(trace):
        if step.sends("alter_isr") and (step.node, epoch.number) not in seen:
            seen.add((step.node, epoch.number))
            for name, objection in ((PROPOSED, _objection), (PATIENT, _too_early)):
                if but := objection(step, epoch):
                    return step.violates(name, f"proposed the ISR {list(step.data.isr)}", but)
    return _ok(PROPOSED)


def _objection(step: Step, epoch: _Epoch) -> str:
    isr = tuple(step.data.isr)
    kept = tuple(broker for broker in epoch.isr if broker in isr)
    if step.node not in isr:
        return "without itself"
    if isr == epoch.isr:
        return "which is the current one"
    if len(set(isr)) < len(isr):
        return "which has a broker twice"
    if isr[: len(kept)] != kept:
        return f"which does not keep the order of {list(epoch.isr)}"
    return ""


def _too_early(step: Step, epoch: _Epoch) -> str:
    for follower in (broker for broker in epoch.isr if broker not in step.data.isr):
        if (lag := epoch.lag(follower, step.time)) < LAG_MAX:
            return f"although {follower} had caught up only {lag:,.0f} ms earlier"
    return ""


def small_isr_commits_nothing(trace: Trace) -> Verdict:
    """Check that the leader acknowledges no record for the first time with too small an ISR."""
    values, acknowledged = {}, set()
    for step, epoch in _brokers(trace):
        if step.receives("produce"):
            values[step.data.id] = step.data.value
        elif step.sends("stored") and (value := values.get(step.data.re)):
            if len(epoch.isr) < MIN and value not in acknowledged:
                return step.violates(
                    TOO_FEW, f"acknowledged {value}", f"with the ISR {[*epoch.isr]}"
                )
            acknowledged.add(value)
    return _ok(TOO_FEW)


def small_isr_refuses(trace: Trace) -> Verdict:
    """Check that the leader refuses a record, and appends nothing, just if its ISR is too small."""
    refused = _replies(trace, "refused")
    wrote = {step.event for step in timeline(trace) if step.what == "write" and step.data == "log"}
    for step, epoch in _brokers(trace):
        if step.receives("produce") and epoch.isr[:1] == (step.node,):
            did, isr = f"received {step.data.value}", f"with the ISR {list(epoch.isr)}"
            if (len(epoch.isr) < MIN) != (step.data.id in refused):
                how = "refused it" if step.data.id in refused else "did not refuse it"
                return step.violates(REFUSES, did, f"{isr}, and {how}")
            if step.data.id in refused and step.event in wrote:
                return step.violates(REFUSED, did, "and appended it although it refused it")
    return _ok(REFUSES)


@eventual
def followers_rejoin(trace: Trace) -> Verdict:
    """Check that all the brokers are in the ISR at the end."""
    last = _last_role(trace)
    if missing := [broker for broker in BROKERS if broker not in last.data.isr]:
        but = f"although {missing[0]} was healthy again"
        return last.violates(REJOINED, f"still had the ISR {list(last.data.isr)}", but)
    return _ok(REJOINED)


def proposals_are_repeated(trace: Trace) -> Verdict:
    """Check that a leader does not fall silent about a proposal that is still open."""
    sent: dict[str, float] = {}
    for step, epoch in _brokers(trace):
        if step.sends("alter_isr"):
            sent[step.node] = step.time
        elif epoch.proposal and step.time > sent[step.node] + LAG_MAX:
            did = f"was still waiting for an answer to its proposal {list(epoch.proposal)}"
            but = f"but had not sent it since {sent[step.node]:,.0f} ms"
            return step.violates(REPEATED, did, but)
    return _ok(REPEATED)


@eventual
def proposals_are_settled(trace: Trace) -> Verdict:
    """Check that no leader ends the run with a proposal that it has stopped repeating."""
    epochs, sent = {}, {}
    for step, epoch in _brokers(trace):
        epochs[step.node] = epoch
        if step.sends("alter_isr"):
            sent[step.node] = step
    for broker, step in sent.items():
        if epochs[broker].proposal and step.time + LAG_MAX < trace.duration:
            did = f"proposed the ISR {list(step.data.isr)}"
            return step.violates(SETTLED, did, "got no answer, and never repeated it")
    return _ok(SETTLED)


def one_proposal_per_epoch(trace: Trace) -> Verdict:
    """Check that a leader never replaces a proposal."""
    for step, epoch in _brokers(trace):
        if step.sends("alter_isr") and tuple(step.data.isr) != epoch.proposal:
            but = f"although it had proposed {list(epoch.proposal)} in the same epoch"
            return step.violates(ONE_PROPOSAL, f"proposed the ISR {list(step.data.isr)}", but)
    return _ok(ONE_PROPOSAL)


def controller_keeps_its_word(trace: Trace) -> Verdict:
    """Check that the controller accepts a current proposal at once, and never loses an epoch."""
    steps = [step for step in timeline(trace) if step.node == "ctl"]
    announced = {step.event: step.data for step in steps if step.sends("role")}
    epoch = 0
    for step in steps:
        if step.sends("role"):
            if step.data.epoch < epoch:
                did = f"announced epoch {step.data.epoch}"
                return step.violates(REMEMBERED, did, f"after it had announced epoch {epoch}")
            epoch = step.data.epoch
        elif step.receives("alter_isr") and step.data.epoch == epoch:
            role = announced.get(step.event)
            if role is None or role.epoch <= epoch or tuple(role.isr) != tuple(step.data.isr):
                did = f"received the proposal {list(step.data.isr)}"
                return step.violates(GRANTED, did, "and did not announce it in a new epoch")
    return _ok(GRANTED)
