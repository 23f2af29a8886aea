"""The invariants of lab 05, checked on the messages alone, so that any design can be judged."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace

OLD, KEEP = 600.0, 800.0  # ms, as the notebook gives them

OK_IS_TRUE = "ok means charged and in the ledger"
FAIL_IS_TRUE = "only a reused key fails"
ONE_AMOUNT = "one amount per key"
SAME_REQUEST = "a retry repeats its request"
ALTERNATES = "a retry goes to the other server"
ANSWERED_ONCE = "the buyer gets one response"
CHARGED_ONCE = "one charge for each key"
REFUSED = "a reused key is refused"
EXPIRED = "an expired key is not used again"


def replies_are_true(trace: Trace) -> Verdict:
    """Check each `ok` and `fail` against what db and psp had done when it was sent."""
    asked: dict[int, Message] = {}
    amounts: dict[Any, set[Any]] = defaultdict(set)  # by key
    booked: set[tuple[Any, Any]] = set()  # (key, amount)
    receipts: dict[str, Any] = {}  # the amount that was charged for each
    for step in timeline(trace):
        msg = step.data
        if step.what == "deliver":
            asked[msg.id] = msg
            if msg.kind == "pay":
                amounts[field(msg, "key")].add(field(msg, "amount"))
        if step.what != "send" or msg.re not in asked:
            continue
        request = asked[msg.re]
        key, amount = field(request, "key"), field(request, "amount")
        reused = request.kind == "pay" and len(amounts[key]) > 1
        if msg.kind == "written" and request.ledger_entry is not None:
            booked.add((key, request.ledger_entry))
        elif msg.kind == "charged":
            receipts.setdefault(msg.receipt, amount)
        elif msg.kind in ("ok", "fail") and request.kind in ("pay", "buy"):
            said = f"{msg.src} replied “{msg.kind}” at {step.time:,.0f} ms for the amount {amount}"
            if msg.kind == "fail":
                if not reused:
                    return step.violation(FAIL_IS_TRUE, f"{said}, whose key had no other amount")
            elif request.kind == "pay" and (key, amount) not in booked:
                if reused and any(key == other for other, _ in booked):
                    return step.violation(
                        ONE_AMOUNT, f"{said}, but its key paid for another amount"
                    )
                return step.violation(OK_IS_TRUE, f"{said}, before the ledger had the entry")
            elif receipts.get(field(msg, "receipt", str)) != amount:
                said += f" with {field(msg, 'receipt')}, which is not a receipt for that amount"
                return step.violation(OK_IS_TRUE, said)
    return Verdict(OK_IS_TRUE, "ok", "Every reply was true when it was sent.")


def retries_repeat_the_request(trace: Trace) -> Verdict:
    """Check that the app sends one key for each purchase, always with the time of its creation."""
    bought: dict[int, Step] = {}
    first: dict[Any, Step] = {}  # by key
    for step in timeline(trace):
        if step.receives("buy"):
            bought[step.event] = step
        elif step.sends("pay") and step.node == "app":
            key, created_at = step.field("key"), step.field("created_at")
            did, buy = f"sent the payment {key}", bought.get(step.event)
            if buy is not None and first.get(key, buy) != buy:
                return step.violates(SAME_REQUEST, did, "but another purchase already has that key")
            if buy is None and key not in first:
                return step.violates(SAME_REQUEST, did, "but its first attempt had another key")
            began = first.setdefault(key, buy or step)
            if step.field("amount") != began.field("amount"):
                but = f"but with the amount {step.field('amount')}, not {began.field('amount')}"
                return step.violates(SAME_REQUEST, did, but)
            if not isinstance(created_at, int | float) or abs(created_at - began.time) > 1:
                but = f"but with created_at={created_at}, and the purchase was made at "
                return step.violates(SAME_REQUEST, did, f"{but}{began.time:,.0f} ms")
    return Verdict(SAME_REQUEST, "ok", "Every retry repeated its first attempt.")


def buyer_is_answered_once(trace: Trace) -> Verdict:
    """Check that the app replies to each purchase only once."""
    answered = set()
    for step in timeline(trace):
        if step.sends("ok", "fail") and step.data.dst == "buyer":
            if step.data.re in answered:
                return step.violates(ANSWERED_ONCE, "answered a purchase", "for the second time")
            answered.add(step.data.re)
    return Verdict(ANSWERED_ONCE, "ok", "No purchase was answered twice.")


def retries_alternate(trace: Trace) -> Verdict:
    """Check that the app never sends a payment to the same server twice in a row."""
    previous: dict[Any, str] = {}  # by key
    for step in timeline(trace):
        if step.sends("pay") and step.node == "app":
            key, server = step.field("key"), step.data.dst
            if previous.get(key) == server:
                did = f"sent the payment {key} to {server}"
                return step.violates(ALTERNATES, did, "although its last attempt went there too")
            previous[key] = server
    return Verdict(ALTERNATES, "ok", "Every retry went to the other server.")


def one_charge_per_key(trace: Trace) -> Verdict:
    """Check that the provider makes one charge for each of the app's keys, and that `ok` has it."""
    pays: dict[int, Message] = {}
    charges: dict[int, Message] = {}
    receipts: dict[Any, Step] = {}  # by the app's key: the provider's first response
    for step in timeline(trace):
        msg = step.data
        if step.receives("pay", "charge"):
            (pays if msg.kind == "pay" else charges)[msg.id] = msg
        elif step.sends("charged") and msg.request in pays:
            key = pays[msg.request].key
            first = receipts.setdefault(key, step)
            if first.data.receipt != msg.receipt:
                keys = f"{charges[first.data.re].key} and {charges[msg.re].key}"
                did = f"charged the payment {key} for the second time"
                return step.violates(CHARGED_ONCE, did, f"because it came with the keys {keys}")
        elif step.sends("ok") and msg.re in pays:
            key, receipt = pays[msg.re].key, step.field("receipt")
            did = f"replied “ok” for the payment {key}"
            if key not in receipts:
                return step.violates(OK_IS_TRUE, did, "but the provider had not charged it")
            if (step.field("key"), receipt) != (key, receipts[key].data.receipt):
                but = f"but with key={step.field('key')} and receipt={receipt}, although its "
                return step.violates(
                    OK_IS_TRUE, did, f"{but}receipt is {receipts[key].data.receipt}"
                )
    return Verdict(CHARGED_ONCE, "ok", "Each key was charged once.")


def unknown_is_not_failed(trace: Trace) -> Verdict:
    """Check that there is no `fail` in a run in which no key is reused."""
    for step in timeline(trace):
        if step.sends("fail"):
            but = "although the provider may have charged the card"
            return step.violates(FAIL_IS_TRUE, "replied “fail”", but)
    return Verdict(FAIL_IS_TRUE, "ok", "No payment was reported as failed.")


def reused_keys_fail(trace: Trace) -> Verdict:
    """Check that one of the other app's two payments succeeds, and that the other one fails."""
    outcomes = sorted(op.status for op in trace.history() if op.f == "pay")
    if len(outcomes) == 2 and outcomes != ["fail", "ok"]:
        said = "the other app sent two amounts with the key x1, and one of them got no response"
        return Verdict(REFUSED, "violated", said, trace.duration)
    return Verdict(REFUSED, "ok", "The second amount for a key was refused.")


def one_amount_per_key(trace: Trace) -> Verdict:
    """Check that psp is asked for only one of the amounts that were sent with the same key."""
    pays: dict[int, Message] = {}
    first: dict[Any, Any] = {}  # by key
    for step in timeline(trace):
        msg = step.data
        if step.what == "deliver" and msg.kind == "pay":
            pays[msg.id] = msg
        elif step.what == "send" and msg.kind == "charge" and field(msg, "request") in pays:
            key = field(pays[msg.request], "key")
            if first.setdefault(key, msg.amount) != msg.amount:
                said = f"{msg.src} asked psp to charge {msg.amount} at {step.time:,.0f} ms, "
                said += f"although the key {key} was already used for {first[key]}"
                return step.violation(ONE_AMOUNT, said)
    return Verdict(ONE_AMOUNT, "ok", "Each key was charged for one amount.")


def expired_keys_stay_unused(trace: Trace) -> Verdict:
    """Check that old requests are ignored, and that no key is booked again after its expiry."""
    old: dict[int, float] = {}  # by handler: when its request was first sent
    writes: dict[int, Message] = {}
    booked: dict[Any, float] = {}  # by key
    for step in timeline(trace):
        msg = step.data
        if step.what == "deliver" and msg.kind == "pay":
            created_at = field(msg, "created_at", int | float)
            if created_at is not None and step.time - created_at > OLD:
                old[step.event] = created_at
        elif step.what == "deliver" and msg.kind == "write":
            writes[msg.id] = msg
        elif step.what == "send" and step.event in old:
            said = f"{msg.src} processed a request at {step.time:,.0f} ms that was first sent at "
            return step.violation(EXPIRED, f"{said}{old[step.event]:,.0f} ms")
        elif (
            step.what == "send"
            and msg.kind == "written"
            and writes[msg.re].ledger_entry is not None
        ):
            key = writes[msg.re].key
            if step.time - booked.setdefault(key, step.time) >= KEEP:
                said = f"the payment {key} got a ledger entry at {booked[key]:,.0f} ms, and "
                said += f"another at {step.time:,.0f} ms, after db had deleted its key"
                return step.violation(EXPIRED, said)
    return Verdict(EXPIRED, "ok", "No key was used after it had expired.")
