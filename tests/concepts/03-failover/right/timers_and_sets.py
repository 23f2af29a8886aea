# about: A right answer built in another way: timers say when a vote is over, and each round of questions is counted by itself.

# %% append
class AppendingStorage(StorageBase):
    """Answers both questions in one place."""

    def on_open(self, msg):
        self.answer(msg, ())

    def on_append(self, msg):
        self.answer(msg, (msg.value,))

    def answer(self, msg, values):
        if self.epoch > msg.epoch:
            return self.reply(msg, "fenced", epoch=self.epoch)
        new = tuple(value for value in values if value not in self.log)
        if new or msg.epoch > self.epoch:
            self.epoch, self.log = msg.epoch, self.log + new
            self.save()
        self.reply(msg, "log", epoch=self.epoch, log=self.log)


# %% fence
class FencedStorage(AppendingStorage):
    pass


# %% open
class Storage(FencedStorage):
    pass


# %% vote
class VotingMonitor(MonitorBase):
    """A timer brings the vote back."""

    def on_start(self):
        super().on_start()
        first = self.epoch == 0
        self.lent = not first
        self.set_timer("over", LEASE)

    def on_timer_over(self):
        self.lent = False

    def on_request_vote(self, msg):
        if msg.epoch > self.epoch and not self.lent:
            self.epoch, self.holder = msg.epoch, msg.src
            self.save()
        if (msg.epoch, msg.src) != (self.epoch, self.holder):
            return self.reply(msg, "refused", epoch=self.epoch)
        self.lent = True
        self.set_timer("over", LEASE)
        self.reply(msg, "vote", epoch=msg.epoch, sent=msg.sent)


# %% expire
class ExpiringMonitor(VotingMonitor):
    pass


# %% restart
class Monitor(ExpiringMonitor):
    pass


# %% lease
class LeasedServer(ServerBase):
    """Counts the answers to each round of questions."""

    def on_vote(self, msg):
        if msg.epoch == self.epoch:
            self.votes.setdefault(msg.sent, set()).add(msg.src)
            if len(self.votes[msg.sent]) == 2:
                self.lease_until = max(self.lease_until, msg.sent + LEASE)
                if self.log is None:
                    self.send("storage", "open", epoch=self.epoch)

    def on_read(self, msg):
        self.reply(msg, "ok" if self.is_leader else "fail", value=self.log)


# %% write
class WritingServer(LeasedServer):
    def on_write(self, msg):
        if not self.is_leader:
            return self.reply(msg, "fail")
        self.waiting.setdefault(msg.value, []).append(msg)
        self.send("storage", "append", epoch=self.epoch, value=msg.value)

    def on_log(self, msg):
        if msg.epoch == self.epoch:
            self.log = max(self.log or (), msg.log, key=len)
        for value in [value for value in self.waiting if value in msg.log]:
            for request in self.waiting.pop(value):
                self.reply(request, "ok")


# %% late-votes
class EpochServer(WritingServer):
    pass


# %% late-logs
class Server(EpochServer):
    pass


# %% numbers
NUMBERS = {
    "seconds without writes": 40.5,
    "writes lost": 300,
}
