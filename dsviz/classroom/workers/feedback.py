"""Feedback on one submission: a page with every mark, and each counterexample to play.

One file that needs no network and no other file, so that it can be mailed or put onto a learning
platform. What a submission wrote reaches it as text only.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from html import escape
from typing import Any

from dsviz import __version__
from dsviz.draw.columns import as_json
from dsviz.draw.export import PLAYER_STYLES, payload, player_script
from dsviz.draw.theme import TOKENS
from dsviz.grading._feedback.report import Report
from dsviz.grading.lab import Mark, Result, _adjustment, _finding, _shows_report, sentences
from dsviz.grading.sandbox._threads import NO_ISOLATION

MOST_EVENTS = 4_000  # of a counterexample that is played; larger ones are told in words

_ASLEEP = "To replay this run, allow scripts on this page: in JupyterLab, click “Trust HTML” above."

_PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<style>
{css}
{style}
</style>
</head>
<body>
<main>
<p class="who">{who}</p>
<h1>{heading}</h1>
<p class="points"><strong>{points}</strong> of {most} points<meter value="{points}" max="{most}">\
</meter></p>
<p class="outcome {passed}">{outcome}.</p>
{notes}
<h2>Checks</h2>
<ul class="marks">
{marks}
</ul>
{players}
<footer>{footer}</footer>
</main>
<script type="application/json" id="runs">{runs}</script>
<script type="module">
{script}
const runs = JSON.parse(document.getElementById("runs").textContent);
for (const [i, run] of runs.entries()) {{
  const box = document.getElementById("run-" + i);
  const show = () => {{
    if (box.open && !box.dataset.shown) {{
      box.dataset.shown = "yes";
      mount(box.querySelector(".play"), run);
    }}
  }};
  box.addEventListener("toggle", show);
  show();
}}
for (const link of document.querySelectorAll("a[href^='#run-']")) {{
  link.addEventListener("click", (event) => {{
    event.preventDefault(); // inside another page, the link would lead to that one
    const box = document.querySelector(link.hash);
    box.open = true;
    box.scrollIntoView();
  }});
}}
</script>
</body>
</html>
"""

_STYLE = """
:root {{ {light} color-scheme: light dark; }}
@media (prefers-color-scheme: dark) {{ :root {{ {dark} }} }}
body {{ margin: 0; background: var(--background); color: var(--ink);
  font: 16px/1.5 system-ui, sans-serif; }}
main {{ max-width: 1080px; margin: 0 auto; padding: 24px 20px 48px; }}
.who, footer {{ color: var(--soft); font-size: 14px; margin: 0; overflow-wrap: anywhere; }}
h1 {{ font-size: 26px; line-height: 1.25; margin: 2px 0 8px; }}
h2 {{ font-size: 19px; margin: 32px 0 10px; }}
.points {{ display: flex; align-items: center; gap: 8px; font-size: 18px; margin: 0 0 16px; }}
.points strong {{ font-size: 26px; }}
meter {{ width: 160px; height: 14px; margin-left: 8px; }}
.note {{ border-left: 4px solid var(--amber); padding: 4px 12px; margin: 8px 0;
  background: var(--panel); }}
.marks {{ list-style: none; margin: 0; padding: 0; border-top: 1px solid var(--line); }}
.marks li {{ display: grid; grid-template-columns: 28px minmax(160px, 260px) 52px 1fr;
  gap: 4px 12px; padding: 10px 0; border-bottom: 1px solid var(--line); }}
.marks .sign {{ font-weight: 700; text-align: center; }}
.marks .name {{ font-weight: 600; }}
.marks .got {{ font-variant-numeric: tabular-nums; white-space: nowrap; }}
.marks .why {{ overflow-wrap: anywhere; }}
.marks .why a {{ white-space: nowrap; }}
.marks .advice {{ display: block; margin-top: 6px; padding-left: 10px;
  border-left: 3px solid var(--blue); }}
.outcome {{ font-size: 1.2em; font-weight: 700; margin-top: 0; }}
.outcome.passed {{ color: var(--green); }}
.outcome.failed {{ color: var(--vermilion); }}
.marks .why {{ min-width: 0; overflow-wrap: anywhere; }}
.marks .why:has(> b) {{ grid-column: 2 / -1; }}
.marks .why b {{ display: block; margin-top: 8px; }}
.marks .why b:first-child {{ margin-top: 0; }}
.marks .line {{ display: block; margin: 2px 0 4px; }}
.yes .sign {{ color: var(--green); }}
.no .sign {{ color: var(--vermilion); }}
a {{ color: var(--blue); }}
details {{ border: 1px solid var(--line); border-radius: 8px; margin: 12px 0;
  background: var(--background); }}
summary {{ cursor: pointer; padding: 10px 14px; font-weight: 600; }}
details p {{ margin: 0; padding: 0 14px 10px; }}
.play {{ padding: 0 8px 8px; }}
footer {{ margin-top: 40px; }}
@media (max-width: 640px) {{
  .marks li {{ grid-template-columns: 28px 1fr 52px; }}
  .marks .why {{ grid-column: 2 / -1; }}
}}
"""


def page(result: Result, title: str, student: str, file: str) -> str:
    """Return the page as HTML. `title` is the lab's; `student` and `file` say whose it is."""
    played = _played(result.marks)
    runs = [_run(mark) for mark in played]
    tokens = {name: "".join(f"--{k}: {v};" for k, v in TOKENS[name].items()) for name in TOKENS}
    return _PAGE.format(
        title=escape(f"{title} · {student}"),
        css="\n".join(sheet.read_text(encoding="utf-8") for sheet in PLAYER_STYLES),
        style=_STYLE.format(**tokens),
        who=escape(f"{student} · {file}"),
        heading=escape(title),
        points=result.points,
        most=result.max,
        passed="passed" if result.passed else "failed",
        outcome=result.outcome,
        notes="\n".join(f'<p class="note">{escape(note)}.</p>' for note in result.notes),
        marks="\n".join(map(partial(_row, played), result.marks, sentences(result.marks))),
        players=_players(played),
        footer=escape(f"{_footer(result)} Graded by dsviz {__version__}."),
        # No "<" at all in the data, so nothing in it can end the element.
        runs=as_json(runs).replace("<", "\\u003c"),
        script=player_script().replace("</script", "<\\/script"),
    )


def framed(html: str) -> str:
    """Return a page as a part of another one, of which it reaches nothing."""
    return (
        f'<iframe title="Feedback" sandbox="allow-scripts" srcdoc="{escape(html)}" '
        'style="width: calc(100% - 2px); height: 90vh; border: 1px solid #ccc"></iframe>'
    )


def _run(mark: Mark) -> dict[str, Any]:
    """Return what the player's ``mount`` takes; it opens where the run went wrong."""
    verdict = mark.verdict
    run = payload(mark.trace, [] if verdict is None else [verdict])
    if verdict is not None and verdict.at is not None:
        run["view"]["at"] = run["runs"][0]["verdicts"][0].get("marks", {}).get("since", verdict.at)
    return run


def _played(marks: Sequence[Mark]) -> list[Mark]:
    """Return the marks whose counterexamples are played: several may tell of the same one."""
    first = {
        _finding(mark): mark
        for mark in reversed(marks)
        if mark.trace is not None and len(mark.trace.rows) <= MOST_EVENTS
    }
    return [mark for mark in marks if first.get(_finding(mark)) is mark]


def _row(played: Sequence[Mark], mark: Mark, sentence: str) -> str:
    kind, sign, said = ("yes", "✓", "passed") if mark.ok else ("no", "✗", "failed")
    link = ""
    for number, shown in enumerate(played):
        if _finding(mark) == _finding(shown):
            link = f' <a href="#run-{number}">Replay</a>'
    why = f"{escape(sentence.removesuffix(mark.advice))}{link}"
    if mark.advice and sentence.endswith(mark.advice):
        why += f'<span class="advice">{escape(mark.advice)}</span>'
    if mark.report is not None and _shows_report(mark, sentence):
        why = _report(mark.report) + link + escape(_adjustment(mark))
    return (
        f'<li class="{kind}"><span class="sign" role="img" aria-label="{said}">{sign}</span>'
        f'<span class="name">{escape(mark.title)}</span>'
        f'<span class="got">{mark._shown_points} / {mark.max}</span>'
        f'<span class="why">{why}</span></li>'
    )


def _report(report: Report) -> str:
    parts = []
    for heading, lines in report.sections():
        look = "advice" if heading == "Hint" else "line"
        parts.append(f"<b>{escape(heading)}</b>")
        parts += [f'<span class="{look}">{escape(line)}</span>' for line in lines]
    return "".join(parts)


def _players(played: Sequence[Mark]) -> str:
    if not played:
        return ""
    parts = [
        "<h2>Failing runs</h2>",
        "<p>Each player shows a failing run of your code, with unnecessary faults and operations "
        "removed. It opens at the moment of the failure. Use the arrow keys to step backward and "
        "forward.</p>",
    ]
    for i, mark in enumerate(played):
        case = mark.counterexample
        about = f"{mark.title}: {case.name} (seed {case.seed})" if case else mark.title
        parts.append(
            f'<details id="run-{i}"{" open" if i == 0 else ""}><summary>{escape(about)}</summary>'
            f"{_violated(mark)}<noscript><p>{_ASLEEP}</p></noscript>"
            f'<div class="play"></div></details>'
        )
    return "\n".join(parts)


def _violated(mark: Mark) -> str:
    """Return a paragraph that names the violated property, if there is one."""
    if mark.verdict is None or mark.verdict.status != "violated":
        return ""
    return f"<p>Violated property: {escape(mark.verdict.title)}</p>"


def _footer(result: Result) -> str:
    if not result.isolation:
        return "No code from this submission was run."
    if result.isolation == NO_ISOLATION:
        return "This result is for practice only, because the code ran without a sandbox."
    return f"Each node ran in a separate process. Isolation: {result.isolation}."
