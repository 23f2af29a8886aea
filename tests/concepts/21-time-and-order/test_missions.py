"""The missions of lesson 21."""

from missions_support import MissionTests

from dsviz.concepts.time_and_order import playground
from dsviz.sim.faults import ClockSkew, Crash, Cut, Delay, Restart

RESTART = [Crash("b", at=240), Restart("b", at=260)]
HYBRID = {"clock": "hybrid", "clock_error_ms": 150}
WAITING = {"clock": "commit wait", "bob_learns_by": "phone", "clock_error_ms": 80}


class TestMissions(MissionTests):
    lesson = "21-time-and-order"
    given = playground
    half_ways = (
        ({"clock_error_ms": 100}, ()),
        (HYBRID, ()),
        ({"clock": "Lamport", "bob_learns_by": "phone"}, ()),
        (WAITING | {"clock_error_ms": 50}, ()),
        (WAITING | {"epsilon_ms": 90}, ()),
    )
    wins = (
        (1, {"clock_error_ms": 120}, ()),
        (1, {}, [ClockSkew("b", -300, at=240)]),
        (2, HYBRID, RESTART),
        (2, HYBRID, [Cut("a", "b", at=100)]),
        (4, {"clock": "commit wait", "clock_error_ms": 150}, ()),
        (4, WAITING | {"epsilon_ms": 70}, ()),
        (5, WAITING | {"epsilon_ms": 80}, ()),
    )
    misses = (
        (1, {"clock_error_ms": 110}, ()),  # a tie
        (1, {"clock_error_ms": 120, "bob_learns_by": "phone"}, ()),
        (2, {"clock": "hybrid"}, RESTART),
        (4, {"clock": "commit wait", "clock_error_ms": 80}, ()),
        (5, WAITING | {"epsilon_ms": 70}, ()),
        (5, WAITING | {"epsilon_ms": 80}, [Delay(100, "Alice", "Bob")]),  # less would do
    )
