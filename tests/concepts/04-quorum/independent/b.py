# design: One file per key, rounds named by a durable boot count, and no write-back when all agree.
# %% store
class MemoryReplica(Node):
    shows = ("values",)

    def on_start(self):
        self.values = {}
        self.disk.sync()  # whatever is read from now on is durable

    def entry(self, key):
        version, value = self.disk.read(f"key-{key}", default=((0, "", 0, 0), None))
        return tuple(version), value

    def on_fetch(self, msg):
        version, value = self.entry(msg.key)
        self.reply(msg, "value", op=msg.op, version=version, value=value)

    def on_store(self, msg):
        version, value = msg.version, msg.value
        if version > self.entry(msg.key)[0]:
            self.disk.write(f"key-{msg.key}", (version, value))
            self.disk.sync()
            self.values[msg.key] = value
        self.reply(msg, "stored", op=msg.op)


# %% fetch
class Reader(Node):
    replicas = ()
    shows = ("waiting",)

    def on_start(self):
        self.waiting = 0
        self.rounds = {}
        self.count = 0
        self.boot = self.disk.read("boot", default=0) + 1
        self.disk.write("boot", self.boot)
        self.disk.sync()

    def gather(self, then, kind, **fields):
        self.count += 1
        op = f"{self.boot}.{self.count}"
        self.rounds[op] = (then, kind, fields, {})
        self.waiting = len(self.rounds)
        self.on_timer_resend(op)

    def on_timer_resend(self, op):
        if op in self.rounds:
            _, kind, fields, answers = self.rounds[op]
            for name in self.replicas:
                if name not in answers:
                    self.send(name, kind, op=op, **fields)
            self.set_timer("resend", 50, op=op)

    def on_value(self, msg):
        self.collect(msg, (msg.version, msg.value))

    def on_stored(self, msg):
        self.collect(msg, None)

    def collect(self, msg, entry):
        if msg.op not in self.rounds:
            return
        then, _, _, answers = self.rounds[msg.op]
        answers[msg.src] = entry
        if 2 * len(answers) > len(self.replicas):
            del self.rounds[msg.op]
            self.waiting = len(self.rounds)
            then(list(answers.values()))

    def on_write(self, msg):
        def store(entries):
            self.count += 1
            number = max(version[0] for version, _ in entries) + 1
            entry = {"version": (number, self.name, self.boot, self.count), "value": msg.value}
            self.gather(lambda _: self.reply(msg, "ok"), "store", key=msg.key, **entry)

        self.gather(store, "fetch", key=msg.key)

    def on_read(self, msg):
        def repair(entries):
            newest = max(entries, key=lambda entry: entry[0])

            def finish(_):
                self.reply(msg, "ok", value=newest[1])

            if all(version == newest[0] for version, _ in entries):
                finish(None)
            else:
                self.gather(finish, "store", key=msg.key, version=newest[0], value=newest[1])

        self.gather(repair, "fetch", key=msg.key)


# %% version
class Writer(Reader):
    pass


# %% majority
class QuorumWriter(Writer):
    pass


# %% unique
class UniqueWriter(QuorumWriter):
    pass


# %% repair
class RepairingCoordinator(UniqueWriter):
    pass


# %% retry
class AbdCoordinator(RepairingCoordinator):
    pass


# %% persist
class DurableReplica(MemoryReplica):
    pass


# %% recover
class AbdReplica(DurableReplica):
    pass
