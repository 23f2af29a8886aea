"""``python -m dsviz exam``. Its options are apart from the work, so that --help imports nothing."""

from __future__ import annotations

import argparse
import shlex
from pathlib import Path
from typing import Any

from dsviz.errors import DsvizError


def add_exam(commands: Any) -> None:
    """Add the command to the subparsers."""
    exam = commands.add_parser(
        "exam",
        help="generate an exam with different questions for each student",
        description=(
            "Write a printable form and a key for each student, with different questions of the "
            "same kinds and points, and question pools for Canvas and Moodle."
        ),
    )
    add = exam.add_argument
    add("lessons", nargs="+", metavar="LESSON", help="such as 4, 1-11, 04-quorum or all")
    add("--title", default="", help="required, such as Midterm; each title gives other questions")
    add("--secret", type=Path, metavar="FILE", help="the course secret (default: course.secret)")
    add("--minutes", type=int, default=50, metavar="N", help="the exam's length (default: 50)")
    add("--pool", type=int, metavar="N", help="questions in a pool, or 0 for none (default: 30)")
    add("--out", type=Path, default=Path("exam"), metavar="DIR", help="a new or empty folder")
    add("--without", action="append", default=[], metavar="KINDS", help="as in 11/election,break")
    add = exam.add_mutually_exclusive_group(required=True).add_argument
    add("--roster", type=Path, action="append", metavar="FILE", help="students; may be repeated")
    add("--forms", type=int, metavar="N", help="so many numbered forms, without names")
    add("--student", metavar="ID", help="only the form with this id, as for a dispute")
    add("--list", action="store_true", help="only list the lessons' kinds of question")
    exam.set_defaults(run=_exam)


def _exam(args: argparse.Namespace) -> int:
    from dsviz.classroom.course.creating import secret_in
    from dsviz.classroom.course.finding import find_course
    from dsviz.classroom.exams import exam as exams
    from dsviz.classroom.exams.kinds import listing, offered
    from dsviz.classroom.platforms.roster import Roster

    lessons = exams.lessons_named(args.lessons)
    if args.list:
        print(listing(offered(lessons, args.without)))
        return 0
    if not args.title.strip():
        raise DsvizError(
            "each exam needs its own title, which chooses the questions: add --title Midterm, or "
            "for a dispute the title that is printed on the form"
        )
    secret = args.secret or find_course(or_secret=True) / "course.secret"
    if args.secret is None and not secret.exists():
        raise DsvizError(
            "this folder has no course.secret, which chooses the questions: run this in your "
            "course's folder, create one with `dsviz classroom DIR`, or add --secret FILE"
        )
    exam = exams.Exam(args.title, lessons, args.minutes, secret_in(secret), args.without)
    note = ""
    if args.roster is not None:
        rosters = [Roster(path) for path in dict.fromkeys(args.roster)]
        students = exams.students_in(*rosters)
        note = " ".join(roster.note for roster in rosters if roster.note)
    elif args.student is not None:
        students = [exams.Student(" ".join(args.student.split()))]
    elif 1 <= args.forms <= exams.MAX_FORMS:
        students = [exams.Student(str(number)) for number in range(1, args.forms + 1)]
    else:
        raise DsvizError(f"--forms must be between 1 and {exams.MAX_FORMS:,}")
    pool = args.pool if args.pool is not None else 30 if args.student is None else 0
    print(exams.write_exam(exam, students, args.out, pool, _command_for_a_dispute(args)))
    if note:
        print(f"\nCheck the names before you print: {note}")
    return 0


def _command_for_a_dispute(args: argparse.Namespace) -> str:
    """Return a command with every option that decides the questions."""
    words = ["dsviz", "exam", *args.lessons, f"--title={args.title}", f"--minutes={args.minutes}"]
    words += [f"--without={kinds}" for kinds in args.without]
    words += [f"--secret={args.secret}"] if args.secret else []
    return shlex.join([*words, "--out", "dispute", "--student", "ID"])
