"""Generated from course/03-failover.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.failover import cluster
from dsviz.concepts.failover import pictures
from dsviz.sim.node import Node


class Monitor(Node):
    timeout = 200  # ms; real timeouts are seconds to tens of seconds

    def on_start(self):
        self.leader, self.epoch = "a", 1
        self.set_timer("timeout", self.timeout)

    def on_heartbeat(self, msg):
        if msg.src == self.leader:
            self.set_timer("timeout", self.timeout)  # start the 200 ms again
        self.reply(msg, "heard", leader=self.leader, epoch=self.epoch, sent=msg.sent)

    def on_timer_timeout(self):  # step 1: detect
        self.leader = "b" if self.leader == "a" else "a"
        self.epoch += 1
        self.set_timer("timeout", self.timeout)

    def data_views(self):  # what the player draws
        return pictures.monitor(self)


class Database(Node):
    role = "database"
    shows = ("state",)
    interval = 50  # ms between heartbeats

    def on_start(self):
        self.log = self.disk.read("log", default=[])
        self.is_leader, self.epoch = False, 0
        self.on_timer_tick()

    @property
    def state(self):
        return "leader" if self.is_leader else "standby"

    def on_timer_tick(self):
        self.send("monitor", "heartbeat", sent=self.now)
        if self.is_leader:  # self.peers is the other database
            self.broadcast(self.peers, "replicate", epoch=self.epoch, log=self.orders)
        self.set_timer("tick", self.interval)

    def on_heard(self, msg):
        if msg.epoch > self.epoch:
            self.epoch, self.is_leader = msg.epoch, msg.leader == self.name  # step 2: promote
            if self.is_leader:
                self.broadcast(("c1", "c2"), "leader")  # step 3: redirect

    def on_write(self, msg):
        if self.state == "leader":  # so far, the same as self.is_leader
            self.save([*self.orders, (self.epoch, msg.value)])
            self.acknowledge(msg)  # replies "ok"
        else:
            self.reply(msg, "fail")

    @property
    def orders(self):
        return self.log

    def acknowledge(self, msg):
        self.reply(msg, "ok")  # without waiting for the standby

    def on_replicate(self, msg):
        if msg.epoch == self.epoch:  # ignore a former leader
            self.save(list(msg.log))

    def save(self, log):
        self.log = log
        self.disk.write("log", log)
        self.disk.sync()

    def data_views(self):
        return pictures.database(self)


class LeasedDatabase(Database):
    lease, lease_until = 150, 0

    def on_heard(self, msg):
        super().on_heard(msg)
        if msg.leader == self.name:
            self.lease_until = msg.sent + self.lease  # msg.sent: when we sent the heartbeat

    @property
    def state(self):
        if self.is_leader and self.now >= self.lease_until:
            return "lease expired"
        return super().state


class SynchronousDatabase(LeasedDatabase):
    waiting = ()

    def acknowledge(self, msg):  # the leader holds back its "ok"
        self.waiting = (*self.waiting, msg)

    def on_replicate(self, msg):  # the standby saves the log, and confirms it
        super().on_replicate(msg)
        if msg.epoch == self.epoch:
            self.reply(msg, "replicated", values=[value for _, value in self.orders])

    def on_replicated(self, msg):  # the leader acknowledges what the standby has
        for write in self.waiting:
            if write.value in msg.values and self.state == "leader":
                self.reply(write, "ok")
        self.waiting = tuple(write for write in self.waiting if write.value not in msg.values)


class Storage(cluster.BaseStorage):
    def on_write(self, msg):
        self.store(msg)  # keeps the content, labeled with the token
        self.reply(msg, "written")


class FencedStorage(Storage):
    def on_write(self, msg):
        if msg.token < self.disk.read("highest token", default=0):
            self.reply(msg, "fenced")
        else:
            self.disk.write("highest token", msg.token)  # it must survive a restart
            self.disk.sync()
            super().on_write(msg)


class LockService(Node):
    role = "lock service"
    shows = ("holder",)
    lease, holder, token = 100, None, 0

    def on_acquire(self, msg):
        if self.holder is None:
            self.holder, self.token = msg.src, self.disk.read("token", default=0) + 1
            self.disk.write("token", self.token)
            self.disk.sync()
            self.reply(msg, "granted", token=self.token, until=msg.sent + self.lease)
            self.set_timer("expire", self.lease)

    def on_timer_expire(self):
        self.holder = None

    def data_views(self):
        return pictures.lock(self.holder, self.token)


class Worker(cluster.LockClient):  # the base class sends "acquire" until it has a lease
    def on_granted(self, msg):
        self.doing, self.token, self.lease_until = "works", msg.token, msg.until
        self.set_timer("check", 40)

    def on_timer_check(self):
        if self.now < self.lease_until:
            self.doing = "trusts its lease"
            self.set_timer("write", 10)  # stands for the time between two lines of a program

    def on_timer_write(self):
        self.send("storage", "write", token=self.token)
