# about: A right answer built in another way: least connections, and sets instead of counts.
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
        fewest = min(self.in_flight[server] for server in servers)
        return self.random.choice([s for s in servers if self.in_flight[s] == fewest])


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
        self.ejected = {}  # by server: since when
        self.failed_at = {server: [] for server in SERVERS}

    def end_attempt(self, server, ok):
        super().end_attempt(server, ok)
        if ok:
            self.failed_at[server].clear()
            self.ejected.pop(server, None)
        else:
            self.failed_at[server].append(self.now)
            if len(self.failed_at[server]) >= THRESHOLD:
                self.ejected[server] = self.now

    def allows(self, server):
        return server not in self.ejected


# %% cooldown
class CoolingDown(Ejecting):
    def allows(self, server):
        return server not in self.ejected or self.now >= self.ejected[server] + COOLDOWN


# %% trial
class CircuitBreaker(CoolingDown):
    def allows(self, server):
        return super().allows(server) and not (server in self.ejected and self.in_flight[server])


# %% panic
class Panicking(CircuitBreaker):
    def available(self):
        out = {server for server in SERVERS if not self.allows(server)}
        return [s for s in SERVERS if s not in out or len(out) > len(SERVERS) // 2]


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
        return request.deadline - self.now >= TIMEOUT


# %% budget
class Balancer(DeadlineAware):
    def on_get(self, request):
        self.tokens = min(MAX_TOKENS, self.tokens + 1)
        super().on_get(request)

    def may_retry(self, request):
        self.tokens -= RETRY_COST
        if self.tokens >= 0 and super().may_retry(request):
            return True
        self.tokens += RETRY_COST
        return False


# %% numbers
NUMBERS = {
    "failed trials": 96,
    "database load": 1728,
}
