"""Data views: what is recorded, what is drawn of it, and that a run is the same without them."""

import json
from dataclasses import replace
from pathlib import Path

import pytest
from views_support import SCENARIO, Store

from dsviz import Crash, DsvizError, Node, Player, Restart, Scenario, film_strip, hunt, views
from dsviz.concepts._targets import targets
from dsviz.draw._scene import scene
from dsviz.draw.data import sections_at

TRACE = SCENARIO.run(1, views=True)


def section(title, t, trace=TRACE, **options):
    return next(one for one in sections_at(trace.views, t, **options) if one["title"] == title)


def texts(row):
    return [cell and cell[0] for cell in row["cells"]]


def shown(view):
    node = type("One", (Node,), {"data_views": lambda self: view})
    [found] = sections_at(Scenario("one", {"n": node}, 1).run(views=True).views, 0)
    return found


def test_logs_are_aligned_and_follow_time():
    early, late = section("Logs", 25), section("Logs", 55)
    assert [texts(row) for row in early["rows"]] == [["v1", "v2"], ["v1", "v2"]]
    assert [texts(row) for row in late["rows"]] == [["v1", "v2", "v3", "v4", "v5"], ["v1", "new"]]
    assert late["columns"] == ["1", "2", "3", "4", "5"]
    assert late["rows"][0]["solid"] == 4
    assert late["rows"][0]["markers"] == [["commit 4", 4], ["offset 1", 1]]


def test_a_long_log_shows_offending_entries_then_markers_and_the_newest():
    verdicts = SCENARIO.judge(TRACE)
    before, after = (section("Logs", t, verdicts=verdicts, places=4) for t in (145, 200))
    assert before["columns"] == ["1", "2", "… 13", "14"]
    assert after["columns"] == ["1", "… 7", "… 19", "20"]
    assert [row["bad"] for row in before["rows"]] == [[], []]
    assert [row["bad"] for row in after["rows"]] == [[1], []]


def test_each_entry_of_a_log_is_stored_once():
    [track] = [one for one in TRACE.views if (one["kind"], one["node"]) == ("log", "a")]
    assert [len(history) for history in track["cells"]] == [1] * 20


def test_a_queue_shows_its_free_places_and_warns_when_it_is_full():
    [half] = shown(views.Queue("Q", ["a"], capacity=3))["rows"]
    [full] = shown(views.Queue("Q", range(1000), capacity=1000))["rows"]
    assert (texts(half), half["note"], half["warning"]) == (["a", None, None], "1 of 3", False)
    assert (len(full["cells"]), full["note"], full["warning"]) == (12, "1,000 of 1,000", True)


def test_a_large_table_keeps_its_marked_and_its_newest_rows():
    table = views.Table("T", {n: ("v", n) for n in range(100)}, ("k", "v", "n"), {3: "stale"})
    first, *newest, rest = shown(table)["rows"]
    assert (texts(first), first["note"]) == (["3", "v", "3"], "stale")
    assert [texts(row)[0] for row in newest] == [str(n) for n in range(93, 100)]
    assert rest["note"] == "and 92 more"


def test_a_point_on_a_ring_owns_the_arc_that_ends_at_it():
    found = shown(views.Ownership("R", {"a": [10, 50], "b": [80], "c": []}, ring=100))
    assert [texts(row) for row in found["rows"]] == [["70%"], ["30%"], ["0%"]]
    assert [point[:2] for point in found["ring"]] == [[0.1, "a"], [0.5, "a"], [0.8, "b"]]


def test_owners_and_levels_are_rows():
    owners = shown(views.Ownership("O", {"c1": ["p0", "p1"], "c2": []}))["rows"]
    assert [(row["label"], texts(row), row["note"]) for row in owners] == [
        ("c1", ["p0", "p1"], ""),
        ("c2", [], "none"),
    ]
    [level] = shown(views.Levels("L", {"L0": ["abc", ["k"]]}))["rows"]
    assert texts(level) == ["a–c", "k"]


@pytest.mark.parametrize(
    "scenario",
    [
        SCENARIO,
        *(targets(name, "correct")[0].make(1) for name in ("consensus", "cqrs", "idempotence")),
    ],
    ids=lambda one: one.name,
)
def test_views_do_not_change_a_run(scenario):
    node = list(scenario.nodes)[1]
    for seed in range(3):
        faults = [Crash(node, at=50 * seed + 30), Restart(node, at=190)]
        plain, drawn = scenario.run(seed, faults), scenario.run(seed, faults, views=True)
        assert drawn.digest() == plain.digest()
        assert not plain.views
        assert drawn.views
        assert "error" not in {track["kind"] for track in drawn.views}


def test_a_search_never_asks_for_views():
    calls = []
    counted = type("Counted", (Store,), {"data_views": lambda self: calls.append(1)})
    assert hunt(lambda seed: SCENARIO.with_nodes(a=counted), range(2))
    assert not calls


@pytest.mark.parametrize(
    ("make", "said"),
    [(lambda self: 1 / 0, "ZeroDivisionError"), (lambda self: ["log"], "'log' is not a view")],
)
def test_a_mistake_in_a_view_is_shown_and_crashes_nothing(make, said):
    scenario = SCENARIO.with_nodes(a=type("Broken", (Store,), {"data_views": make}))
    trace = scenario.run(1, views=True)
    assert not trace.select("crash")
    assert said in section("data_views() failed", 50, trace)["rows"][0]["note"]


def test_stills_and_saved_pages_have_the_views():
    with_views, without = (film_strip(one, moments=[55]) for one in (TRACE, SCENARIO.run(1)))
    assert with_views.size[1] > without.size[1] + 200
    assert "b: v1, new" in with_views.alt
    assert '"Sorted files"' in Player(SCENARIO).to_html()
    json.dumps(TRACE.views)


def test_the_example_in_the_docs_runs():
    page = (Path(__file__).parents[1] / "docs/views.md").read_text(encoding="utf-8")
    names = {}
    exec(page.split("```python\n")[1].split("```")[0], names)
    [row] = section("Logs", 0, Scenario("doc", {"r": names["Replica"]}, 1).run(views=True))["rows"]
    assert (texts(row), row["markers"]) == (["x=1", "x=2"], [["commit index 1", 1]])


# Guided runs --------------------------------------------------------------------------------------

STOPS = [(150, "Late", "The last."), (20, "Early", "The first."), (80, "Middle", "The second.")]


def names(player):
    return [[stop["name"] for stop in stops] for stops in player._view["stops"]]


def test_a_guided_player_opens_at_its_first_stop():
    assert Player(SCENARIO, stops=STOPS)._view["at"] == 20
    assert Player(SCENARIO, stops=STOPS, at=5)._view["at"] == 5


def test_the_still_of_a_guided_player_shows_its_decisive_stop():
    player = Player(SCENARIO, stops=[*STOPS, (190, "After", "The failure is old by now.")])
    still = scene(player.trace, player.verdicts, player._view["stops"][0])
    assert still.caption == "Late. The last."
    assert player._repr_mimebundle_()[0]["image/png"] == still.png(1.0)


def test_narration_ends_where_the_faults_differ_from_the_script():
    player = Player(SCENARIO, faults=[Crash("b", at=100)], stops=STOPS)
    everything = ["Early", "Middle", "Late"]
    player.inject(Crash("a", at=80))
    assert names(player) == [everything, ["Early"]]
    player.undo()
    player.remove(0)
    assert names(player) == [everything, ["Early", "Middle"]]
    player.reset()
    assert names(player) == [everything]
    player.seed(2)
    assert not any(names(player))
    player.seed(0)
    player.load(replace(SCENARIO, faults=(Crash("b", at=100),)))
    assert not any(names(player))


@pytest.mark.parametrize(
    ("stop", "said"),
    [((900, "Far", "Text."), "choose a time from 0 to 200 ms"), (("Name", 5), "is not a stop")],
)
def test_a_bad_stop_is_refused(stop, said):
    with pytest.raises(DsvizError, match=said):
        Player(SCENARIO, stops=[stop])
