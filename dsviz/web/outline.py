"""A finished page, and its headings: their links, and the sections that they divide it into."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from html import unescape
from typing import Any

#: A heading as `prose` writes it.
HEADING = re.compile(r'<h([1-6]) id="([^"]*)">(.*?)<a class="anchor-link".*?</a></h\1>', re.DOTALL)
#: Ids that the page around the text uses.
TAKEN = ("lesson", "python", "progress-table", "steps-table", "search", "main-content")


@dataclass(frozen=True)
class Section:
    """A heading, and the HTML from there to the next heading."""

    level: int
    id: str
    title: str
    html: str


@dataclass(frozen=True)
class Page:
    """A page without the theme around it. `data` is what Python has to know in the browser."""

    address: str
    body: str
    sections: tuple[Section, ...]
    data: dict[str, Any] = field(default_factory=dict)

    @property
    def title(self) -> str:
        """The first heading."""
        return self.sections[0].title if self.sections else self.address


def page_of(address: str, html: str, data: dict[str, Any] | None = None) -> Page:
    """Return a page in which each heading has a unique id and a visible link to itself."""
    before, *rest = HEADING.split(html)
    parts, sections, used = [before], [], {*TAKEN}
    for level, jupyter_id, words, text in zip(*[iter(rest)] * 4, strict=True):
        title = unescape(re.sub(r"<[^>]+>", "", words)).strip()
        id = _unique(slug(title), used)
        # Links from notebooks, and saved addresses, use the id that Jupyter gives a heading.
        alias = "" if jupyter_id in used else f'<span id="{jupyter_id}"></span>'
        used.add(jupyter_id)
        link = f'<a class="headerlink" href="#{id}" title="Link to this section">#</a>'
        parts.append(f'<h{level} id="{id}">{alias}{words}{link}</h{level}>{text}')
        sections.append(Section(int(level), id, title, text))
    return Page(address, "".join(parts), tuple(sections), data or {})


def slug(title: str) -> str:
    """Return a title as it appears in an address."""
    return "-".join(re.findall(r"[a-z0-9]+", title.lower().replace("'", ""))) or "section"


def linked_from(html: str, folder: str) -> str:
    """Return HTML whose relative links begin with `folder`, for a page outside that folder."""
    return re.sub(r'\b(href|src)="(?![#/]|\w+:)', rf'\1="{folder}', html)


def _unique(id: str, used: set[str]) -> str:
    found, number = id, 1
    while found in used:
        number += 1
        found = f"{id}-{number}"
    used.add(found)
    return found
