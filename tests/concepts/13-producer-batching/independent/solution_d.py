# design: A queue of open batches, a backoff of 20 ms, and cumulative acknowledgments.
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
    def on_start(self):
        super().on_start()
        self.batches = []  # the accumulator, as batches that are being filled

    def append(self, call):
        if not self.batches or len(self.batches[-1]) == BATCH_SIZE:
            self.batches.append([])
        self.batches[-1].append(call)
        self.reply(call, "returned")

    def is_ready(self):
        # Expired records can shrink the oldest batch, which must not hold back a full one.
        return any(len(batch) == BATCH_SIZE for batch in self.batches)

    def drain(self):
        while self.is_ready():
            self.send_batch(self.batches.pop(0))


# %% linger
class LingeringProducer(BatchingProducer):
    def append(self, call):
        super().append(call)
        self.set_timer("linger", LINGER, call=call.id)

    def on_timer_linger(self, call):
        self.lingered.add(call)
        self.drain()

    def is_ready(self):
        oldest = self.batches[0] if self.batches else []
        return super().is_ready() or any(call.id in self.lingered for call in oldest)


# %% limit
class LimitedProducer(LingeringProducer):
    def is_ready(self):
        return len(self.in_flight) < MAX_IN_FLIGHT and super().is_ready()

    def on_ack(self, msg):
        super().on_ack(msg)
        self.drain()


# %% retry
class RetryingProducer(LimitedProducer):
    def on_timer_timeout(self, seq):
        if seq in self.in_flight:
            self.produce(seq, self.in_flight[seq])

    def on_error(self, msg):
        if msg.seq in self.in_flight:
            self.cancel_timer("timeout", seq=msg.seq)
            self.set_timer("timeout", 20, seq=msg.seq)


# %% block
class BoundedProducer(RetryingProducer):
    def buffered(self):
        return sum(map(len, self.batches)) + sum(map(len, self.in_flight.values()))

    def on_write(self, call):
        self.blocked.append(call)
        self.drain()

    def drain(self):
        while self.blocked and self.buffered() < BUFFER_SIZE:
            self.append(self.blocked.pop(0))
        super().drain()


# %% expire
class ExpiringProducer(BoundedProducer):
    def on_write(self, call):
        self.set_timer("deadline", DELIVERY_TIMEOUT, call=call)
        super().on_write(call)

    def on_timer_deadline(self, call):
        for calls in (self.blocked, *self.batches):
            if call in calls:
                calls.remove(call)
                self.reply(call, "fail")
        self.batches = [batch for batch in self.batches if batch]
        self.drain()


# %% unknown
class ReportingProducer(ExpiringProducer):
    def on_timer_deadline(self, call):
        if any(call in batch for batch in self.in_flight.values()):
            self.reply(call, "unknown")
        super().on_timer_deadline(call)


# %% flush
class Producer(ReportingProducer):
    def on_flush(self, call):
        self.flushes.append(call)
        self.drain()

    def is_ready(self):
        if self.flushes and self.batches:
            return len(self.in_flight) < MAX_IN_FLIGHT
        return super().is_ready()

    def drain(self):
        super().drain()
        while self.flushes and self.buffered() == 0:
            self.reply(self.flushes.pop(), "ok")
