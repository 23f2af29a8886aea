# about: A right answer built in another way: the highest dice win a key, requests wait in the shard, and only the order of events says how far a move has got.

# %% placement
class Placement(Directory):
    """Rendezvous hashing: each shard throws for the key, and the highest number gets it."""

    def place(self, key, shards):
        return max(range(shards), key=lambda shard: self.dice(key, shard))


# %% shard
class Shard(Holder):
    """Keeps who may not be answered yet, and answers when the map has spoken."""

    def on_start(self):
        super().on_start()
        self.waiting = []

    def may_answer(self, msg):
        if self.owner == self.name and not self.frozen:
            return True
        if self.frozen or msg.epoch > self.epoch:
            self.waiting = [*self.waiting[-50:], msg]
        else:
            self.reply(msg, "moved", request=msg.request, owner=self.owner, epoch=self.epoch)
        return False

    def on_put(self, msg):
        if self.may_answer(msg):
            if all(request != msg.request for request, _ in self.bucket):
                self.bucket = [*self.bucket, (msg.request, msg.value)]
            self.save()
            self.reply(msg, "done", request=msg.request)

    def on_entries(self, msg):
        if self.owner == self.name:
            return
        known = {request for request, _ in self.bucket}
        self.bucket += [entry for entry in msg.entries if entry[0] not in known]
        self.save()
        self.reply(msg, "have", upto=len(self.bucket))

    def on_freeze(self, msg):
        if self.name == self.owner:
            if not self.frozen:
                self.frozen = True
                self.save()
            self.pass_on(msg.to)

    def on_map(self, msg):
        if msg.epoch <= self.epoch:
            return
        self.epoch, self.owner = msg.epoch, msg.owner
        self.frozen = False
        self.save()
        waiting, self.waiting = self.waiting, []
        for request in waiting:
            if request.kind == "put":
                self.on_put(request)
            else:
                self.on_get(request)


# %% mover
class Mover(Node):
    """Looks often while there is something to move, and now and then when there is not."""

    def on_start(self):
        self.pause, self.move = 10, None
        self.on_timer_look()

    def on_order(self, msg):
        self.pause = 10
        self.on_timer_look()

    def on_timer_look(self):
        self.send("map", "ask")
        self.set_timer("look", self.pause)

    def on_map(self, msg):
        self.pause = 50
        if msg.wanted != msg.owner:
            self.pause, self.move = 10, (msg.epoch, msg.wanted)
            self.send(msg.owner, "copy", to=msg.wanted)

    def on_copied(self, msg):
        if msg.frozen and not msg.left:
            self.send("map", "assign", owner=msg.to, epoch=msg.epoch + 1)
        if not msg.frozen and (msg.epoch, msg.to) == self.move:
            self.send(msg.src, "freeze", to=msg.to)


# %% numbers
NUMBERS = {"hours to copy": 0.694, "times one shard": 25.0}
