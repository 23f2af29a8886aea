"""Text files as people save them, and text on consoles that do not know every character.

Editors and shells on Windows write a byte-order mark, UTF-16 and other line ends. Whatever a
command reads as text goes through `decoded`, so each of them reads the same files.
"""

from __future__ import annotations

import codecs
import io
import os
import sys
from pathlib import Path
from typing import TextIO

from dsviz.errors import DsvizError

# The longer marks first: that of UTF-32 begins with that of UTF-16.
_MARKS = {
    codecs.BOM_UTF32_LE: "utf-32",
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF8: "utf-8-sig",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
}


def progress_stream() -> TextIO:
    """Return where a progress bar goes: stderr, but stdout in a notebook.

    JupyterLab colours what comes on stderr, and keeps an empty stripe of it when the bar is gone.
    """
    in_notebook = type(sys.stdout).__module__.startswith("ipykernel")
    return sys.stdout if in_notebook else sys.stderr


def read_text(path: Path) -> str:
    """Return the text of a file. Raises DsvizError, with its name, when it cannot be read."""
    try:
        data = path.read_bytes()
    except OSError as error:
        raise DsvizError(f"{path} cannot be read: {error.strerror}") from None
    try:
        return decoded(data)
    except DsvizError as error:
        raise DsvizError(f"{path}: {error}") from None


def decoded(data: bytes) -> str:
    """Return what `data` says as text, with ``\\n`` at the end of each line.

    UTF-8, and UTF-16 or UTF-32 that is marked as such or can be nothing else. Raises DsvizError
    naming the first line that is no text: which letter a byte of an older code page stands for
    cannot be known.
    """
    encoding = encoding_of(data)
    try:
        text = data.decode(encoding)
        bad = text.find("\0")
        line = text.count("\n", 0, bad) + 1
    except UnicodeDecodeError as error:
        bad, line = error.start, data.count(b"\n", 0, error.start) + 1
    if bad >= 0:
        raise DsvizError(
            f"line {line} is not valid UTF-8; save the file as uncompressed UTF-8 text"
        )
    return text.replace("\r\n", "\n").replace("\r", "\n")


def encoding_of(data: bytes) -> str:
    """Return the encoding that the first bytes tell; without a sign of another one, UTF-8."""
    for mark, encoding in _MARKS.items():
        if data.startswith(mark):
            return encoding
    # What the commands read begins with ASCII: in UTF-16 every other byte of that is 0.
    head = data[:4]
    if len(data) % 2 == 0 and len(head) == 4:
        low, high = head[::2], head[1::2]
        if not any(high) and all(low):
            return "utf-16-le"
        if not any(low) and all(high):
            return "utf-16-be"
    return "utf-8"


def restart_in_utf8_mode() -> None:
    """Restart the program in Python's UTF-8 mode if file names are limited to ASCII.

    Python chooses the encoding of file names at startup. In an ASCII locale, it can neither create
    a file named José nor decode that name. The console keeps its encoding.
    """
    if sys.getfilesystemencoding() == "ascii" and not sys.flags.utf8_mode:
        console = os.environ.get("PYTHONIOENCODING") or "ascii"
        command = [sys.executable, "-X", "utf8", *sys.orig_argv[1:]]
        os.execve(sys.executable, command, {**os.environ, "PYTHONIOENCODING": console})


def print_anywhere(*streams: TextIO) -> None:
    """Let these streams write ``\\u2192`` for a character that they do not know, and not fail."""
    for stream in streams or (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="backslashreplace")
