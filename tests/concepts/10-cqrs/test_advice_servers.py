"""The advice of lesson 10, followed on real servers."""

import pytest
from advice_support import printed, use_server_defaults
from engines_support import eventually, needs

from dsviz.engines.postgres import Postgres

CREATE = "SELECT pg_create_logical_replication_slot('relay', 'test_decoding'{})"
HAS_SLOT = "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'relay' AND NOT temporary"


@pytest.fixture
def start(monkeypatch):
    use_server_defaults(monkeypatch)
    return lambda standbys: Postgres(standbys, settings={"wal_level": "logical"})


def read(pg, function="pg_logical_slot_peek_changes", via="p"):
    changes = f"{function}('relay', null, null) WHERE data LIKE '%order%'"
    rows = pg.sql(f"SELECT substring(data FROM 'order [0-9]+') FROM {changes}", via=via).value
    return [event for [event] in rows]


def fail_over_between_two_orders(pg):
    assert pg.put("order 1", "placed").ok
    pg.settle()
    pg.kill("p")
    pg.promote("s1")
    if not pg.sql(HAS_SLOT, via="s1").value:
        assert pg.sql(CREATE.format(""), via="s1").ok
    assert pg.put("order 2", "placed", via="s1").ok


@needs("pg.standby")
def test_a_failover_skips_events_that_a_rebuild_finds(start):
    with start(1) as pg:
        assert pg.sql(CREATE.format("")).ok
        fail_over_between_two_orders(pg)
        assert read(pg, via="s1") == ["order 2"]
        assert pg.sql("SELECT key FROM kv ORDER BY 1", via="s1").value == [["order 1"], ["order 2"]]


@needs("pg.standby")
def test_a_synchronized_slot_survives_a_failover(start):
    with start(1) as pg:
        if int(pg.version.split(".")[0]) < 17:
            pytest.skip("NOT TESTED: synchronizing slots needs PostgreSQL 17")
        assert pg.sql("SELECT pg_create_physical_replication_slot('s1')").ok
        pg.configure("s1", primary_slot_name="s1", hot_standby_feedback="on")
        pg.kill("s1")
        pg._server["s1"].settings["primary_conninfo"] += " dbname=postgres"
        pg.start("s1")
        assert pg.sql(CREATE.format(", failover => true")).ok
        pg.settle()

        def is_synchronized():
            pg.sql("SELECT pg_log_standby_snapshot()")
            read(pg, "pg_logical_slot_get_changes")
            pg.sql("SELECT pg_sync_replication_slots()", via="s1")
            return pg.sql(HAS_SLOT, via="s1").value

        assert eventually(is_synchronized, 60)
        fail_over_between_two_orders(pg)
        assert read(pg, via="s1") == ["order 1", "order 2"]


@needs("pg")
def test_a_relay_that_dies_before_publishing_loses_nothing_if_it_peeks(start):
    peek, advance = printed("10-cqrs", "production-monitor", r"`(pg_\w+_(?:changes|advance))`")
    with start(0) as pg:
        assert pg.sql(CREATE.format("")).ok
        pg.put("order 1", "placed")
        assert read(pg, "pg_logical_slot_get_changes") == ["order 1"]
        assert read(pg, "pg_logical_slot_get_changes") == []
        pg.put("order 2", "placed")
        assert read(pg, peek) == read(pg, peek) == ["order 2"]
        [[last]] = pg.sql(f"SELECT max(lsn) FROM {peek}('relay', null, null)").value
        pg.put("order 3", "placed")
        assert pg.sql(f"SELECT {advance}('relay', '{last}')").ok
        assert read(pg, peek) == ["order 3"]
