# A coordinator that reconciles every 100 ms, and repeats each unanswered revoke on every tick.
# %% process
class Processor(ConsumerBase):
    def on_records(self, msg):
        idle = not self.buffer
        fetched = [(i, p, first + i) for p, first, count in msg.found for i in range(count)]
        self.buffer += [(p, offset) for _, p, offset in sorted(fetched)]  # take turns
        if idle:
            self.set_timer("work", WORK)

    def on_timer_work(self):
        while self.buffer:
            p, offset = self.buffer.pop(0)
            if self.positions.get(p) == offset:
                self.positions[p] += 1
                self.send("db", "effect", generation=self.generation, partition=p, offset=offset)
                return self.set_timer("work", WORK)

    def commit(self, positions):
        for p in sorted(positions):
            self.send(
                "coord", "commit", generation=self.generation, partition=p, offset=positions[p]
            )


# %% revoke
class Revoker(Processor):
    def on_revoke(self, msg):
        if msg.generation == self.generation:
            self.commit({p: self.positions.pop(p) for p in msg.partitions if p in self.positions})
            self.reply(msg, "revoked", generation=msg.generation, partitions=msg.partitions)

    def on_unknown(self, msg):
        self.positions = {}
        self.send("coord", "join")


# %% outdated
class Consumer(Revoker):
    def on_assign(self, msg):
        if msg.generation > self.generation:
            kept = {p: at for p, at in self.positions.items() if p in msg.offsets}
            self.generation, self.positions = msg.generation, {**msg.offsets, **kept}


# %% sticky
def sticky_assign(previous, members, partitions):
    """Keep everything, give orphans to the poorest, then move from the richest to the poorest."""
    result = {m: set(previous.get(m, ())) & set(partitions) for m in sorted(members)}
    if not result:
        return result

    def size(member):
        return len(result[member])

    for p in sorted(set(partitions).difference(*result.values())):
        result[min(result, key=size)].add(p)
    while size(rich := max(result, key=size)) - size(poor := min(result, key=size)) > 1:
        p = max(result[rich], key=lambda p: (p not in previous.get(rich, ()), p))
        result[rich].remove(p)
        result[poor].add(p)
    return result


class StickyAssignor(AssignorBase):
    def assign(self, owned, partitions):
        return sticky_assign(owned, list(owned), partitions)


# %% join
class Rebalancer(CoordinatorBase):
    def on_start(self):
        super().on_start()
        self.disk.sync()
        self.generation = self.disk.read("generation", default=0)
        self.offset = [self.disk.read(f"offset-{p}", default=0) for p in range(self.partitions)]
        self.owner = {}  # partition -> the member that may be processing it
        self.heard = {}  # member -> when it was last heard from
        self.behind = set()  # members that need the current assignment
        self.plan, self.changed = None, False
        self.set_timer("tick", 100)

    def release(self, member, partitions=None):
        self.owner = {
            p: m
            for p, m in self.owner.items()
            if m != member or (partitions is not None and p not in partitions)
        }

    def on_join(self, msg):
        self.heard[msg.src], self.changed = self.now, True
        self.release(msg.src)

    def on_heartbeat(self, msg):
        if msg.src not in self.heard:
            return self.reply(msg, "unknown")
        self.heard[msg.src] = self.now
        if msg.generation < self.generation:
            self.behind.add(msg.src)

    def on_leave(self, msg):
        self.on_timer_session(msg.src)

    def on_timer_session(self, member):
        if self.heard.pop(member, None) is not None:
            self.release(member)
            self.changed = True

    def on_revoked(self, msg):
        if msg.generation == self.generation:
            self.release(msg.src, msg.partitions)

    def held(self, member):
        return {p for p, m in self.owner.items() if m == member}

    def on_timer_tick(self):
        self.set_timer("tick", 100)
        for member in [m for m, at in self.heard.items() if self.now - at >= SESSION]:
            self.on_timer_session(member)
        if self.changed:
            holdings = {m: self.held(m) for m in self.heard}
            self.plan = sticky_assign(holdings, list(self.heard), list(range(self.partitions)))
            self.changed = False
        if self.plan is not None:
            excess = {
                m: self.held(m) - mine for m, mine in self.plan.items() if self.held(m) - mine
            }
            for member, partitions in excess.items():
                self.send(
                    member, "revoke", generation=self.generation, partitions=sorted(partitions)
                )
            if not excess:
                self.generation += 1
                self.disk.write("generation", self.generation)
                self.disk.sync()
                self.owner = {p: m for m, mine in self.plan.items() for p in mine}
                self.plan, self.behind = None, set(self.heard)
        for member in sorted(self.behind & set(self.heard)):
            if self.plan is None or self.held(member):
                offsets = {p: self.offset[p] for p in sorted(self.held(member))}
                self.send(member, "assign", generation=self.generation, offsets=offsets)
        self.behind = set()


# %% barrier
class CooperativeRebalancer(Rebalancer):
    pass


# %% session
class SessionTracker(CooperativeRebalancer):
    pass


# %% fence
class FencingCoordinator(SessionTracker):
    def on_commit(self, msg):
        if (msg.generation, msg.src) != (self.generation, self.owner.get(msg.partition)):
            return self.reply(msg, "committed", status="not_owner")
        if msg.offset > self.offset[msg.partition]:
            self.offset[msg.partition] = msg.offset
            self.disk.write(f"offset-{msg.partition}", msg.offset)
            self.disk.sync()
        self.reply(msg, "committed", status="ok")


# %% resend
class RetryingCoordinator(FencingCoordinator):
    pass


# %% persist
class Coordinator(RetryingCoordinator):
    pass


# %% numbers
NUMBERS = {
    "cooperative, partition-seconds": 24,
    "static ids break even, s": 1,
}
