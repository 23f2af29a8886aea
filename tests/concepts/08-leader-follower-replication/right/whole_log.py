# about: A right answer built in another way: the leader always sends its whole log, so nobody ever has to say `reject`.

# %% write
class Leader(ReplicaBase):
    def on_write(self, msg):
        if self.leader != self.name:
            return
        self.log = [*self.log, (self.epoch, msg.value)]
        self.save()
        self.acknowledge(msg, self.lsn)
        self.replicate()


# %% send
class Sender(Leader):
    def send_entries(self, follower):
        self.send(follower, "entries", epoch=self.epoch, after=0, prev_epoch=0, entries=self.log)


# %% store
class Follower(Sender):
    def on_entries(self, msg):
        if msg.epoch >= self.epoch:
            self.epoch, self.leader = msg.epoch, msg.src
            same = 0
            while same < min(len(msg.entries), self.lsn) and msg.entries[same] == self.log[same]:
                same += 1
            if same < len(msg.entries):
                self.log = list(msg.entries)
            self.save()
            self.reply(msg, "ack", epoch=msg.epoch, lsn=len(msg.entries))


# %% wait
class SemiSyncLeader(Follower):
    def start_leading(self):
        self.requests = []  # (LSN of a write, its request)

    def acknowledge(self, write, lsn):
        self.requests.append((lsn, write))

    def on_ack(self, msg):
        if (self.leader, self.epoch) == (self.name, msg.epoch):
            for lsn, request in self.requests:
                if lsn <= msg.lsn:
                    self.reply(request, "ok")
            self.requests = [(lsn, r) for lsn, r in self.requests if lsn > msg.lsn]


# %% resume
class GapDetector(SemiSyncLeader):
    pass


# %% truncate
class Truncator(GapDetector):
    pass


# %% fence
class FencingFollower(Truncator):
    pass


# %% reelect
class ReelectedLeader(FencingFollower):
    pass


# %% count
class Replica(ReelectedLeader):
    pass


# %% numbers
NUMBERS = {
    "writes lost": 20,
    "ms to wait": 5.4,
}
