"""``python -m dsviz classroom DIR``: a course that nbgrader can run, with the labs and a secret."""

from __future__ import annotations

from pathlib import Path

from dsviz._files import new_folder, write_atomically
from dsviz.content._installation import notebooks_of, require_full_package
from dsviz.errors import DsvizError
from dsviz.grading.lab import all_labs
from dsviz.grading.sandbox._visible import require_out_of_sight
from dsviz.grading.variant import make_secret, read_secret

ROOT = notebooks_of("solutions").parent
SECRET = "course.secret"

CONFIG = '''\
"""nbgrader for the course {name!r}: the dsviz grader assigns the grades."""

from pathlib import Path

c = get_config()
try:
    from dsviz.classroom.nbgrader import configure

    configure(c, Path(__file__).resolve().parent, {name!r})
except Exception as error:
    # nbgrader would otherwise continue without this file, run student code and trust its output.
    raise SystemExit(f"nbgrader cannot use the dsviz grader, so nothing is graded: {{error!r}}")

# On a multi-user server, the folder that labs are released to and collected from:
# c.Exchange.root = "/srv/nbgrader/exchange"
'''

TERM = """\
# The term: see docs/own-course.md. A lab's date looks like {{ lab = "NAME", due = 2027-02-01 }}.
version = 1
time_zone = ""  # such as "America/New_York"; you need it once there is a date
{steps}
# Without this rule, a late attempt that would raise a grade needs your review: see docs/grades.md.
# [late]
# percent_per_day = 10

# [extensions]
# "ada@example.edu" = {{ "03-failover" = 2027-02-10 }}
"""

IGNORED = """\
# Rosters, submissions, grades and exams can have any name, so git sees only what is listed here.
/*
!/.gitignore
!/source/
!/release/
!/*.py
!/*.md
.ipynb_checkpoints/
"""

NEXT = """\
{course} is ready: {count} labs, a course secret, course.toml and an nbgrader configuration.

    cd {course}
{commands}

Without nbgrader, the last command alone is enough. For a learning platform, give it the download
and the gradebook: python -m dsviz grade submissions.zip --roster roster.csv

Only you can open this folder. Back up course.secret, which you need to repeat a grade or an exam.
See docs/instructors.md for details, and docs/own-course.md for dates and labs of your own."""

COMMANDS = {
    "nbgrader generate_assignment {lab}": "builds release/{lab} from source/{lab}",
    "nbgrader release_assignment {lab}": "distributes it; or copy release/{lab} yourself",
    "nbgrader collect {lab}": "collects every submission; or use submitted/STUDENT/{lab}/",
    "nbgrader autograde {lab}": "grades the submissions",
    "nbgrader generate_feedback {lab}": "writes feedback pages that replay failing runs",
    "nbgrader export": "writes grades.csv for all labs and students",
    "python -m dsviz grade submitted": "",
}


def secret_in(path: Path) -> str:
    """Return the secret of a course, also when an editor has put a byte-order mark before it."""
    require_out_of_sight(path)
    return read_secret(path).removeprefix("\ufeff")


def _commands(lab: str) -> str:
    """Return the commands of a course, what each does beside it."""
    lines = {command.format(lab=lab): does.format(lab=lab) for command, does in COMMANDS.items()}
    width = max(len(command) for command, does in lines.items() if does)
    return "\n".join(f"    {c:<{width}}  {does}".rstrip() for c, does in lines.items())


def make_course(course: Path, source: Path = ROOT / "solutions", syllabus: str = "12-weeks") -> str:
    """Make a course in an empty or new folder; return what to do next.

    Raises DsvizError when the folder holds something already or there are no masters of labs.
    """
    require_full_package("creating a classroom")
    if not source.is_dir():
        raise DsvizError(
            "the lab solutions are not included in this build of dsviz; run this command from a "
            "clone of the repository"
        )
    advice = (
        'choose a new folder. To update a course, see "Updating in the middle of a term" in '
        "docs/nbgrader.md"
    )
    labs = [slug for slug in sorted(all_labs()) if (source / slug / f"{slug}.ipynb").exists()]
    # The whole folder is private, and with it whatever nbgrader creates there later. Students read
    # only the copies in the exchange.
    with new_folder(course, advice):
        (course / ".gitignore").write_text(IGNORED, "utf-8")
        for name in ("source", "submitted"):
            (course / name).mkdir(mode=0o700)
        for slug in labs:
            name = f"{slug}/{slug}.ipynb"
            write_atomically(course / "source" / name, (source / name).read_bytes())
        config = CONFIG.format(name=course.resolve().name)
        (course / "nbgrader_config.py").write_text(config, "utf-8")
        steps = (Path(__file__).parent / "syllabi" / f"{syllabus}.toml").read_text("utf-8")
        (course / "course.toml").write_text(TERM.format(steps=steps), "utf-8")
        make_secret(course / "course.secret")
    return NEXT.format(course=course, count=len(labs), commands=_commands(labs[0]))
