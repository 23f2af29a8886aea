# about: The producer unpacks words with struct and sends barriers to the new partitions too; the consumer keeps a version for each partition.

# %% partition
class BasicProducer(ProducerBase):
    def partition_for(self, key, seq):
        digest = self.hash(key.encode())
        return (digest & 0x7FFFFFFF) % self.partitions


# %% murmur
class Murmur2Producer(BasicProducer):
    def hash(self, data):
        import struct

        words = struct.unpack(f"<{len(data) // 4}I", data[: len(data) // 4 * 4])
        h = (SEED ^ len(data)) & MASK
        for k in words:
            k = (k * M) & MASK
            k ^= k >> 24
            h = ((h * M) ^ (k * M)) & MASK
        rest = data[4 * len(words) :]
        for place, byte in reversed(list(enumerate(rest))):
            h ^= byte << (8 * place)
        if rest:
            h = h * M & MASK
        h = (h ^ (h >> 13)) * M & MASK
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
        super().resize(version, partitions)
        for partition in range(partitions):
            self.send(f"t{partition}", "barrier", version=version, total=partitions)


# %% wait
class WaitingConsumer(ConsumerBase):
    def on_start(self):
        self.upto, self.needs = [1] * 5, {}
        super().on_start()

    def record_barrier(self, partition, version, total):
        self.upto[partition] = max(self.upto[partition], version)
        self.needs[version] = total

    def can_process(self, version):
        needed = self.upto[: self.needs.get(version, 0)]
        return version == 1 or (needed != [] and min(needed) >= version)


# %% crash
class Consumer(WaitingConsumer):
    def save_barriers(self):
        self.disk.write("upto", self.upto)
        self.disk.write("needs", list(self.needs.items()))

    def load_barriers(self):
        self.upto = self.disk.read("upto", default=[1] * 5)
        self.needs = dict(self.disk.read("needs", default=[]))
        return []


# %% numbers
NUMBERS = {
    "keys that move": 80,
    "records a second": 25_000,
}
