# about: A right answer built in another way: the index holds places and not values, and a tombstone goes as soon as no older segment has its key.
# %% put
class BasicStore(StoreBase):
    def on_put(self, msg):
        self.append_to_log(msg.key, msg.value)
        self.note(self.manifest[-1])
        self.reply(msg, "ok")

    def note(self, segment):
        for place, (key, _) in enumerate(self.read_segment(segment)):
            self.index[key] = (segment, place)

    def on_delete(self, msg):
        self.on_put(msg)

    def lookup(self, key):
        segment, place = self.index.get(key, (0, 0))
        return self.read_segment(segment)[place][1] if segment else None

    def on_get(self, msg):
        self.reply(msg, "ok", value=self.lookup(msg.key))


# %% roll
class SegmentedStore(BasicStore):
    def append_to_log(self, key, value):
        if len(self.read_segment(self.manifest[-1])) >= SEGMENT_SIZE:
            self.save_manifest([*self.manifest, self.new_segment()])
        super().append_to_log(key, value)


# %% recover
class RecoveringStore(SegmentedStore):
    def reindex(self):
        self.index = {}
        for segment in self.manifest:
            self.note(segment)

    def recover(self):
        self.reindex()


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
    def finish_compaction(self, inputs, output):
        self.save_manifest(
            [output if n == inputs[0] else n for n in self.manifest if n not in inputs[1:]]
        )
        for segment in inputs:
            self.delete_segment(segment)
        self.reindex()


# %% tombstones
class PurgingStore(CompactingStore):
    def merge(self, inputs):
        older = self.manifest[: self.manifest.index(inputs[0])]
        buried = {key for segment in older for key, _ in self.read_segment(segment)}
        return {k: v for k, v in super().merge(inputs).items() if v is not None or k in buried}


# %% leftovers
class TidyStore(PurgingStore):
    def recover(self):
        for left in set(self.segments_on_disk()) - set(self.manifest):
            self.delete_segment(left)
        super().recover()


# %% resync
class CarefulStore(TidyStore):
    def recover(self):
        super().recover()
        if self.manifest:
            self.sync_segment(self.manifest[-1])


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


# %% numbers
NUMBERS = {
    "times written": 2.5,
    "sustainable MB/s": 12.5,
}
