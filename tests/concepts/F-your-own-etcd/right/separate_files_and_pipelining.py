# design: One record per entry, a file for the vote, pipelined batches, and repair by halving.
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
        self.reply(msg, "append_reply", term=self.term, success=success, match_index=last_new)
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
        return getattr(self, f"do_{kind}")(key, value)

    def do_get(self, key, value):
        return self.data.get(key)

    def do_put(self, key, value):
        self.data[key] = value


# %% swap
class StateMachine(KeyValue):
    def do_delete(self, key, value):
        existed = key in self.data
        self.data.pop(key, None)
        return existed

    def do_cas(self, key, value):
        if self.data.get(key) != value[0]:
            return False
        self.data[key] = value[1]
        return True


# %% sessions
class SessionStore(StateMachine):
    def apply(self, client, seq, kind, key, value):
        if kind == "get":  # reading again is harmless
            return self.execute(kind, key, value)
        if client not in self.sessions or seq > max(self.sessions[client]):
            self.sessions[client] = {seq: self.execute(kind, key, value)}
        return self.sessions[client].get(seq, NO_REPLY)


# %% takeover
class FailoverStore(SessionStore):
    def start_leading(self):
        self.log.append(Entry(self.term, None))
        self.persist()
        super().start_leading()

    def on_append_entries(self, msg):
        self.accept_leader(msg)
        super().on_append_entries(msg)


# %% append
class WalWriter(FailoverStore):
    def persist(self):
        records = self.records_after(self.log.saved)
        for record in records:
            self.disk.append("entries", record)
        if records or self.saved_vote != (self.term, self.voted_for):
            self.disk.write("vote", (self.term, self.voted_for))
            self.disk.sync()
        self.mark_saved()

    def records_after(self, index):
        return list(enumerate(self.log[index:], index))

    def restore(self):
        self.log = Log()


# %% recover
class WalReader(WalWriter):
    def restore(self):
        self.log = Log()
        self.term, self.voted_for = self.disk.read("vote", default=(0, None))
        for position, record in self.disk.read("entries", default=[]):
            if position is None:
                self.load_snapshot(record)
            else:
                self.log[position:] = [record]
        if self.disk.unsynced:
            self.disk.sync()
        self.mark_saved()


# %% group
class GroupCommitter(WalReader):
    def propose(self, msg):
        self.append_request(msg)
        self.set_timer("flush", 0)

    def on_timer_flush(self):
        self.persist()
        if self.state == "leader":
            self.replicate()

    def can_commit(self, index):
        return index <= self.log.saved and super().can_commit(index)


# %% batch
class BatchSender(GroupCommitter):
    def replicate(self):
        for follower in self.peers:
            unconfirmed = self.next_index[follower]
            self.next_index[follower] = self.sent_index[follower] + 1
            self.send_append_entries(follower)
            self.next_index[follower] = unconfirmed  # where a heartbeat starts


# %% search
class FastRepairer(BatchSender):
    def back_off(self, follower):
        gap = self.next_index[follower] - self.match_index[follower]
        self.next_index[follower] -= gap // 2
        self.send_append_entries(follower)


# %% snapshot
class Snapshotter(FastRepairer):
    def take_snapshot(self):
        index = self.last_applied
        return Snapshot(index, self.term_at(index), [*self.data.items()], [*self.sessions.items()])

    def load_snapshot(self, snapshot):
        self.log = Log(snapshot.index, snapshot.term)
        self.commit_index = self.last_applied = snapshot.index
        self.data, self.sessions = dict(snapshot.data), dict(snapshot.sessions)

    def on_timer_snapshot(self):
        rest = self.records_after(self.last_applied)
        self.replace_file("entries", [(None, self.take_snapshot()), *rest])
        self.mark_saved()
        self.log.compact(self.last_applied - 4)

    def on_append_entries(self, msg):
        if msg.prev_log_index < self.compacted and self.accept_leader(msg):
            self.confirm(msg, self.commit_index)
        else:
            super().on_append_entries(msg)


# %% install
class Store(Snapshotter):
    def back_off(self, follower):
        if self.next_index[follower] > self.compacted:
            super().back_off(follower)
        else:
            self.send_snapshot(follower)

    def on_install_snapshot(self, msg):
        if self.accept_leader(msg):
            if self.term_at(msg.snapshot.index) == msg.snapshot.term:
                self.commit(msg.snapshot.index)
            elif msg.snapshot.index > self.last_applied:
                self.load_snapshot(msg.snapshot)
                self.on_timer_snapshot()
            self.confirm(msg, self.commit_index)


# %% numbers
NUMBERS = {"writes per second": 12800, "entries to keep": 24000}
