"""The one root of every error that dsviz raises on purpose."""

from dsviz._prose import joined


class DsvizError(Exception):
    """Something the caller can mend. The message names the argument and says what to do."""


def listed(names: object) -> str:
    """Return names as ``a, b and c`` for an error message, sorted; ``none`` when there are none."""
    return joined(sorted(map(str, names)))


def _abridged(names: list[str], most: int = 3) -> str:
    """Return names as ``a, b, c and 6 more``."""
    if len(names) <= most:
        return listed(names)
    return joined([*sorted(names)[:most], f"{len(names) - most} more"])
