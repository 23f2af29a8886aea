"""What the notebooks of deep dive C say about the code on their pages."""

import pytest
from game_day_support import INCIDENTS, check_the_player
from lesson_code_support import lesson_code, solved

from dsviz import hunt
from dsviz.dives.ordering_service import saga

DESIGN, BUILD = (f"deep-dives/C-ordering-service/{part}" for part in ("0-design-it", "1-build-it"))


@pytest.fixture(scope="module")
def design():
    return lesson_code(DESIGN, "capacity", "rush-code")


@pytest.fixture(scope="module")
def build():
    return lesson_code(BUILD, "parts-code", "saga-code", "late-fix", "schema-code", "schema-fix")


def events(scenario):
    return [(row.time, row.data) for row in scenario.run(1).select("log", "shop")]


def test_the_capacity_estimate(design):
    assert (design.reads_per_s, design.attempts) == (100_000, 37_500)
    assert round(design.attempts * 3 * 500 / 1e6) == 56


def test_one_aggregate_allows_45_holds_per_second_and_sections_nine_in_ten(design):
    assert design.rush(1) == pytest.approx(1000 / 22, abs=0.5)
    assert design.rush(100) / 500 == pytest.approx(0.9, abs=0.02)
    assert design.rush(50_000) / 500 > 0.98


def test_the_simple_shop_sells_and_then_charges(build):
    run = build.Scenario("shop", build.shop, 300, build.Network(2), sync_ms=2).run(1)
    stored = [at for at, size in run.shown("store", "size") if size]
    assert [sum(at <= stop for at in stored) for stop in (68, 135)] == [1, 4]


def test_a_declined_card_releases_the_seat(build):
    scenario = saga.declined_card(build.Booking())
    assert events(scenario) == [
        (15, "held eve"),
        (45, "released eve"),
        (65, "held cy"),
        (95, "confirmed cy"),
    ]
    assert [op.value for op in scenario.run(1).history() if op.status == "fail"] == ["bob"]


def test_a_late_answer_sells_the_seat_twice_unless_the_saga_compensates(build):
    naive, fixed = (saga.late_payment(b) for b in (build.Booking(), build.CompensatingBooking()))
    assert events(naive)[1:] == [
        (115, "released ada"),
        (135, "held bob"),
        (165, "confirmed bob"),
        (195, "confirmed ada"),
    ]
    assert not saga.sold_once(naive.run(1)).ok
    run = fixed.run(1)
    assert (125, "refunded ada") in events(fixed)
    assert saga.final(run, "psp", "charged") == saga.final(run, "shop", "confirmed") == ["bob"]


def test_a_lost_refund_has_to_be_retried(build):
    unfinished = lesson_code(BUILD, "saga-code", "late-fix", "crash-fix").DurableBooking
    found = hunt(lambda seed: saga.lost_refund(unfinished()), range(50), saga.CRASHES)
    assert "ada paid but has no seat" in str(found)
    printed = solved(BUILD, "crash-fix", r"pass  # change this", build)
    assert printed.startswith("No violation found in 50 runs")


def test_a_handler_that_skips_an_unknown_event_sells_a_seat_twice(build):
    handlers = (build.HandlerV1(), build.StrictHandlerV1(), build.HandlerV2())
    answers = [one.hold(build.after_group_booking(), "bob", "A7") for one in handlers]
    assert answers == ["held", "error: unknown event type", "taken"]


@pytest.mark.parametrize("incident", INCIDENTS)
def test_the_player_of_an_incident_shows_all_its_stops(incident):
    check_the_player("deep-dives/C-ordering-service", incident)
