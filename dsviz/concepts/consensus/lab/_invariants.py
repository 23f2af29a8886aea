"""Raft's invariants for lab 11, checked on the messages alone, so that any design can be judged.

They catch a bug where it happens. A client would notice it only after further leader changes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

from dsviz.check.timeline import Step, timeline
from dsviz.check.verdict import Verdict
from dsviz.trace import Message, Trace

NEW_TERM = "a candidate starts a new term"
TERM_ZERO = "a new server starts in term 0"
ONE_VOTE = "one vote per term"
GRANTS = "a server votes and then waits"
MAJORITY = "a leader has a majority"
LAST_ENTRY = "a reply names the last entry of its request"
MATCHING = "a follower acknowledges only matching entries"
CONFIRMED = "a read waits for a confirmation"
COMMITTED = "only committed writes are acknowledged"


def _messages(trace: Trace, *kinds: str) -> Iterator[tuple[str, float, int, Message]]:
    """Yield ("sent" or "delivered", time, causing event, message) in the order it happened."""
    steps = []
    for time, _, what, _, _, data, info, cause in trace.rows:
        if what not in ("deliver", "drop", "flight") or data.kind not in kinds:
            continue
        if data.kind == "append_reply" and not _field(data, "success"):  # it claims nothing
            continue
        steps.append((info[0] if what == "drop" else info, 1, data.id, "sent", cause, data))
        if what == "deliver":
            steps.append((time, 0, data.id, "delivered", cause, data))
    for time, _, _, step, cause, message in sorted(steps, key=lambda step: step[:3]):
        yield step, time, cause, message


def _field(message: Message, name: str) -> Any:
    return getattr(message, name) if name in message.fields else None


def _entries(append: Message) -> dict[int, Any]:
    """Return the entries of an `append_entries` by their index, which counts from 1."""
    start, entries = _field(append, "prev_log_index"), _field(append, "entries")
    if not isinstance(start, int) or not isinstance(entries, tuple | list):
        return {}
    pairs = enumerate(entries, start + 1)
    return {index: one for index, one in pairs if isinstance(one, tuple | list) and len(one) > 1}


def starts_a_new_term(trace: Trace) -> Verdict:
    """Check that each election has the next term, and a candidate that has voted for itself."""
    shown: dict[Any, dict[str, Any]] = defaultdict(dict)
    timers = {event.seq for event in trace.select("timer") if event.data == "election"}
    before: dict[int, Any] = {}  # by election timer: the term when it expired
    after: dict[int, dict[str, Any]] = {}
    for event in trace.select(("timer", "state")):
        if event.seq in timers:
            before[event.seq], after[event.seq] = shown[event.node]["term"], dict(shown[event.node])
        elif event.what == "state":
            shown[event.node] |= event.data
            after.get(event.cause, {}).update(event.data)
    for step in timeline(trace):
        if step.sends("request_vote") and step.event in timers:
            old, now = before[step.event], after[step.event]
            if step.field("term") != old + 1:
                but = f"but it was in term {old}, so its election needs term {old + 1}"
            elif now["state"] != "candidate":
                but = f"but its state was {now['state']!r} instead of 'candidate'"
            elif now["vote_label"] != f"voted for {step.node}":
                but = f"but it had not voted for itself ({now['vote_label']})"
            else:
                continue
            return step.violates(NEW_TERM, f"asked for votes in term {step.field('term')}", but)
    if not any(step.sends("request_vote") for step in timeline(trace)):
        return Verdict(NEW_TERM, "violated", "no server ever asked for votes", trace.duration)
    return Verdict(NEW_TERM, "ok", "Every candidate started a new term and voted for itself.")


def starts_in_term_zero(trace: Trace) -> Verdict:
    """Check that the first election of a run is for term 1."""
    first = next((step for step in timeline(trace) if step.sends("request_vote")), None)
    if first is not None and first.field("term") != 1:
        did = f"started the first election in term {first.field('term')}"
        return first.violates(TERM_ZERO, did, "but a server with an empty disk starts in term 0")
    return Verdict(TERM_ZERO, "ok", "The first election was for term 1.")


def _grants(step: Step) -> bool:
    return step.sends("vote") and bool(step.field("granted"))


def one_vote_per_term(trace: Trace) -> Verdict:
    """Check that a server votes for one candidate in each term, and only in its current term."""
    votes: dict[tuple[str, Any], str] = {}
    asked: dict[int, Any] = {}  # by event: the term of the request that it delivered
    for step in timeline(trace):
        if step.receives("request_vote"):
            asked[step.event] = step.field("term")
        elif step.sends("request_vote") or _grants(step):
            term, candidate = step.field("term"), step.data.dst if _grants(step) else step.node
            did = f"voted for {candidate} in term {term}"
            if _grants(step) and asked.get(step.event, term) != term:
                but = f"but {candidate} had asked for a vote in term {asked[step.event]}"
                return step.violates(ONE_VOTE, did, but)
            if (first := votes.setdefault((step.node, term), candidate)) != candidate:
                return step.violates(ONE_VOTE, did, f"but had voted for {first} in that term")
    return Verdict(ONE_VOTE, "ok", "No server voted twice in a term.")


def votes_and_waits(trace: Trace) -> Verdict:
    """Check that the first candidate of a term gets the vote, and that the voter then waits."""
    granted = {step.event for step in timeline(trace) if _grants(step)}
    terms: dict[str, int] = defaultdict(int)
    voted_at: dict[str, float] = {}
    for step in timeline(trace):
        if step.receives("request_vote") and step.field("term") > terms[step.node]:
            terms[step.node], voted_at[step.node] = step.field("term"), step.time
            if step.event not in granted:
                did = f"was asked by {step.data.src} for its vote in term {terms[step.node]}"
                return step.violates(GRANTS, did, "and was free to vote, but did not grant it")
        elif step.sends("request_vote"):
            terms[step.node] = step.field("term")
            if (waited := step.time - voted_at.get(step.node, -50)) < 50:
                but = f"only {waited:,.0f} ms after it voted, so its election timer was not reset"
                return step.violates(GRANTS, "started an election", but)
    return Verdict(GRANTS, "ok", "The first candidate of each term got the vote.")


def leads_with_a_majority(trace: Trace) -> Verdict:
    """Check that a leader has received another server's vote for its term."""
    elected = set()
    for step in timeline(trace):
        if step.receives("vote") and step.field("granted"):
            elected.add((step.node, step.field("term")))
        elif step.sends("append_entries") and (step.node, step.field("term")) not in elected:
            did = f"acted as the leader of term {step.field('term')}"
            return step.violates(MAJORITY, did, "but had no other server's vote for that term")
    return Verdict(MAJORITY, "ok", "Every leader had the votes of a majority.")


def reports_the_last_entry(trace: Trace) -> Verdict:
    """Check that a success has the index of its request's last entry as its `match_index`."""
    last: dict[int, int] = {}  # by request
    for step in timeline(trace):
        if step.receives("append_entries"):
            last[step.data.id] = step.data.prev_log_index + len(step.data.entries)
        elif step.sends("append_reply") and step.field("success"):
            index = step.field("match_index")
            if index != last.get(step.data.re, index):
                but = f"but the request ended at index {last[step.data.re]}"
                return step.violates(LAST_ENTRY, f"replied with match_index={index}", but)
    return Verdict(LAST_ENTRY, "ok", "Every success named the last entry of its request.")


def acknowledges_what_matches(trace: Trace) -> Verdict:
    """Check that a success names an entry of the leader's that the follower can really have."""
    terms: dict[tuple[Any, int], Any] = {}  # (leader's term, index) -> the entry's term
    # By server: every (index, term) that it ever received or sent.
    held: dict[str, set[tuple[int | None, Any]]] = defaultdict(set)
    for step, time, cause, msg in _messages(trace, "append_entries", "append_reply"):
        term, upto = _field(msg, "term"), _field(msg, "match_index")
        if msg.kind == "append_entries":
            known = {index: entry[0] for index, entry in _entries(msg).items()}
            held[msg.src if step == "sent" else msg.dst].update(known.items())
            known[_field(msg, "prev_log_index")] = _field(msg, "prev_log_term")
            terms |= {(term, index): its for index, its in known.items()}
            held[msg.src].add((None, term))  # a leader has all entries that it made in its term
        elif (msg.kind, step) == ("append_reply", "sent") and isinstance(upto, int) and upto > 0:
            its = terms.get((term, upto))
            if its is None or held[msg.src].isdisjoint({(upto, its), (None, its)}):
                why = f"it never received the entry of term {its} that the leader has there"
                if its is None:
                    why = "that leader had told it nothing about this entry"
                said = f"{msg.src} acknowledged entry {upto} to {msg.dst} in term {term} at "
                said += f"{time:,.0f} ms, but {why}"
                return Verdict(MATCHING, "violated", said, time, (cause,))
    return Verdict(MATCHING, "ok", "Every follower had the entries that it acknowledged.")


def acknowledges_what_is_committed(trace: Trace) -> Verdict:
    """Check that a follower confirmed each acknowledged write, or an entry after it, to the leader
    that made the confirmed entry."""
    logs: dict[Any, dict[int, Any]] = defaultdict(dict)  # by term: the entries that its leader sent
    earliest: dict[Any, int] = {}  # by value: the lowest index at which it was seen
    writes: dict[int, Any] = {}
    committed = 0
    for step, time, cause, msg in _messages(trace, "write", "append_entries", "append_reply", "ok"):
        term, upto = _field(msg, "term"), _field(msg, "match_index")
        if (msg.kind, step) == ("write", "sent"):
            writes[msg.id] = msg.value
        elif (msg.kind, step) == ("append_entries", "sent"):
            logs[term] |= _entries(msg)
            for index, entry in _entries(msg).items():
                earliest[entry[1]] = min(index, earliest.get(entry[1], index))
        elif (msg.kind, step) == ("append_reply", "delivered") and isinstance(upto, int):
            own = (i for i, entry in logs[term].items() if i <= upto and entry[0] == term)
            committed = max(committed, *own, 0)
        elif (msg.kind, step) == ("ok", "sent") and msg.re in writes:
            value = writes[msg.re]
            if earliest.get(value, committed + 1) > committed:
                said = f"{msg.src} acknowledged write {value} at {time:,.0f} ms, when no follower "
                said += "had confirmed it, or a later entry, in that entry's own term"
                return Verdict(COMMITTED, "violated", said, time, (cause,))
    return Verdict(COMMITTED, "ok", "Every acknowledged write was committed.")


def confirms_before_reading(trace: Trace) -> Verdict:
    """Check that a server that answers a read has heard from another one since the read began.

    Otherwise it may have been deposed without knowing, and the answer be stale.
    """
    began = {op.id: op.call_ms or 0.0 for op in trace.history() if op.f == "read"}
    answers = {row.cause: row.data["op"] for row in trace if row.what == "ok"}
    heard = defaultdict(list)  # by server: when each message from a peer was sent and delivered
    for time, seq, what, node, peer, _, sent, cause in trace.rows:
        if what != "deliver":
            continue
        if trace.nodes[node] == trace.nodes[peer]:
            heard[node].append((sent, time))
        since = began.get(answers.get(seq, -1))
        if since is not None and not any(since <= a and b <= sent for a, b in heard[peer]):
            said = f"{peer} answered a read at {sent:,.0f} ms without any message that another "
            said += f"server sent after the read began, at {since:,.0f} ms"
            return Verdict(CONFIRMED, "violated", said, sent, (cause,))
    return Verdict(CONFIRMED, "ok", "A follower confirmed the leader during every read.")
