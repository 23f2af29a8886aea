"""The missions of lesson 06."""

from missions_support import MissionTests

from dsviz.concepts.load_balancing import playground
from dsviz.sim.faults import Crash, Pause, PowerLoss

BROKEN = {"s1": "fails fast", "choose": "least connections"}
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

    def test_an_outage_that_has_not_ended_achieves_nothing(self):
        settings = BROKEN | {"requests_per_s": 10}
        assert not {1, 2} & {*self.achieved(settings, [Crash("lb", at=100)])}
        crashes = [PowerLoss(("s1", "s2", "s3", "s4", "s5"), at=100)]
        assert self.achieved({"requests_per_s": 10}, crashes) == []
