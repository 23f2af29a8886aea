# design: Each node saves before it answers, and the lease runs from the second newest vote.
# %% append
class AppendingStorage(StorageBase):
    def on_open(self, msg):
        if msg.epoch < self.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
            return
        self.epoch = msg.epoch
        self.save()
        self.reply(msg, "log", epoch=msg.epoch, log=self.log)

    def on_append(self, msg):
        if msg.epoch >= self.epoch and msg.value not in self.log:
            self.log += (msg.value,)
        self.on_open(msg)


# %% fence
class FencedStorage(AppendingStorage):
    pass


# %% open
class Storage(FencedStorage):
    pass


# %% vote
class VotingMonitor(MonitorBase):
    def on_request_vote(self, msg):
        again = (msg.epoch, msg.src) == (self.epoch, self.holder)
        if not again:
            if msg.epoch <= self.epoch or self.now < self.vote_until:
                self.reply(msg, "refused", epoch=self.epoch)
                return
            self.epoch, self.holder = msg.epoch, msg.src
            self.save()
        self.vote_until = self.now + LEASE
        self.reply(msg, "vote", epoch=msg.epoch, sent=msg.sent)


# %% expire
class ExpiringMonitor(VotingMonitor):
    pass


# %% restart
class Monitor(ExpiringMonitor):
    def on_start(self):
        super().on_start()
        first = self.epoch == 0
        if not first:
            self.vote_until = self.now + LEASE


# %% lease
class LeasedServer(ServerBase):
    def on_vote(self, msg):
        if msg.epoch != self.epoch:
            return
        self.highest_epoch = max(self.highest_epoch, msg.epoch)  # never begin anew in a used epoch
        self.votes[msg.src] = max(msg.sent, self.votes.get(msg.src, msg.sent))
        if len(self.votes) >= 2:
            self.lease_until = sorted(self.votes.values())[-2] + LEASE
        if self.now < self.lease_until and self.log is None:
            self.send("storage", "open", epoch=self.epoch)

    def on_read(self, msg):
        if self.is_leader:
            self.reply(msg, "ok", value=self.log)
        else:
            self.reply(msg, "fail")


# %% write
class WritingServer(LeasedServer):
    def on_write(self, msg):
        if not self.is_leader:
            self.reply(msg, "fail")
            return
        self.waiting[msg.value] = msg
        self.send("storage", "append", epoch=self.epoch, value=msg.value)

    def on_log(self, msg):
        if msg.epoch != self.epoch:
            return
        self.update_log(msg)
        for value in self.log:
            if value in self.waiting:
                self.reply(self.waiting.pop(value), "ok")


# %% late-votes
class EpochServer(WritingServer):
    pass


# %% late-logs
class Server(EpochServer):
    def update_log(self, msg):
        if msg.epoch != self.epoch:
            return
        if self.log is None or len(msg.log) > len(self.log):
            self.log = tuple(msg.log)
