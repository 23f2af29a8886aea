"""The sandboxed side of `dsviz.grading.sandbox._proposals`.

The sandbox has almost none of the package's files, so the judge sends the modules that it needs.
"""

from __future__ import annotations

import marshal
import os
import random
import sys
from collections.abc import Iterator
from dataclasses import replace
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any


class _Importer:
    """Imports the modules that the judge has sent."""

    def __init__(self, modules: dict[str, bytes]) -> None:
        self._code = {name: marshal.loads(data) for name, data in modules.items()}

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if name not in self._code:
            return None
        is_package = self._code[name].co_filename.endswith("__init__.py")
        return ModuleSpec(name, self, is_package=is_package)  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        code = self._code[module.__name__]
        module.__file__ = code.co_filename
        exec(code, vars(module))


class Searcher:
    """Makes searches of a submission's cells, one after another."""

    def __init__(
        self,
        cells: dict[str, str],
        modules: dict[str, bytes],
        module: str,
        declared: tuple[Any, ...],
    ) -> None:
        os.environ["DSVIZ_HANDLER_SECONDS"] = "0"  # the judge ends a handler that hangs
        stub = sys.modules.pop("dsviz")
        sys.meta_path.insert(0, _Importer(modules))
        vars(import_module("dsviz.content._wording"))["blank"] = True
        home = import_module(module)
        searches = home.searches(*declared) if declared else home.SEARCHES
        self._searches = {one.name: one for one in searches}
        source = import_module("dsviz.grading.source")
        self._explorer = import_module("dsviz.grading._search.explorer").Explorer
        self._loader = import_module("dsviz.grading._search.loading").Loader
        self._garbage_seldom = import_module("dsviz.sim.garbage").garbage_seldom
        # The cells import the same few names as in a node's process, but from these modules.
        vars(stub).update(source.GIVEN)
        sys.modules["dsviz"] = stub
        self._codes = source.compiled(cells)

    def recipes(
        self, name: str, part: int, runs: int, seed: int, waived: tuple[str, ...]
    ) -> Iterator[Any]:
        """Announce each run before it is made, and one more. Yield None if one does not pass."""
        search = replace(self._searches[name], part=part, waived=waived)
        random.seed(seed)
        explorer = self._explorer(search, self._loader(self._codes), seed)
        with self._garbage_seldom():
            yield explorer.recipe
            for _ in range(runs):
                if not explorer.passes() or explorer.cut_short:
                    yield None
                    return
                yield explorer.recipe
