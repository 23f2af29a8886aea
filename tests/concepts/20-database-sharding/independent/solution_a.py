# design: A shard that fences `freeze` by epoch, and a mover that ignores reports from other epochs.
# %% jump
class Placement(PlacementBase):
    def shard_for(self, key, shards):
        here = 0
        for new in range(1, shards):
            if self.hash(key, new) < 1 / (new + 1):
                here = new
        return here


# %% put
class BasicShard(ShardBase):
    def store(self, msg):
        self.bucket.append((msg.request, msg.value))
        self.save()
        self.reply(msg, "done", request=msg.request)


# %% retry
class IdempotentShard(BasicShard):
    def store(self, msg):
        if all(request != msg.request for request, _ in self.bucket):
            return super().store(msg)
        self.reply(msg, "done", request=msg.request)


# %% copy
class CopyingShard(IdempotentShard):
    def on_entries(self, msg):
        if msg.start <= self.entries:
            self.bucket += [tuple(entry) for entry in msg.entries[self.entries - msg.start :]]
            self.save()
        self.reply(msg, "ack", count=self.entries)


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
    def on_freeze(self, msg):
        self.frozen = True
        self.save()
        self.send_entries(msg.to)

    def serves(self, msg):
        return super().serves(msg) and not self.frozen


# %% late
class Shard(FreezingShard):
    def on_freeze(self, msg):
        if self.owner == self.name and msg.epoch == self.epoch:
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
        self.on_timer_poll()

    def on_timer_poll(self):
        self.send("map", "ask")
        self.set_timer("poll", 20)


# %% report
class Rebalancer(PollingRebalancer):
    map = None

    def on_map(self, msg):
        if self.map is not None and msg.epoch < self.map.epoch:
            return
        self.map = msg
        super().on_map(msg)

    def on_copied(self, msg):
        now = self.map
        if now is None or (msg.epoch, msg.src, msg.to) != (now.epoch, now.owner, now.wanted):
            return
        if msg.frozen and msg.left == 0:
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)
        elif msg.left <= 3:
            self.send(msg.src, "freeze", to=msg.to, epoch=msg.epoch)
        else:
            self.send(msg.src, "copy", to=msg.to)
