# about: A right answer built in another way: a handler keeps all events of an account as its state, and adds them up when it decides; the mailer has all its news mailed at once.
# %% replay
class ReplayingHandler(HandlerBase):
    def apply(self, state, event):
        if event["type"] == "deposited":
            state["balance"] += event["amount"]
        else:
            state["balance"] -= event["amount"] + event.get("fee", 0)


# %% record
class RecordingHandler(ReplayingHandler):
    def make_event(self, command):
        event = {"amount": command.value, "request": command.request}
        if command.kind == "deposit":
            return {"type": "deposited", **event}
        return {"type": "withdrawn", "fee": self.fee(command), **event}

    def on_appended(self, msg):
        self.answer(msg.request, "ok")


# %% invariant
class CheckingHandler(RecordingHandler):
    def decide(self, command, version, state):
        if command.kind == "withdraw" and command.value + self.fee(command) > state["balance"]:
            self.answer(command.request, "fail")
        else:
            super().decide(command, version, state)


# %% conflict
class OptimisticHandler(CheckingHandler):
    def append(self, command, version, event):
        what = {"stream": command.key, "events": [event], "request": command.request}
        self.send("store", "append", expected=version, **what)

    def on_conflict(self, msg):
        self.load(msg.request)


# %% retry
class IdempotentHandler(OptimisticHandler):
    def apply(self, state, event):
        super().apply(state, event)
        state.setdefault("events", []).append(event)

    def decide(self, command, version, state):
        if any(event.get("request") == command.request for event in state.get("events", [])):
            self.answer(command.request, "ok")
        else:
            super().decide(command, version, state)


# %% fee
class DeterministicHandler(IdempotentHandler):
    def fee(self, command):
        return fee_at(self.received_at[command.request])


# %% snapshot
class Handler(DeterministicHandler):
    def save_snapshot(self, account, version, state):
        self.disk.write(account, (CODE_VERSION, version, state))

    def starting_point(self, account):
        code_version, version, state = self.read_snapshot(account)
        if code_version != CODE_VERSION:
            return super().starting_point(account)
        return version, state


# %% mail
class BasicMailer(MailerBase):
    def on_events(self, msg):
        if msg.after == self.position and msg.events:
            self.send("post", "mail", position=self.position + 1, amount=msg.events[0]["amount"])
            self.after_request()


# %% confirm
class ConfirmingMailer(BasicMailer):
    def on_start(self):
        self.open = {}
        super().on_start()

    def on_timer_fetch(self):
        if not self.open:
            return super().on_timer_fetch()
        for position, amount in self.open.items():
            self.send("post", "mail", position=position, amount=amount)
        self.set_timer("fetch", 12)

    def on_events(self, msg):
        if not self.open and msg.after == self.position and msg.events:
            self.open = {at: e["amount"] for at, e in enumerate(msg.events, msg.after + 1)}
            self.last = max(self.open)
            self.on_timer_fetch()

    def on_sent(self, msg):
        if self.open.pop(msg.position, None) is not None and not self.open:
            self.position = self.last
            self.save_checkpoint()


# %% checkpoint
class Mailer(ConfirmingMailer):
    def save_checkpoint(self):
        self.disk.write("checkpoint", self.position)
        self.disk.sync()

    def load_checkpoint(self):
        return self.disk.read("checkpoint", default=OLD_EVENTS)


# %% numbers
NUMBERS = {
    "percent in conflict": 25.9,
    "events between snapshots": 4,
}
