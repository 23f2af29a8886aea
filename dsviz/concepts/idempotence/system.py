"""Generated from course/05-idempotence.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.idempotence import demos
from dsviz.sim.node import Node


class Customer(Node):
    """Pays 50 dollars, and retries until there is a response."""

    role = "client"  # decides the node's shape in the picture
    shows = ("status",)
    timeout_ms = 200

    def on_start(self):
        self.key = "k1"  # chosen once per payment; a real client would use a UUID
        self.status = "waiting"
        self.set_timer("send", 20)

    def on_timer_send(self):
        self.send("server", "pay", key=self.key, amount=50)
        self.set_timer("send", self.timeout_ms)

    def on_ok(self, msg):
        self.cancel_timer("send")
        self.status = "paid"


class Server(Node):
    """Makes a payment for every request that it receives."""

    shows = ("ledger",)
    data_views = demos.ledger_and_keys  # what the player draws beside the cluster

    def on_start(self):
        self.ledger = self.disk.read("ledger", default=[])

    def add_to_ledger(self, amount):
        self.ledger.append(f"{amount} USD")
        self.disk.write("ledger", self.ledger)
        return f"r{len(self.ledger)}"  # the receipt

    def on_pay(self, msg):
        receipt = self.add_to_ledger(msg.amount)
        self.disk.sync()  # commit
        self.reply(msg, "ok", key=msg.key, receipt=receipt)


class IdempotentServer(Server):
    def on_pay(self, msg):
        receipt = self.disk.read(msg.key)  # the stored response, or None for a new key
        if receipt is None:
            receipt = self.add_to_ledger(msg.amount)
            self.disk.write(msg.key, receipt)
            self.disk.sync()  # one commit for the payment and its key
        self.reply(msg, "ok", key=msg.key, receipt=receipt)


class InMemoryServer(Server):
    def on_start(self):
        super().on_start()
        self.receipts = {}  # by key

    def on_pay(self, msg):
        if msg.key not in self.receipts:
            self.receipts[msg.key] = self.add_to_ledger(msg.amount)
            self.disk.sync()
        self.reply(msg, "ok", key=msg.key, receipt=self.receipts[msg.key])


class PaymentFirst(Server):
    def on_pay(self, msg):
        if self.disk.read(msg.key):
            self.reply(msg, "ok")
            return
        self.add_to_ledger(msg.amount)
        self.disk.sync()  # first commit
        self.set_timer("record_key", 10, key=msg.key)

    def on_timer_record_key(self, key):
        self.disk.write(key, "done")
        self.disk.sync()  # second commit
        self.send("customer", "ok")


class KeyFirst(Server):
    def on_pay(self, msg):
        if self.disk.read(msg.key):
            self.reply(msg, "ok")
            return
        self.disk.write(msg.key, "done")
        self.disk.sync()  # first commit
        self.set_timer("make_payment", 10, amount=msg.amount)

    def on_timer_make_payment(self, amount):
        self.add_to_ledger(amount)
        self.disk.sync()  # second commit
        self.send("customer", "ok")


class Provider(IdempotentServer):
    role = "provider"


class Checkout(Node):
    data_views = demos.ledger_and_keys

    def on_start(self):
        self.calls = {}  # maps each provider key to the request that is waiting for it

    def provider_key(self, msg):
        return f"call-{msg.id}"  # every message has its own id

    def on_pay(self, msg):
        state = self.disk.read(msg.key)
        if state is None:  # a new payment
            self.disk.write(msg.key, "started")
            self.disk.sync()
        elif state != "started":  # a finished payment: the state is its receipt
            self.reply(msg, "ok", receipt=state)
            return
        key = self.provider_key(msg)
        self.calls[key] = msg
        self.send("provider", "pay", key=key, amount=msg.amount)

    def on_ok(self, msg):  # the provider has charged the card
        if msg.key in self.calls:
            request = self.calls.pop(msg.key)
            self.disk.write(request.key, msg.receipt)
            self.disk.sync()
            self.reply(request, "ok", receipt=msg.receipt)


class SafeCheckout(Checkout):
    def provider_key(self, msg):
        return f"charge-{msg.key}"
