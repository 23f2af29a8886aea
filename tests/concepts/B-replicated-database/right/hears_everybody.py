# about: remembers the best WAL of each election, and starts each one without a lease

# %% write
class Primary(BaseServer):
    def execute(self, value):
        self.wal = [*self.wal, value]
        self.save()
        self.replicate()
        return len(self.wal)

    def on_write(self, msg):
        if not self.primary:
            return
        self.reply_when_committed(self.execute(msg.value), msg)


# %% retry
class Deduplicator(Primary):
    def place(self, value):
        return self.wal.index(value) + 1 if value in self.wal else None

    def execute(self, value):
        if self.place(value) is None:
            super().execute(value)
        return self.place(value)


# %% standby
class Standby(Deduplicator):
    def store(self, msg):
        self.wal_epoch, self.wal = msg.epoch, list(msg.records)
        self.save()

    def on_wal(self, msg):
        self.see_epoch(msg.epoch)
        self.store(msg)
        self.reply(msg, "flushed", epoch=self.epoch, lsn=len(self.wal))


# %% commit
class SyncPrimary(Standby):
    def reply_when_committed(self, lsn, msg):
        self.waiting.append((lsn, msg))
        self.release_waiting()

    def on_flushed(self, msg):
        if self.primary and msg.lsn > self.commit_lsn:
            self.commit_lsn = msg.lsn
        self.release_waiting()


# %% elect
class Candidate(SyncPrimary):
    def start_election(self):
        self.see_epoch(self.epoch + 1)
        self.renewed = {}
        self.best = (self.wal_epoch, len(self.wal), self.wal)
        self.asked = self.epoch
        for other in self.others:
            self.send(other, "request_vote", epoch=self.epoch)

    def on_request_vote(self, msg):
        self.see_epoch(msg.epoch)
        self.reply(msg, "vote", epoch=msg.epoch, wal_epoch=self.wal_epoch, records=self.wal)

    def on_vote(self, msg):
        if self.primary or self.epoch != getattr(self, "asked", None):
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
        else:
            super().on_wal(msg)


# %% newest-wal
class EpochCandidate(FencingStandby):
    def choose_wal(self, vote):
        self.best = max(self.best, (vote.wal_epoch, len(vote.records), list(vote.records)))
        self.wal = list(self.best[2])


# %% vote-once
class Voter(EpochCandidate):
    def on_request_vote(self, msg):
        if msg.epoch > self.epoch:
            super().on_request_vote(msg)
        else:
            self.reply(msg, "fenced", epoch=self.epoch)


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
        super().store(msg)  # your code from steps 3 and 7
        self.commit_lsn = max(self.commit_lsn, msg.commit_lsn)

    def read_your_writes(self, msg):
        if msg.lsn <= self.commit_lsn:
            self.reply_ok(self.commit_lsn, msg)


# %% latest
class ReadablePrimary(ReadReplica):
    def read_latest(self, msg):
        self.waiting.append((len(self.wal), msg))
        self.replicate()


# %% lease
class Database(ReadablePrimary):
    def on_granted(self, msg):
        if msg.epoch == self.epoch:
            self.renewed[msg.src] = max(msg.sent, self.renewed.get(msg.src, msg.sent))
            self.release_waiting()

    def has_lease(self):
        return sum(self.now < sent + LEASE for sent in self.renewed.values()) >= 2


# %% numbers
NUMBERS = {
    "payments lost": 1000,
    "hours until the disk is full": 55.5,
}
