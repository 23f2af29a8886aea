"""Every concept's folder has the files that docs/lessons.md lists, and a test of an edit."""

import pytest
from labtools import ROOT

from dsviz.concepts import files, name_of
from dsviz.content import lessons

REQUIRED = {"system", "demos", "stops", "playground", "_hunts"}
OPTIONAL = {"_audits", "cluster", "checks", "pictures", "laws", "_on_call", "_practice", "_views"}
OPTIONAL |= {"_exercise"}
#: Algorithms and formats that a lesson shares with its lab or a deep dive.
SHARED = {
    "09-event-sourcing": {"_store"},
    "14-topic-partitioning": {"partitioners"},
    "16-consumer-groups": {"assignors", "nodes"},
    "18-write-ahead-log": {"audit", "format"},
    "20-database-sharding": {"placement"},
}


@pytest.mark.parametrize("slug", lessons())
def test_a_concept_has_the_usual_files(slug):
    assert set(files(name_of(slug))) - OPTIONAL == REQUIRED | SHARED.get(slug, set())
    tests = ROOT / "tests" / "concepts" / slug / "test_lesson_code.py"
    assert "(EditTests):" in tests.read_text(encoding="utf-8")
