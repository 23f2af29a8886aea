"""Rewrites the source of a lab so that its questions are sealed.

Each call that reads or declares questions is replaced as a whole, so it has to be self-contained:
a constant or function that it used would stay behind. The text is edited in place because
``ast.unparse`` on a newer Python can write f-strings that Python 3.11 rejects.
"""

from __future__ import annotations

import ast
import builtins
import io
import tokenize
from collections import Counter
from collections.abc import Mapping
from itertools import chain

from dsviz.content._installation import PACKAGE
from dsviz.errors import DsvizError, listed
from dsviz.grading.kit._questions import read_questions
from dsviz.grading.lab import Lab
from dsviz.student_package.sealing import FORMS, sealed

KIT = ("dsviz.grading.kit", "dsviz.grading.kit.declare", read_questions.__module__)
DECLARERS = ("number", "estimate", "choice", "pair", read_questions.__name__)
IMPORTS = (  # the names in the repr of a sealed question
    "from dsviz.grading.kit.keys import ChoiceKey, NumberKey, PairKey; "
    "from dsviz.grading.kit.sealed import Box, SealedInterval, SealedOptions; "
    "from dsviz.grading.lab import Question; "
)


def sealed_sources(lab: Lab, sources: Mapping[str, str]) -> dict[str, str]:
    """Return the new text of those source files that declare questions of the lab.

    `sources` are all the Python files in the lab's folder, by name. Raises DsvizError if a question
    is declared in a way that could leave its answer readable.
    """
    trees = {name: ast.parse(source) for name, source in sources.items()}
    calls = {name: found for name, tree in trees.items() if (found := _calls(tree))}
    names = {call: _names(lab, file, call) for file, found in calls.items() for call in found}
    declared = Counter(chain.from_iterable(names.values()))
    questions = [question for group in lab.questions for question in group.items]
    asked = Counter(question.name for question in questions)
    replacements = {}
    for question in questions:
        try:
            replacements[question.name] = repr(sealed(question))
        except DsvizError as error:
            raise _refusal(lab, question.name, str(error)) from None
    for name in asked | declared:
        if not declared[name]:
            raise _refusal(lab, name, f"no declaration was found in the lab's folder; {FORMS}")
        if (asked[name], declared[name]) != (1, 1):
            raise _refusal(
                lab,
                name,
                f"it must be declared once and asked once; check {listed(calls)} for leftovers",
            )
    rewritten = {}
    for name, found in calls.items():
        edits: list[tuple[ast.expr | ast.stmt, str]] = []
        for call in found:
            if _reads_a_file(call):
                text = f"({''.join(f'{replacements[one]}, ' for one in names[call])})"
            else:
                _require_self_contained(lab, call)
                text = replacements[_name(lab, call)]
            edits.append((call, text))
        first = _kit_imports(trees[name])[0]
        edits.append((first, IMPORTS + ast.unparse(first)))
        rewritten[name] = _without_comments(_edited(sources[name], edits))
    return rewritten


def _refusal(lab: Lab, question: str, reason: str) -> DsvizError:
    return DsvizError(f"cannot hide the answer to {question!r} in lab {lab.slug}: {reason}")


def _kit_imports(tree: ast.Module) -> list[ast.ImportFrom]:
    return [node for node in tree.body if isinstance(node, ast.ImportFrom) and node.module in KIT]


def _calls(tree: ast.Module) -> list[ast.Call]:
    """Return the calls that declare a question."""
    aliases = (alias for node in _kit_imports(tree) for alias in node.names)
    names = {alias.asname or alias.name for alias in aliases if alias.name in DECLARERS}
    if not names:  # most files, and walking their trees takes a second
        return []
    calls = (node for node in ast.walk(tree) if isinstance(node, ast.Call))
    return [call for call in calls if isinstance(call.func, ast.Name) and call.func.id in names]


def _reads_a_file(call: ast.Call) -> bool:
    return ast.unparse(call.func) == read_questions.__name__


def _names(lab: Lab, file: str, call: ast.Call) -> list[str]:
    """Return the names of the questions that a call in this source file stands for."""
    if not _reads_a_file(call):
        return [_name(lab, call)]
    cell = map(ast.literal_eval, (*call.args[1:], *(one.value for one in call.keywords)))
    return [question.name for question in read_questions(str(PACKAGE.parent / file), *cell)]


def _name(lab: Lab, call: ast.Call) -> str:
    match call.args:
        case [ast.Constant(str(name)), *_]:
            return name
    raise _refusal(lab, ast.unparse(call), "its first argument must be the name, as a plain string")


def _require_self_contained(lab: Lab, call: ast.Call) -> None:
    nodes = [node for argument in (*call.args, *call.keywords) for node in ast.walk(argument)]
    names = [node for node in nodes if isinstance(node, ast.Name)]
    bound = {node.arg for node in nodes if isinstance(node, ast.arg)}
    bound |= {name.id for name in names if isinstance(name.ctx, ast.Store)}
    outside = {name.id for name in names} - bound - set(dir(builtins))
    if outside:
        raise _refusal(
            lab,
            _name(lab, call),
            f"it uses {listed(outside)}, which students could read; write the values in the call",
        )


def _edited(source: str, edits: list[tuple[ast.expr | ast.stmt, str]]) -> str:
    """Return the source with the text of each node replaced."""
    data = source.encode()  # ast counts columns in bytes
    starts = [0]
    for line in data.splitlines(keepends=True):
        starts.append(starts[-1] + len(line))
    for node, text in sorted(edits, key=lambda e: (e[0].lineno, e[0].col_offset), reverse=True):
        assert node.end_lineno is not None
        assert node.end_col_offset is not None
        begin = starts[node.lineno - 1] + node.col_offset
        end = starts[node.end_lineno - 1] + node.end_col_offset
        data = data[:begin] + text.encode() + data[end:]
    return data.decode()


def _without_comments(source: str) -> str:
    """Remove every comment, because one near a question may explain its answer."""
    lines = source.split("\n")
    for token in tokenize.generate_tokens(io.StringIO(source).readline):
        if token.type == tokenize.COMMENT:
            row, column = token.start
            lines[row - 1] = lines[row - 1][:column].rstrip()
    return "\n".join(lines)
