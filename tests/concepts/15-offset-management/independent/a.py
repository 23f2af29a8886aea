# design: A queue of waiting records and a set of running ones, whose minimum is committed.
# %% process
class BasicConsumer(ConsumerBase):
    def on_records(self, msg):
        self.waiting += msg.records
        self.position = msg.next
        self.dispatch()

    def dispatch(self):
        while self.can_start():
            self.start(self.waiting.pop(0))


# %% stale
class CheckingConsumer(BasicConsumer):
    def on_records(self, msg):
        if msg.offset == self.position:
            super().on_records(msg)


# %% commit
class CommittingConsumer(CheckingConsumer):
    def committable(self):
        return min([self.position, *self.running, *(offset for offset, _ in self.waiting)])


# %% window
class WindowedConsumer(CommittingConsumer):
    def can_start(self):
        if not super().can_start():
            return False
        return not self.waiting[0][0] >= self.committable() + WINDOW


# %% assign
class AssignedConsumer(WindowedConsumer):
    def on_assigned(self, msg):
        if msg.epoch > self.epoch:
            self.epoch = msg.epoch
            self.start_at(self.starting_offset(msg))

    def start_at(self, offset):
        self.position = offset
        self.waiting = []
        self.running = set()


# %% release
class ReleasingConsumer(AssignedConsumer):
    def on_revoke(self, msg):
        self.revoked = True
        if not self.running:
            self.send("log", "released", epoch=self.epoch, offset=self.committable())

    def can_start(self):
        return not self.revoked and super().can_start()

    def start_at(self, offset):
        super().start_at(offset)
        self.revoked = False


# %% epoch
class FencedConsumer(ReleasingConsumer):
    def on_revoke(self, msg):
        if msg.epoch == self.epoch:
            super().on_revoke(msg)


# %% reset
class Consumer(FencedConsumer):
    def starting_offset(self, msg):
        if msg.offset is not None:
            return msg.offset
        self.send("oncall", "reset", offset=msg.first)
        return msg.first
