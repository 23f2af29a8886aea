# design: All entries pass through queues, and checkpoints alternate between two checksummed files.
# %% add
class BasicOperator(OperatorBase):
    def process(self, log, record):
        self.sums[record.key] = self.sums.get(record.key, 0) + record.value

    def announce(self, n):
        self.send("sink", "barrier", n=n, sums=dict(self.sums))


# %% wait
class WaitingOperator(BasicOperator):
    def handle_barrier(self, log, barrier):
        self.arrived.add(log)
        if self.arrived == set(self.inputs):
            self.snapshot(barrier.value)
            self.unblock_all()


# %% align
class AligningOperator(WaitingOperator):
    def on_start(self):
        self.queues = {log: [] for log in self.inputs}
        super().on_start()

    def receive(self, log, entry):
        self.queues[log].append(entry)
        while self.drain():
            barriers = {name: queue.pop(0) for name, queue in self.queues.items()}
            for name, barrier in barriers.items():
                self.handle_barrier(name, barrier)

    def drain(self):
        for name, queue in self.queues.items():
            while queue and queue[0].key != BARRIER:
                self.process(name, queue.pop(0))
        return all(self.queues.values())


# %% offsets
class ReportingOperator(AligningOperator):
    def handle_barrier(self, log, barrier):
        self.offsets[log] = barrier.offset + 1
        super().handle_barrier(log, barrier)

    def announce(self, n):
        super().announce(n)
        self.send("coord", "saved", n=n, offsets=dict(self.offsets))


# %% restore
class RestoringOperator(ReportingOperator):
    def slot(self, n):
        return f"checkpoint-{n % 2}"

    def snapshot(self, n):
        self.replace_file(self.slot(n), pack(n, self.sums, self.offsets))
        self.announce(n)

    def load(self):
        found = [unpack(self.disk.read(self.slot(n))) for n in (0, 1)]
        whole = [checkpoint for checkpoint in found if checkpoint is not None]
        return max(whole, key=lambda c: c[0], default=super().load())


# %% sync
class SyncingOperator(RestoringOperator):
    def replace_file(self, name, data):
        self.disk.write(name, data)
        self.disk.sync(name)


# %% rename
class AtomicOperator(SyncingOperator):
    pass


# %% repeat
class RepeatingOperator(AtomicOperator):
    def after_restore(self, n):
        if n > 0:
            self.announce(n)


# %% resync
class Operator(RepeatingOperator):
    def after_restore(self, n):
        if n > 0:
            self.disk.sync(self.slot(n))
            self.announce(n)
