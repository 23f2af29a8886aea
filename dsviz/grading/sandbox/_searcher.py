"""The sandboxed side of `dsviz.grading.sandbox._proposals`.

The sandbox has almost none of the package's files, so the judge sends the modules that it needs.
"""

from __future__ import annotations

import marshal
import os
import random
import sys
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
    """One search of a submission's cells."""

    def __init__(
        self,
        cells: dict[str, str],
        modules: dict[str, bytes],
        module: str,
        name: str,
        seed: int,
    ) -> None:
        os.environ["DSVIZ_HANDLER_SECONDS"] = "0"  # the judge ends a handler that hangs
        stub = sys.modules.pop("dsviz")
        sys.meta_path.insert(0, _Importer(modules))
        vars(import_module("dsviz.content._wording"))["blank"] = True
        search = next(one for one in import_module(module).SEARCHES if one.name == name)
        source = import_module("dsviz.grading.source")
        explorer = import_module("dsviz.grading._search.explorer").Explorer
        # The cells import the same few names as in a node's process, but from these modules.
        vars(stub).update(source.GIVEN)
        sys.modules["dsviz"] = stub
        codes = source.compiled(cells)
        random.seed(seed)
        self._explorer = explorer(search, lambda: source.executed(codes), seed)
        self._begun = False

    def answer(self) -> dict[str, Any]:
        """Make the run that was announced last. Announce the next one, if this one passed whole."""
        passed = not self._begun or (self._explorer.passes() and not self._explorer.cut_short)
        self._begun = True
        return {"next": self._explorer.recipe if passed else None}
