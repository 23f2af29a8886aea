# design: Raft with a no-op per term, bounded batches, back-off by term and ReadIndex rounds.
# %% ask
class Candidate(RaftBase):
    def on_timer_election(self):
        self.see_term(self.term + 1)
        self.state, self.voted_for, self.ballots = "candidate", self.name, {self.name}
        self.persist()
        self.reset_election_timer()
        self.broadcast(self.peers, "request_vote", term=self.term, last_log=self.last_log())


# %% vote
class Voter(Candidate):
    def current(self, msg):
        self.see_term(msg.term)
        return msg.term == self.term

    def on_request_vote(self, msg):
        granted = False
        if self.current(msg) and self.is_up_to_date(msg.last_log):
            self.voted_for = self.voted_for or msg.src
            granted = self.voted_for == msg.src
        if granted:
            self.persist()
            self.reset_election_timer()
        self.reply(msg, "vote", term=self.term, granted=granted)


# %% win
class Elector(Voter):
    def on_vote(self, msg):
        if self.current(msg) and self.state == "candidate" and msg.granted:
            self.ballots.add(msg.src)
            if 2 * len(self.ballots) > len(SERVERS):
                self.state = "leader"
                self.start_leading()

    def on_append_entries(self, msg):
        if self.current(msg):
            self.state = "follower"
            self.reset_election_timer()


# %% remember
class DurableElector(Elector):
    def persist(self):
        self.disk.write("raft", {"term": self.term, "vote": self.voted_for, "log": self.log})
        self.disk.sync()

    def restore(self):
        self.disk.sync()
        if saved := self.disk.read("raft"):
            self.term, self.voted_for, self.log = saved["term"], saved["vote"], list(saved["log"])


# %% replicate
class Replicator(DurableElector):
    batch = 16

    def append_fields(self, follower):
        start = self.next_index[follower] - 1
        entries = self.log[start : start + self.batch]
        return {"prev_log_index": start, "prev_log_term": self.term_at(start), "entries": entries}

    def reply_fields(self, msg):
        return {"match_index": msg.prev_log_index + len(msg.entries)}

    def send_append_entries(self, follower):
        self.send(follower, "append_entries", term=self.term, **self.append_fields(follower))

    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        success = msg.term == self.term and self.logs_match(msg)
        if success and msg.entries:
            self.store_entries(msg)
            self.persist()
        self.reply(msg, "append_reply", term=self.term, success=success, **self.reply_fields(msg))

    def advance(self, follower, index):
        if index > self.match_index[follower]:
            self.match_index[follower], self.next_index[follower] = index, index + 1
            if len(self.log) - index >= self.batch:
                self.send_append_entries(follower)
        self.try_commit()

    def try_commit(self):
        index = max(self.match_index.values())
        if self.can_commit(index):
            self.commit(index)


# %% repair
class LogRepairer(Replicator):
    def logs_match(self, msg):
        return self.term_at(msg.prev_log_index) == msg.prev_log_term

    def store_entries(self, msg):
        start = msg.prev_log_index
        if self.log[start : start + len(msg.entries)] != list(msg.entries):
            self.log[start:] = msg.entries

    def reply_fields(self, msg):
        """Add where to retry: after the end of the log, or where the conflicting term begins."""
        terms = [entry.term for entry in self.log] + [0]
        retry = terms.index(self.term_at(msg.prev_log_index)) + 1
        return super().reply_fields(msg) | {"retry": retry}

    def on_append_reply(self, msg):
        super().on_append_reply(msg)
        if self.current(msg) and self.state == "leader" and not msg.success:
            index = max(msg.retry, self.match_index[msg.src] + 1)
            if index < self.next_index[msg.src]:
                self.next_index[msg.src] = index
                self.send_append_entries(msg.src)


# %% restrict
class CarefulVoter(LogRepairer):
    def is_up_to_date(self, last_log):
        return not tuple(last_log) < self.last_log()


# %% deduplicate
class Deduplicator(CarefulVoter):
    def start_leading(self):
        self.places = {value: index for index, (_, value) in enumerate(self.log, 1)}
        super().start_leading()

    def on_write(self, msg):
        if self.state != "leader":
            return
        if msg.value not in self.places:
            self.log.append(Entry(self.term, msg.value))
            self.places[msg.value] = len(self.log)
            self.persist()
            self.on_timer_heartbeat()
        self.waiting[self.places[msg.value]] = msg
        self.try_commit()


# %% commit
class CarefulLeader(Deduplicator):
    def start_leading(self):
        self.log.append(Entry(self.term, None))
        self.persist()
        super().start_leading()

    def can_commit(self, index):
        return self.term_at(index) == self.term and self.copies(index) >= 2


# %% read
class Raft(CarefulLeader):
    def start_leading(self):
        self.round, self.confirmed, self.reads = 0, 0, []
        super().start_leading()

    def append_fields(self, follower):
        return super().append_fields(follower) | {"round": self.round}

    def reply_fields(self, msg):
        return super().reply_fields(msg) | {"round": msg.round}

    def on_append_reply(self, msg):
        super().on_append_reply(msg)
        if self.current(msg) and self.state == "leader" and msg.success:
            self.confirmed = max(self.confirmed, msg.round)
            if self.term_at(self.commit_index) == self.term:
                while self.reads and self.reads[0][0] <= self.confirmed:
                    self.reply(self.reads.pop(0)[1], "ok", value=self.values(self.commit_index))

    def on_read(self, msg):
        if self.state == "leader":
            self.round += 1
            self.reads.append((self.round, msg))
            self.on_timer_heartbeat()
