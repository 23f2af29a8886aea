"""What lesson 01 says about the classes that it defines."""

from dataclasses import replace

import pytest
from formulas import immutability as formulas
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import Crash, hunt
from dsviz.concepts.immutability import checks, demos, stops
from dsviz.draw.data import sections_at
from dsviz.widgets.guide import Guide

SLUG = "01-immutability"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "idea-copy-on-write", "e1-code", "e1-copy-fix", "e2-code", "e2-fix")
    return lesson_code(SLUG, *cells, "e2-reveal", "e3-code", "e3-fix")


def versions_at(scenario, moments, faults=None):
    """Return the texts of the store's versions at each stop, as the player draws them."""
    trace = scenario.run(1, views=True, **({"faults": faults} if faults else {}))
    assert not [track for track in trace.views if track["kind"] == "error"]
    drawn = (sections_at(trace.views, at, ()) for at, *_ in Guide(moments, trace, (), 1).stops)
    logs = (next(one for one in sections if one["kind"] == "log") for sections in drawn)
    return [[cell[0] for cell in log["rows"][0]["cells"]] for log in logs]


def test_versions_are_added_and_the_rollback_only_moves_the_pointer(code):
    scenario = demos.calm(code.VersionedStore())
    offers = ["chair 40", "table 90", "lamp 2"]
    assert versions_at(scenario, stops.CALM) == [offers[:n] for n in (1, 2, 2, 3, 3, 3)]
    trace = scenario.run(1)
    assert list(trace.shown("store", "head")) == [(0, 1), (25, 2), (65, 3), (125, 2)]
    assert demos.told(trace) == "a table for 90"


def test_copy_on_write_shares_the_unchanged_part(code):
    assert (code.v1["furniture"]["chair"], code.v2["furniture"]["chair"]) == (40, 35)
    assert code.v1["lighting"] is code.v2["lighting"]


def test_only_the_overwriting_store_tears_the_read(code):
    assert demos.told(demos.offer(code.OverwritingStore()).run(1)) == "a chair for 90"
    assert demos.told(demos.offer(code.VersionedStore()).run(1)) == "a chair for 40"


def test_the_exercise_fails_until_the_list_is_copied(code):
    assert hunt(lambda seed: demos.shop(code.MyStore()), range(50), demos.DELAYS)
    printed = solved(SLUG, "e1-copy-fix", r"offer = self\.versions.*", code)
    assert printed.startswith("The search found no violation in 50 runs")


def test_compare_and_swap_prevents_lost_updates(code):
    assert [len(checks.final_list(run)) for run in (code.unchecked, code.checked)] == [59, 100]
    lost = versions_at(demos.two_writers(code.ListStore()), stops.LOST_UPDATE)
    assert lost == [["empty"], ["empty", "milk"], ["empty", "milk", "tea"]]
    kept = versions_at(demos.two_writers(code.CasStore()), stops.COMPARE_AND_SWAP)
    assert kept == [["empty", "milk"], ["empty", "milk"], ["empty", "milk", "milk tea"]]


def test_the_collector_deletes_the_version_of_a_paused_reader(code):
    scenario = demos.paused_reader(code.CollectingStore())
    first = [row[0] for row in versions_at(scenario, stops.COLLECTED)]
    assert first == ["chair 40", "deleted", "deleted"]
    assert demos.reads_succeed(scenario.run(1)).status == "violated"


def test_a_pin_keeps_one_version_until_the_reader_is_done(code):
    scenario = demos.paused_reader(code.PinningStore())
    pinned = ["chair 40", "deleted", "lamp 25"]
    released = ["deleted", "deleted", "lamp 25"]
    assert versions_at(scenario, stops.PINNED) == [["chair 40"], pinned, pinned, released]
    assert demos.told(scenario.run(1)) == "a chair for 40"


def test_the_pin_of_a_crashed_reader_expires(code):
    scenario = replace(demos.paused_reader(code.PinningStore()), duration=300)
    rows = versions_at(scenario, [(221, "", ""), (241, "", "")], [Crash("r", at=27)])
    assert [row[0] for row in rows] == ["chair 40", "deleted"]


def test_the_worked_examples():
    assert formulas.torn_reads(10, 10) == pytest.approx(0.095, abs=0.001)
    assert formulas.versions_kept(10, 2000) == 21


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("self.offer = msg.value", "self.offer = (msg.value[0], 0)")
    reveals = "e1-reveal"
