# design: An observed-remove set that merges by the union of tags and of tombstones.
# %% add
class AddingCart(CartBase):
    def on_add(self, msg):
        self.vector[self.name] += 1
        self.added[f"{self.name}{self.vector[self.name]}"] = msg.value
        self.answer(msg)


# %% merge
class MergingCart(AddingCart):
    def merge(self, state):
        self.added = {**self.added, **state.added}


# %% remove
class RemovingCart(MergingCart):
    def on_remove(self, msg):
        self.vector[self.name] += 1
        for tag in [tag for tag, item in self.added.items() if item == msg.value]:
            del self.added[tag]
            self.tombstones.add(tag)
        self.answer(msg)


# %% tombstones
class ORSetCart(RemovingCart):
    def merge(self, state):
        tombstones = set(self.tombstones) | set(state.tombstones)
        added = {**self.added, **state.added}
        self.added = {tag: item for tag, item in added.items() if tag not in tombstones}
        self.tombstones = tombstones


# %% vector
class VersionedCart(ORSetCart):
    def on_state(self, msg):
        self.merge(msg)
        self.vector = {name: max(self.vector[name], msg.vector[name]) for name in REPLICAS}
        self.save()
        self.answer_waiting()


# %% token
class SessionCart(VersionedCart):
    def on_read(self, msg):
        if all(self.vector[name] >= count for name, count in msg.token.items()):
            self.answer(msg, self.read())
        else:
            self.waiting.append(msg)

    def answer_waiting(self):
        waiting, self.waiting = self.waiting, []
        for read in waiting:
            self.on_read(read)


# %% disk
class DurableCart(SessionCart):
    def save(self):
        self.disk.write("state", (self.added, sorted(self.tombstones), self.vector))
        self.disk.sync("state")

    def restore(self):
        self.added, tombstones, self.vector = self.disk.read("state", default=({}, [], self.vector))
        self.tombstones = set(tombstones)


# %% acknowledge
class Cart(DurableCart):
    def answer(self, msg, value=None):
        if msg.kind in ("add", "remove"):
            self.save()
        self.reply(msg, "ok", value=value, token=dict(self.vector))
