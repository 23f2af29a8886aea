# design: A seat map with histories, a cashier with a step per order, mails in batches of three.
# %% replay
class ReplayingService(ServiceBase):
    def on_start(self):
        super().on_start()
        self.history, self.hall, self.tried = {}, [None] * SEATS, None

    def apply(self, event):
        self.history.setdefault(event["order"], []).append(event)
        if event["type"] == "held":
            self.hall[event["seat"] - 1] = event["order"]
        if event["type"] == "released":
            self.hall[self.hall.index(event["order"])] = None

    def propose(self, **event):
        if self.tried != (self.position, self.now):  # only one can win this version
            self.tried = (self.position, self.now)
            self.append(event, self.position)

    def decide(self, msg):
        events = self.history.get(msg.order)
        if msg.kind == "change":
            if events and events[-1]["type"] == REQUIRED_STATUS.get(msg.to):
                self.propose(type=msg.to, order=msg.order)
            else:
                self.answer(msg, "ok")
        elif events and events[0]["type"] == "held":
            self.answer(msg, "ok", value=events[0]["seat"])
        elif events:
            self.answer(msg, "fail")
        elif None in self.hall:
            self.propose(type="held", order=msg.order, seat=self.hall.index(None) + 1)
        else:
            self.propose(type="refused", order=msg.order)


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
        self.steps, self.deadlines = {}, {}

    def apply(self, event):
        order = event["order"]
        if event["type"] == "held":
            self.steps[order], self.deadlines[order] = "charge", event["at"] + HOLD_MS
        else:
            self.steps.pop(order, None)

    def resume(self):
        for order in list(self.steps):
            self.act(order)

    def act(self, order):
        step = self.steps[order]
        if step in ("charge", "refund"):
            self.send("psp", step, order=order, key=f"ticket-{order}")
        else:
            self.change(order, step)

    def on_charged(self, msg):
        if self.steps.get(msg.order) == "charge":
            self.steps[msg.order] = "confirmed"
            self.act(msg.order)


# %% expire
class ExpiringSaga(PayingSaga):
    def act(self, order):
        if self.steps[order] == "charge" and self.now > self.deadlines[order]:
            self.steps[order] = "released"
        super().act(order)


# %% refund
class BookingSaga(ExpiringSaga):
    def apply(self, event):
        super().apply(event)
        if event["type"] == "released":
            self.steps[event["order"]] = "refund"

    def on_refunded(self, msg):
        if self.steps.get(msg.order) == "refund":
            self.steps[msg.order] = "refunded"
            self.act(msg.order)


# %% emails
class BasicMailer(MailerBase):
    def on_start(self):
        super().on_start()
        self.done = set(self.disk.read("done", default=[]))
        self.seats, self.ended = {}, []

    def apply(self, event):
        if event["type"] == "held":
            self.seats[event["order"]] = event["seat"]
        elif event["type"] == "released":
            self.seats[event["order"]] = None
        elif event["type"] in ("confirmed", "refunded"):
            self.ended.append(event["order"])

    def resume(self):
        for start in range(0, len(self.ended), 3):
            batch = [order for order in self.ended[start : start + 3] if order not in self.done]
            for order in batch:
                self.send("post", "mail", order=order, seat=self.seats[order])
            if batch:
                return

    def on_sent(self, msg):
        if msg.order not in self.done:
            self.done.add(msg.order)
            self.disk.write("done", sorted(self.done))
            self.disk.sync()


# %% retry
class RetryingMailer(BasicMailer):
    pass


# %% checkpoint
class Mailer(RetryingMailer):
    pass
