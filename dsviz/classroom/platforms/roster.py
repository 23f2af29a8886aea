"""A gradebook or a list of students, and the search for a submitter's row in it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

from dsviz.classroom.platforms import formats as _formats
from dsviz.classroom.platforms.spreadsheet import read_sheet
from dsviz.classroom.platforms.submitters import Person, Submitter
from dsviz.classroom.record.names import (
    ANONYMOUS,
    BLACKBOARD,
    BRIGHTSPACE,
    CANVAS,
    MOODLE,
    _id,
    _spellings,
    _words,
    squashed,
)
from dsviz.classroom.record.values import as_number
from dsviz.errors import DsvizError

WORKSHEET = "Moodle worksheet"  # the grades of one assignment; MOODLE is the whole gradebook

# Headings, without case, spaces, punctuation or accents.
_HEADINGS = {
    "name": (
        r"student|(student|full|sortable)?name|vollstandigername|nomcomplet|nom(br)?ecompleto"
        r"|(volledige)?naam"
    ),
    "first": r"(first|given|fore)name|first|vorname|prenom|nombres?|voornaam|nome|imie",
    "last": (
        r"(last|family|sur)name|last|nachname|nom|nomdefamille|tussenvoegsels?|achternaam"
        r"|(primer|segundo)?apellido(s|\d|paterno|materno)?|sobrenome|apelido|cognome|nazwisko"
    ),
    "id": (
        r"(student|user|login|sisuser|sislogin|orgdefined|net|canvas|s)?id(number)?|identifier"
        r"|username|login|user|student(number|no)|e?mail(address|adresse|adres)?|matrikelnummer"
        r"|studentnummer|dni|matric[ou]la|numerodeidentificacao|enderecodeemail"
    ),
}
_SUMMARY = re.compile(r"(class|grand)?(totals?|sum|average|mean|median|count)")


class NoMatchError(DsvizError):
    """A submitter has no row, or more than one."""


class _OtherNameError(NoMatchError):
    """A submitter's number belongs to a student with another name, as a group's number can."""


def _role(heading: str) -> str:
    plain = squashed(heading)
    return next((role for role, names in _HEADINGS.items() if re.fullmatch(names, plain)), "")


class Roster:
    """The rows of a roster, all of the same width, with the headings in `head`.

    `students` are the positions of the rows that are students. Raises DsvizError if there are none.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        rows, self.separator, self.note = read_sheet(path, lambda cell: bool(_role(cell)))
        width = max((max(i for i, c in enumerate(r) if c.strip()) + 1 for r in rows), default=0)
        rows = [[*row, *[""] * width][:width] for row in rows]
        counts = [sum(bool(_role(cell)) for cell in row) for row in rows[:20]]
        top = counts.index(max(counts)) if any(counts) else 0  # anything above it is a title
        self.head, self.rows = [cell.strip() for cell in rows[top]] if rows else [], rows[top + 1 :]
        self._worksheet = self._worksheet_columns()
        self.possible = self._points_possible()
        if any(counts) or self._worksheet or _formats.has_unknown_headings(rows):
            self.platform = self._platform()
            self.roles = self._roles()
        else:
            self.head, self.rows = ["student", *[""] * (width - 1)], rows
            self.platform, self.roles = "", ["any"] * width
        self._key = self._key_column()
        self.students = [place for place, row in enumerate(self.rows) if self._is_student(row)]
        if not self.students:
            raise DsvizError(f"{path} lists no students")
        self.note = " ".join(filter(None, (self.note, self._merge_repeats(), self._doubt())))
        self._index: dict[tuple[str, str], set[int]] = defaultdict(set)
        for place in self.students:
            for key in self._keys(self.rows[place]):
                self._index[key].add(place)

    def column(self, *headings: str) -> int | None:
        """Return the position of the first column with one of these headings."""
        wanted = [squashed(heading) for heading in headings]
        return next((i for i, one in enumerate(self.head) if squashed(one) in wanted), None)

    def name(self, place: int) -> str:
        """Describe the student in a row."""
        row = self.rows[place]
        name, ids = self._name(row), self._cells(row, "id")
        return f"{name} ({ids[0]})" if name and ids else name or ids[0]

    def find(self, submitter: Submitter, person: Person) -> int:
        """Return a person's row: by the platform's id, or else by another id, or else by name.

        Raises NoMatchError, with the reason, unless exactly one row fits.
        """
        if submitter.platform == ANONYMOUS:
            raise NoMatchError("Canvas hides who submitted it")
        found = self._candidates(submitter, person)
        # Among namesakes, a row that also has the platform's id is the one. Other platforms'
        # numbers appear in no roster, so they could match only by chance.
        if len(found) > 1 and submitter.platform in (CANVAS, BLACKBOARD):
            found = found & self._lookup("id", _id(submitter.key)) or found
        if not found:
            raise NoMatchError("not in the roster")
        if len(found) > 1:
            raise NoMatchError(f"could be {' or '.join(map(self.name, sorted(found)[:3]))}")
        return next(iter(found))

    def _identity(self, place: int) -> tuple[str, str]:
        """Return a student's first id, or else their name, and their name."""
        row = self.rows[place]
        ids = self._ids(row)
        parts = [*self._cells(row, "first"), *self._cells(row, "last", "name", "any")]
        name = " ".join(" ".join(one for one in parts if one not in ids).split())
        return " ".join([*ids, name][0].split()), name

    def _ids(self, row: list[str]) -> list[str]:
        return [*self._cells(row, "id"), *filter(_formats._ID.fullmatch, self._cells(row, "any"))]

    def _merge_repeats(self) -> str:
        """Keep one row of a student who is listed for each section, and say so."""
        first: dict[object, int] = {}
        for place in self.students:
            ids = tuple(map(_id, self._ids(self.rows[place])))
            first.setdefault((ids, squashed(self._identity(place)[1])) if ids else place, place)
        repeats, self.students = sorted({*self.students} - {*first.values()}), [*first.values()]
        names = "; ".join(dict.fromkeys(map(self.name, repeats)))
        return names and f"Listed more than once, so only the first row is used: {names}."

    def _doubt(self) -> str:
        """Show how a student was read, if a column that may hold names or ids is not known."""
        unknown = [role for role in self.roles if role in ("", "any")]
        has_name = "name" in self.roles or {"first", "last"} <= set(self.roles)
        if (
            self.platform
            or len(self.roles) == 1
            or not unknown
            or (has_name and "id" in self.roles)
        ):
            return ""
        id, name = self._identity(self.students[0])
        return (
            f"Not all columns of {self.path.name} are recognized. Its first student was read as "
            f"{name!r}, with the id {id!r}. If that is wrong, give the columns the headings ID, "
            "First name and Last name."
        )

    def _candidates(self, submitter: Submitter, person: Person) -> set[int]:
        native = {CANVAS: CANVAS, WORKSHEET: MOODLE, BLACKBOARD: BLACKBOARD}.get(self.platform)
        if submitter.platform == native:  # a namesake with another id is someone else
            found = self._lookup("key", _id(submitter.key))
            for place in found:
                if not self._name_agrees(person.name, self.rows[place]):
                    raise _OtherNameError(f"its number belongs to {self.name(place)}")
            return found
        for kind in ("id", "mailbox"):
            found = {place for one in person.ids for place in self._lookup(kind, _id(one))}
            if found:
                return found
        named = self._lookup("name", squashed(person.name))
        emails = {_id(one) for one in person.ids if "@" in one}
        return {place for place in named if not (emails and self._emails(self.rows[place]))}

    def _name_agrees(self, name: str, row: list[str]) -> bool:
        """Whether a name from the platform's export is that of the row with the same number."""
        given, listed = _words(name), _words(self._name(row))
        if self.platform == BLACKBOARD or not given:
            return True
        if self._worksheet is None:  # Canvas joins the words of a name
            return all(word in squashed(name) for word in listed)
        # With anonymous submissions, Moodle calls everyone "Participant".
        anonymous = squashed(re.sub(r"\d", "", row[self._worksheet.identifier]))
        if squashed(name) in (anonymous, "participant"):
            return True
        return bool(listed) and (given <= listed or listed <= given)

    def _lookup(self, kind: str, key: str) -> set[int]:
        return self._index.get((kind, key), set()) if key else set()

    def _worksheet_columns(self) -> _formats.Worksheet | None:
        identifier, grade = self.column("Identifier"), self.column("Grade")
        if identifier is None or grade is None:
            return _formats.translated_worksheet(self.rows)
        return _formats.Worksheet(identifier, grade, self.column("Maximum grade", "Scale"))

    def _points_possible(self) -> list[str] | None:
        """Return the row in which Canvas states each column's maximum, in whatever language."""
        id, section = self.column("ID"), self.column("Section")
        if id is None or section is None:
            return None
        nobody = (r for r in self.rows[:3] if r[0].strip() and not "".join(r[id : section + 1]))
        named = (row for row in self.rows if "pointspossible" in map(squashed, row))
        return next(named, None) or next(nobody, None)

    def _platform(self) -> str:
        def has(*headings: str) -> bool:
            return all(self.column(heading) is not None for heading in headings)

        if has("ID", "Section") and (self.possible or has("SIS User ID") or has("SIS Login ID")):
            return CANVAS
        if self._worksheet:
            return WORKSHEET
        if has("End-of-Line Indicator") or _formats.is_brightspace(self.rows):
            return BRIGHTSPACE
        if has("Username", "Availability") or _formats.is_blackboard(self.head):
            return BLACKBOARD
        in_english = has("Email address", "Last downloaded from this course")
        # Consecutive student ids of ten digits look like the times of an export.
        by_layout = _formats.is_moodle_gradebook(self.rows) and not any(map(_role, self.head[-1:]))
        return MOODLE if in_english or by_layout else ""

    def _roles(self) -> list[str]:
        """Say what each column holds: by its heading, or else by its position or its cells."""
        roles = [_role(heading) for heading in self.head]
        columns = [_formats.cells(self.rows, i) for i in range(len(roles))]
        if self._worksheet and self.column("Identifier") is None:
            identity = columns[2 : self._worksheet.grade - 1]  # the status follows these
            ids = ["id" if any("@" in cell for cell in column) else "" for column in identity]
            known = ["id", "name" if self._worksheet.grade > 2 else "", *ids]
            return known + [""] * (len(roles) - len(known))
        if self.platform == BLACKBOARD and self.column("Username") is None:
            known = ["last", "first", "id", "id"]
            for i, heading in enumerate(self.head[: len(known)]):
                if _formats.is_blackboard([heading]):
                    return roles if i < 3 else known[:i] + roles[i:]
            return known + roles[len(known) :]
        if self.platform == MOODLE and not {"first", "last", "id"} <= set(roles):
            return [
                "first",
                "last",
                *(("id" if _formats.are_emails(one) else "") for one in columns[2:]),
            ]
        if self.platform == MOODLE:  # its import identifies a student by the address
            return [
                role or ("id" if _formats.are_emails(columns[i]) else "")
                for i, role in enumerate(roles)
            ]
        if any(roles):
            return roles
        return ["any" if _formats.identifies(column) else "" for column in columns]

    def _key_column(self) -> int | None:
        """Return the column with the id that the platform's own export of submissions uses."""
        if self._worksheet:
            return self._worksheet.identifier
        if self.platform == BLACKBOARD and self.column("Username") is None:
            return 2 if self.roles[:3] == ["last", "first", "id"] else None
        heading = {CANVAS: "ID", BLACKBOARD: "Username"}.get(self.platform)
        return self.column(heading) if heading else None

    def _is_student(self, row: list[str]) -> bool:
        if self.platform == CANVAS and (row is self.possible or "Student, Test" in row):
            return False
        repeated = [cell.strip() for cell in row] == self.head
        words = [cell for cell in row if cell.strip() and as_number(cell) is None]
        is_summary = len(words) == 1 and bool(_SUMMARY.fullmatch(squashed(words[0])))
        has_key = self._key is None or bool(row[self._key].strip())
        if repeated or is_summary or not has_key:  # somebody has added a row below the students
            return False
        return bool(self._name(row) or self._cells(row, "id"))

    def _cells(self, row: list[str], *roles: str) -> list[str]:
        cells = zip(row, self.roles, strict=False)  # columns that we add have no role
        return [cell.strip() for cell, role in cells if role in roles and cell.strip()]

    def _name(self, row: list[str]) -> str:
        return " ".join([*self._cells(row, "first"), *self._cells(row, "last", "name", "any")])

    def _emails(self, row: list[str]) -> list[str]:
        return [cell for cell in self._cells(row, "id", "any") if "@" in cell]

    def _keys(self, row: list[str]) -> Iterator[tuple[str, str]]:
        # A column called "student" or "name" often holds usernames.
        yield from (("id", _id(cell)) for cell in self._cells(row, "id", "name", "any"))
        yield from (("mailbox", _id(email.partition("@")[0])) for email in self._emails(row))
        words = [cell for cell in self._cells(row, "any") if not re.search(r"[\d@]", cell)]
        parts = " ".join(self._cells(row, "first") + self._cells(row, "last"))
        joined = [self._name(row), parts, " ".join(words), " ".join(words[:2])]
        for name in {*joined, *self._cells(row, "name", "any")}:
            yield from (("name", spelling) for spelling in _spellings(name))
        if self._key is not None:
            key = row[self._key]
            yield "key", _id(re.sub(r"^\D*", "", key) if self._worksheet else key)
