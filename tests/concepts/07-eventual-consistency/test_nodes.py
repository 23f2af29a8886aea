"""Every number of lesson 07, at its default seed and over a sweep."""

from itertools import permutations

import pytest

from dsviz.check.random_search.explore import hunt, sweep
from dsviz.concepts.eventual_consistency import laws, runs
from dsviz.concepts.eventual_consistency.nodes import SITES, Cart, Gullible, Siblings, Site
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Client, Op
from dsviz.sim.scenario import Scenario
from dsviz.targets import targets


def last_read(trace):
    return [op.result for op in trace.history() if op.f == "read"][-1]


def test_experiment_1_the_first_write_stays():
    for seed in range(20):
        assert last_read(runs.clocks().run(seed)) == 1
        assert last_read(runs.clocks("hybrid").run(seed)) == 2
        assert last_read(runs.clocks(ahead=0).run(seed)) == 2


def test_an_old_read_is_not_a_lost_write():
    work = (Op("write", "x", 1, "b", 10), Op("read", "x", to="a", at=30))
    nodes = {"r": Client(operations=work)} | dict.fromkeys(SITES, Site())
    early = Scenario("too early", nodes, 3000, Network(5.0)).run(1)
    assert last_read(early) is None
    assert runs.later_write_wins(early).status == "ok"
    assert runs.later_write_wins(runs.clocks().run(1)).status == "violated"


def test_experiment_2_a_client_misses_what_it_wrote():
    assert len(runs.missed(runs.roaming().run(1))) == 57
    for seed in range(5):
        assert 40 <= len(runs.missed(runs.roaming().run(seed))) <= 67
        assert not runs.missed(runs.roaming(token=True).run(seed))


def test_session_guarantees():
    assert runs.broken_guarantees(range(20)) == {
        "read your writes": [20, 0, 0],
        "monotonic reads": [20, 0, 0],
        "monotonic writes": [20, 18, 0],
        "writes follow reads": [19, 2, 0],
    }
    for name, (never, reads, both) in runs.broken_guarantees(range(20, 40)).items():
        assert never
        assert not both
        assert bool(reads) == (name in ("monotonic writes", "writes follow reads"))


def test_sessions_that_wait_are_answered_and_judged():
    for seed in range(20):
        scenario = runs.sessions(seed, token=True, writes_wait=True)
        trace = scenario.run(seed)
        assert [op.status for op in trace.history()] == ["ok"] * 160
        assert {verdict.status for verdict in scenario.judge(trace)} == {"ok"}


def test_experiment_3_a_removed_item_comes_back():
    for seed in range(10):
        assert runs.bobs_cart(runs.zombie().run(seed)) == "bread and milk"
        assert runs.bobs_cart(runs.zombie(grace=9000).run(seed)) == "bread"
        waits = runs.zombie(waits=True).run(seed)
        assert runs.bobs_cart(waits) == "bread"
        assert waits.shown("a", "tombstones")[-1][1] == 0  # and it is forgotten in the end


SIBLINGS = (("bread", "milk"), (), ("milk", "tea"))


def test_experiment_4_every_order_has_the_same_end():
    assert runs.ends(Site) == ["milk and tea"]
    assert runs.ends(Siblings) == ["bread and milk | nothing | milk and tea"]
    assert runs.ends(Cart) == ["bread and tea"]


def test_without_a_rule_the_order_decides():
    assert runs.ends(Gullible) == ["bread and milk", "milk and tea", "nothing"]


@pytest.mark.parametrize(
    ("kind", "end"), [(Site, ("milk", "tea")), (Siblings, SIBLINGS), (Cart, ("bread", "tea"))]
)
def test_news_that_comes_again_changes_nothing(kind, end):
    assert last_read(runs.three_changes(kind, [*permutations(SITES, 2)] * 3).run(1)) == end


@pytest.mark.parametrize("order", list(permutations(SITES)))
def test_carts_converge_in_every_order(order):
    work = [("add", "milk"), ("remove", "milk"), ("add", "milk")]
    nodes = {
        f"c{i}": Client(operations=(Op(f, "cart", item, site, 50.0 + i),))
        for i, ((f, item), site) in enumerate(zip(work, order, strict=True))
    }
    nodes |= dict.fromkeys(SITES, Cart(gossip=40.0))
    scenario = Scenario("carts", nodes, 1500, Network("lan"), checks=(runs.SAME_CART,))
    assert not sweep(scenario, range(5)).failing
    assert scenario.run(1).shown("a", "items")[-1][1] == ("milk",)  # an add that nobody saw wins


def test_law_gossip():
    counts, means, _, _ = runs.spread([10, 100, 1000], trials=40)
    for count, mean in zip(counts, means, strict=True):
        assert 0 <= mean - laws.gossip_rounds(count) <= 2
    assert laws.gossip_rounds(100) == pytest.approx(11.25, abs=0.01)


def test_law_stale_reads():
    assert laws.stale_reads(10, 100) == pytest.approx(0.632, abs=0.001)
    pauses = dict(runs.missed_by_pause([10, 200, 800])["no token"])
    assert pauses[10] > pauses[200] > pauses[800]


@pytest.mark.parametrize("variant", ["no token", "wall clocks"])
def test_each_missing_rule_is_found(variant):
    [target] = targets("eventual_consistency", variant)
    assert hunt(target.make, range(50), target.schedules)


def test_the_correct_sites_survive():
    [target] = targets("eventual_consistency", "correct")
    assert not hunt(target.make, range(100), target.schedules)


def test_a_restarted_site_does_not_give_a_write_an_older_stamp():
    [target] = targets("eventual_consistency", "correct")
    scenario = target.make(348).branch(Crash("a", at=286), Restart("a", at=368))
    assert all(verdict.ok for verdict in scenario.judge(scenario.run(348)))


def test_golden_transcript(golden):
    """Readable: after a change look at the difference, and commit only what you understand."""
    golden("the-first-write-stays", runs.clocks().run(1).transcript(until=2600))
