# about: The leader holds a fetch that has nothing to return, and the producer fails fast.

# %% fetch
class Leader(BaseBroker):
    def on_fetch(self, msg):
        if msg.epoch != self.epoch:
            return
        self.fetched[msg.src] = msg.offset
        self.send_records(msg)
        self.advance_high_watermark()


# %% commit
class AcksAllLeader(Leader):
    def acknowledge(self, offset, msg):
        self.waiting.append((offset, msg))
        self.advance_high_watermark()

    def replicated(self):
        return min((self.fetched[f] for f in self.followers_in_sync), default=len(self.log))

    def advance_high_watermark(self):
        self.high_watermark = max(self.high_watermark, self.replicated())
        for offset, request in self.waiting:
            if offset < self.high_watermark:
                self.reply(request, "stored", sequence=request.sequence)
        self.waiting = [(o, r) for o, r in self.waiting if o >= self.high_watermark]


# %% retry
class IdempotentBroker(AcksAllLeader):
    def append(self, msg):
        for offset, record in enumerate(self.log):
            if record.sequence == msg.sequence:
                return offset
        return super().append(msg)


# %% shrink
class ShrinkingLeader(IdempotentBroker):
    def on_fetch(self, msg):
        if msg.epoch == self.epoch:
            follower = msg.src
            if msg.offset >= len(self.log):
                self.caught_up[follower] = self.now
        super().on_fetch(msg)

    def shrink_isr(self):
        slow = [f for f in self.followers_in_sync if self.now - self.caught_up[f] > self.lag_max]
        if slow:
            self.propose_isr([b for b in self.isr if b not in slow])


# %% minimum
class MinIsrBroker(ShrinkingLeader):
    def on_produce(self, msg):
        if len(self.isr) < MIN_INSYNC_REPLICAS:
            self.reply(msg, "refused", sequence=msg.sequence)
        else:
            super().on_produce(msg)

    def advance_high_watermark(self):
        if len(self.isr) >= MIN_INSYNC_REPLICAS:
            super().advance_high_watermark()


# %% rejoin
class ExpandingLeader(MinIsrBroker):
    def on_fetch(self, msg):
        if msg.epoch == self.epoch:
            follower = msg.src
            if follower not in self.isr and msg.offset >= len(self.log):
                self.propose_isr((*self.isr, follower))
        super().on_fetch(msg)

    def replicated(self):
        followers = {*self.isr, *self.proposed_isr} - {self.name}
        return min((self.fetched[f] for f in followers), default=len(self.log))


# %% repeat
class Broker(ExpandingLeader):
    """Holds an empty fetch until there is a record, and repeats a proposal on its own timer."""

    def begin_epoch(self):
        super().begin_epoch()
        self.parked = {}
        self.cancel_timer("propose")

    def send_records(self, fetch):
        earlier = self.parked.pop(fetch.src, None)
        if earlier is not None:
            super().send_records(earlier)
        if fetch.offset < len(self.log):
            super().send_records(fetch)
        else:
            self.parked[fetch.src] = fetch

    def on_produce(self, msg):
        super().on_produce(msg)
        for fetch in self.parked.values():
            super().send_records(fetch)
        self.parked = {}

    def propose_isr(self, isr):
        if not self.proposed_isr:
            self.proposed_isr = tuple(isr)
            self.on_timer_propose()

    def on_timer_propose(self):
        super().propose_isr(self.proposed_isr)
        self.set_timer("propose", 100)


# %% decide
class DurableController(BaseController):
    def on_alter_isr(self, msg):
        if msg.epoch == self.epoch:
            self.decide(msg.isr)

    def start_epoch(self):
        self.epoch += 1
        self.disk.write("state", (self.epoch, self.isr, self.elr))
        self.disk.sync("state")
        self.announce()


# %% elect
class Controller(DurableController):
    def candidates(self):
        return (*self.isr, *self.elr)

    def set_isr(self, isr):
        if len(isr) >= MIN_INSYNC_REPLICAS:
            self.elr = ()
        else:
            self.elr = tuple(b for b in self.candidates() if b not in isr)
        self.isr = tuple(isr)

    def distrust(self, broker):
        if any(b != broker for b in self.candidates()):
            self.isr = tuple(b for b in self.isr if b != broker)
            self.elr = tuple(b for b in self.elr if b != broker)


# %% report
class Producer(BaseProducer):
    """Fails fast, and resends as soon as it hears of a new leader."""

    def on_role(self, msg):
        before = self.leader
        super().on_role(msg)
        if self.leader != before:
            for sequence in list(self.waiting):
                self.on_timer_retry(sequence)

    def on_refused(self, msg):
        self.refused[msg.sequence].add(msg.re)
        if len(self.refused[msg.sequence]) == self.attempts[msg.sequence]:
            self.report(msg.sequence, "fail")

    def on_timer_timeout(self, sequence):
        self.report(sequence, "unknown")


# %% numbers
NUMBERS = {"records lost": 40, "minutes without writes": 12.9}
