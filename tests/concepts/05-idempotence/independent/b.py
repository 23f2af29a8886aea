# design: Rows name the attempt that made them, the API retries the provider, the app keeps records.
# %% charge
class BasicCheckout(CheckoutBase):
    def on_pay(self, request):
        self.charge(request, self.provider_key(request))

    def after_charge(self, request, receipt):
        self.reply(request, "ok", key=request.key, receipt=receipt)


# %% send
class BasicCustomer(CustomerBase):
    def on_start(self):
        self.open = {}
        self.closed = set()
        self.best = SERVERS[0]  # who answered last

    def on_buy(self, msg):
        key = f"{self.name}:{msg.id}"
        if key in self.open or key in self.closed:
            return
        self.open[key] = {"buy": msg, "created_at": self.now, "api": self.best}
        self.send_payment(key)

    def send_payment(self, key):
        order = self.open[key]
        fields = {"amount": order["buy"].amount, "created_at": order["created_at"]}
        self.send(order["api"], "pay", key=key, **fields)

    def close(self, msg, kind, **fields):
        order = self.open.pop(msg.key, None)
        if order is not None:
            self.closed.add(msg.key)
            self.best = msg.src
            self.reply(order["buy"], kind, **fields)

    def on_ok(self, msg):
        self.close(msg, "ok", receipt=msg.receipt)

    def on_fail(self, msg):
        self.close(msg, "fail")


# %% retry
class Customer(BasicCustomer):
    def send_payment(self, key):
        super().send_payment(key)
        order = self.open[key]
        order["api"] = SERVERS[1 - SERVERS.index(order["api"])]
        self.set_timer("retry", 50, key=key)

    def on_timer_retry(self, key):
        if key in self.open:
            self.send_payment(key)

    def close(self, msg, kind, **fields):
        self.cancel_timer("retry", key=msg.key)
        super().close(msg, kind, **fields)


# %% key
class KeyedCheckout(BasicCheckout):
    def provider_key(self, request):
        return request.key


# %% timeout
class PatientCheckout(KeyedCheckout):
    def after_timeout(self, request):
        self.charge(request, self.provider_key(request))


# %% ledger
class LedgerCheckout(PatientCheckout):
    def new_row(self, request, receipt=None):
        return {"amount": request.amount, "by": f"{self.name}/{request.id}", "receipt": receipt}

    def after_charge(self, request, receipt):
        self.compare_and_set(request, None, self.new_row(request, receipt), add_to_ledger=True)

    def advance(self, request, row):
        self.reply(request, "ok", key=request.key, receipt=row["receipt"])

    def after_write(self, request, row):
        self.advance(request, row)

    def after_conflict(self, request, row):
        self.advance(request, row)


# %% start
class RecordingCheckout(LedgerCheckout):
    def on_start(self):
        super().on_start()
        self.rows = {}  # by request: the started row that it is finishing

    def on_pay(self, request):
        self.compare_and_set(request, None, self.new_row(request))

    def advance(self, request, row):
        if row["receipt"] is not None:
            super().advance(request, row)
        else:
            self.rows[request.id] = dict(row)
            self.charge(request, self.provider_key(request))

    def after_charge(self, request, receipt):
        was = self.rows.pop(request.id, None)
        if was is not None:
            self.compare_and_set(request, was, {**was, "receipt": receipt}, add_to_ledger=True)

    def after_conflict(self, request, row):
        if row["amount"] != request.amount:
            self.refuse(request)
        elif row["receipt"] is not None:
            self.advance(request, row)

    def refuse(self, request):
        self.reply(request, "fail", key=request.key)


# %% resume
class ResumingCheckout(RecordingCheckout):
    def after_conflict(self, request, row):
        if row["amount"] == request.amount:
            self.advance(request, row)
        else:
            self.refuse(request)


# %% expire
class ExpiringCheckout(ResumingCheckout):
    def age(self, request):
        return self.now - request.created_at

    def is_too_old(self, request):
        return self.age(request) >= MAX_AGE

    def on_pay(self, request):
        if self.is_too_old(request):
            return
        super().on_pay(request)


# %% recheck
class Checkout(ExpiringCheckout):
    def advance(self, request, row):
        if row["receipt"] is not None or self.age(request) < KEY_LIFETIME:
            super().advance(request, row)

    def refuse(self, request):
        if self.age(request) < KEY_LIFETIME:
            super().refuse(request)

    def after_timeout(self, request):
        if request.id in self.rows and not self.is_too_old(request):
            super().after_timeout(request)
