# design: Nodes save only what changed, and the leader resends its appends with backoff.
# %% append
class AppendingStorage(StorageBase):
    def on_start(self):
        super().on_start()
        self.durable = None  # the state that is known to be synced

    def serve(self, msg, values):
        if msg.epoch < self.epoch:
            self.reply(msg, "fenced", epoch=self.epoch)
            return
        self.epoch = msg.epoch
        self.log += tuple(value for value in values if value not in self.log)
        if self.durable != (self.epoch, self.log):
            self.save()
            self.durable = (self.epoch, self.log)
        self.reply(msg, "log", epoch=msg.epoch, log=self.log)

    def on_append(self, msg):
        self.serve(msg, (msg.value,))


# %% fence
class FencedStorage(AppendingStorage):
    pass


# %% open
class Storage(FencedStorage):
    def on_open(self, msg):
        self.serve(msg, ())


# %% vote
class VotingMonitor(MonitorBase):
    def on_start(self):
        super().on_start()
        self.durable = None

    def may_have(self, server, epoch):
        if epoch == self.epoch:
            return server == self.holder
        return epoch > self.epoch and self.now >= self.vote_until

    def on_request_vote(self, msg):
        if not self.may_have(msg.src, msg.epoch):
            self.reply(msg, "refused", epoch=self.epoch, sent=msg.sent)
            return
        self.epoch, self.holder = msg.epoch, msg.src
        if self.durable != (self.epoch, self.holder):
            self.save()
            self.durable = (self.epoch, self.holder)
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
        self.vote_until = self.now if first else self.now + LEASE


# %% lease
class LeasedServer(ServerBase):
    def on_vote(self, msg):
        if msg.epoch != self.epoch or msg.sent + LEASE <= self.now:
            return
        self.highest_epoch = max(self.highest_epoch, self.epoch)
        if msg.src not in self.votes or msg.sent > self.votes[msg.src]:
            self.votes[msg.src] = msg.sent
        others = [sent for name, sent in self.votes.items() if name != msg.src]
        if others:
            self.lease_until = max(self.lease_until, min(msg.sent, max(others)) + LEASE)
        if self.log is None and self.now < self.lease_until:
            self.send("storage", "open", epoch=self.epoch)

    def refuses(self, msg):
        if self.is_leader:
            return False
        self.reply(msg, "fail")
        return True

    def on_read(self, msg):
        if not self.refuses(msg):
            self.reply(msg, "ok", value=self.log)


# %% write
class WritingServer(LeasedServer):
    def on_write(self, msg):
        if not self.refuses(msg):
            self.waiting[msg.value] = msg
            self.on_timer_push(msg.value, self.epoch, 25)

    def on_timer_push(self, value, epoch, pause):
        if value in self.waiting and epoch == self.epoch and self.is_leader:
            self.send("storage", "append", epoch=epoch, value=value)
            self.set_timer("push", pause, value=value, epoch=epoch, pause=min(2 * pause, 100))

    def on_log(self, msg):
        if msg.epoch == self.epoch:
            self.log = max(self.log or (), tuple(msg.log), key=len)
            for value in [value for value in self.waiting if value in self.log]:
                self.reply(self.waiting.pop(value), "ok")


# %% late-votes
class EpochServer(WritingServer):
    pass


# %% late-logs
class Server(EpochServer):
    pass
