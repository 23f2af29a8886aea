# design: Offsets listed by producer, waiters by offset, and a follower that cuts only what differs.
# %% append
class Appender(BaseBroker):
    def append(self, msg):
        record = Record(len(self.log), self.epoch, msg.src, msg.sequence, msg.value)
        self.store(record)
        return record.offset

    def on_produce(self, msg):
        if self.is_leader:
            offset = self.append(msg)
            self.acknowledge(offset, msg)


# %% deduplicate
class Deduplicator(Appender):
    def append(self, msg):
        offsets = self.offsets.setdefault(msg.src, [])
        if msg.sequence > len(offsets):
            offsets.append(super().append(msg))
        return offsets[msg.sequence - 1]


# %% order
class OrderedLeader(Deduplicator):
    def on_produce(self, msg):
        if msg.sequence <= len(self.offsets.get(msg.src, ())) + 1:
            super().on_produce(msg)


# %% producer-state
class IdempotentLeader(OrderedLeader):
    def begin_epoch(self):
        self.offsets, self.pending = {}, {}
        if self.is_leader:
            for record in self.log:
                self.offsets.setdefault(record.producer, []).append(record.offset)


# %% commit
class CommittingLeader(IdempotentLeader):
    def acknowledge(self, offset, msg):
        self.pending.setdefault(offset, []).append(msg)
        self.advance_high_watermark()

    def advance_high_watermark(self):
        reached = [self.fetched.get(broker, len(self.log)) for broker in self.isr]
        if len(reached) >= MIN_INSYNC_REPLICAS and min(reached) > self.high_watermark:
            self.high_watermark = min(reached)
        for offset in sorted(self.pending):
            if offset >= self.high_watermark:
                break
            for msg in self.pending.pop(offset):
                self.reply(msg, "ok")


# %% read
class ReadableBroker(CommittingLeader):
    def on_read(self, msg):
        self.reply(msg, "ok", value=[r.value for r in self.log if r.offset < self.high_watermark])


# %% truncate
class TruncatingFollower(ReadableBroker):
    def on_records(self, msg):
        if msg.offset > len(self.log):
            return
        records = [Record(*record) for record in msg.records]
        same = msg.offset
        while records and same < len(self.log) and self.log[same] == records[0]:
            same, records = same + 1, records[1:]
        self.truncate(same)
        self.store(*records)
        self.high_watermark = min(len(self.log), msg.high_watermark)
        if msg.records:
            self.fetch()


# %% epochs
class EpochBroker(TruncatingFollower):
    def shared_length(self, epoch_ends):
        for record in reversed(self.log):
            if record.offset < epoch_ends.get(record.epoch, 0):
                return record.offset + 1
        return 0


# %% late-response
class CarefulFollower(EpochBroker):
    def on_records(self, msg):
        if self.is_leader or msg.src != self.leader or msg.fetch_id != self.fetch_id:
            return
        super().on_records(msg)


# %% fence
class FencedBroker(CarefulFollower):
    def on_fetch(self, msg):
        if not self.is_leader or msg.epoch != self.epoch:
            return
        self.fetched[msg.src] = max(self.fetched[msg.src], self.shared_length(msg.epoch_ends))
        self.advance_high_watermark()
        self.send_records(msg)


# %% waiting
class ReelectedLeader(FencedBroker):
    pass


# %% reload
class ReloadingBroker(ReelectedLeader):
    def recover(self):
        self.log.extend(Record(*record) for record in self.disk.read("log", default=[]))


# %% gap
class KafkaBroker(ReloadingBroker):
    def recover(self):
        stored = self.disk.read("log", default=[])
        holes = [place for place, record in enumerate(stored) if not record or record[0] != place]
        self.log = [Record(*record) for record in stored[: min(holes, default=len(stored))]]
        if holes:
            self.disk.truncate("log", len(self.log))
            self.disk.sync("log")
