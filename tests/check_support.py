"""For the tests of `check` in a notebook: what it plays."""

from dsviz.grading.practice import check
from dsviz.sim.node import Client


def played(*work, **named):
    shown = []

    def play(scenario, seed, title, at):
        shown.append((scenario, seed, title, at))
        return "the player"

    assert check(*work, play=play, **named) in (None, "the player")
    return shown


def assert_short_counterexample(scenario, seed, title, at):
    verdicts = scenario.judge(scenario.run(seed))
    assert at in [verdict.at for verdict in verdicts if verdict.status == "violated"]
    assert f"seed {seed}" in title
    clients = [node for node in scenario.nodes.values() if isinstance(node, Client)]
    assert sum(len(client.operations) for client in clients) <= 10, (
        "the counterexample is not short"
    )
    for fault in scenario.faults:  # and nothing in it can be spared
        fewer = [other for other in scenario.faults if other is not fault]
        again = scenario.judge(scenario.run(seed, fewer))
        kept = [v.check for v in again if v.status == "violated"]
        first = next(v.check for v in verdicts if v.status == "violated")
        assert kept[:1] != [first] or len(scenario.faults) > 12
