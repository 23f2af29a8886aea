"""Joins the classes of a lab's steps into one program, with the learner's comments."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping
from textwrap import dedent, indent
from typing import NamedTuple

from dsviz.grading._diagnosis.outline import Outline
from dsviz.grading._lab_data.guide import Guide

_MARKER = re.compile(r"^ *(### (BEGIN|END) SOLUTION|# YOUR CODE HERE)\n?", re.MULTILINE)
_SUPER = re.compile(r"\bsuper\(\)\.(\w+)")


class _Member(NamedTuple):
    """A method or a class attribute. `depth` is 0 in the first step's class."""

    name: str
    depth: int
    text: str


def without_markers(source: str) -> str:
    """Return a cell without the lines that mark where an answer goes."""
    return _MARKER.sub("", source).rstrip()


def program(guide: Guide, code: Mapping[str, str]) -> str:
    """Return the learner's cells with one class for each of the finished ones.

    Classes that refer to each other by name are left apart, because joining would change them.
    """
    own = {cell: without_markers(text) for cell, text in code.items() if cell != "given"}
    outline = Outline(own)
    chains = [outline.lineage(name)[::-1] for name in guide.finished]
    joined = {name for chain in chains for name in chain}
    if not all(chains) or not _can_be_joined(outline, joined):
        return "\n\n\n".join(text.strip() for text in own.values() if text.strip())
    parts = []
    for cell, tree in outline.trees.items():
        for node, text in _statements(tree.body, own[cell], 0):
            if not isinstance(node, ast.ClassDef) or node.name not in joined:
                parts.append(text)
            elif node.name in guide.finished:
                parts.append(_class(guide, outline, own, chains[guide.finished.index(node.name)]))
    return "\n\n\n".join(parts)


def _can_be_joined(outline: Outline, names: set[str]) -> bool:
    classes = [outline.classes[name][1] for name in names]
    if any(len(one.bases) != 1 or one.decorator_list or one.keywords for one in classes):
        return False
    bases = {id(one.bases[0]) for one in classes}
    nodes = [node for tree in outline.trees.values() for node in ast.walk(tree)]
    defined = [node.name for node in nodes if isinstance(node, ast.ClassDef) and node.name in names]
    used = [n for n in nodes if isinstance(n, ast.Name) and n.id in names and id(n) not in bases]
    return not used and len(defined) == len(names)


def _statements(body: list[ast.stmt], source: str, after: int) -> Iterator[tuple[ast.stmt, str]]:
    """Yield each statement with its lines, including the comments and decorators above it."""
    lines = source.split("\n")
    for node in body:
        end = node.end_lineno or node.lineno
        if end > after:  # otherwise it shares a line with the previous statement
            yield node, "\n".join(lines[after:end]).strip("\n")
        after = end


def _class(guide: Guide, outline: Outline, code: Mapping[str, str], chain: list[str]) -> str:
    members = [
        member
        for depth, name in enumerate(chain)
        for member in _members(outline, code, name, depth)
    ]
    current = {member.name: member for member in members}
    names = {member: member.name for member in current.values()}
    texts: dict[_Member, str] = {}
    for member in reversed(members):  # a later member decides whether an earlier one is needed
        if member not in names:
            continue

        def call(match: re.Match[str], depth: int = member.depth) -> str:
            earlier = [one for one in members if one.name == match[1] and one.depth < depth]
            if not earlier:
                return match[0]
            step = guide.step_of(chain[earlier[-1].depth])
            suffix = f"step{step.number}" if step else chain[earlier[-1].depth].lower()
            return "self." + names.setdefault(earlier[-1], f"_{match[1]}_{suffix}")

        text = _SUPER.sub(call, member.text)
        texts[member] = text.replace(f"def {member.name}(", f"def {names[member]}(", 1)
    base = ast.unparse(outline.classes[chain[0]][1].bases[0])
    body = "\n\n".join(texts[member] for member in members if member in texts) or "pass"
    return f"class {chain[-1]}({base}):\n{indent(body, '    ')}"


def _members(outline: Outline, code: Mapping[str, str], name: str, depth: int) -> Iterator[_Member]:
    cell, cls = outline.classes[name]
    for node, text in _statements(cls.body, code[cell], cls.lineno):
        match node:
            case ast.FunctionDef(name=member):
                yield _Member(member, depth, dedent(text))
            case ast.Assign(targets=[target, *_]) | ast.AnnAssign(target=target):
                yield _Member(ast.unparse(target), depth, dedent(text))
            case ast.Expr(ast.Constant()) | ast.Pass():
                pass  # the docstring describes only one step
            case _:
                yield _Member(f"line {node.lineno} of {name}", depth, dedent(text))
