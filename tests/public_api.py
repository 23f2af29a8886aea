"""Lists the names, arguments and options that the user docs and the notebooks show.

At a release, run ``python tests/public_api.py > tests/golden/public-api.txt``.
`test_public_api.py` holds every later version to that list.
"""

import argparse
import ast
import inspect
import json
import re
from collections import defaultdict
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from pkgutil import resolve_name

import dsviz
from dsviz.commands.cli import _parser

ROOT = Path(dsviz.__file__).parents[1]
AUDIENCES = ("Learners", "Instructors", "Programmers")
MISSING = object()


def user_docs(root):
    """Return the texts of the README and of the pages that it lists for users."""
    readme = (root / "README.md").read_text(encoding="utf-8")
    lists = re.findall(rf"^- \*\*(?:{'|'.join(AUDIENCES)}):.*", readme, re.MULTILINE)
    pages = re.findall(r"\((docs/[\w-]+\.md)\)", "".join(lists))
    pages.remove("docs/changelog.md")  # it names what has been removed
    return [readme, *((root / page).read_text(encoding="utf-8") for page in pages)]


def code_in(page):
    return ["".join(found) for found in re.findall(r"(?s)```\w*\n(.*?)```|`([^`\n]+)`", page)]


def notebooks(root):
    """Yield the code cells of each notebook."""
    for folder in ("course", "labs", "solutions"):
        for path in (root / folder).glob("**/[!.]*.ipynb"):
            cells = json.loads(path.read_bytes())["cells"]
            yield ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]


def lookup(name):
    """Return what a dotted name refers to, None for a mere annotation, or `MISSING`."""
    owner, _, last = name.rpartition(".")
    if not owner:
        return import_module(name)
    if (owner := lookup(owner)) is MISSING:
        return MISSING
    with suppress(AttributeError):
        return getattr(owner, last)
    if inspect.ismodule(owner):
        with suppress(ImportError):
            return resolve_name(f"{owner.__name__}.{last}:")
    return None if last in _annotated(owner) else MISSING


def _annotated(owner):
    return {name for cls in getattr(owner, "__mro__", ()) for name in inspect.get_annotations(cls)}


def signature(name):
    """Return the signature of a function, a class or a method without `self`, or else None."""
    try:
        found = inspect.signature(lookup(name))
    except (TypeError, ValueError):
        return None
    return found.replace(parameters=[p for p in found.parameters.values() if p.name != "self"])


def positional(found):
    return [p.name for p in found.parameters.values() if p.kind <= p.POSITIONAL_OR_KEYWORD]


def uses(pieces, known):
    """Yield each dotted name of ours in some pieces of code, with its call if it is called."""
    nodes = []
    for piece in pieces:
        with suppress(SyntaxError):
            nodes += ast.walk(ast.parse(re.sub(r"(?m)^[%!].*", "", piece).replace("…", "...")))
    known = {"dsviz": "dsviz", **known}
    for node in nodes:
        if isinstance(node, ast.ImportFrom) and f"{node.module}.".startswith("dsviz."):
            imported = {one.asname or one.name: f"{node.module}.{one.name}" for one in node.names}
            known |= imported
            yield from ((name, None) for name in imported.values())
    for node in nodes:
        call = node if isinstance(node, ast.Call) else None
        if isinstance(target := call.func if call else node, ast.Name | ast.Attribute):
            first, dot, rest = ast.unparse(target).partition(".")
            if first in known and re.fullmatch(r"[\w.]*", rest):
                yield known[first] + dot + rest, call


def words_in(pieces):
    return set(re.findall(r"[\w-]+", re.sub(r"#.*", "", "\n".join(pieces))))


def attributes_in(cells):
    """Return the names that code reads from an object, or defines in a class."""
    return set(re.findall(r"(?m)(?:\.|def |^ +)(\w+)", "\n".join(cells)))


def members(name, words):
    """Return the public members of a class or a module that are among `words`."""
    owner = lookup(name)
    ours = [one for one in getattr(owner, "__mro__", [owner]) if _is_ours(one)]
    ours = [
        one for one in ours if one is owner or one.__name__ not in dsviz.__all__
    ]  # listed there
    names = {one for home in ours for one in (*vars(home), *inspect.get_annotations(home))}
    if inspect.ismodule(owner):  # without what it merely imports
        home = owner.__name__
        own = {one for one in names if getattr(vars(owner).get(one), "__module__", 0) == home}
        names = getattr(owner, "__all__", own)
    return {f"{name}.{one}" for one in words & {*names} if not one.startswith("_")}


def _is_ours(thing):
    return getattr(thing, "__module__", getattr(thing, "__name__", "")).startswith("dsviz")


def line_for(name, calls, words):
    """Return a name with the arguments that `calls` pass, and those among `words`."""
    if (found := signature(name)) is None:
        return name
    named = [p for p in found.parameters.values() if "VAR" not in p.kind.name]
    required = {p.name for p in named if p.default is p.empty}
    count = max([len(required & {*positional(found)}), *(len(call.args) for call in calls)])
    first = positional(found)[:count]
    keywords = words | required
    keywords -= {*first, *(p.name for p in named if p.kind is p.POSITIONAL_ONLY)}
    rest = [f"{p.name}=" for p in named if p.name in keywords]
    return f"{name}({', '.join(first + rest)})"


def options(parser, command="dsviz"):
    """Yield each command, and each of its options."""
    yield command
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for name, below in action.choices.items():
                yield from options(below, f"{command} {name}")
        for name in action.option_strings:
            yield f"{command} {name}" + " VALUE" * (action.nargs != 0)


def shown(docs, books):
    """Return the lines of the list, for the texts of pages and the cells of notebooks."""
    pages = [code_in(page) for page in docs]
    doc_words = words_in(piece for page in pages for piece in page)
    top = {name: f"dsviz.{name}" for name in dsviz.__all__}  # the manual omits their module
    calls, words = defaultdict(list), defaultdict(set)
    for pieces in pages + books:
        is_doc = pieces in pages
        nearby = doc_words if is_doc else attributes_in(pieces)
        for name, call in uses(pieces, top if is_doc else {}):
            if (thing := lookup(name)) is not MISSING:
                calls[name] += [call] if call else []
                # The type of an object is unknown, so any word nearby may be one of its members.
                words[name] |= nearby if is_doc or inspect.isclass(thing) else set()
                words[name] |= {one.arg for one in call.keywords} if call else set()
    for kind in (inspect.ismodule, inspect.isclass):
        for name in [one for one in words if kind(lookup(one))]:
            for member in members(name, words[name]):
                words[member] |= words[name]
    lines = {line_for(name, calls[name], words[name]) for name in words}
    commands = (one for one in options(_parser()) if {*one.split()} <= doc_words | {"VALUE"})
    return sorted({*lines, *commands})


def problem(line, parser):
    """Return why a program that relies on a line of the list would fail, or None."""
    if line.startswith("dsviz "):
        return None if line in options(parser) else f"{line} is gone"
    name, is_called, arguments = line.removesuffix(")").partition("(")
    if lookup(name) is MISSING:
        return f"{name} is gone"
    if not is_called:
        return None
    if (found := signature(name)) is None:
        return f"{name} cannot be called"
    first = re.findall(r"\w+\b(?!=)", arguments)
    try:
        found.bind(*first, **dict.fromkeys(re.findall(r"(\w+)=", arguments)))
    except TypeError as error:
        return f"{name}: {error}"
    return None if positional(found)[: len(first)] == first else f"{name}: the order has changed"


if __name__ == "__main__":
    print(*shown(user_docs(ROOT), list(notebooks(ROOT))), sep="\n")
