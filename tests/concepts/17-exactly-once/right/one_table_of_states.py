# about: A right answer built in another way: logs keep a table by transaction, the coordinator a state for each.
# %% append
class BasicPartition(PartitionBase):
    def on_write(self, msg):
        self.records.append((msg.epoch, msg.value))
        self.save()
        self.reply(msg, "written", epoch=msg.epoch)


# %% retry
class DeduplicatingPartition(BasicPartition):
    def on_write(self, msg):
        if any(epoch == msg.epoch for epoch, _ in self.records):
            self.reply(msg, "written", epoch=msg.epoch)
        else:
            super().on_write(msg)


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
        if self.markers.get(msg.epoch) is False:
            self.reply(msg, "fenced", epoch=msg.epoch)
        else:
            super().on_write(msg)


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
    def decide(self, epoch, commit):
        if epoch not in self.decisions:
            super().decide(epoch, commit)

    def on_begin(self, msg):
        if self.epoch > 0:
            self.decide(self.epoch, False)
        super().on_begin(msg)

    def on_end_txn(self, msg):
        self.decide(msg.epoch, True)
        if self.decisions[msg.epoch]:
            self.acknowledge(msg)
        else:
            self.reply(msg, "fenced", epoch=msg.epoch)


# %% confirm
class ConfirmingCoordinator(AbortingCoordinator):
    def on_start(self):
        self.left, self.wanted = {}, {}  # by epoch: the partitions to confirm it; its request
        super().on_start()

    def missing(self, epoch):
        return self.left.setdefault(epoch, [*PARTITIONS])

    def is_confirmed(self, epoch):
        return not self.missing(epoch)

    def acknowledge(self, request):
        if self.missing(request.epoch):
            self.wanted[request.epoch] = request
        else:
            super().acknowledge(request)

    def on_marked(self, msg):
        if msg.src in self.missing(msg.epoch):
            self.left[msg.epoch].remove(msg.src)
        if msg.epoch in self.wanted:
            self.acknowledge(self.wanted.pop(msg.epoch))


# %% resend
class Coordinator(ConfirmingCoordinator):
    def resend_markers(self):
        for epoch in self.decisions:
            if not self.is_confirmed(epoch):
                self.send_markers(epoch)


# %% numbers
NUMBERS = {
    "crashes that double results": 4,
}


# %% choices
CHOICES = {
    "transaction.timeout.ms": "longer than the longest outage",
}
