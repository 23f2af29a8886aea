"""Writes files: never halfway, never over somebody else's, and privately where that matters."""

from __future__ import annotations

import os
from contextlib import suppress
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
    except OSError as error:
        raise OSError(error.errno, error.strerror, str(path)) from None  # not the temporary name
    finally:
        with suppress(OSError):
            temporary.unlink()


def check_output(path: Path) -> None:
    """Raise DsvizError if writing to `path` would destroy something. Call it before the work.

    A file may be replaced if it is empty, or still has what `write_output` last put there.
    """
    if path.is_dir():
        raise DsvizError(f"{path} is a folder: name a file")
    if not path.is_file() or not (content := path.read_bytes()):
        return
    with suppress(OSError):
        if _receipt(path).read_bytes() == sha256(content).digest():
            return
    raise DsvizError(
        f"{path} already exists, and is not a file that dsviz has written there, or was changed "
        "since: move or delete it, or choose another name"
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
        write_atomically(_receipt(path), sha256(path.read_bytes()).digest())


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


def _encoded(content: bytes | str) -> bytes:
    # A file name in the text may have surrogates.
    return content.encode(errors="backslashreplace") if isinstance(content, str) else content


def _receipt(path: Path) -> Path:
    """Return where an output's hash is kept. Beside the output, it would litter their folders."""
    return data_folder() / "written" / sha256(os.fsencode(path.resolve())).hexdigest()
