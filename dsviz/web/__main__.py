"""``python -m dsviz.web FOLDER [NAME...]``: build the web edition, or a part of it."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

# Before dsviz imports them: no notebook is here that could show the real ones.
sys.path.insert(0, str(Path(__file__).with_name("stand_ins")))

from dsviz.classroom.course.finding import find_course
from dsviz.classroom.record.term import FILE
from dsviz.errors import DsvizError
from dsviz.student_package.edition import edition_in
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
        "--course", type=Path, metavar="FILE", help="like --class, with the term of a course.toml"
    )
    parser.add_argument(
        "--hints", type=int, choices=range(4), help="with --class: hints per step (default: 2)"
    )
    parser.add_argument(
        "--solutions", action="store_true", help="with --class: keep the solution of each step"
    )
    chosen = parser.parse_intermixed_args()
    chosen.for_class |= chosen.course is not None
    if not chosen.for_class and (chosen.hints is not None or chosen.solutions):
        parser.error("--hints and --solutions need --class; without it, the site has all the help")
    term = chosen.course and chosen.course.expanduser()
    if term and not term.is_file():
        parser.error(f"--course: there is no file {term}")
    try:
        hints, kept = 2 if chosen.hints is None else chosen.hints, None
        if chosen.for_class:
            term = term or find_course() / FILE
            kept = _ClassSite(hints, chosen.solutions, edition_in(term.parent, term.name))
        print(build(chosen.folder, chosen.names, kept))
    except DsvizError as error:
        print(error, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        print("The build was interrupted.", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
