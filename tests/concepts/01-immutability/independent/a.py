# design: The store scans the given tables, and the writer reads again after every answer.
# %% read
class BasicStore(StoreBase):
    def on_read(self, msg):
        self.reply(msg, "page", version=self.head, items=self.versions[self.head])


# %% publish
class ListStore(BasicStore):
    def on_publish(self, msg):
        self.move_head(self.head + 1)
        self.versions[self.head] = tuple(msg.items)
        self.reply(msg, "published", version=self.head)


# %% snapshot
class SnapshotStore(ListStore):
    def on_read(self, msg):
        if msg.version == 0:
            super().on_read(msg)
        elif msg.version in self.versions:
            self.reply(msg, "page", version=msg.version, items=self.versions[msg.version])
        else:
            self.reply(msg, "gone")


# %% cas
class CasStore(SnapshotStore):
    def on_publish(self, msg):
        if msg.version != self.head:
            self.reply(msg, "outdated")
            return
        super().on_publish(msg)


# %% retention
class CollectingStore(CasStore):
    def move_head(self, version):
        self.replaced_at[self.head] = self.now
        self.head = version

    def needed(self, version):
        return self.now - self.replaced_at.get(version, self.now) < self.retention


# %% pin
class PinningStore(CollectingStore):
    def on_read(self, msg):
        if msg.version == 0:
            self.pin(msg.src, self.head)
        super().on_read(msg)

    def on_done(self, msg):
        self.pins.pop((msg.src, msg.version), None)

    def needed(self, version):
        wanted = {number for _, number in self.live_pins()}
        return version in wanted or super().needed(version)


# %% lease
class Store(PinningStore):
    def pin(self, reader, version):
        self.pins[reader, version] = self.now + self.lease

    def live_pins(self):
        self.pins = {key: until for key, until in self.pins.items() if until > self.now}
        return self.pins


# %% append
class BasicWriter(WriterBase):
    def on_page(self, msg):
        self.send("store", "done", version=msg.version)
        if self.request is None:
            return
        self.send("store", "publish", version=msg.version, items=(*msg.items, self.request.value))

    def on_published(self, msg):
        if self.request is not None:
            self.acknowledge()

    def on_outdated(self, msg):
        if self.request is not None:
            self.read_list()


# %% duplicate
class CheckingWriter(BasicWriter):
    def on_page(self, msg):
        self.send("store", "done", version=msg.version)
        if self.request is None:
            return
        if self.request.value in msg.items:
            self.acknowledge()
        else:
            items = (*msg.items, self.request.value)
            self.send("store", "publish", version=msg.version, items=items)


# %% late
class Writer(CheckingWriter):
    def on_published(self, msg):
        if self.request is not None:
            self.read_list()
