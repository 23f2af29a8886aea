"""Withdrawn from `dsviz.web.build` and `dsviz.web.pages`."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from html import escape

LAB = (
    '<p class="told">You can read this lab here. To solve it, '
    '<a href="../index.html#solving-a-lab">install the course</a> and open the lab in JupyterLab. '
    'If you have installed it already, you can also <a download href="{name}/{name}.ipynb">'
    "download this notebook</a>.</p>"
)
MARKED = "Recorded output for a correct solution."

PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">{base}
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="{up}app/page.css">
</head>
<body>
{header}
<main>
{body}
</main>
{steps}
<p id="python" role="status" hidden></p>
<script type="application/json" id="lesson">{data}</script>
<script type="module" src="{up}app/page.js"></script>
</body>
</html>
"""


def contents(lessons: Iterable[tuple[str, str]], here: str) -> str:
    """Return links to the lesson before and after this one, of (address, title)."""
    known: Sequence[tuple[str, str]] = list(lessons)
    place = next((i for i, (address, _) in enumerate(known) if address == here), None)
    if place is None:
        return ""
    links = []
    for step, word in ((-1, "←"), (1, "→")):
        if 0 <= place + step < len(known):
            address, title = known[place + step]
            links.append(f'<a href="{address}">{word} {escape(title)}</a>')
    return f'<nav class="steps">{" ".join(links)}</nav>'
