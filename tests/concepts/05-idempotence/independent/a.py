# design: A stateless API rebuilds the started row from the request and leaves retries to the app.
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
        if key not in self.attempts:
            self.pending[key] = (msg, self.now)
            self.attempts[key] = 0
            self.send_payment(key)

    def on_ok(self, msg):
        if msg.key in self.pending:
            self.reply(self.pending.pop(msg.key)[0], "ok", receipt=msg.receipt)


# %% retry
class Customer(BasicCustomer):
    def send_payment(self, key):
        buy, created_at = self.pending[key]
        api = SERVERS[self.attempts[key] % 2]
        self.attempts[key] += 1
        self.send(api, "pay", key=key, amount=buy.amount, created_at=created_at)
        self.set_timer("retry", 50, key=key)

    def on_timer_retry(self, key):
        if key in self.pending:
            self.send_payment(key)


# %% key
class KeyedCheckout(BasicCheckout):
    def provider_key(self, request):
        return request.key


# %% timeout
class PatientCheckout(KeyedCheckout):
    def after_timeout(self, request):
        pass  # the app will retry


# %% ledger
class LedgerCheckout(PatientCheckout):
    def after_charge(self, request, receipt):
        row = {"state": "finished", "amount": request.amount, "receipt": receipt}
        self.compare_and_set(request, None, row, add_to_ledger=True)

    def after_write(self, request, row):
        self.after_conflict(request, row)

    def after_conflict(self, request, row):
        self.reply(request, "ok", key=request.key, receipt=row["receipt"])


# %% start
class RecordingCheckout(LedgerCheckout):
    def started(self, request):
        return {"state": "started", "amount": request.amount}

    def on_pay(self, request):
        self.compare_and_set(request, None, self.started(request))

    def after_write(self, request, row):
        if row["state"] == "started":
            self.charge(request, self.provider_key(request))
        else:
            self.after_conflict(request, row)

    def after_charge(self, request, receipt):
        row = {"state": "finished", "amount": request.amount, "receipt": receipt}
        self.compare_and_set(request, self.started(request), row, add_to_ledger=True)

    def after_conflict(self, request, row):
        if row["amount"] != request.amount:
            self.reply(request, "fail", key=request.key)
        elif row["state"] == "finished":
            self.reply(request, "ok", key=request.key, receipt=row["receipt"])


# %% resume
class ResumingCheckout(RecordingCheckout):
    def after_write(self, request, row):
        self.after_conflict(request, row)

    def after_conflict(self, request, row):
        if row["amount"] != request.amount:
            self.reply(request, "fail", key=request.key)
        elif row["state"] == "finished":
            self.reply(request, "ok", key=request.key, receipt=row["receipt"])
        else:
            self.charge(request, self.provider_key(request))


# %% expire
class ExpiringCheckout(ResumingCheckout):
    def is_too_old(self, request):
        return self.now - request.created_at >= MAX_AGE

    def on_pay(self, request):
        if not self.is_too_old(request):
            super().on_pay(request)


# %% recheck
class Checkout(ExpiringCheckout):
    def after_conflict(self, request, row):
        if self.now - request.created_at >= KEY_LIFETIME:
            return  # the row may have been made anew after the key expired
        super().after_conflict(request, row)
