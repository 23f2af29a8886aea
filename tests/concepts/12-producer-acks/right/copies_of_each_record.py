# about: A right answer built in another way: it notes for each record who has it, and counts looks instead of ms.

# %% fetch
class Leader(BaseBroker):
    def on_fetch(self, msg):
        if self.is_leader and msg.epoch == self.epoch:
            self.fetched[msg.src] = msg.offset
            self.advance_high_watermark()
            self.send_records(msg)


# %% commit
class AcksAllLeader(Leader):
    """Knows for each record who has it."""

    def begin_epoch(self):
        super().begin_epoch()
        self.copies = [{self.name} for _ in self.log]
        self.asking = {}

    def acknowledge(self, offset, msg):
        if offset == len(self.copies):
            self.copies.append({self.name})
        self.asking.setdefault(msg.sequence, []).append(msg)
        self.advance_high_watermark()

    def on_fetch(self, msg):
        if self.is_leader and msg.epoch == self.epoch:
            for copies in self.copies[: msg.offset]:
                copies.add(msg.src)
        super().on_fetch(msg)

    def advance_high_watermark(self):
        needed = set(self.followers_in_sync)
        while self.high_watermark < len(self.log) and needed <= self.copies[self.high_watermark]:
            self.high_watermark += 1
        for sequence, _ in self.log[: self.high_watermark]:
            for msg in self.asking.pop(sequence, []):
                self.reply(msg, "stored", sequence=sequence)


# %% retry
class IdempotentBroker(AcksAllLeader):
    def append(self, msg):
        numbers = [sequence for sequence, _ in self.log]
        return numbers.index(msg.sequence) if msg.sequence in numbers else super().append(msg)


# %% shrink
class ShrinkingLeader(IdempotentBroker):
    ticks = 7  # so often a follower may be seen without the newest record

    def begin_epoch(self):
        super().begin_epoch()
        self.behind = dict.fromkeys(BROKERS, 0)

    def on_fetch(self, msg):
        if (msg.epoch, msg.offset) == (self.epoch, len(self.log)):
            self.behind[msg.src] = 0
        super().on_fetch(msg)

    def wanted(self):
        return [b for b in self.isr if self.behind[b] <= self.ticks]

    def shrink_isr(self):
        for other in BROKERS:
            self.behind[other] += other != self.name
        if self.wanted() != [*self.isr]:
            self.propose_isr(self.wanted())


# %% minimum
class MinIsrBroker(ShrinkingLeader):
    def on_produce(self, msg):
        if len(self.isr) >= MIN_INSYNC_REPLICAS:
            super().on_produce(msg)
        else:
            self.reply(msg, "refused", sequence=msg.sequence)

    def advance_high_watermark(self):
        if len(self.isr) >= MIN_INSYNC_REPLICAS:
            super().advance_high_watermark()


# %% rejoin
class ExpandingLeader(MinIsrBroker):
    @property
    def followers_in_sync(self):
        return [b for b in (*self.isr, *self.proposed_isr) if b != self.name]

    def wanted(self):
        complete = [b for b in BROKERS if self.behind[b] == 1 and self.fetched[b] == len(self.log)]
        return super().wanted() + [b for b in complete if b not in self.isr]


# %% repeat
class Broker(ExpandingLeader):
    def wanted(self):
        return [*self.proposed_isr] or super().wanted()


# %% decide
class DurableController(BaseController):
    """Has one list of all that are safe; those in sync are its beginning."""

    def on_alter_isr(self, msg):
        if msg.epoch < self.epoch:
            return
        self.decide(msg.isr)

    def decide(self, isr):
        before = [*self.isr, *self.elr]
        if not isr:
            isr = [b for b in before if b in self.alive]
            isr = isr[:1]
        self.isr = tuple(isr)
        self.elr = ()
        if len(isr) < MIN_INSYNC_REPLICAS:
            self.elr = tuple(b for b in before if b not in isr)
        self.epoch = self.epoch + 1
        self.disk.write("state", [self.epoch, self.isr, self.elr])
        self.disk.sync()
        self.announce()


# %% elect
class Controller(DurableController):
    def distrust(self, broker):
        left = [b for b in self.isr if b != broker], [b for b in self.elr if b != broker]
        if left[0] or left[1]:
            self.isr, self.elr = map(tuple, left)


# %% report
class Producer(Node):
    """Notes for each record how many messages were sent and how many of them refused."""

    delivery_timeout = 400

    def on_start(self):
        self.brokers, self.epoch, self.requests = BROKERS, 0, []
        self.sent, self.refused, self.done = {}, {}, set()

    def on_role(self, msg):
        if msg.epoch > self.epoch:
            self.epoch, self.brokers = msg.epoch, msg.isr or self.brokers

    def on_write(self, msg):
        sequence = len(self.requests)
        self.requests.append(msg)
        self.sent[sequence], self.refused[sequence] = 0, set()
        self.set_timer("timeout", self.delivery_timeout, sequence=sequence)
        self.on_timer_retry(sequence)

    def on_timer_retry(self, sequence):
        if sequence not in self.done:
            self.sent[sequence] += 1
            self.send(
                self.brokers[0], "produce", sequence=sequence, value=self.requests[sequence].value
            )
            self.set_timer("retry", 50, sequence=sequence)

    def finish(self, sequence, kind):
        if sequence not in self.done:
            self.done.add(sequence)
            self.reply(self.requests[sequence], kind)

    def on_stored(self, msg):
        self.finish(msg.sequence, "ok")

    def on_refused(self, msg):
        self.refused[msg.sequence].add(msg.re)

    def on_timer_timeout(self, sequence):
        nothing = len(self.refused[sequence]) == self.sent[sequence]
        self.finish(sequence, "fail" if nothing else "unknown")


# %% numbers
NUMBERS = {
    "records lost": 40,
    "minutes without writes": 12.87,
}
