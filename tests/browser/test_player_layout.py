"""Every player of the course fits a laptop and a phone, with no label clipped or covered."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from labtools import ROOT

from dsviz.draw.export import PLAYER_STYLES, player_script

AUDIT = Path(__file__).with_name("layout_audit.js").read_text(encoding="utf-8")
COURSE = ROOT / "course"
SAMPLE = ("00-", "02-", "03-", "04-", "11-", "14-", "19-", "deep-dives/B-replicated-database/2-")
NOTEBOOKS = sorted(
    path.relative_to(COURSE).as_posix()
    for path in COURSE.rglob("*.ipynb")
    if ".ipynb_checkpoints" not in path.parts and path.name != "0-design-it.ipynb"
)
# The window, the width that JupyterLab leaves beside its file browser, and the height allowed.
SCREENS = {"laptop": (1366, 768, 920, 600), "phone": (390, 844, 366, 760)}


def players_of(notebook):
    command = [sys.executable, ROOT / "tests/course_players.py", COURSE / notebook]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.fixture
def audit(chromium):
    with chromium.new_context() as context:
        page, errors = context.new_page(), []
        page.on("pageerror", lambda error: errors.append(str(error)))
        page.set_content('<!doctype html><meta charset="utf-8"><div id="place"></div>')
        for sheet in PLAYER_STYLES:
            page.add_style_tag(path=sheet)
        page.add_script_tag(content=f"{player_script()}\nwindow.mount = mount;", type="module")
        page.wait_for_function("Boolean(window.mount)")

        def problems(payload, screen):
            width, height, room, tallest = SCREENS[screen]
            page.set_viewport_size({"width": width, "height": height})
            page.evaluate(
                "px => { document.getElementById('place').style.width = `${px}px` }", room
            )
            # As text, because Playwright takes seconds to pass a large object.
            return page.evaluate(
                f"text => (\n{AUDIT})(JSON.parse(text))", json.dumps([payload, tallest])
            )

        yield problems
    assert not errors


@pytest.mark.parametrize(
    "notebook",
    [pytest.param(n, marks=[] if n.startswith(SAMPLE) else pytest.mark.slow) for n in NOTEBOOKS],
)
def test_every_player_fits_and_can_be_read(audit, notebook):
    players = players_of(notebook)
    if "Player(" in (COURSE / notebook).read_text(encoding="utf-8"):
        assert players
    problems = [
        f"{cell} on a {screen}: {problem}"
        for cell, payload in players.items()
        for screen in SCREENS
        for problem in audit(payload, screen)
    ]
    assert not problems, "\n".join(problems)


def test_the_audit_can_fail(audit):
    payload = next(iter(players_of("00-start-here.ipynb").values()))
    payload["view"]["height"] = 900
    del payload["runs"][0]["views"]
    for node in payload["runs"][0]["nodes"]:
        node.update(x=0.5, y=0.5, name=node["name"][0])
    found = "\n".join(audit(payload, "laptop"))
    assert "px tall" in found
    assert "overlaps" in found
