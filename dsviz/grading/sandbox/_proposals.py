"""Runs a lab's search in one sandboxed process, together with the submission.

That is several times faster than a process for each node, but the submission can tamper with the
search. So nothing that the process reports is believed: it only proposes a run for the judge.
"""

from __future__ import annotations

import marshal
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from functools import cache
from importlib.machinery import SourceFileLoader
from queue import Empty, SimpleQueue
from threading import Event, Semaphore
from types import CodeType

from dsviz.check.explorer.recipes import LONGEST_RECIPE, SEEDS, Recipe
from dsviz.grading._declared.declaration import modules_of
from dsviz.grading._lab_data.locations import folder_of
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.judging import THOROUGH, Proposal
from dsviz.grading._search.loading import Loader
from dsviz.grading._search.runs import Search
from dsviz.grading.lab import Lab
from dsviz.grading.run import Stopped
from dsviz.grading.sandbox import wire
from dsviz.grading.sandbox.nursery import PACKAGE, Channel, Nursery, as_answer

#: Seconds after which a search counts as crashed. It only guards against stalling on purpose.
LIMIT_S = 300
_READ_EVERY_S = 0.01  # waking up for each run would cost as much as a short one


class Proposer:
    """The searches of one submission. With several `cores`, they start before they are asked for.

    Each depends only on the code and the seed, so the number of cores changes no proposal.
    """

    def __init__(self, lab: Lab, start: Callable[[], Nursery], cores: int = 1) -> None:
        self._lab, self._start = lab, start
        self._idle: SimpleQueue[tuple[Nursery, Channel]] = SimpleQueue()
        self._closed = Event()
        self._free_cores = Semaphore(cores - 1)  # the judge needs one until it has to wait
        self._has_waited = False
        self._threads = ThreadPoolExecutor(cores)
        ahead = lab._searches if cores > 1 else ()
        self._begun = {id(one): self._threads.submit(self._on_a_free_core, one) for one in ahead}

    def __call__(self, search: Search) -> Proposal:
        """Return what one of the lab's searches proposes. Raises InfrastructureError."""
        if (begun := self._begun.pop(id(search), None)) is None:
            return self._proposal(search)
        if not self._has_waited:
            self._has_waited = True
            self._free_cores.release()
        return begun.result()

    def close(self) -> None:
        """End the searches that are under way, and all their processes."""
        self._closed.set()
        self._free_cores.release()
        self._threads.shutdown(cancel_futures=True)
        while not self._idle.empty():
            _end(*self._idle.get())

    def _on_a_free_core(self, search: Search) -> Proposal:
        with self._free_cores:
            return Proposal(False) if self._closed.is_set() else self._proposal(search)

    def _proposal(self, search: Search) -> Proposal:
        """A process serves further searches unless one breaks off: its start takes 100 runs."""
        with ExitStack() as ending:
            try:
                nursery, channel = self._idle.get_nowait()
            except Empty:
                nursery = ending.enter_context(closing(self._start()))
                channel = nursery.fork(_for_search=True)
            ending.callback(_end, nursery, channel)
            found = self._followed(channel, search)
            if found.finished:
                ending.pop_all()
                self._idle.put((nursery, channel))
            return found

    def _followed(self, channel: Channel, search: Search) -> Proposal:
        """The process announces each run before it makes it, so one that hangs is known too."""
        module, custom = module_of(self._lab), self._lab._custom
        declared = (dict(custom.program), dict(custom.measured)) if self._lab.is_declared else ()
        # The process learns this seed, so it is not the one that the judge's sample uses.
        asked = (search.name, search.part, search.runs, self._lab.hidden_seeds[-1], search.waived)
        deadline = time.monotonic() + LIMIT_S * (THOROUGH if search.part else 1)
        recipe, left = None, 1 + search.runs
        with suppress(Stopped):
            modules = modules_for(module, *(modules_of(custom.program) if declared else ()))
            request = ((modules, module, declared), asked)
            channel.send(wire.batch([("search", 0, 0.0, 0, None, request)]))
            while left and not self._closed.wait(_READ_EVERY_S) and time.monotonic() < deadline:
                for line in channel.lines(1, most=left):
                    if (following := _recipe(as_answer(line).get("next"))) is None:
                        return Proposal(False, recipe)
                    recipe, left = following, left - 1
        return Proposal(False, recipe) if left else Proposal(True)


def _end(nursery: Nursery, channel: Channel) -> None:
    channel.close()
    nursery.close()


def module_of(lab: Lab) -> str:
    """Return the name of the module that declares a lab's searches."""
    if lab.is_declared:
        return "dsviz.grading._declared.search"
    return ".".join((*folder_of(lab.slug).parts[-3:], "lab", "_search"))


def _recipe(seeds: object) -> Recipe | None:
    if not isinstance(seeds, list | tuple) or not 1 <= len(seeds) <= LONGEST_RECIPE:
        return None
    return tuple(seeds) if all(type(one) is int and 0 <= one < SEEDS**2 for one in seeds) else None


@cache
def modules_for(*modules: str) -> dict[str, bytes]:
    """Return the compiled modules that a search imports, by name."""
    found: dict[str, bytes] = {}
    waiting = [*modules, Explorer.__module__, Loader.__module__, "dsviz.content._wording"]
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
