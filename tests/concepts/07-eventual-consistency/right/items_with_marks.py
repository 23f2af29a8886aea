# about: A right answer built in another way: it recomputes the cart from two sets, and looks again at waiting reads in one place.

# %% add
class AddingCart(CartBase):
    def change(self, msg, items=(), out=()):
        number = self.vector[self.name] + 1
        self.vector = {**self.vector, self.name: number}
        self.take({f"{self.name}{number}": item for item in items}, out)
        self.answer(msg)

    def take(self, added, out):
        gone = self.tombstones = {*self.tombstones, *out}
        self.added = {t: i for t, i in (*self.added.items(), *added.items()) if t not in gone}

    def on_add(self, msg):
        self.change(msg, items=[msg.value])


# %% merge
class MergingCart(AddingCart):
    def merge(self, state):
        self.take(state.added, ())


# %% remove
class RemovingCart(MergingCart):
    def on_remove(self, msg):
        self.change(msg, out=[tag for tag, item in self.added.items() if item == msg.value])


# %% tombstones
class ORSetCart(RemovingCart):
    def merge(self, state):
        self.take(state.added, state.tombstones)


# %% vector
class VersionedCart(ORSetCart):
    def merge_vector(self, vector):
        self.vector = {name: max(count, vector[name]) for name, count in self.vector.items()}
        self.save()


# %% token
class SessionCart(VersionedCart):
    def on_read(self, msg):
        self.waiting.append(msg)
        self.answer_waiting()

    def answer_waiting(self):
        ready = [m for m in self.waiting if all(self.vector[r] >= n for r, n in m.token.items())]
        self.waiting = [m for m in self.waiting if m not in ready]
        for msg in ready:
            self.answer(msg, self.read())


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
        self.save()
        super().answer(msg, value)


# %% numbers
NUMBERS = {
    "rounds": 21,
    "reads that miss a write": 39.3,
}
