"""Generated from course/02-checkpointing.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.checkpointing import cluster


class WordCounter(cluster.Worker):
    def on_start(self):  # runs at the start and after every crash
        super().on_start()
        self.counts, self.offset = self.load()
        self.send("src", "replay", offset=self.offset)

    def on_record(self, msg):
        if msg.offset == self.offset:  # accept only the next record; a replay resends others
            self.counts[msg.word] = self.counts.get(msg.word, 0) + 1
            self.offset += 1

    def save(self):
        self.write_file("checkpoint", (self.counts, self.offset))

    def load(self):
        return self.read_file("checkpoint", default=({}, 0))


class TwoFiles(WordCounter):
    def save(self):
        self.write_file("state", self.counts)
        self.write_file("offset", self.offset)

    def load(self):
        return self.read_file("state", default={}), self.read_file("offset", default=0)


class OffsetFirst(TwoFiles):
    def save(self):
        self.write_file("offset", self.offset)
        self.write_file("state", self.counts)


class Overwrite(WordCounter):
    def replace_file(self, name, data):  # called by write_file
        self.disk.write(name, data)
        self.disk.sync(name)


class RenameOnly(WordCounter):
    def replace_file(self, name, data):
        self.disk.write("temp", data)
        self.disk.rename("temp", name)
        self.disk.sync(name)


class SyncThenRename(WordCounter):
    def replace_file(self, name, data):
        self.disk.write("temp", data)
        self.disk.sync("temp")  # the data is durable before it gets the name
        self.disk.rename("temp", name)
        self.disk.sync(name)  # on Linux: fsync the directory


class BatchCounter(WordCounter, cluster.LocalInput):
    interval = 10  # records, and so seconds of work, between two checkpoints

    def on_start(self):
        self.counts, self.offset = self.load()
        self.set_timer("work", 1000)

    def on_timer_work(self):
        self.on_record(self.read_record(self.offset))
        if self.offset % self.interval == 0:
            self.save()  # the job stops until the file is on disk
        self.set_timer("work", 1000)


class Source(cluster.LogReader):
    def on_trigger(self, msg):  # the coordinator begins checkpoint n
        self.snapshot(msg.n, self.offset)
        self.emit_barrier(msg.n)
