# design: Leases are kept per version, and the writer publishes once per version and backs off.
# %% read
class BasicStore(StoreBase):
    def show(self, msg, number):
        self.reply(msg, "page", version=number, items=self.versions[number])

    def on_read(self, msg):
        self.show(msg, self.head)


# %% publish
class ListStore(BasicStore):
    def on_publish(self, msg):
        self.versions[self.head + 1] = tuple(msg.items)
        self.move_head(self.head + 1)
        self.reply(msg, "published", version=self.head)


# %% snapshot
class SnapshotStore(ListStore):
    def on_read(self, msg):
        if msg.version and msg.version not in self.versions:
            self.reply(msg, "gone", version=msg.version)
            return
        self.show(msg, msg.version or self.head)


# %% cas
class CasStore(SnapshotStore):
    def on_publish(self, msg):
        if msg.version == self.head:
            super().on_publish(msg)
        else:
            self.reply(msg, "outdated", version=self.head)


# %% retention
class CollectingStore(CasStore):
    def move_head(self, version):
        self.replaced_at[self.head] = self.now
        super().move_head(version)

    def expires(self, number):
        return self.replaced_at[number] + self.retention

    def needed(self, version):
        return version not in self.replaced_at or self.expires(version) > self.now


# %% pin
class PinningStore(CollectingStore):
    def on_start(self):
        self.readers = {}  # number -> {reader: until when}
        super().on_start()

    def pin(self, reader, version):
        self.readers.setdefault(version, {})[reader] = float("inf")

    def on_read(self, msg):
        if not msg.version:
            self.pin(msg.src, self.head)
        super().on_read(msg)

    def on_done(self, msg):
        self.readers.get(msg.version, {}).pop(msg.src, None)

    def expires(self, number):
        return max([super().expires(number), *self.readers.get(number, {}).values()])


# %% lease
class Store(PinningStore):
    def pin(self, reader, version):
        self.readers.setdefault(version, {})[reader] = self.now + self.lease


# %% append
class BasicWriter(WriterBase):
    def on_start(self):
        self.request = None
        self.tried = 0  # the newest version from which this item was published
        self.pause = 1

    def on_write(self, msg):
        self.request, self.tried, self.pause = msg, 0, 1
        self.on_timer_look()

    def on_timer_look(self):
        if self.request is not None:
            self.read_list()

    def on_page(self, msg):
        self.send("store", "done", version=msg.version)
        if self.request is not None and msg.version > self.tried:
            self.tried = msg.version
            items = tuple(msg.items) + (self.request.value,)
            self.send("store", "publish", version=msg.version, items=items)

    def on_published(self, msg):
        if self.request is not None:
            self.acknowledge()

    def on_outdated(self, msg):
        if self.request is not None:
            self.set_timer("look", 1 + self.pause * self.random.random())
            self.pause = min(2 * self.pause, 8)


# %% duplicate
class CheckingWriter(BasicWriter):
    def on_page(self, msg):
        if self.request is not None and self.request.value in msg.items:
            self.cancel_timer("look")
            self.acknowledge()
        super().on_page(msg)


# %% late
class Writer(CheckingWriter):
    def on_published(self, msg):
        self.on_timer_look()
