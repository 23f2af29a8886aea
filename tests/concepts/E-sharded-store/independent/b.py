# design: Least-loaded placement, known repeats answered at once, counted confirmations for reads.
# %% increment
class CounterReplica(RaftBase):
    def on_add(self, msg):
        if self.state != "leader":
            return
        results = self.results.get(msg.src, {})
        if msg.number in results:
            self.reply(msg, "ok", value=results[msg.number])
        else:
            self.propose((msg.key, msg.src, msg.number), msg)

    def apply(self, request):
        self.counters[request[0]] = self.counters.get(request[0], 0) + 1
        return self.counters[request[0]]


# %% deduplicate
class Deduplicator(CounterReplica):
    def apply(self, request):
        key, client, number = request
        results = self.results.setdefault(client, {})
        if number not in results:
            results[number] = self.counters[key] = self.counters.get(key, 0) + 1
        return results[number]


# %% read-index
class ConfirmedReader(Deduplicator):
    def record_ack(self, server, sent_at):
        if sent_at > self.acked_at.get(server, float("-inf")):
            self.acked_at[server] = sent_at

    def can_read(self, arrived_at):
        loyal = {server for server, sent in self.acked_at.items() if sent > arrived_at} | {
            self.name
        }
        return 2 * len(loyal & set(self.members)) > len(self.members)


# %% lease
class LeaseReader(ConfirmedReader):
    def can_read(self, arrived_at):
        since = min(arrived_at, self.now - self.lease_duration())
        loyal = {server for server, sent in self.acked_at.items() if sent > since} | {self.name}
        return 2 * len(loyal & set(self.members)) > len(self.members)


# %% drift
class SafeLeaseReader(LeaseReader):
    def lease_duration(self):
        return LEASE - MARGIN


# %% move
class Mover(SafeLeaseReader):
    def on_move(self, msg):
        if self.state != "leader":
            return
        joined, left = msg.new in self.members, msg.old not in self.members
        if not joined:
            self.add_learner(msg.new)
        if not self.can_change_members():
            return
        if joined and left:
            self.reply(msg, "ok")
        elif joined or self.is_caught_up(msg.new):
            self.change_members(sorted(set(self.members) ^ {msg.old if joined else msg.new}))


# %% one-change
class CarefulMover(Mover):
    def can_change_members(self):
        return self.commit_index >= max(self.no_op_index, self.members_index)


# %% learner
class ShardReplica(CarefulMover):
    pass


# %% regions
class RegionPlanner(PlannerBase):
    def place(self, shards, regions):
        load = {server: 0 for name in sorted(regions) for server in regions[name]}
        led = dict.fromkeys(load, 0)
        plan = []
        for _ in range(shards):
            order = sorted(regions, key=lambda name: (sum(load[s] for s in regions[name]), name))
            copies = []
            for name, count in zip(order, (2, 2, 1)):
                copies += sorted(regions[name], key=lambda s: (load[s], led[s], s))[:count]
            leader = min(copies, key=lambda s: (led[s], -load[s], s))
            led[leader] += 1
            for server in copies:
                load[server] += 1
            plan.append([leader] + [server for server in copies if server != leader])
        return plan


# %% balance
class BalancedPlanner(RegionPlanner):
    pass


# %% leaders
class Placement(BalancedPlanner):
    pass
