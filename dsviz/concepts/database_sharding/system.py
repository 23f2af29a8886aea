"""Generated from course/20-database-sharding.ipynb by `make notebooks`. Do not edit."""

from bisect import bisect
from dsviz.concepts.database_sharding import cluster
from hashlib import md5


def hash_of(text):  # unlike Python's hash(), the same in every process
    return int(md5(text.encode()).hexdigest(), 16)


class HashRing:
    vnodes = 1  # points on the ring for each shard

    def __init__(self, shards):
        self.points = sorted(
            (hash_of(f"{shard}#{i}"), shard) for shard in shards for i in range(self.vnodes)
        )

    def shard_for(self, key):
        index = bisect(self.points, (hash_of(key),))  # the next point clockwise
        return self.points[index % len(self.points)][1]  # after the last comes the first


class Router(cluster.BaseRouter):
    placement = HashRing  # self.shard_map starts as placement(self.shards)

    def on_put(self, msg):
        self.forward(msg, to=self.shard_map.shard_for(msg.key))

    def on_add_shard(self, msg):
        self.shards = [*self.shards, msg.key]
        old, new = self.shard_map, self.placement(self.shards)
        for key in self.keys:
            if old.shard_for(key) != new.shard_for(key):
                self.move(key, old.shard_for(key), new.shard_for(key))
        self.shard_map = new
        self.reply(msg, "ok")


class Shard(cluster.BucketShard):
    def serves(self, msg):  # may this shard answer a read or a write?
        return True


class Rebalancer(cluster.BaseRebalancer):
    def on_copied(self, msg):  # shard msg.to still lacks msg.left writes
        if msg.left == 0:
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)


class FencedShard(Shard):
    def on_freeze(self, msg):
        if self.owner == self.name and msg.epoch == self.epoch:
            self.frozen = True  # until a map with a higher epoch arrives
            self.save()  # on disk, so that a restart does not unfreeze it
            self.on_copy(msg)  # send the remaining writes

    def serves(self, msg):
        if self.frozen or msg.epoch > self.epoch:
            self.hold(msg)  # until the next map arrives
        elif self.owner != self.name:
            self.redirect(msg)  # reply "moved", with the new owner
        else:
            return True
        return False


class FreezingRebalancer(Rebalancer):
    def on_copied(self, msg):
        if msg.frozen:  # every report says whether the old owner is frozen
            super().on_copied(msg)
        elif msg.left < 10:  # nearly caught up
            self.send(msg.src, "freeze", to=msg.to, epoch=msg.epoch)


class Coordinator(Router, cluster.BaseCoordinator):
    def on_transfer(self, msg):  # such as key="T1", value={"ada": -10, "bob": 10}
        parts = {}
        for user, amount in msg.value.items():
            parts.setdefault(self.shard_map.shard_for(user), {})[user] = amount
        self.pending[msg.key] = (msg, dict.fromkeys(parts))  # no votes yet
        for shard, changes in parts.items():
            self.send(shard, "prepare", tx=msg.key, changes=changes)

    def on_vote(self, msg):
        if msg.tx not in self.pending:  # a restart forgets the votes
            return
        request, votes = self.pending[msg.tx]
        votes[msg.src] = msg.yes
        if None not in votes.values():
            outcome = self.decide(msg.tx, "commit" if all(votes.values()) else "abort")
            self.broadcast(votes.keys(), "decision", tx=msg.tx, outcome=outcome)
            self.reply(request, "ok" if outcome == "commit" else "fail")

    def decide(self, tx, outcome):
        self.decisions.setdefault(tx, outcome)  # the first decision is final
        self.save()
        return self.decisions[tx]


class Participant(cluster.AccountShard):
    def on_prepare(self, msg):
        if msg.tx in self.prepared or msg.tx in self.finished:  # a duplicate
            return
        locked = {user for _, changes in self.prepared.values() for user in changes}
        yes = all(
            user not in locked and self.balances[user] + amount >= 0
            for user, amount in msg.changes.items()
        )
        if yes:
            self.prepared[msg.tx] = (msg.src, msg.changes)
            self.save()
            self.set_timer("in_doubt", 100, tx=msg.tx)
        self.reply(msg, "vote", tx=msg.tx, yes=yes)

    def on_decision(self, msg):
        self.finish(msg.tx, msg.outcome)

    def finish(self, tx, outcome):
        if tx in self.prepared:
            _, changes = self.prepared.pop(tx)  # releases the locks
            if outcome == "commit":
                for user, amount in changes.items():
                    self.balances[user] += amount
            self.finished[tx] = outcome
            self.save()
            self.cancel_timer("in_doubt", tx=tx)

    def on_timer_in_doubt(self, tx):  # no decision after 100 ms
        pass


class AskingParticipant(Participant):
    def on_timer_in_doubt(self, tx):
        coordinator, _ = self.prepared[tx]
        self.send(coordinator, "ask", tx=tx)
        self.set_timer("in_doubt", 100, tx=tx)


class RecoveringCoordinator(Coordinator):
    def on_ask(self, msg):
        outcome = self.decide(msg.tx, "abort")  # unless it has already decided
        self.reply(msg, "decision", tx=msg.tx, outcome=outcome)


class ForgetfulRebalancer(Rebalancer):
    def on_timer_look(self):  # polls the map only during a move that it remembers
        if self.moving:
            super().on_timer_look()
