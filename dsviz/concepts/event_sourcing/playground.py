"""The playground of lesson 09: its controls, its numbers and its missions."""

from __future__ import annotations

from bisect import bisect
from dataclasses import dataclass, replace
from typing import Any

from dsviz.check.mission import Look, Mission
from dsviz.concepts.event_sourcing.checks import SENT, _one_email_each, balance
from dsviz.concepts.event_sourcing.cluster import EmailProvider
from dsviz.concepts.event_sourcing.demos import Bank
from dsviz.content._wording import playground_text
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

_TEXT = playground_text(__file__)

#: For `Playground(playground, numbers, **CONTROLS)`.
CONTROLS: dict[str, Any] = {
    "writers": (1, 8, 1, 2),
    "think_ms": (0, 50, 5, 5),
    "expected_version": [False, True],
    "mails_by": ["v", "m"],
}

#: What each control is, as a sentence that is shown on hover.
ABOUT = dict(_TEXT["about"])

LABELS = dict(_TEXT["labels"])


@dataclass(frozen=True)
class Setup:
    """Runs the lesson's classes."""

    bank: Bank
    unchecked: type[Node]
    emailing_projection: type[Node]
    mailer: type[Node]

    def scenario(
        self, writers: int, think_ms: float, expected_version: bool, mails_by: str
    ) -> Scenario:
        """Return simultaneous withdrawals, with an email for each event."""
        handler = (self.bank.handler if expected_version else self.unchecked)(think_ms=think_ms)
        sender = self.mailer() if mails_by == "m" else self.emailing_projection()
        made = self.bank.withdrawals(handler, writers, amount=20, apart=0)
        nodes = {**made.nodes, mails_by: sender, "post": EmailProvider()}
        return replace(made, nodes=nodes, duration=420, checks=(*made.checks, _one_email_each))

    def numbers(
        self, writers: int, think_ms: float, expected_version: bool
    ) -> list[tuple[str, str]]:
        """Return measurements of that run without faults."""
        trace = self.scenario(writers, think_ms, expected_version, "v").run(0)
        conflicts = len(trace.select("deliver", kind="conflict"))
        return [("final balance", str(balance(trace))), ("version conflicts", str(conflicts))]


def debts(seen: Look) -> bool:
    """An account is below zero, and nothing has failed."""
    return not seen.faults and seen.status("no debts") == "violated"


def gives_up(seen: Look) -> bool:
    """A handler reached its limit of conflicts, whether or not its answer arrived."""
    answers = seen.trace.select(SENT, kind="fail")
    return any(answer.data.reason == "too many conflicts" for answer in answers)


def rebuilt(seen: Look) -> bool:
    """The view has been read again, and customers have got mails again."""
    return seen.settings["mails_by"] == "v" and _twice(seen)


def between(seen: Look) -> bool:
    """The mailer had sent a mail, and its disk did not know."""
    return seen.settings["mails_by"] == "m" and _twice(seen)


def _twice(seen: Look) -> bool:
    trace = seen.trace
    # A restarted store uses the same positions for different events.
    starts = [start.time for start in trace.select("start", node="store")]
    # By id, because a request that the network duplicates was sent only once.
    requests = {
        mail.data.id: (bisect(starts, trace.event(mail.cause).sent_at), mail.data.event)
        for mail in trace.select("deliver", kind="mail")
    }
    return len(requests) > len(set(requests.values()))


MISSIONS = (
    Mission(**_TEXT["missions"]["1"], done=debts),
    Mission(**_TEXT["missions"]["2"], done=gives_up),
    Mission(**_TEXT["missions"]["3"], done=rebuilt),
    Mission(**_TEXT["missions"]["4"], done=between),
)
