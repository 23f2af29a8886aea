# about: A right answer built in another way: no-ops begin a term, and a leader sends its whole log.

# %% ask
class Candidate(RaftBase):
    def on_timer_election(self):
        self.see_term(self.term + 1)
        self.state, self.voted_for = "candidate", self.name
        self.persist()
        for peer in self.peers:
            self.send(peer, "request_vote", term=self.term, last_log=self.last_log())
        self.reset_election_timer()


# %% vote
class Voter(Candidate):
    def on_request_vote(self, msg):
        self.see_term(msg.term)
        taken = self.voted_for not in (None, msg.src)
        if msg.term < self.term or taken or not self.is_up_to_date(msg.last_log):
            return
        if not self.voted_for:
            self.voted_for = msg.src
            self.persist()
        self.reset_election_timer()
        self.reply(msg, "vote", term=self.term, granted=True)


# %% win
class Elector(Voter):
    def on_vote(self, msg):
        # Refusals are not sent, and one more vote is a majority of three.
        if (msg.term, self.state) == (self.term, "candidate"):
            self.state = "leader"
            self.start_leading()

    def on_append_entries(self, msg):
        if msg.term >= self.term:
            self.see_term(msg.term)
            self.state = "follower"
            self.reset_election_timer()


# %% remember
class DurableElector(Elector):
    def persist(self):
        state = (self.term, self.voted_for, self.log)
        if self.disk.unsynced or self.disk.read("raft") != state:
            self.disk.write("raft", state)
            self.disk.sync()

    def restore(self):
        self.term, self.voted_for, self.log = self.disk.read("raft", default=(0, None, []))


# %% replicate
class Replicator(DurableElector):
    def send_append_entries(self, follower):
        start = {"prev_log_index": 0, "prev_log_term": 0}
        self.send(follower, "append_entries", term=self.term, entries=self.log, **start)

    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        if msg.term == self.term:
            self.store_entries(msg)
            self.persist()
            length = len(msg.entries)
            self.reply(msg, "append_reply", term=self.term, success=True, match_index=length)

    def advance(self, follower, index):
        if index > self.match_index[follower]:
            self.match_index[follower] = index
            if self.can_commit(index):
                self.commit(index)


# %% repair
class LogRepairer(Replicator):
    """A whole log needs no consistency check, so the leader never has to back off."""

    def store_entries(self, msg):
        theirs = list(msg.entries)
        if self.log[: len(theirs)] != theirs:
            self.log = theirs


# %% restrict
class CarefulVoter(LogRepairer):
    def is_up_to_date(self, last_log):
        term, length = last_log
        own = self.term_at(len(self.log))
        return term > own or (term == own and length >= len(self.log))


# %% deduplicate
class Deduplicator(CarefulVoter):
    def on_write(self, msg):
        if self.state == "leader":
            for index, entry in enumerate(self.log, 1):
                if entry.value == msg.value:
                    break
            else:
                self.log.append(Entry(self.term, msg.value))
                self.persist()
                index = len(self.log)
            self.waiting[index] = msg
            self.on_timer_heartbeat()


# %% commit
class CarefulLeader(Deduplicator):
    def start_leading(self):
        self.log.append(Entry(self.term, None))
        self.persist()
        self.no_op_index = len(self.log)
        super().start_leading()

    def can_commit(self, index):
        return index >= self.no_op_index and super().can_commit(index)


# %% read
class Raft(CarefulLeader):
    def on_read(self, msg):
        if self.state == "leader":
            self.log.append(Entry(self.term, None))
            self.persist()
            self.waiting[len(self.log)] = msg
            self.on_timer_heartbeat()


# %% numbers
NUMBERS = {"ms without a leader": 230.0, "minutes without writes": 5.18}
