"""Generated from course/09-event-sourcing.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.event_sourcing import cluster
from dsviz.concepts.event_sourcing import pictures
from dsviz.sim.node import Node


def apply(balance, event):
    if event["type"] == "deposited":
        return balance + event["amount"] - event.get("fee", 0)  # fees come in experiment 3
    if event["type"] in ("withdrawn", "deposit_reversed"):  # the second undoes a wrong deposit
        return balance - event["amount"]
    raise ValueError(f"Unknown event type: {event['type']}")


def replay(events, balance=0):
    for event in events:
        balance = apply(balance, event)
    return balance


class EventStore(cluster.StoreProcess):
    def on_load(self, msg):
        self.reply(msg, "loaded", request=msg.request, events=self.streams.get(msg.stream, []))

    def on_append(self, msg):
        stream = self.streams.setdefault(msg.stream, [])
        if msg.expected is not None and msg.expected != len(stream):
            self.reply(msg, "conflict", request=msg.request, version=len(stream), events=msg.events)
            return
        stream.extend(msg.events)
        self.reply(msg, "appended", request=msg.request, stream=msg.stream, events=msg.events)
        self.publish(msg.events)  # lets the base class answer the fetches that wait for them


class Handler(cluster.HandlerProcess):
    think_ms = 5  # how long a decision takes

    def load(self, request):  # step 1
        self.send("store", "load", stream=self.commands[request].key, request=request)

    def on_loaded(self, msg):
        self.last_loaded = msg.events  # only for the player
        self.set_timer("decide", self.think_ms, request=msg.request, history=msg.events)

    def on_timer_decide(self, request, history):
        if request not in self.commands:  # the handler has restarted, and forgotten the command
            return
        if events := self.decide(self.commands[request], history):
            self.append(request, len(history), events)
        else:
            self.answer(request, "fail", reason="rejected")

    def decide(self, command, history):  # steps 2 and 3
        if command.kind == "deposit":
            return [{"type": "deposited", "amount": command.value}]
        if command.value <= replay(history):  # the invariant
            return [{"type": "withdrawn", "amount": command.value}]
        return []

    def append(self, request, expected, events):  # step 4
        stream = self.commands[request].key
        self.send(
            "store", "append", stream=stream, expected=expected, events=events, request=request
        )

    def on_appended(self, msg):
        self.answer(msg.request, "ok")

    def on_conflict(self, msg):
        self.conflicts[msg.request] += 1
        if self.conflicts[msg.request] == 5:
            self.answer(msg.request, "fail", reason="too many conflicts")
        elif msg.request in self.commands:
            self.load(msg.request)

    def data_views(self):  # what the player draws
        return pictures.handler(len(self.last_loaded), replay(self.last_loaded))


class Subscriber(Node):
    def resume(self, position):
        self.position = position
        self.send("store", "fetch", after=position)

    def on_event(self, msg):
        if msg.position == self.position + 1:
            self.handle(msg.position, msg.event)
            self.resume(msg.position)


class Projection(Subscriber):
    shows = ("balance",)

    def on_start(self):
        self.balance = 0
        self.resume(0)

    def handle(self, position, event):
        self.balance = apply(self.balance, event)

    def data_views(self):
        return pictures.projection(self.position, self.balance)


class UncheckedHandler(Handler):
    def append(self, request, expected, events):
        super().append(request, None, events)  # append at any version


class Mailer(Subscriber):
    __label__ = "mailer"  # its name in the player

    def on_start(self):
        self.resume(self.disk.read("position", default=0))

    def handle(self, position, event):
        self.send("post", "mail", event=position)
        self.disk.write("position", position)
        self.disk.sync()

    def data_views(self):
        return pictures.subscriber("mailer", self.position)


class ResendingHandler(Handler):
    def on_conflict(self, msg):
        self.append(msg.request, msg.version, msg.events)
