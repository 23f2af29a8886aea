"""The missions of lesson 09."""

from missions_support import MissionTests

from dsviz.concepts.event_sourcing import playground
from dsviz.sim.faults import Crash, Cut, Duplicate, PowerLoss, Restart

AGAIN = (Crash("v", at=200), Restart("v", at=210))
BETWEEN = (PowerLoss("m", at=117), Restart("m", at=150))
UNHEARD = (Cut("h1", "c", at=50), Cut("h2", "c", at=50))


class TestMissions(MissionTests):
    lesson = "09-event-sourcing"
    given = playground
    half_ways = (
        ({"writers": 5}, ()),
        ({"writers": 5, "expected_version": True}, ()),
        ({"mails_by": "m"}, AGAIN),
        ({"mails_by": "m"}, (Crash("m", at=117), Restart("m", at=150))),
    )
    wins = (
        (2, {"writers": 6, "expected_version": True}, UNHEARD),
        (3, {}, (Crash("v", at=50), Restart("v", at=60), Crash("v", at=90))),
        (4, {"mails_by": "m", "writers": 8}, (*BETWEEN, Crash("m", at=160))),
    )
    misses = (
        (1, {"writers": 6}, AGAIN),
        (2, {"writers": 5, "expected_version": True}, UNHEARD),
        (3, {}, (Duplicate(1, "v", "post", at=0),)),
        (3, {}, (Cut("v", "post", at=0, duration=190), *AGAIN)),
        (3, {}, (Crash("store", at=190), Restart("store", at=195), *AGAIN)),
        (4, {"mails_by": "m"}, BETWEEN[:1]),
    )
