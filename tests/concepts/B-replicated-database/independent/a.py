# design: Every write is saved and sent at once; the lease is the newest heartbeat of each monitor.
# %% write
class Primary(BaseServer):
    def on_start(self):
        super().on_start()
        self.disk.sync()  # what a crash left in the page cache

    def execute(self, value):
        self.wal.append(value)
        self.save()
        self.replicate()
        return self.lsn

    def on_write(self, msg):
        if not self.primary:
            return
        self.reply_when_committed(self.execute(msg.value), msg)


# %% retry
class Deduplicator(Primary):
    def execute(self, value):
        if value not in self.wal:
            super().execute(value)
        return self.wal.index(value) + 1


# %% standby
class Standby(Deduplicator):
    def store(self, msg):
        self.wal, self.wal_epoch = list(msg.records), msg.epoch
        self.save()

    def on_wal(self, msg):
        self.see_epoch(msg.epoch)
        self.store(msg)
        self.reply(msg, "flushed", epoch=self.epoch, lsn=self.lsn)


# %% commit
class SyncPrimary(Standby):
    def reply_when_committed(self, lsn, msg):
        self.waiting.append((lsn, msg))
        self.release_waiting()

    def on_flushed(self, msg):
        self.commit_lsn = max(self.commit_lsn, msg.lsn)
        self.release_waiting()


# %% elect
class Candidate(SyncPrimary):
    def start_election(self):
        self.see_epoch(self.epoch + 1)
        self.broadcast(self.others, "request_vote", epoch=self.epoch)

    def on_request_vote(self, msg):
        self.see_epoch(msg.epoch)
        self.reply(msg, "vote", epoch=self.epoch, records=self.wal[:], wal_epoch=self.wal_epoch)

    def on_vote(self, msg):
        if self.wal_epoch == self.epoch:
            return
        self.choose_wal(msg)
        self.wal_epoch = self.epoch
        self.save()
        self.promote()


# %% catch-up
class CaughtUpCandidate(Candidate):
    def choose_wal(self, vote):
        if len(vote.records) > self.lsn:
            self.wal = list(vote.records)


# %% late-wal
class CarefulStandby(CaughtUpCandidate):
    def store(self, msg):
        if (msg.epoch, len(msg.records)) > (self.wal_epoch, self.lsn):
            super().store(msg)


# %% fence
class FencingStandby(CarefulStandby):
    def on_wal(self, msg):
        if msg.epoch < self.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
            return
        super().on_wal(msg)


# %% newest-wal
class EpochCandidate(FencingStandby):
    def choose_wal(self, vote):
        if (vote.wal_epoch, len(vote.records)) > (self.wal_epoch, self.lsn):
            self.wal = list(vote.records)


# %% vote-once
class Voter(EpochCandidate):
    def on_request_vote(self, msg):
        if msg.epoch < self.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
        elif msg.epoch > self.epoch:
            super().on_request_vote(msg)


# %% late-reply
class FailoverServer(Voter):
    def on_vote(self, msg):
        if msg.epoch != self.epoch:
            return
        super().on_vote(msg)

    def on_flushed(self, msg):
        if self.primary and msg.epoch == self.epoch:
            super().on_flushed(msg)


# %% own-writes
class ReadReplica(FailoverServer):
    def store(self, msg):
        super().store(msg)
        self.commit_lsn = max(self.commit_lsn, msg.commit_lsn)

    def read_your_writes(self, msg):
        if self.commit_lsn >= msg.lsn:
            self.reply_ok(self.commit_lsn, msg)


# %% latest
class ReadablePrimary(ReadReplica):
    def read_latest(self, msg):
        self.waiting.append((self.lsn, msg))
        self.release_waiting()


# %% lease
class Database(ReadablePrimary):
    def on_granted(self, msg):
        self.renewed[msg.src] = max(msg.sent, self.renewed.get(msg.src, msg.sent))
        self.release_waiting()

    def has_lease(self):
        return sum(self.now < sent + LEASE for sent in self.renewed.values()) >= 2
