# design: Round-robin placement, results by client and number, lease or read index, add then remove.
# %% increment
class CounterReplica(RaftBase):
    def on_add(self, msg):
        if self.state == "leader":
            self.propose((msg.src, msg.number, msg.key), msg)

    def apply(self, request):
        client, number, key = request
        self.counters[key] = self.counters.get(key, 0) + 1
        return self.counters[key]


# %% deduplicate
class Deduplicator(CounterReplica):
    def apply(self, request):
        client, number, key = request
        if (client, number) not in self.results:
            self.counters[key] = self.counters.get(key, 0) + 1
            self.results[client, number] = self.counters[key]
        return self.results[client, number]


# %% read-index
class ConfirmedReader(Deduplicator):
    def record_ack(self, server, sent_at):
        self.acked_at[server] = max(sent_at, self.acked_at.get(server, sent_at))

    def confirmed_at(self):
        return self.majority_value({**self.acked_at, self.name: self.now})

    def can_read(self, arrived_at):
        return self.confirmed_at() > arrived_at


# %% lease
class LeaseReader(ConfirmedReader):
    def can_read(self, arrived_at):
        followed = self.confirmed_at()
        return self.now < followed + self.lease_duration() or followed > arrived_at


# %% drift
class SafeLeaseReader(LeaseReader):
    def lease_duration(self):
        return LEASE - MARGIN


# %% move
class Mover(SafeLeaseReader):
    def on_move(self, msg):
        if self.state != "leader" or not self.can_change_members():  # it always can, until step 7
            return
        if msg.new not in self.members:
            self.add_member(msg.new)
        elif msg.old in self.members:
            self.change_members([server for server in self.members if server != msg.old])
        else:
            self.reply(msg, "ok")


# %% one-change
class CarefulMover(Mover):
    def can_change_members(self):
        return self.commit_index >= max(self.no_op_index, self.members_index)


# %% learner
class ShardReplica(CarefulMover):
    def add_member(self, server):
        self.add_learner(server)
        if self.is_caught_up(server):
            self.change_members([*self.members, server])


# %% regions
class RegionPlanner(PlannerBase):
    def place(self, shards, regions):
        names = sorted(regions)
        turn = dict.fromkeys(names, 0)
        leads = {server: 0 for name in names for server in regions[name]}
        plan = []
        for shard in range(shards):
            copies = []
            for index, name in enumerate(names):
                for _ in range(1 if index == shard % 3 else 2):
                    copies.append(regions[name][turn[name] % len(regions[name])])
                    turn[name] += 1
            copies.sort(key=leads.get)
            leads[copies[0]] += 1
            plan.append(copies)
        return plan


# %% balance
class BalancedPlanner(RegionPlanner):
    pass


# %% leaders
class Placement(BalancedPlanner):
    pass
