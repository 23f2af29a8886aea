# design: Retries back off and are never canceled, files are synced by name, and changes are reported at once.
# %% reply
class BasicServer(ServerBase):
    def on_add(self, msg):
        self.apply(msg.request_id, msg.amount)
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
        self.send("s1", "add", amount=self.pending[request_id].amount, request_id=request_id)

    def on_added(self, msg):
        if msg.request_id in self.pending:
            self.reply(self.pending[msg.request_id], "ok")
            del self.pending[msg.request_id]


# %% retry
class Client(BasicClient):
    timeout = 20

    def on_start(self):
        super().on_start()
        self.delays = {}

    def send_request(self, request_id):
        super().send_request(request_id)
        delay = self.delays.get(request_id, self.timeout)
        self.delays[request_id] = min(2 * delay, 80)
        self.set_timer("retry", delay + self.random.uniform(0, 10), request_id=request_id)

    def on_timer_retry(self, request_id):
        if request_id in self.pending:
            self.send_request(request_id)


# %% deduplicate
class IdempotentServer(BasicServer):
    def on_add(self, msg):
        is_new = msg.request_id not in self.sales
        if is_new:
            self.apply(msg.request_id, msg.amount)
            self.save(msg.request_id, msg.amount)
        self.reply(msg, "added", request_id=msg.request_id)


# %% crash
class LoggingServer(IdempotentServer):
    def save(self, request_id, amount):
        self.disk.append("log", [request_id, amount])

    def on_start(self):
        super().on_start()
        for record in self.disk.read("log") or []:
            self.apply(*record)


# %% power
class DurableServer(LoggingServer):
    def save(self, request_id, amount):
        super().save(request_id, amount)
        self.disk.sync("log")

    def on_start(self):
        super().on_start()
        self.disk.sync()


# %% broadcast
class ReportingServer(DurableServer):
    def on_start(self):
        super().on_start()
        self.set_timer("report", 50)

    def on_add(self, msg):
        super().on_add(msg)
        self.on_timer_report()

    def on_timer_report(self):
        for peer in self.peers:
            self.send(peer, "total", total=self.total)
        self.set_timer("report", 50)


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
        if self.log_length >= 2:
            self.take_snapshot()

    def take_snapshot(self):
        self.disk.write("snapshot.tmp", self.sales)
        self.disk.sync("snapshot.tmp")
        self.disk.rename("snapshot.tmp", "snapshot")
        self.disk.sync("snapshot")
        self.disk.truncate("log", 0)
        self.disk.sync("log")
