# about: A right answer built in another way: rows say how far a payment is, and the app keeps a list and sends to both servers.

# %% charge
class BasicCheckout(CheckoutBase):
    def on_pay(self, request):
        self.charge(request, self.provider_key(request))

    def after_charge(self, request, receipt):
        self.reply(request, "ok", key=request.key, receipt=receipt)


# %% send
class BasicCustomer(CustomerBase):
    def on_start(self):
        self.payments = []

    def on_buy(self, msg):
        payment = {"key": str(msg.id), "amount": msg.amount, "created_at": self.now}
        self.payments.append((msg, payment))
        self.send_payment(payment["key"])

    def send_payment(self, key):
        self.send("api1", "pay", **self.payments[-1][1])

    def on_ok(self, msg):
        self.end(msg, "ok", receipt=msg.receipt)

    def on_fail(self, msg):
        self.end(msg, "fail")

    def end(self, msg, kind, **more):
        for request, payment in self.payments:
            if payment["key"] == msg.key:
                self.reply(request, kind, **more)
        self.payments = [one for one in self.payments if one[1]["key"] != msg.key]


# %% retry
class Customer(BasicCustomer):
    """Sends every attempt to both servers."""

    def send_payment(self, key):
        for _, payment in self.payments:
            if payment["key"] == key:
                self.broadcast(SERVERS, "pay", **payment)
                self.set_timer("retry", 50, key=key)

    def on_timer_retry(self, key):
        self.send_payment(key)


# %% key
class KeyedCheckout(BasicCheckout):
    def provider_key(self, request):
        return "card-" + request.key


# %% timeout
class PatientCheckout(KeyedCheckout):
    def after_timeout(self, request):
        pass  # the app's retry asks the provider again


# %% ledger
class LedgerCheckout(PatientCheckout):
    def row(self, request, step, receipt=None):
        return {"step": step, "for": request.amount, "receipt": receipt}

    def after_charge(self, request, receipt):
        self.compare_and_set(request, None, self.row(request, "done", receipt), add_to_ledger=True)

    def after_write(self, request, row):
        self.go_on(request, row)

    def after_conflict(self, request, row):
        self.go_on(request, row)

    def go_on(self, request, row):
        self.reply(request, "ok", key=request.key, receipt=row["receipt"])


# %% start
class RecordingCheckout(LedgerCheckout):
    def on_pay(self, request):
        self.compare_and_set(request, None, self.row(request, "asked"))

    def go_on(self, request, row):
        if row["step"] == "asked":
            self.charge(request, self.provider_key(request))
        else:
            super().go_on(request, row)

    def after_charge(self, request, receipt):
        before, after = self.row(request, "asked"), self.row(request, "done", receipt)
        self.compare_and_set(request, before, after, add_to_ledger=True)

    def after_conflict(self, request, row):
        if row["for"] != request.amount:
            self.reply(request, "fail", key=request.key)
        elif row["step"] == "done":
            self.go_on(request, row)


# %% resume
class ResumingCheckout(RecordingCheckout):
    def after_conflict(self, request, row):
        if row["for"] == request.amount:
            self.go_on(request, row)
        else:
            self.reply(request, "fail", key=request.key)


# %% expire
class ExpiringCheckout(ResumingCheckout):
    def is_too_old(self, request):
        age = self.now - request.created_at
        return age >= MAX_AGE

    def on_pay(self, request):
        if self.is_too_old(request):
            return
        super().on_pay(request)


# %% recheck
class Checkout(ExpiringCheckout):
    def go_on(self, request, row):
        if row["step"] == "done" or not self.is_too_old(request):
            super().go_on(request, row)


# %% numbers
NUMBERS = {
    "extra charges": 250,
    "keys kept": 17.28,
}
