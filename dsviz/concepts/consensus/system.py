"""Generated from course/11-consensus.ipynb by `make notebooks`. Do not edit."""

from collections import namedtuple
from dsviz.concepts.consensus import demos
from dsviz.sim.node import Node


class Server(Node):
    role = "server"
    shows = ("state", "term")
    election_timeout = (150, 300)  # ms, the shortest and the longest
    heartbeat = 50  # ms between a leader's heartbeats

    def on_start(self):
        self.term, self.voted_for, log = self.disk.read("state", default=(0, None, []))
        self.log, self.state, self.commit_index = list(log), "follower", 0
        self.reset_election_timer()

    def persist(self):  # these three must survive a crash
        self.disk.write("state", (self.term, self.voted_for, self.log))
        self.disk.sync()

    def reset_election_timer(self):
        self.set_timer("election", self.random.uniform(*self.election_timeout))

    def see_term(self, term):  # any server that sees a higher term becomes a follower
        if term > self.term:
            if self.state == "leader":
                self.reset_election_timer()
            self.term, self.voted_for, self.state = term, None, "follower"
            self.persist()

    def data_views(self):  # what the player draws
        return demos.picture(self)


class Voter(Server):
    def on_request_vote(self, msg):
        self.see_term(msg.term)
        can_vote = msg.term == self.term and self.voted_for in (None, msg.src)
        granted = can_vote and self.is_up_to_date(msg.last_log)
        if granted:
            self.voted_for = msg.src
            self.persist()
            self.reset_election_timer()
        self.reply(msg, "vote", term=self.term, granted=granted)

    def is_up_to_date(self, last_log):  # the election restriction
        return last_log >= self.last_log()

    def last_log(self):  # the last entry's (term, index), which Python compares in that order
        return self.term_at(len(self.log)), len(self.log)

    def term_at(self, index):  # the first entry has index 1
        return self.log[index - 1].term if 0 < index <= len(self.log) else 0


class Elector(Voter):
    def on_timer_election(self):
        self.term, self.voted_for, self.state = self.term + 1, self.name, "candidate"
        self.votes = {self.name}
        self.persist()
        self.broadcast(self.peers, "request_vote", term=self.term, last_log=self.last_log())
        self.reset_election_timer()  # if nobody wins, try again in a new term

    def on_vote(self, msg):
        self.see_term(msg.term)
        if self.state == "candidate" and msg.term == self.term and msg.granted:
            self.votes.add(msg.src)
            if self.is_majority(len(self.votes)):
                self.state = "leader"
                self.cancel_timer("election")
                self.start_leading()

    def is_majority(self, count):
        return count > (len(self.peers) + 1) / 2

    def start_leading(self):
        self.on_timer_heartbeat()

    def on_timer_heartbeat(self):  # a heartbeat; section 3 adds the entries
        if self.state == "leader":
            self.broadcast(self.peers, "append_entries", term=self.term, entries=[])
            self.set_timer("heartbeat", self.heartbeat)

    def on_append_entries(self, msg):
        self.see_term(msg.term)
        if msg.term == self.term:  # the sender is the leader of our term
            self.state = "follower"
            self.reset_election_timer()


Entry = namedtuple("Entry", "term op key value")


class StateMachine(Elector):
    def on_start(self):
        super().on_start()
        self.data, self.waiting = {}, {}  # the state machine; client requests by log index

    def commit(self, index):
        while self.commit_index < index:
            self.commit_index += 1
            entry = self.log[self.commit_index - 1]
            if entry.op == "write":
                self.data[entry.key] = entry.value
            if self.state == "leader" and self.commit_index in self.waiting:
                self.reply(
                    self.waiting.pop(self.commit_index), "ok", value=self.data.get(entry.key)
                )


class Follower(StateMachine):
    def on_append_entries(self, msg):
        super().on_append_entries(msg)
        logs_match = self.term_at(msg.prev_log_index) == msg.prev_log_term  # the consistency check
        success = msg.term == self.term and logs_match
        last_new = msg.prev_log_index + len(msg.entries)
        if success:
            for index, entry in enumerate(msg.entries, msg.prev_log_index + 1):
                if self.term_at(index) != entry.term:  # missing here, or in conflict
                    self.log[index - 1 :] = [entry]  # also drops all that follow a conflict
                    self.persist()
            self.commit(min(msg.leader_commit, last_new))
        self.reply(msg, "append_reply", term=self.term, success=success, match_index=last_new)


class Raft(Follower):
    def start_leading(self):
        self.next_index = dict.fromkeys(self.peers, len(self.log) + 1)
        self.match_index = dict.fromkeys(self.peers, 0)
        self.waiting = {}
        self.on_timer_heartbeat()

    def on_write(self, msg):
        if self.state != "leader":
            self.reply(msg, "fail", reason="not the leader")
            return
        self.log.append(Entry(self.term, msg.kind, msg.key, msg.value))
        self.persist()
        self.waiting[len(self.log)] = msg
        self.on_timer_heartbeat()  # send the new entry now

    def on_timer_heartbeat(self):
        if self.state == "leader":
            for peer, next_index in self.next_index.items():
                self.send(
                    peer, "append_entries", term=self.term, leader_commit=self.commit_index,
                    prev_log_index=next_index - 1, prev_log_term=self.term_at(next_index - 1),
                    entries=self.log[next_index - 1 :],
                )  # fmt: skip
            self.set_timer("heartbeat", self.heartbeat)

    def on_append_reply(self, msg):
        self.see_term(msg.term)
        if self.state != "leader" or msg.term < self.term:
            return
        if not msg.success:  # the logs differ, so try again from one entry earlier
            self.next_index[msg.src] = max(1, self.next_index[msg.src] - 1)
            return
        self.match_index[msg.src] = max(self.match_index[msg.src], msg.match_index)
        self.next_index[msg.src] = self.match_index[msg.src] + 1
        if self.can_commit(msg.match_index):
            self.commit(msg.match_index)

    def copies(self, index):
        return 1 + sum(match >= index for match in self.match_index.values())

    def can_commit(self, index):  # the commit rule
        return self.is_majority(self.copies(index)) and self.term_at(index) == self.term


class CountsCopies(Raft):
    def can_commit(self, index):
        return self.is_majority(self.copies(index))


class LocalReads(Raft):
    def on_read(self, msg):
        if self.state == "leader":
            self.reply(msg, "ok", value=self.data.get(msg.key))
        else:
            self.reply(msg, "fail", reason="not the leader")


class LogReads(Raft):
    def on_read(self, msg):
        self.on_write(msg)  # append a "read" entry, and answer when it is committed
