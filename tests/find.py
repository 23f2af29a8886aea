"""Finds a situation that refuses a wrong answer, small, and ready to be pasted into the lab.

    tests/find.py 12-producer-acks m1      the answer whose name begins so
    tests/find.py 12-producer-acks m1 --kinds Pause,Cut

Faults are drawn by chance until the wrong answer fails where the solution does not.
"""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

if __name__ == "__main__":
    sys.path.insert(0, str(Path(__file__).parent))

from failure_search import SEEDS, find
from labtools import answers
from marked import solution

from dsviz.check.random_search.chaos import USUAL
from dsviz.grading._lab_data.locations import folder_of, lab_module
from dsviz.grading.kit.declare import Setting
from dsviz.grading.lab import lab_named
from dsviz.grading.source import compiled, executed


def setting_of(slug: str) -> Setting:
    """Return what the runs of a lab have in common: `RUNS`, where steps have their own settings."""
    lab = lab_module(folder_of(slug))
    module = sys.modules.get(f"{lab.__name__}._situations", lab)
    found = (getattr(module, "RUNS", None), *vars(module).values())
    return next(one for one in found if isinstance(one, Setting))


def main(arguments: list[str]) -> int:
    """Search, and print what was found."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("lab", help="as in 12-producer-acks")
    parser.add_argument("wrong", help="how the wrong answer's name begins")
    parser.add_argument("--kinds", help="only these faults, as in Pause,Cut")
    parser.add_argument("--tries", type=int, default=3000, help="runs to try at most")
    asked = parser.parse_args(arguments)
    chosen = [one for one in answers("wrong", asked.lab) if one.name.startswith(asked.wrong)]
    if len(chosen) != 1:
        parser.error(f"{len(chosen)} wrong answers to {asked.lab} begin with {asked.wrong!r}")
    wrong = executed(compiled(chosen[0].code()))
    right = executed(compiled(solution(lab_named(asked.lab)).code()))
    kinds = tuple(asked.kinds.split(",")) if asked.kinds else USUAL
    found = find(setting_of(asked.lab), wrong, right, asked.tries, kinds)
    if found is None:
        print(f"no run out of {asked.tries:,} refuses {chosen[0].name}: try other --kinds")
        return 1
    print(f"{found}\n\n{found.sentence}\nrefuses it at {found.sure} of {len(SEEDS)} seeds")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
