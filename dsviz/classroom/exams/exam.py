"""``python -m dsviz exam``: a different form for each student, with keys and question pools."""

from __future__ import annotations

import hashlib
import hmac
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from random import Random

import jinja2

from dsviz import __version__
from dsviz._files import new_folder, private_folder, write_atomically
from dsviz.classroom.exams import pools as _pools
from dsviz.classroom.exams.kinds import MINUTES_EACH, choose, listing, offered
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.platforms.spreadsheet import as_text, sheet_bytes
from dsviz.classroom.record.names import _id, squashed
from dsviz.classroom.submissions.folders import safe_name
from dsviz.errors import DsvizError
from dsviz.practice._html import inline
from dsviz.practice._kinds import Generator, lessons, texts
from dsviz.practice._question import LETTERS, Question

MAX_FORMS, MAX_MINUTES, MAX_POOL = 2000, 240, 200
FORMS = {"number": "a number", "one": "one letter", "several": "all that apply"}

_TEMPLATES = jinja2.Environment(
    loader=jinja2.FileSystemLoader(Path(__file__).parent / "templates"),
    autoescape=jinja2.select_autoescape(),
    trim_blocks=True,
)


@dataclass(frozen=True)
class Student:
    """Whom a form is for. Only `id` decides its questions, so that a name can be corrected."""

    id: str
    name: str = ""


def lessons_named(words: Sequence[str]) -> list[str]:
    """Return the lessons for numbers, ranges such as ``1-11``, and names. Raises DsvizError."""
    by_number = {int(slug[:2]): slug for slug in lessons()}
    by_name = {squashed(name): slug for slug in lessons() for name in (slug, slug[3:])}
    found: set[str] = set()
    for word in re.findall(r"[^,;\s]+", " ".join(words)):
        span = re.fullmatch(r"(\d{1,3})(?:(?:-|–|\.\.)(\d{1,3}))?", word)
        numbers = range(int(span[1]), int(span[2] or span[1]) + 1) if span else range(0)
        if numbers and set(numbers) <= set(by_number):
            found |= {by_number[number] for number in numbers}
        elif squashed(word) == "all":
            found |= set(lessons())
        elif (name := squashed(Path(word).stem)) in by_name:
            found.add(by_name[name])
        else:
            raise DsvizError(
                f"{word!r} names no lesson: use numbers from 1 to {max(by_number)}, a range such "
                "as 1-11, a name such as 04-quorum, or all"
            )
    if not found:
        raise DsvizError("name the lessons, as in 1-11")
    return sorted(found)


def students_in(*rosters: Roster) -> list[Student]:
    """Return the students of rosters. One who is in several gets one form. Raises DsvizError."""
    students, seen = [], Counter[str]()
    earlier: set[tuple[str, str]] = set()
    for roster in rosters:
        own = [roster._identity(place) for place in roster.students]
        for id, name in own:
            if id == name or (_id(id), name) not in earlier:  # a name alone may be a namesake's
                seen[_id(id)] += 1
                students.append(
                    Student(f"{id} ({seen[_id(id)]})" if seen[_id(id)] > 1 else id, name)
                )
        earlier.update((_id(id), name) for id, name in own)
    if len(students) > MAX_FORMS:
        paths = " and ".join(str(roster.path) for roster in rosters)
        raise DsvizError(f"{paths} has over {MAX_FORMS:,} students: split it, with the same title")
    return students


class Exam:
    """The kinds that everyone is asked, which follow from the secret and the title."""

    def __init__(
        self,
        title: str,
        among: Sequence[str],
        minutes: int,
        secret: str,
        without: Sequence[str] = (),
    ) -> None:
        if not 5 <= minutes <= MAX_MINUTES:
            raise DsvizError(f"--minutes must be between 5 and {MAX_MINUTES}")
        self.title, self.minutes, self._secret = " ".join(title.split()), minutes, secret
        self.lessons = among
        self.kinds = choose(offered(among, without), minutes, Random(self._seed("kinds")))
        if not self.kinds:
            raise DsvizError("--without leaves no questions on these lessons")

    @property
    def points(self) -> int:
        """A question is worth its minutes."""
        return sum(kind.minutes for kind in self.kinds)

    def _seed(self, *words: object) -> str:
        message = "\0".join(map(str, ("exam", self.title, *words))).encode(errors="replace")
        return hmac.new(self._secret.encode(), message, hashlib.sha256).hexdigest()

    def form(self, student: Student) -> list[tuple[Generator, Question]]:
        """Return a student's questions, in an order of their own."""
        seed = self._seed("form", _id(student.id))
        order = Random(seed).sample(self.kinds, len(self.kinds))
        return [(kind, kind.question(seed)) for kind in order]

    def pool(self, kind: Generator, size: int) -> list[Question]:
        """Return different questions of a kind, as many as it has up to `size`."""
        found: dict[tuple[str, frozenset[str]], Question] = {}
        for number in range(20 + 5 * size):
            if len(found) == size:
                break
            question = kind.question(self._seed("pool", number))
            if question.key != 0:  # text2qti cannot write that answer
                found.setdefault((question.prompt, frozenset(question.options)), question)
        return list(found.values())

    def pages(self, student: Student) -> tuple[str, str, str, list[str]]:
        """Return a student's form, key and filled answer sheet as HTML, and the short answers."""
        questions = self.form(student)
        values = {"exam": self, "student": student, "questions": questions, "version": __version__}
        values |= {"inline": inline, "letters": LETTERS, "instructions": texts()["instructions"]}
        values |= {"forms": FORMS}
        sheet = _TEMPLATES.get_template("exam_answers.html").render(values, solved=True)
        template = _TEMPLATES.get_template("exam_form.html")
        answers = [question.in_letters(question.key) for _, question in questions]
        form, key = (template.render(values, solved=solved) for solved in (False, True))
        return form, key, sheet, answers

    def document(self, parts: Sequence[str]) -> str:
        """Return a printable page."""
        return _TEMPLATES.get_template("exam.html").render(exam=self, parts=parts)


def write_exam(exam: Exam, students: Sequence[Student], out: Path, pool: int, again: str) -> str:
    """Write the forms, the keys and, unless `pool` is 0, the pools. Return what to say.

    `again` is the command that makes one of the forms again.
    """
    if not 0 <= pool <= MAX_POOL:
        raise DsvizError(f"--pool must be between 0 and {MAX_POOL}")
    # Never replace a file: an earlier exam in this folder may have been given.
    with new_folder(out, "give each exam its own folder with --out"):
        private_folder(out)
        return _write_files(exam, students, out, pool, again)


def _write_files(exam: Exam, students: Sequence[Student], out: Path, pool: int, again: str) -> str:
    pools = [(kind, exam.pool(kind, pool)) for kind in exam.kinds] if pool else []
    canvas = _pools.canvas(exam.title, pools) if pools else b""
    forms, rows = [], [["form", "name", *(f"Q{n}" for n, _ in enumerate(exam.kinds, 1))]]
    sheets = []
    for student in students:
        form, key, sheet, answers = exam.pages(student)
        name = f"{_file_name(student.id)}.html"
        write_atomically(out / "forms" / name, exam.document([form]))
        write_atomically(out / "keys" / name, exam.document([key]))
        forms.append(form)
        sheets.append(sheet)
        rows.append([as_text(cell) for cell in (student.id, student.name, *answers)])
    write_atomically(out / "all-forms.html", exam.document(forms))
    write_atomically(out / "all-keys.html", exam.document(sheets))
    write_atomically(out / "kinds.txt", listing(exam.kinds) + "\n")
    (out / "answers.csv").write_bytes(sheet_bytes(rows))
    if pools:
        (out / "canvas-qti.zip").write_bytes(canvas)
        (out / "moodle.xml").write_bytes(_pools.moodle(exam.title, pools))
    values = {"exam": exam, "forms": len(students), "pool": pool, "version": __version__}
    asked = {kind.lesson for kind in exam.kinds}
    values |= {"left_out": [one for one in exam.lessons if one not in asked]}
    values |= {"needed": MINUTES_EACH * len(exam.kinds), "out": out, "again": again}
    about = _TEMPLATES.get_template("exam_about.txt").render(values)
    write_atomically(out / "about.txt", f"{about}\n")
    return about


def _file_name(student: str) -> str:
    """Return a readable name that no other student's file has."""
    unique = hmac.new(student.encode(errors="backslashreplace"), b"", "sha256").hexdigest()[:12]
    return f"{safe_name(student)}-{unique}"
