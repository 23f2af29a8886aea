"""Generated from course/07-eventual-consistency.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.eventual_consistency import pictures
from dsviz.concepts.eventual_consistency.cluster import Peer


class Replica(Peer):
    interval = 200  # ms between two rounds of gossip

    def on_start(self):
        super().on_start()
        self.data = {}  # for each key: (timestamp, replica, value)

    def on_write(self, msg):
        self.merge({msg.key: (self.timestamp(), self.name, msg.value)})
        self.answer(msg)  # without waiting for any other replica

    def on_read(self, msg):
        self.answer(msg, self.read(msg.key))

    def on_timer_gossip(self):
        self.gossip_to(self.random.choice(self.peers))
        self.set_timer("gossip", self.interval)

    def gossip_to(self, peer):
        self.send(peer, "state", data=self.data)

    def on_state(self, msg):
        self.merge(msg.data)

    def merge(self, data):  # the highest timestamp wins, and the replica's name breaks a tie
        for key, version in data.items():
            self.data[key] = max(version, self.data.get(key, version))

    def timestamp(self):
        return self.now  # this machine's clock, in ms

    def read(self, key):
        return self.data[key][2] if key in self.data else None

    def answer(self, msg, value=None):
        self.reply(msg, "ok", value=value)

    def data_views(self):  # what the player draws
        return pictures.timestamped(self.data)


def covers(x, y):
    return all(x.get(replica, 0) >= count for replica, count in y.items())


def combine(*vectors):  # the highest count for each replica
    return {name: max(vector.get(name, 0) for vector in vectors) for name in "abc"}


class SessionReplica(Replica):
    def on_start(self):
        super().on_start()
        self.vector = {"a": 0, "b": 0, "c": 0}
        self.waiting = []

    def on_write(self, msg):
        self.vector[self.name] += 1
        super().on_write(msg)

    def on_read(self, msg):
        if covers(self.vector, msg.token):
            super().on_read(msg)
        else:
            self.waiting.append(msg)

    def answer(self, msg, value=None):
        self.reply(msg, "ok", value=value, token=self.vector)

    def gossip_to(self, peer):
        self.send(peer, "state", data=self.data, vector=self.vector)

    def on_state(self, msg):
        super().on_state(msg)
        self.vector = combine(self.vector, msg.vector)
        waiting, self.waiting = self.waiting, []
        for read in waiting:
            self.on_read(read)


class Cart(Replica):
    def on_start(self):
        super().on_start()
        self.counter = 0
        self.added = {}  # the item for each tag
        self.tombstones = {}  # the time of removal for each tag

    def on_add(self, msg):
        self.counter += 1
        self.added[f"{self.name}{self.counter}"] = msg.value
        self.answer(msg)

    def on_remove(self, msg):
        for tag in [tag for tag, item in self.added.items() if item == msg.value]:
            del self.added[tag]
            self.tombstones[tag] = self.now
        self.answer(msg)

    def gossip_to(self, peer):
        self.send(peer, "state", added=self.added, tombstones=self.tombstones)

    def on_state(self, msg):
        self.tombstones |= msg.tombstones
        both = self.added | msg.added
        self.added = {tag: item for tag, item in both.items() if tag not in self.tombstones}

    def read(self, key):
        return tuple(sorted(set(self.added.values())))

    def data_views(self):
        return pictures.cart(self.added, self.tombstones)


class HybridClockReplica(Replica):
    def timestamp(self):
        highest = max((version[0] for version in self.data.values()), default=0)
        return max(self.now, highest + 1)


class OrderedReplica(SessionReplica):
    def on_start(self):
        super().on_start()
        self.waiting_writes = []

    def on_write(self, msg):
        if covers(self.vector, msg.token):
            super().on_write(msg)
        else:
            self.waiting_writes.append(msg)

    def on_state(self, msg):
        super().on_state(msg)
        waiting, self.waiting_writes = self.waiting_writes, []
        for write in waiting:
            self.on_write(write)
