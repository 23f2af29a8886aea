"""Runs npm, which fetches the JavaScript of the slides and the web edition."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory

from dsviz._files import write_atomically
from dsviz.errors import DsvizError

TIMEOUT = 300  # seconds


def npm(folder: Path, purpose: str, *arguments: str, or_else: str = "") -> None:
    """Run npm in a folder. Raises DsvizError with the `purpose`, and `or_else` as a way out."""
    alternative = f", or {or_else}" if or_else else ""
    program = shutil.which("npm")
    if program is None:
        raise DsvizError(f"npm is needed to {purpose}. Install Node.js{alternative}.")
    command = [program, "--loglevel=error", *arguments]
    try:
        subprocess.run(command, cwd=folder, capture_output=True, check=True, timeout=TIMEOUT)
        return
    except subprocess.CalledProcessError as error:
        problem = error.stderr.decode(errors="replace").strip()[:300]
    except subprocess.TimeoutExpired:
        problem = f"no response in {TIMEOUT} s"
    except OSError as error:
        problem = str(error)
    raise DsvizError(f"npm could not {purpose} ({problem}). Check your connection{alternative}.")


def download(package: str, target: Path) -> None:
    """Save the archive of a package, such as ``reveal.js@6.0.2``. Raises DsvizError."""
    by_hand = f"run `npm pack {package}` on another machine and copy the result to {target}"
    with TemporaryDirectory() as scratch:
        npm(Path(scratch), f"download {package}", "pack", package, or_else=by_hand)
        try:
            write_atomically(target, next(Path(scratch).glob("*.tgz")).read_bytes())
        except OSError as error:
            raise DsvizError(
                f"cannot write {target} ({error.strerror}); make its folder writable"
            ) from None
