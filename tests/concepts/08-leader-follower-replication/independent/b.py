# design: Writes are saved in groups and sent in bounded batches, and reject skips a whole epoch.
# %% write
class Leader(ReplicaBase):
    def on_write(self, msg):
        if self.leader != self.name:
            return
        self.log.append((self.epoch, msg.value))
        self.save()
        self.acknowledge(msg, self.lsn)
        self.replicate()


# %% send
class Sender(Leader):
    BATCH = 16

    def send_entries(self, follower):
        start = self.follower_lsn[follower]
        fields = {"after": start, "prev_epoch": self.epoch_at(start)}
        entries = self.log[start : start + self.BATCH]
        self.send(follower, "entries", epoch=self.epoch, entries=entries, **fields)


# %% store
class Follower(Sender):
    def on_entries(self, msg):
        entries = [tuple(entry) for entry in msg.entries]
        end = msg.after + len(entries)
        if end > self.lsn:
            self.log = self.log[: msg.after] + entries
            self.save()
        self.reply(msg, "ack", epoch=msg.epoch, lsn=end)

    def on_ack(self, msg):
        if msg.lsn > self.follower_lsn[msg.src]:
            self.follower_lsn[msg.src] = msg.lsn


# %% wait
class SemiSyncLeader(Follower):
    def start_leading(self):
        super().start_leading()
        self.matched = {server: 0 for server in self.others}
        self.inbox, self.unanswered = [], []
        self.replicate()

    def start_following(self):
        self.inbox, self.unanswered = [], []

    def current(self, msg):
        return self.leader == self.name and msg.epoch == self.epoch

    def on_write(self, msg):
        if self.leader == self.name:
            self.inbox.append(msg)
            if len(self.inbox) == 1:
                self.set_timer("flush", 1)

    def on_timer_flush(self):
        if self.leader == self.name and self.inbox:
            self.replicate()

    def replicate(self):
        requests, self.inbox = self.inbox, []
        for request in requests:
            self.log.append((self.epoch, request.value))
            self.unanswered.append((self.lsn, request))
        if requests:
            self.save()
        for server in self.others:
            self.send_entries(server)

    def on_ack(self, msg):
        if not self.current(msg) or msg.lsn <= self.matched[msg.src]:
            return
        self.matched[msg.src] = self.follower_lsn[msg.src] = msg.lsn
        while self.unanswered and self.unanswered[0][0] <= msg.lsn:
            self.reply(self.unanswered.pop(0)[1], "ok")
        if msg.lsn < self.lsn:
            self.send_entries(msg.src)


# %% resume
class GapDetector(SemiSyncLeader):
    def fallback(self, start):
        if start > self.lsn:
            return self.lsn
        epoch = self.epoch_at(start)
        while start > 0 and self.epoch_at(start) == epoch:
            start -= 1
        return start

    def on_entries(self, msg):
        if msg.after <= self.lsn:
            super().on_entries(msg)
        else:
            self.reply(msg, "reject", epoch=msg.epoch, lsn=self.fallback(msg.after))

    def back_off(self, follower, lsn):
        place = max(lsn, self.matched[follower])
        if place < self.follower_lsn[follower]:
            self.follower_lsn[follower] = place
            self.send_entries(follower)


# %% truncate
class Truncator(GapDetector):
    def on_entries(self, msg):
        if msg.epoch < self.epoch:
            return
        dirty = (self.epoch, self.leader) != (msg.epoch, msg.src)
        if dirty:
            self.epoch, self.leader = msg.epoch, msg.src
            self.start_following()
        fits = msg.after <= self.lsn and self.epoch_at(msg.after) == msg.prev_epoch
        entries = [tuple(entry) for entry in msg.entries]
        end = msg.after + len(entries)
        if fits and self.log[msg.after : end] != entries:
            self.log = self.log[: msg.after] + entries
            dirty = True
        if dirty:
            self.save()
        if fits:
            self.reply(msg, "ack", epoch=msg.epoch, lsn=end)
        else:
            self.reply(msg, "reject", epoch=msg.epoch, lsn=self.fallback(msg.after))


# %% fence
class FencingFollower(Truncator):
    pass


# %% reelect
class ReelectedLeader(FencingFollower):
    pass


# %% count
class Replica(ReelectedLeader):
    pass
