"""A store with one client and a bank without any, each correct and with typical mistakes."""

from dsviz import Client, Network, Node, Op, Scenario, linearizable


class Store(Node):
    def on_start(self):
        self.data = {}

    def on_write(self, msg):
        self.data[msg.key] = msg.value
        self.reply(msg, "ok")

    def on_read(self, msg):
        self.reply(msg, "ok", value=self.data.get(msg.key))


class Forgetful(Store):
    def on_write(self, msg):
        self.reply(msg, "ok")


class Mute(Store):
    def on_write(self, msg):
        pass

    on_read = on_write


class Sending(Store):
    def on_write(self, msg):
        self.send(msg.src, "ok")

    on_read = on_write


class Raising(Store):
    def on_read(self, msg):
        self.reply(msg, "ok", value=self.data["y"])


def store(server, *operations):
    work = operations or (Op("write", "x", 1, "db"), Op("read", "x", to="db", at=20))
    nodes = {"app": Client(operations=work), "db": server}
    return Scenario("s", nodes, 100, Network(5), checks=(linearizable,))


class Teller(Node):
    """Node a sends 10 to node b."""

    shows = ("balance",)

    def on_start(self):
        self.balance = 100
        if self.name == "a":
            self.balance -= 10
            self.send("b", "credit", amount=10)

    def on_credit(self, msg):
        self.balance += msg.amount


class Doubling(Teller):
    def on_credit(self, msg):
        self.balance += 2 * msg.amount


def bank(teller, *checks):
    return Scenario("bank", {"a": teller, "b": teller}, 100, Network(5), checks=checks)
