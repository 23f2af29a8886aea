"""What the check of recovery counts, and which runs it holds against a fault."""

from dataclasses import replace

import pytest
from missions_support import opener

from dsviz._what_if.answer import answer_of
from dsviz._what_if.impact import Mark
from dsviz._what_if.run import WhatIf
from dsviz.concepts.load_balancing import demos, system
from dsviz.concepts.load_balancing.checks import recovers
from dsviz.sim.faults import ClockSkew, Pause


@pytest.mark.parametrize(
    ("duration", "counted"), [(16_000, "38 finished requests"), (19_000, "88 requests")]
)
def test_the_count_says_when_it_leaves_out_open_requests(duration, counted):
    trace = replace(demos.brief_outage(system.Retrying), duration=duration).run(1)
    assert recovers(trace).sentence.startswith(f"Of the {counted} sent after 13,000 ms, 0%")


@pytest.mark.parametrize(
    ("rate", "faults", "mark"),
    [
        (30, [ClockSkew("s1", 1, at=3000)], Mark.STILL_FAILS),
        (30, [ClockSkew("s1", 1, at=7000)], Mark.STILL_FAILS),
        (25, [ClockSkew("s1", 1, at=7000)], Mark.PASSES),
        (25, [Pause(node, at=2000, duration=5000) for node in ("s1", "s2")], Mark.FAILS),
    ],
)
def test_a_late_storm_that_comes_anyway_is_not_blamed_on_a_fault(rate, faults, mark):
    play = opener("06-load-balancing")()
    play.set(retries=3, requests_per_s=rate)
    run = WhatIf(play.player.scenario, play.player.trace.seed, (), tuple(faults))
    assert run.original.verdicts[0].ok == (mark is not Mark.STILL_FAILS)
    assert answer_of(run).shown[0].mark is mark
