"""The missions of lesson 06."""

from missions_support import MissionTests

from dsviz.concepts.load_balancing import playground
from dsviz.sim.faults import ClockSkew, Crash, Pause, PowerLoss

BROKEN = {"s1": "fails fast", "choose": "least connections"}
FRAGILE = {"retries": 3, "requests_per_s": 30}  # collapses by itself after 13 s
LIGHT = {"retries": 4, "requests_per_s": 10}
TWO_AWAY = (Pause("s1", at=2000, duration=4000), Pause("s2", at=2000, duration=4000))


class TestMissions(MissionTests):
    lesson = "06-load-balancing"
    given = playground
    half_ways = (
        (BROKEN, ()),
        (BROKEN | {"breaker": True}, ()),
        ({}, TWO_AWAY),
        ({"retries": 3}, TWO_AWAY),
        ({"requests_per_s": 45}, ()),
    )
    wins = (
        (1, {"s1": "fails fast", "requests_per_s": 50}, ()),
        (2, BROKEN | {"retries": 3, "requests_per_s": 10}, ()),
        (3, FRAGILE, TWO_AWAY),
        (4, LIGHT, [PowerLoss(("s1",), at=2000), Crash("s2", at=2000)]),
        (5, {"retries": 1, "requests_per_s": 45}, ()),
    )
    misses = (
        (1, BROKEN | {"requests_per_s": 40}, [Crash("s2", at=2000)]),
        (3, FRAGILE, [ClockSkew("s1", 1, at=10_000)]),
        (4, LIGHT, [PowerLoss(("s1",), at=2000)]),
        (5, {"retries": 3, "requests_per_s": 40, "s1": "fails fast"}, ()),
        (5, FRAGILE, ()),
    )

    def test_an_outage_that_has_not_ended_achieves_nothing(self):
        settings = BROKEN | {"requests_per_s": 10}
        assert not {1, 2} & {*self.achieved(settings, [Crash("lb", at=100)])}
        crashes = [PowerLoss(("s1", "s2", "s3", "s4", "s5"), at=100)]
        assert self.achieved({"requests_per_s": 10}, crashes) == []
