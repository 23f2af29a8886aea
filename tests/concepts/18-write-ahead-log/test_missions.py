"""Each mission of the write-ahead log lesson can be achieved, and none before anything is done."""

from missions_support import MissionTests

from dsviz.concepts.write_ahead_log import format, pictures, playground
from dsviz.sim.faults import Crash, DiskFailure, PowerLoss, Restart

BACK = Restart("db", at=440)
FAILED_SYNC = [DiskFailure("db", at=300), PowerLoss("db", at=395), BACK]

HALF_WAYS = [
    ({"commit": "interval"}, [Crash("db", at=390), BACK]),
    ({"commit": "never"}, []),
    ({"transfers_per_s": 2500}, []),
    ({"commit": "no log"}, []),
    ({"on_error": "panic"}, FAILED_SYNC),
]


class TestMissions(MissionTests):
    lesson = "18-write-ahead-log"
    given = playground
    half_ways = HALF_WAYS
    wins = (
        (1, {"commit": "interval"}, [PowerLoss("db", at=100), BACK]),
        (2, {"commit": "never"}, [Crash("db", at=250), Restart("db", at=300)]),
        (2, {"commit": "never"}, [Crash("db", at=490), Restart("db", at=495)]),
        (3, {"transfers_per_s": 2500, "fsync_ms": 10.0}, []),
        (4, {"commit": "no log"}, [Crash("db", at=315), BACK]),
        (4, {"commit": "no log"}, [DiskFailure("db", at=250), BACK]),
        (5, {"on_error": "retry"}, FAILED_SYNC),
    )
    misses = (
        (2, {"commit": "never"}, [Crash("c", at=0), Crash("db", at=360), BACK]),
        (1, {"commit": "interval"}, [PowerLoss("db", at=360)]),
        (2, {"commit": "never"}, [Crash("db", at=360)]),
        (4, {"commit": "no log"}, [PowerLoss("db", at=320)]),
        (5, {"on_error": "retry"}, FAILED_SYNC[:-1]),
        (5, {"on_error": "retry", "commit": "each"}, FAILED_SYNC),
    )

    def test_a_setting_that_is_a_number_says_its_unit(self):
        numbers = [name for name, spec in self.given.CONTROLS.items() if isinstance(spec, tuple)]
        assert all(name.endswith(("_ms", "_s")) for name in numbers), numbers


def test_a_record_after_a_gap_is_drawn_under_its_own_lsn():
    log = [format.Record(lsn, 0, "A", "B", 10, {}).packed() for lsn in (1, 3)]
    assert list(pictures._log("disk", {"wal 1": log}).entries) == [log[0], "missing", log[1]]
