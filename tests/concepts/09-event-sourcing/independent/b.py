# design: Accounts are cached in memory with a snapshot every few events, and mails are prefetched.
# %% replay
class ReplayingHandler(HandlerBase):
    def apply(self, state, event):
        sign = {"deposited": 1, "withdrawn": -1}[event["type"]]
        state["balance"] += sign * event["amount"] - event.get("fee", 0)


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
        trial = {"balance": state["balance"], "requests": []}
        self.apply(trial, self.make_event(command))
        if trial["balance"] < 0:
            self.answer(command.request, "fail")
        else:
            super().decide(command, version, state)


# %% conflict
class OptimisticHandler(CheckingHandler):
    def append(self, command, version, event):
        fields = {"stream": command.key, "expected": version, "events": [event]}
        self.send("store", "append", request=command.request, **fields)

    def on_conflict(self, msg):
        if msg.request in self.commands:
            self.set_timer("retry", 1 + 3 * self.random.random(), request=msg.request)


# %% retry
class IdempotentHandler(OptimisticHandler):
    def apply(self, state, event):
        super().apply(state, event)
        if "request" in event:
            state["requests"].append(event["request"])

    def decide(self, command, version, state):
        if command.request in state["requests"]:
            self.answer(command.request, "ok")
        else:
            super().decide(command, version, state)


# %% fee
class DeterministicHandler(IdempotentHandler):
    def fee(self, command):
        return fee_at(self.received_at[command.request])


# %% snapshot
class Handler(DeterministicHandler):
    EVERY = 5

    def on_start(self):
        super().on_start()
        self.cache = {}  # account -> the newest (version, state) known

    def stored(self, account):
        code, version, state = self.read_snapshot(account)
        return (version, state) if code == CODE_VERSION else super().starting_point(account)

    def starting_point(self, account):
        version, state = self.cache.get(account) or self.stored(account)
        return version, {"balance": state["balance"], "requests": list(state["requests"])}

    def save_snapshot(self, account, version, state):
        if version > self.starting_point(account)[0]:
            self.cache[account] = (version, state)
            if version - self.stored(account)[0] >= self.EVERY:
                self.disk.write(account, (CODE_VERSION, version, state))


# %% mail
class BasicMailer(MailerBase):
    def on_events(self, msg):
        if msg.after == self.position and msg.events:
            self.send("post", "mail", position=self.position + 1, amount=msg.events[0]["amount"])
            self.after_request()


# %% confirm
class ConfirmingMailer(BasicMailer):
    def on_start(self):
        self.amounts = {}  # position -> amount, fetched and not yet sent
        super().on_start()

    def on_timer_post(self):
        position = self.position + 1
        if position in self.amounts:
            self.send("post", "mail", position=position, amount=self.amounts[position])
            self.set_timer("post", 20)

    def on_events(self, msg):
        idle = self.position + 1 not in self.amounts
        for position, event in enumerate(msg.events, msg.after + 1):
            if position > self.position:
                self.amounts[position] = event["amount"]
        if idle:
            self.on_timer_post()

    def on_sent(self, msg):
        if msg.position != self.position + 1:
            return
        self.amounts.pop(msg.position, None)
        self.advance()
        self.on_timer_post()


# %% checkpoint
class Mailer(ConfirmingMailer):
    def save_checkpoint(self):
        self.disk.write("checkpoint", self.position)
        self.disk.sync()

    def load_checkpoint(self):
        return self.disk.read("checkpoint", default=OLD_EVENTS)
