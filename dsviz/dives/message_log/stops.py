"""The title, zoom and narration of each incident's player on game day A."""

from dsviz.dives._incidents import guided
from dsviz.dives.message_log.nodes import BROKERS, PRODUCERS
from dsviz.narration import Stop, answered, arrives, fault, in_flight, sent, shows
from dsviz.sim.faults import Crash, DiskStall, Partition, Pause, PowerLoss

G1 = guided(
    "The leader crashes",
    (1800, 4800),
    Stop(
        fault(Crash),
        "No answer",
        "The leader b1 has crashed. The producers wait, because ctl still lists b1 as the leader.",
        delay=600,
        highlight=["b1", "ctl", *PRODUCERS, ("ctl", "b1")],
        unless=[shows("ctl", leader="b2")],
    ),
    Stop(
        in_flight("role", leader="b2"),
        "Election",
        "A second has passed since b1's last heartbeat, so ctl elects b2 and announces it.",
        highlight=["b1", "b2", "ctl", "role", ("ctl", "b2")],
    ),
    Stop(
        in_flight("ok", src="b2"),
        "Recovery",
        "The producers have resent their orders. b3 has copied them, so b2 acknowledges them.",
        highlight=["b2", "b3", *PRODUCERS, "ok"],
    ),
    Stop(
        shows("ctl", in_sync="b2 b3 b1"),
        "Rejoined",
        "b1 has restarted as a follower and caught up, so it is back in the ISR.",
        delay=4,
        highlight=["b1", "ctl", ("ctl", "b2 b3 b1")],
    ),
)
G2 = guided(
    "A slow disk, and a crash",
    (6800, 11_300),
    Stop(
        fault(DiskStall),
        "Stalled disk",
        "b3 cannot append, but it is still in the ISR, so the leader b2 cannot acknowledge orders.",
        delay=600,
        highlight=["b2", "b3", *PRODUCERS, ("ctl", "b2 b3 b1")],
        unless=[shows("ctl", in_sync="b2 b1")],
    ),
    Stop(
        in_flight("ok", src="b2"),
        "Smaller ISR",
        "b3 has been removed from the ISR, so b2 acknowledges the waiting orders.",
        highlight=["b2", "b3", *PRODUCERS, "ok", ("ctl", "b2 b1")],
    ),
    Stop(
        fault(Crash),
        "Crash",
        "The other follower, b1, has crashed. It is still in the ISR, so the producers wait again.",
        delay=500,
        highlight=["b1", *PRODUCERS, ("ctl", "b2 b1")],
        unless=[shows("ctl", in_sync="b2")],
    ),
    Stop(
        in_flight("fail", src="b2"),
        "Rejected",
        "The ISR has only b2, which is fewer than min.insync.replicas, so b2 rejects new orders.",
        highlight=["b2", *PRODUCERS, "fail", ("ctl", "ISR")],
        given=[shows("ctl", in_sync="b2")],
    ),
    Stop(
        in_flight("ok", src="b2"),
        "Recovery",
        "b1 has restarted and rejoined the ISR, so b2 acknowledges orders again.",
        highlight=["b1", "b2", *PRODUCERS, "ok", ("ctl", "b2 b1")],
    ),
)
G3 = guided(
    "The leader is cut off",
    (13_800, 16_900),
    Stop(
        fault(Partition),
        "Cut off",
        "The leader b2 and p1 are cut off from the others. b2 appends p1's orders, but cannot "
        "acknowledge them, because no follower can fetch them.",
        delay=600,
        highlight=["b2", "p1", ("b2", "p1-143")],
    ),
    Stop(
        in_flight("ok", src="b1", dst="p2"),
        "Two leaders",
        "ctl has elected b1, which acknowledges p2's orders. b2 still believes that it leads.",
        highlight=["b1", "b2", "ctl", "p2", "ok", ("ctl", "b1")],
        unless=[fault(Partition, ends=True)],
    ),
    Stop(
        in_flight("cut", src="b1", dst="b2", offset=276),
        "Diverged",
        "The network has healed, and b2 now follows b1, which tells it that their logs differ "
        "from offset 276 on.",
        highlight=["b1", "b2", "cut", ("b1", 276), ("b2", 276)],
    ),
    Stop(
        shows("b2", end=276),
        "Truncated",
        "b2 has truncated the 27 records that only it had. None of them had been acknowledged.",
        delay=1,
        highlight=["b2"],
    ),
    Stop(
        in_flight("ok", src="b1", dst="p1"),
        "Resent",
        "p1 has resent its orders to b1, which acknowledges them, so nothing is lost.",
        highlight=["b1", "p1", "ok"],
    ),
)
G4 = guided(
    "A consumer freezes",
    (19_800, 22_800),
    Stop(
        fault(Pause),
        "Frozen",
        "The consumer c1 is frozen. The log on b1 keeps growing, but no order reaches db.",
        delay=700,
        highlight=["c1", "b1", "db"],
        unless=[sent("assign")],
    ),
    Stop(
        in_flight("assign", dst="c2", generation=2),
        "Rebalance",
        "coord gives the partition to c2 in generation 2, starting at the committed offset, 385.",
        highlight=["c2", "coord", "assign", ("coord", "385")],
    ),
    Stop(
        in_flight("effect", src="c2", offset=392),
        "Reprocessed",
        "c1 had processed offsets 385 to 392 without committing them, so c2 sends db those eight "
        "orders again.",
        highlight=["c1", "c2", "db", "effect", ("b1", 392)],
    ),
    Stop(
        in_flight("effect", src="c1", generation=1),
        "Zombie",
        "c1 has woken up, still in generation 1. It sends an order to db, and a commit to coord.",
        highlight=["c1", "coord", "db", "effect", "commit"],
    ),
    Stop(
        in_flight("stale", dst="c1"),
        "Fenced",
        "db and coord know about generation 2, so they reject c1's order and its commit.",
        highlight=["c1", "coord", "db", "stale", ("coord", "2")],
    ),
)
G5 = guided(
    "The power fails",
    (25_600, 26_600),
    Stop(
        answered("p2", value="p2-255"),
        "Acknowledged",
        "All three brokers have 512 records, and p2-255 has been acknowledged. But the newest "
        "records are only in their page caches.",
        highlight=[*BROKERS, "p2", *((broker, "p2-255") for broker in BROKERS)],
    ),
    Stop(
        fault(PowerLoss),
        "Power loss",
        "All three brokers have lost power, which erases their page caches.",
        delay=300,
        highlight=BROKERS,
    ),
    Stop(
        shows("ctl", leader="b3"),
        "Orders lost",
        "ctl has elected b3, which recovered only 496 records from its disk. Its log lacks 16 "
        "acknowledged orders, although b1 still has ten of them.",
        delay=3,
        highlight=["b1", "b3", "ctl", ("ctl", "b3"), ("b1", 505), ("b3", 495)],
    ),
    Stop(
        arrives("cut", dst="b1", offset=496),
        "Truncated",
        "b1 has truncated its log to match b3's, so none of those 16 orders is on any broker.",
        delay=1,
        highlight=BROKERS,
    ),
)
