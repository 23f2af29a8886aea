"""A line of the run book: written before an incident, and beside what happened after it."""

from __future__ import annotations

from html import escape
from typing import Any
from weakref import WeakSet

from dsviz.answers import answer, keep
from dsviz.content import incident
from dsviz.errors import DsvizError
from dsviz.widgets.kit.base import Kit, script

#: What stands in each line, as questions to whoever writes it.
ASKS = (
    "What happened, and what is your evidence?",
    "What is lost, and how long is the outage?",
    "What do you do?",
)
#: The first of the three saved texts answers this question, so the cause is saved beside them.
_RETIRED = "What alerts you first?"
LONGEST = 500  # characters of an answer

#: The results on display, so that saving an entry can fill in its own.
_results: WeakSet[RunBook] = WeakSet()


class RunBook(Kit):
    """Asks for the three parts of a line; with `lost` it shows them beside what happened."""

    _esm = script("run_book")
    verbs = ("commit",)

    def __init__(self, name: str, lost: str = "") -> None:
        about = incident(name)
        self.name, self.incident = name, about.what if lost else about.page
        self.happened = (about._evidence, lost, about.do) if lost else ()
        super().__init__()
        if lost:
            _results.add(self)

    def commit(self, value: Any) -> None:
        """Keep the line: a text for each question. Raises DsvizError for one without any text."""
        if not isinstance(value, list) or not any(str(text or "").strip() for text in value):
            raise DsvizError("Answer at least one of the three questions first.")
        # A field that was left empty says None. Another tab or kernel may have filled it since.
        pairs = zip(value, self.written, strict=False)
        texts = [str(saved if text is None else text).strip() for text, saved in pairs]
        if max(map(len, texts)) > LONGEST:
            raise DsvizError(f"Shorten your answers to {LONGEST} characters each.")
        cause, *others = *texts, *[""] * (len(ASKS) - len(texts))
        keep(self.name, [self._saved()[0], *others])
        keep(f"{self.name}/cause", cause)
        for one in (self, *_results):
            if one.name == self.name:
                one.refresh()

    @property
    def written(self) -> list[str]:
        """What the learner has written, three empty texts without it."""
        return [str(answer(f"{self.name}/cause") or ""), *self._saved()[1:]]

    def _saved(self) -> list[str]:
        kept = answer(self.name)
        right = isinstance(kept, list) and len(kept) == len(ASKS)
        return [str(text) for text in kept] if right else [""] * len(ASKS)

    def state(self) -> dict[str, Any]:
        written, earlier = self.written, self._saved()[0]
        said = "Saved. The result is below." if any(written) and not self.happened else ""
        return {
            "incident": self.incident,
            "asks": ASKS,
            "written": written,
            "happened": self.happened,
            "said": said,
            "earlier": earlier and f"Your earlier answer to “{_RETIRED}”: {earlier}",
        }

    def __repr__(self) -> str:
        if not self.happened:
            return "\n".join([f"Run book: {self.incident}", *(f"  {ask}" for ask in ASKS)])
        pairs = zip(ASKS, self.happened, strict=True)
        return "\n".join([f"What happened: {self.incident}", *(f"  {a} {b}" for a, b in pairs)])

    def static(self) -> str:
        if not self.happened:
            asks = "".join(f"<li>{escape(ask)}</li>" for ask in ASKS)
            how = "<i>(run the cell to write it)</i>"
            return f"<p><b>Run book.</b> {escape(self.incident)} {how}</p><ul>{asks}</ul>"
        pairs = zip(ASKS, self.happened, strict=True)
        items = "".join(f"<li>{escape(a)} <b>{escape(b)}</b></li>" for a, b in pairs)
        return (
            "Answer first, then run this cell.\n"
            f"<details><summary><i>What happened</i></summary><ul>{items}</ul></details>"
        )
