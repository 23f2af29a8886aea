# about: A right answer built in another way: records are added up for the barrier that follows them, so no log waits, and two files take turns instead of a rename.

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
        self.parts = {}  # by log: the sums between each two barriers, and the barrier after them
        self.open = {}  # by log: the sums since its last barrier
        super().on_start()

    def receive(self, log, entry):
        if entry.key != BARRIER:
            part = self.open.setdefault(log, {})
            part[entry.key] = part.get(entry.key, 0) + entry.value
            return
        self.parts.setdefault(log, []).append((self.open.pop(log, {}), entry))
        if all(self.parts.get(name) for name in self.inputs):
            for name in self.inputs:
                part, barrier = self.parts[name].pop(0)
                for key, more in part.items():
                    self.sums[key] = self.sums.get(key, 0) + more
                self.offsets[name] = barrier.offset  # so a restart reads this barrier again
            self.snapshot(entry.value)


# %% offsets
class ReportingOperator(AligningOperator):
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
    pass


# %% resync
class Operator(RepeatingOperator):
    pass


# %% numbers
NUMBERS = {"average delay": 53, "longest interval": 100}
