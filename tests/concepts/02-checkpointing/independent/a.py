# design: Entries wait in a list per log, and a checkpoint is written aside, synced and renamed.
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
        self.held = {}
        super().on_start()

    def receive(self, log, entry):
        if log in self.arrived:
            self.held.setdefault(log, []).append(entry)
        else:
            super().receive(log, entry)

    def unblock_all(self):
        super().unblock_all()
        held, self.held = self.held, {}
        for name, entries in held.items():
            for entry in entries:
                self.receive(name, entry)


# %% offsets
class ReportingOperator(AligningOperator):
    def receive(self, log, entry):
        if log not in self.arrived:
            self.offsets[log] = entry.offset + 1
        super().receive(log, entry)

    def announce(self, n):
        super().announce(n)
        self.send("coord", "saved", n=n, offsets=dict(self.offsets))


# %% restore
class RestoringOperator(ReportingOperator):
    def snapshot(self, n):
        self.replace_file("checkpoint", pack(n, self.sums, self.offsets))
        super().snapshot(n)

    def load(self):
        return unpack(self.disk.read("checkpoint")) or (0, {}, {"a": 0, "b": 0})


# %% sync
class SyncingOperator(RestoringOperator):
    def replace_file(self, name, data):
        self.disk.write(name, data)
        self.disk.sync(name)


# %% rename
class AtomicOperator(SyncingOperator):
    def replace_file(self, name, data):
        super().replace_file("new", data)
        self.disk.rename("new", name)
        self.disk.sync(name)


# %% repeat
class RepeatingOperator(AtomicOperator):
    def after_restore(self, n):
        if n:
            self.announce(n)


# %% resync
class Operator(RepeatingOperator):
    def after_restore(self, n):
        if n:
            self.disk.sync("checkpoint")  # the name may be only in the page cache
        super().after_restore(n)
