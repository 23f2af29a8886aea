"""Replaces a file so that a crash or a full disk leaves either the old one or the new one."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path


def write_atomically(path: Path, content: bytes | str) -> None:
    """Write a file, and create its folder if necessary. Text is UTF-8. Raises OSError."""
    if isinstance(content, str):
        content = content.encode(errors="backslashreplace")  # a file name may have surrogates
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.{os.getpid()}.new")  # one for each writing process
    try:
        with temporary.open("wb") as file:
            file.write(content)
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
    finally:
        with suppress(OSError):
            temporary.unlink()
