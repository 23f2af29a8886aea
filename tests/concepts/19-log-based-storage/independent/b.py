# design: The index holds places, waiting changes share syncs, and merges copy only live records.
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
        older = self.manifest[: self.manifest.index(inputs[0])]
        newer = self.manifest[len(older) + len(inputs) :]
        self.save_manifest(older + [output] + newer)
        self.reindex()
        self.sweep()

    def sweep(self):
        for segment in set(self.segments_on_disk()) - set(self.manifest):
            self.delete_segment(segment)
        self.disk.sync()


# %% tombstones
class PurgingStore(CompactingStore):
    def merge(self, inputs):
        older = self.manifest[: self.manifest.index(inputs[0])]
        buried = {key for segment in older for key, _ in self.read_segment(segment)}
        live = {key: self.lookup(key) for key, (n, _) in self.index.items() if n in inputs}
        return {k: v for k, v in live.items() if v is not None or k in buried}


# %% leftovers
class TidyStore(PurgingStore):
    def recover(self):
        if self.manifest:
            self.save_manifest(self.manifest)
        self.sweep()
        self.reindex()


# %% resync
class CarefulStore(TidyStore):
    def recover(self):
        super().recover()  # its sweep already syncs the whole disk


# %% backpressure
class Store(CarefulStore):
    def on_put(self, msg):
        self.waiting.append(msg)
        self.write_batches()

    def write_batches(self):
        while self.waiting and self.records_on_disk() < DISK_SIZE - MAX_KEYS:
            active = self.manifest[-1]
            size = len(self.read_segment(active))
            if size >= SEGMENT_SIZE:
                self.save_manifest(self.manifest + [self.new_segment()])
                continue
            count = min(SEGMENT_SIZE - size, DISK_SIZE - MAX_KEYS - self.records_on_disk())
            batch, self.waiting = self.waiting[:count], self.waiting[count:]
            for msg in batch:
                self.write_record(active, msg.key, msg.value)
            self.note(active)
            self.sync_segment(active)
            for msg in batch:
                self.reply(msg, "ok")

    def finish_compaction(self, inputs, output):
        super().finish_compaction(inputs, output)
        self.write_batches()
