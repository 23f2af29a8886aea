# design: Two phases for every operation, with versions (counter, coordinator, id of the request).
# %% store
class MemoryReplica(Node):
    shows = ("values",)

    def on_start(self):
        saved = self.disk.read("data", default={})
        self.data = {key: (tuple(version), value) for key, (version, value) in saved.items()}

    @property
    def values(self):
        return {key: value for key, (_, value) in self.data.items()}

    def newest(self, key):
        return self.data.get(key, ((0, "", ""), None))

    def on_fetch(self, msg):
        version, value = self.newest(msg.key)
        self.reply(msg, "value", op=msg.op, version=version, value=value)

    def on_store(self, msg):
        if msg.version > self.newest(msg.key)[0]:
            self.data[msg.key] = (msg.version, msg.value)
            self.disk.write("data", self.data)
            self.disk.sync()
        self.reply(msg, "stored", op=msg.op)


# %% fetch
class Reader(Node):
    replicas = ()
    shows = ("waiting",)

    def on_start(self):
        self.waiting = 0
        self.ops = {}

    def on_write(self, msg):
        self.begin(msg, True)

    def on_read(self, msg):
        self.begin(msg, False)

    def begin(self, msg, writes):
        op = msg.id
        self.ops[op] = {"request": msg, "writes": writes, "phase": 1, "answers": {}}
        self.waiting = len(self.ops)
        self.on_timer_resend(op)

    def on_timer_resend(self, op):
        state = self.ops.get(op)
        if state is None:
            return
        key = state["request"].key
        missing = [name for name in self.replicas if name not in state["answers"]]
        if state["phase"] == 1:
            self.broadcast(missing, "fetch", op=op, key=key)
        else:
            version, value = state["chosen"]
            self.broadcast(missing, "store", op=op, key=key, version=version, value=value)
        self.set_timer("resend", 50, op=op)

    def on_value(self, msg):
        state = self.ops.get(msg.op)
        if state is None or state["phase"] != 1:
            return
        state["answers"][msg.src] = (msg.version, msg.value)
        if len(state["answers"]) > len(self.replicas) // 2:
            version, value = max(state["answers"].values(), key=lambda answer: answer[0])
            if state["writes"]:
                version = (version[0] + 1, self.name, str(msg.op))
                value = state["request"].value
            state.update(phase=2, answers={}, chosen=(version, value))
            self.on_timer_resend(msg.op)

    def on_stored(self, msg):
        state = self.ops.get(msg.op)
        if state is None or state["phase"] != 2:
            return
        state["answers"][msg.src] = True
        if len(state["answers"]) > len(self.replicas) // 2:
            del self.ops[msg.op]
            self.waiting = len(self.ops)
            self.cancel_timer("resend", op=msg.op)
            if state["writes"]:
                self.reply(state["request"], "ok")
            else:
                self.reply(state["request"], "ok", value=state["chosen"][1])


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
    def on_store(self, msg):
        if msg.version > self.newest(msg.key)[0]:
            self.data[msg.key] = (msg.version, msg.value)
            self.disk.write("data", self.data)
        self.disk.sync()
        self.reply(msg, "stored", op=msg.op)
