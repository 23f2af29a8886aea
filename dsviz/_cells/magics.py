"""A notebook's cell as plain Python: what speaks to the notebook itself is taken out.

IPython says which lines those are: ``%%time``, ``!pip install``, ``Node?``, and it takes off the
prompts of code that was copied from a console. Each keeps its line, as a comment, so that errors
still name the right one. Cells that are Python already need no IPython.
"""

from __future__ import annotations

import ast
import keyword
import re
from typing import Any

from dsviz._cells.syntax import NOT_PYTHON, tree

#: Run their cell in the notebook's own namespace; what others are given defines nothing there.
RUN_THEIR_CELL = {"capture", "prun", "time"}
CELL_MAGIC = re.compile(r"\s*^%%(\w+).*\n?", re.MULTILINE)
_DEFINED = re.compile(r"^(?:class|def) +(\w+)|^(\w+) *=", re.MULTILINE)
SHELL = "get_ipython"


def python_of(source: str) -> str:
    """Return the Python of a cell; a cell that is none even so is returned as it is."""
    magic = CELL_MAGIC.match(source)
    if magic is not None:
        body = source[magic.end() :]
        if magic[1] not in RUN_THEIR_CELL:
            return _commented(source)
        return _commented(magic[0]) + python_of(body)
    if _is_python(source):
        return source
    plain = _transformed(source)
    return plain if _is_python(plain) else source


def _is_python(source: str) -> bool:
    try:
        tree(source)
    except NOT_PYTHON:
        return False
    return True


def _commented(text: str) -> str:
    return "".join(f"# {line}" if line.strip() else line for line in text.splitlines(True))


def _transformed(source: str) -> str:
    """Return the cell without prompts and without what it asks of the notebook."""
    try:
        from IPython.core.inputtransformer2 import TransformerManager
    except ImportError:  # then only cells that are Python already can be judged
        return source
    text = source.lstrip("\r\n")
    try:
        transformers: Any = TransformerManager  # has no types
        lines = transformers().transform_cell(text).splitlines()
        asked = [node for node in tree("\n".join(lines)).body if _asks_the_notebook(node)]
    except (*NOT_PYTHON, IndexError):
        return source
    for node in asked:
        written = ast.unparse(node)
        # %time x = f() is run in the notebook's namespace; whatever else is asked is left out.
        timed = re.match(r"get_ipython\(\)\.run_line_magic\('time', (.*)\)$", written)
        lines[node.lineno - 1] = ast.literal_eval(timed[1]) if timed else "pass"
    return "\n" * (len(source) - len(text)) + "\n".join(lines) + "\n"


def _asks_the_notebook(node: ast.stmt) -> bool:
    return isinstance(node, ast.Expr) and ast.unparse(node).startswith(f"{SHELL}().")


def parsable(source: str) -> str:
    """Return a cell or, if it has a syntax error, code that defines the names it was meant to."""
    if not _is_python(source):
        names = map("".join, _DEFINED.findall(source))
        return "\n".join(f"{name} = None" for name in names if _is_name(name))
    return source


def _is_name(word: str) -> bool:
    return word.isidentifier() and not keyword.iskeyword(word)
