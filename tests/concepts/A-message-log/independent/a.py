# design: A dictionary of offsets by producer and number, a waiting list, and cut-then-add.
# %% append
class Appender(BaseBroker):
    def append(self, msg):
        self.store(Record(len(self.log), self.epoch, msg.src, msg.sequence, msg.value))
        return len(self.log) - 1

    def on_produce(self, msg):
        if not self.is_leader:
            return
        self.acknowledge(self.append(msg), msg)


# %% deduplicate
class Deduplicator(Appender):
    def on_start(self):
        self.places = {}
        super().on_start()

    def append(self, msg):
        key = (msg.src, msg.sequence)
        if key not in self.places:
            self.places[key] = len(self.log)
            super().append(msg)
        return self.places[key]


# %% order
class OrderedLeader(Deduplicator):
    def on_produce(self, msg):
        is_new = (msg.src, msg.sequence) not in self.places
        if is_new and msg.sequence > 1 and (msg.src, msg.sequence - 1) not in self.places:
            return
        super().on_produce(msg)


# %% producer-state
class IdempotentLeader(OrderedLeader):
    def begin_epoch(self):
        self.places = {(r.producer, r.sequence): r.offset for r in self.log}


# %% commit
class CommittingLeader(IdempotentLeader):
    def acknowledge(self, offset, msg):
        self.waiting.append((offset, msg))
        self.advance_high_watermark()

    def advance_high_watermark(self):
        if len(self.isr) >= MIN_INSYNC_REPLICAS:
            self.high_watermark = max(
                self.high_watermark, min(self.fetched[b] for b in self.isr if b != self.name)
            )
        for offset, msg in self.waiting:
            if offset < self.high_watermark:
                self.reply(msg, "ok")
        self.waiting = [one for one in self.waiting if one[0] >= self.high_watermark]


# %% read
class ReadableBroker(CommittingLeader):
    def on_read(self, msg):
        self.reply(msg, "ok", value=[record.value for record in self.log[: self.high_watermark]])


# %% truncate
class TruncatingFollower(ReadableBroker):
    def on_records(self, msg):
        self.truncate(msg.offset)
        self.store(*(Record(*record) for record in msg.records))
        self.high_watermark = min(msg.high_watermark, len(self.log))
        if msg.records:
            self.fetch()


# %% epochs
class EpochBroker(TruncatingFollower):
    def shared_length(self, epoch_ends):
        mine = self.epoch_ends()
        return max((min(end, mine[e]) for e, end in epoch_ends.items() if e in mine), default=0)


# %% late-response
class CarefulFollower(EpochBroker):
    def on_records(self, msg):
        if msg.fetch_id != self.fetch_id:
            return
        super().on_records(msg)


# %% fence
class FencedBroker(CarefulFollower):
    def on_fetch(self, msg):
        if self.is_leader and msg.epoch == self.epoch:
            self.fetched[msg.src] = self.shared_length(msg.epoch_ends)
            self.advance_high_watermark()
            self.send_records(msg)


# %% waiting
class ReelectedLeader(FencedBroker):
    def begin_epoch(self):
        super().begin_epoch()
        self.waiting = []


# %% reload
class ReloadingBroker(ReelectedLeader):
    def recover(self):
        self.log = [Record(*record) for record in self.disk.read("log", default=[])]


# %% gap
class KafkaBroker(ReloadingBroker):
    def recover(self):
        for record in self.disk.read("log", default=[]):
            if not record or record[0] != len(self.log):
                break
            self.log.append(Record(*record))
        self.disk.truncate("log", len(self.log))
        self.disk.sync("log")
