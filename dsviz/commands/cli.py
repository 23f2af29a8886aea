"""The command line: doctor, course, engines, judge, grade, hunt, replay: ``python -m dsviz …``.

Exit status 0 means that the question was answered, 2 that it could not be: then one sentence on
stderr says why. Where the question is whether all is well (doctor, hunt, replay), 1 means no.
"""

from __future__ import annotations

import argparse
import errno
import os
import sys
from collections.abc import Sequence
from dataclasses import fields
from pathlib import Path

from dsviz import __version__
from dsviz.commands._classroom import add_classroom
from dsviz.commands._exam import add_exam
from dsviz.commands._hangup import end_with_terminal
from dsviz.commands._serve_options import add_serve
from dsviz.errors import DsvizError
from dsviz.texts import print_anywhere, restart_in_utf8_mode

DESCRIPTION = "Command-line tools for the distributed systems course."
EXAMPLES = """\
examples:
  python -m dsviz doctor                                    check your installation
  python -m dsviz course my-course                          copy the course and open it
  python -m dsviz reset course/04-quorum.ipynb              start a lesson or lab over
  python -m dsviz engines                                   list the available real engines
  python -m dsviz judge history.jsonl other.log             check histories for linearizability
  python -m dsviz grade labs/04-quorum/04-quorum.ipynb      grade a lab
  python -m dsviz grade class.zip --roster roster.csv       grade a class into its gradebook
  python -m dsviz decide ada 04-quorum --points 8           set a grade, or close a review
  python -m dsviz new-lab durable-store                     begin a lab of your own
  python -m dsviz exam 1-11 --title Midterm --forms 30      generate an exam
  python -m dsviz slides 04-quorum                          generate slides for a lesson
  python -m dsviz hunt quorum --seeds 500                   search for a run that fails a check
  python -m dsviz replay found.json                         replay a run that hunt found
  python -m dsviz serve my_store.py                         run your nodes as real processes
  python -m dsviz oncall                                    repair an incident on real servers
"""


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command and return its exit status."""
    print_anywhere()
    parser = _parser()
    words = sys.argv[1:] if argv is None else list(argv)
    if not words:
        parser.print_help(sys.stderr)
        return 2
    words, for_jupyterlab = _split(words)
    args = parser.parse_args(words)
    args.for_jupyterlab = for_jupyterlab
    if argv is None:  # otherwise, the process and its signals belong to the caller
        end_with_terminal()
    if argv is None and args.command == "grade":  # students' names become file names, and back
        restart_in_utf8_mode()
    try:
        status = args.run(args)
        sys.stdout.flush()
        return status
    except DsvizError as error:
        said = str(error)
    except KeyboardInterrupt:
        print(f"dsviz {args.command}: interrupted", file=sys.stderr)
        return 128 + 2  # as if SIGINT had ended it
    except BrokenPipeError:  # `… | head` has read enough: nothing may be written at the end either
        _discard_output()
        return 128 + 13  # as if SIGPIPE had ended it
    except OSError as error:
        said = error.strerror or str(error)
        if error.filename is not None:
            said = f"{error.filename}: {said}"
        if error.errno in (errno.ENOSPC, errno.EDQUOT):
            said += "; free some space, and run the command again"
        try:
            sys.stdout.flush()
        except OSError:  # the output itself goes to the full disk
            _discard_output()
    print(f"dsviz {args.command}: {said}", file=sys.stderr)
    return 2


def _discard_output() -> None:
    """Keep Python from failing again when it flushes stdout at its exit."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


# The options of `course`: all others are JupyterLab's.
OWN = ("--solutions", "--copy-only", "-h", "--help")


def _split(words: list[str]) -> tuple[list[str], list[str]]:
    """Return what we are told, and what JupyterLab is, from its first option on."""
    if words[0] != "course":
        return words, []
    ours, theirs = words[:1], []
    for word in words[1:]:
        own = word in OWN or (not theirs and not word.startswith("-"))
        (ours if own else theirs).append(word)
    return ours, theirs


class _Once(argparse.Action):
    """Refuses a second value, which would silently replace the first."""

    def __call__(self, parser, namespace, value, option=None):
        if getattr(namespace, self.dest) is not None:
            parser.error(f"{option} takes one file: run the command once for each section")
        setattr(namespace, self.dest, value)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="dsviz",
        description=DESCRIPTION,
        epilog=EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("--version", action="version", version=f"dsviz {__version__}")
    commands = parser.add_subparsers(
        dest="command", metavar="COMMAND", required=True, title="commands"
    )

    doctor = commands.add_parser(
        "doctor",
        help="check that the course can run on this machine",
        description=(
            "Check Python, the packages, the notebook kernel and the optional engines, and mark "
            "the course's notebooks as trusted in JupyterLab. Exits with 0 if the course can "
            "run; otherwise explains what to fix and exits with 1."
        ),
    )
    doctor.set_defaults(run=_doctor)

    course = commands.add_parser(
        "course",
        help="copy the lessons and labs into a folder and open them in JupyterLab",
        usage="dsviz course [-h] [FOLDER] [--solutions] [--copy-only] [JUPYTERLAB OPTION ...]",
        description=(
            "Copy the lessons and labs into a folder and open them in JupyterLab. Files that you "
            "have edited are never overwritten: a newer version is saved next to yours. Any "
            "other options, such as --no-browser or --port 8899, are passed to JupyterLab."
        ),
    )
    course.add_argument(
        "folder", nargs="?", type=Path, default=Path("dsviz-course"), metavar="FOLDER",
        help="the destination, created if needed (default: dsviz-course)",
    )  # fmt: skip
    course.add_argument(
        "--solutions", action="store_true", help="also copy the solutions (for instructors)"
    )
    course.add_argument("--copy-only", action="store_true", help="do not start JupyterLab")
    course.set_defaults(run=_course)

    reset = commands.add_parser(
        "reset",
        help="replace a lesson or lab with a clean copy",
        description=(
            "Replace a notebook in your copy of the course with a clean one. The old one is kept "
            "in that copy's backups folder. Your saved answers are not changed."
        ),
    )
    reset.add_argument("notebook", type=Path, metavar="NOTEBOOK", help="a lesson or lab")
    reset.set_defaults(run=_reset)

    engines = commands.add_parser(
        "engines",
        help="list the real engines and show which ones are installed",
        description=(
            "List each engine with its version and what the lessons use it for. `record` runs a "
            "notebook against the real engines and saves their responses, to be replayed on "
            "machines that lack them. `install` downloads the servers."
        ),
    )
    engines.set_defaults(run=_engines)
    doing = engines.add_subparsers(dest="doing", metavar="ACTION", title="subcommands")
    record = doing.add_parser("record", help="run a notebook and record the engines' responses")
    record.add_argument("notebook", type=Path, metavar="NOTEBOOK", help="a lesson (.ipynb file)")
    record.add_argument(
        "--into",
        type=Path,
        metavar="FOLDER",
        help="where to save the recordings (default: in the package)",
    )
    record.set_defaults(run=_record)
    install = doing.add_parser(
        "install",
        help="download the servers that are missing",
        description=(
            "Download conda-forge's builds of PostgreSQL, Valkey and etcd into your data folder "
            "(about 80 MB), except for those that you already have. This needs neither root nor "
            "conda. If you name kafka, Apache's own jars are downloaded too (45 MB), which need "
            "Java 17 or newer."
        ),
    )
    install.add_argument(
        "engine", nargs="*", metavar="ENGINE", help="postgres, valkey, etcd or kafka"
    )
    install.add_argument(
        "--upgrade", action="store_true", help="replace earlier downloads with the newest builds"
    )
    install.set_defaults(run=_install)

    judge = commands.add_parser(
        "judge",
        help="check recorded histories for linearizability",
        description=(
            "Check recorded histories and print one line per file: linearizable, not "
            "linearizable (with the operations that prove it) or undecided (the search reached "
            "its limit, or no operation succeeded). Exits with 1 if a history is not linearizable, "
            "and with 2 if one is undecided or could not be read."
        ),
    )
    judge.add_argument("files", nargs="+", type=Path, metavar="FILE", help="a recorded history")
    judge.add_argument(
        "--key", metavar="WHERE",
        help="where to find each event's key: a field name, `value` for [key value] pairs, or "
            "`none`",
    )  # fmt: skip
    judge.add_argument(
        "--first", metavar="VALUE", help="the initial value of a register, such as 0"
    )
    judge.add_argument(
        "--failed-cas", choices=["no-effect", "not-equal"],
        help="whether a failed cas only had no effect, or also means that the comparison failed",
    )  # fmt: skip
    judge.add_argument(
        "--steps", type=int, metavar="N",
        help="the search's limit, for a history that is undecided (default: grows with its length)",
    )  # fmt: skip
    judge.set_defaults(run=_judge)

    grade = commands.add_parser(
        "grade",
        help="grade a lab notebook, or folders of submissions",
        description=(
            "Grade one lab notebook and print its score, or grade every notebook in the given "
            "folders or platform exports, and write the grades, a class report and a feedback page "
            "for each. Each student's best attempt of the whole term counts. Without a PATH, it "
            "applies the changes to course.toml and to the labs. An interrupted run resumes where "
            "it stopped. Exits with 0 if nothing needs your attention, whatever the scores."
        ),
    )
    grade.add_argument(
        "paths",
        nargs="*",
        type=Path,
        metavar="PATH",
        help="an .ipynb file; or folders and zip files with submissions, and a TA's graded folder",
    )
    grade.add_argument("--json", action="store_true", help="print the result as JSON")
    grade.add_argument(
        "--html",
        type=Path,
        metavar="FILE",
        help="write the feedback to FILE (single notebook only)",
    )
    grade.add_argument(
        "--out",
        type=Path,
        metavar="DIR",
        help="the record of the term (default: graded, in the course folder)",
    )
    grade.add_argument("--lab", metavar="NN-SLUG", help="when grading folders, grade only this lab")
    grade.add_argument(
        "--secret",
        type=Path,
        metavar="FILE",
        help="the course secret, from which the hidden seeds are derived (default: course.secret)",
    )
    grade.add_argument(
        "--student", default="", metavar="ID", help="the student's ID (single notebook only)"
    )
    grade.add_argument(
        "--roster", type=Path, metavar="FILE", action=_Once,
        help="a gradebook export or a list of students; DIR gets a file with their new grades",
    )  # fmt: skip
    grade.add_argument(
        "--section", default="", metavar="NAME",
        help="the section of these students, if the roster has no column that says so",
    )  # fmt: skip
    grade.add_argument(
        "--regrade", action="store_true",
        help="repeat the grades that another version or secret gave, and list those that change",
    )  # fmt: skip
    grade.add_argument(
        "--column", action="append", default=[], metavar="[LAB=]HEADING",
        help="the roster's column for a lab; repeat it for several labs",
    )  # fmt: skip
    grade.add_argument(
        "--max-points", action="append", default=[], metavar="[LAB=]NUMBER",
        help="what that column is worth, if the roster does not say",
    )  # fmt: skip
    grade.add_argument(
        "--same-term", action="store_true", help="go on although it looks like another term"
    )
    grade.add_argument(
        "--groups", type=Path, metavar="FILE", action=_Once,
        help="a list of students with a Group column, such as Canvas's export of a group set; "
            "every member gets the group's grade",
    )  # fmt: skip
    grade.add_argument(
        "--questions", action="store_true",
        help="also write a printable sheet for each student, with three questions about their own "
            "code, and a key",
    )  # fmt: skip
    depth = grade.add_mutually_exclusive_group()
    depth.add_argument(
        "--thorough", action="store_true",
        help="search several times as long, as is the default for a class and with a secret",
    )  # fmt: skip
    depth.add_argument(
        "--quick", action="store_true", help="a preview: a short search, and no file to import"
    )
    grade.add_argument(
        "--no-sandbox", action="store_true",
        help="run other people's code although it can read your files here",
    )  # fmt: skip
    grade.add_argument(
        "--by-folder", action="store_true", help="take each top-level folder for one student"
    )
    grade.add_argument(
        "--gradescope", type=Path, metavar="FILE",
        help="grade one student's notebook or folder, and write Gradescope's results.json to FILE",
    )  # fmt: skip
    grade.add_argument("--executor", default="local", metavar="E", help="local or dask://HOST:PORT")
    grade.add_argument(
        "--jobs", type=int, metavar="N", help="number of processes (default: one per CPU)"
    )
    grade.set_defaults(run=_grade)

    add_classroom(commands)
    add_exam(commands)

    slides = commands.add_parser(
        "slides",
        help="generate lecture slides from the lessons",
        description=(
            "Generate a reveal.js deck for each lesson and deep dive, with its figures, "
            "predictions and players. The decks work offline."
        ),
    )
    slides.add_argument(
        "names", nargs="*", metavar="NAME", help="a lesson, such as 04-quorum (default: all)"
    )
    slides.add_argument(
        "--out", type=Path, default=Path("slides"), metavar="DIR",
        help="output directory (default: slides)",
    )  # fmt: skip
    slides.set_defaults(run=_slides)

    hunt = commands.add_parser(
        "hunt",
        help="search for a run of a reference cluster that fails a check",
        description=(
            "Run a cluster with many seeds and random faults until a check fails, then simplify "
            "the failing run. Exits with 1 for a violation, and with 2 if nothing was tested or "
            "a check was never decided."
        ),
    )
    hunt.add_argument("system", metavar="SYSTEM", help="the system to test, such as quorum")
    hunt.add_argument("--variant", metavar="V", help="the variant to test (default: all of them)")
    hunt.add_argument(
        "--seeds", type=int, default=200, metavar="N", help="runs per variant (default: 200)"
    )
    hunt.add_argument(
        "--jobs", type=int, default=1, metavar="N", help="number of processes (default: 1)"
    )
    hunt.add_argument(
        "--smallest-of", type=int, default=1, metavar="N",
        help="simplify N failing runs and show the smallest (default: 1)",
    )  # fmt: skip
    hunt.add_argument("--json", action="store_true", help="print the result as JSON")
    hunt.set_defaults(run=_hunt)

    replay = commands.add_parser(
        "replay",
        help="replay a run that hunt found",
        description=(
            "Replay a run saved by `hunt --json`, print its events and run its checks. Exits "
            "with 1 if a check fails, as it did when the run was found."
        ),
    )
    replay.add_argument("file", type=Path, metavar="FILE", help="the output of hunt --json")
    replay.add_argument(
        "--save",
        type=Path,
        metavar="PATH",
        help="save the run as .html, .gif, .png, .txt or .jsonl",
    )
    replay.set_defaults(run=_replay)
    add_serve(commands)

    oncall = commands.add_parser(
        "oncall",
        help="repair an incident on real PostgreSQL, Kafka, etcd or Valkey servers",
        description=(
            "Start a small shop on real servers, break something, and open a shell with the "
            "servers' own tools. Everything is removed when you leave the shell."
        ),
    )
    oncall.add_argument(
        "which", nargs="?", default="", metavar="WHICH",
        help="postgres, kafka, etcd, valkey, or an incident such as postgres-1 (default: any "
            "that you have not solved)",
    )  # fmt: skip
    only = oncall.add_mutually_exclusive_group()
    only.add_argument("--list", action="store_true", help="list the incidents by their pages")
    only.add_argument("--debrief", action="store_true", help="print an incident's debrief")
    oncall.set_defaults(run=_oncall)
    return parser


# Each command imports its own part, so the doctor also runs where the others' packages are missing.


def _doctor(_args: argparse.Namespace) -> int:
    from dsviz.doctor import report

    status = report()
    if status == 0:  # the packages are there
        from dsviz.trust import sign_notebooks

        sign_notebooks()
    return status


def _course(args: argparse.Namespace) -> int:
    from dsviz.commands.course import open_course

    return open_course(args.folder, args.solutions, args.for_jupyterlab, args.copy_only)


def _reset(args: argparse.Namespace) -> int:
    from dsviz.commands import course

    print(course._reset(args.notebook))
    return 0


def _engines(_args: argparse.Namespace) -> int:
    from dsviz.engines.capabilities import table

    print(table())
    return 0


def _record(args: argparse.Namespace) -> int:
    from dsviz.engines.record import record_notebook

    return record_notebook(args.notebook, args.into)


def _install(args: argparse.Namespace) -> int:
    from dsviz.engines._install import install

    install(args.engine, args.upgrade)
    return 0


def _oncall(args: argparse.Namespace) -> int:
    from dsviz.oncall._shop import command

    if args.list:
        return command.list_incidents()
    return command.show_debrief(args.which) if args.debrief else command.run(args.which)


def _judge(args: argparse.Namespace) -> int:
    from dsviz.commands.judge import judge_files

    if args.key is None and args.first is None and args.failed_cas is None and args.steps is None:
        return judge_files(args.files)
    from dsviz.check.histories.reading import Reading, value_of
    from dsviz.check.linearizability import Budget

    budget = None if args.steps is None else Budget(args.steps)
    first = {} if args.first is None else {"first": value_of(args.first)}
    reading = Reading(key=args.key, failed_cas=args.failed_cas, **first)
    return judge_files(args.files, budget=budget, reading=reading)


def _grade(args: argparse.Namespace) -> int:
    from dsviz.classroom.submissions.folders import is_class

    if (args.column or args.max_points) and args.roster is None:
        raise DsvizError("--column and --max-points need a roster: add --roster FILE")
    if args.groups is not None and args.roster is None:
        raise DsvizError("--groups fills in the roster for each member: add --roster FILE")
    classes = [path for path in args.paths if is_class(path) and args.gradescope is None]
    if args.gradescope is not None and len(args.paths) != 1:
        raise DsvizError("--gradescope grades one student: pass one notebook or folder")
    if classes or len(args.paths) != 1:
        files = [str(path) for path in args.paths if path not in classes]
        if files:
            raise DsvizError(f"pass either one notebook or folders; {files[0]} is not a folder")
        if args.html is not None:
            raise DsvizError("--html is for one notebook; a class gets its pages in --out")
        from dsviz.commands._grade_class import Options, grade_class

        named = {one.name: getattr(args, one.name) for one in fields(Options)}
        return grade_class(args.paths, Options(**named))
    if args.questions:
        raise DsvizError("--questions needs a folder or zip with the submissions of a class")
    if args.roster is not None:
        raise DsvizError("--roster needs a folder or zip with the submissions of a class")
    if args.regrade or args.section or args.same_term:
        raise DsvizError(
            "--regrade, --section and --same-term are for a class, not for one notebook"
        )
    from dsviz.classroom.course.finding import find_course
    from dsviz.classroom.course.folder import course_in

    home = find_course()
    with course_in(home, or_package=True) as course:
        if course and course.term and course.term.percent_per_day:
            print("One notebook has no date, so it gets no late penalty.", file=sys.stderr)
        return _grade_one(args, home)


def _grade_one(args: argparse.Namespace, home: Path) -> int:
    if args.gradescope is not None:
        from dsviz.commands.grade import grade_for_gradescope

        if args.quick:
            raise DsvizError("Gradescope's score counts, so leave out --quick")
        return grade_for_gradescope(
            args.paths[0], args.gradescope, args.lab, args.secret, args.student,
            sandboxed=args.secret is not None and not args.no_sandbox,
        )  # fmt: skip
    from dsviz.classroom.course.creating import SECRET
    from dsviz.commands._working_copy import is_own
    from dsviz.commands.grade import grade_file

    # In a course folder, one notebook gets the grade that it would get with its class.
    secret = args.secret or (home / SECRET if (home / SECRET).is_file() else None)
    if args.quick and secret:
        print("This is only a preview: its search is short.", file=sys.stderr)
    return grade_file(
        args.paths[0], args.json, args.html, secret, args.student,
        args.thorough or bool(secret and not args.quick),
        not args.no_sandbox and bool(secret or not is_own(args.paths[0])),
    )  # fmt: skip


def _slides(args: argparse.Namespace) -> int:
    from dsviz.slides import make_slides

    print(make_slides(args.out, args.names))
    return 0


def _hunt(args: argparse.Namespace) -> int:
    from dsviz.commands.hunt import hunt_system

    return hunt_system(
        args.system, args.variant, args.seeds, args.json, args.jobs, args.smallest_of
    )


def _replay(args: argparse.Namespace) -> int:
    from dsviz.commands.replay import replay

    return replay(args.file, args.save)
