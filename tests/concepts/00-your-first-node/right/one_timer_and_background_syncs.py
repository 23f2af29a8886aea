# about: A right answer built in another way: one timer retries all sales, replies wait for a background sync, and a restart takes a snapshot.

# %% reply
class BasicServer(ServerBase):
    def on_add(self, msg):
        self.total = self.total + msg.amount
        self.send(msg.src, "added", request_id=msg.request_id)


# %% send
class BasicClient(Node):
    role = "client"

    def on_start(self):
        self.pending, self.count = {}, 0

    def on_sale(self, msg):
        self.count += 1
        self.pending[f"sale {self.count}"] = msg
        self.send_request(f"sale {self.count}")

    def send_request(self, request_id):
        self.send("s1", "add", request_id=request_id, amount=self.pending[request_id].amount)

    def on_added(self, msg):
        sale = self.pending.pop(msg.request_id, None)
        if sale is not None:
            self.reply(sale, "ok")


# %% retry
class Client(BasicClient):
    timeout = 40

    def on_sale(self, msg):
        if not self.pending:
            self.set_timer("retry", self.timeout)
        super().on_sale(msg)

    def on_timer_retry(self):
        for request_id in self.pending:
            self.send_request(request_id)
        if self.pending:
            self.set_timer("retry", self.timeout)


# %% deduplicate
class IdempotentServer(BasicServer):
    def on_add(self, msg):
        if msg.request_id not in self.sales:
            self.apply(msg.request_id, msg.amount)
            self.save(msg.request_id, msg.amount)
        self.confirm(msg)

    def confirm(self, msg):
        self.reply(msg, "added", request_id=msg.request_id)


# %% crash
class LoggingServer(IdempotentServer):
    def save(self, request_id, amount):
        self.disk.append("log", (request_id, amount))

    def on_start(self):
        super().on_start()
        self.sales.update(self.disk.read("log", default=[]))
        self.total = sum(self.sales.values())


# %% power
class DurableServer(LoggingServer):
    def on_start(self):
        super().on_start()
        self.unconfirmed = []

    def confirm(self, msg):
        self.unconfirmed.append(msg)
        self.disk.sync(then="saved")

    def on_disk_saved(self, result):
        if not self.disk.unsynced:
            while self.unconfirmed:
                super().confirm(self.unconfirmed.pop(0))


# %% broadcast
class ReportingServer(DurableServer):
    def on_start(self):
        super().on_start()
        self.set_timer("report", 0)

    def on_timer_report(self):
        for peer in self.peers:
            self.send(peer, "total", total=self.total)
        self.set_timer("report", 80)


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
        if self.log_length:
            self.take_snapshot()

    def save(self, request_id, amount):
        if self.log_length < 3:
            super().save(request_id, amount)
        else:
            self.take_snapshot()

    def take_snapshot(self):
        self.disk.write("snapshot.tmp", self.sales)
        self.disk.sync()
        self.disk.rename("snapshot.tmp", "snapshot")
        self.disk.sync()
        self.disk.truncate("log", 0)
        self.disk.sync()
