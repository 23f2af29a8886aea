# about: keeps what it knows of producers up to date with each record, and compares epoch by epoch
# %% append
class Appender(BaseBroker):
    pass


# %% deduplicate
class Deduplicator(Appender):
    pass


# %% order
class OrderedLeader(Deduplicator):
    def on_produce(self, msg):
        if not self.is_leader:
            return
        known = self.newest.get(msg.src, 0)
        if msg.sequence > known + 1:
            return
        if msg.sequence == known + 1:
            self.newest[msg.src] = msg.sequence
            self.store(Record(len(self.log), self.epoch, msg.src, msg.sequence, msg.value))
        self.parked[msg.src, msg.sequence] = msg
        self.tell()


# %% producer-state
class IdempotentLeader(OrderedLeader):
    def begin_epoch(self):
        self.newest, self.parked = {}, {}
        for record in self.log:
            self.newest[record.producer] = record.sequence


# %% commit
class CommittingLeader(IdempotentLeader):
    def advance_high_watermark(self):
        others = [broker for broker in self.isr if broker != self.name]
        if len(others) + 1 < MIN_INSYNC_REPLICAS:
            return
        while all(self.fetched[broker] > self.high_watermark for broker in others):
            self.high_watermark += 1
        self.tell()

    def tell(self):
        for record in self.log[: self.high_watermark]:
            msg = self.parked.pop((record.producer, record.sequence), None)
            if msg:
                self.reply(msg, "ok")


# %% read
class ReadableBroker(CommittingLeader):
    def on_read(self, msg):
        self.reply(
            msg, "ok", value=tuple(self.log[place].value for place in range(self.high_watermark))
        )


# %% truncate
class TruncatingFollower(ReadableBroker):
    pass


# %% epochs
class EpochBroker(TruncatingFollower):
    def shared_length(self, epoch_ends):
        mine = self.epoch_ends()
        for epoch in sorted(mine, reverse=True):
            if epoch in epoch_ends:
                return min(mine[epoch], epoch_ends[epoch])
        return 0


# %% late-response
class CarefulFollower(EpochBroker):
    def on_records(self, msg):
        if msg.fetch_id != self.fetch_id:
            return
        place = msg.offset
        for record in msg.records:
            if place < len(self.log) and self.log[place] != record:
                self.truncate(place)
            if place == len(self.log):
                self.store(record)
            place += 1
        self.truncate(place)
        self.high_watermark = max(self.high_watermark, msg.high_watermark)
        if msg.records:
            self.fetch()


# %% fence
class FencedBroker(CarefulFollower):
    def on_fetch(self, msg):
        if msg.epoch != self.epoch or not self.is_leader:
            return
        self.fetched[msg.src] = self.shared_length(msg.epoch_ends)
        self.advance_high_watermark()
        self.send_records(msg)


# %% waiting
class ReelectedLeader(FencedBroker):
    pass


# %% reload
class ReloadingBroker(ReelectedLeader):
    pass


# %% gap
class KafkaBroker(ReloadingBroker):
    def recover(self):
        found = self.disk.read("log", default=[])
        self.disk.truncate("log", 0)
        for record in found:
            if record.offset != len(self.log):
                break
            self.store(record)


# %% numbers
NUMBERS = {
    "records lost": 6000,
    "records processed twice": 2000.0,
}
