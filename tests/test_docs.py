"""The manual: its links lead somewhere, and its example of the API runs."""

import re
from pathlib import Path

import pytest

import dsviz

ROOT = Path(__file__).resolve().parent.parent
PAGES = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/*.md"))]
API = (ROOT / "docs" / "api.md").read_text("utf-8")


def prose(text):
    return re.sub(r"(?ms)^(`{3,}).*?^\1$", "", text)


def anchors(page):
    headings = re.findall(r"(?m)^#+ (.+)$", prose(page.read_text("utf-8")))
    return {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}


def broken_links(page, text):
    for link in re.findall(r"\]\((?!https?:)([^)]+)\)", prose(text)):
        file, _, anchor = link.partition("#")
        target = page.parent / file if file else page
        if not target.exists() or (anchor and anchor not in anchors(target)):
            yield link


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_every_link_leads_somewhere(page):
    assert not list(broken_links(page, page.read_text("utf-8")))


def test_a_broken_link_is_found():
    text = "[a](docs/gone.md) [b](docs/api.md#gone) [c](docs/api.md#nodes)"
    assert list(broken_links(PAGES[0], text)) == ["docs/gone.md", "docs/api.md#gone"]


def test_the_readme_links_every_page():
    readme = PAGES[0].read_text("utf-8")
    assert not [page.name for page in PAGES[1:] if f"{page.name})" not in readme]


def test_the_example_runs_and_its_assertions_hold(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    exec("\n".join(re.findall(r"(?s)```python\n(.*?)```", API)), {"__name__": "example"})
    assert "One store" in (tmp_path / "run.html").read_text("utf-8")


def test_every_public_name_is_documented():
    named = set(re.findall(r"`(?:dsviz\.)?(\w+)", API))
    assert not set(dsviz.__all__) - named - {"__version__"}


@pytest.mark.engine
def test_the_examples_of_real_processes_run():
    text, names = (ROOT / "docs" / "real.md").read_text("utf-8"), {"__name__": "example"}
    exec("\n".join(re.findall(r"(?s)```python\n(.*?)```", text)), names)
    assert repr(names["cluster"]) == "A stopped cluster"
