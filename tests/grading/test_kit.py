"""The kit that labs are declared with: what a failing run is told by that of a right answer."""

import re
import shutil
import subprocess
import tomllib
from dataclasses import replace

import pytest
from failure_search import broken, find
from find import main as find_command
from find import setting_of
from labtools import CONCEPTS, answers, changes, read_answer
from marked import solution

from dsviz.grading.kit import deeds, explain, packed, promises
from dsviz.grading.kit.answers import answered_otherwise
from dsviz.grading.kit.difference import difference
from dsviz.grading.lab import all_labs, lab_named
from dsviz.grading.release import masters
from dsviz.grading.run import run_check
from dsviz.grading.source import compiled, executed
from dsviz.sim.faults import Crash, PowerLoss, Restart
from dsviz.sim.node import Client, Node, Op
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

SLUG = "12-producer-acks"
LAB = lab_named(SLUG)
STAYS = next(check for check in LAB.checks if check.name == "what is reported stays")


def told(code: dict[str, str], check=STAYS) -> str:
    """Return what a check says of an answer."""
    return run_check(LAB, check, executed(compiled(code)), hidden=False).sentence


# The first difference -------------------------------------------------------------------------


def test_an_answer_in_other_words_is_told_what_it_did_not_wait_for():
    [right] = [one for one in answers("right", SLUG) if one.name == "copies_of_each_record"]
    cells = dict(right.cells)
    waits = "self.asking.setdefault(msg.sequence, []).append(msg)"
    assert waits in cells["commit"]
    cells["commit"] = cells["commit"].replace(
        waits, 'self.reply(msg, "stored", sequence=msg.sequence)'
    )
    said = told(type(right)(right.path, {}, cells).code())
    assert "b1 received “produce” from p" in said
    assert "and sent “stored” to p" in said
    assert "a correct solution first waits for “fetch” from b2 and b3" in said


class Asks(Node):
    """Answers a client when `needed` others have told it a value, in words of its own."""

    needed = 2

    def on_read(self, msg):
        self.heard, self.request = [], msg
        self.broadcast(("r1", "r2", "r3"), "say")

    def on_said(self, msg):
        self.heard.append(msg.src)
        if len(self.heard) == self.needed:
            self.reply(self.request, "ok", value=1)


class Says(Node):
    def on_say(self, msg):
        self.reply(msg, "said")


def test_messages_of_ones_own_are_compared_by_the_answers_to_clients():
    def run(needed):
        nodes = {"A": Client(operations=(Op("read", "x", to="k"),)), "k": Asks(needed=needed)}
        return Scenario("reads", nodes | dict.fromkeys(("r1", "r2", "r3"), Says()), 100).run(1)

    nodes = ("k", "r1", "r2", "r3")
    said = answered_otherwise(run(1), run(2), nodes)
    assert said.startswith("k sent “ok” to A at ")
    assert "ms after hearing from r" in said
    assert re.search(r"a correct solution sent it at \d+ ms, after hearing from r", said)
    assert answered_otherwise(run(2), run(2), nodes) == ""


def test_a_node_that_was_started_again_is_so_in_the_small_run_too():
    """Else a right answer might fail there as well."""
    [wrong] = [one for one in answers("wrong", SLUG) if one.name.startswith("m4_")]
    leads = next(check for check in LAB.checks if check.name == "a safe replica leads")
    mark = run_check(LAB, leads, executed(compiled(wrong.code())), hidden=False)
    faults = mark.counterexample.scenario.faults
    assert [type(fault) for fault in faults] == [PowerLoss, Restart]


# The solution stays where it is ---------------------------------------------------------------


def test_the_learners_process_reads_only_what_is_given(monkeypatch):
    read, names = packed.read, []

    def watched(path, *chosen):
        names.append(chosen)
        return read(path, *chosen)

    monkeypatch.setattr(packed, "read", watched)
    [wrong] = [one for one in answers("wrong", SLUG) if one.name.startswith("m1_")]
    assert packed.given(SLUG) == LAB.given
    assert "a correct solution first waits" in told(wrong.code())
    assert names == [("given",)]


def test_without_a_process_the_counterexample_is_told_alone(monkeypatch):
    def refuses(*_, **__):
        raise OSError("no processes here")

    explain._answer.cache_clear()
    monkeypatch.setattr(subprocess, "run", refuses)
    [wrong] = [one for one in answers("wrong", SLUG) if one.name.startswith("m1_")]
    said = told(wrong.code())
    assert "had confirmed it. Rule 2 is broken. Whose fetches, from which epoch" in said
    explain._answer.cache_clear()


def stale(folder=None) -> list[str]:
    """Name the labs whose packed cells are not those of their masters."""
    found = []
    for lab, master in masters():
        path = packed.place(lab.slug) if folder is None else folder / lab.slug
        if packed.read(path) != packed.cells_of(lab, master):
            found.append(lab.slug)
    return found


def test_the_packed_cells_are_current():
    assert SLUG in [lab.slug for lab, _ in masters()]
    assert stale() == [], "run `make labs`"


def test_changed_cells_are_noticed(tmp_path):
    for lab, _ in masters():
        shutil.copy(packed.place(lab.slug), tmp_path / lab.slug)
    assert stale(tmp_path) == []
    cells = packed.read(tmp_path / SLUG)
    packed.write(tmp_path / SLUG, cells | {"commit": cells["commit"] + "\n"})
    assert stale(tmp_path) == [SLUG]


def test_packing_twice_gives_the_same_bytes(tmp_path):
    for name in ("one", "two"):
        packed.write(tmp_path / name, {"given": "x = 1", "broker": "y = 2"})
    assert (tmp_path / "one").read_bytes() == (tmp_path / "two").read_bytes()
    assert list(packed.read(tmp_path / "one")) == ["given", "broker"]


# Wrong answers as changes ---------------------------------------------------------------------


def test_a_change_of_lines_that_are_gone_names_the_answer(tmp_path):
    text = (CONCEPTS / SLUG / "wrong.toml").read_text(encoding="utf-8")
    folder = tmp_path / SLUG
    folder.mkdir()
    (folder / "wrong.toml").write_text(text.replace("self.waiting.append((offset, msg))", "gone()"))
    with pytest.raises(AssertionError, match="m1_acks_what_it_wrote: 0 places in 'commit'"):
        changes(folder / "wrong.toml")


def test_a_changed_answer_has_all_cells():
    for answer in changes(CONCEPTS / SLUG / "wrong.toml"):
        assert set(answer.cells) == {*(step.id for step in LAB._guide.steps), "numbers"}
        assert answer.lab is LAB


def test_both_forms_of_answers_are_found():
    files = [*(CONCEPTS / "04-quorum/wrong").glob("*.py")]
    listed = tomllib.loads((CONCEPTS / "04-quorum/wrong.toml").read_text(encoding="utf-8"))
    assert files
    assert len(answers("wrong", "04-quorum")) == len(files) + len(listed)
    right = {one.name: one.cells for one in answers("right", SLUG)}
    files = [*(CONCEPTS / SLUG / "right").glob("*.py")]
    assert files
    assert all(read_answer(file).cells == right[file.stem] for file in files)


# The search -----------------------------------------------------------------------------------


def test_a_situation_is_found_and_can_be_pasted():
    right = executed(compiled(solution(LAB).code()))
    [wrong] = [one for one in answers("wrong", SLUG) if one.name.startswith("m1_")]
    # What clients see: the lab's invariants refuse this answer without any fault.
    setting = replace(setting_of(SLUG), promises=(promises.acked_records_survive,))
    found = find(setting, executed(compiled(wrong.code())), right, 100, ("Crash",))
    assert found.sure >= 10
    assert 'Crash("b1", at=at)' in str(found)
    lambda_ = str(found).split("lambda at: ")[1].rsplit(",", 1)[0]
    faults = eval(f"lambda at: {lambda_}", {"Crash": Crash, "Restart": Restart})(170)
    assert broken(setting, right, 1, faults) is None


def test_nothing_is_found_against_a_right_answer(capsys):
    right = executed(compiled(solution(LAB).code()))
    assert find(setting_of(SLUG), right, right, 5) is None
    assert find_command([SLUG, "m4", "--tries", "1", "--kinds", "Pause"]) == 1
    assert "no run out of 1 refuses m4_trusts_who_comes_back" in capsys.readouterr().out


# The hidden check -----------------------------------------------------------------------------


def test_the_hidden_check_brings_situations_about_at_seeds_that_nobody_has_seen():
    for lab in all_labs().values():
        classes = executed(compiled(solution(lab).code()))
        for check in lab.checks if lab.explain else ():
            if not check.visible:
                seeds = {case.seed for case in check.cases(classes, lab.hidden_seeds)}
                assert not seeds & set(lab.visible_seeds)
                assert seeds & set(lab.hidden_seeds)
                # Whatever is derived from them differs for a student who has other hidden seeds.
                others = tuple(seed + 500 for seed in lab.hidden_seeds)
                assert not seeds & {case.seed for case in check.cases(classes, others)}


def test_a_promise_can_be_broken_by_what_no_client_did():
    run = Scenario("one node", {"a": Node()}, 10).run(1)
    assert promises.broken("in its log", run, "Nobody sent this").at == run.duration


class Shop(Node):
    """Tells a price, and which message it answers."""

    price = 1000

    def on_ask(self, msg):
        self.reply(msg, "ok", price=self.price, answers=msg.id)


def test_a_price_is_compared_although_it_happens_to_be_the_number_of_a_message():
    def run(price):
        nodes = {"c": Client(operations=(Op("ask", "x", to="s"),)), "s": Shop(price=price)}
        return Scenario("a shop", nodes, 50).run(1)

    number = next(msg.id for msg in deeds.sent(run(1000)) if msg.kind == "ask")
    assert deeds.numbers_of_messages(["s"], run(number)) == {"price", "answers"}
    assert deeds.numbers_of_messages(["s"], run(number), run(1000)) == {"answers"}


class TidyShop(Shop):
    """Cuts a file to the length that it has, whenever it starts."""

    def on_start(self):
        self.disk.truncate("log", 0)
        self.disk.sync("log")


def test_a_disk_that_is_tidied_at_a_start_is_blamed_only_when_nothing_else_differs():
    def run(shop):
        nodes = {"c": Client(operations=(Op("ask", "x", to="s", at=10),)), "s": shop}
        return Trace.from_jsonl(Scenario("a shop", nodes, 50).run(1).to_jsonl())

    def told_of(shop):
        return difference(run(shop), run(Shop()), lambda: run(Shop()), ["s"], ())

    assert "sent “ok” to c with price=7 instead of 1000" in told_of(TidyShop(price=7))
    assert told_of(TidyShop()) == "s started at 0 ms and wrote “log”; a correct solution does not"
