# design: One ordered table of unfinished records, overlapping answers trimmed, and a phase.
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
        if self.epoch and msg.offset <= self.position < msg.next:
            self.waiting += [record for record in msg.records if record[0] >= self.position]
            self.position = msg.next
            self.dispatch()


# %% commit
class CommittingConsumer(CheckingConsumer):
    def on_start(self):
        self.table = {}  # every unfinished offset, in order
        super().on_start()

    def dispatch(self):
        self.table |= dict(self.waiting)
        super().dispatch()

    def record_done(self, offset):
        self.table.pop(offset, None)
        super().record_done(offset)

    def committable(self):
        return next(iter(self.table), self.position)


# %% window
class WindowedConsumer(CommittingConsumer):
    def can_start(self):
        return super().can_start() and self.waiting[0][0] - self.committable() < WINDOW


# %% assign
class AssignedConsumer(WindowedConsumer):
    def on_assigned(self, msg):
        if msg.epoch <= self.epoch:
            return
        self.epoch = msg.epoch
        self.start_at(self.starting_offset(msg))

    def start_at(self, offset):
        self.position, self.waiting, self.running, self.table = offset, [], set(), {}


# %% release
class ReleasingConsumer(AssignedConsumer):
    def on_start(self):
        self.phase = "idle"
        super().on_start()

    def start_at(self, offset):
        super().start_at(offset)
        self.phase = "working"

    def can_start(self):
        return self.phase == "working" and super().can_start()

    def on_revoke(self, msg):
        self.phase = "draining" if self.running else "idle"
        if self.phase == "idle":
            self.send("log", "released", epoch=self.epoch, offset=self.committable())


# %% epoch
class FencedConsumer(ReleasingConsumer):
    def on_revoke(self, msg):
        if msg.epoch == self.epoch:
            super().on_revoke(msg)


# %% reset
class Consumer(FencedConsumer):
    def starting_offset(self, msg):
        start = msg.offset
        if start is None:
            start = msg.first
            self.send("oncall", "reset", offset=start)
        return start
