# design: Jump placement, a shard that saves before it speaks, and a mover that polls the map.
# %% jump
class Placement(PlacementBase):
    def shard_for(self, key, shards):
        return max(n for n in range(shards) if self.hash(key, n) < 1 / (n + 1))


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
        if self.owner == self.name:
            return
        if msg.start <= self.entries:
            self.bucket += [tuple(entry) for entry in msg.entries[self.entries - msg.start :]]
            self.save()
        self.reply(msg, "ack", count=self.entries)


# %% map
class RedirectingShard(CopyingShard):
    def on_map(self, msg):
        if msg.epoch > self.epoch:
            self.owner, self.epoch, self.frozen = msg.owner, msg.epoch, False
            self.copied = 0
            self.save()

    def serves(self, msg):
        if msg.epoch > self.epoch:
            return False
        if self.owner != self.name:
            self.reply(msg, "moved", request=msg.request, owner=self.owner, epoch=self.epoch)
            return False
        return True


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
        self.on_timer_poll()

    def on_timer_poll(self):
        self.send("map", "ask")
        self.set_timer("poll", 20)


# %% report
class Rebalancer(PollingRebalancer):
    owner, epoch, wanted = None, 0, None

    def on_map(self, msg):
        if msg.epoch >= self.epoch:
            self.owner, self.epoch, self.wanted = msg.owner, msg.epoch, msg.wanted
            super().on_map(msg)

    def on_copied(self, msg):
        if msg.epoch != self.epoch or msg.src != self.owner:
            return
        if msg.to != self.wanted:
            if msg.frozen:
                self.send("map", "assign", owner=self.owner, epoch=self.epoch + 1)
        elif msg.frozen and msg.left == 0:
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)
        else:
            self.send(self.owner, "freeze", to=msg.to, epoch=self.epoch)
