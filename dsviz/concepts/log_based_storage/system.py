"""Generated from course/19-log-based-storage.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.log_based_storage.cluster import Storage
from dsviz.concepts.log_based_storage.cluster import TOMBSTONE


class LsmTree(Storage):
    memtable_limit = 4  # records; RocksDB's limit is 64 MB

    # A delete is a put of TOMBSTONE, our name for None.
    def on_put(self, msg):
        self.disk.append("wal", (msg.key, msg.value))
        self.disk.sync("wal")
        self.memtable[msg.key] = msg.value
        self.reply(msg, "ok")
        if len(self.memtable) >= self.memtable_limit:
            self.set_timer("flush", 5)

    def on_timer_flush(self):
        table = self.write_sstable(sorted(self.memtable.items()))
        self.l0.insert(0, table)  # newest first
        self.memtable = {}
        self.install(new=[table], obsolete=["wal"])
        self.schedule_compaction()

    def schedule_compaction(self):
        if len(self.l0) >= 2:
            self.set_timer("compact", 15)

    def on_timer_compact(self):
        self.compact(self.l0 + self.l1)

    def compact(self, inputs):
        records = self.merge(inputs)
        self.l0 = [table for table in self.l0 if table not in inputs]
        self.l1 = [self.write_sstable(records[i : i + 3]) for i in range(0, len(records), 3)]
        self.install(new=self.l1, obsolete=[table.name for table in inputs])

    def merge(self, inputs):
        latest = {}
        for table in reversed(inputs):  # oldest first, so that newer records win
            latest.update(table.records)
        return [
            (key, value)
            for key, value in sorted(latest.items())
            if value is not TOMBSTONE or self.keep_tombstone(key, inputs)
        ]

    def keep_tombstone(self, key, inputs):
        return False

    def get(self, key):  # returns None for a key that is missing or deleted
        if key in self.memtable:
            return self.memtable[key]
        for table in self.l0 + self.l1:
            if not table.may_contain(key):  # checks the key range and the Bloom filter
                continue
            if record := table.search(key):  # a binary search
                return record.value
        return None


class PartialTree(LsmTree):
    full_every = 3
    compactions = 0

    def on_timer_compact(self):
        if self.compactions % self.full_every == 0:
            super().on_timer_compact()
        else:
            inputs = self.l0
            records = self.merge(inputs)
            self.l0 = [self.write_sstable(records)] if records else []
            self.install(new=self.l0, obsolete=[table.name for table in inputs])
        self.compactions += 1


class CarefulTree(PartialTree):
    def keep_tombstone(self, key, inputs):
        return any(table.may_contain(key) for table in self.l1 if table not in inputs)


class TidyTree(LsmTree):
    def install(self, new, obsolete):
        self.delete_files(obsolete)
        self.save_manifest()
        self.sync_files(new)
