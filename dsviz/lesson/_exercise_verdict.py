"""The output of an exercise: its verdict, then a figure, and some of what the code has printed."""

from __future__ import annotations

from dataclasses import dataclass, field
from html import escape
from typing import Any

from dsviz.lesson._frontend import JUDGED

#: The color of the edge, which works on light and dark pages, and the sign.
_LOOKS = {True: ("0, 158, 115", "✓"), False: ("213, 94, 0", "✗")}
_PLAIN = "margin: 0.5em 0 0; white-space: pre-wrap; background: none"


@dataclass(frozen=True)
class ExerciseVerdict:
    """`judged` names the cells that the verdict depends on, where those are known."""

    is_solved: bool
    reason: str
    figure: str = ""
    printed: str = ""
    judged: dict[str, Any] = field(default_factory=dict)

    @property
    def _title(self) -> str:
        return "Solved." if self.is_solved else "Not yet."

    @property
    def _details(self) -> list[str]:
        printed = self.printed and f"Your code printed:\n{self.printed}"
        return [text for text in (self.figure, printed) if text]

    def __repr__(self) -> str:
        return "\n\n".join([f"{self._title} {self.reason}", *self._details])

    def html(self) -> str:
        """Return it with inline styles, so that it also stands out without the extension."""
        color, sign = _LOOKS[self.is_solved]
        box = f"border-left: 5px solid rgb({color}); background-color: rgba({color}, 0.14)"
        title = f'<b class="ds-verdict">{sign} {self._title}</b>'
        details = (f'<pre style="{_PLAIN}">{escape(text)}</pre>' for text in self._details)
        # JupyterLab shows the first line of a folded output.
        return (
            f'<p class="ds-exercise" style="{box}; margin: 0.4em 0; padding: 0.5em 0.8em">\n'
            f"{title} {escape(self.reason)}</p>{''.join(details)}"
        )

    def _repr_mimebundle_(self, **_: Any) -> tuple[dict[str, str], dict[str, Any]]:
        metadata = {JUDGED: self.judged} if self.judged else {}
        return {"text/html": self.html(), "text/plain": repr(self)}, metadata
