# design: The API checks the age of a request again before it charges, and the app does all retries.
# %% charge
class BasicCheckout(CheckoutBase):
    def on_pay(self, request):
        self.charge(request, self.provider_key(request))

    def after_charge(self, request, receipt):
        self.reply(request, "ok", key=request.key, receipt=receipt)


# %% send
class BasicCustomer(CustomerBase):
    def on_buy(self, msg):
        key = f"{self.name}-{msg.id}"
        self.pending[key] = (msg, self.now)
        self.send_payment(key)

    def on_ok(self, msg):
        if msg.key in self.pending:
            self.reply(self.pending.pop(msg.key)[0], "ok", receipt=msg.receipt)


# %% retry
class Customer(BasicCustomer):
    def send_payment(self, key):
        buy, created_at = self.pending[key]
        tries = self.attempts.setdefault(key, 0)
        self.send(SERVERS[tries % 2], "pay", key=key, amount=buy.amount, created_at=created_at)
        self.attempts[key] += 1
        self.set_timer("retry", 50, key=key)

    def on_timer_retry(self, key):
        if key not in self.pending:
            return
        self.send_payment(key)


# %% key
class KeyedCheckout(BasicCheckout):
    def provider_key(self, request):
        return request.key


# %% timeout
class PatientCheckout(KeyedCheckout):
    def after_timeout(self, request):
        pass  # unknown; the app asks again


# %% ledger
class LedgerCheckout(PatientCheckout):
    def after_charge(self, request, receipt):
        row = {"amount": request.amount, "receipt": receipt}
        self.compare_and_set(request, None, row, add_to_ledger=True)

    def after_write(self, request, row):
        self.reply(request, "ok", key=request.key, receipt=row["receipt"])

    def after_conflict(self, request, row):
        self.after_write(request, row)


# %% start
class RecordingCheckout(LedgerCheckout):
    def on_pay(self, request):
        self.compare_and_set(request, None, {"amount": request.amount, "receipt": None})

    def after_write(self, request, row):
        if row["receipt"] is not None:
            self.reply(request, "ok", key=request.key, receipt=row["receipt"])
        else:
            self.charge(request, self.provider_key(request))

    def after_charge(self, request, receipt):
        was = {"amount": request.amount, "receipt": None}
        row = {"amount": request.amount, "receipt": receipt}
        self.compare_and_set(request, was, row, add_to_ledger=True)

    def after_conflict(self, request, row):
        if row["amount"] != request.amount:
            self.reply(request, "fail", key=request.key)
        elif row["receipt"] is not None:
            self.after_write(request, row)


# %% resume
class ResumingCheckout(RecordingCheckout):
    def after_conflict(self, request, row):
        if row["amount"] != request.amount:
            self.reply(request, "fail", key=request.key)
        else:
            self.after_write(request, row)


# %% expire
class ExpiringCheckout(ResumingCheckout):
    def is_too_old(self, request):
        return self.now - request.created_at >= MAX_AGE

    def on_pay(self, request):
        if self.is_too_old(request):
            return
        super().on_pay(request)


# %% recheck
class Checkout(ExpiringCheckout):
    def charge(self, request, key):
        if self.is_too_old(request):
            return
        super().charge(request, key)
