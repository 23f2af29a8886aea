"""Generated from course/23-caching.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.caching import demos
from dsviz.concepts.caching.cluster import Service
from dsviz.sim.latency import Constant
from dsviz.sim.node import Node
from dsviz.sim.station import Station


class Cache(Node):
    role = __label__ = "cache"
    data_views = demos.cache_view  # what the player draws beside the cluster
    ttl_ms = 1000
    capacity = 100

    def on_start(self):
        self.entries = {}  # key: (value, expiry time), least recently used first

    def on_get(self, msg):
        value, expires = self.entries.get(msg.key, (None, 0))
        if self.now < expires:
            self.entries[msg.key] = self.entries.pop(msg.key)  # now the most recently used
            self.reply(msg, "hit", value=value)
        else:
            self.miss(msg)

    def miss(self, msg):
        self.reply(msg, "miss")

    def on_set(self, msg):
        self.entries.pop(msg.key, None)
        self.entries[msg.key] = (msg.value, self.now + self.ttl_ms)
        if len(self.entries) > self.capacity:
            del self.entries[next(iter(self.entries))]  # evict

    def on_delete(self, msg):
        self.entries.pop(msg.key, None)
        self.reply(msg, "deleted")


class Database(Station):
    role = __label__ = "database"
    shows = ("queue",)
    data_views = demos.database_view
    work = Constant(10)  # ms per query

    def on_select(self, msg):
        self.take(msg)

    def on_update(self, msg):
        self.take(msg)

    def served(self, msg):
        if msg.kind == "select":
            self.reply(msg, "row", value=self.disk.read(msg.key, default="$10"))
        else:
            self.disk.write(msg.key, msg.value)
            self.disk.sync()  # commit
            self.reply(msg, "updated")


class App(Service):
    def on_read(self, request):
        self.call("cache", "get", request)

    def after_hit(self, request, msg):
        self.reply(request, "ok", value=msg.value)

    def after_miss(self, request, msg):
        self.call("db", "select", request)

    def after_row(self, request, msg):
        self.fill(request, msg.value)
        self.reply(request, "ok", value=msg.value)

    def fill(self, request, value):
        self.send("cache", "set", key=request.key, value=value)

    def on_write(self, request):
        self.call("db", "update", request, value=request.value)

    def after_updated(self, request, msg):
        self.call("cache", "delete", request)

    def after_deleted(self, request, msg):
        self.reply(request, "ok")


class LeaseApp(App):
    def on_start(self):
        super().on_start()
        self.leases = {}  # request id: token

    def after_miss(self, request, msg):
        self.leases[request.id] = msg.lease
        super().after_miss(request, msg)

    def fill(self, request, value):
        self.send("cache", "set", key=request.key, value=value, lease=self.leases.pop(request.id))


class WaitingApp(LeaseApp):
    def after_wait(self, request, msg):
        self.set_timer("retry", 20, request=request)

    def on_timer_retry(self, request):
        self.on_read(request)


class LeaseCache(Cache):
    def on_start(self):
        super().on_start()
        self.leases = {}  # key: token

    def miss(self, msg):  # called when a get finds no valid entry
        if msg.key not in self.leases:
            self.leases[msg.key] = f"{self.random.getrandbits(16):04x}"  # real ones are longer
            self.set_timer("expire", 10_000, key=msg.key)  # replaces this key's older timer
        self.reply(msg, "miss", lease=self.leases[msg.key])

    def on_set(self, msg):
        if self.leases.get(msg.key) == msg.lease:  # otherwise ignore the fill
            del self.leases[msg.key]
            super().on_set(msg)

    def on_delete(self, msg):
        self.leases.pop(msg.key, None)  # revoke
        super().on_delete(msg)

    def on_timer_expire(self, key):
        self.leases.pop(key, None)


class CoalescingCache(LeaseCache):
    def miss(self, msg):
        if msg.key in self.leases:
            self.reply(msg, "wait")
        else:
            super().miss(msg)
