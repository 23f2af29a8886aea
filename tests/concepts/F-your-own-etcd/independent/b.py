# design: Pipelines batches, repairs from follower hints, keeps votes and entries in separate files of its own format, and answers retries from the session table.
# %% raft
class Raft(RaftBase):
    def on_timer_election(self):
        self.term += 1
        self.state, self.voted_for, self.votes = "candidate", self.name, {self.name}
        self.persist()
        self.broadcast(self.peers, "request_vote", term=self.term, last_log=self.last_log())
        self.reset_election_timer()

    def on_request_vote(self, msg):
        self.see_term(msg.term)
        can_vote = msg.term == self.term and self.voted_for in (None, msg.src)
        granted = can_vote and msg.last_log >= self.last_log()
        if granted:
            self.voted_for = msg.src
            self.persist()
            self.reset_election_timer()
        self.reply(msg, "vote", term=self.term, granted=granted)

    def on_vote(self, msg):
        self.see_term(msg.term)
        if self.state == "candidate" and msg.term == self.term and msg.granted:
            self.votes.add(msg.src)
            if self.is_majority(len(self.votes)):
                self.state = "leader"
                self.start_leading()

    def persist(self):
        self.disk.write("state", (self.term, self.voted_for, self.log))
        self.disk.sync()

    def restore(self):
        self.term, self.voted_for, self.log = self.disk.read("state", default=(0, None, []))

    def on_append_entries(self, msg):
        self.see_term(msg.term)
        if msg.term == self.term:
            self.state = "follower"
            self.reset_election_timer()
        success = msg.term == self.term and self.term_at(msg.prev_log_index) == msg.prev_log_term
        last_new = msg.prev_log_index + len(msg.entries)
        if success:
            self.store_entries(msg)
            self.persist()
        hint = len(self.log) if msg.prev_log_index > len(self.log) else self.commit_index
        self.reply(
            msg, "append_reply", term=self.term, success=success, match_index=last_new, hint=hint
        )
        if success:
            self.commit(min(msg.leader_commit, last_new))

    def store_entries(self, msg):
        for offset, entry in enumerate(msg.entries):
            if self.term_at(msg.prev_log_index + offset + 1) != entry.term:
                self.log[msg.prev_log_index + offset :] = msg.entries[offset:]
                break

    def advance(self, follower, index):
        self.match_index[follower] = max(self.match_index[follower], index)
        self.next_index[follower] = self.match_index[follower] + 1
        if self.can_commit(index):
            self.commit(index)

    def back_off(self, follower):
        self.next_index[follower] = max(1, self.next_index[follower] - 1)
        self.send_append_entries(follower)

    def can_commit(self, index):
        return self.is_majority(self.copies(index)) and self.term_at(index) == self.term


# %% execute
class KeyValue(Raft):
    def execute(self, kind, key, value):
        if kind == "get":
            return self.data.get(key)
        if kind == "put":
            self.data[key] = value


# %% swap
class StateMachine(KeyValue):
    def execute(self, kind, key, value):
        if kind == "delete":
            return self.data.pop(key, None) is not None
        if kind == "cas":
            expected, new = value
            if self.data.get(key) != expected:
                return False
            self.data[key] = new
            return True
        return super().execute(kind, key, value)


# %% sessions
class SessionStore(StateMachine):
    def apply(self, client, seq, kind, key, value):
        if client not in self.sessions or seq > self.sessions[client][1]:
            self.sessions[client] = (self.execute(kind, key, value), seq)
        result, latest = self.sessions[client]
        return result if seq == latest else NO_REPLY

    def handle_request(self, msg):
        result, latest = self.sessions.get(msg.client, (None, -1))
        if self.state == "leader" and msg.seq == latest:
            self.reply(msg, "ok", value=result)
        else:
            super().handle_request(msg)

    on_get = on_put = on_delete = on_cas = handle_request


# %% takeover
class FailoverStore(SessionStore):
    def start_leading(self):
        super().start_leading()
        self.log.append(Entry(self.term, None))
        self.persist()
        self.replicate()

    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        if msg.term == self.term:
            self.leader = msg.src


# %% append
class WalWriter(FailoverStore):
    def persist(self):
        if self.saved_vote != (self.term, self.voted_for):
            self.disk.append("votes", (self.term, self.voted_for))
            self.disk.sync()
        if self.log.saved < len(self.log):
            self.disk.append("entries", self.tail(self.log.saved))
            self.disk.sync()
        self.mark_saved()

    def tail(self, start):
        return {"start": start, "entries": [tuple(entry) for entry in self.log[start:]]}

    def restore(self):
        self.log = Log()


# %% recover
class WalReader(WalWriter):
    def restore(self):
        self.log = Log()
        if self.disk.unsynced:
            self.disk.sync()
        for vote in self.disk.read("votes", default=[]):
            self.term, self.voted_for = vote
        for record in self.disk.read("entries", default=[]):
            self.replay(record)
        self.mark_saved()

    def replay(self, record):
        del self.log[record["start"] :]
        self.log.extend(Entry(*entry) for entry in record["entries"])


# %% group
class GroupCommitter(WalReader):
    def propose(self, msg):
        self.batch.append(msg)
        if len(self.batch) == 1:
            self.set_timer("flush", 0)

    def on_timer_flush(self):
        requests, self.batch = self.batch, []
        if self.state != "leader":  # it was deposed while the requests were waiting
            for msg in requests:
                self.redirect(msg)
            return
        for msg in requests:
            self.append_request(msg)
        self.replicate()
        self.persist()


# %% batch
class BatchSender(GroupCommitter):
    def replicate(self):
        for follower in self.peers:
            resend_from = self.next_index[follower]
            sent = max(self.sent_index[follower], resend_from - 1)
            if sent < len(self.log) and sent - resend_from < self.max_entries:
                self.next_index[follower] = sent + 1
                self.send_append_entries(follower)
                self.next_index[follower] = resend_from

    def advance(self, follower, index):
        super().advance(follower, index)
        self.replicate()


# %% search
class FastRepairer(BatchSender):
    def on_append_reply(self, msg):
        if self.state == "leader" and msg.term == self.term and not msg.success:
            position = min(msg.hint, self.next_index[msg.src] - 1)
            self.next_index[msg.src] = max(self.match_index[msg.src], position) + 1
            self.send_append_entries(msg.src)
        else:
            super().on_append_reply(msg)


# %% snapshot
class Snapshotter(FastRepairer):
    def take_snapshot(self):
        index = self.last_applied
        return Snapshot(index, self.term_at(index), self.data, self.sessions)

    def load_snapshot(self, snapshot):
        self.data = dict(snapshot.data)
        self.sessions = dict(snapshot.sessions)
        self.last_applied = self.commit_index = snapshot.index
        self.log = Log(snapshot.index, snapshot.term)

    def save_snapshot(self):
        snapshot = self.take_snapshot()
        self.replace_file("entries", [snapshot, self.tail(snapshot.index)])
        if len(self.disk.read("votes", default=[])) > 8:
            self.replace_file("votes", [(self.term, self.voted_for)])

    def on_timer_snapshot(self):
        self.save_snapshot()
        self.log.compact(self.last_applied - self.snapshot_every)

    def replay(self, record):
        if isinstance(record, Snapshot):
            self.load_snapshot(record)
        else:
            super().replay(record)

    def on_append_entries(self, msg):
        if msg.prev_log_index < self.log.compacted and self.accept_leader(msg):
            self.confirm(msg, self.log.compacted)  # those entries are committed, so they match
        else:
            super().on_append_entries(msg)


# %% install
class Store(Snapshotter):
    def on_append_reply(self, msg):
        rejected = self.state == "leader" and msg.term == self.term and not msg.success
        if rejected and self.next_index[msg.src] <= self.log.compacted:
            self.send_snapshot(msg.src)
        else:
            super().on_append_reply(msg)

    def on_install_snapshot(self, msg):
        if not self.accept_leader(msg):
            return
        snapshot = msg.snapshot
        if self.term_at(snapshot.index) == snapshot.term:
            self.commit(snapshot.index)
        elif self.commit_index < snapshot.index:
            self.load_snapshot(snapshot)
            self.save_snapshot()
        self.confirm(msg, snapshot.index)
