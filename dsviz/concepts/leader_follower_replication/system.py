"""Generated from course/08-leader-follower-replication.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.leader_follower_replication import cluster


class Replica(cluster.Server):  # the base class keeps the log in a file, and knows who leads
    fetch_ms, apply_ms = 50, 15

    def on_start(self):  # also called when there is a new leader
        super().on_start()
        self.on_timer_fetch()
        self.on_timer_apply()

    def on_write(self, msg):  # step 1, on the leader
        if self.is_leader:
            self.append([(self.epoch, msg.value)])
            self.disk.sync()
            self.applied = self.lsn  # self.lsn is len(self.log)
            self.acknowledge(msg)

    def acknowledge(self, write):
        self.reply(write, "ok", value=self.lsn)  # without waiting for any follower

    def on_timer_fetch(self):  # step 2
        if not self.is_leader:
            self.fetch()
            self.set_timer("fetch", self.fetch_ms)

    def fetch(self):
        self.send(self.leader, "fetch", lsn=self.lsn)

    def on_fetch(self, msg):  # on the leader
        self.reply(msg, "entries", after=msg.lsn, entries=self.log[msg.lsn :])

    def on_entries(self, msg):
        if msg.src == self.leader and msg.after <= self.lsn:
            self.store(msg.entries[self.lsn - msg.after :])  # skip those that we already have

    def store(self, entries):
        self.append(entries)
        self.disk.sync()  # flush them to the disk

    def on_timer_apply(self):  # step 3, one entry at a time
        self.applied = min(self.applied + 1, self.lsn)
        self.set_timer("apply", self.apply_ms)

    def on_read(self, msg):
        self.reply(msg, "ok", value=self.log[self.applied - 1][1] if self.applied else None)


class SemiSyncReplica(Replica):
    waits_for = 1  # followers

    def on_start(self):
        super().on_start()
        self.commit = 0
        self.stored = dict.fromkeys(self.peers, 0)  # each follower's last LSN
        self.waiting = {}  # the writes that are not acknowledged yet, by LSN

    def acknowledge(self, write):
        self.waiting[self.lsn] = write

    def store(self, entries):  # on a follower
        super().store(entries)
        self.send(self.leader, "stored", lsn=self.lsn)

    def on_stored(self, msg):  # on the leader
        self.stored[msg.src] = max(self.stored[msg.src], msg.lsn)
        # The highest LSN that at least `waits_for` followers have stored.
        self.commit = sorted(self.stored.values())[-self.waits_for]
        for lsn in [lsn for lsn in self.waiting if lsn <= self.commit]:
            self.reply(self.waiting.pop(lsn), "ok", value=lsn)


class EpochReplica(SemiSyncReplica):
    def on_start(self):
        self.compared = False  # keep everything until the leader has answered
        super().on_start()

    def fetch(self):
        if self.compared:
            super().fetch()
        else:
            self.send(self.leader, "compare")

    def on_compare(self, msg):
        if self.is_leader:
            self.reply(msg, "epochs", epochs=[epoch for epoch, _ in self.log])

    def on_epochs(self, msg):
        if msg.src != self.leader:
            return
        for i, (ours, _) in enumerate(self.log):
            # Whatever the leader appends later will have the current epoch.
            theirs = msg.epochs[i] if i < len(msg.epochs) else self.epoch
            if ours != theirs:
                self.truncate(i)
                break
        self.compared = True


class LazyReplica(SemiSyncReplica):
    def store(self, entries):
        self.append(entries)
        self.send(self.leader, "stored", lsn=self.lsn)
        if entries:
            self.set_timer("flush", 40, lsn=self.lsn)  # one timer for each batch

    def on_timer_flush(self, lsn):
        self.disk.sync()
