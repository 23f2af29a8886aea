"""Generated from course/24-rate-limiting.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.rate_limiting import cluster
from dsviz.concepts.rate_limiting import pictures
from dsviz.sim.node import Node
from math import ceil


class TokenBucket:
    rate, burst = 10, 5  # tokens per second, and the most that the bucket holds

    def __init__(self, now):
        self.tokens, self.updated = self.burst, now

    def take(self, now):
        """Take a token and return 0, or return the ms until there will be one."""
        elapsed = max(0, now - self.updated)  # a clock can jump backward
        self.tokens = min(self.burst, self.tokens + elapsed * self.rate / 1000)
        self.updated = now
        if self.tokens < 1:
            return (1 - self.tokens) * 1000 / self.rate
        self.tokens -= 1
        return 0


class Limiting(Node):
    algorithm = TokenBucket
    data_views = pictures.tokens  # what the player draws

    def on_start(self):
        self.limiters = {}  # by key

    def take(self, key):
        if key not in self.limiters:
            self.limiters[key] = self.algorithm(self.now)
        return self.limiters[key].take(self.now)


class Gateway(Limiting):
    role, __label__ = "router", "gateway"  # where and how the player draws it

    def on_start(self):
        super().on_start()
        self.forwarded = {}

    def on_get(self, request):
        self.decide(request, self.take(request.key))

    def decide(self, request, wait):
        if wait:
            self.reply(request, "fail", reason=429, retry_after_ms=ceil(wait))
        else:
            self.forwarded[request.id] = request
            self.send(
                "backend", "work", number=request.id, key=request.key, deadline=request.deadline
            )

    def on_ok(self, msg):  # relay the backend's response, unless the client has given up
        request = self.forwarded.pop(msg.number, None)
        if request and self.now < request.deadline:
            self.reply(request, msg.kind, reason=msg.status)

    on_fail = on_ok


class Backend(cluster.Worker):
    def on_work(self, msg):
        self.enqueue(msg)

    def served(self, msg):
        self.reply(msg, "ok", status=200, number=msg.number)

    def reject(self, msg):
        self.reply(msg, "fail", status=503, number=msg.number)


class Store(Limiting):
    role, __label__ = "backend", "shared store"

    def on_take(self, msg):
        self.reply(msg, "decision", wait=self.take(msg.key), number=msg.number)


class SharedGateway(Gateway):
    def on_start(self):
        super().on_start()
        self.asking = {}

    def on_get(self, request):
        self.asking[request.id] = request
        self.send("store", "take", number=request.id, key=request.key)
        self.set_timer("no_decision", 50, number=request.id)

    def on_decision(self, msg):
        self.cancel_timer("no_decision", number=msg.number)
        if msg.number in self.asking:
            self.decide(self.asking.pop(msg.number), msg.wait)

    def on_timer_no_decision(self, number):
        self.without_store(self.asking.pop(number))

    def without_store(self, request):
        self.decide(request, wait=0)  # admit it


class FailClosed(SharedGateway):
    def without_store(self, request):
        self.reply(request, "fail", reason=503)


class LocalFallback(SharedGateway):
    def without_store(self, request):
        self.decide(request, self.take(request.key))


class DeadlineBackend(Backend):
    margin_ms = 0  # the least time that a request must have left

    def on_timer_served(self):  # line[0] has just finished, and line[1] is next
        while len(self.line) > 1 and self.line[1].deadline - self.now <= self.margin_ms:
            self.reject(self.line[1])
            del self.line[1]
        super().on_timer_served()


class MarginBackend(DeadlineBackend):
    margin_ms = 40  # 25 ms of work, 10 ms for the response, and a little to spare


class BoundedBackend(Backend):
    max_queue = 8

    def on_work(self, msg):
        if len(self.line) >= self.max_queue:
            self.reject(msg)
        else:
            self.enqueue(msg)
