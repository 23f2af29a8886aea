# about: A right answer built in another way: all that is known of a version stands together, and the writer keeps a queue.

# %% read
class BasicStore(StoreBase):
    """Keeps for each version its items, when it was replaced, and who needs it until when."""

    def about(self, number):
        if not hasattr(self, "kept"):
            self.kept = {1: {"items": (), "replaced": None, "readers": {}}}
        return self.kept.get(number)

    def answer(self, msg, number):
        about = self.about(number)
        if about is None:
            self.reply(msg, "gone")
        else:
            self.reply(msg, "page", version=number, items=about["items"])

    def on_read(self, msg):
        self.answer(msg, self.head)


# %% publish
class ListStore(BasicStore):
    def on_publish(self, msg):
        self.about(self.head)["replaced"] = self.now
        self.head += 1
        self.kept[self.head] = {"items": msg.items, "replaced": None, "readers": {}}
        self.reply(msg, "published", version=self.head)


# %% snapshot
class SnapshotStore(ListStore):
    def on_read(self, msg):
        self.answer(msg, msg.version or self.head)


# %% cas
class CasStore(SnapshotStore):
    def on_publish(self, msg):
        if msg.version == self.head:
            super().on_publish(msg)
        else:
            self.reply(msg, "outdated")


# %% retention
class CollectingStore(CasStore):
    def on_timer_collect(self):
        self.set_timer("collect", self.interval)
        self.about(self.head)
        for number in range(1, self.head):
            about = self.kept.get(number)
            if about is None or about["replaced"] + self.retention >= self.now:
                continue
            if all(until <= self.now for until in about["readers"].values()):
                del self.kept[number]


# %% pin
class PinningStore(CollectingStore):
    def on_read(self, msg):
        if msg.version == 0:
            self.about(self.head)["readers"][msg.src] = self.now + self.lease
        super().on_read(msg)

    def on_done(self, msg):
        about = self.about(msg.version)
        if about is not None:
            about["readers"].pop(msg.src, None)


# %% lease
class Store(PinningStore):
    pass


# %% append
class BasicWriter(WriterBase):
    """Looks at the list until its item is in it."""

    def on_start(self):
        super().on_start()
        self.queue = []

    def on_write(self, msg):
        self.queue.append(msg)
        self.read_list()

    def on_page(self, msg):
        while self.queue and self.queue[0].value in msg.items:
            self.reply(self.queue.pop(0), "ok")
        if self.queue:
            items = (*msg.items, self.queue[0].value)
            self.send("store", "publish", version=msg.version, items=items)

    def on_published(self, msg):
        self.read_list()

    def on_outdated(self, msg):
        self.read_list()


# %% duplicate
class CheckingWriter(BasicWriter):
    pass


# %% late
class Writer(CheckingWriter):
    pass


# %% numbers
NUMBERS = {
    "versions kept": 61,
    "torn reads": 18,
}
