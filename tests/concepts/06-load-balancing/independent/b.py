# design: Each server has an explicit circuit breaker that is closed, open or probing.
# %% respond
class RandomBalancer(BalancerBase):
    def choose(self, servers):
        return self.random.choice(servers)

    def respond(self, request, ok, server):
        self.reply(request, "ok" if ok else "fail")


# %% choose
class TwoChoices(RandomBalancer):
    def begin_attempt(self, server, number):
        self.in_flight[server] += 1

    def end_attempt(self, server, ok):
        self.in_flight[server] -= 1

    def choose(self, servers):
        pair = self.two_of(servers)
        first, last = pair[0], pair[-1]
        return last if self.in_flight[last] < self.in_flight[first] else first


# %% timeout
class TimingOut(TwoChoices):
    def begin_attempt(self, server, number):
        super().begin_attempt(server, number)
        self.set_timer("timeout", TIMEOUT, number=number)

    def on_timer_timeout(self, number):
        self.finish(number, ok=False)


# %% eject
class Ejecting(TimingOut):
    def on_start(self):
        super().on_start()
        self.breaker = dict.fromkeys(SERVERS, "closed")

    def end_attempt(self, server, ok):
        super().end_attempt(server, ok)
        self.failures[server] = 0 if ok else self.failures[server] + 1
        if ok:
            self.breaker[server] = "closed"
        elif self.failures[server] >= THRESHOLD:
            self.trip(server)

    def trip(self, server):
        self.breaker[server] = "open"
        self.open_until[server] = self.now + COOLDOWN

    def state(self, server):
        return self.breaker[server]


# %% cooldown
class CoolingDown(Ejecting):
    def state(self, server):
        over = self.breaker[server] == "open" and self.now >= self.open_until[server]
        return "half-open" if over else self.breaker[server]


# %% trial
class CircuitBreaker(CoolingDown):
    def begin_attempt(self, server, number):
        super().begin_attempt(server, number)
        if self.state(server) == "half-open":
            self.breaker[server] = "probing"

    def allows(self, server):
        return self.state(server) in ("closed", "half-open")


# %% panic
class Panicking(CircuitBreaker):
    def available(self):
        return self.among(SERVERS)

    def among(self, servers):
        panic = sum(map(self.allows, SERVERS)) < len(SERVERS) / 2
        return list(servers if panic else filter(self.allows, servers))


# %% retry
class Retrying(Panicking):
    def respond(self, request, ok, server):
        if ok or not self.may_retry(request):
            return super().respond(request, ok, server)
        self.forward(request, self.among([s for s in SERVERS if s != server]))


# %% deadline
class DeadlineAware(Retrying):
    def may_retry(self, request):
        return self.now + TIMEOUT <= request.deadline


# %% budget
class Balancer(DeadlineAware):
    def on_get(self, request):
        self.tokens = min(MAX_TOKENS, self.tokens + 1)
        super().on_get(request)

    def pay(self):
        enough = self.tokens >= RETRY_COST
        if enough:
            self.tokens -= RETRY_COST
        return enough

    def may_retry(self, request):
        in_time = super().may_retry(request)
        return in_time and self.pay()
