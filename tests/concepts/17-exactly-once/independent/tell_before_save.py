# misconception: The partitions can get a decision while it is being saved.
# base: solution_a
# part: BasicCoordinator.decide
# rule: 4
# %% append
class BasicPartition(PartitionBase):
    def on_write(self, msg):
        self.records.append((msg.epoch, msg.value))
        self.save()
        self.reply(msg, "written", epoch=msg.epoch)


# %% retry
class DeduplicatingPartition(BasicPartition):
    def on_write(self, msg):
        if (msg.epoch, msg.value) not in self.records:
            self.records.append((msg.epoch, msg.value))
        self.save()  # the result
        self.reply(msg, "written", epoch=msg.epoch)


# %% markers
class MarkedPartition(DeduplicatingPartition):
    def on_marker(self, msg):
        self.markers[msg.epoch] = msg.commit
        self.save()
        self.reply(msg, "marked", epoch=msg.epoch)

    def readable(self):
        return [value for epoch, value in self.records if self.markers.get(epoch)]


# %% stable
class StablePartition(MarkedPartition):
    def last_stable_offset(self):
        for offset, (epoch, _) in enumerate(self.records):
            if epoch not in self.markers:
                return offset
        return len(self.records)

    def readable(self):
        stable = self.records[: self.last_stable_offset()]
        return [value for epoch, value in stable if self.markers[epoch]]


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
        self.send_markers(epoch)
        self.save()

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
        self.ending = {}
        super().on_start()

    def is_confirmed(self, epoch):
        return len(self.confirmed.get(epoch, ())) >= len(PARTITIONS)

    def acknowledge(self, request):
        self.ending[request.epoch] = request
        self.finish(request.epoch)

    def finish(self, epoch):
        if self.is_confirmed(epoch) and epoch in self.ending:
            self.reply(self.ending.pop(epoch), "ended", epoch=epoch)

    def on_marked(self, msg):
        self.confirmed.setdefault(msg.epoch, set()).add(msg.src)
        self.finish(msg.epoch)


# %% resend
class Coordinator(ConfirmingCoordinator):
    def resend_markers(self):
        for epoch in self.decisions:
            if not self.is_confirmed(epoch):
                self.send_markers(epoch)
