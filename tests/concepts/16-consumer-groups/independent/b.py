# design: Greedy levelling, an owner per partition, a retry timer, and per-partition fences.
# %% process
class Processor(ConsumerBase):
    def on_start(self):
        super().on_start()
        self.fences = {}  # partition -> newest generation in which it was given back
        self.working = self.lost = False

    def drop(self, partitions):
        last = {p: self.positions.pop(p) for p in list(partitions) if p in self.positions}
        self.buffer = [record for record in self.buffer if record[0] not in last]
        return last

    def on_records(self, msg):
        for p, first, count in msg.found:
            if p in self.positions:
                wanted = self.positions[p] + sum(q == p for q, _ in self.buffer)
                if first <= wanted:
                    self.buffer.extend((p, offset) for offset in range(wanted, first + count))
        self.schedule()

    def schedule(self):
        if self.buffer and not self.working:
            self.working = True
            self.set_timer("work", WORK)

    def on_timer_work(self):
        self.working = False
        if self.buffer:
            p, offset = self.buffer.pop(0)
            self.positions[p] = offset + 1
            self.send("db", "effect", generation=self.generation, partition=p, offset=offset)
        self.schedule()

    def commit(self, positions):
        for p in sorted(positions):
            fields = {"partition": p, "offset": positions[p]}
            self.send("coord", "commit", generation=self.generation, **fields)


# %% revoke
class Revoker(Processor):
    def on_revoke(self, msg):
        if msg.generation >= self.generation:
            for p in msg.partitions:
                self.fences[p] = max(self.fences.get(p, 0), msg.generation)
            self.commit(self.drop(msg.partitions))
            self.reply(msg, "revoked", generation=msg.generation, partitions=msg.partitions)

    def on_unknown(self, msg):
        self.drop(self.positions)
        self.lost = True
        self.on_timer_rejoin()

    def on_timer_rejoin(self):
        if self.lost:
            self.send("coord", "join")
            self.set_timer("rejoin", 2 * HEARTBEAT)


# %% outdated
class Consumer(Revoker):
    def on_assign(self, msg):
        if msg.generation <= self.generation:
            return
        self.generation, self.lost = msg.generation, False
        self.drop(set(self.positions) - set(msg.offsets))
        for p, offset in msg.offsets.items():
            if self.fences.get(p, 0) < msg.generation:
                self.positions.setdefault(p, offset)


# %% sticky
def sticky_assign(previous, members, partitions):
    shares = {member: set() for member in sorted(members)}
    if not shares:
        return shares
    owner = {p: member for member in shares for p in previous.get(member, ())}
    for p in partitions:
        if p in owner:
            shares[owner[p]].add(p)

    def load(member):
        return len(shares[member])

    for p in partitions:
        if p not in owner:
            shares[min(shares, key=load)].add(p)
    while True:
        poor, rich = min(shares, key=load), max(shares, key=load)
        if load(rich) - load(poor) <= 1:
            return shares
        p = max(shares[rich])
        shares[rich].remove(p)
        shares[poor].add(p)


class StickyAssignor(AssignorBase):
    def assign(self, owned, partitions):
        return sticky_assign(owned, list(owned), partitions)


# %% join
class Rebalancer(CoordinatorBase):
    def on_start(self):
        super().on_start()
        self.generation, offsets = self.disk.read("state", default=(0, []))
        self.offsets = dict(offsets)
        self.members = {}  # member -> whether it is in the current generation
        self.owner = {}
        self.plan = None
        self.joins = set()

    def data_views(self):
        return []  # the given ones expect sets in self.members

    def persist(self):
        self.disk.write("state", (self.generation, list(self.offsets.items())))
        self.disk.sync()

    def share(self, member):
        return {p for p, owner in self.owner.items() if owner == member}

    def replan(self, changed):
        self.owner = {p: owner for p, owner in self.owner.items() if owner != changed}
        previous = {member: self.share(member) for member in self.members}
        self.plan = sticky_assign(previous, list(self.members), list(range(self.partitions)))
        self.on_timer_retry()

    def owed(self):
        return {m: sorted(self.share(m) - new) for m, new in self.plan.items()}

    def on_timer_retry(self):
        if self.plan is None:
            return
        for member, owed in self.owed().items():
            if owed:
                self.send(member, "revoke", generation=self.generation, partitions=owed)
                self.set_timer("retry", 500)
        self.conclude()

    def conclude(self):
        if self.plan is None or any(self.owed().values()):
            return
        self.owner = {p: member for member, share in self.plan.items() for p in share}
        self.plan = None
        if self.members:
            self.generation += 1
            self.persist()
        for member in self.members:
            self.members[member] = True
            self.assign(member)

    def assign(self, member):
        offsets = {p: self.offsets.get(p, 0) for p in sorted(self.share(member))}
        self.send(member, "assign", generation=self.generation, offsets=offsets)

    def on_join(self, msg):
        if (msg.src, msg.id) not in self.joins:
            self.joins.add((msg.src, msg.id))
            self.members[msg.src] = False
            self.set_timer("session", SESSION, member=msg.src)
            self.replan(msg.src)

    def on_heartbeat(self, msg):
        if msg.src in self.members:
            self.set_timer("session", SESSION, member=msg.src)
            if self.members[msg.src] and msg.generation != self.generation:
                self.assign(msg.src)
        else:
            self.reply(msg, "unknown")

    def on_leave(self, msg):
        self.on_timer_session(msg.src)

    def on_timer_session(self, member):
        if self.members.pop(member, None) is not None:
            self.replan(member)

    def on_revoked(self, msg):
        if msg.generation == self.generation:
            for p in self.share(msg.src) & set(msg.partitions):
                del self.owner[p]
            self.conclude()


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
            self.reply(msg, "committed", status="stale_generation")
        elif self.owner.get(msg.partition) != msg.src:
            self.reply(msg, "committed", status="not_owner")
        else:
            if msg.offset > self.offsets.get(msg.partition, 0):
                self.offsets[msg.partition] = msg.offset
                self.persist()
            self.reply(msg, "committed", status="ok")


# %% resend
class RetryingCoordinator(FencingCoordinator):
    pass


# %% persist
class Coordinator(RetryingCoordinator):
    pass
