"""What the notebooks of deep dive B say about the code on their pages."""

from itertools import combinations

import pytest
from game_day_support import INCIDENTS, check_the_player
from lesson_code_support import lesson_code
from lesson_engines_support import EngineTests

from dsviz.check.measures import latencies
from dsviz.dives.lab_messages import steps
from dsviz.dives.replicated_database import patroni, runs
from dsviz.draw.data import sections_at
from dsviz.sim.faults import Partition, PowerLoss

FOLDER = "deep-dives/B-replicated-database"


@pytest.fixture(scope="module")
def design():
    return lesson_code(f"{FOLDER}/0-design-it", "capacity", "pitr-code", "pitr-reveal", "pitr-fix")


@pytest.fixture(scope="module")
def build():
    cells = ("commit-code", "agent-code", "timing-reveal", "timing-fix", "routing-predict")
    cells += ("routing-reveal", "routing-fix", "retry-reveal", "retry-fix", "slot-code", "slot-fix")
    return lesson_code(f"{FOLDER}/1-build-it", *cells)


@pytest.fixture(scope="module")
def day():
    return runs.game_day().run(1)


def wal_lengths(scenario, stops):
    views, found = scenario.run(1, views=True).views, []
    for at, _, _ in stops:
        [log] = [one for one in sections_at(views, at, places=20) if one["kind"] == "log"]
        found.append([len(row["cells"]) for row in log["rows"]])
    return found


def first_second(run, kind, **ends):
    """Return the second in which a message of this kind was first sent between these nodes."""
    for step in steps(run, kind):
        if all(getattr(step.msg, end) == name for end, name in ends.items()):
            return round(step.time / 1000)
    return None


def test_the_capacity_estimate(design):
    weekly, daily = design.restore_hours(7), design.restore_hours(1)
    assert max(weekly, key=weekly.get) == "replaying the WAL"
    assert [round(sum(one.values()), 1) for one in (weekly, daily)] == [5.1, 2.2]
    assert design.busy_connections == 10
    assert design.wal_mb_per_day / 24 == 3600


def test_a_restore_stops_before_the_mistake_or_at_a_gap(design):
    assert design.restore(design.archive, 649) == (649, {"Ada": 351, "Bob": 649})
    assert design.restore(design.archive, 1000)[1] == {"Ada": -350, "Bob": 350}
    assert [design.archive[3][i][0] for i in (0, -1)] == [201, 300]
    assert design.restore(design.damaged, 649)[0] == 200
    assert design.restore_test(design.archive, 400) == "ok"
    assert design.restore_test(design.damaged, 400).startswith("ALERT")


def test_a_commit_reaches_the_standbys_before_the_application_hears_of_it(build):
    calm = patroni.cluster(build.Patroni(), patroni.Proxy())
    assert wal_lengths(calm, patroni.COMMIT) == [[1, 0, 0], [1, 1, 1], [1, 1, 1]]
    assert calm.run(1).shown("app", "committed")[1] == (4030, 1)


def test_a_failover_waits_for_the_key_the_proxy_and_the_retry(build):
    run = build.failover.run(1)
    assert first_second(run, "granted", dst="pg2") == 13 + 27
    passed = [
        s.time for s in steps(run, "alive") if s.msg.src == "pg2" and s.msg.primary and s.sent
    ]
    assert round(passed[1] / 1000) == 13 + 27 + 5
    assert [patroni.outage(one, 13_000) for one in (run, build.faster.run(1))] == [33, 21]


def test_connections_to_a_demoted_primary_must_be_closed(build):
    run = build.stuck.run(1)
    assert first_second(run, "granted", dst="pg2") == 40
    assert first_second(run, "read_only") == 32
    assert patroni.outage(run, 30_000) is None
    assert patroni.outage(build.closing.run(1), 30_000) == 16


def test_a_primary_without_etcd_demotes_itself_at_30_seconds(build):
    class Observed(build.Patroni):
        shows = ("primary",)

    faults = [Partition(("pg1",), ("etcd",), at=13_000, duration=47_000)]
    run = patroni.cluster(Observed(), patroni.Proxy(), faults).run(1)
    assert run.shown("pg1", "primary")[-1] == (30_010, False)


def test_a_retry_after_an_unknown_commit_needs_a_key(build):
    def copies(server, at):
        run = patroni.cluster(server, build.ClosingProxy(), [PowerLoss("pg1", at=at)]).run(1)
        return patroni.ledger(run).count("T3")

    assert [copies(build.Patroni(), at) for at in (12_007, 12_017)] == [1, 2]
    assert [copies(build.WithUniqueKey(), at) for at in (12_007, 12_017)] == [1, 1]
    assert wal_lengths(build.unknown, patroni.DUPLICATE) == [[3, 3, 3], [3, 4, 4]]


def test_an_abandoned_slot_fills_the_disk_unless_it_is_limited(build):
    assert build.weekend(build.WalDisk()) == 42
    for hours, valid in ((13, True), (14, False), (63, False)):
        disk = build.LimitedWalDisk()
        assert build.weekend(disk, hours) is None
        assert ("reports" in disk.slots) == valid


@pytest.mark.parametrize(("k", "needed"), [(1, 4), (2, 3)])
def test_how_many_of_four_standbys_must_be_compared(k, needed):
    def safe(asked):
        groups = list(combinations(range(4), asked))
        return all(set(have) & set(one) for have in combinations(range(4), k) for one in groups)

    assert safe(needed)
    assert not safe(needed - 1)


def test_the_primaries_of_the_game_day(day):
    def primaries(at):
        states = {m: [s for time, s in day.shown(m, "state") if time <= at] for m in "abc"}
        return [member for member in "abc" if states[member][-1] == "leads"]

    assert [primaries(at) for at in (3500, 10_000, 16_000, 20_500)] == [["a"], ["b"], ["a"], ["a"]]
    assert {epoch for at, epoch in day.shown("a", "epoch") if at < 5000} == {1}


def test_lag_and_stale_reads_on_the_game_day(day):
    assert max(lag for at, lag in runs.behind(day) if 500 <= at < 1500) == 1
    assert max(lag for at, lag in runs.behind(day) if 10_000 <= at < 12_000) == 3
    assert 19_600 < runs.missed(day)[-1][1].return_ms < 19_800
    tokens = runs.game_day("G3", token=True).run(1)
    assert not runs.missed(tokens)
    assert max(latencies(tokens, "read")) > 100


def test_a_forced_promotion_does_not_shorten_the_outage(day):
    forced = runs.game_day(asks=1).run(1)
    assert runs.silence(forced, 16_000) >= runs.silence(day, 16_000)


class TestPostgres(EngineTests):
    lesson = f"{FOLDER}/0-design-it"

    def test_an_interrupted_commit_becomes_visible_and_is_then_lost(self):
        assert "another session sees: 0" in self.stored("engine-wait")
        after = self.stored("engine-cancel")
        assert "another session sees: 1" in after
        assert "duplicate key" in after
        assert "new primary: 0" in after


class TestManualFailover(EngineTests):
    lesson = f"{FOLDER}/2-game-day"

    def test_both_other_servers_follow_the_new_primary(self):
        assert self.stored("engine-promote").endswith("get x via s1: 3\nget x via p: 3\n")


@pytest.mark.parametrize("incident", INCIDENTS)
def test_the_player_of_an_incident_shows_all_its_stops(incident):
    violated = dict.fromkeys(("G3", "G5"), ("own writes are seen",))
    check_the_player(FOLDER, incident, violated.get(incident, ()))
