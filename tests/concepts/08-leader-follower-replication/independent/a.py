# design: The leader saves each write and sends the whole missing suffix, stepping back on reject.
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
    def send_entries(self, follower):
        start = self.follower_lsn[follower]
        fields = {"after": start, "prev_epoch": self.epoch_at(start)}
        self.send(follower, "entries", epoch=self.epoch, entries=self.log[start:], **fields)


# %% store
class Follower(Sender):
    def store_entries(self, msg):
        new = msg.entries[self.lsn - msg.after :]
        self.log.extend(new)
        return bool(new)

    def on_entries(self, msg):
        if self.store_entries(msg) is not False:
            self.save()
        self.reply(msg, "ack", epoch=msg.epoch, lsn=msg.after + len(msg.entries))

    def on_ack(self, msg):
        self.follower_lsn[msg.src] = max(self.follower_lsn[msg.src], msg.lsn)


# %% wait
class SemiSyncLeader(Follower):
    def acknowledge(self, write, lsn):
        self.waiting[lsn - 1] = write  # place -> request

    def on_ack(self, msg):
        super().on_ack(msg)
        for place in [place for place in self.waiting if place < msg.lsn]:
            self.reply(self.waiting.pop(place), "ok")


# %% resume
class GapDetector(SemiSyncLeader):
    def on_entries(self, msg):
        if msg.after > self.lsn:
            self.reply(msg, "reject", epoch=msg.epoch, lsn=self.lsn)
            return
        super().on_entries(msg)

    def back_off(self, follower, lsn):
        self.follower_lsn[follower] = min(self.follower_lsn[follower], lsn)


# %% truncate
class Truncator(GapDetector):
    def on_entries(self, msg):
        if msg.after > self.lsn or self.epoch_at(msg.after) != msg.prev_epoch:
            self.reply(msg, "reject", epoch=msg.epoch, lsn=min(self.lsn, msg.after - 1))
            return
        super().on_entries(msg)

    def store_entries(self, msg):
        changed = False
        for place, entry in enumerate(msg.entries, msg.after):
            if place >= self.lsn or self.log[place][0] != entry[0]:
                self.log[place:] = [tuple(entry)]
                changed = True
        return changed


# %% fence
class FencingFollower(Truncator):
    def on_entries(self, msg):
        if msg.epoch < self.epoch:
            return
        if (msg.epoch, msg.src) != (self.epoch, self.leader):
            self.epoch, self.leader = msg.epoch, msg.src
            self.save()
            self.start_following()
        super().on_entries(msg)


# %% reelect
class ReelectedLeader(FencingFollower):
    def start_leading(self):
        super().start_leading()
        self.waiting = {}

    def start_following(self):
        self.waiting = {}


# %% count
class Replica(ReelectedLeader):
    def on_ack(self, msg):
        if self.leader != self.name or msg.epoch != self.epoch:
            return
        super().on_ack(msg)
