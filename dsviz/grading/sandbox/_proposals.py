"""Runs a lab's search in one sandboxed process, together with the submission.

That is several times faster than a process for each node, but the submission can tamper with the
search. So nothing that the process reports is believed: it only proposes a run for the judge.
"""

from __future__ import annotations

import marshal
import time
from collections.abc import Iterator
from functools import cache
from importlib.machinery import SourceFileLoader
from types import CodeType
from typing import Any

from dsviz.check.explorer.recipes import LONGEST_RECIPE, SEEDS, Recipe
from dsviz.grading._lab_data.locations import folder_of
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.judging import THOROUGH, Proposal
from dsviz.grading._search.runs import Search
from dsviz.grading.lab import Lab
from dsviz.grading.run import Stopped
from dsviz.grading.sandbox.nursery import PACKAGE, Nursery

#: Seconds after which a search counts as crashed. It only guards against stalling on purpose.
LIMIT_S = 300


def propose(nursery: Nursery, lab: Lab, search: Search, seed: int) -> Proposal:
    """Run a search, one run for each request, so that a run that hangs is known too."""
    module = module_of(lab)
    request: Any = (modules_for(module), module, search.name, seed)
    seconds = LIMIT_S * (THOROUGH if lab._thorough else 1)
    channel, deadline, recipe = nursery.fork(_for_search=True), time.monotonic() + seconds, None
    try:
        for _ in range(1 + search.runs):
            following = _recipe(channel.ask(("search", 0, 0.0, 0, None, request)).get("next"))
            if following is None or time.monotonic() > deadline:
                return Proposal(False, recipe)
            request, recipe = None, following
    except Stopped:
        return Proposal(False, recipe)
    finally:
        channel.close()
    return Proposal(True)


def module_of(lab: Lab) -> str:
    """Return the name of the module that declares a lab's searches."""
    return ".".join((*folder_of(lab.slug).parts[-3:], "lab", "_search"))


def _recipe(seeds: object) -> Recipe | None:
    if not isinstance(seeds, list | tuple) or not 1 <= len(seeds) <= LONGEST_RECIPE:
        return None
    return tuple(seeds) if all(type(one) is int and 0 <= one < SEEDS**2 for one in seeds) else None


@cache
def modules_for(module: str) -> dict[str, bytes]:
    """Return the compiled modules that a search imports, by name."""
    found: dict[str, bytes] = {}
    waiting = [module, Explorer.__module__, "dsviz.grading.source", "dsviz.content._wording"]
    while waiting:
        name = waiting.pop()
        if name not in found and (code := _compiled(name)):
            found[name] = marshal.dumps(code)
            waiting += [name.rpartition(".")[0], *_imports(code)]
    return found


@cache
def _compiled(name: str) -> CodeType | None:
    parts = name.split(".")
    if parts[0] != "dsviz":
        return None
    path = PACKAGE.joinpath(*parts[1:])
    if path.is_dir() and parts[-1] == "lab":  # its __init__.py has the answers to the questions
        return compile("", "__init__.py", "exec")
    path = path / "__init__.py" if path.is_dir() else path.with_suffix(".py")
    return SourceFileLoader(name, str(path)).get_code(name) if path.is_file() else None


def _imports(code: CodeType) -> Iterator[str]:
    """Yield what a module may import at its top level, as in ``from package import module``."""
    constants = [one for group in code.co_consts if isinstance(group, tuple) for one in group]
    for name in code.co_names:
        if name.split(".")[0] == "dsviz":
            yield name
            if PACKAGE.joinpath(*name.split(".")[1:]).is_dir():
                yield from (f"{name}.{one}" for one in constants if str(one).isidentifier())
