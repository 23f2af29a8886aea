"""A row that is labeled "disk" shows only what a power loss would leave."""

import pytest
from lesson_code_support import lesson_code

from dsviz.concepts.database_sharding import demos as sharding_demos
from dsviz.concepts.database_sharding import system as sharding
from dsviz.concepts.log_based_storage import demos as storage_demos
from dsviz.concepts.log_based_storage import pictures as storage_pictures
from dsviz.concepts.log_based_storage import system as storage
from dsviz.concepts.producer_batching import demos as batching_demos
from dsviz.concepts.producer_batching import system as batching
from dsviz.concepts.write_ahead_log import demos, pictures, system
from dsviz.concepts.write_ahead_log.playground import Setup
from dsviz.sim.faults import BitRot, Crash, DiskFailure, DiskStall, Pause, PowerLoss, Restart
from dsviz.sim.kernel import Kernel
from dsviz.sim.recorder import Recorder

SOON = 0.01  # ms


def bank(database):
    return Setup(database, {}).scenario(5.0, "group", 200, "panic", "skip")


def survivors(scenario, faults, node, at):
    """Return the files that a power loss at this time really leaves."""
    faults = (*faults, PowerLoss(node, at=at))
    kernel = Kernel(scenario.nodes, scenario.network, 1, faults, scenario.sync_ms)
    kernel.run(at)
    return kernel.slots[node].disk._files


def latest(changes, at):
    return [None, *(value for time, value in changes if time <= at)][-1]


def drawn(trace, title, at, row=None):
    """Return the texts of a view, as a list for each row."""
    tracks = (one for one in trace.views if one["title"] == title and row in (None, one["row"]))
    track = next(tracks)
    frame = latest(zip(track["t"], track["frames"], strict=True), at) or {"rows": []}
    if "length" in frame:
        return [[latest(cell, at)[0] for cell in track["cells"][: frame["length"]]]]
    return [[cell[0] for cell in one["cells"]] for one in frame["rows"]]


def moments(trace, node):
    """Return a time just after each event that may change the node's disk."""
    events = trace.select(("write", "synced", "disk error", "start"), node=node)
    times = {event.time for event in events} | {fault.at for fault in trace.faults}
    return sorted(time + SOON for time in times)


def wrong_moments(scenario, faults=()):
    trace, wrong = scenario.run(1, faults, views=True), []
    for at in (at for at in moments(trace, "db") if at > 20):  # nothing is drawn while it boots
        files = survivors(scenario, faults, "db", at)
        pages = [row[-1] for row in drawn(trace, "Balance @LSN", at)[:3]]
        log = [pictures._record(one).text for one in pictures._log("disk", files).entries]
        is_right = pages == [pictures._page(files[f"page {name}"]) for name in "ABC"]
        if not is_right or drawn(trace, pictures.LOG, at, "disk") != [log]:
            wrong.append(at)
    return wrong


FAULTS = {
    "calm": (),
    "crash": (Crash("db", at=117), Restart("db", at=140)),
    "power": (PowerLoss("db", at=177), Restart("db", at=200)),
    "stall": (DiskStall("db", at=108, duration=70),),
    "pause": (Pause("db", at=112, duration=65),),
    "failure": (DiskFailure("db", at=172, file="root"), Restart("db", at=220)),
    "rot": (BitRot("db", "wal 1", at=60),),
}
DATABASES = ("Database", "NoLogDatabase", "AsyncDatabase", "PagesFirstDatabase", "RetryingDatabase")


@pytest.mark.parametrize("faults", FAULTS)
@pytest.mark.parametrize("name", DATABASES, ids=lambda name: f"18-write-ahead-log-{name}")
def test_the_bank_s_disk_is_what_a_power_loss_leaves(name, faults):
    scenario = bank(getattr(system, name))
    assert wrong_moments(scenario, FAULTS[faults]) == []
    plain, with_views = (scenario.run(1, FAULTS[faults], views=views) for views in (False, True))
    assert plain.digest() == with_views.digest()


def test_a_disk_that_is_drawn_only_after_each_handler_is_noticed(monkeypatch):
    monkeypatch.setattr(Recorder, "_redraw", lambda *_: None)
    assert wrong_moments(bank(system.NoLogDatabase))


def test_between_two_syncs_one_page_is_on_disk_and_the_other_only_in_memory():
    faults = (PowerLoss("db", at=120.5), Restart("db", at=440))
    trace = bank(system.NoLogDatabase).run(1, faults, views=True)
    assert drawn(trace, "Balance @LSN", 300)[:3] == [
        ["A", "100 @0", "100 @0", "90 @0"],
        ["B", "100 @0", "100 @0", "100 @0"],
        ["C", "100 @0", "100 @0", "100 @0"],
    ]


def test_the_picture_without_a_log_shows_half_a_transfer_on_disk():
    trace = demos.between_pages(system.NoLogDatabase()).run(1, views=True)
    assert drawn(trace, "Balances", 47)[:2] == [["A", "70", "70"], ["B", "130", "100"]]


def _records(files):
    held = (one for name, file in files.items() if "manifest" not in name for one in file)
    return {storage_pictures.cell(*record) for record in held} | {"missing"}


OTHERS = {
    "13-producer-batching": (
        batching_demos.crash(batching.CarefulApplication, batching.Producer()),
        ("app", "Application's disk", lambda files: set(files.get("outbox", ()))),
    ),
    "19-log-based-storage-log": (
        storage_demos.six_prices(lesson_code("19-log-based-storage", "idea-log").PriceLog()),
        ("s", "On disk, oldest first", _records),
    ),
    "19-log-based-storage-tree": (
        storage_demos.prices(storage.LsmTree()),
        ("s", "On disk", _records),
    ),
    "20-database-sharding": (
        sharding_demos.transfer(sharding.Coordinator, sharding.Participant),
        (None, "Decisions on disk", lambda files: {*sum(files.get("decisions", {}).items(), ())}),
    ),
}


@pytest.mark.parametrize("lesson", OTHERS)
def test_a_write_that_a_crash_left_in_the_page_cache_is_not_on_disk(lesson):
    scenario, (node, title, texts_of) = OTHERS[lesson]
    calm = scenario.run(1, (), views=True)
    node = node or next(track["node"] for track in calm.views if track["title"] == title)
    writes = sorted({event.time for event in calm.select("write", node=node)})[:4]
    crashes = [(Crash(node, at=at + SOON), Restart(node, at=at + 0.1)) for at in writes]
    shown = set()
    for faults in ((), *crashes):
        trace = scenario.run(1, faults, views=True)
        for at in moments(trace, node):
            texts = {text for row in drawn(trace, title, at) for text in row}
            assert texts <= texts_of(survivors(scenario, faults, node, at)), (faults, at)
            shown |= texts
    assert shown - {"missing"}
