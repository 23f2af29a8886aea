"""Question pools for learning platforms: QTI 1.2 for Canvas, and Moodle's XML.

They have no solutions and no feedback, which a platform may show before everyone has finished.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from xml.etree import ElementTree as ET

from dsviz.engines._requirements import pip_install
from dsviz.errors import DsvizError
from dsviz.practice._html import inline
from dsviz.practice._kinds import Generator, texts
from dsviz.practice._question import Question

Pools = Sequence[tuple[Generator, Sequence[Question]]]


def _printable(title: str) -> str:
    return "".join(character for character in title if character.isprintable()) or "Exam"


def _prompt(question: Question) -> str:
    digits = (
        " Type digits only, without a unit or a currency sign." if question.form == "number" else ""
    )
    return f"{question.prompt}<p>{texts()['instructions'][question.form]}{digits}</p>"


def canvas(title: str, pools: Pools) -> bytes:
    """Return a quiz that draws one question from each pool. Raises DsvizError."""
    try:
        from text2qti.config import Config
        from text2qti.qti import QTI
        from text2qti.quiz import Quiz
    except ImportError:
        command = pip_install("text2qti")
        raise DsvizError(f"Canvas's pools need text2qti: run {command}, or add --pool 0") from None
    lines = [f"Quiz title: {_printable(title)}", "Show correct answers: false"]
    for kind, questions in pools:
        lines += ["GROUP", "Pick: 1", f"Points per question: {kind.minutes}"]
        for number, question in enumerate(questions, 1):
            lines += _text2qti(question, number)
        lines.append("END_GROUP")
    return bytes(QTI(Quiz("\n".join(lines) + "\n", config=Config())).zip_bytes())


def _raw(html: str, attributes: str = "") -> str:
    """Return HTML on one line that text2qti passes on, without reading formulas into it."""
    inert = re.sub(r"[$\\\n`]", lambda found: f"&#{ord(found[0])};", html)
    return f"<div{attributes}>{inert}</div>"


def _text2qti(question: Question, number: int) -> Iterator[str]:
    # It refuses equal prompts, which the shared kinds have with different options.
    yield "1. " + _raw(_prompt(question), f' data-variant="{number}"')
    if question.form == "number":
        yield f"= {question.key}"
    for place, option in enumerate(question.options):
        is_right = place in question.chosen(question.key)
        marks = ("a)", "*a)") if question.form == "one" else ("[ ]", "[*]")
        yield f"{marks[is_right]} {_raw(inline(option))}"


def moodle(title: str, pools: Pools) -> bytes:
    """Return a question bank with a category for each pool."""
    quiz = ET.Element("quiz")
    for position, (kind, questions) in enumerate(pools, 1):
        path = (_printable(title), f"{position:02} {kind.title} ({kind.minutes} marks)")
        category = "/".join(["$course$/top", *(part.replace("/", "//") for part in path)])
        _add_text(ET.SubElement(quiz, "question", type="category"), "category", category)
        for number, question in enumerate(questions, 1):
            _add_question(quiz, f"{kind.title} {number:03}", kind.minutes, question)
    ET.indent(quiz)
    return bytes(ET.tostring(quiz, encoding="utf-8", xml_declaration=True))


def _add_text(parent: ET.Element, tag: str, text: str, **attributes: str) -> ET.Element:
    element = ET.SubElement(parent, tag, attributes)
    ET.SubElement(element, "text").text = text
    return element


def _add_question(quiz: ET.Element, name: str, points: int, question: Question) -> None:
    is_number = question.form == "number"
    element = ET.SubElement(quiz, "question", type="numerical" if is_number else "multichoice")
    _add_text(element, "name", name)
    _add_text(element, "questiontext", _prompt(question), format="html")
    settings = {"defaultgrade": str(points), "penalty": "0"}
    if not is_number:
        single = str(question.form == "one").lower()
        settings |= {"single": single, "shuffleanswers": "false", "answernumbering": "ABCD"}
    for tag, value in settings.items():
        ET.SubElement(element, tag).text = value
    if is_number:
        answer = _add_text(element, "answer", str(question.key), fraction="100")
        ET.SubElement(answer, "tolerance").text = "0"
    right = question.chosen(question.key)
    for place, option in enumerate(question.options):
        # Moodle accepts only certain fractions, which include 100/n to five decimals.
        share = f"{100 / len(right):.5f}".rstrip("0").rstrip(".")
        fraction = share if place in right else "0" if question.form == "one" else "-100"
        _add_text(element, "answer", inline(option), fraction=fraction, format="html")
