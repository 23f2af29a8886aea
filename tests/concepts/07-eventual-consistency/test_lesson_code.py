"""What lesson 07 says about the classes that it defines."""

from dataclasses import replace

import pytest
from formulas import eventual_consistency as formulas
from lesson_code_support import EditTests, lesson_code, run_cell, solved

from dsviz import Client, Op, sweep
from dsviz.check.sessions import read_your_writes
from dsviz.concepts._targets import targets
from dsviz.concepts.eventual_consistency import checks, demos, stops
from dsviz.concepts.eventual_consistency.cluster import SITES, Peer, SessionClient
from dsviz.concepts.eventual_consistency.demos import _named
from dsviz.draw.data import sections_at
from dsviz.errors import DsvizError
from dsviz.narration import _locate
from dsviz.sim.faults import Crash, Restart
from dsviz.sim.network import Network
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario

SLUG = "07-eventual-consistency"


def write_then_read(kind: type[Peer]) -> Scenario:
    """Return a run in which Alice writes at a and reads at c."""
    work = (Op("write", "x", "hello", "a", 100), Op("read", "x", to="c", at=160))
    cluster: dict[str, Node] = {"Alice": SessionClient(operations=work)}
    cluster |= dict.fromkeys(SITES, kind())
    return _named(
        Scenario("write, then read", cluster, 900, Network(5.0), checks=(read_your_writes,))
    )


@pytest.fixture(scope="module")
def code():
    cells = ("idea-code", "e2-vectors", "e5-siblings", "e1-fix", "e2-session-code")
    cells += ("e5-code", "e5-union", "e5-names")
    return lesson_code(SLUG, *cells, "e3-code", "e3-expiring", "e3-fix", "e2-ordered")


def times(scenario, narration):
    return [ms for ms, _ in _locate(narration, scenario.run(1, views=True))]


def held(scenario, narration):
    """Return what a, b and c hold at each stop."""
    trace = scenario.run(1)
    return [
        [[value for at, value in trace.shown(name, "holds") if at <= ms][-1] for name in "abc"]
        for ms in times(scenario, narration)
    ]


def cells(scenario, ms):
    """Return the texts in each row of the data view."""
    [section] = sections_at(scenario.run(1, views=True).views, ms)
    return [[cell[0] for cell in row["cells"]] for row in section["rows"]]


def test_replicas_diverge_and_converge(code):
    assert held(demos.partition(code.Replica), stops.CONVERGE) == [
        ["pasta"] * 3,
        ["tacos", "tacos", "sushi"],
        ["tacos", "sushi", "sushi"],
        ["sushi"] * 3,
    ]


def test_concurrent_writes_are_siblings_until_a_write_covers_both(code):
    scenario, both = demos.partition(code.SiblingReplica, resolve=True), ("sushi", "tacos")
    assert held(scenario, stops.SIBLINGS)[1:] == [
        [both] * 3,
        [("pizza",), both, both],
        [("pizza",)] * 3,
    ]
    shown = str(cells(scenario, times(scenario, stops.SIBLINGS)[1]))
    assert "{a: 3, c: 1}" in str(cells(scenario, 3500))
    assert "{a: 2}" in shown
    assert "{a: 1, c: 1}" in shown


def test_a_hybrid_clock_keeps_the_write_that_skew_loses(code):
    skewed, hybrid = demos.clock_skew(code.Replica), demos.clock_skew(code.HybridClockReplica)
    assert held(skewed, stops.SKEW) == [[None, 1, None], *[[1, 1, 1]] * 3]
    assert held(hybrid, stops.HYBRID) == [[2, 1, 1], [2, 2, 2]]
    assert [row[-1] for row in cells(hybrid, times(hybrid, stops.HYBRID)[0])] == [
        "3,006",
        "3,005",
        "3,005",
    ]


def test_only_a_replica_that_answers_alone_serves_bob(code):
    for kind, bob in ((code.MajorityReplica, "info"), (code.Replica, "ok")):
        assert [op.status for op in demos.cut_off(kind).run(1).history()] == ["ok", bob]


def test_only_tags_keep_both_changes(code):
    for kind, narration, cart, status in (
        (code.WholeCart, stops.LATER_CART, (), "violated"),
        (code.UnionCart, stops.UNION, ("bread", "milk"), "violated"),
        (code.CrossedOutCart, stops.BY_NAME, (), "violated"),
        (code.Cart, stops.BY_TAG, ("milk",), "ok"),
    ):
        scenario = demos.concurrent_changes(kind)
        assert held(scenario, narration)[-1] == [cart] * 3
        verdicts = scenario.judge(scenario.run(1))
        assert [(one.status, one._final) for one in verdicts] == [("ok", True), (status, True)]


def test_last_write_wins_loses_eggs_that_nobody_removed(code):
    whole, tagged = (demos.concurrent_changes(k, eggs=True) for k in (code.WholeCart, code.Cart))
    first, _, last = held(whole, stops.LATER_CART)
    assert (first[2], last) == (("bread", "eggs", "milk"), [()] * 3)
    assert whole.judge(whole.run(1))[1].tag == "eggs lost"
    assert [verdict.status for verdict in tagged.judge(tagged.run(1))] == ["ok", "ok"]


def test_the_picture_compares_the_token_with_the_vector(code):
    scenario = replace(demos.reloads(code.SessionReplica), duration=1400)
    for faults, ending in (
        ((), "b: 1 ≥ her token b: 1: answered."),
        ((Crash("a", at=600),), "b: 0 < her token b: 1: the read was lost in a crash."),
    ):
        drawn = scenario._views(scenario.branch(*faults).run(1, views=True))
        told = [view.description for _, _, view in drawn if view.title == "Alice's last read"]
        assert told[0] == "Atlanta's vector b: 0 < her token b: 1: the read waits."
        assert told[-1] == f"Atlanta's vector {ending}"
    for kind, figures in ((code.Replica, []), (code.SessionReplica, ["figure"] * 2)):
        views = replace(demos.reloads(kind), duration=1400).run(1, views=True).views
        assert [track["kind"] for track in views if track["node"] == "Alice"] == [
            *figures,
            "status",
        ]


def test_the_timestamps_and_vectors_of_the_carts(code):
    whole, union = map(demos.concurrent_changes, (code.WholeCart, code.UnionCart))
    assert [row[-1] for row in cells(whole, 2120)[::2]] == ["2,105", "1,905"]
    for ms, vector in ((1500, "{a: 2}"), (3900, "{a: 4}"), (3900, "{a: 2, c: 1}")):
        assert str(cells(union, ms)).count(vector) == 3


def test_the_narrated_reload_is_within_the_zoom(code):
    for kind, narration in (
        (code.Replica, stops.MISSED_RELOAD),
        (code.SessionReplica, stops.DELAYED_RELOAD),
    ):
        scenario = demos.reloads(kind)
        assert [400 < ms < 1400 for ms in times(scenario, narration)] == [True] * 3
        assert held(scenario, narration)[0].count(1) == 1


@pytest.mark.parametrize("run", [demos.reloads, demos.roaming])
def test_a_token_gives_read_your_writes(code, run):
    assert len(checks.missed(run(code.Replica).run(1))) == 57
    trace = run(code.SessionReplica).run(1)
    assert [op.status for op in trace.history()] == ["ok"] * 200
    assert not checks.missed(trace)
    stale, fresh = (
        write_then_read(kind).run(1).history()[-1] for kind in (code.Replica, code.SessionReplica)
    )
    assert (stale.result, fresh.result) == (None, "hello")
    assert stale.return_ms < fresh.return_ms


def test_an_expired_tombstone_resurrects_the_milk(code):
    expiring, patient = map(demos.long_partition, (code.ExpiringCart, code.PatientCart))
    full, bread, removed = ["a1 milk", "a2 bread"], ["a2 bread"], ["a2 bread", "a1 removed"]
    assert [cells(expiring, ms) for ms in (1500, *times(expiring, stops.RESURRECTED))] == [
        [full] * 3,
        [removed, removed, full],
        [bread, bread, full],
        [full, bread, full],
        [full] * 3,
    ]
    assert [cells(patient, ms) for ms in times(patient, stops.STAYS_REMOVED)] == [
        [removed, removed, full],
        [removed] * 3,
        [bread] * 3,
    ]


def test_the_counter_fails_until_the_exercise_is_solved(code):
    given = lesson_code(SLUG, "idea-code", "deeper-counter-fix").LikeCounter
    assert len(sweep(demos.likes(given), range(20)).failing) == 20
    assert "no violation in 20 runs" in solved(
        SLUG, "deeper-counter-fix", r"self.data\[name\] = .*", code
    )


def test_the_numbers_beside_the_formulas():
    assert 200 * (formulas.gossip_rounds(1000) + 2) < 4000
    assert formulas.stale_reads(1 / 60, 100) < 0.002
    assert formulas.stale_reads(10, 100) == pytest.approx(0.632, abs=0.001)
    assert formulas.gossip_rounds(100) == pytest.approx(11.25, abs=0.01)


def test_a_concurrent_addition_wins(code):
    work = (Op("add", "cart", "milk", "b", 2000), Op("read", "cart", to="b", at=11_000))
    scenario = demos.long_partition(code.Cart).with_nodes(Bob=Client(operations=work))
    assert checks.bobs_cart(scenario.run(1)) == "bread and milk"


def test_a_merged_cart_has_the_changes_of_both_sides(code):
    scenario = demos.concurrent_changes(code.Cart)
    assert cells(scenario, 1500) == [["a1 milk", "a2 bread"]] * 3
    assert cells(scenario, 3900) == [["c1 milk", "a1 removed", "a2 removed"]] * 3
    assert checks.bobs_cart(scenario.run(1)) == "milk"


def test_a_reply_follows_its_question_only_if_writes_wait(code):
    for kind, status in ((code.SessionReplica, "violated"), (code.OrderedReplica, "ok")):
        scenario = demos.conversation(kind)
        trace = scenario.run(1)
        assert [verdict.status for verdict in scenario.judge(trace)] == [status]
        assert {op.status for op in trace.history()} == {"ok"}


def test_a_restarted_replica_does_not_give_a_write_an_older_timestamp():
    [target] = targets("eventual_consistency", "correct")
    scenario = target.make(348).branch(Crash("a", at=286), Restart("a", at=368))
    assert all(verdict.ok for verdict in scenario.judge(scenario.run(348)))


def test_the_written_histories(capsys):
    models = ("sequential", "eventual", "linearizable", "causal")
    for number, model in enumerate(models, 1):
        history = run_cell(SLUG, f"idea-history-{number}").history
        for answer in (*models, "?"):
            checks.judge(history, answer)
            printed = capsys.readouterr().out
            assert printed.startswith("Correct.") == (answer == model)
            assert (f"model is {model}" in printed) == (answer != "?")


@pytest.mark.parametrize(
    ("history", "model"),
    [
        ("A [write x=1          ]\nB [read x=1]\nC          [read x=0]", "linearizable"),
        ("A [write x=1          ]\nB [read x=1]\nC           [read x=0]", "sequential"),
        ("A [write x=1][read x=2]\nB [write x=2][read x=1]", "causal"),
        ("A [write x=1][read x=0]", "eventual"),
        ("A [write x=1]\nB [write x=2]\nC [read x=1][read x=2][read x=1]", "eventual"),
    ],
)
def test_a_readers_own_history_is_judged(history, model, capsys):
    checks.judge(history, model)
    assert capsys.readouterr().out.startswith("Correct.")


@pytest.mark.parametrize(
    ("history", "advice"),
    [
        ("", "1 to 12"),
        ("A " + "[read x=0]" * 13, "1 to 12"),
        ("A [wrote x=1]", "Cannot read"),
        ("A [read x=7]", "no client writes"),
        ("A [write x=1] [write x=1]", "different value"),
        ("A [write x=1]\nA [read x=1]", "one line"),
    ],
)
def test_a_malformed_history_gets_advice(history, advice):
    with pytest.raises(DsvizError, match=advice):
        checks.judge(history, "causal")


class TestEdit(EditTests):
    lesson = SLUG
    edit = ("on_state(self, msg):\n        self.merge(msg.data)", "on_state(self, msg): pass")
    reveals = "e2-reveal"
