"""Records which files a process reads, from the moment that it imports this module.

Only the workers of `_cache` import it, because an audit hook cannot be removed.
"""

from __future__ import annotations

import os
import sys
import sysconfig
from contextlib import suppress
from importlib.util import source_from_cache
from typing import Any

#: The cache identifies these by their versions.
_INSTALLED = tuple(sysconfig.get_path(name) + os.sep for name in ("stdlib", "purelib", "platlib"))
_OWN = os.path.dirname(os.path.dirname(__file__)) + os.sep

# It begins with the modules that came before this one.
_opened: set[str] = {
    path for module in list(sys.modules.values()) if (path := getattr(module, "__file__", None))
}
_has_child = False


def files_read() -> set[str] | None:
    """Return the paths, including those of modules, or None if it has started another program."""
    if _has_child:
        return None
    paths = map(_source_of, list(_opened))
    return {path for path in paths if path.startswith(_OWN) or not path.startswith(_INSTALLED)}


def _source_of(path: str) -> str:
    """Return the source in place of bytecode, which may be all that an import opens."""
    with suppress(ValueError):
        return source_from_cache(path) if path.endswith(".pyc") else path
    return path


def _note(event: str, arguments: tuple[Any, ...]) -> None:
    global _has_child
    if event == "open" and not isinstance(arguments[0], int):
        _opened.add(os.path.abspath(os.fsdecode(arguments[0])))
    elif event in ("subprocess.Popen", "os.system"):
        _has_child = True


sys.addaudithook(_note)
