"""The missions of lesson 21."""

from missions_support import MissionTests

from dsviz.concepts.time_and_order import playground

WAITING = {"clock": "commit wait", "bob_learns_by": "phone", "clock_error_ms": 80}


class TestMissions(MissionTests):
    lesson = "21-time-and-order"
    given = playground
    half_ways = (
        ({"clock_error_ms": 100}, ()),
        ({"clock": "hybrid", "clock_error_ms": 150}, ()),
        ({"clock": "Lamport", "bob_learns_by": "phone"}, ()),
        (WAITING | {"clock_error_ms": 50}, ()),
        (WAITING | {"epsilon_ms": 90}, ()),
    )
