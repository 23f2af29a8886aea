# design: Readiness is computed from the given counters, and a probe is whatever is in flight.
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
        return min(self.two_of(servers), key=self.in_flight.get)


# %% timeout
class TimingOut(TwoChoices):
    def begin_attempt(self, server, number):
        super().begin_attempt(server, number)
        self.set_timer("timeout", TIMEOUT, number=number)

    def on_timer_timeout(self, number):
        self.finish(number, ok=False)


# %% eject
class Ejecting(TimingOut):
    def end_attempt(self, server, ok):
        super().end_attempt(server, ok)
        self.failures[server] = 0 if ok else self.failures[server] + 1

    def state(self, server):
        return "closed" if self.failures[server] < THRESHOLD else "open"


# %% cooldown
class CoolingDown(Ejecting):
    def end_attempt(self, server, ok):
        super().end_attempt(server, ok)
        if ok:
            self.open_until[server] = 0
        elif self.failures[server] >= THRESHOLD:
            self.open_until[server] = self.now + COOLDOWN

    def state(self, server):
        if self.now < self.open_until[server]:
            return "open"
        return "closed" if self.failures[server] < THRESHOLD else "half-open"


# %% trial
class CircuitBreaker(CoolingDown):
    def allows(self, server):
        if self.state(server) == "open":
            return False
        return self.failures[server] < THRESHOLD or self.in_flight[server] == 0


# %% panic
class Panicking(CircuitBreaker):
    def available(self):
        ready = [server for server in SERVERS if self.allows(server)]
        return SERVERS if 2 * len(ready) < len(SERVERS) else ready


# %% retry
class Retrying(Panicking):
    def respond(self, request, ok, server):
        if not ok and self.may_retry(request):
            self.forward(request, [other for other in self.available() if other != server])
        else:
            super().respond(request, ok, server)


# %% deadline
class DeadlineAware(Retrying):
    def may_retry(self, request):
        return self.now + TIMEOUT <= request.deadline


# %% budget
class Balancer(DeadlineAware):
    def on_get(self, request):
        self.tokens = min(MAX_TOKENS, self.tokens + 1)
        super().on_get(request)

    def may_retry(self, request):
        if self.now + TIMEOUT > request.deadline or self.tokens < RETRY_COST:
            return False
        self.tokens -= RETRY_COST
        return True
