# design: A set of owed marks, parked end requests, one save per begin, and repeats recognized.
# %% append
class BasicPartition(PartitionBase):
    def on_write(self, msg):
        self.records.append((msg.epoch, msg.value))
        self.save()
        self.reply(msg, "written", epoch=msg.epoch)


# %% retry
class DeduplicatingPartition(BasicPartition):
    def on_start(self):
        super().on_start()
        self.seen = {epoch for epoch, _ in self.records}
        self.disk.sync()

    def on_write(self, msg):
        if msg.epoch not in self.seen and msg.epoch not in self.markers:
            self.seen.add(msg.epoch)
            self.records.append((msg.epoch, msg.value))
            self.save()
        self.reply(msg, "written", epoch=msg.epoch)


# %% markers
class MarkedPartition(DeduplicatingPartition):
    def on_marker(self, msg):
        if msg.epoch not in self.markers:
            self.markers[msg.epoch] = msg.commit
            self.save()
        self.reply(msg, "marked", epoch=msg.epoch)

    def readable(self):
        return [value for epoch, value in self.records if self.markers.get(epoch, False)]


# %% stable
class StablePartition(MarkedPartition):
    def last_stable_offset(self):
        undecided = [i for i, (epoch, _) in enumerate(self.records) if epoch not in self.markers]
        return min(undecided, default=len(self.records))

    def readable(self):
        return [v for epoch, v in self.records[: self.last_stable_offset()] if self.markers[epoch]]


# %% fence
class Partition(StablePartition):
    def on_write(self, msg):
        if self.markers.get(msg.epoch, True):
            return super().on_write(msg)
        self.reply(msg, "fenced", epoch=msg.epoch)


# %% commit
class BasicCoordinator(CoordinatorBase):
    def on_begin(self, msg):
        self.epoch += 1
        self.save()
        self.reply(msg, "begun", epoch=self.epoch)

    def decide(self, epoch, commit):
        self.decisions[epoch] = commit
        self.save()
        self.send_markers(epoch)

    def on_end_txn(self, msg):
        self.decide(msg.epoch, True)
        self.acknowledge(msg)


# %% abort
class AbortingCoordinator(BasicCoordinator):
    def on_start(self):
        self.granted = {}
        super().on_start()

    def decide(self, epoch, commit):
        if epoch in self.decisions:
            return
        super().decide(epoch, commit)

    def on_begin(self, msg):
        key = (msg.src, msg.id)
        if key not in self.granted:
            before, self.epoch = self.epoch, self.epoch + 1
            if before and before not in self.decisions:
                self.decide(before, False)  # saves the new epoch too
            else:
                self.save()
            self.granted[key] = self.epoch
        self.reply(msg, "begun", epoch=self.granted[key])

    def on_end_txn(self, msg):
        self.decide(msg.epoch, True)
        if not self.decisions[msg.epoch]:
            return self.reply(msg, "fenced", epoch=msg.epoch)
        self.acknowledge(msg)


# %% confirm
class ConfirmingCoordinator(AbortingCoordinator):
    def on_start(self):
        self.owed, self.parked = set(), {}
        super().on_start()
        self.owed = {(epoch, name) for epoch in self.decisions for name in PARTITIONS}

    def send_markers(self, epoch):
        self.owed.update((epoch, name) for name in PARTITIONS)
        super().send_markers(epoch)

    def is_confirmed(self, epoch):
        return not any((epoch, name) in self.owed for name in PARTITIONS)

    def acknowledge(self, request):
        self.parked[request.epoch] = request
        self.release(request.epoch)

    def release(self, epoch):
        if epoch in self.parked and self.is_confirmed(epoch):
            self.reply(self.parked.pop(epoch), "ended", epoch=epoch)

    def on_marked(self, msg):
        self.owed.discard((msg.epoch, msg.src))
        self.release(msg.epoch)


# %% resend
class Coordinator(ConfirmingCoordinator):
    def resend_markers(self):
        for epoch, name in sorted(self.owed):
            self.send(name, "marker", epoch=epoch, commit=self.decisions[epoch])
