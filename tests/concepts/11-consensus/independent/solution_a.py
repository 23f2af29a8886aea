# design: A plain Raft whose rejections say where the leader should retry.
# %% ask
class Candidate(RaftBase):
    def on_timer_election(self):
        self.term += 1
        self.voted_for = self.name
        self.state = "candidate"
        self.persist()
        self.broadcast(self.peers, "request_vote", term=self.term, last_log=self.last_log())
        self.reset_election_timer()


# %% vote
class Voter(Candidate):
    def on_request_vote(self, msg):
        self.see_term(msg.term)
        can_vote = msg.term == self.term and self.voted_for in (None, msg.src)
        granted = can_vote and self.is_up_to_date(msg.last_log)
        if granted:
            self.voted_for = msg.src
            self.persist()
            self.reset_election_timer()
        self.reply(msg, "vote", term=self.term, granted=granted)


# %% win
class Elector(Voter):
    def on_vote(self, msg):
        self.see_term(msg.term)
        if self.state == "candidate" and msg.term == self.term and msg.granted:
            self.state = "leader"
            self.start_leading()

    def on_append_entries(self, msg):
        self.see_term(msg.term)
        if msg.term < self.term:
            return
        self.state = "follower"
        self.reset_election_timer()


# %% remember
class DurableElector(Elector):
    def persist(self):
        if self.saved != (self.term, self.voted_for, self.log):
            self.saved = (self.term, self.voted_for, list(self.log))
            self.disk.write("state", self.saved)
            self.disk.sync("state")

    def restore(self):
        self.term, self.voted_for, log = self.disk.read("state", default=(0, None, []))
        self.log = [Entry(*entry) for entry in log]
        self.saved = (self.term, self.voted_for, list(self.log))


# %% replicate
class Replicator(DurableElector):
    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        if msg.term < self.term or not self.logs_match(msg):
            self.reply(msg, "append_reply", term=self.term, success=False, match_index=0)
            return
        self.store_entries(msg)
        self.persist()
        last_new = msg.prev_log_index + len(msg.entries)
        self.reply(msg, "append_reply", term=self.term, success=True, match_index=last_new)
        self.commit(min(msg.leader_commit, last_new))

    def advance(self, follower, index):
        self.match_index[follower] = max(self.match_index[follower], index)
        self.next_index[follower] = self.match_index[follower] + 1
        self.try_commit()

    def try_commit(self):
        n = sorted([len(self.log), *self.match_index.values()])[1]
        if self.can_commit(n):
            self.commit(n)


# %% repair
class LogRepairer(Replicator):
    def logs_match(self, msg):
        if msg.prev_log_index > len(self.log):
            return False
        return self.term_at(msg.prev_log_index) == msg.prev_log_term

    def store_entries(self, msg):
        for place, entry in enumerate(msg.entries, msg.prev_log_index):
            if place < len(self.log) and self.log[place].term != entry.term:
                del self.log[place:]
            if place == len(self.log):
                self.log.append(entry)

    def on_append_entries(self, msg):
        if msg.term < self.term or self.logs_match(msg):
            super().on_append_entries(msg)
            return
        Elector.on_append_entries(self, msg)
        upto = min(len(self.log), msg.prev_log_index - 1)
        self.reply(msg, "append_reply", term=self.term, success=False, match_index=upto)

    def on_append_reply(self, msg):
        self.see_term(msg.term)
        if self.state == "leader" and msg.term == self.term:
            if msg.success:
                self.advance(msg.src, msg.match_index)
            elif msg.match_index + 1 < self.next_index[msg.src]:
                self.next_index[msg.src] = max(msg.match_index, self.match_index[msg.src]) + 1
                self.send_append_entries(msg.src)


# %% restrict
class CarefulVoter(LogRepairer):
    def is_up_to_date(self, last_log):
        return tuple(last_log) >= self.last_log()


# %% deduplicate
class Deduplicator(CarefulVoter):
    def on_write(self, msg):
        if self.state != "leader":
            return
        values = [value for _, value in self.log]
        if msg.value in values:
            self.waiting[values.index(msg.value) + 1] = msg
            self.try_commit()
            return
        self.log.append(Entry(self.term, msg.value))
        self.persist()
        self.waiting[len(self.log)] = msg
        self.on_timer_heartbeat()


# %% commit
class CarefulLeader(Deduplicator):
    def can_commit(self, index):
        return self.is_majority(self.copies(index)) and self.term_at(index) == self.term


# %% read
class Raft(CarefulLeader):
    def on_read(self, msg):
        if self.state == "leader":
            self.log.append(Entry(self.term, None))
            self.persist()
            self.waiting[len(self.log)] = msg
            self.on_timer_heartbeat()
