"""A member of a consumer group: polls, works, commits, and sends heartbeats beside that.

See `dsviz.dives.message_log._coordinator` for the group.
"""

from __future__ import annotations

from dsviz.sim.node import Node
from dsviz.trace import Message


class Member(Node):
    """A consumer: polls, works record by record, commits behind what it has finished."""

    __label__ = "consumer"

    most = 50  # records of one poll (max.poll.records)
    work = 5.0  # ms a record
    heartbeat = 3000.0  # ms
    session = 10_000.0  # ms; who was silent for longer asks before it reads on
    commit_every = 5000.0  # ms
    finish = 1000.0  # ms to put its state in order before it gives partitions back
    static = False
    starts = 0.0  # ms
    fetch_every = 100.0  # ms between two polls while there is nothing to read

    def on_start(self) -> None:
        self.generation = 0
        self.positions: dict[str, int] = {}  # behind the last poll that is finished
        self.buffer: list[tuple[str, int]] = []
        self.reached: dict[str, int] = {}  # where the poll under way ends
        self.waiting, self.leaving = False, True  # not in the group yet
        self.asked = self.now  # when it last asked to join
        self.ending = False  # finishes its buffer, and then gives everything back
        self.heard = self.now  # when it last sent a heartbeat
        self.turn = 0  # which poll is under way: what comes late of an earlier one is dropped
        self.fetching = False  # has asked for records, and has no answer yet
        self.fetched = self.now  # when it last asked for them
        self.set_timer("begin", max(0.0, self.starts - self.now))
        self.set_timer("heartbeat", self.heartbeat - self.now % self.heartbeat)
        self.set_timer("commit", self.commit_every - self.now % self.commit_every)

    def on_timer_begin(self) -> None:
        self.leaving = False
        self.join()

    def join(self) -> None:
        self.waiting, self.asked = True, self.now
        self.send("coord", "join", static=self.static, asked=self.asked)

    def on_assign(self, msg: Message) -> None:
        """Take over a share."""
        if self.leaving or msg.asked != self.asked:  # the answer to an earlier question
            return
        self.generation, self.heard = msg.generation, self.now
        if self.waiting:
            self.waiting = False
            self.positions = dict(msg.offsets)
            self.poll()

    def on_rebalance(self, msg: Message) -> None:
        """Finish what it has in hand, commit, put things in order, and join anew."""
        if self.ending or self.waiting:
            return
        self.ending = True
        self.set_timer("finished", self.finish if self.positions else 0.0)
        if not self.buffer:
            self.stop()

    def on_timer_finished(self) -> None:
        if self.ending:
            self.stop()  # it could not finish in time: others will do the rest again
        self.join()

    def on_unknown(self, msg: Message) -> None:
        """The group has gone on without this member: whatever it holds belongs to others now."""
        if not self.waiting and not self.leaving:
            self.stop(commit=False)
            self.join()

    def stop(self, commit: bool = True) -> None:
        if commit:
            self.commit()
        self.cancel_timer("work")
        self.cancel_timer("poll")
        self.positions, self.buffer, self.reached = {}, [], {}
        self.waiting, self.ending = True, False
        self.asked = self.now
        self.turn += 1

    # Work

    def poll(self) -> None:
        """Ask for more."""
        raise NotImplementedError

    def poll_later(self) -> None:
        """Look again shortly before the next records come."""
        self.set_timer("poll", self.fetch_every - (self.now + 5.0) % self.fetch_every)

    def on_timer_poll(self) -> None:
        self.poll()

    def on_records(self, msg: Message) -> None:
        if msg.turn != self.turn or self.ending:
            return
        self.fetching = False
        for partition, first, count in msg.found:
            if partition in self.positions:
                self.buffer += [(partition, first + n) for n in range(count)]
                self.reached[partition] = first + count
        if not self.buffer:
            self.poll_later()
            return
        self.log(f"polled {len(self.buffer)}")
        self.set_timer("work", self.work)

    def on_timer_work(self) -> None:
        partition, offset = self.buffer.pop(0)
        self.send("db", "effect", partition=partition, offset=offset, generation=self.generation)
        if self.buffer:
            self.set_timer("work", self.work)
            return
        self.positions |= {p: o for p, o in self.reached.items() if p in self.positions}
        self.reached = {}
        if self.ending:
            self.stop()
        elif self.leaving:
            self.on_timer_begin()  # it has found time to poll, and finds itself outside
        else:
            self.poll()

    def on_timer_heartbeat(self) -> None:
        late = self.now % self.heartbeat
        self.set_timer("heartbeat", self.heartbeat - late)
        if self.waiting and not self.leaving and self.now - self.asked > self.session:
            self.join()  # the answer was lost, or the coordinator has forgotten the question
        if self.fetching and self.now - self.fetched > self.session:
            self.poll()  # the answer was lost
        if late < 1.0 and not self.waiting and not self.leaving:
            self.heard = self.now
            self.send("coord", "heartbeat", generation=self.generation)

    def on_timer_commit(self) -> None:
        self.set_timer("commit", self.commit_every - self.now % self.commit_every)
        self.commit()

    def commit(self) -> None:
        if self.positions and not self.leaving:
            positions = tuple(self.positions.items())
            self.send("coord", "commit", generation=self.generation, positions=positions)

    def on_stale(self, msg: Message) -> None:
        self.log(f"commit refused: generation {msg.generation}")

    def on_committed(self, msg: Message) -> None:
        pass

    # A planned restart
