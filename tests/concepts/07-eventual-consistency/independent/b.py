# design: Merging goes by the version vectors, old news is skipped, and an add replaces older tags.
# %% add
class AddingCart(CartBase):
    def change(self, msg, present):
        number = self.vector[self.name] + 1
        self.vector = {**self.vector, self.name: number}
        old = [tag for tag in self.added if self.added[tag] == msg.value]
        self.tombstones = {*self.tombstones, *old}
        self.added = {tag: item for tag, item in self.added.items() if tag not in old}
        if present:
            self.added[self.name + str(number)] = msg.value
        self.save()
        self.reply(msg, "ok", value=None, token=self.vector)

    def on_add(self, msg):
        self.change(msg, True)


# %% merge
class MergingCart(AddingCart):
    def merge(self, state):
        self.added = {**self.added, **state.added}


# %% remove
class RemovingCart(MergingCart):
    def on_remove(self, msg):
        self.change(msg, False)


# %% tombstones
class ORSetCart(RemovingCart):
    def merge(self, state):
        tombstones = set(self.tombstones) | set(state.tombstones)
        added = {**self.added, **state.added}
        self.added = {tag: item for tag, item in added.items() if tag not in tombstones}
        self.tombstones = tombstones


# %% vector
class VersionedCart(ORSetCart):
    def covers(self, token):
        return all(self.vector[name] >= token.get(name, 0) for name in REPLICAS)

    def knows(self, vector, tag):
        return int(tag[1:]) <= vector[tag[0]]

    def merge(self, state):
        if self.covers(state.vector):
            return
        kept = {
            tag: item
            for tag, item in self.added.items()
            if tag in state.added or not self.knows(state.vector, tag)
        }
        new = {tag: item for tag, item in state.added.items() if not self.knows(self.vector, tag)}
        self.added = {**kept, **new}
        self.tombstones = {*self.tombstones, *state.tombstones}

    def merge_vector(self, vector):
        self.vector = {name: max(count, vector[name]) for name, count in self.vector.items()}


# %% token
class SessionCart(VersionedCart):
    def on_read(self, msg):
        self.waiting.append(msg)
        self.answer_waiting()

    def answer_waiting(self):
        for read in self.waiting:
            if self.covers(read.token):
                self.answer(read, self.read())
        self.waiting = [read for read in self.waiting if not self.covers(read.token)]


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
        self.save()  # what a read shows is on this replica's disk too
        super().answer(msg, value)
