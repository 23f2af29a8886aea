"""Generated questions about LSM trees. Their texts are in practice.toml."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import combinations
from random import Random
from typing import Any

from dsviz._prose import joined
from dsviz.concepts.log_based_storage import system
from dsviz.concepts.log_based_storage.cluster import TOMBSTONE, Record, SSTable, changes, stored
from dsviz.concepts.log_based_storage.demos import _named
from dsviz.content._kinds import Answer, Kind, Table
from dsviz.sim.node import Op
from dsviz.sim.scenario import Scenario

#: Their first letters differ, so that their order is easy to see.
KEYS = ("apple", "date", "fig", "kiwi", "lime", "mango", "pear")
#: Each key's value or tombstone, in key order.
File = dict[str, int | None]


def _files(random: Random, keys: Sequence[Sequence[str]], deleted: Sequence[float]) -> list[File]:
    """Fill the files. No value occurs twice, so no record is a copy of another."""
    values = iter(random.sample(range(1, 30), sum(map(len, keys))))
    return [
        {key: TOMBSTONE if random.random() < share else next(values) for key in sorted(some)}
        for some, share in zip(keys, deleted, strict=True)
    ]


def _record(kind: Kind, key: str, value: int | None) -> str:
    return kind.say("tombstone" if value is TOMBSTONE else "value", key=key, value=value)


def _listing(kind: Kind, files: Sequence[File]) -> Table:
    cells = [", ".join(_record(kind, *one) for one in file.items()) for file in files]
    rows = list(zip(kind.say("places").split("|"), cells, strict=True))
    return Table(kind.say("head").split("|"), rows)


class _Exact(SSTable):
    """Has no false positives, which a learner could not predict."""

    def may_contain(self, key: str) -> bool:
        return self.search(key) is not None


class _Unfiltered(SSTable):
    """Has no Bloom filter, and counts how often it is searched."""

    searches = 0

    def may_contain(self, key: str) -> bool:
        return self.covers(key)

    def search(self, key: str) -> Record | None:
        self.searches += 1
        return super().search(key)


class _Restored(system.CarefulTree):
    """The lesson's tree, starting from given files."""

    levels: Sequence[Sequence[File]] = ((), ())

    def load(self, form: type[SSTable]) -> None:
        self.l0, self.l1 = [], []
        for tables, files in zip((self.l0, self.l1), self.levels, strict=True):
            for file in reversed(files):  # so that older files have lower numbers
                table = self.write_sstable(list(file.items()))
                tables.insert(0, form(table.name, table.records))


class _Compacting(_Restored):
    shows = ("output",)
    compactions = 1  # so that the next one merges only L0

    @property
    def output(self) -> list[tuple[str, Any]]:
        return [(key, value) for table in self.l0 for key, value in table.records]

    def on_start(self) -> None:
        super().on_start()
        self.load(_Exact)
        self.schedule_compaction()  # type: ignore[no-untyped-call]


class _Counting(_Restored):
    shows = ("searches",)
    recent: Sequence[tuple[str, int | None]] = ()

    @property
    def searches(self) -> int:
        return sum(table.searches for table in self.l0 + self.l1 if isinstance(table, _Unfiltered))

    def on_start(self) -> None:
        super().on_start()
        self.load(_Unfiltered)
        self.memtable = dict(self.recent)


class Compaction(Kind):
    """Which records must a compaction keep, if it leaves out the last level?"""

    def draw(self, random: Random) -> None:
        keys = random.sample(KEYS, 6)
        chosen = [random.sample(keys, size) for size in (4, 4, 3)]
        self.new, self.old, self.l1 = _files(random, chosen, (0.55, 0.35, 0))
        self.options = [_record(self, *one) for one in (*self.new.items(), *self.old.items())]

    def is_fair(self) -> bool:
        # Two tombstones of one key would be the same option twice.
        is_unique = len(set(self.options)) == len(self.options)
        return is_unique and self.mistake_drop_all() != self.answer() != self.mistake_keep_all()

    def _kept(self, needed: Callable[[str], bool]) -> frozenset[str]:
        latest = (self.old | self.new).items()
        return frozenset(_record(self, k, v) for k, v in latest if v is not TOMBSTONE or needed(k))

    def answer(self) -> frozenset[str]:
        return self._kept(lambda key: key in self.l1)

    def mistake_drop_all(self) -> Answer:
        return self._kept(lambda key: False)

    def mistake_keep_all(self) -> Answer:
        return self._kept(lambda key: True)

    def mistake_inputs(self) -> Answer:
        return self._kept(lambda key: key in self.l1 or (key in self.new and key in self.old))

    def mistake_versions(self) -> Answer:
        older = (_record(self, k, v) for k, v in self.old.items() if v is not TOMBSTONE)
        return self.answer().union(older)

    def values(self) -> dict[str, object]:
        rows = []
        for key, value in sorted((self.old | self.new).items()):
            fate = "live" if value is not TOMBSTONE else "hides" if key in self.l1 else "useless"
            rows.append([_record(self, key, value), self.say(fate, key=key, old=self.l1.get(key))])
        return {
            "files": _listing(self, [self.new, self.old, self.l1]),
            "fates": Table(self.say("fates").split("|"), rows),
        }

    def scenario(self) -> Scenario:
        tree = _Compacting(levels=([self.new, self.old], [self.l1]))
        return _named(Scenario("A compaction of L0 only", {"s": tree}, 40))

    def observed(self) -> Answer:
        output = self.scenario().run(0).shown("s", "output")[-1][1]
        return frozenset(_record(self, *one) for one in output)


class FilesSearched(Kind):
    """How many files do a few reads search?"""

    def draw(self, random: Random) -> None:
        last = sorted(random.sample(KEYS, 5))
        cut = random.randint(2, 3)
        chosen = [*(random.sample(KEYS, size) for size in (1, 2, 3, 3)), last[:cut], last[cut:]]
        self.memtable, *self.files = _files(random, chosen, (0.3, 0.4, 0.4, 0.4, 0, 0))
        # Aim at a total, because random reads would mostly give the same few answers.
        total = random.choice((2, 3, 4, 5, 6, 7, 8, 9, 9, 10))
        costs = {key: len(self._path(key)) for key in KEYS}
        groups = combinations(random.sample(KEYS, len(KEYS)), 3 if total < 7 else 4)
        self.reads = next((g for g in groups if sum(costs[key] for key in g) == total), ())

    def is_fair(self) -> bool:
        return self.mistake_hits() != self.answer()  # also rejects an instance without reads

    def _path(self, key: str, ranges: bool = True, ends: str = "record") -> list[int]:
        """Return the files that a read searches, if it ends at a record, a value or never."""

        def is_end(file: File) -> bool:
            return key in file and (ends == "record" or (ends == "value" and bool(file[key])))

        path: list[int] = []
        for number, file in enumerate(() if is_end(self.memtable) else self.files):
            if not ranges or min(file) <= key <= max(file):
                path.append(number)
                if is_end(file):
                    break
        return path

    def answer(self) -> Answer:
        return sum(len(self._path(key)) for key in self.reads)

    def mistake_tombstone(self) -> Answer:
        return sum(len(self._path(key, ends="value")) for key in self.reads)

    def mistake_every_file(self) -> Answer:
        return sum(len(self._path(key, ends="never")) for key in self.reads)

    def mistake_ranges(self) -> Answer:
        return sum(len(self._path(key, ranges=False)) for key in self.reads)

    def mistake_hits(self) -> Answer:
        return sum(key in self.files[n] for key in self.reads for n in self._path(key))

    def values(self) -> dict[str, object]:
        names, rows = self.say("places").split("|")[1:], []
        for key in self.reads:
            found = [_record(self, key, f[key]) for f in (self.memtable, *self.files) if key in f]
            searched = joined((names[n] for n in self._path(key)), self.say("none"))
            rows.append([key, searched, found[0] if found else self.say("nothing")])
        return {
            "files": _listing(self, [self.memtable, *self.files]),
            "reads": joined(self.reads),
            "paths": Table(self.say("paths").split("|"), rows),
            "sum": " + ".join(str(len(self._path(key))) for key in self.reads),
            "total": self.answer(),
        }

    def observed(self) -> Answer:
        tree = _Counting(levels=(self.files[:3], self.files[3:]), recent=[*self.memtable.items()])
        reads = [Op("get", key, to="s") for key in self.reads]
        return int(stored("Reads", reads, tree, 40).run(0).shown("s", "searches")[-1][1])


def protocol(system: Any, writes: Sequence[Sequence[Any]]) -> Scenario:
    """Return a tree that flushes after two keys, and a client that reads kiwi at the end.

    A write without a value is a delete. The first compaction includes L1, and the second does not.
    """
    work = changes([(key, value[0] if value else TOMBSTONE) for key, *value in writes], 50)
    end = 50 * len(writes) + 60
    read = Op("get", "kiwi", to="s", at=end)
    tree = system.CarefulTree(memtable_limit=2)
    return _named(stored("An LSM tree", [*work, read], tree, end + 20))
