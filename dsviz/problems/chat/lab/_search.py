"""The chat service's guarantees, and the searches for a run that breaks one."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import inf
from random import Random

from dsviz.check.explorer.model import ON_LINKS
from dsviz.check.explorer.recipes import Cluster, Start
from dsviz.check.verdict import Verdict
from dsviz.grading._checking.budgets import internal_messages
from dsviz.grading._search import Links, Nodes, Search, between, long_outages, long_runs
from dsviz.grading.properties import no_errors
from dsviz.problems._faults import LONGEST_MS, UNTIL_MS, fault_model, search
from dsviz.problems._nodes import SERVERS
from dsviz.problems._properties import (
    RESPONSE_MS,
    Violations,
    acknowledged,
    answered,
    began,
    calm_since,
    guarantee,
    requests,
    servers_have_no_disk,
)
from dsviz.problems.chat.lab._workloads import (
    DELIVERY_MS,
    FEW_PHONES,
    PHONES,
    chat_of,
    few_chats,
    is_transcript,
    long_chat,
    many_chats,
    phone_of,
    shown,
)
from dsviz.sim.faults import Crash, Fault, Loss, Partition, Pause, Restart
from dsviz.trace import Trace
from dsviz.trace._history import Operation

LOCAL_MS = 10  # too short to reach db through a server


def _read(op: Operation) -> str:
    return f"the read of {op.key} that began at {began(op):,.0f} ms"


def _outages(trace: Trace) -> list[tuple[str, float, float]]:
    """Return which node was down or paused, from when, and until when."""
    restarts, found = [one for one in trace.faults if isinstance(one, Restart)], []
    for fault in trace.faults:
        if isinstance(fault, Pause):
            found.append((fault.node, fault.at, fault.at + fault.duration))
        elif isinstance(fault, Crash):
            ends = (one.at for one in restarts if one.node == fault.node and one.at > fault.at)
            found.append((fault.node, fault.at, min(ends, default=inf)))
    return found


def _down_for_good(trace: Trace) -> set[str]:
    return {node for node, _, end in _outages(trace) if end >= trace.duration}


@guarantee("each message appears once")
def each_message_appears_once(trace: Trace) -> Violations:
    sent = {(chat_of(op), *op.value) for op in requests(trace, "send")}
    for op in answered(trace, "read"):
        if not is_transcript(op.result):
            yield f"{_read(op)} gave {op.result!r}, which is not a list of (uid, text) pairs", op
            continue
        ids = shown(op)
        for uid, text in op.result:
            if (chat_of(op), uid, text) not in sent:
                yield f"{_read(op)} shows {(uid, text)!r}, which nobody sent to that chat", op
            if ids.count(uid) > 1:
                yield f"{_read(op)} shows {uid} more than once", op


@guarantee("everyone sees one order")
def everyone_sees_one_order(trace: Trace) -> Violations:
    reads: dict[str, list[tuple[Operation, list[str]]]] = {}
    for op in answered(trace, "read"):
        ids, earlier = shown(op), reads.setdefault(chat_of(op), [])
        for other, others in earlier:
            if ids[: len(others)] == others:
                continue
            is_later = other.key == op.key and acknowledged(other) < began(op)
            if is_later or others[: len(ids)] != ids:
                yield f"{_read(other)} shows {others}, but {_read(op)} shows {ids}", other, op
        earlier.append((op, ids))


@guarantee("a sender's order is kept")
def senders_order_is_kept(trace: Trace) -> Violations:
    sends = requests(trace, "send")
    first = {op.value[0]: op for op in reversed(sends)}
    predecessors = {
        uid: [one for one in sends if one.key == op.key and acknowledged(one) < began(op)]
        for uid, op in first.items()
    }
    for op in answered(trace, "read"):
        ids = shown(op)
        for index, uid in enumerate(ids):
            for send in predecessors.get(uid, ()):
                if (missing := send.value[0]) not in ids[:index]:
                    order = f"{phone_of(send)} sent {missing} before {uid}"
                    yield f"{order}, but {_read(op)} shows {ids}", send, first[uid], op


@guarantee("messages arrive")
def messages_arrive(trace: Trace) -> Violations:
    calm, gone, reads = calm_since(trace), _down_for_good(trace), answered(trace, "read")
    for send in answered(trace, "send"):
        uid, at = send.value[0], acknowledged(send)
        deadline = inf if phone_of(send) in gone else max(at, calm) + DELIVERY_MS
        for op in reads:
            if began(op) >= deadline and chat_of(op) == chat_of(send) and uid not in shown(op):
                which = f"which {phone_of(send)} acknowledged at {at:,.0f} ms"
                yield f"{_read(op)} lacks {uid}, {which}", send, op


@guarantee("phones work offline")
def phones_work_offline(trace: Trace) -> Violations:
    calm, outages, gone = calm_since(trace), _outages(trace), _down_for_good(trace)
    for op in trace.history():
        phone, at = phone_of(op), began(op)
        deadline = at + LOCAL_MS
        if any(node == phone and start <= deadline and at <= end for node, start, end in outages):
            deadline = inf if phone in gone else max(at, calm) + RESPONSE_MS
        if deadline < min(acknowledged(op), trace.duration):
            what = f"the {op.f} request that began on {phone} at {at:,.0f} ms"
            yield f"{what} had no “ok” by its deadline at {deadline:,.0f} ms", op


def phones_talk_only_to_servers(trace: Trace) -> Verdict:
    """A phone contacts neither db nor another phone."""
    name = "phones talk only to servers"
    for one in internal_messages(trace):
        if one.src in PHONES and one.dst not in (*SERVERS, one.src):
            said = f"{one.src} sent “{one.kind}” to {one.dst}, but a phone reaches only servers"
            rows = trace.select(("deliver", "drop", "flight"))
            row = next(row for row in rows if row.data.id == one.id)
            return Verdict(name, "violated", said, row.sent_at, (row.cause,))
    return Verdict(name, "ok", "No violation was found in this run.")


GUARANTEES = (
    no_errors,
    servers_have_no_disk,
    phones_talk_only_to_servers,
    phones_work_offline,
    each_message_appears_once,
    everyone_sees_one_order,
    senders_order_is_kept,
    messages_arrive,
)
# Unlike the usual devices, a phone may never return, and it has links only to the servers.
MODEL = replace(
    fault_model(),
    groups=(
        Nodes(SERVERS, ("Crash", "Pause"), LONGEST_MS, may_stay_down=True),
        Nodes(FEW_PHONES, ("Crash", "Pause"), LONGEST_MS, may_stay_down=True),
        Links(between((*FEW_PHONES, *SERVERS, "db"), SERVERS), ON_LINKS, LONGEST_MS),
    ),
)


def _interrupted_catch_up(seed: int) -> Iterator[Fault]:
    """A phone is offline for a while, and then crashes again and again as it catches up."""
    random = Random(f"{seed}/catch up")
    phone, at = random.choice(FEW_PHONES), UNTIL_MS
    yield Partition(phone, SERVERS, 1, at)
    for uptime in range(random.randint(3, 6), 30, 4):
        yield from (Crash(phone, at), Restart(phone, at + 1))
        at += 1 + uptime


def _interrupted_writes(seed: int) -> Iterator[Fault]:
    """A phone is offline, while servers lose calls to db and crash before they resend them."""
    random = Random(f"{seed}/writes")
    yield Partition(random.choice(FEW_PHONES), SERVERS, 1, LONGEST_MS)
    for server in SERVERS:
        yield Loss(0.3, server, "db", 1, LONGEST_MS)
        for at in range(random.randint(20, 48), LONGEST_MS + 48, 48):
            yield from (Crash(server, at), Restart(server, at + 1))


def _interrupted_uploads(seed: int) -> Iterator[Fault]:
    """Phones lose some of what they send, and crash before they resend it."""
    random = Random(f"{seed}/uploads")
    for phone in FEW_PHONES:
        yield from (Loss(0.4, phone, server, 1, UNTIL_MS) for server in SERVERS)
        for at in range(random.randint(20, 48), UNTIL_MS + 48, 48):
            yield from (Crash(phone, at), Restart(phone, at + 1))


def _pauses_no_phone(faults: Sequence[Fault]) -> bool:
    """A long pause would hand a phone dozens of resent messages, where the text promises eight."""
    return not any(isinstance(one, Pause) and one.node in PHONES for one in faults)


def _search(name: str, cluster: Cluster, runs: int) -> Search:
    usual = search(name, cluster, MODEL, GUARANTEES, runs)
    faults = (_interrupted_catch_up, _interrupted_writes, _interrupted_writes, _interrupted_uploads)
    return replace(usual, starts=(*usual.starts, *(Start(cluster, one) for one in faults)))


_FEW = _search("few chats", few_chats, 140)
_MANY = _search("many chats", many_chats, 180)
SEARCHES = (
    _FEW,
    replace(_MANY, storm_share=0),  # its rare bugs need all the runs
    # With faults, the text allows only eight messages from each phone.
    long_runs(_FEW, 8, times=5, bursts=False),
    long_runs(
        replace(_FEW, name="one chat", model=replace(MODEL, groups=())), 4, long_chat, bursts=False
    ),
    long_outages(replace(_MANY, model=replace(MODEL, allows=_pauses_no_phone)), 15),
)
