# about: places copies in turn, remembers the last answers of each client, and counts confirmations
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
        self.acked_at.setdefault(server, []).append(sent_at)

    def enough(self, counts):
        needed = len(self.members) // 2 + 1 - (self.name in self.members)
        newest = [max(self.acked_at.get(server, [-LEASE])) for server in self.followers]
        return sum(map(counts, newest)) >= needed

    def can_read(self, arrived_at):
        return self.enough(lambda sent_at: sent_at >= arrived_at)


# %% lease
class LeaseReader(ConfirmedReader):
    def can_read(self, arrived_at):
        leased = self.enough(lambda sent_at: self.now - sent_at < self.lease_duration())
        return leased or super().can_read(arrived_at)


# %% drift
class SafeLeaseReader(LeaseReader):
    def lease_duration(self):
        return LEASE - MARGIN


# %% move
class Mover(SafeLeaseReader):
    def on_move(self, msg):
        if not (self.state == "leader" and self.can_change_members()):
            return
        there, gone = msg.new in self.members, msg.old not in self.members
        if there and gone:
            self.reply(msg, "ok")
        elif there:
            left = list(self.members)
            left.remove(msg.old)
            self.change_members(left)
        else:
            self.add_member(msg.new)


# %% one-change
class CarefulMover(Mover):
    def can_change_members(self):
        return self.members_index <= self.commit_index


# %% learner
class ShardReplica(CarefulMover):
    def add_member(self, server):
        if self.is_caught_up(server):
            self.change_members((server, *self.members))
        else:
            self.add_learner(server)


# %% regions
class RegionPlanner(PlannerBase):
    def place(self, shards, regions):
        names, turn, placed = sorted(regions), dict.fromkeys(regions, 0), []
        led = []
        for shard in range(shards):
            copies = []
            for region in names:
                for _ in range(1 if region == names[shard % 3] else 2):
                    servers = regions[region]
                    copies.append(servers[turn[region] % len(servers)])
                    turn[region] += 1
            led.append(min(copies, key=led.count))
            copies.remove(led[-1])
            placed.append([led[-1], *copies])
        return placed


# %% balance
class BalancedPlanner(RegionPlanner):
    pass


# %% leaders
class Placement(BalancedPlanner):
    pass


# %% numbers
NUMBERS = {"commit latency in ms": 85.0, "shards without a majority": 9}
