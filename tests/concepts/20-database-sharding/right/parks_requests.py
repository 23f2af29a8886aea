# about: Rendezvous hashing, a shard that holds requests until the map arrives, and a rebalancer that polls slowly when idle.

# %% jump
class Placement(PlacementBase):
    def shard_for(self, key, shards):
        return max(range(shards), key=lambda shard: self.hash(key, shard))


# %% put
class BasicShard(ShardBase):
    def store(self, msg):
        self.bucket.append((msg.request, msg.value))
        self.save()
        self.reply(msg, "done", request=msg.request)


# %% retry
class IdempotentShard(BasicShard):
    def store(self, msg):
        if msg.request in dict(self.bucket):
            self.reply(msg, "done", request=msg.request)
        else:
            super().store(msg)


# %% copy
class CopyingShard(IdempotentShard):
    def on_entries(self, msg):
        if self.owner == self.name:
            return
        known = {request for request, _ in self.bucket}
        self.bucket += [entry for entry in msg.entries if entry[0] not in known]
        self.save()
        self.reply(msg, "ack", count=len(self.bucket))


# %% map
class RedirectingShard(CopyingShard):
    def on_map(self, msg):
        if msg.epoch > self.epoch:
            self.owner, self.epoch, self.frozen = msg.owner, msg.epoch, False
            self.save()

    def serves(self, msg):
        if self.owner != self.name:
            self.reply(msg, "moved", request=msg.request, owner=self.owner, epoch=self.epoch)
        return self.owner == self.name


# %% freeze
class FreezingShard(RedirectingShard):
    waiting = ()

    def serves(self, msg):
        if self.frozen or msg.epoch > self.epoch:
            self.waiting = [*self.waiting[-50:], msg]
            return False
        return super().serves(msg)

    def on_freeze(self, msg):
        if not self.frozen:
            self.frozen = True
            self.save()
        self.send_entries(msg.to)

    def on_map(self, msg):
        if msg.epoch > self.epoch:
            super().on_map(msg)
            waiting, self.waiting = self.waiting, []
            for request in waiting:
                (self.on_put if request.kind == "put" else self.on_get)(request)


# %% late
class Shard(FreezingShard):
    def on_freeze(self, msg):
        if msg.epoch == self.epoch:
            super().on_freeze(msg)


# %% move
class BasicRebalancer(RebalancerBase):
    def on_map(self, msg):
        if msg.owner != msg.wanted:
            self.send(msg.owner, "copy", to=msg.wanted)

    def on_copied(self, msg):
        if not msg.frozen:
            self.send(msg.src, "freeze", to=msg.to, epoch=msg.epoch)
        elif msg.left == 0:
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)


# %% poll
class PollingRebalancer(BasicRebalancer):
    def on_start(self):
        self.on_order(None)

    def on_order(self, msg):
        self.pause = 10
        self.on_timer_poll()

    def on_timer_poll(self):
        self.send("map", "ask")
        self.set_timer("poll", self.pause)

    def on_map(self, msg):
        self.pause = 10 if msg.wanted != msg.owner else 50
        super().on_map(msg)


# %% report
class Rebalancer(PollingRebalancer):
    move = None

    def on_map(self, msg):
        if msg.owner != msg.wanted:
            self.move = (msg.epoch, msg.wanted)
        super().on_map(msg)

    def on_copied(self, msg):
        if msg.frozen or (msg.epoch, msg.to) == self.move:
            super().on_copied(msg)


# %% numbers
NUMBERS = {
    "hours to copy": 0.69,
    "times one shard": 25,
}
