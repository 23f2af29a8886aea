"""What the ticket shop of the lab promises, as functions from a trace to a `Verdict`.

The store, the psp and the post note what they did. So the learner's own words are never judged.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from dsviz.check.liveness import last_fault
from dsviz.check.verdict import Verdict
from dsviz.dives.ordering_service.lab._cluster import HOP, KNOWN
from dsviz.grading.kit import Rule
from dsviz.grading.kit.promises import broken
from dsviz.grading.properties import no_errors
from dsviz.trace import Message, Trace, per_trace

SEATS, LIMIT = 12, 120  # as the notebook gives them
BEFORE = {"confirmed": "held", "released": "held", "refunded": "released"}
SOON = 100  # ms within which everything is done that can be done
ASKED = 40  # ms that a fault may take from an order which is to be charged all the same
ONE_ANSWER = "an order has one answer"
RECORDED = "every refusal is an event"
REPLIED = "every change is answered"


class Noted(NamedTuple):
    """Something that happened to an order."""

    at: float
    what: str
    order: str
    seat: str = "-"


@per_trace
def hall(trace: Trace) -> list[Noted]:
    """Return the events of the stream."""
    return [Noted(row.time, *row.data.split()) for row in trace.select("log", "store")]


def charges(trace: Trace) -> list[Noted]:
    """Return each time that a card was ``charged`` or ``refunded``."""
    return [Noted(row.time, *row.data.split()) for row in trace.select("log", "psp")]


def _is_about(msg: Message, order: str) -> bool:
    parts = msg.body.get("events", ()) if msg.src == "store" else (msg.body,)
    return any(part.get("order") == order for part in parts)


def _wrong(
    name: str, trace: Trace, order: str, sentence: str, at: float, label: str = ""
) -> Verdict:
    """Return a violation that shows at the time `at`, often long after the order was answered."""
    records = (row for row in trace.select("log") if row.node in ("store", "psp", "post"))
    causes = tuple(row.cause for row in records if row.time == at and order in row.data.split())
    if not causes:  # nothing happens at a missed deadline, so show where the order got stuck
        heard = (row for row in trace.select("deliver", until=at) if _is_about(row.data, order))
        causes = tuple(row.seq for row in heard)[-3:]
    return Verdict(name, "violated", sentence, at, causes, label=label)


# The hall ---------------------------------------------------------------------------------------


def seats_are_sold_once(trace: Trace) -> Verdict:
    """Check that each event could happen after those before it."""
    name, state, seats = "seats are sold once", dict[str, Noted](), dict[str, Noted]()
    for event in hall(trace):
        objection = _objection(event, state.get(event.order), seats)
        if objection:
            said = f"{event.order} was {event.what} at {event.at:,.0f} ms, {objection}"
            if event.what not in ("held", "refused"):
                label = "only allowed changes happen"
            elif event.order in state:
                label = ONE_ANSWER
            else:
                label = "" if event.seat in seats else "an order gets the lowest free seat"
            return _wrong(name, trace, event.order, said, event.at, label)
        state[event.order] = event
        if event.what == "held":
            seats[event.seat] = event
        elif event.what == "released":
            seats = {seat: one for seat, one in seats.items() if one.order != event.order}
    return Verdict(name, "ok", "Each seat belonged to one order at a time.")


def _objection(event: Noted, last: Noted | None, seats: dict[str, Noted]) -> str:
    """Return why an event could not happen, or nothing."""
    if event.what not in ("held", "refused", *BEFORE) or event.order == "-":
        return "and there is no such type of event"
    if event.what in BEFORE:
        known = last.what if last else "never held"
        return "" if known == BEFORE[event.what] else f"although it was {known} before"
    if last:
        return f"although it was {last.what} at {last.at:,.0f} ms, so it already had its answer"
    if event.what == "refused":
        free = SEATS - len(seats)
        return f"although {free} of {SEATS} seats were free" if free else ""
    if event.seat not in map(str, range(1, SEATS + 1)):
        return f"with seat {event.seat}, which does not exist"
    if event.seat in seats:
        other = seats[event.seat]
        return f"with seat {event.seat}, which belonged to {other.order} since {other.at:,.0f} ms"
    first = next(seat for seat in range(1, SEATS + 1) if str(seat) not in seats)
    if event.seat != str(first):
        return f"with seat {event.seat}, and seat {first} was free and had a lower number"
    return ""


def told_what_happened(trace: Trace) -> Verdict:
    """Check that whatever a desk answers about an order is what the events say."""
    name, seats = ONE_ANSWER, dict[str, str]()
    for event in hall(trace):
        if event.what == "held":
            seats.setdefault(event.order, event.seat)
    holds = [event.at for event in hall(trace) if event.what == "held"]
    orders = {row.data.id: row.data.order for row in trace.select("deliver", kind="order")}
    for kind in ("ok", "fail"):
        answers = trace.select("deliver", kind=kind)
        for row in (one for one in answers if one.data.re in orders):
            order = orders[row.data.re]
            seat = seats.get(order, "none")  # a “no” needs no event, if it stays one
            told = str(row.data.body.get("value")) if kind == "ok" else "none"
            if seat != told:
                said = f"{order} was told “{kind}” at {row.time:,.0f} ms"
                said += f" (seat: {told})" if kind == "ok" else ""
                said += f", and in the events it has {_seat(seat)}"
                asked = (op for op in trace.history() if op.value == order)
                return broken(name, trace, said, *asked)
            if kind == "fail" and sum(at <= row.time for at in holds) < SEATS:
                said = f"{order} was told “fail” at {row.time:,.0f} ms, although a seat was free"
                return broken(name, trace, said, *(o for o in trace.history() if o.value == order))
    return Verdict(name, "ok", "Buyers were told what happened.")


def goes_on(trace: Trace) -> Verdict:
    """Check that what is ordered when nothing goes wrong any more is answered soon."""
    since = last_fault(trace)
    for op in trace.history():
        asked = op.call_ms or 0.0
        due = asked + 2 * SOON  # there may be a queue
        if since <= asked and due < trace.duration and (op.return_ms or trace.duration) > due:
            said = f"{op.value}, ordered at {asked:,.0f} ms, had no answer by {due:,.0f} ms"
            return broken("goes on", trace, said, op, label="orders are answered in time")
    return Verdict("goes on", "ok", "All orders were answered.")


def orders_end(trace: Trace) -> Verdict:
    """Check that a seat waits for its money until the limit, and a refund is noted."""
    return _orders_end(trace, refunds=True)


def holds_end(trace: Trace) -> Verdict:
    """Check that every hold is confirmed or released in time."""
    return _orders_end(trace, refunds=False)


def _orders_end(trace: Trace, refunds: bool) -> Verdict:
    name, since, events = "every order ends", last_fault(trace), hall(trace)
    for event in events:
        if event.what == "held":  # others want this seat
            due, missing = (
                max(event.at + LIMIT, since) + SOON,
                "it was neither confirmed nor released",
            )
        elif event.what == "released" and refunds:
            due, missing = max(event.at, since) + 2 * SOON, "it had no refunded event"
        else:
            continue
        later = [one for one in events if one.order == event.order and one.at > event.at]
        if due < trace.duration and (not later or later[0].at > due):
            said = f"{event.order} was {event.what} at {event.at:,.0f} ms, and by {due:,.0f} ms "
            said += missing + (f" (it was {later[0].what} later)" if later else "")
            return _wrong(name, trace, event.order, said, due, "every order finishes in time")
    return Verdict(name, "ok", "Every order finished in time.")


def seats_wait(trace: Trace) -> Verdict:
    """Check that nobody loses a seat before the limit, unasked, or when it was known to be paid."""
    name, since = "seats wait for their money", dict[str, float]()
    label = "no hold is released early"
    calm, charged = last_fault(trace), {one.order for one in charges(trace)}
    for event in hall(trace):
        since.setdefault(event.order, event.at)
        until = since[event.order] + LIMIT
        said = f"{event.order} lost its seat at {event.at:,.0f} ms"
        if event.what == "released" and event.at < until:
            said += f", and had until {until:,.0f} ms to pay"
            return _wrong(name, trace, event.order, said, event.at, label)
        if event.what == "released" and event.order not in charged and until > calm + LIMIT - ASKED:
            said += ", and nobody had charged its card"
            return _wrong(name, trace, event.order, said, event.at, label)
        known = _known(trace, event) if event.what == "released" else until
        if known < until:
            said += f", and the saga had heard at {known:,.0f} ms that it was paid"
            return _wrong(name, trace, event.order, said, event.at, label)
    return Verdict(name, "ok", "No hold was released early.")


def _known(trace: Trace, event: Noted) -> float:
    """Return since when the cashier knew that this order is paid. It may have crashed since."""
    starts = [row.time for row in trace.select("start", "cashier", until=event.at)]
    heard = trace.select("deliver", "cashier", "charged", since=starts[-1], until=event.at)
    return min((row.time for row in heard if row.data.order == event.order), default=event.at)


# Money and mails ---------------------------------------------------------------------------------


def money_is_right(trace: Trace) -> Verdict:
    """Check that who has a confirmed seat paid for it once before, and nobody else has paid."""
    return _money_is_right(trace, hall(trace))


def confirmed_orders_paid(trace: Trace) -> Verdict:
    """Check the money of all orders, but do not require refunds."""
    return _money_is_right(trace, [one for one in hall(trace) if one.what != "released"])


def _money_is_right(trace: Trace, events: list[Noted]) -> Verdict:
    name, paid, calm = "the money is right", charges(trace), last_fault(trace)
    for event in events:
        card = [one for one in paid if one.order == event.order]
        for at, said in _money(event, card, calm, trace.duration):
            return _wrong(name, trace, event.order, said, at, "only confirmed orders pay")
    return Verdict(name, "ok", "Only confirmed orders paid, each once.")


def _money(event: Noted, card: list[Noted], calm: float, end: float) -> Iterator[tuple[float, str]]:
    """Yield what is wrong with an order's money at this event or later, and since when."""
    was = f"{event.order} was {event.what} at {event.at:,.0f} ms"
    charged = [one.at for one in card if one.what == "charged"]
    back = [one.at for one in card if one.what == "refunded"]
    due = max(event.at, calm, *charged) + SOON
    if len(charged) > 1:
        yield (
            charged[1],
            f"{event.order} was charged at {charged[0]:,.0f} and at {charged[1]:,.0f} ms",
        )
    if event.what == "refused" and charged:
        yield max(event.at, charged[0]), f"{was}, and was charged at {charged[0]:,.0f} ms"
    elif event.what == "confirmed":
        if not charged or charged[0] > event.at:
            yield event.at, f"{was}, and had not paid"
        if back:
            yield max(event.at, back[0]), f"{was}, and got its money back at {back[0]:,.0f} ms"
    elif event.what == "refunded" and charged and (not back or back[0] > event.at):
        yield event.at, f"{was}, and had not got its money back"
    elif event.what == "released" and charged and not back and due < end:
        yield due, f"{was}, was charged at {charged[0]:,.0f} ms, and never got its money back"


def one_mail_each(trace: Trace) -> Verdict:
    """Check that who had a seat is told once how it ended, when it has ended."""
    name, since, ends = "one mail for each order", last_fault(trace), _ends(trace)
    mails, label = _mails(trace), "each buyer gets one email"
    for mail in mails:
        objection = _objection_to_mail(mail, ends.get(mail.order))
        if objection:
            said = f"{mail.order} got an email with seat {mail.seat} at {mail.at:,.0f} ms"
            return _wrong(name, trace, mail.order, f"{said}, {objection}", mail.at, label)
    for order, end in ends.items():
        times = [mail.at for mail in mails if mail.order == order]
        due = max(end.at, since) + 2 * SOON
        if len(times) > 1:
            said = f"{order} got an email at {times[0]:,.0f} ms, and again at {times[1]:,.0f} ms"
            return _wrong(name, trace, order, said, times[1], label)
        if not times and due < trace.duration and end.what != "refused":
            said = f"{order} was {end.what} at {end.at:,.0f} ms, and had no email by {due:,.0f} ms"
            return _wrong(name, trace, order, said, due, label)
    return Verdict(name, "ok", "Every buyer got one email.")


def _mails(trace: Trace) -> list[Noted]:
    """Return the mails, except for repeats that no mailer can prevent: those that were sent while
    the post knew their order, and were delayed until it had forgotten it."""
    every = [
        (row, Noted(row.time, "mail", *row.data.split())) for row in trace.select("log", "post")
    ]
    mails = []
    for place, (row, mail) in enumerate(every):
        sent = trace.event(row.cause).info
        earlier = [one for _, one in every[:place]]
        known = [one for one in earlier if one.at <= sent][-KNOWN:]
        known += [one for one in earlier if one.at > sent]
        if mail.at - sent <= 2 * HOP or all(one.order != mail.order for one in known):
            mails.append(mail)
    return mails


def _objection_to_mail(mail: Noted, end: Noted | None) -> str:
    """Return why a mail should not have been sent, or nothing."""
    if end is None:
        return "and its order had not ended"
    if end.what == "refused":
        return "and never had a seat"
    if end.at > mail.at:
        return f"and was {end.what} at {end.at:,.0f} ms"
    if end.seat != mail.seat:
        return f"when it had {_seat(end.seat)}"
    return ""


def _seat(number: str) -> str:
    return "no seat" if number in ("none", "None") else f"seat {number}"


def _ends(trace: Trace) -> dict[str, Noted]:
    """Return by order how it ended, with the seat that its buyer has now."""
    ends, seats = dict[str, Noted](), dict[str, str]()
    for event in hall(trace):
        if event.what == "held":
            seats[event.order] = event.seat
        elif event.what == "confirmed":
            ends[event.order] = event._replace(seat=seats.get(event.order, "-"))
        elif event.what == "refunded":
            ends[event.order] = event._replace(seat="None")
        elif event.what == "refused":
            ends[event.order] = event
    return ends


SOLD = (no_errors, seats_are_sold_once, told_what_happened, goes_on)
PAID = (*SOLD, money_is_right, seats_wait, orders_end)
JUDGED = (*PAID, one_mail_each)
RULES = {
    "seats are sold once": Rule(1),
    ONE_ANSWER: Rule(2),
    RECORDED: Rule(2, step_only=True),
    "seats wait for their money": Rule(3),
    "the money is right": Rule(4),
    "one mail for each order": Rule(5),
    "goes on": Rule(6),
    REPLIED: Rule(6, step_only=True),
    "every order ends": Rule(6),
    "no errors": Rule(7),
    "comes to rest": Rule(7),
}
