"""Where this installation keeps its notebooks, and whether it has the solutions."""

from __future__ import annotations

from pathlib import Path

from dsviz import __version__
from dsviz.errors import DsvizError

PACKAGE = Path(__file__).resolve().parents[1]
PICTURES = (".svg", ".png", ".jpg", ".jpeg", ".gif", ".webp")  # that a notebook may show
STUDENT = "+student"  # ends the version of a package built by `dsviz.student_package`


def require_full_package(purpose: str) -> None:
    """Raise DsvizError if this is the student package. `purpose` is what needs the solutions."""
    if __version__.endswith(STUDENT):
        raise DsvizError(
            f"this is the student package (dsviz {__version__}), which has no solutions; "
            f"{purpose} needs the full package or a clone of the repository"
        )


def notebooks_of(part: str) -> Path:
    """Return where ``course``, ``labs`` or ``solutions`` is: in a checkout, or in the package."""
    checkout = PACKAGE.parent / part
    inside = (PACKAGE.parent / "pyproject.toml").is_file() and checkout.is_dir()
    return checkout if inside else PACKAGE / "notebooks" / part
