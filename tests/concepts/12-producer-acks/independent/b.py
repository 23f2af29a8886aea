# design: An indexed leader gives each try one durable verdict; the producer retries to the end.
# %% fetch
class Leader(BaseBroker):
    lag_max = 150

    def begin_epoch(self):
        self.parked = []
        self.fetched = dict.fromkeys(BROKERS, 0)
        self.caught_up = dict.fromkeys(BROKERS, self.now)
        self.places = {sequence: place for place, (sequence, _) in enumerate(self.log)}
        self.verdicts = dict(self.disk.read("verdicts", default=[]))

    def on_produce(self, msg):
        able = self.leader == self.name and len(self.isr) >= MIN_INSYNC_REPLICAS
        if msg.id not in self.verdicts:  # copies of one try must not be judged differently
            self.verdicts[msg.id] = able
            self.disk.append("verdicts", (msg.id, able))
        self.disk.sync("verdicts")
        if not self.verdicts[msg.id]:
            self.reply(msg, "refused", sequence=msg.sequence)
        elif able:
            if msg.sequence not in self.places:
                self.places[msg.sequence] = len(self.log)
                self.append(msg)
            self.parked.append((self.places[msg.sequence], msg))
            self.advance_high_watermark()

    def wish(self, isr):
        wanted = self.proposed_isr or tuple(isr)
        if wanted != tuple(self.isr):
            self.propose_isr(wanted)

    def on_fetch(self, msg):
        if (msg.epoch, self.leader) != (self.epoch, self.name):
            return
        self.fetched[msg.src] = max(self.fetched[msg.src], msg.offset)
        if msg.offset == len(self.log):
            self.caught_up[msg.src] = self.now
            if msg.src not in self.isr:
                self.wish([*self.isr, msg.src])
        self.advance_high_watermark()
        self.send_records(msg)

    def advance_high_watermark(self):
        self.fetched[self.name] = len(self.log)
        lists = [self.isr, self.proposed_isr] if self.proposed_isr else [self.isr]
        if all(len(names) >= MIN_INSYNC_REPLICAS for names in lists):
            self.high_watermark = max(
                self.high_watermark, min(self.fetched[b] for names in lists for b in names)
            )
        for place, msg in self.parked:
            if place < self.high_watermark:
                self.reply(msg, "stored", sequence=msg.sequence)
        self.parked = [(place, msg) for place, msg in self.parked if place >= self.high_watermark]

    def shrink_isr(self):
        self.caught_up[self.name] = self.now
        self.wish(b for b in self.isr if self.now - self.caught_up[b] <= self.lag_max)


# %% commit
class AcksAllLeader(Leader):
    pass


# %% retry
class IdempotentBroker(AcksAllLeader):
    pass


# %% shrink
class ShrinkingLeader(IdempotentBroker):
    pass


# %% minimum
class MinIsrBroker(ShrinkingLeader):
    pass


# %% rejoin
class ExpandingLeader(MinIsrBroker):
    pass


# %% repeat
class Broker(ExpandingLeader):
    pass


# %% decide
class DurableController(BaseController):
    def on_start(self):
        self.disk.sync()
        super().on_start()

    def without(self, names, gone):
        return tuple(name for name in names if name not in gone)

    def on_alter_isr(self, msg):
        if msg.epoch != self.epoch:
            self.send(msg.src, "role", epoch=self.epoch, isr=self.isr)
        else:
            self.decide(msg.isr)

    def distrust(self, broker):
        isr, elr = self.without(self.isr, [broker]), self.without(self.elr, [broker])
        if isr or elr:
            self.isr, self.elr = isr, elr

    def decide(self, isr):
        safe = [*self.isr, *self.elr]
        if not isr:
            isr = next(([name] for name in safe if name in self.alive), [])
        state = (
            self.epoch + 1,
            tuple(isr),
            self.without(safe, isr) if len(isr) < MIN_INSYNC_REPLICAS else (),
        )
        self.disk.write("state", state)
        self.disk.sync("state")
        self.epoch, self.isr, self.elr = state
        self.announce()


# %% elect
class Controller(DurableController):
    pass


# %% report
class Producer(Node):
    delivery_timeout = 400

    def on_start(self):
        self.leader, self.epoch, self.count = BROKERS[0], 0, 0
        self.waiting = {}
        self.refusals = {}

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
        if msg.sequence in self.waiting:
            self.refusals.setdefault(msg.sequence, set()).add(msg.re)

    def on_timer_timeout(self, sequence):
        refused = self.refusals.pop(sequence, ())
        if sequence in self.waiting:
            self.finish(
                sequence, "fail" if len(refused) == self.waiting[sequence][1] else "unknown"
            )
