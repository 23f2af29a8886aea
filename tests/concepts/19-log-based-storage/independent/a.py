# design: An index of values, one sync for each change, and a queue that keeps room for a merge.
# %% put
class BasicStore(StoreBase):
    def on_put(self, msg):
        self.append_to_log(msg.key, msg.value)
        self.index[msg.key] = msg.value
        self.reply(msg, "ok")

    def on_delete(self, msg):
        self.on_put(msg)

    def on_get(self, msg):
        self.reply(msg, "ok", value=self.index.get(msg.key))


# %% roll
class SegmentedStore(BasicStore):
    def append_to_log(self, key, value):
        if len(self.read_segment(self.manifest[-1])) >= SEGMENT_SIZE:
            self.save_manifest([*self.manifest, self.new_segment()])
        super().append_to_log(key, value)


# %% recover
class RecoveringStore(SegmentedStore):
    def recover(self):
        for segment in self.manifest:
            self.index.update(self.read_segment(segment))


# %% sync
class DurableStore(RecoveringStore):
    def append_to_log(self, key, value):
        super().append_to_log(key, value)
        self.sync_segment(self.manifest[-1])


# %% merge
class MergingStore(DurableStore):
    def merge(self, inputs):
        latest = {}
        for segment in inputs:
            latest.update(self.read_segment(segment))
        return latest

    def start_compaction(self, count):
        inputs = self.manifest[:-1][-count:]
        output = self.new_segment()
        for key, value in self.merge(inputs).items():
            self.write_record(output, key, value)
        self.sync_in_background(inputs, output)


# %% install
class CompactingStore(MergingStore):
    def discard(self, segments):
        for segment in segments:
            self.delete_segment(segment)
            self.sync_segment(segment)

    def finish_compaction(self, inputs, output):
        at = self.manifest.index(inputs[0])
        self.save_manifest([*self.manifest[:at], output, *self.manifest[at + len(inputs) :]])
        self.discard(inputs)


# %% tombstones
class PurgingStore(CompactingStore):
    def merge(self, inputs):
        oldest = inputs[0] == self.manifest[0]
        return {k: v for k, v in super().merge(inputs).items() if v is not None or not oldest}


# %% leftovers
class TidyStore(PurgingStore):
    def recover(self):
        super().recover()
        self.discard([n for n in self.segments_on_disk() if n not in self.manifest])


# %% resync
class CarefulStore(TidyStore):
    def recover(self):
        self.disk.sync()  # what a crash left in the page cache
        super().recover()


# %% backpressure
class Store(CarefulStore):
    def on_put(self, msg):
        self.waiting.append(msg)
        self.drain()

    def drain(self):
        while self.waiting and self.records_on_disk() + MAX_KEYS < DISK_SIZE:
            super().on_put(self.waiting.pop(0))

    def finish_compaction(self, inputs, output):
        super().finish_compaction(inputs, output)
        self.drain()
