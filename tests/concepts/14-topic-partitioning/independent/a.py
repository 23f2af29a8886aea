# design: The consumer stores every distinct mark and counts those of a record's version.
# %% partition
class BasicProducer(ProducerBase):
    def partition_for(self, key, seq):
        digest = self.hash(key.encode())
        return (digest & 0x7FFFFFFF) % self.partitions


# %% murmur
class Murmur2Producer(BasicProducer):
    def hash(self, data):
        h = SEED ^ len(data)
        whole = len(data) // 4 * 4
        for i in range(0, whole, 4):
            k = int.from_bytes(data[i : i + 4], "little") * M & MASK
            k = (k ^ (k >> 24)) * M & MASK
            h = (h * M & MASK) ^ k
        if data[whole:]:
            h = (h ^ int.from_bytes(data[whole:], "little")) * M & MASK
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
        for partition in range(self.partitions):
            self.send(f"t{partition}", "barrier", version=version, total=self.partitions)
        super().resize(version, partitions)


# %% wait
class WaitingConsumer(ConsumerBase):
    def record_barrier(self, partition, version, total):
        if (partition, version, total) not in self.barriers:
            self.barriers.append((partition, version, total))

    def can_process(self, version):
        totals = [total for _, v, total in self.barriers if v == version]
        return version == 1 or (bool(totals) and len(totals) >= totals[0])


# %% crash
class Consumer(WaitingConsumer):
    def save_barriers(self):
        self.disk.write("barriers", self.barriers)

    def load_barriers(self):
        return [tuple(barrier) for barrier in self.disk.read("barriers", default=[])]
