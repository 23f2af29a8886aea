"""Generated from course/13-producer-batching.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.producer_batching import cluster


class Producer(cluster.BaseProducer):
    batch_size = 4  # in records; Kafka counts bytes
    linger_ms = 25  # longer than Kafka's 5 ms, so that you can watch
    max_in_flight = 5

    def on_send(self, msg):  # the application calls send()
        if not self.accumulator or self.accumulator[-1].closed:
            self.accumulator.append(self.new_batch())
            self.set_timer("linger", self.linger_ms)
        batch = self.accumulator[-1]
        batch.records.append(msg.record)
        batch.closed = len(batch.records) == self.batch_size
        self.reply(msg, "returned", record=msg.record)
        self.drain()

    def on_timer_linger(self):
        self.drain()

    def is_ready(self, batch):
        return batch.closed or self.now >= batch.created + self.linger_ms

    def drain(self):  # the sender thread's job
        while self.accumulator and self.is_ready(self.accumulator[0]):
            if len(self.in_flight) == self.max_in_flight:
                break
            batch = self.accumulator.pop(0)
            batch.closed = True
            self.in_flight[batch.sequence] = batch
            self.send("b1", "produce", batch=batch.sequence, records=batch.records)

    def on_ack(self, msg):
        if batch := self.in_flight.pop(msg.batch, None):
            self.send("app", "callback", records=batch.records)
            self.drain()

    def on_error(self, msg):  # retry the batch, ahead of any newer ones that are waiting
        if batch := self.in_flight.pop(msg.batch, None):
            self.accumulator = sorted([batch, *self.accumulator])
            self.drain()


class CarefulApplication(cluster.OutboxApplication):
    def on_callback(self, msg):
        self.delete(*msg.records)


class IdempotentBroker(cluster.Broker):
    def append(self, msg):
        if msg.batch > self.next_sequence:  # an earlier batch is missing
            self.reply(msg, "error", batch=msg.batch)
        elif msg.batch < self.next_sequence:  # a retry of a batch that is already stored
            self.reply(msg, "ack", batch=msg.batch)
        else:
            super().append(msg)


class BoundedProducer(Producer):
    buffer_memory = 6  # in records
    max_block_ms = 60_000

    def on_send(self, msg):
        self.blocked[msg.record] = msg
        self.set_timer("max_block", self.max_block_ms, record=msg.record)
        self.admit()

    def admit(self):  # let the oldest calls continue while there is memory
        while self.blocked and self.buffered < self.buffer_memory:
            super().on_send(self.blocked.pop(next(iter(self.blocked))))

    def on_ack(self, msg):
        super().on_ack(msg)
        self.admit()

    def on_timer_max_block(self, record):
        if record in self.blocked:
            self.reply(self.blocked.pop(record), "failed", record=record)


class RetryingProducer(BoundedProducer):
    def drain(self):
        before = set(self.in_flight)
        super().drain()
        for sequence in sorted(self.in_flight.keys() - before):
            self.set_timer("request", 100, sequence=sequence)

    def on_timer_request(self, sequence):
        if batch := self.in_flight.pop(sequence, None):
            self.accumulator = sorted([batch, *self.accumulator])
            self.drain()
