# design: Rendezvous placement, a set of known requests, and a mover with phases that idles slowly.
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
    def on_start(self):
        super().on_start()
        self.known = {request for request, _ in self.bucket}

    def keep(self, entries):
        for request, value in entries:
            self.known.add(request)
            self.bucket.append((request, value))
        if entries:
            self.save()

    def store(self, msg):
        if msg.request not in self.known:
            self.keep([(msg.request, msg.value)])
        self.reply(msg, "done", request=msg.request)


# %% copy
class CopyingShard(IdempotentShard):
    def on_entries(self, msg):
        if msg.start <= self.entries:
            self.keep([entry for entry in msg.entries if entry[0] not in self.known])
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
    plan, phase, rounds = (0, None, None), "idle", 0

    def on_order(self, msg):
        self.send("map", "ask")
        self.set_timer("poll", 20)

    def on_timer_poll(self):
        self.send("map", "ask")
        self.set_timer("poll", 60 if self.phase == "idle" and self.plan[0] else 20)

    def on_map(self, msg):
        if msg.epoch < self.plan[0]:
            return
        plan = (msg.epoch, msg.owner, msg.wanted or msg.owner)
        if plan != self.plan:
            halted = plan[0] == self.plan[0] and self.phase in ("freeze", "thaw")
            rest = "thaw" if halted else "idle"
            self.plan, self.rounds = plan, 0
            self.phase = rest if plan[1] == plan[2] else "copy"
        self.push()

    def push(self):
        epoch, owner, wanted = self.plan
        if self.phase == "thaw":
            self.send("map", "assign", owner=owner, epoch=epoch + 1)
        elif self.phase != "idle":
            self.send(owner, self.phase, to=wanted, epoch=epoch)

    def on_copied(self, msg):
        epoch, owner, wanted = self.plan
        if (msg.epoch, msg.src) != (epoch, owner):
            return
        if wanted == owner and msg.frozen:
            self.phase = "thaw"
            self.push()
        elif msg.to == wanted and msg.frozen and not msg.left:
            self.send("map", "assign", owner=wanted, epoch=epoch + 1)
        elif msg.to == wanted and self.phase == "copy":
            self.rounds += 1
            if msg.frozen or msg.left <= 2 or self.rounds >= 3:
                self.phase = "freeze"
                self.push()
