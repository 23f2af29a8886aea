"""Generated from course/06-load-balancing.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.load_balancing import demos
from dsviz.concepts.load_balancing import pictures
from dsviz.sim.node import Node


class LoadBalancer(Node):
    __label__ = "load balancer"
    servers = ()
    timeout = None  # how many ms to wait for a server; None waits forever

    def on_start(self):
        self.in_flight = dict.fromkeys(self.servers, 0)
        self.attempts = {}  # by number: the server, the user's request and its retries so far
        self.count = 0

    def available(self):
        return list(self.servers)

    def on_get(self, request):
        self.forward(request, self.available())

    def forward(self, request, candidates, retries=0):
        self.count += 1
        server = self.choose(candidates)
        self.in_flight[server] += 1  # until it responds, or we give up waiting
        self.attempts[self.count] = server, request, retries
        self.send(server, "get", number=self.count, retry=retries > 0)
        if self.timeout:
            self.set_timer("timeout", self.timeout, number=self.count)

    def on_ok(self, msg):
        self.finish(msg.number, ok=True)

    def on_fail(self, msg):
        self.finish(msg.number, ok=False)

    def on_timer_timeout(self, number):
        self.finish(number, ok=False)

    def finish(self, number, ok):
        if number in self.attempts:  # ignore a response that arrives after its timeout
            self.cancel_timer("timeout", number=number)
            server, request, retries = self.attempts.pop(number)
            self.in_flight[server] -= 1
            self.respond(request, ok, server, retries)

    def respond(self, request, ok, server, retries):
        self.reply(request, "ok" if ok else "fail")

    def data_views(self):  # what the player draws
        return pictures.state_of(self)


class LeastConnections(LoadBalancer):
    def choose(self, servers):
        shuffled = self.random.sample(servers, len(servers))  # break ties at random
        return min(shuffled, key=self.in_flight.get)


class TwoChoices(LoadBalancer):
    def choose(self, servers):
        pair = self.random.sample(servers, min(2, len(servers)))
        return min(pair, key=self.in_flight.get)


class Retrying(TwoChoices):
    timeout, max_retries = 500, 3

    def respond(self, request, ok, server, retries):
        if not ok and retries < self.max_retries and self.may_retry():
            self.retry(request, server, retries)
        else:
            super().respond(request, ok, server, retries)

    def may_retry(self):
        return True

    def retry(self, request, failed, retries):
        self.forward(request, [s for s in self.available() if s != failed], retries + 1)


class Budgeted(Retrying):
    def on_start(self):
        super().on_start()
        self.tokens = 10

    def on_get(self, request):
        self.tokens = min(10, round(self.tokens + 0.1, 1))  # ten requests earn one retry
        super().on_get(request)

    def may_retry(self):
        if self.tokens < 1:
            return False
        self.tokens -= 1
        return True


class SheddingServer(demos.Server):
    def on_get(self, msg):
        if self.queue >= 4:  # the length of the queue, including the request being served
            self.reply(msg, "fail", number=msg.number)
        else:
            super().on_get(msg)
