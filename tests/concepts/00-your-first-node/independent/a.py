# design: Fills the gaps as the text says, and replies early to a request that it already has.
# %% reply
class BasicServer(ServerBase):
    def on_add(self, msg):
        self.total = self.total + msg.amount
        self.reply(msg, "added", request_id=msg.request_id)


# %% send
class BasicClient(Node):
    role = "client"

    def on_start(self):
        self.pending = {}

    def on_sale(self, msg):
        request_id = f"{self.name}-{msg.id}"
        self.pending[request_id] = msg
        self.send_request(request_id)

    def send_request(self, request_id):
        sale = self.pending[request_id]
        self.send("s1", "add", request_id=request_id, amount=sale.amount)

    def on_added(self, msg):
        sale = self.pending.pop(msg.request_id, None)
        if sale is None:
            return
        self.reply(sale, "ok")


# %% retry
class Client(BasicClient):
    timeout = 50

    def send_request(self, request_id):
        super().send_request(request_id)
        delay = self.timeout + self.random.uniform(0, 10)
        self.set_timer("retry", delay, request_id=request_id)

    def on_timer_retry(self, request_id):
        self.log(f"no reply to {request_id} at {self.now:.0f} ms")
        self.send_request(request_id)

    def on_added(self, msg):
        super().on_added(msg)
        self.cancel_timer("retry", request_id=msg.request_id)


# %% deduplicate
class IdempotentServer(BasicServer):
    def on_add(self, msg):
        if msg.request_id in self.sales:
            self.reply(msg, "added", request_id=msg.request_id)
            return
        self.apply(msg.request_id, msg.amount)
        self.save(msg.request_id, msg.amount)
        self.reply(msg, "added", request_id=msg.request_id)


# %% crash
class LoggingServer(IdempotentServer):
    def save(self, request_id, amount):
        record = (request_id, amount)
        self.disk.append("log", record)

    def on_start(self):
        super().on_start()
        for record in self.disk.read("log", default=[]):
            self.apply(record[0], record[1])


# %% power
class DurableServer(LoggingServer):
    def save(self, request_id, amount):
        self.disk.append("log", (request_id, amount))
        self.disk.sync()

    def on_start(self):
        super().on_start()
        if self.disk.unsynced:
            self.disk.sync()


# %% broadcast
class ReportingServer(DurableServer):
    def on_start(self):
        super().on_start()
        self.set_timer("report", 50)

    def on_timer_report(self):
        self.set_timer("report", 50)
        self.broadcast(self.peers, "total", total=self.total)


# %% snapshot
class Server(ReportingServer):
    shows = ("total", "log_length")

    @property
    def log_length(self):
        return len(self.disk.read("log", default=[]))

    def on_start(self):
        super().on_start()
        for request_id, amount in self.disk.read("snapshot", default={}).items():
            self.apply(request_id, amount)

    def save(self, request_id, amount):
        super().save(request_id, amount)
        if self.log_length >= 3:
            self.take_snapshot()

    def take_snapshot(self):
        self.disk.write("snapshot.tmp", dict(self.sales))
        self.disk.sync()
        self.disk.rename("snapshot.tmp", "snapshot")
        self.disk.sync()
        self.disk.truncate("log", 0)
        self.disk.sync(then="truncated")

    def on_disk_truncated(self, result):
        self.log("the empty log is durable")
