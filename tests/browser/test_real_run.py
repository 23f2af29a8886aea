"""A notebook's class runs as real processes, and the player opens where its bug shows."""

import pytest
from browser_support import Watched
from playwright.sync_api import expect

pytestmark = pytest.mark.browser

STALE_READ = """
import valkey
from dsviz import Node, Player, linearizable, real
from dsviz.grading.kit import packed

exec("\\n".join(packed.read(packed.place("F-your-own-etcd")).values()))

class ReadsLocally(Store):
    def on_get(self, msg):
        if self.state == "leader":
            self.reply(msg, "ok", value=self.data.get(msg.key))
        else:
            super().on_get(msg)

nodes = dict.fromkeys(SERVERS, ReadsLocally)
with real.Cluster(nodes, time_scale=5, redis=True, record=True) as cluster:
    client = valkey.Valkey("127.0.0.1", cluster.redis_port)
    client.set("x", "old")
    leader = cluster.wait_for(state="leader")
    others = set(SERVERS) - {leader}
    cluster.partition(leader, others)
    client.set("x", "new")
    cluster.partition("redis", others)
    client.get("x")
    trace = cluster.trace()
Player.of(trace, [linearizable(trace)])
"""


def test_a_stale_read_is_caught_and_the_player_opens_just_before_it(open_notebook):
    page = open_notebook([STALE_READ], height=1600)
    expect(page.locator(".ds-player")).to_be_visible(timeout=60_000)
    player = Watched(page)
    violation = page.locator(".ds-player").evaluate("root => root.player.run.verdicts[0].at")
    assert violation - 20 < player.time <= violation  # a failover alone takes 80 ms
    page.get_by_text("Show me", exact=True).click()
    assert player.inspect().lamp_states() == ["violated"]
    assert page.errors == []
