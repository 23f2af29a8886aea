"""Each mission of the write-ahead log lesson can be achieved, and none before anything is done."""

from missions_support import MissionTests

from dsviz.concepts.write_ahead_log import playground
from dsviz.sim.faults import Crash, DiskFailure, PowerLoss, Restart

BACK = Restart("db", at=440)

WAYS = [
    ({"commit": "interval"}, [PowerLoss("db", at=390), BACK]),
    ({"commit": "never"}, [Crash("db", at=390), BACK]),
    ({"transfers_per_s": 5000}, []),
    ({"commit": "no log"}, [PowerLoss("db", at=319), BACK]),
    ({"on_error": "retry"}, [DiskFailure("db", at=300), PowerLoss("db", at=395), BACK]),
]

HALF_WAYS = [
    ({"commit": "interval"}, [Crash("db", at=390), BACK]),
    ({"commit": "never"}, []),
    ({"transfers_per_s": 2500}, []),
    ({"commit": "no log"}, []),
    ({"on_error": "panic"}, [DiskFailure("db", at=300), PowerLoss("db", at=395), BACK]),
]


class TestMissions(MissionTests):
    lesson = "18-write-ahead-log"
    given = playground
    half_ways = HALF_WAYS

    def test_a_setting_that_is_a_number_says_its_unit(self):
        numbers = [name for name, spec in self.given.CONTROLS.items() if isinstance(spec, tuple)]
        assert all(name.endswith(("_ms", "_s")) for name in numbers), numbers
