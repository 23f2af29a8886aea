"""The missions of lesson 09."""

from missions_support import MissionTests

from dsviz.concepts.event_sourcing import playground
from dsviz.sim.faults import Crash, PowerLoss, Restart

AGAIN = (Crash("v", at=200), Restart("v", at=210))
BETWEEN = (PowerLoss("m", at=117), Restart("m", at=150))


class TestMissions(MissionTests):
    lesson = "09-event-sourcing"
    given = playground
    half_ways = (
        ({"writers": 5}, ()),
        ({"writers": 5, "expected_version": True}, ()),
        ({"mails_by": "m"}, AGAIN),
        ({"mails_by": "m"}, (Crash("m", at=117), Restart("m", at=150))),
    )
