# design: Dictionaries of newest events, a cashier that acts in look, and one mail at a time.
# %% replay
class ReplayingService(ServiceBase):
    def on_start(self):
        super().on_start()
        self.newest, self.seats, self.taken = {}, {}, set()

    def apply(self, event):
        order = event["order"]
        self.newest[order] = event["type"]
        if event["type"] == "held":
            self.seats[order] = event["seat"]
            self.taken.add(event["seat"])
        elif event["type"] == "released":
            self.taken.discard(self.seats[order])

    def decide(self, msg):
        if msg.kind == "change":
            if self.newest.get(msg.order) == REQUIRED_STATUS[msg.to]:
                self.append({"type": msg.to, "order": msg.order}, self.position)
            else:
                self.answer(msg, "ok")
        elif msg.order in self.seats:
            self.answer(msg, "ok", value=self.seats[msg.order])
        elif msg.order in self.newest:
            self.answer(msg, "fail")
        else:
            free = [seat for seat in range(1, SEATS + 1) if seat not in self.taken]
            event = {"type": "held", "seat": free[0]} if free else {"type": "refused"}
            self.append({**event, "order": msg.order}, self.position)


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
        self.newest, self.paid, self.repaid = {}, set(), set()

    def apply(self, event):
        self.newest[event["order"]] = (event["type"], event["at"])

    def resume(self):
        for order, (kind, at) in self.newest.items():
            self.look(order, kind, at)

    def look(self, order, kind, at):
        if kind == "held" and order in self.paid:
            self.change(order, "confirmed")
        elif kind == "held":
            self.send("psp", "charge", order=order, key=order)

    def on_charged(self, msg):
        self.paid.add(msg.order)


# %% expire
class ExpiringSaga(PayingSaga):
    def look(self, order, kind, at):
        if kind == "held" and order not in self.paid and self.now >= at + HOLD_MS:
            self.change(order, "released")
        else:
            super().look(order, kind, at)


# %% refund
class BookingSaga(ExpiringSaga):
    def look(self, order, kind, at):
        if kind != "released":
            super().look(order, kind, at)
        elif order in self.repaid:
            self.change(order, "refunded")
        else:
            self.send("psp", "refund", order=order, key=order)

    def on_refunded(self, msg):
        self.repaid.add(msg.order)


# %% emails
class BasicMailer(MailerBase):
    def apply(self, event):
        order = event["order"]
        if event["type"] == "held":
            self.seats[order] = event["seat"]
        elif event["type"] == "confirmed":
            self.emails.append((order, self.seats[order]))
        elif event["type"] == "refunded":
            self.emails.append((order, None))


# %% retry
class RetryingMailer(BasicMailer):
    def resume(self):
        if self.sent < len(self.emails):
            order, seat = self.emails[self.sent]
            self.send("post", "mail", order=order, seat=seat)

    def on_sent(self, msg):
        if self.sent < len(self.emails) and msg.order == self.emails[self.sent][0]:
            self.sent += 1
            self.resume()


# %% checkpoint
class Mailer(RetryingMailer):
    def on_start(self):
        super().on_start()
        self.sent = self.disk.read("sent", default=0)

    def on_sent(self, msg):
        before = self.sent
        super().on_sent(msg)
        if self.sent != before:
            self.disk.write("sent", self.sent)
            self.disk.sync()
