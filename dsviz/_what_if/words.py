"""Nodes, faults, messages and requests in words, with the names that the picture uses."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from dsviz._prose import joined
from dsviz._what_if.notes import Notes
from dsviz.draw.labels import _filled, message_label, short
from dsviz.sim import faults
from dsviz.sim.scenario import Scenario
from dsviz.trace import Message, Operation, _names
from dsviz.trace._history import request_text

_COMMON_NOUN = re.compile(
    r"[a-z_]{2,}(er|or|ent|vice|rce|se|ge)s?|app|backend|cache|card|job|sink|store"
)
_ABBREVIATIONS = {"ctl": "the controller", "db": "the database", "lb": "the load balancer"}
_VALUE_CHARS = 40
_PLURAL_VERBS = {"is": "are", "has": "have", "crashes": "crash"} | {
    f"{verb}s": verb for verb in ("restart", "send", "receive", "lose", "stop")
}
#: A node such as "the users" stands for many.
_PLURAL_SUBJECT = re.compile(
    rf"(?:^|(?<=because ))(the \w+(?:er|or|nt)s) ({'|'.join(_PLURAL_VERBS)})\b"
)
_FAULT_NOUNS = {
    faults.Crash: "the crash of {nodes}",
    faults.Restart: "the restart of {nodes}",
    faults.PowerLoss: "the power loss of {nodes}",
    faults.Pause: "the pause of {nodes}",
    faults.Slow: "the slowdown of {nodes}",
    faults.DiskStall: "the disk stall of {nodes}",
    faults.DiskFailure: "the failed sync of {nodes}",
    faults.BitRot: "the flipped bit of {nodes}",
    faults.ClockDrift: "the clock drift of {nodes}",
    faults.ClockSkew: "the clock jump of {nodes}",
    faults.Partition: "the network partition",
    faults.Cut: "the cut{link}",
    faults.Loss: "the packet loss{link}",
    faults.Delay: "the delay{link}",
    faults.Duplicate: "the duplication{link}",
    faults.Reorder: "the reordering{link}",
    faults.Corrupt: "the corruption{link}",
}


def ms(time: float) -> str:
    """Return a time or a duration, with a decimal only where it is short."""
    return f"{time:,.0f} ms" if abs(time) >= 10 else f"{round(time, 1):g} ms"


def sentence(text: str) -> str:
    """Return a clause with a capital and a period. An id such as ``s1`` keeps its case."""
    text = _PLURAL_SUBJECT.sub(lambda found: f"{found[1]} {_PLURAL_VERBS[found[2]]}", text)
    is_id = re.match(r"[a-z]+\d|[b-z]\b|a('s| is| crashes| restarts)", text)
    return f"{text[0] if is_id else text[0].upper()}{text[1:]}."


def is_read(op: Operation) -> bool:
    """Return whether an operation is made for its result."""
    return op.f.startswith(("read", "get", "find", "search", "audit", "count", "lookup", "scan"))


def _plain(value: Any) -> str:
    """Unlike `short`, this does not write a pair of numbers as a version, such as 70.1."""
    if isinstance(value, bool):
        return "yes" if value else "no"
    if isinstance(value, Mapping):
        return " ".join(f"{short(key)}={_plain(one)}" for key, one in value.items()) or "nothing"
    if isinstance(value, list | tuple):
        return f"[{', '.join(map(_plain, value))}]"
    return short(value, _VALUE_CHARS)


class Words:
    """Names the parts of one scenario."""

    def __init__(self, scenario: Scenario, notes: Notes) -> None:
        self._notes = notes
        nouns = {id: {"name": f"the {id}"} for id in scenario.nodes if _COMMON_NOUN.fullmatch(id)}
        nouns |= {id: {"name": name} for id, name in _ABBREVIATIONS.items() if id in scenario.nodes}
        self._cast = scenario._cast
        self._labels = scenario._labels.get("messages", {})
        self._phrases = nouns | dict(scenario._cast)

    def node(self, id: str | None) -> str:
        """Return ``broker 2`` or ``the producer``."""
        return _names.name_of(self._phrases, str(id), article=True)

    def nodes(self, ids: Iterable[str | None]) -> str:
        """Return a list of nodes, or their number if it would be long."""
        names = [self.node(id) for id in dict.fromkeys(ids)]
        return joined(names) if len(names) <= 4 else f"{len(names)} nodes"

    def owner(self, id: str | None) -> str:
        """Return the possessive of a node."""
        name = self.node(id)
        return f"{name}'" if re.search(r"(er|or|nt)s$", name) else f"{name}'s"

    def prose(self, text: str) -> str:
        """Return a check's sentence with display names."""
        return _names.in_prose(self._cast, text)

    def fault(self, fault: faults.Fault) -> str:
        """Return a fault as a clause: ``broker 2 crashes at 150 ms``."""
        text = str(_names.in_fault(self._phrases, fault, article=True))
        return re.sub(r"[\d.]+e\+\d+", lambda number: f"{float(number[0]):,.0f}", text)

    def fault_noun(self, fault: faults.Fault) -> str:
        """Return a fault as a noun: ``the crash of broker 2``."""
        ends = (("from", getattr(fault, "src", None)), ("to", getattr(fault, "dst", None)))
        link = "".join(f" {word} {self.node(id)}" for word, id in ends if id)
        nodes = self.nodes(fault.nodes) if fault.nodes else ""
        nouns = (noun for kind, noun in _FAULT_NOUNS.items() if isinstance(fault, kind))
        return next(nouns, f"the {fault.label}").format(nodes=nodes, link=link)

    def value(self, value: Any) -> str:
        """Return a result or a field."""
        text = "nothing" if value is None else short(_plain(value), _VALUE_CHARS)
        return _names.in_label(self._cast, text)

    def message(self, message: Message) -> str:
        """Return a message as a noun, in the lesson's words if it has any."""
        own = self._filled(self._notes.messages.get(message.kind), message.body)
        label = self.label(message) or (message.kind if own else message_label(message))
        return f"the message “{_names.in_label(self._cast, label)}”" + (f" ({own})" if own else "")

    def label(self, message: Message) -> str:
        """Return the lesson's label for a message in the picture, if it has one."""
        return _filled(self._labels.get(message.kind), message.body)

    def request(self, op: Operation) -> str:
        """Return an operation with its client: ``Ann's request “write x = 1”``."""
        own = self._filled(self._notes.requests.get(op.f), {"key": op.key, "value": op.value})
        text = _names.in_label(self._cast, request_text(op.f, op.key, op.value, short))
        return f"{self.owner(op.process)} {own or f'request “{text}”'}"

    def _filled(self, template: str | None, fields: Mapping[str, Any]) -> str:
        try:
            return (template or "").format(**{k: self.value(v) for k, v in fields.items()})
        except KeyError:  # the reader has edited the class, or two messages share their kind
            return ""
