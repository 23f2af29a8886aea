"""Generated from course/16-consumer-groups.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.consumer_groups import cluster


class Coordinator(cluster.CoordinatorProcess):
    session_timeout_ms = 2500

    def on_join(self, msg):
        self.members[msg.src] = set(msg.owned)  # the partitions that it still reads
        self.joined.add(msg.src)
        self.renew_session(msg.src)
        self.rebalance()

    def rebalance(self):
        self.rebalancing = True
        if self.joined == set(self.members):  # the barrier
            self.generation += 1
            self.save()
            for member, partitions in self.assignment().items():
                self.send_assignment(member, partitions)
            self.rebalancing, self.joined = False, set()

    def assignment(self):
        return self.run_assignor("range")  # {member: its partitions}

    def send_assignment(self, member, partitions):
        self.members[member] |= partitions
        self.renew_session(member)
        offsets = {p: self.offsets.get(p, 0) for p in sorted(partitions)}
        self.send(member, "assign", generation=self.generation, offsets=offsets)

    def on_heartbeat(self, msg):
        if msg.src not in self.members:
            return self.reply(msg, "unknown")
        self.renew_session(msg.src)
        if self.rebalancing and msg.src not in self.joined:
            self.reply(msg, "rejoin")

    def renew_session(self, member):  # restarts the member's timer
        self.set_timer("session", self.session_timeout_ms, member=member)

    def on_timer_session(self, member):
        self.remove(member)

    def on_leave(self, msg):
        self.remove(msg.src)

    def remove(self, member):
        if member in self.members:
            del self.members[member]
            self.joined.discard(member)
            self.rebalance()

    def on_commit(self, msg):
        if msg.src in self.members and msg.generation == self.generation:
            self.store_offsets(msg)
        else:
            self.reply(msg, "rejected")


class Consumer(cluster.ConsumerProcess):
    heartbeat_interval_ms = 1000
    max_poll_interval_ms = 300_000

    def poll(self):
        if self.state == "outside":
            self.join()
        elif self.state == "must rebalance":
            self.rebalance()
        self.set_timer("poll_timeout", self.max_poll_interval_ms)
        self.fetch()  # the next batch from self.owned, starting at self.positions

    def finish(self, offsets):  # the batch has been processed up to these offsets
        self.write_results(offsets, self.generation)
        self.send("coord", "commit", offsets=offsets, generation=self.generation)

    def rebalance(self):
        self.owned = set()  # revoke everything
        self.join()

    def join(self):
        self.state = "joining"
        self.send("coord", "join", owned=sorted(self.owned), generation=self.generation)
        self.set_timer("heartbeat", self.heartbeat_interval_ms)

    def on_assign(self, msg):
        if self.state == "outside":
            return
        self.generation, self.assigned = msg.generation, set(msg.offsets)
        for partition in self.assigned - self.owned:
            self.positions[partition] = msg.offsets[partition]  # the committed offset
        self.owned |= self.assigned
        self.state = "stable" if self.owned == self.assigned else "must rebalance"
        self.set_timer("heartbeat", self.heartbeat_interval_ms)

    def on_timer_heartbeat(self):
        if self.state != "outside":
            self.send("coord", "heartbeat", owned=sorted(self.owned))
            self.set_timer("heartbeat", self.heartbeat_interval_ms)

    def on_rejoin(self, msg):
        if self.state == "stable":
            self.state = "must rebalance"

    def on_unknown(self, msg):  # the coordinator has removed this consumer
        self.state, self.owned = "outside", set()

    def on_timer_poll_timeout(self):
        self.leave()

    def leave(self):  # also called on a clean shutdown
        self.cancel_timer("poll_timeout")
        self.state, self.owned = "outside", set()
        self.send("coord", "leave")


class CooperativeConsumer(Consumer):
    def rebalance(self):
        self.owned &= self.assigned  # revoke only what has to move
        self.join()


class CooperativeCoordinator(Coordinator):
    def assignment(self):
        target = self.run_assignor("sticky")
        return {member: target[member] - self.owned_by_others(member) for member in target}

    def owned_by_others(self, member):
        return {p for other, owned in self.members.items() if other != member for p in owned}


class FencedDatabase(cluster.Database):
    def on_write(self, msg):
        if msg.generation < self.newest.get(msg.partition, 0):
            return self.reply(msg, "rejected")
        self.newest[msg.partition] = msg.generation  # store this in the write's transaction
        super().on_write(msg)


class UncheckedCoordinator(Coordinator):
    def on_commit(self, msg):
        self.store_offsets(msg)
