"""A link as text, for when the system that it was copied from is gone. See docs/formats.md."""

from __future__ import annotations

from dsviz.widgets.futures import called
from dsviz.widgets.links import decoded


def link_as_text(link: str, reason: str, settings: str = "") -> str:
    """Return why a link is not run, and then all that it holds. Raises DsvizError for a bad link.

    `settings` are those of a playground or a phase diagram, which a URL has beside its link.
    """
    opened = decoded(link)
    lines = [
        f"This link is not run because {reason}, but commit 75bfdb57 of the course can run it.",
        "",
        f"Scenario: {opened['of']}",
        f"Seed: {opened['seed']}",
    ]
    if settings:
        lines.append(f"Settings: {settings}")
    for number, faults in enumerate([opened["script"], *opened["futures"]]):
        lines.append(f"Faults ({called(number)}):" + ("" if faults else " none"))
        lines += [f"    {fault!r}" for fault in faults]
    shown = f"Shown: {called(opened['shown'])}"
    if opened["beside"] != opened["shown"]:
        shown += f", compared with {called(opened['beside'])}"
    if opened["at"] is not None:
        shown += f", at {opened['at']:,.10g} ms"
    return "\n".join([*lines, shown])
