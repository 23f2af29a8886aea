"""Writes files: never halfway, never over somebody else's, and privately where that matters."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from pathlib import Path

from dsviz.errors import DsvizError


def data_folder() -> Path:
    """Return the user's folder for what dsviz keeps between runs."""
    if folder := os.environ.get("DSVIZ_HOME"):
        return Path(folder)
    from platformdirs import user_data_path

    return user_data_path("dsviz")


def write_atomically(path: Path, content: bytes | str) -> None:
    """Write a file, and create its folder if necessary. Text is UTF-8. Raises OSError.

    A crash or a full disk leaves either the old file or the new one.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f".{path.name}.{os.getpid()}.new")  # one for each writing process
    try:
        with temporary.open("wb") as file:
            file.write(_encoded(content))
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
    except OSError as error:  # report the file's name, not the temporary one
        raise OSError(error.errno, error.strerror or str(error), str(path)) from None
    finally:
        with suppress(OSError):
            temporary.unlink()


def check_output(path: Path) -> None:
    """Raise DsvizError if writing to `path` would destroy something. Call it before the work.

    A file may be replaced if it is empty, or has a name and content that `write_output` gave it.
    """
    if path.is_dir():
        raise DsvizError(f"{path} is a folder: name a file")
    if not path.is_file() or not (content := path.read_bytes()):
        return
    with suppress(OSError):
        if _receipt(path, content).exists():
            return
    raise DsvizError(
        f"{path} already exists, and dsviz did not write it, or it was changed since: move or "
        "delete it, or choose another name"
    )


def write_output(path: Path, content: bytes | str) -> None:
    """Write a file that the user has named. Raises DsvizError like `check_output`, and OSError."""
    check_output(path)
    if path.exists() and not path.is_file():  # such as /dev/stdout, which must not be replaced
        path.write_bytes(_encoded(content))
        return
    write_atomically(path.resolve(), content)  # keeps a symbolic link
    record_output(path)


def record_output(path: Path) -> None:
    """Let a later command replace a file that has just been written, unless it is changed."""
    with suppress(OSError):  # without a receipt, that command refuses, which loses nothing
        receipt = _receipt(path, path.read_bytes())
        receipt.parent.mkdir(parents=True, exist_ok=True)
        receipt.touch()


def private_folder(path: Path, *, adopt: bool = False) -> None:
    """Create a folder that only its owner can open, and whose content git ignores.

    It may exist already, if it is empty or this function has made it. Any other one, such as the
    home folder or a repository, raises DsvizError, unless the caller knows that it holds our
    output and says `adopt`.
    """
    path.mkdir(mode=0o700, parents=True, exist_ok=True)
    ignore = path / ".gitignore"
    is_ignored = ignore.is_file() and ignore.read_bytes().split() == [b"*"]
    if not (is_ignored or adopt) and any(path.iterdir()):
        raise DsvizError(f"{path} has other files, and has to be private: choose a new folder")
    path.chmod(0o700)
    if not ignore.exists():
        write_atomically(ignore, "*\n")


@contextmanager
def new_folder(path: Path, advice: str) -> Iterator[None]:
    """Create a folder for its owner alone, and take back what the block wrote there if it fails.

    Raises DsvizError with the `advice` unless the folder is new or empty.
    """
    is_new = not path.exists()
    if not is_new and any(path.iterdir()):
        raise DsvizError(f"{path} is not empty: {advice}")
    path.mkdir(mode=0o700, parents=True, exist_ok=True)
    try:
        path.chmod(0o700)
        yield
    except BaseException:  # including an interrupt
        with suppress(OSError):
            for entry in list(path.iterdir()):
                shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
            if is_new:
                path.rmdir()
        raise


def _encoded(content: bytes | str) -> bytes:
    # A file name in the text may have surrogates.
    return content.encode(errors="backslashreplace") if isinstance(content, str) else content


def _receipt(path: Path, content: bytes) -> Path:
    """Return the empty file that marks an output as ours, even after its folder has moved."""
    digest = sha256(os.fsencode(path.resolve().name) + b"\0" + content)
    return data_folder() / "written" / digest.hexdigest()
