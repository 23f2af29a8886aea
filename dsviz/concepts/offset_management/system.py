"""Generated from course/15-offset-management.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.offset_management import cluster


class Consumer(cluster.BaseConsumer):
    auto_offset_reset = "latest"

    def on_start(self):
        super().on_start()
        self.send("gc", "offset_fetch")  # ask the group coordinator where my group stopped

    def on_committed(self, msg):
        if msg.offset is None:  # ask for the start or the end of the log (experiment 3)
            self.send("b1", "list_offsets", which=self.auto_offset_reset)
        else:
            self.position = msg.offset
            self.poll()

    def on_reset(self, msg):  # the answer to list_offsets
        self.position = msg.offset
        self.poll()

    def poll(self):
        self.send("b1", "fetch", offset=self.position)

    def on_records(self, msg):
        self.position = msg.offsets[-1] + 1
        self.process(msg.offsets)

    def batch_done(self):
        self.commit(self.position)
        self.poll()

    def commit(self, offset):
        self.send("gc", "commit", offset=offset)


class CommitFirstConsumer(Consumer):
    def on_records(self, msg):
        super().on_records(msg)  # processing has only just started
        self.commit(self.position)

    def batch_done(self):
        self.poll()


class PoolConsumer(Consumer):
    workers = 2

    def on_records(self, msg):
        super().on_records(msg)
        self.poll()  # keep the other workers busy while one has a slow record

    def batch_done(self):
        pass  # the next poll is already in flight

    def record_done(self):
        self.commit(self.committable())

    def committable(self):
        return max(self.finished) + 1


class EarliestConsumer(Consumer):
    auto_offset_reset = "earliest"


class SafePoolConsumer(PoolConsumer):
    def committable(self):
        return min([*self.running, *self.waiting], default=self.position)
