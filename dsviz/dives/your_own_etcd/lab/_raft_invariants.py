"""Raft's invariants for the search. Unlike those of lab 11, they allow for log compaction.

They catch a bug where it happens. A client would notice it only after further leader changes.
"""

from __future__ import annotations

from collections import defaultdict
from math import inf

from dsviz.check.timeline import Step, field, timeline
from dsviz.check.verdict import Verdict
from dsviz.concepts.consensus.lab._cluster import SERVERS
from dsviz.concepts.consensus.lab._invariants import MATCHING, _entries
from dsviz.concepts.consensus.lab._properties import _promises_something
from dsviz.trace import Trace

COMMIT_RULE = "a leader follows the commit rule"
COMPLETE = "a leader has the committed entries"
UP_TO_DATE = "an election compares the logs"
KEEPS_TERM = "a server keeps its term"

_PROMISES = ("request_vote", "vote", "append_reply")  # a leader sends none of these
Position = tuple[int, int]  # the term and the index of an entry, in the order that Raft compares


def _number(step: Step, name: str) -> int:
    return field(step.data, name, int) or 0


def _last_log(step: Step) -> Position | None:
    match step.field("last_log"):
        case (int(term), int(index)):
            return term, index
    return None


class _Logs:
    """What the messages so far reveal about the logs. Each method takes one type of step."""

    def __init__(self) -> None:
        # By the leader's term: its entries' terms by index, and what each follower has confirmed.
        self.terms: dict[int, dict[int, int]] = defaultdict(dict)
        self.confirmed: dict[int, dict[str, int]] = defaultdict(dict)
        self.safe = 0  # no leader may commit beyond this index
        self.committed: dict[int, tuple[int, int]] = {}  # by index: its term, and its leader's
        # By server: the entries that it has received, and how far a snapshot can have taken it.
        self.held: dict[str, set[Position]] = defaultdict(set)
        self.installed: dict[str, int] = defaultdict(int)
        self.leaders: dict[int, str] = {}
        # By server: an entry that it must still have, until it hears from a later leader's term.
        self.kept: dict[str, tuple[Position, int]] = {}
        self.candidates: dict[int, Position | None] = {}  # by the id of their request

    def sends_append_entries(self, step: Step) -> Verdict | None:
        term, commit = _number(step, "term"), _number(step, "leader_commit")
        self.leaders[term], log = step.node, self.terms[term]
        sent = {index: entry[0] for index, entry in _entries(step.data).items()}
        if (previous := _number(step, "prev_log_term")) > 0:
            sent[_number(step, "prev_log_index")] = previous
        log |= sent
        for index, its in sent.items():
            right, since = self.committed.get(index, (its, term))
            if its != right and since <= term:
                did = f"told {step.data.dst} that entry {index} is from term {its}"
                return step.violates(COMPLETE, did, f"but the committed one is from term {right}")
        if commit > self.safe:
            but = "but no follower had confirmed it, or a later entry, in that entry's own term"
            return step.violates(COMMIT_RULE, f"announced that entry {commit} is committed", but)
        for index in log.keys() - self.committed.keys():
            if index <= commit:
                self.committed[index] = log[index], term
        if log.get(commit) == term and commit > self._on_both_followers(term):
            self._keep(step.node, (term, commit), term)  # it has counted its own copy
        return None

    def receives(self, step: Step) -> None:
        node, msg = step.node, step.data
        if msg.kind in _PROMISES:
            return
        if node in self.kept and self.kept[node][1] < _number(step, "term"):
            del self.kept[node]
        if msg.kind != "append_entries" or "snapshot" in msg.fields:  # whatever its format is
            self.installed[node] = self.safe
        self.held[node].update((entry[0], index) for index, entry in _entries(msg).items())

    def sends_append_reply(self, step: Step) -> Verdict | None:
        node, term, index = step.node, _number(step, "term"), _number(step, "match_index")
        if not step.field("success") or index <= 0:
            return None
        its, did = self.terms[term].get(index), f"confirmed entry {index} in term {term}"
        if its is None:  # a follower may confirm a committed entry without being asked
            but = "but that term's leader had told it nothing about this entry"
            return step.violates(MATCHING, did, but) if index > self.safe else None
        has = (its, index) in self.held[node] or self.leaders.get(its) == node
        if not has and index > self.installed[node]:
            but = f"but it never received the entry of term {its} that the leader has there"
            return step.violates(MATCHING, did, but)
        self._keep(node, (its, index), term)
        self.confirmed[term][node] = max(index, self.confirmed[term].get(node, 0))
        # An entry that is on all three servers is safe too, whatever its term.
        self.safe = max(self.safe, index if its == term else self._on_both_followers(term))
        return None

    def sends_request_vote(self, step: Step) -> Verdict | None:
        self.candidates[step.data.id] = last = _last_log(step)
        return self._compare(step, last, f"asked for votes with last_log={last}")

    def sends_vote(self, step: Step) -> Verdict | None:
        last = self.candidates.get(step.data.re) if step.field("granted") else None
        return self._compare(step, last, f"voted for {step.data.dst}, which had last_log={last},")

    def _compare(self, step: Step, last: Position | None, did: str) -> Verdict | None:
        (term, index), _ = self.kept.get(step.node, ((0, 0), 0))
        if last is None or last >= (term, index):
            return None
        but = f"although it had confirmed or committed entry {index} of term {term}"
        return step.violates(UP_TO_DATE, did, but)

    def _keep(self, node: str, entry: Position, term: int) -> None:
        self.kept[node] = max((entry, term), self.kept.get(node, (entry, term)))

    def _on_both_followers(self, term: int) -> int:
        indexes = self.confirmed[term].values()
        return min(indexes) if len(indexes) == len(SERVERS) - 1 else 0


def logs_are_consistent(trace: Trace) -> Verdict:
    """Check log matching, the commit rule and the election restriction, in one pass."""
    logs = _Logs()
    for step in timeline(trace):
        if step.what == "send" and (check := getattr(logs, f"sends_{step.data.kind}", None)):
            if (verdict := check(step)) is not None:
                return verdict
        elif step.what == "deliver" and step.node in SERVERS and step.data.src in SERVERS:
            logs.receives(step)
    return Verdict(COMPLETE, "ok", "The logs were consistent.")


def keeps_its_term(trace: Trace) -> Verdict:
    """Check that a server never falls below a term in which it has voted or confirmed entries."""
    promised: dict[str, int] = defaultdict(int)
    for step in timeline(trace):
        if step.what == "send" and step.data.kind in _PROMISES and _promises_something(step.data):
            promised[step.node] = max(promised[step.node], _number(step, "term"))
        elif step.what == "state" and step.data.get("term", inf) < promised[step.node]:
            but = f"but it had voted or confirmed entries in term {promised[step.node]}"
            return step.violates(KEEPS_TERM, f"was in term {step.data['term']}", but)
    return Verdict(KEEPS_TERM, "ok", "No server went back to an earlier term.")
