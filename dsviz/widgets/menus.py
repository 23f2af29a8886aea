"""What the player's menus offer: each fault with the numbers it asks for.

The player draws menus from this list, so a new fault is one more entry here.
"""

from __future__ import annotations

from functools import cache
from typing import Any

#: The faults that most experiments need. They come first, and the player folds the others away.
_COMMON = ("Crash", "Restart", "Pause", "PowerLoss", "Cut", "Loss", "Delay", "Partition")


def menus(
    duration: float, latency: float, _outage: float | None = None
) -> dict[str, list[dict[str, Any]]]:
    """Return the menu entries for a node, a link and a group of nodes.

    Suggested numbers fit the run: `duration` and the typical message `latency` in ms.
    Entries with a true ``common`` come before the others.
    """
    # An outage has to outlast the system's timeouts, or nothing reacts to it. A run is several
    # timeouts long, so about a third of it is enough, and leaves time to watch the recovery.
    outage = _field("duration", _outage or round_to_nice(duration / 3), "ms", "for")
    lasts = outage | {"required": False}
    endless = lasts | {"default": None}
    stalls = _field("duration", round_to_nice(duration / 8), "ms", "for")
    return {
        "node": [
            _entry("Crash", "Crash", when="up"),
            _entry("Restart", "Restart", when="down"),
            _entry("Pause", "Pause", outage, when="up"),
            _entry("PowerLoss", "Lose power"),
            _entry(
                "ClockSkew",
                "Skew the clock",
                _field("ms", round_to_nice(duration / 20), "ms", "by", low=None),
            ),
            _entry("ClockDrift", "Let the clock drift", _field("ppm", 5000, "ppm", "by", None)),
            _entry("Slow", "Slow down", _field("factor", 10, "times", ""), lasts, when="up"),
            _entry("DiskStall", "Stall the disk", stalls),
            _entry("DiskFailure", "Fail the next sync"),
        ],
        "link": [
            _entry("Cut", "Cut", lasts),
            _entry(
                "Loss", "Drop", _field("p", 0.3, "of messages", "", high=1.0, step=0.05), endless
            ),
            _entry("Delay", "Delay", _field("ms", round_to_nice(latency * 4), "ms", "by"), endless),
            _entry(
                "Duplicate", "Duplicate", _field("p", 0.3, "of messages", "", high=1.0, step=0.05)
            ),
            _entry("Reorder", "Reorder", _field("ms", round_to_nice(latency * 4), "ms", "within")),
            _entry("Corrupt", "Corrupt", _field("p", 0.3, "of messages", "", high=1.0, step=0.05)),
        ],
        "group": [_entry("Partition", "Partition from the rest", lasts)],
    }


def _entry(fault: str, label: str, *fields: dict[str, Any], when: str = "") -> dict[str, Any]:
    common = fault in _COMMON
    return {"fault": fault, "label": label, "fields": list(fields), "when": when, "common": common}


def _field(
    name: str,
    default: float,
    unit: str,
    word: str,
    low: float | None = 0.0,
    high: float | None = None,
    step: float | str = "any",
) -> dict[str, Any]:
    return {
        "name": name, "default": default, "unit": unit, "word": word,
        "low": low, "high": high, "step": step, "required": True,
    }  # fmt: skip


@cache
def round_to_nice(value: float) -> float:
    """Return 1, 2 or 5 times a power of ten, near `value`."""
    if not value > 0:
        return 1.0
    nice = [m * 10.0**e for e in range(-3, 9) for m in (1, 2, 5)]
    best = min(nice, key=lambda number: abs(number - value) / min(number, value))
    return int(best) if best >= 1 else best
