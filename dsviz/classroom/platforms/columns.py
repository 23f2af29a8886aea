"""Chooses the roster's column for each lab, and finds out how many points it is worth."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

from dsviz.classroom.platforms.points import stated_maximum, title_of, why_no_points
from dsviz.classroom.platforms.roster import Roster
from dsviz.classroom.record.names import BRIGHTSPACE, squashed
from dsviz.classroom.record.values import NO_GRADE, as_number
from dsviz.content._steps import is_problem
from dsviz.errors import DsvizError, listed
from dsviz.grading.lab import lab_named, lab_names

# Totals and comments.
_DERIVED = re.compile(
    r"(current|final|override) (score|points|grade)|\(feedback\)|^feedback", re.IGNORECASE
)
# How well a title fits a lab: "Quiz on 03-failover", "Lab 3", and "Lab 3: Failover".
_MENTIONS, _LIKELY, _EXACT = 1, 2, 3


def by_lab(name: str, options: Sequence[str], labs: Sequence[str]) -> dict[str, str]:
    """Return the value that each option such as ``--column [LAB=]HEADING`` assigns to a lab."""
    chosen = {}
    for option in options:
        lab, _, heading = option.partition("=")
        if lab not in lab_names():
            if len(labs) != 1:
                raise DsvizError(f"say which lab goes to {option!r}: {name} 'LAB={option}'")
            lab, heading = labs[0], option
        chosen[lab] = heading or lab
    return chosen


def column_of(roster: Roster, lab: str, heading: str | None) -> int | None:
    """Return the lab's column, or None if it needs a new one.

    `heading` is the instructor's choice. Raises DsvizError instead of guessing.
    """
    titles = {
        i: title_of(one)
        for i, one in enumerate(roster.head)
        if one and not _DERIVED.search(one) and not any(roster.roles[i : i + 1])
    }
    if heading is not None:
        return _named(roster, lab, heading, titles)
    if roster._worksheet:
        column, fit = _only(roster, lab, [roster._worksheet.grade]), _EXACT
    else:
        fits = {i: fit for i, title in titles.items() if (fit := _fit(title, lab))}
        if not fits and roster.platform:  # the submissions came from one of its assignments
            raise DsvizError(
                f"no column of {roster.path} is named after {lab}. Choose one with --column "
                f"'{lab}=HEADING', or add a new one with --column {lab}={lab}. Its columns are "
                f"{listed(set(titles.values()))}"
            )
        if not fits:
            return None
        column = _only(roster, lab, [i for i in fits if fits[i] == _EXACT] or list(fits))
        fit = fits[column]
    _refuse_doubtful(roster, lab, column, fit)
    return column


def _named(roster: Roster, lab: str, heading: str, titles: dict[int, str]) -> int | None:
    found = [i for i in titles if heading.strip() == roster.head[i]] or [
        i for i in titles if squashed(heading) in map(squashed, (titles[i], roster.head[i]))
    ]
    if found:
        return _only(roster, lab, found)
    if heading == lab and not roster._worksheet:
        return None
    names = listed(set(titles.values()))
    raise DsvizError(f"{roster.path} has no column {heading!r} for grades; its columns are {names}")


def _fit(title: str, lab: str) -> int:
    number, _, topic = lab.partition("-")
    number, topic, name = number.removeprefix("0").lower(), squashed(topic), lab_named(lab).title
    kind = "(?:lab|problem)" if is_problem(lab) else "(?:lab|capstone)"
    plain, name = squashed(title), squashed(name)
    if lab_named(lab).is_declared:  # its name need not have a number
        own = f"({squashed(lab)}|{name})"
        is_exact = re.fullmatch(rf"(lab\d*|\d+)?{own}+(lab)?", plain)
        return _EXACT if is_exact else _MENTIONS * bool(re.search(own, plain))
    if re.fullmatch(f"{kind}?(0?{number}{topic}|(0?{number})?({topic})?{name}){kind}?", plain):
        return _EXACT
    if re.fullmatch(f"{kind}0?{number}|{kind}?{topic}{kind}?", plain):
        return _LIKELY
    numbered = re.search(rf"\b{kind}[ _#-]*0?{number}\b", title, re.IGNORECASE)
    return _MENTIONS if numbered or number + topic in plain or name in plain else 0


def _only(roster: Roster, lab: str, columns: list[int]) -> int:
    """Return the one column that takes points, among the ways in which one item is shown."""
    if len({title_of(roster.head[i]) for i in columns}) == 1:
        columns = [i for i in columns if not why_no_points(roster, i)] or columns[:1]
    if len(columns) > 1:
        names = listed([repr(roster.head[i]) for i in columns])
        raise DsvizError(
            f"{lab} fits the columns {names}; choose one with --column '{lab}=HEADING'"
        )
    if problem := why_no_points(roster, columns[0]):
        raise DsvizError(f"the column {roster.head[columns[0]]!r} {problem}")
    return columns[0]


def _refuse_doubtful(roster: Roster, lab: str, column: int, fit: int) -> None:
    grades, first = _grades_in(roster, column), roster.students[0]
    if fit == _MENTIONS:
        raise _unconfirmed(roster, lab, column, f"mentions {lab}, but may be something else")
    # "Lab 3" may be the third lab of the term instead of lab 03.
    if grades and fit == _LIKELY:
        raise _unconfirmed(roster, lab, column, "already has grades")
    if words := [grade for grade in grades if not re.search(r"\d", grade) or "%" in grade]:
        raise _unconfirmed(roster, lab, column, f"has grades that are not points ({words[0]})")
    if stated_maximum(roster, column, first) is not None and not maximum_of(roster, column, first):
        raise _unconfirmed(roster, lab, column, "is not worth any points")


def _grades_in(roster: Roster, column: int) -> list[str]:
    cells = (roster.rows[place][column].strip() for place in roster.students)
    return [cell for cell in cells if cell.lower() not in NO_GRADE]


def _unconfirmed(roster: Roster, lab: str, column: int, doubt: str) -> DsvizError:
    """Return an error that states a doubt about a column, and the options that settle it."""
    title = title_of(roster.head[column])
    other = "name another column in the same way"
    if roster._worksheet:
        other = "pass the worksheet of the right assignment"
    elif squashed(title) != squashed(lab):
        other += f", or add a new one with --column {lab}={lab}"
    option = shlex.quote(f"{lab}={title}")
    return DsvizError(
        f"the column {title!r} {doubt}. To use it, add --column {option}. Otherwise, {other}"
    )


def add_column(roster: Roster, lab: str) -> int:
    """Add an empty column for a lab, and return its position."""
    brightspace = roster.platform == BRIGHTSPACE  # its last column has to stay last
    column = len(roster.head) - brightspace
    roster.head.insert(column, f"{lab} Points Grade" if brightspace else lab)
    for row in roster.rows:
        row.insert(column, "")
    return column


def maximum_of(roster: Roster, column: int, place: int) -> float | None:
    """Return how many points a cell is out of, if the roster says."""
    text = stated_maximum(roster, column, place) or ""
    # Moodle can show three decimals, and never groups thousands.
    return as_number(text, thousands=not roster._worksheet) or None
