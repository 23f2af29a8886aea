# design: Repeated requests replace their waiter, votes are saved by name, leases are deadlines.
# %% write
class Primary(BaseServer):
    def on_start(self):
        super().on_start()
        self.standing = None
        self.disk.sync()

    def execute(self, value):
        self.wal = self.wal + [value]
        self.save()
        self.replicate()
        return self.lsn

    def on_write(self, msg):
        if self.primary:
            self.reply_when_committed(self.execute(msg.value), msg)


# %% retry
class Deduplicator(Primary):
    def execute(self, value):
        places = {record: place for place, record in enumerate(self.wal, 1)}
        return places.get(value) or super().execute(value)


# %% standby
class Standby(Deduplicator):
    def store(self, msg):
        self.wal, self.wal_epoch = list(msg.records), msg.epoch
        self.save()

    def on_wal(self, msg):
        self.see_epoch(msg.epoch)
        self.store(msg)
        self.reply(msg, "flushed", epoch=msg.epoch, lsn=len(msg.records))


# %% commit
class SyncPrimary(Standby):
    def reply_when_committed(self, lsn, msg):
        self.waiting = [(p, m) for p, m in self.waiting if (m.src, m.id) != (msg.src, msg.id)]
        self.waiting.append((lsn, msg))
        self.release_waiting()

    def on_flushed(self, msg):
        if self.primary and msg.lsn > self.commit_lsn:
            self.commit_lsn = msg.lsn
            self.release_waiting()
            self.replicate()


# %% elect
class Candidate(SyncPrimary):
    def start_election(self):
        self.epoch, self.primary = self.epoch + 1, False
        self.standing = self.epoch
        self.save()
        self.broadcast(self.others, "request_vote", epoch=self.epoch)

    def on_request_vote(self, msg):
        self.see_epoch(msg.epoch)
        what = {"records": list(self.wal), "wal_epoch": self.wal_epoch}
        self.reply(msg, "vote", epoch=msg.epoch, **what)

    def on_vote(self, msg):
        if self.epoch != self.standing:
            return
        self.standing = None
        self.choose_wal(msg)
        self.wal_epoch = self.epoch
        self.save()
        self.promote()


# %% catch-up
class CaughtUpCandidate(Candidate):
    def choose_wal(self, vote):
        self.wal = max(self.wal, list(vote.records), key=len)


# %% late-wal
class CarefulStandby(CaughtUpCandidate):
    def store(self, msg):
        if self.wal_epoch != msg.epoch:
            super().store(msg)
        elif msg.records[self.lsn :]:
            self.wal = self.wal + list(msg.records[self.lsn :])
            self.save()


# %% fence
class FencingStandby(CarefulStandby):
    def refuses(self, msg):
        self.see_epoch(msg.epoch)
        if msg.epoch < self.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
        return msg.epoch < self.epoch

    def on_wal(self, msg):
        if not self.refuses(msg):
            super().on_wal(msg)


# %% newest-wal
class EpochCandidate(FencingStandby):
    def choose_wal(self, vote):
        offers = [(self.wal_epoch, self.wal), (vote.wal_epoch, list(vote.records))]
        self.wal = max(offers, key=lambda offer: (offer[0], len(offer[1])))[1]


# %% vote-once
class Voter(EpochCandidate):
    def on_request_vote(self, msg):
        new = msg.epoch > self.epoch
        if self.refuses(msg):
            return
        if new:
            self.disk.write("promise", [msg.epoch, msg.src])
            self.disk.sync("promise")
        if list(self.disk.read("promise", default=[])) == [msg.epoch, msg.src]:
            super().on_request_vote(msg)


# %% late-reply
class FailoverServer(Voter):
    def on_vote(self, msg):
        if msg.epoch == self.epoch:
            super().on_vote(msg)

    def on_flushed(self, msg):
        if msg.epoch == self.epoch:
            super().on_flushed(msg)


# %% own-writes
class ReadReplica(FailoverServer):
    def store(self, msg):
        super().store(msg)
        self.commit_lsn = max(self.commit_lsn, min(msg.commit_lsn, self.lsn))

    def read_your_writes(self, msg):
        if msg.lsn <= self.commit_lsn:
            self.reply_ok(self.commit_lsn, msg)


# %% latest
class ReadablePrimary(ReadReplica):
    def read_latest(self, msg):
        self.reply_when_committed(self.lsn, msg)


# %% lease
class Database(ReadablePrimary):
    def on_granted(self, msg):
        if msg.sent + LEASE > self.renewed.get(msg.src, 0):
            self.renewed[msg.src] = msg.sent + LEASE
            self.release_waiting()

    def has_lease(self):
        return self.now < sorted(self.renewed.get(monitor, 0) for monitor in MONITORS)[1]
