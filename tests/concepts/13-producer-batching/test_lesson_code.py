"""What lesson 13 says about the classes that it defines."""

import pytest
from formulas import producer_batching as formulas
from lesson_code_support import EditTests, lesson_code, solved

from dsviz.concepts.producer_batching import cluster, demos, stops
from dsviz.draw.data import sections_at
from dsviz.sim.faults import Duplicate
from dsviz.widgets.guide import Guide

SLUG = "13-producer-batching"
ALL_SIX = "m0 m1 m2 m3 m4 m5"


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e1-code", "e1-fix", "e1-flush-fix", "deeper-buffer-watch", "e4-fix")
    return lesson_code(SLUG, *cells)


def at_stops(scenario, narration):
    """Return the text of each row of the data views, at each stop."""
    views = scenario.run(1, views=True).views
    return [
        {
            section["title"] if row["label"] == "b1" else row["label"]: " ".join(
                cell[0] for cell in row["cells"]
            )
            for section in sections_at(views, at, places=20)
            for row in section["rows"]
        }
        for at, _, _ in Guide(narration, scenario, scenario.faults, 1).stops
    ]


def column(states, row):
    return [state[row] for state in states]


def status(scenario):
    [verdict] = scenario.judge(scenario.run(1))
    return verdict.status


def test_a_batch_leaves_when_it_is_full_or_has_lingered(code):
    scenario = demos.calm(code.Producer())
    states = at_stops(scenario, stops.CALM)
    assert column(states, "accumulator") == ["m0 m1 m2", "", "m4", "m4 m5", ""]
    assert column(states, "in flight") == ["", "m0 m1 m2 m3", "m0 m1 m2 m3", "", "m4 m5"]
    sent_at = [event.info for event in scenario.run(1).select("deliver", kind="produce")]
    assert sent_at == [25, 32 + 25]


def figures(scenario, narration):
    """Return the description of the drawings at each stop."""
    views = scenario.run(1, views=True).views
    return [
        " ".join(one["figure"]["description"] for one in sections_at(views, at) if "figure" in one)
        for at, _, _ in Guide(narration, scenario, scenario.faults, 1).stops
    ]


def test_the_pictures_show_the_deciding_comparison(code):
    _, full, _, lingering, late = figures(demos.calm(code.Producer()), stops.CALM)
    assert "batch 0 4 ≥ batch.size 4" in full
    assert "2 < batch.size 4" in lingering
    assert "batch 1 25 ms ≥ linger.ms 25 ms" in late
    _, in_memory, lost = figures(demos.crash(code.HastyApplication, code.Producer()), stops.LOST)
    assert not in_memory
    assert lost.endswith("6 > reach the log 4: missing: m4, m5.")
    checked = demos.rejected_batch(code.Producer(batch_size=2), code.IdempotentBroker)
    assert figures(checked, stops.IN_ORDER)[0] == "received batch 2 > expected batch 0: rejected."


def test_a_crash_loses_records_unless_the_application_waits_for_the_callback(code):
    hasty = demos.crash(code.HastyApplication, code.Producer())
    states = at_stops(hasty, stops.LOST)
    assert column(states, "outbox") == ["", "", ""]
    assert column(states, "accumulator") == ["", "m4 m5", ""]
    assert set(column(states, "Partition log")) == {"m0 m1 m2 m3"}
    careful = demos.crash(code.CarefulApplication, code.Producer())
    states = at_stops(careful, stops.RESENT)
    assert column(states, "outbox") == column(states, "accumulator") == ["m4 m5", "m4 m5", ""]
    assert states[-1]["Partition log"] == ALL_SIX
    assert (status(hasty), status(careful)) == ("violated", "ok")


def test_flush_has_to_wait_for_the_batches_in_flight(code):
    assert demos.shutdown(code.MyProducer()).endswith("Exiting now can lose records.")
    printed = solved(SLUG, "e1-flush-fix", r"done = .*", code)
    assert "6 of 6 records in the log. It is safe to exit." in printed


def test_lingering_removes_the_request_queue(code):
    queue = "Broker's request queue"
    first, full, slow = at_stops(demos.busy_broker(code.Producer(linger_ms=0)), stops.OVERLOADED)
    assert (first["accumulator"], first["in flight"]) == ("", "m0 m1 m2")
    assert (full[queue], full["accumulator"]) == ("m3 m4 m5 m6", "m7")
    assert full["in flight"] == "m2 m3 m4 m5 m6"
    assert slow["app"] == "m5 110 ms"
    filling, steady, fast = at_stops(demos.busy_broker(code.Producer()), stops.KEEPING_UP)
    assert (filling["accumulator"], steady[queue]) == ("m0 m1 m2", "")
    assert steady["in flight"] == "m3 m4 m5"
    assert fast["app"] == "m6 60 ms"


def test_a_full_buffer_blocks_until_an_acknowledgment_or_the_limit(code):
    states = at_stops(demos.frozen_broker(code.BoundedProducer()), stops.BLOCKED)
    assert column(states, "in flight") == ["m0 m1 m2", ALL_SIX, "m3 m4 m5"]
    assert column(states, "blocked") == ["", "m6 m7", ""]
    assert states[-1]["accumulator"] == "m6 m7"
    impatient = demos.frozen_broker(code.BoundedProducer(max_block_ms=20))
    states = at_stops(impatient, stops.FAILING_FAST)
    assert column(states, "blocked") == ["m6 m7", "", ""]
    assert states[-1]["Partition log"] == ALL_SIX
    failed = impatient.run(1).select("deliver", kind="failed")
    assert [(event.data.record, event.time) for event in failed] == [("m6", 90), ("m7", 100)]


def test_a_retry_is_overtaken_unless_the_broker_checks_sequence_numbers(code):
    plain = demos.rejected_batch(code.Producer(batch_size=2), cluster.Broker)
    logs = column(at_stops(plain, stops.REORDERED), "Partition log")
    assert logs == ["", "m2 m3 m4 m5", "m2 m3 m4 m5 m0 m1"]
    checked = demos.rejected_batch(code.Producer(batch_size=2), code.IdempotentBroker)
    assert column(at_stops(checked, stops.IN_ORDER), "Partition log") == ["", "m0 m1", ALL_SIX]
    assert (status(plain), status(checked)) == ("violated", "ok")


def test_the_idempotent_broker_stores_a_duplicate_once(code):
    scenario = demos.rejected_batch(code.Producer(batch_size=2), code.IdempotentBroker)
    doubled = scenario.branch(Duplicate(1.0, "p", "b1", 0, 125))
    assert at_stops(doubled, [(125, "", "")])[0]["Partition log"] == ALL_SIX


def test_the_numbers_of_the_experiments(code):
    slow = code.Producer(linger_ms=500, batch_size=1000)
    assert demos.lost_in_a_crash(code.HastyApplication, slow) == 400
    crowds = (
        demos.twenty_producers(code.Producer(linger_ms=ms, batch_size=100), 3000)
        for ms in (0, 5, 20)
    )
    eager, lingering, late = (sum(demos.latency_parts(one.run(1)).values()) for one in crowds)
    assert 5 < lingering < 6 < late < 40 < eager
    assert formulas.batch(150, 5) == 1.75
    retried = demos.backlog(code.Producer(batch_size=10), cluster.Broker).run(1)
    assert [batch for _, batch in demos.appended(retried)[7:12]] == [8, 9, 10, 11, 7]


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("return batch.closed or self.now >= batch.created + self.linger_ms", "return True")
    reveals = "e1-reveal"
