"""Generated from course/22-transactions.ipynb by `make notebooks`. Do not edit."""

from dsviz.concepts.transactions import demos
from dsviz.concepts.transactions.cluster import Abort
from dsviz.concepts.transactions.cluster import Database
from dsviz.concepts.transactions.cluster import Session
from dsviz.concepts.transactions.cluster import Version
from dsviz.concepts.transactions.cluster import read
from dsviz.concepts.transactions.cluster import write


class ReadCommitted(Database):
    def snapshot(self, txn):
        return self.commits  # the number of commits so far: a new snapshot for every statement

    def read(self, txn, prefix):
        rows = {}
        for key, versions in self.versions.items():
            visible = [version for version in versions if version.commit <= self.snapshot(txn)]
            if key.startswith(prefix) and visible:
                rows[key] = visible[-1]
        return rows

    def write(self, txn, key, value):
        # The row lock: wait for any open transaction that has written this row.
        self.wait_for(txn, [other for other in self.others(txn) if key in other.writes])
        txn.writes[key] = value

    def commit(self, txn):
        self.commits += 1
        for key, value in txn.writes.items():
            self.versions.setdefault(key, []).append(Version(self.commits, value, txn.name))


class Withdrawal(Session):
    amount = 80

    def transaction(self):
        rows = yield read("balance")
        if rows["balance"] >= self.amount:
            yield write("balance", rows["balance"] - self.amount)


class RepeatableRead(ReadCommitted):
    def snapshot(self, txn):
        return txn.began

    def write(self, txn, key, value):
        super().write(txn, key, value)
        if any(version.commit > txn.began for version in self.versions.get(key, [])):
            raise Abort("concurrent update")


class GoOffCall(Session):
    def transaction(self):
        rows = yield read("on_call/")  # both rows
        if list(rows.values()).count("yes") >= 2:
            yield write(f"on_call/{self.name}", "no")


def on_call(level, order):
    rows = {"on_call/ann": "yes", "on_call/bob": "yes"}
    return demos.interleave(level(), rows, GoOffCall(), GoOffCall(), order)


def missed(reader, writer):
    """Is there an rw arrow from `reader` to `writer`, and did they overlap?"""
    # `ended` is the number of a transaction's commit, or infinity while it is open.
    overlap = reader.began < writer.ended and writer.began < reader.ended
    return reader is not writer and overlap and any(map(reader.has_read, writer.writes))


class Serializable(RepeatableRead):
    def commit(self, txn):
        group = [*self.committed, txn]  # the earlier commits, and this one
        for middle in group:
            arrow_in = any(missed(other, middle) for other in group)
            arrow_out = any(missed(middle, other) for other in group)
            if arrow_in and arrow_out:
                raise Abort("serialization failure")
        super().commit(txn)


class TwoPhaseLocking(ReadCommitted):
    def read(self, txn, prefix):
        writers = [o for o in self.others(txn) if any(key.startswith(prefix) for key in o.writes)]
        self.wait_for(txn, writers)
        return super().read(txn, prefix)

    def write(self, txn, key, value):
        self.wait_for(txn, [o for o in self.others(txn) if o.has_read(key) or key in o.writes])
        txn.writes[key] = value


class DetectsDeadlocks(TwoPhaseLocking):
    def wait_for(self, txn, holders):
        reachable = list(holders)
        for other in reachable:  # the list grows as we follow the graph
            if other is txn:
                raise Abort("deadlock detected")
            reachable += [blocker for blocker in other.waits_for if blocker not in reachable]
        super().wait_for(txn, holders)
