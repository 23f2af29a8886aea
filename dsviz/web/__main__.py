"""``python -m dsviz.web FOLDER [NAME...]``: build the web edition, or a part of it."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

# Before dsviz imports them: no notebook is here that could show the real ones.
sys.path.insert(0, str(Path(__file__).with_name("stand_ins")))

from dsviz.errors import DsvizError
from dsviz.web.build import _ClassSite, build


def main() -> int:
    """Build what the command line names."""
    parser = argparse.ArgumentParser(prog="python -m dsviz.web", description=__doc__)
    parser.add_argument("folder", type=Path, help="a new or empty folder, or an earlier build")
    parser.add_argument("names", nargs="*", help="only build notebooks whose path contains this")
    parser.add_argument(
        "--class",
        dest="for_class",
        action="store_true",
        help="build a site for a class: like the student package, it has no solutions or answers",
    )
    parser.add_argument(
        "--hints", type=int, choices=range(4), help="with --class: hints per step (default: 2)"
    )
    parser.add_argument(
        "--solutions", action="store_true", help="with --class: keep the solution of each step"
    )
    chosen = parser.parse_intermixed_args()
    if not chosen.for_class and (chosen.hints is not None or chosen.solutions):
        parser.error("--hints and --solutions need --class; without it, the site has all the help")
    kept = _ClassSite(2 if chosen.hints is None else chosen.hints, chosen.solutions)
    try:
        print(build(chosen.folder, chosen.names, kept if chosen.for_class else None))
    except DsvizError as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("The build was interrupted.", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
