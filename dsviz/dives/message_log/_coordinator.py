"""Consumer groups: a coordinator that gives each topic partition to one member per generation.

As in Kafka's classic eager protocol: a member that is silent for a session is evicted. Then all
members give back what they have and join again, and a new *generation* gets a new assignment.
"""

from __future__ import annotations

from dsviz.concepts.consumer_groups.assignors import assign
from dsviz.sim.node import Node
from dsviz.trace import Message

TOPIC = "orders"


class Coordinator(Node):
    """Knows the members of one group, their generation and their offsets, both durable."""

    __label__ = "coordinator"

    partitions = 12
    session = 10_000.0  # ms of silence after which a member is evicted
    initial_delay = 1000.0  # ms that an empty group waits for more members

    shows = ("generation", "offsets")

    def on_start(self) -> None:
        self.generation = self.disk.read("generation", default=0)
        self.offsets: dict[str, int] = self.disk.read("offsets", default={})
        self.members: list[str] = []
        self.asked: dict[str, float] = {}  # when each member asked to join, by its own clock
        self.owned: dict[str, list[str]] = {}  # who has what, by the assignment
        self.joined: set[str] = set()
        self.told: dict[str, int] = {}  # the generation that each member was told last
        self.preparing = self.gathering = False

    # Members come, stay and go

    def on_join(self, msg: Message) -> None:
        self.asked[msg.src] = msg.asked
        first = not self.members
        if msg.src not in self.members:
            self.members.append(msg.src)
        self.alive(msg.src)
        self.joined.add(msg.src)
        if first:
            self.preparing = self.gathering = True
            self.set_timer("initial", self.initial_delay)
        elif self.preparing:
            self.complete_if_all_joined()
        else:
            self.rebalance()

    def on_timer_initial(self) -> None:
        self.gathering = False
        self.complete_if_all_joined()

    def on_heartbeat(self, msg: Message) -> None:
        if not self.knows(msg):
            self.reply(msg, "unknown", generation=self.generation)
            return
        self.alive(msg.src)
        if self.preparing and msg.src not in self.joined:
            self.reply(msg, "rebalance", generation=self.generation)  # in case the first was lost

    def knows(self, msg: Message) -> bool:
        """Is the sender a member, and of the generation that it was told last?"""
        return msg.src in self.members and msg.generation == self.told.get(msg.src)

    def on_timer_session(self, member: str) -> None:
        self.log(f"evicts {member}")
        self.remove(member)

    def alive(self, member: str) -> None:
        self.set_timer("session", self.session, member=member)

    def remove(self, member: str) -> None:
        if member not in self.members:
            return
        self.members.remove(member)
        self.joined.discard(member)
        self.told.pop(member, None)  # when it joins again, what it had in hand is not its own
        self.cancel_timer("session", member=member)
        if self.preparing:
            self.complete_if_all_joined()
        elif self.members:
            self.owned.pop(member, None)
            self.rebalance()
        else:
            self.owned = {}

    # Rebalances

    def rebalance(self) -> None:
        """Begin a new generation. First everybody gives back everything and joins anew."""
        self.preparing = True
        others = [member for member in self.members if member not in self.joined]
        self.broadcast(others, "rebalance", generation=self.generation)
        self.complete_if_all_joined()

    def complete_if_all_joined(self) -> None:
        all_there = self.joined >= set(self.members)
        if self.preparing and not self.gathering and self.members and all_there:
            self.complete()

    def complete(self) -> None:
        """The barrier is over: everybody who joined gets its share."""
        self.preparing, self.joined = False, set()
        self.begin_generation()
        self.owned = assign("range", self.members, {TOPIC: self.partitions})
        for member in self.members:
            self.tell(member)

    def begin_generation(self) -> None:
        self.generation += 1
        self.disk.write("generation", self.generation)
        self.disk.sync()

    def tell(self, member: str) -> None:
        self.told[member] = self.generation
        mine = {p: self.offsets.get(p, 0) for p in self.owned.get(member, [])}
        question = self.asked[member]
        self.send(member, "assign", generation=self.generation, offsets=mine, asked=question)

    # Offsets

    def on_commit(self, msg: Message) -> None:
        """Keep positions, unless they come from a generation that is over."""
        if not self.knows(msg):
            self.reply(msg, "stale", generation=self.generation)
            return
        for partition, offset in msg.positions:
            before = self.offsets.get(partition, 0)
            if offset < before:
                self.log(f"{msg.src} moves {partition} back from {before} to {offset}")
            self.offsets[partition] = offset
        self.disk.write("offsets", self.offsets)
        self.disk.sync()
        self.reply(msg, "committed", generation=msg.generation)
