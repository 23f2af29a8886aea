"""The goal of the exercise: an idempotency key for each email."""

from __future__ import annotations

from collections import Counter
from dataclasses import replace

from dsviz._prose import counted
from dsviz.check._goals import extra_test, run, safe_runs
from dsviz.check.verdict import Verdict
from dsviz.concepts.exactly_once import cluster, demos, system
from dsviz.trace import Message, Trace

_CLICKS = ("Ann", "Ann", "Bob", "Cy", "Ann", "Cy")


class _Rebatching(cluster.Input):
    """Hands out one record at a time after its first batch, so a retry gets other batches."""

    def on_poll(self, msg: Message) -> None:
        super().on_poll(msg)
        self.batch = 1


def goal(processor: cluster.BaseProcessor) -> str:
    """Each click causes exactly one email, including a person's second click."""
    emails = demos.Cluster(system.Coordinator(), system.Partition()).emails(processor)
    run(emails)
    safe_runs(emails, range(50), demos.P1_CRASHES)
    repeated = emails.with_nodes(**{"in": cluster.Input(values=_CLICKS)})
    repeated = replace(repeated, duration=900, checks=(_one_email_per_click,))
    early = replace(demos.P1_CRASHES, until=0.18)  # a restart after the takeover would fence both
    with extra_test("Ann clicks three times, Cy twice and Bob once"):
        run(repeated)
    with extra_test("Ann clicks three times, Cy twice and Bob once, and biller 1 crashes"):
        safe_runs(repeated, range(10), early)
    rebatched = emails.with_nodes(**{"in": _Rebatching()})
    with extra_test("biller 1 crashes, and the same records then arrive in smaller batches"):
        safe_runs(replace(rebatched, duration=900), range(10), early)
    return "Each click causes exactly one email, whichever biller processes it."


def _one_email_per_click(trace: Trace) -> Verdict:
    sent = Counter(trace.shown("mail", "sent")[-1][1])
    for person, clicks in Counter(_CLICKS).items():
        if sent[person] != clicks:
            sentence = f"{person} gets {counted(sent[person], 'email')} instead of {clicks}."
            return Verdict("one email per click", "violated", sentence)
    return Verdict("one email per click", "ok", "Each click caused one email.")
