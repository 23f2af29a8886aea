# design: The steps of the text, one wish per epoch, and fail as soon as every try is refused.
# %% fetch
class Leader(BaseBroker):
    def on_fetch(self, msg):
        if msg.epoch != self.epoch or not self.is_leader:
            return
        self.fetched[msg.src] = max(self.fetched[msg.src], msg.offset)
        self.advance_high_watermark()
        self.send_records(msg)


# %% commit
class AcksAllLeader(Leader):
    def begin_epoch(self):
        super().begin_epoch()
        self.parked = {}

    def acknowledge(self, offset, msg):
        self.parked[msg.sequence] = msg
        self.advance_high_watermark()

    def replicated(self):
        return min([len(self.log), *(self.fetched[other] for other in self.followers_in_sync)])

    def advance_high_watermark(self):
        self.high_watermark = max(self.high_watermark, self.replicated())
        for sequence, _ in self.log[: self.high_watermark]:
            if sequence in self.parked:
                self.reply(self.parked.pop(sequence), "stored", sequence=sequence)


# %% retry
class IdempotentBroker(AcksAllLeader):
    def append(self, msg):
        if all(sequence != msg.sequence for sequence, _ in self.log):
            super().append(msg)
        return [sequence for sequence, _ in self.log].index(msg.sequence)


# %% shrink
class ShrinkingLeader(IdempotentBroker):
    def on_fetch(self, msg):
        if msg.epoch == self.epoch and msg.offset >= len(self.log):
            self.caught_up[msg.src] = self.now
        super().on_fetch(msg)

    def shrink_isr(self):
        recent = [b for b in BROKERS if self.now - self.caught_up[b] < self.lag_max]
        keep = [b for b in self.isr if b == self.name or b in recent]
        if len(keep) < len(self.isr):
            self.propose_isr(keep)


# %% minimum
class MinIsrBroker(ShrinkingLeader):
    def on_produce(self, msg):
        if not self.is_leader or len(self.isr) < MIN_INSYNC_REPLICAS:
            self.reply(msg, "refused", sequence=msg.sequence)
            return
        super().on_produce(msg)

    def advance_high_watermark(self):
        if len(self.isr) >= MIN_INSYNC_REPLICAS:
            super().advance_high_watermark()


# %% rejoin
class ExpandingLeader(MinIsrBroker):
    def on_fetch(self, msg):
        caught_up = msg.epoch == self.epoch and self.is_leader and msg.offset >= len(self.log)
        if caught_up and msg.src not in self.isr and not self.proposed_isr:
            self.propose_isr((*self.isr, msg.src))
        super().on_fetch(msg)

    def shrink_isr(self):
        if self.proposed_isr:
            self.propose_isr(self.proposed_isr)
        else:
            super().shrink_isr()

    def replicated(self):
        others = {*self.isr, *self.proposed_isr} - {self.name}
        return min(self.fetched[other] for other in others)


# %% repeat
class Broker(ExpandingLeader):
    pass


# %% decide
class DurableController(BaseController):
    def on_start(self):
        self.disk.sync()  # a crash may have interrupted a decision
        super().on_start()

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
        return self.isr + self.elr

    def set_isr(self, isr):
        safe, self.isr = self.candidates(), tuple(isr)
        self.elr = tuple(b for b in safe if b not in isr) if len(isr) < MIN_INSYNC_REPLICAS else ()

    def distrust(self, broker):
        if any(other != broker for other in self.isr + self.elr):
            self.isr = tuple(other for other in self.isr if other != broker)
            self.elr = tuple(other for other in self.elr if other != broker)


# %% report
class Producer(Node):
    delivery_timeout = 400

    def on_start(self):
        self.leader, self.epoch, self.count = BROKERS[0], 0, 0
        self.waiting = {}
        self.refusals = set()

    def on_role(self, msg):
        if msg.epoch > self.epoch and msg.isr:
            self.leader, self.epoch = msg.isr[0], msg.epoch

    def on_write(self, msg):
        self.count += 1
        self.waiting[self.count] = [msg, 0]
        self.set_timer("timeout", self.delivery_timeout, sequence=self.count)
        self.on_timer_retry(self.count)

    def on_timer_retry(self, sequence):
        if sequence in self.waiting:
            self.waiting[sequence][1] += 1
            self.send(
                self.leader, "produce", sequence=sequence, value=self.waiting[sequence][0].value
            )
            self.set_timer("retry", 50, sequence=sequence)

    def finish(self, sequence, outcome):
        if sequence in self.waiting:
            self.reply(self.waiting.pop(sequence)[0], outcome)

    def on_stored(self, msg):
        self.finish(msg.sequence, "ok")

    def on_refused(self, msg):
        if msg.sequence in self.waiting and msg.re not in self.refusals:
            self.refusals.add(msg.re)
            self.waiting[msg.sequence][1] -= 1
            if self.waiting[msg.sequence][1] == 0:
                self.finish(msg.sequence, "fail")

    def on_timer_timeout(self, sequence):
        self.finish(sequence, "unknown")
