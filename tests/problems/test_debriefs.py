"""The numbers that the design problems' debriefs state."""

from problems_support import PROBLEMS

from dsviz.grading._checking.budgets import HOT_KEY
from dsviz.grading._lab_data import designs
from dsviz.grading.run import bounded
from dsviz.problems._nodes import SERVERS, on_servers
from dsviz.problems.url_shortener.lab._workloads import NAME, LinkUsers
from dsviz.sim.node import Op


def hot_key_load(requests):
    classes = designs.classes_of(PROBLEMS["P1-url-shortener"], "a")
    url, server = "example.com/1", SERVERS[0]
    ops = [Op("shorten", url, to=server, at=1)]
    ops += [Op("resolve", url, to=server, at=30 + 300 * n / requests) for n in range(requests)]
    trace, _ = bounded(on_servers(NAME, classes, LinkUsers(workload=ops), 350), 1)
    return HOT_KEY.measure(trace)


def test_a_ttl_alone_does_not_cap_the_load_on_the_shorteners_database():
    assert hot_key_load(400) > 3 * hot_key_load(30)
