# design: States as sorted pairs, snapshots filed by epoch and number, and commits forgotten lazily.
# %% precommit
class WritingWorker(WorkerBase):
    def transaction(self, n):
        return f"{self.name}-{self.epoch}-{n}"

    def restore(self, state):
        self.counts = {card: count for card, count in state or ()}
        self.results = []
        self.pending.clear()

    def checkpoint(self, n):
        results, self.results = self.results, []
        self.pending[n] = sorted(self.counts.items())
        self.send("out", "write", tx=self.transaction(n), results=results)

    def on_written(self, msg):
        n = int(msg.tx.rsplit("-", 1)[1])
        if msg.tx == self.transaction(n) and n in self.pending:
            self.send(
                "ctl", "snapshot", epoch=self.epoch, n=n, state=self.pending.pop(n), tx=msg.tx
            )


# %% snapshot
class SnapshotWorker(WritingWorker):
    pass


# %% restore
class RestoringWorker(SnapshotWorker):
    pass


# %% transaction-id
class EpochWorker(RestoringWorker):
    pass


# %% late-reply
class Worker(EpochWorker):
    pass


# %% trigger
class TriggeringCoordinator(CoordinatorBase):
    def next_round(self):
        self.save()
        self.snapshots = {}
        self.begins, self.deadline = self.now + 40, self.now + 100

    def start_epoch(self):
        self.epoch += 1
        self.next_round()
        for node in (*WORKERS, *SOURCES):
            self.send(node, "restore", epoch=self.epoch, state=self.states.get(node))

    def on_snapshot(self, msg):
        self.snapshots.setdefault((msg.epoch, msg.n), {})[msg.src] = (msg.state, msg.tx)
        parts = self.snapshots.get((self.epoch, self.completed + 1), {})
        if set(parts) == {*SOURCES, *WORKERS}:
            self.states = {node: state for node, (state, _) in parts.items()}
            self.uncommitted = self.uncommitted + [tx for _, tx in parts.values() if tx]
            self.completed += 1
            self.next_round()

    def tick(self):
        for tx in self.uncommitted:
            self.send("out", "commit", tx=tx)
        if self.now >= self.deadline:
            self.start_epoch()
        elif self.begins is not None and self.now >= self.begins:
            self.begins = None
            for source in SOURCES:
                self.send(source, "trigger", epoch=self.epoch, n=self.completed + 1)

    def on_committed(self, msg):
        self.uncommitted = [tx for tx in self.uncommitted if tx != msg.tx]

    def on_lost(self, msg):
        if msg.tx in self.uncommitted:
            self.send("oncall", "missing", tx=msg.tx)
            self.uncommitted = [tx for tx in self.uncommitted if tx != msg.tx]
            self.save()


# %% complete
class CompletingCoordinator(TriggeringCoordinator):
    pass


# %% timeout
class RestoringCoordinator(CompletingCoordinator):
    pass


# %% stale
class CheckingCoordinator(RestoringCoordinator):
    pass


# %% retry
class RetryingCoordinator(CheckingCoordinator):
    pass


# %% save-checkpoint
class SavingCoordinator(RetryingCoordinator):
    pass


# %% save-epoch
class DurableCoordinator(SavingCoordinator):
    pass


# %% report
class Coordinator(DurableCoordinator):
    pass
