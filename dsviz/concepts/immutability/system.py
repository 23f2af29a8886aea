"""Generated from course/01-immutability.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.immutability import pictures
from dsviz.sim.node import Node


FIELDS = ("name", "price")


class OverwritingStore(Node):
    def on_start(self):
        self.offer = ("chair", 40)

    def on_write(self, msg):
        self.offer = msg.value  # the old offer is lost
        self.reply(msg, "ok")

    def on_read(self, msg):
        self.reply(msg, "page", value=self.offer[FIELDS.index(msg.key)], version=0)

    def data_views(self):
        return pictures.offer(self.offer)


class VersionedStore(Node):
    shows = ("head",)
    first = ("chair", 40)  # a tuple, so it cannot be modified

    def on_start(self):
        self.versions = {1: self.first}
        self.head = 1

    def add(self, value):
        number = self.disk.read("last number", default=1) + 1
        self.disk.write("last number", number)  # never reuse a number, even after a crash
        self.disk.sync()
        self.versions[number] = value  # first store the new version
        self.move_head(number)  # then move the pointer

    def move_head(self, version):
        self.head = version

    def on_write(self, msg):
        self.add(msg.value)
        self.reply(msg, "ok")

    def on_read(self, msg):
        version = msg.version or self.head
        if version in self.versions:
            value = self.versions[version][FIELDS.index(msg.key)]
            self.reply(msg, "page", value=value, version=version)
        else:
            self.reply(msg, "gone")

    def on_rollback(self, msg):
        if msg.value in self.versions:
            self.move_head(msg.value)
        self.reply(msg, "ok" if self.head == msg.value else "fail")

    def on_done(self, msg):  # a reader has finished
        pass

    def data_views(self):  # what the player draws
        return pictures.versions(self.versions, self.head)


class ListStore(VersionedStore):
    first = ()

    def on_append(self, msg):  # step 1 of an append: send the writer the current list
        self.reply(msg, "current", items=self.versions[self.head], version=self.head)

    def on_publish(self, msg):  # step 2: the writer sends back a longer list
        self.add(msg.items)
        self.reply(msg, "published")


class CasStore(ListStore):
    def on_publish(self, msg):
        if msg.version == self.head:  # the version that the writer started from
            super().on_publish(msg)
        else:
            self.reply(msg, "outdated")
