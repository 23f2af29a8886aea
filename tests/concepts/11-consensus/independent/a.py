# design: Textbook Raft that sends whole log suffixes and passes reads through the log.
# %% ask
class Candidate(RaftBase):
    def on_timer_election(self):
        self.state = "candidate"
        self.term, self.voted_for = self.term + 1, self.name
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
        if msg.granted and self.state == "candidate" and msg.term == self.term:
            self.state = "leader"
            self.start_leading()

    def on_append_entries(self, msg):
        self.see_term(msg.term)
        if msg.term == self.term:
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
        self.term, self.voted_for, self.log = self.disk.read("state", default=(0, None, []))
        self.saved = (self.term, self.voted_for, list(self.log))
        self.disk.sync()  # a crash may have interrupted a save


# %% replicate
class Replicator(DurableElector):
    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        if msg.term < self.term or not self.logs_match(msg):
            self.reject(msg)
            return
        self.store_entries(msg)
        self.persist()
        last_new = msg.prev_log_index + len(msg.entries)
        self.reply(msg, "append_reply", term=self.term, success=True, match_index=last_new)
        self.commit(min(msg.leader_commit, last_new))

    def reject(self, msg):
        self.reply(msg, "append_reply", term=self.term, success=False, match_index=0)

    def advance(self, follower, index):
        self.match_index[follower] = max(self.match_index[follower], index)
        self.next_index[follower] = self.match_index[follower] + 1
        self.try_commit()

    def try_commit(self):
        index = sorted([len(self.log), *self.match_index.values()])[1]
        if self.can_commit(index):
            self.commit(index)


# %% repair
class LogRepairer(Replicator):
    def logs_match(self, msg):
        index = msg.prev_log_index
        return index <= len(self.log) and self.term_at(index) == msg.prev_log_term

    def store_entries(self, msg):
        for place, entry in enumerate(msg.entries, msg.prev_log_index):
            if self.log[place : place + 1] != [entry]:
                self.log[place:] = [entry]

    def reject(self, msg):
        retry = max(1, min(len(self.log) + 1, msg.prev_log_index))
        self.reply(msg, "append_reply", term=self.term, success=False, match_index=0, retry=retry)

    def on_append_reply(self, msg):
        self.see_term(msg.term)
        if self.state == "leader" and msg.term == self.term:
            if msg.success:
                self.advance(msg.src, msg.match_index)
            elif msg.retry < self.next_index[msg.src]:
                self.next_index[msg.src] = msg.retry
                self.send_append_entries(msg.src)


# %% restrict
class CarefulVoter(LogRepairer):
    def is_up_to_date(self, last_log):
        return last_log >= self.last_log()


# %% deduplicate
class Deduplicator(CarefulVoter):
    def add(self, value, msg):
        self.log.append(Entry(self.term, value))
        self.persist()
        self.waiting[len(self.log)] = msg
        self.on_timer_heartbeat()

    def on_write(self, msg):
        if self.state != "leader":
            return
        values = [value for _, value in self.log]
        if msg.value in values:
            self.waiting[values.index(msg.value) + 1] = msg
            self.try_commit()
        else:
            self.add(msg.value, msg)


# %% commit
class CarefulLeader(Deduplicator):
    def can_commit(self, index):
        return self.term_at(index) == self.term and super().can_commit(index)


# %% read
class Raft(CarefulLeader):
    def on_read(self, msg):
        if self.state == "leader":
            self.add(None, msg)
