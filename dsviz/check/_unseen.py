"""Finds out whether a run has the role, attribute or kind of message that a check names.

Each ``no_…`` function returns "" if it has, and otherwise a sentence that lists what there is.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from dsviz.check.verdict import Verdict
from dsviz.errors import listed
from dsviz.trace import Message, Trace


def unless_unseen(verdict: Verdict, unseen: str) -> Verdict:
    """Return an ``ok`` verdict, or an undecided one if `unseen` says what the check did not see."""
    if not unseen:
        return verdict
    return Verdict(verdict.check, "undecided", unseen, label=verdict.label, _untested=unseen)


def no_role(roles: Mapping[str, str], role: str) -> str:
    """Look for a role among those of the nodes."""
    if role in roles.values():
        return ""
    return f"No node has the role {role!r}. The roles are {_quoted(set(roles.values()))}."


def no_attribute(trace: Trace, *attributes: str, role: str = "", node: str = "") -> str:
    """Look for attributes that any node shows, or a node of one role, or one node."""
    if role and (unseen := no_role(trace.nodes, role)):
        return unseen
    if node and node not in trace.nodes:
        return f"There is no node {node!r}. The nodes are {_quoted(trace.nodes)}."
    missing, shown = set(attributes), set[str]()
    for row in trace.records:
        if type(row) is not tuple or row[2] != "state":
            continue
        if node in ("", row[3]) and role in ("", trace.nodes.get(row[3])):
            missing.difference_update(row[5])
            if not missing:
                return ""
            shown.update(row[5])
    who = f"{node} never" if node else f"No node of the role {role!r}" if role else "No node"
    wanted = " or ".join(map(repr, sorted(missing)))
    return (
        f"{who} shows {wanted}. Add that to `shows`, or correct the name. "
        f"Attributes shown: {_quoted(shown)}."
    )


def no_message(trace: Trace, kind: str, to: str = "") -> str:
    """Look for a kind of message that was sent to any node, or to one."""
    if to and to not in trace.nodes:
        return f"There is no node {to!r}. The nodes are {_quoted(trace.nodes)}."
    kinds = set()
    for row in trace.rows:
        if isinstance(row[5], Message) and to in ("", row[3]):
            if row[5].kind == kind:
                return ""
            kinds.add(row[5].kind)
    sent = f"sent to {to}" if to else "sent"
    return f"No message of the kind {kind!r} was {sent}. Kinds {sent}: {_quoted(kinds)}."


def no_operation(trace: Trace, *kinds: str) -> str:
    """Look for an operation of one of these kinds."""
    started = {event.data["f"] for event in trace.select("invoke")}
    if started.intersection(kinds):
        return ""
    wanted = " or ".join(map(repr, kinds))
    return f"No client started a {wanted} operation. Operations started: {_quoted(started)}."


def _quoted(names: Collection[str]) -> str:
    return listed(map(repr, names))
