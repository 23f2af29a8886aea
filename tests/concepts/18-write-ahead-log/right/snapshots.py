# about: A right answer built in another way: no pages, but the whole state in one file that a checkpoint replaces; recovery copies the log into a new segment.
# %% append
class LoggingDatabase(BaseDatabase):
    def load(self):
        self.segment, self.redo_point = self.disk.read("root", default=(0, 0))
        self.lsn = self.durable = self.redo_point
        opening = dict.fromkeys(ACCOUNTS, (0, OPENING_BALANCE, 0))
        state = self.disk.read(f"state {self.segment}", default=opening)
        self.pool = {name: Page(*page) for name, page in state.items()}
        self.ready = {}  # the callbacks, by LSN

    def append(self, source, target, amount):
        self.lsn += 1
        record = Record(self.lsn, self.durable, source, target, amount, {})
        self.disk.append(self.wal, self.encode(record))
        return record


# %% redo
class RedoDatabase(LoggingDatabase):
    pass


# %% sync
class SyncingDatabase(RedoDatabase):
    pass


# %% group
class GroupCommitDatabase(SyncingDatabase):
    def when_durable(self, done):
        self.ready[self.lsn] = done
        self.flush()

    def flush(self):
        if self.syncing or not self.ready:
            return
        self.syncing, self.covered = True, self.lsn
        self.disk.sync(self.wal, then="flushed")

    def release(self, upto):
        self.durable = max(self.durable, upto)
        while self.ready and min(self.ready) <= upto:
            self.ready.pop(min(self.ready))()


# %% panic
class PanickingDatabase(GroupCommitDatabase):
    def on_disk_flushed(self, result):
        if not isinstance(result, int):
            raise result
        self.syncing = False
        self.release(self.covered)
        self.flush()

    def rewrite_log(self):
        self.checkpoint()


# %% checksum
class ChecksumDatabase(PanickingDatabase):
    def seal(self, body):
        return body + struct.pack(">II", zlib.adler32(body), zlib.crc32(body))

    def unseal(self, data):
        body = data[:-8]
        return body if body and self.seal(body) == data else None


# %% tail
class PrefixDatabase(ChecksumDatabase):
    pass


# %% corruption
class StrictDatabase(PrefixDatabase):
    def recover(self):
        for record in self.scan_log():
            if record is None or record.lsn != self.lsn + 1:
                break
            self.apply(record)
            self.lsn += 1
        if any(record.durable > self.lsn for record in self.read_log()):
            raise CorruptLogError("records that were durable are gone")


# %% redo-point
class CheckpointDatabase(StrictDatabase):
    def checkpoint(self):
        self.disk.sync()
        self.disk.write("state.new", {name: tuple(page) for name, page in self.pool.items()})
        self.disk.sync()
        self.disk.rename("state.new", f"state {self.segment + 1}")
        self.disk.write("root.new", (self.segment + 1, self.lsn))
        self.disk.sync()
        self.disk.rename("root.new", "root")
        self.disk.sync()
        self.disk.truncate(self.wal, 0)
        self.segment, self.redo_point = self.segment + 1, self.lsn
        self.release(self.lsn)


# %% images
class Database(CheckpointDatabase):
    pass


# %% numbers
NUMBERS = {
    "transfers per sync": 12.0,
    "mean latency, ms": 6,
}
