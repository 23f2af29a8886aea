# design: Lists and one timer per record, with a refused batch sent again at once.
# %% send
class BasicProducer(ProducerBase):
    def send_batch(self, batch):
        self.in_flight[self.next_seq] = batch
        self.produce(self.next_seq, batch)
        self.next_seq += 1

    def on_ack(self, msg):
        for call in self.in_flight.pop(msg.seq, []):
            self.reply(call, "ok")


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
    def on_timer_timeout(self, seq):
        if seq in self.in_flight:
            self.produce(seq, self.in_flight[seq])

    def on_error(self, msg):
        self.on_timer_timeout(msg.seq)


# %% block
class BoundedProducer(RetryingProducer):
    def buffered(self):
        return len(self.accumulator) + sum(map(len, self.in_flight.values()))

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
        for calls in (self.blocked, self.accumulator):
            if call in calls:
                calls.remove(call)
                self.reply(call, "fail")
        self.drain()


# %% unknown
class ReportingProducer(ExpiringProducer):
    def on_timer_deadline(self, call):
        super().on_timer_deadline(call)
        for batch in self.in_flight.values():
            for other in batch:
                if other.id == call.id:
                    self.reply(other, "unknown")


# %% flush
class Producer(ReportingProducer):
    def on_flush(self, call):
        self.flushes.append(call)
        self.drain()

    def is_ready(self):
        if not self.accumulator or len(self.in_flight) >= MAX_IN_FLIGHT:
            return False
        return bool(self.flushes) or super().is_ready()

    def drain(self):
        super().drain()
        if not (self.blocked or self.accumulator or self.in_flight):
            while self.flushes:
                self.reply(self.flushes.pop(0), "ok")
