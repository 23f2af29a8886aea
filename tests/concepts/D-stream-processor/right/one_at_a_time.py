# about: keeps snapshots by epoch and checkpoint, and commits one transaction at a time
# %% precommit
class WritingWorker(WorkerBase):
    def restore(self, state):
        self.results = []
        self.counts = {} if state is None else dict(state)

    def checkpoint(self, n):
        tx = repr([self.epoch, n, self.name])
        state = tuple(self.counts.items())
        self.pending[tx] = {"epoch": self.epoch, "n": n, "state": state, "tx": tx}
        results, self.results = self.results, []
        self.send("out", "write", tx=tx, results=results)

    def on_written(self, msg):
        if msg.tx in self.pending:
            self.send("ctl", "snapshot", **self.pending[msg.tx])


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
    def start_epoch(self):
        self.epoch, self.due, self.asked = self.epoch + 1, self.now + 100, False
        self.save()
        for node, state in (self.states or dict.fromkeys([*WORKERS, *SOURCES])).items():
            self.send(node, "restore", epoch=self.epoch, state=state)

    def tick(self):
        if self.now > self.due:
            self.start_epoch()
        if self.now > self.due - 60 and not self.asked:
            self.asked = True
            for source in SOURCES:
                self.send(source, "trigger", n=self.completed + 1, epoch=self.epoch)
        if self.uncommitted:
            self.send("out", "commit", tx=self.uncommitted[0])

    def on_snapshot(self, msg):
        mine = self.snapshots.setdefault((msg.epoch, msg.n), {})
        mine[msg.src] = msg.state, msg.tx
        if len(mine) == 4 and msg.epoch == self.epoch and msg.n > self.completed:
            self.completed, self.due, self.asked = msg.n, self.now + 100, False
            self.states = {node: state for node, (state, _) in mine.items()}
            self.uncommitted.extend(mine[worker][1] for worker in WORKERS)
            self.save()

    def on_committed(self, msg):
        if self.uncommitted[:1] == [msg.tx]:
            self.uncommitted.pop(0)
            self.tick()

    def on_lost(self, msg):
        if self.uncommitted[:1] == [msg.tx]:
            self.send("oncall", "missing", tx=self.uncommitted.pop(0))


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


# %% numbers
NUMBERS = {
    "payments counted again": 5000,
    "seconds until given up": 912,
}
