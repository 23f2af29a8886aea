# design: The mailer keeps the fetched events in a queue, and sends one email at a time.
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
        if "request" in event:
            state["requests"].append(event["request"])

    def decide(self, command, version, state):
        if command.request in state["requests"]:
            return self.answer(command.request, "ok")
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
    def on_start(self):
        self.queue = []
        super().on_start()

    def on_timer_fetch(self):
        if self.queue:
            self.set_timer("fetch", 10)
            self.send("post", "mail", position=self.position + 1, amount=self.queue[0]["amount"])
            self.after_request()
        else:
            super().on_timer_fetch()

    def advance(self):
        del self.queue[:1]
        super().advance()

    def on_events(self, msg):
        if msg.after == self.position and msg.events and not self.queue:
            self.queue = list(msg.events)
            self.on_timer_fetch()


# %% confirm
class ConfirmingMailer(BasicMailer):
    def after_request(self):
        pass

    def on_sent(self, msg):
        if msg.position == self.position + 1:
            self.advance()


# %% checkpoint
class Mailer(ConfirmingMailer):
    def save_checkpoint(self):
        self.disk.write("checkpoint", self.position)
        self.disk.sync()

    def load_checkpoint(self):
        return self.disk.read("checkpoint", default=OLD_EVENTS)
