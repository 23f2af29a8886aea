"""The job of the stream processor: it begins checkpoints, keeps them, and replaces workers."""

from __future__ import annotations

from typing import Any, ClassVar

from dsviz.concepts.checkpointing.cluster import packed, unpacked
from dsviz.dives.stream_processor._topic import Topic
from dsviz.dives.stream_processor.nodes import SOURCES
from dsviz.trace import Message


class Job(Topic):
    """Begins checkpoints, and decides: what a complete one has was counted, all else was not."""

    __label__ = "coordinator"
    role = "coordinator"
    every = 500.0  # ms between two checkpoints
    silence = 200.0  # ms after which a worker is replaced
    gives_up = 2000.0  # ms that a checkpoint may take, or it begins anew
    keeps = 2  # files: the newest may be half written
    tells_again = True  # after a restart, what was decided before

    shows: ClassVar[Any] = ("epoch", "checkpoint")

    def on_start(self) -> None:
        super().on_start()
        self.load()
        files = (self.disk.read(f"checkpoint {place}") for place in range(self.keeps))
        if any(data is not None and not unpacked(data) for data in files):
            self.log("a checkpoint file failed its checksum")
        self.heard: dict[str, float] = {}  # when each worker was heard last
        self.workers: tuple[str, ...] = ()
        self.parts: dict[str, Any] = {}  # of the next checkpoint
        self.asked = 0.0  # when it asked for the checkpoint that is not complete
        self.set_timer("look", 25)
        self.set_timer("next", self.every)

    def load(self) -> None:
        """Take the newest checkpoint that is whole."""
        files = (unpacked(self.disk.read(f"checkpoint {place}")) for place in range(self.keeps))
        nothing: Any = {"positions": {}, "counts": {}, "untold": []}
        whole = [found for found in files if found]
        number, self.saved = max(whole, key=lambda found: found[0], default=(0, nothing))
        self.checkpoint: int = number
        self.epoch = self.disk.read("epoch", default=0)
        self.untold = [(name, epoch, number) for name, epoch, number in self.saved["untold"]]
        if not self.tells_again:
            self.untold = []

    def on_beat(self, msg: Message) -> None:
        self.heard[msg.src] = self.now
        if msg.epoch and msg.src not in self.workers:
            self.reply(msg, "replaced", epoch=msg.epoch)

    def on_hello(self, msg: Message) -> None:
        """A worker starts. If it had a part, its counts are gone."""
        self.heard[msg.src] = self.now
        if msg.src in self.workers:
            self.begin()

    def on_timer_look(self) -> None:
        gone = [w for w in self.workers if self.now - self.heard[w] > self.silence]
        late = self.asked and self.now - self.asked > self.gives_up
        if gone or late or not self.workers:
            self.begin()
        self.set_timer("look", 25)

    def begin(self) -> None:
        """Begin a new epoch: all go back to the newest checkpoint, and who is silent is out."""
        alive = [w for w, heard in self.heard.items() if self.now - heard <= self.silence]
        if len(alive) < 2:
            return
        self.load()
        self.epoch += 1
        self.disk.write("epoch", self.epoch)
        self.disk.sync("epoch")
        alive.sort(key=lambda worker: (worker not in self.workers, worker))
        self.workers, self.asked, self.parts = tuple(alive[:2]), 0.0, {}
        self.decide()
        for part, worker in enumerate(self.workers):
            counts = self.saved["counts"].get(str(part), [])
            what = {"part": part, "counts": counts, "checkpoint": self.checkpoint}
            self.send(worker, "begin", epoch=self.epoch, **what)
        where = {"positions": self.saved["positions"], "workers": self.workers}
        self.broadcast(SOURCES, "replay", epoch=self.epoch, **where)

    def on_timer_next(self) -> None:
        if self.workers:
            self.asked = self.asked or self.now
            self.broadcast(SOURCES, "checkpoint", epoch=self.epoch, number=self.checkpoint + 1)
            if self.untold:
                self.decide()
        self.set_timer("next", self.every)

    def on_position(self, msg: Message) -> None:
        """A source has put the barrier there."""
        self.take(msg, msg.src, msg.offset)

    def on_saved(self, msg: Message) -> None:
        self.take(msg, str(msg.part), list(msg.counts.items()))

    def take(self, msg: Message, name: str, what: Any) -> None:
        """Collect a part of the checkpoint. When all are there, write them down at once."""
        if not self.workers or (msg.epoch, msg.number) != (self.epoch, self.checkpoint + 1):
            return
        self.parts[name] = what
        if len(self.parts) == len(SOURCES) + len(self.workers):
            made = [(f"part {part}", self.epoch, msg.number) for part in range(len(self.workers))]
            positions = {source: self.parts.pop(source) for source in SOURCES}
            untold = [*self.untold, *made]
            self.saved = {"positions": positions, "counts": self.parts, "untold": untold}
            file = f"checkpoint {msg.number % self.keeps}"
            self.disk.write(file, packed(msg.number, self.saved))
            self.disk.sync(file)
            self.checkpoint, self.untold, self.asked, self.parts = msg.number, untold, 0.0, {}
            self.decide()

    def decide(self) -> None:
        """Tell the log of results what is committed. All that is open and older is given up."""
        self.send("out", "decided", epoch=self.epoch, committed=tuple(self.untold))

    def on_noted(self, msg: Message) -> None:
        """It is done; unless a transaction was given up before, and its results are missing."""
        for name, _, number in msg.lost:
            self.log(f"results of checkpoint {number}, {name}, are lost")
        self.untold = [one for one in self.untold if one not in msg.committed]
