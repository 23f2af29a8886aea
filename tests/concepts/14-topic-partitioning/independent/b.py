# design: The producer caches hashes; the consumer keeps a version watermark and bit masks.
# %% partition
class BasicProducer(ProducerBase):
    def on_start(self):
        super().on_start()
        self.hashes = {}

    def partition_for(self, key, seq):
        if key not in self.hashes:
            self.hashes[key] = self.hash(key.encode()) & (MASK >> 1)
        return self.hashes[key] % self.partitions


# %% murmur
class Murmur2Producer(BasicProducer):
    def mix(self, number, shift):
        return ((number ^ (number >> shift)) * M) & MASK

    def hash(self, data):
        h, rest = SEED ^ len(data), bytes(data)
        while rest:
            k = int.from_bytes(rest[:4], "little")
            if len(rest) >= 4:
                h = ((h * M) & MASK) ^ self.mix((k * M) & MASK, 24)
            else:
                h = ((h ^ k) * M) & MASK
            rest = rest[4:]
        h = self.mix(h, 13)
        return h ^ (h >> 15)


# %% salt
class SaltingProducer(Murmur2Producer):
    def partition_for(self, key, seq):
        if key == HOT_KEY:
            key = f"{key}#{seq % SALTS}"
        return super().partition_for(key, seq)


# %% metadata
class VersionedProducer(SaltingProducer):
    def on_metadata(self, msg):
        if msg.version > self.version:
            self.resize(msg.version, msg.partitions)


# %% barrier
class Producer(VersionedProducer):
    def resize(self, version, partitions):
        used = self.partitions
        super().resize(version, partitions)
        for partition in reversed(range(used)):
            self.send(f"t{partition}", "barrier", version=version, total=used)


# %% wait
class WaitingConsumer(ConsumerBase):
    def on_start(self):
        self.released, self.masks = 1, {}
        super().on_start()

    def record_barrier(self, partition, version, total):
        if version <= self.released:
            return
        self.masks[version] = self.masks.get(version, 0) | (1 << partition)
        if self.masks[version] == (1 << total) - 1:
            self.released = version
            del self.masks[version]

    def can_process(self, version):
        return version <= self.released


# %% crash
class Consumer(WaitingConsumer):
    def save_barriers(self):
        self.disk.write("barriers", (self.released, list(self.masks.items())))

    def load_barriers(self):
        self.released, masks = self.disk.read("barriers", default=(1, []))
        self.masks = dict(masks)
        return []
