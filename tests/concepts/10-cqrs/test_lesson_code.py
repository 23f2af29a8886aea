"""What lesson 10 says about the classes that it defines."""

import pytest
from formulas import cqrs as formulas
from lesson_code_support import EditTests, lesson_code, solved

from dsviz import hunt
from dsviz.concepts.cqrs import checks, demos

CELLS = (
    "idea-code",
    "idea-watch",
    "e1-watch",
    "e1-fix",
    "e2-fix",
    "e3-code",
    "e3-fix",
    "deeper-tickets-watch",
    "deeper-tickets-fix",
)


@pytest.fixture(scope="module")
def code():
    return lesson_code("10-cqrs", *CELLS[:4], "e2-reveal", *CELLS[4:])


def counters(trace):
    return tuple(trace.shown(node, "orders")[-1][1] for node in ("service", "read_model"))


def test_the_read_model_follows_about_25_ms_later(code):
    trace = code.online_shop(code.WriteModel(), code.MyOrders()).run(1)
    written, counted = (trace.shown(node, "orders")[1:] for node in ("service", "read_model"))
    lags = [seen - at for (at, _), (seen, _) in zip(written, counted, strict=True)]
    assert lags == pytest.approx([25] * 3, abs=1)


def test_the_projection_turns_rows_of_ids_into_adas_page(code):
    shop = code.online_shop(code.WriteModel(), code.MyOrders())
    *orders, query = shop.run(1).history()
    assert [tuple(op.value) for op in orders] == [("c1", "p1"), ("c1", "p2"), ("c1", "p3")]
    assert query.result == "book, lamp, pen: $45"
    assert shop.run(1, code.crash).history()[-1].result == "book, pen: $15"


@pytest.mark.parametrize("seed", range(3))
def test_a_dual_write_loses_one_event_and_an_outbox_none(code, seed):
    for service, counted in ((code.WriteModel, 19), (code.OutboxWriteModel, 20)):
        trace = code.online_shop(service(), code.MyOrders(), orders=20).run(seed, code.crash)
        assert counters(trace) == (20, counted)


def test_an_outbox_duplicates_events_and_the_solution_survives(code):
    assert counters(code.found.trace) == (1, 2)
    fixed = code.online_shop(code.OutboxWriteModel(), code.IdempotentMyOrders())
    assert not hunt(fixed, range(300), code.crashes)


def test_an_import_hides_new_orders_for_minutes(code):
    def run(read_model, rate=200):
        return demos.long_import(code.WriteModel(), read_model(), rate).run(1)

    trace = run(code.QueueingReadModel)
    assert len(checks.missed(trace)) == pytest.approx(197, abs=2)
    assert max(n for _, n in trace.shown("read_model", "backlog")) == pytest.approx(1900, abs=5)
    assert not checks.missed(run(code.LiveFirstReadModel))
    assert checks.missed(run(code.QueueingReadModel, rate=11))
    assert solved("10-cqrs", "e3-rate-fix", r"import_rate = .*", code).startswith("0 ")


def test_only_the_write_model_prevents_overselling(code):
    for service, sold, status in (
        (code.TicketService, 9, "violated"),
        (code.SafeTicketService, 5, "ok"),
    ):
        sale = demos.ticket_sale(service(), code.MyOrders())
        trace = sale.run(1)
        assert (counters(trace)[0], sale.judge(trace)[0].status) == (sold, status)


def test_the_figures_in_the_text():
    assert formulas.not_yet_seen(10, 500, 1000) < 0.01
    assert formulas.not_yet_seen(10, 800, 1000) == pytest.approx(0.14, abs=0.005)
    assert formulas.rebuild_s(1e8, 5000, 50_000) / 60 == pytest.approx(37, abs=0.5)
    assert formulas.rebuild_s(2e9, 5000, 50_000) / 3600 == pytest.approx(12.3, abs=0.1)


class TestEdit(EditTests):
    lesson = "10-cqrs"
    edit = ('row["lines"].append((event.order, event.item))', "pass")
    reveals = "e1-reveal"
