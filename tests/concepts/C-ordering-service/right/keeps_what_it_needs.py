# about: a hall as a list of seats, orders as a table of what is to be done, mails known by order
# %% replay
class ReplayingService(ServiceBase):
    def on_start(self):
        super().on_start()
        self.seats = [None] * SEATS  # who has each
        self.answers = {}  # by order: its seat, or 0
        self.newest = {}

    def apply(self, event):
        order, kind = event["order"], event["type"]
        self.newest[order] = kind
        if kind == "held":
            self.seats[event["seat"] - 1] = order
            self.answers[order] = event["seat"]
        elif kind == "refused":
            self.answers[order] = 0
        elif kind == "released":
            self.seats[self.answers[order] - 1] = None

    def decide(self, msg):
        if msg.kind == "change":
            if self.newest.get(msg.order) != REQUIRED_STATUS[msg.to]:
                self.answer(msg, "ok")
            else:
                self.append({"order": msg.order, "type": msg.to}, self.position)
        elif msg.order not in self.answers:
            event = {"type": "refused", "order": msg.order}
            if None in self.seats:
                seat = self.seats.index(None) + 1
                event = {"type": "held", "order": msg.order, "seat": seat}
            self.append(event, self.position)
        elif self.answers[msg.order]:
            self.answer(msg, "ok", value=self.answers[msg.order])
        else:
            self.answer(msg, "fail")


# %% version
class VersionedService(ReplayingService):
    pass


# %% change
class CheckingService(VersionedService):
    pass


# %% reuse
class ReusingService(CheckingService):
    pass


# %% refuse
class OrderService(ReusingService):
    pass


# %% pay
class PayingSaga(SagaBase):
    def on_start(self):
        super().on_start()
        self.waiting = {}  # order: until when its seat waits
        self.owed, self.paid = [], []

    def apply(self, event):
        order = event["order"]
        if event["type"] == "held":
            self.waiting[order] = event["at"] + HOLD_MS
        elif event["type"] == "confirmed":
            del self.waiting[order]
        elif event["type"] == "released":
            del self.waiting[order]
            self.owed.append(order)
        elif event["type"] == "refunded":
            self.owed.remove(order)

    def resume(self):
        for order, until in self.waiting.items():
            if order in self.paid:
                self.change(order, "confirmed")
            elif self.now < until:
                self.send("psp", "charge", order=order, key=f"seat for {order}")
            else:
                self.change(order, "released")
        for order in self.owed:
            self.send("psp", "refund", order=order, key=f"seat for {order}")

    def on_charged(self, msg):
        if msg.order in self.waiting and msg.order not in self.paid:
            self.paid.append(msg.order)
            self.change(msg.order, "confirmed")

    def on_refunded(self, msg):
        if msg.order in self.owed:
            self.change(msg.order, "refunded")


# %% expire
class ExpiringSaga(PayingSaga):
    pass


# %% refund
class BookingSaga(ExpiringSaga):
    pass


# %% emails
class BasicMailer(MailerBase):
    def on_start(self):
        super().on_start()
        self.told = self.disk.read("told", default=[])
        self.seats, self.due = {}, {}

    def apply(self, event):
        order = event["order"]
        if event["type"] == "held":
            self.seats[order] = event["seat"]
        elif event["type"] in ("confirmed", "refunded") and order not in self.told:
            self.due[order] = self.seats[order] if event["type"] == "confirmed" else None

    def resume(self):
        for order in list(self.due)[:1]:
            self.send("post", "mail", order=order, seat=self.due[order])

    def on_sent(self, msg):
        if self.due.pop(msg.order, 0) != 0:
            self.told.append(msg.order)
            self.disk.write("told", self.told)
            self.disk.sync()
            self.resume()  # one email per poll is too slow to clear a backlog in time


# %% retry
class RetryingMailer(BasicMailer):
    pass


# %% checkpoint
class Mailer(RetryingMailer):
    pass


# %% numbers
NUMBERS = {
    "orders sent": 1563,
    "days until nobody can read the name": 30,
}
