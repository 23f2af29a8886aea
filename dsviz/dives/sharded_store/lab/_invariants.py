"""The invariants of leases and membership changes in lab E, checked on the messages alone."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from math import inf

from dsviz.check.verdict import Verdict, labeled
from dsviz.dives.lab_messages import steps
from dsviz.sim.faults import ClockDrift
from dsviz.trace import Message, Trace

LEASE, MARGIN = 2000, 600  # as the notebook gives them
FIRST = ("a1", "a2", "b1", "b2", "c1")
SURE = "a read needs a lease or a confirmation"
ONE_BY_ONE = "copies change one at a time"
MOVED = "a move is confirmed only when it is safe"
ADDS_FIRST = "the shard keeps five members"
CAUGHT_UP = "a new member has the log"
MEMBERSHIP = "members"  # the kind of a membership entry

Copies = frozenset[str]


def _is_majority(servers: Collection[str], copies: Copies) -> bool:
    return 2 * len(copies.intersection(servers)) > len(copies)


def acknowledges(msg: Message) -> bool:
    """Return whether a message is a successful reply to `append_entries`."""
    return msg.kind == "append_reply" and bool(msg.success)


@dataclass
class Changes:
    """The membership changes that leaders have sent, and the servers that have each of them."""

    known: dict[tuple[int, Copies], set[str]] = field(default_factory=dict)  # by place in the log

    def note(self, msg: Message) -> None:
        """Take note of an `append_entries` that is sent or an `append_reply` that is delivered."""
        if msg.kind == "append_entries":
            for place, (_, what, about) in enumerate(msg.entries, msg.prev_log_index):
                if what == MEMBERSHIP:
                    self.known.setdefault((place, frozenset(about)), set()).add(msg.src)
        for (place, _), servers in self.known.items() if acknowledges(msg) else ():
            if msg.match_index > place:
                servers.update((msg.src, msg.dst))  # a new leader has it without sending it

    def safe(self) -> list[Copies]:
        """Return each membership that a majority of its own members has stored."""
        settled = (one for (_, one), servers in self.known.items() if _is_majority(servers, one))
        return [frozenset(FIRST), *settled]


@labeled("membership changes are safe")
def moves_step_by_step(trace: Trace) -> Verdict:
    """Check that each change is one server away from a safe one, and `ok` waits for the last."""
    changes, moves = Changes(), dict[int, Message]()
    for sent, time, cause, msg in steps(trace, "append_entries", "append_reply", "move", "ok"):
        if msg.kind == "move":
            moves[msg.id] = msg
        elif (msg.kind, sent) in (("append_entries", True), ("append_reply", False)):
            before = len(changes.known)
            changes.note(msg)
            for _, new in list(changes.known)[before:]:
                if all(len(new ^ old) > 1 for old in changes.safe()):
                    said = f"{msg.src} changed the members to {', '.join(sorted(new))} at "
                    said += f"{time:,.0f} ms, more than one server away from a committed membership"
                    return Verdict(ONE_BY_ONE, "violated", said, time, (cause,))
        elif msg.kind == "ok" and sent and msg.re in moves:
            move = moves[msg.re]
            if not any(move.new in one and move.old not in one for one in changes.safe()):
                said = f"{msg.src} confirmed the move at {time:,.0f} ms, before a majority knew "
                said += f"that {move.new} has replaced {move.old}"
                return Verdict(MOVED, "violated", said, time, (cause,))
    return Verdict(MOVED, "ok", "The members changed one at a time.")


def adds_before_removing(trace: Trace) -> Verdict:
    """Check that no leader sends a membership of fewer than five servers."""
    changes = Changes()
    for _, time, cause, msg in steps(trace, "append_entries"):
        changes.note(msg)
        for _, members in changes.known:
            if len(members) < len(FIRST):
                said = f"{msg.src} changed the members to {', '.join(sorted(members))} at "
                said += f"{time:,.0f} ms, which are too few to survive the loss of any region"
                return Verdict(ADDS_FIRST, "violated", said, time, (cause,))
    return Verdict(ADDS_FIRST, "ok", "The shard always had at least five members.")


def changes_are_sound(trace: Trace) -> Verdict:
    """Check that each new entry changes one member, and that a new member has stored the log."""
    stored, last = set(FIRST), dict[int, tuple[int, Copies]]()  # each term's last change
    for sent, time, cause, msg in steps(trace, "append_entries", "append_reply"):
        if acknowledges(msg):
            stored.add(msg.src)
        entries = msg.entries if sent and msg.kind == "append_entries" else ()
        for place, (term, what, about) in enumerate(entries, msg.body.get("prev_log_index", 0)):
            before, old = last.get(term, (-1, None))
            if what != MEMBERSHIP or place <= before:
                continue
            new = frozenset(about)
            last[term] = place, new
            said = f"{msg.src} changed the members to {', '.join(about)} at {time:,.0f} ms"
            if len(new) < len(about) or (old and len(new ^ old) != 1):
                said += ", which does not add or remove exactly one server"
                return Verdict(ONE_BY_ONE, "violated", said, time, (cause,))
            if new - stored:
                said += f", although {min(new - stored)} had no log yet"
                return Verdict(CAUGHT_UP, "violated", said, time, (cause,))
    return Verdict(CAUGHT_UP, "ok", "The new server had the log when it became a member.")


def reads_are_sure(trace: Trace, lease: float = LEASE - MARGIN, latest: bool = False) -> Verdict:
    """Check that a majority of the members backs each read, by a lease or by ReadIndex.

    A trace has true times and a leader has only its own clock, so runs with drift are skipped.
    With `latest`, only the newest membership counts, once the leader has sent it.
    """
    drifts = any(isinstance(fault, ClockDrift) for fault in trace.faults)
    heard: dict[str, dict[str, float]] = defaultdict(dict)  # by leader and follower
    changes, asked = Changes(), dict[tuple[str, int], float]()
    terms, newest = dict[str, int](), dict[int, list[Copies]]()  # by leader, and by term
    for sent, time, cause, msg in (
        [] if drifts else steps(trace, "append_entries", "append_reply", "get", "ok")
    ):
        if msg.kind == "append_entries" and sent:
            changes.note(msg)
            terms[msg.src] = msg.term
            for _, what, about in msg.entries if latest else ():
                if what == MEMBERSHIP:
                    newest[msg.term] = [frozenset(about)]
        elif acknowledges(msg) and not sent:
            heard[msg.dst][msg.src] = max(msg.sent_at, heard[msg.dst].get(msg.src, -inf))
        elif msg.kind == "get" and not sent:
            asked.setdefault((msg.dst, msg.id), time)
        elif msg.kind == "ok" and sent and (msg.src, msg.re) in asked:
            since = min(asked[msg.src, msg.re], time - lease)
            backers = [msg.src, *(one for one, at in heard[msg.src].items() if at >= since)]
            every = [frozenset(FIRST), *(copies for _, copies in changes.known)]
            every = newest.get(terms.get(msg.src, 0), every)
            if not any(_is_majority(backers, copies) for copies in every):
                said = f"{msg.src} answered a read at {time:,.0f} ms, although no majority of the "
                said += f"replicas had confirmed anything that it sent since {since:,.0f} ms"
                return Verdict(SURE, "violated", said, time, (cause,))
    return Verdict(SURE, "ok", "A majority backed every read.")
