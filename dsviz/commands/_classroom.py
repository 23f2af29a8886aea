"""The commands that prepare a course. Each imports its part only when it runs."""

import argparse
import re
from pathlib import Path
from typing import Any

from dsviz._files import write_atomically
from dsviz.errors import DsvizError

_SYLLABI = ("12-weeks", "4-weeks", "one-day")
_OUT = "the record of the term (default: graded)"
_NOTE = "your reason, which students do not see"


def add_classroom(commands: Any) -> None:
    """Add the instructors' commands, except ``grade`` and ``exam``, to the subparsers."""
    _add_decide(commands)
    _add_settle(commands)
    term = commands.add_parser(
        "new-term",
        help="put the term's record away, and begin an empty one",
        description=(
            "Move the record, the collected submissions and nbgrader's files into earlier-terms/. "
            "The labs, course.toml and the secret stay."
        ),
    )
    term.add_argument("--out", type=Path, metavar="DIR", help=_OUT)
    term.set_defaults(run=_new_term)

    classroom = commands.add_parser(
        "classroom",
        help="set up an nbgrader course that uses the dsviz grader",
        description=(
            "Create a folder with the labs, a course.toml for the term, an nbgrader configuration "
            "and a secret from which the hidden seeds are derived, then print the next steps."
        ),
    )
    classroom.add_argument("folder", type=Path, metavar="DIR", help="a new or empty folder")
    classroom.add_argument(
        "--syllabus", choices=_SYLLABI, default=_SYLLABI[0], help="what course.toml lists"
    )
    classroom.set_defaults(run=_classroom)

    new = commands.add_parser(
        "new-lab",
        help="begin a lab of your own, in a course folder",
        description="Write a small working lab to source/NAME/NAME.ipynb, for you to change.",
    )
    new.add_argument("name", metavar="NAME", help="such as durable-store")
    new.set_defaults(run=_new_lab)

    package = commands.add_parser(
        "student-package",
        help="build a package for students, without solutions or answers",
        description=(
            "Write a wheel with the lessons and labs, as the course in the current folder has "
            "them. It has no solutions, and the answers to the labs' questions are hashed."
        ),
    )
    package.add_argument("folder", type=Path, metavar="DIR", help="where to write the wheel")
    package.add_argument(
        "--hints", type=int, choices=range(4), default=2,
        help="how many hints each step of a lab keeps: a question, the approach, and an outline "
        "(default: 2)",
    )  # fmt: skip
    package.add_argument(
        "--solutions", action="store_true", help="let students see the solution of each step"
    )
    package.set_defaults(run=_student_package)


def _add_decide(commands: Any) -> None:
    decide = commands.add_parser(
        "decide",
        help="set a grade, close a review, or correct who a student is",
        description=(
            "Record a decision in the term's record, and update the tables and the files to "
            "import. Without an option, show the student's attempts, extensions and decisions."
        ),
    )
    add = decide.add_argument
    add("student", metavar="STUDENT", help="as in grades.csv, or an id, an address or a name")
    add("lab", nargs="?", metavar="LAB", help="such as 04-quorum")
    add("--note", default="", metavar="TEXT", help=_NOTE)
    add("--out", type=Path, metavar="DIR", help=_OUT)
    add("--with-others", action="store_true", help="go on although other students' grades change")
    add = decide.add_mutually_exclusive_group().add_argument
    add("--points", type=float, metavar="N", help="set the grade; no attempt or penalty changes it")
    add("--accept", nargs="?", const="", metavar="ID", help="let the attempt under review count")
    add("--keep", action="store_true", help="close a review: the earlier grade stands")
    add("--keep-record", action="store_true", help="the record's grade replaces the platform's")
    add("--keep-platform", action="store_true", help="the platform's grade replaces the record's")
    add("--extend", metavar="DATE", help="grant an extension, such as 2027-02-03T17:00")
    add("--void", metavar="ID", help="never count this attempt or extension")
    add("--withdraw", action="store_true", help="take back the decisions about this lab")
    add("--same-as", metavar="OTHER", help="join two rows that are one student")
    add("--not-same-as", metavar="OTHER", help="separate an id or a folder that is somebody else's")
    add("--erase", action="store_true", help="delete the student's data, also from later merges")
    decide.set_defaults(run=_decide)


def _add_settle(commands: Any) -> None:
    settle = commands.add_parser(
        "settle",
        help="close a lab's reviews of one kind, such as the platform's automatic zeros",
        description=(
            "List the grades on which the platform and the record need a review. Each list has an "
            "ID, with which one choice closes exactly those reviews."
        ),
    )
    add = settle.add_argument
    add("lab", nargs="?", metavar="LAB", help="such as 04-quorum")
    add("kind", nargs="?", metavar="KIND", help="as the list names it, such as missing-zero")
    add("--note", default="", metavar="TEXT", help=_NOTE)
    add("--out", type=Path, metavar="DIR", help=_OUT)
    add = settle.add_mutually_exclusive_group().add_argument
    add("--keep-record", metavar="ID", help="the record's grades replace the platform's")
    add("--keep-platform", metavar="ID", help="the platform's grades replace the record's")
    add("--accept-loss", action="store_true", help="go on without missing or damaged facts")
    settle.set_defaults(run=_settle)


def _settle(args: argparse.Namespace) -> int:
    from dsviz.commands._settle import settle

    return settle(args)


def _new_term(args: argparse.Namespace) -> int:
    from dsviz.classroom.course.finding import find_course
    from dsviz.classroom.output.renewing import new_term
    from dsviz.commands._open_record import OUT

    home = find_course(or_secret=True)
    print(new_term(home, args.out or home / OUT))
    return 0


def _decide(args: argparse.Namespace) -> int:
    from dsviz.commands._decide import decide

    return decide(args)


def _classroom(args: argparse.Namespace) -> int:
    from dsviz.classroom.course.creating import make_course
    from dsviz.classroom.course.folder import is_course_folder

    if outer := next(filter(is_course_folder, args.folder.resolve().parents), None):
        raise DsvizError(f"{args.folder} would be inside the course {outer}; choose another place")
    print(make_course(args.folder, syllabus=args.syllabus))
    return 0


def _new_lab(args: argparse.Namespace) -> int:
    from nbformat import v4, writes

    from dsviz.classroom.course.edits import KERNEL
    from dsviz.classroom.course.finding import find_course
    from dsviz.classroom.course.folder import EXAMPLE, is_course_folder, why_no_name
    from dsviz.grading.lab import all_labs

    home = find_course()
    path = home / "source" / args.name / f"{args.name}.ipynb"
    if not is_course_folder(home):
        raise DsvizError("run this in your course folder, which `dsviz classroom DIR` creates")
    if (problem := why_no_name(args.name)) or args.name in all_labs() or path.parent.exists():
        raise DsvizError(problem or f"there is already a lab {args.name}; choose another name")
    parts = re.findall(r"(?ms)^# %% (\w+)\n(.*?)\n(?=# %%|\Z)", EXAMPLE.read_text("utf-8"))
    cells = [getattr(v4, f"new_{kind}_cell")(text) for kind, text in parts]
    write_atomically(path, writes(v4.new_notebook(cells=cells, metadata={"kernelspec": KERNEL})))
    print(f"Wrote {path}. Edit it in JupyterLab, and try it with `python -m dsviz grade {path}`.")
    print(f'To hand it out, add {{ lab = "{args.name}" }} to course.toml. See docs/own-course.md.')
    return 0


def _student_package(args: argparse.Namespace) -> int:
    from dsviz.classroom.course.finding import find_course
    from dsviz.student_package import build_student_package
    from dsviz.student_package.edition import edition_in

    edition = edition_in(find_course())
    print(build_student_package(args.folder, args.hints, args.solutions, edition))
    return 0
