# design: A table of open calls, a room counter, cumulative acknowledgments and back-off on refusal.
# %% send
class BasicProducer(ProducerBase):
    def send_batch(self, batch):
        seq, self.next_seq = self.next_seq, self.next_seq + 1
        self.in_flight[seq] = batch
        self.produce(seq, batch)

    def on_ack(self, msg):
        for seq in [seq for seq in self.in_flight if seq <= msg.seq]:
            self.cancel_timer("timeout", seq=seq)
            for call in self.in_flight.pop(seq):
                self.settle(call, "ok")

    def settle(self, call, outcome):
        self.reply(call, outcome)


# %% batch
class BatchingProducer(BasicProducer):
    def append(self, call):
        self.accumulator.append(call)
        self.reply(call, "returned")

    def is_ready(self):
        return len(self.accumulator) >= BATCH_SIZE

    def drain(self):
        while self.is_ready():
            self.send_batch(self.accumulator[:BATCH_SIZE])
            del self.accumulator[:BATCH_SIZE]


# %% linger
class LingeringProducer(BatchingProducer):
    def append(self, call):
        super().append(call)
        self.set_timer("linger", LINGER, call=call)

    def on_timer_linger(self, call):
        self.lingered.add(call.id)
        self.drain()

    def is_ready(self):
        if self.accumulator and self.accumulator[0].id in self.lingered:
            return True
        return super().is_ready()


# %% limit
class LimitedProducer(LingeringProducer):
    def is_ready(self):
        return len(self.in_flight) < MAX_IN_FLIGHT and super().is_ready()

    def on_ack(self, msg):
        super().on_ack(msg)
        self.drain()


# %% retry
class RetryingProducer(LimitedProducer):
    def on_start(self):
        super().on_start()
        self.pause = {}

    def on_timer_timeout(self, seq):
        if self.needs_retry(seq):
            self.produce(seq, self.in_flight[seq])

    def needs_retry(self, seq):
        return seq in self.in_flight

    def on_error(self, msg):
        if msg.seq in self.in_flight:
            self.pause[msg.seq] = min(2 * self.pause.get(msg.seq, 2), 16)
            self.set_timer("timeout", self.pause[msg.seq], seq=msg.seq)


# %% block
class BoundedProducer(RetryingProducer):
    def on_start(self):
        super().on_start()
        self.open, self.used = {}, 0

    def buffered(self):
        return self.used

    def settle(self, call, outcome):
        self.used -= outcome == "ok"
        if call.id in self.open:
            self.reply(self.open.pop(call.id), outcome)

    def on_write(self, call):
        self.open[call.id] = call
        self.blocked.append(call)
        self.drain()

    def drain(self):
        for call in self.blocked[: BUFFER_SIZE - self.used]:
            self.blocked.remove(call)
            self.used += 1
            self.append(call)
        super().drain()


# %% expire
class ExpiringProducer(BoundedProducer):
    def on_write(self, call):
        self.set_timer("deadline", DELIVERY_TIMEOUT, call=call)
        super().on_write(call)

    def on_timer_deadline(self, call):
        if call in self.blocked:
            self.blocked.remove(call)
            self.settle(call, "fail")
        elif call in self.accumulator:
            self.accumulator.remove(call)
            self.used -= 1
            self.settle(call, "fail")
        self.drain()


# %% unknown
class ReportingProducer(ExpiringProducer):
    def on_timer_deadline(self, call):
        super().on_timer_deadline(call)
        self.settle(call, "unknown")


# %% flush
class Producer(ReportingProducer):
    def on_flush(self, call):
        self.flushes.append(call)
        self.drain()

    def is_ready(self):
        if self.flushes and self.accumulator:
            return len(self.in_flight) < MAX_IN_FLIGHT
        return super().is_ready()

    def drain(self):
        super().drain()
        while self.flushes and self.buffered() == 0:
            self.reply(self.flushes.pop(), "ok")
