"""The missions of lesson 07."""

from missions_support import MissionTests

from dsviz.concepts.eventual_consistency import playground
from dsviz.sim.faults import Crash, Delay, Partition, Pause, Restart, Slow


class TestMissions(MissionTests):
    lesson = "07-eventual-consistency"
    given = playground
    apart = False  # when an older value wins, Alice also misses her own write
    half_ways = (
        ({"gossip_ms": 400, "token": True}, ()),
        ({"token": True}, ()),
        ({"b_ahead_ms": 1000, "clock": "hybrid"}, ()),
        ({"gossip_ms": 600}, ()),
    )
    wins = (
        (1, {"b_ahead_ms": 500, "token": True}, ()),
        (2, {"gossip_ms": 100, "token": True}, ()),
        (2, {"token": True}, [Delay(300, "b", peer, at=50) for peer in "ac"]),
        (3, {"gossip_ms": 600, "b_ahead_ms": 1000, "clock": "hybrid"}, ()),
        (3, {}, [Crash("c", at=712), Restart("c", at=900)]),
        (4, {}, [Partition(("b",), at=600, duration=1200)]),
        (4, {}, [Partition(("c",), at=300)]),
    )
    misses = (
        (2, {"token": True}, [Slow("a", 100, at=100), Delay(150, "a", "r", at=0)]),
        (2, {"token": True}, [Delay(150, "a", "r", at=0)]),
        (2, {"token": True}, [Pause("a", at=190, duration=200)]),
        (3, {}, [Crash("c", at=600)]),
        (3, {"b_ahead_ms": 600}, ()),
        (4, {}, [Partition(("b",), at=600, duration=500)]),
        (4, {}, [Partition(("b",), at=750)]),
    )
