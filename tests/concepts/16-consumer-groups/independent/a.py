# design: Quotas, held and target shares, and lost messages repaired at each heartbeat.
# %% process
class Processor(ConsumerBase):
    def on_start(self):
        super().on_start()
        self.asked_in, self.given = 0, set()
        self.rejoining = False

    def on_timer_heartbeat(self):
        if self.rejoining:
            self.send("coord", "join")
        super().on_timer_heartbeat()

    def hold(self, positions):
        self.positions = positions
        self.buffer = [(p, offset) for p, offset in self.buffer if p in positions]

    def on_records(self, msg):
        idle = not self.buffer
        for p, first, count in msg.found:
            if self.positions.get(p) == first and all(p != q for q, _ in self.buffer):
                self.buffer += [(p, offset) for offset in range(first, first + count)]
        if idle and self.buffer:
            self.set_timer("work", WORK)

    def on_timer_work(self):
        if self.buffer:
            p, offset = self.buffer.pop(0)
            self.send("db", "effect", generation=self.generation, partition=p, offset=offset)
            self.positions[p] = offset + 1
        if self.buffer:
            self.set_timer("work", WORK)

    def commit(self, positions):
        for p, offset in positions.items():
            self.send("coord", "commit", generation=self.generation, partition=p, offset=offset)


# %% revoke
class Revoker(Processor):
    def on_revoke(self, msg):
        if msg.generation < max(self.generation, self.asked_in):
            return
        if msg.generation > self.asked_in:
            self.asked_in, self.given = msg.generation, set()
        self.given.update(msg.partitions)
        last = {p: at for p, at in self.positions.items() if p in msg.partitions}
        self.hold({p: at for p, at in self.positions.items() if p not in last})
        self.commit(last)
        self.reply(msg, "revoked", generation=msg.generation, partitions=msg.partitions)

    def on_unknown(self, msg):
        self.hold({})
        self.rejoining = True
        self.send("coord", "join")


# %% outdated
class Consumer(Revoker):
    def on_assign(self, msg):
        if msg.generation <= self.generation or msg.generation < self.asked_in:
            return
        gone = self.given if msg.generation == self.asked_in else ()
        self.generation, self.rejoining = msg.generation, False
        self.hold({p: self.positions.get(p, at) for p, at in msg.offsets.items() if p not in gone})


# %% sticky
def sticky_assign(previous, members, partitions):
    if not members:
        return {}
    had = {m: sorted(set(previous.get(m, ())) & set(partitions)) for m in members}
    order = sorted(members, key=lambda m: (-len(had[m]), m))
    size, extra = divmod(len(partitions), len(members))
    quota = {m: size + (i < extra) for i, m in enumerate(order)}
    free, shares = set(partitions), {}
    for m in order:
        shares[m] = set([p for p in had[m] if p in free][: quota[m]])
        free -= shares[m]
    for m in order:
        shares[m] |= set(sorted(free)[: quota[m] - len(shares[m])])
        free -= shares[m]
    return shares


class StickyAssignor(AssignorBase):
    def assign(self, owned, partitions):
        return sticky_assign(owned, list(owned), partitions)


# %% join
class Rebalancer(CoordinatorBase):
    def on_start(self):
        super().on_start()
        self.generation = self.disk.read("generation", default=0)
        self.committed = list(self.disk.read("offsets", default=[0] * self.partitions))
        self.members, self.target = {}, {}
        self.announced = set()
        self.changing = False

    def on_join(self, msg):
        self.members[msg.src] = set()
        self.announced.discard(msg.src)
        self.set_timer("session", SESSION, member=msg.src)
        self.rebalance()

    def on_heartbeat(self, msg):
        if msg.src not in self.members:
            self.reply(msg, "unknown")
            return
        self.set_timer("session", SESSION, member=msg.src)
        if msg.generation < self.generation and msg.src in self.announced:
            self.announce(msg.src)
        self.ask(msg.src)

    def on_leave(self, msg):
        self.on_timer_session(msg.src)

    def on_timer_session(self, member):
        if member in self.members:
            del self.members[member]
            self.rebalance()

    def rebalance(self):
        self.target = sticky_assign(
            self.members, sorted(self.members), list(range(self.partitions))
        )
        self.changing = True
        for member in self.members:
            self.ask(member)
        self.finish()

    def ask(self, member):
        owed = sorted(self.members[member] - self.target[member])
        if owed:
            self.send(member, "revoke", generation=self.generation, partitions=owed)

    def finish(self):
        if self.changing and all(self.members[m] <= self.target[m] for m in self.members):
            self.changing = False
            self.generation += 1
            self.disk.write("generation", self.generation)
            self.disk.sync()
            self.members = {m: set(share) for m, share in self.target.items()}
            self.announced = set(self.members)
            for member in self.members:
                self.announce(member)

    def announce(self, member):
        offsets = {p: self.committed[p] for p in sorted(self.members[member])}
        self.send(member, "assign", generation=self.generation, offsets=offsets)

    def on_revoked(self, msg):
        self.members[msg.src] -= set(msg.partitions)
        self.finish()


# %% barrier
class CooperativeRebalancer(Rebalancer):
    pass


# %% session
class SessionTracker(CooperativeRebalancer):
    pass


# %% fence
class FencingCoordinator(SessionTracker):
    def on_commit(self, msg):
        if msg.generation != self.generation:
            status = "stale_generation"
        elif msg.partition not in self.members.get(msg.src, ()):
            status = "not_owner"
        else:
            status = "ok"
            self.committed[msg.partition] = max(self.committed[msg.partition], msg.offset)
            self.disk.write("offsets", self.committed)
            self.disk.sync()
        self.reply(msg, "committed", status=status)


# %% resend
class RetryingCoordinator(FencingCoordinator):
    def on_revoked(self, msg):
        if msg.generation == self.generation and msg.src in self.members:
            super().on_revoked(msg)


# %% persist
class Coordinator(RetryingCoordinator):
    pass
