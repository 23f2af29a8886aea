# design: Snapshots noted by transaction, and a coordinator that saves and then speaks.
# %% precommit
class WritingWorker(WorkerBase):
    def checkpoint(self, n):
        tx = f"{self.name}-{self.epoch}-{n}"
        self.pending[tx] = (n, dict(self.counts))
        self.send("out", "write", tx=tx, results=self.results)
        self.results = []

    def on_written(self, msg):
        if msg.tx in self.pending:
            n, state = self.pending.pop(msg.tx)
            self.send("ctl", "snapshot", epoch=self.epoch, n=n, state=state, tx=msg.tx)


# %% snapshot
class SnapshotWorker(WritingWorker):
    pass


# %% restore
class RestoringWorker(SnapshotWorker):
    def restore(self, state):
        self.counts, self.results = dict(state or {}), []


# %% transaction-id
class EpochWorker(RestoringWorker):
    pass


# %% late-reply
class Worker(EpochWorker):
    def restore(self, state):
        self.counts, self.results, self.pending = dict(state or {}), [], {}


# %% trigger
class TriggeringCoordinator(CoordinatorBase):
    def start_epoch(self):
        self.epoch += 1
        self.save()
        self.snapshots, self.since = {}, self.now
        for node in SOURCES + WORKERS:
            self.send(node, "restore", epoch=self.epoch, state=self.states.get(node))

    def on_snapshot(self, msg):
        if msg.epoch != self.epoch or msg.n != self.completed + 1:
            return
        self.snapshots[msg.src] = msg
        if len(self.snapshots) == 4:
            self.completed += 1
            self.states = {node: part.state for node, part in self.snapshots.items()}
            self.uncommitted += [self.snapshots[worker].tx for worker in WORKERS]
            self.save()
            self.snapshots, self.since = {}, self.now
            self.commit()

    def commit(self):
        for tx in self.uncommitted:
            self.send("out", "commit", tx=tx)

    def tick(self):
        if self.now - self.since >= 100:
            self.start_epoch()
        elif self.now - self.since >= 40:
            self.broadcast(SOURCES, "trigger", epoch=self.epoch, n=self.completed + 1)
        self.commit()

    def on_committed(self, msg):
        if msg.tx in self.uncommitted:
            self.uncommitted.remove(msg.tx)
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
    def on_lost(self, msg):
        if msg.tx in self.uncommitted:
            self.send("oncall", "missing", tx=msg.tx)
            self.uncommitted.remove(msg.tx)
            self.save()
