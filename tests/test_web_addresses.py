"""Readers have saved the addresses of players, so each stays on its page, with the same system."""

import json
import subprocess
import sys

import pytest
from labtools import ROOT
from stored_samples import sample

from dsviz.content import concepts
from dsviz.web.pages import cells_of

pytestmark = pytest.mark.guard


#: The players of 018d5292 by notebook and cell id. A lesson's also have what their links rely on.
ADDRESSES = sample("addresses.json")


@pytest.mark.parametrize("notebook", ADDRESSES)
def test_every_released_player_is_still_on_its_page(notebook):
    ids = [cell["id"] for cell in cells_of(ROOT / notebook) if cell["cell_type"] == "code"]
    assert set(ADDRESSES[notebook]) <= set(ids)
    assert len(ids) == len(set(ids))


@pytest.mark.parametrize("slug", [one.slug for one in concepts()])
def test_a_lesson_keeps_every_address_and_highlights_every_stop(slug, tmp_path, monkeypatch):
    monkeypatch.setenv("DSVIZ_HOME", str(tmp_path))
    command = [sys.executable, ROOT / "tests/lesson_players.py", slug]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    found, released = json.loads(done.stdout), ADDRESSES.get(f"course/{slug}.ipynb", {})
    assert {id: found["players"].get(id) for id in released} == released
    assert found["stops"]
    assert [name for name, is_highlighted in found["stops"] if not is_highlighted] == []
