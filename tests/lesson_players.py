"""Print the addresses and stops of a lesson's web page: `python tests/lesson_players.py SLUG`.

This is a program, because `leave_out_pictures` replaces the chart module for good.
"""

import json
import sys
from pathlib import Path

from course_players import players_of

from dsviz.web.session import leave_out_pictures


def address_of(player):
    """Return what a saved link relies on: the scenario's name, its nodes and its duration."""
    trace = player.trace
    return f"{trace.name} | {' '.join(sorted(trace.nodes))} | {trace.duration:g} ms"


if __name__ == "__main__":
    leave_out_pictures()
    found = {"players": {}, "stops": []}
    for place, player in players_of(Path(__file__).parents[1] / f"course/{sys.argv[1]}.ipynb"):
        id, guide = place.partition(".")[0], player._guide
        found["players"][id] = address_of(player)
        assert not guide._untrue, f"{id}: the run contradicts a stop"
        assert not guide._is_off, f"{id}: the run is not one that its stops were written for"
        found["stops"] += [(one.name, "highlight" in guide._shown(one)) for one in guide.stops]
    print(json.dumps(found))
