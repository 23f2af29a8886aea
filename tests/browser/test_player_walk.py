"""A seeded random walk through all that a learner can do with a player: whatever came before,
the page shows the run that its Python and its link make, and the way back leads to the start."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest
from browser_support import SETUP, Watched
from waiting import after_timers

from dsviz.draw.columns import columns_of
from dsviz.sim.faults import FAULTS

STEPS = 35


class Walker:
    """Does what it finds on the page, by mouse and by keyboard."""

    def __init__(self, player: Watched, seed: int) -> None:
        self.player, self.page, self.root = player, player.page, player.root
        self.chance = Random(seed)

    def some(self, selector: str) -> Any:
        """Return one of the parts that match and can be used, or None."""
        parts = self.root.locator(selector).locator("visible=true")
        return parts.nth(self.chance.randrange(parts.count())) if parts.count() else None

    def click(self, selector: str) -> None:
        part = self.some(selector)
        if part and part.is_enabled():
            part.click()

    def break_something(self) -> None:
        if self.chance.random() < 0.3:
            self.player.draw_round(*self.chance.choice([("r1", "r2"), ("k",), ("r1",)]))
        else:
            self.click(".ds-node")
        self.click(".ds-menu .ds-item > button:not(:has(+ label > select))")

    def drag_a_fault(self) -> None:
        grip = self.some(".ds-chip .ds-grip")
        if grip:
            dx, dy = self.chance.choice([(-900, 0), (-70, 0), (13, 0), (160, 0), (900, 0), (9, 80)])
            self.player.drag(grip, dx=dx, dy=dy)

    def push_a_fault(self) -> None:
        grip = self.some(".ds-chip .ds-grip")
        if grip:
            grip.focus()
            for key in ("Shift+ArrowRight", "ArrowLeft", "ArrowLeft"):
                self.page.keyboard.press(key)
            after_timers(self.page, 300)

    def change_the_seed(self) -> None:
        self.root.get_by_label("Seed").fill(str(self.chance.randrange(9)))
        self.page.keyboard.press("Enter")

    def go_somewhere(self) -> None:
        self.player.scrub(self.chance.random() * self.player.duration)

    def step(self) -> str:
        """Do one thing, wait until it is done, and return what it was."""
        acts = {
            self.break_something: 5, self.drag_a_fault: 3, self.push_a_fault: 1,
            self.change_the_seed: 1, self.go_somewhere: 2,
        }  # fmt: skip
        clicks = {
            ".ds-off": 2, "[role=tab]": 4, ".ds-plus": 1,
            ":is(.ds-futures, .ds-actions) .ds-iconic": 4,
            ".ds-lamp": 1, ".ds-legend button:visible": 1,
            ".ds-controls .ds-btn:not(.ds-menus *)": 2,
        }  # fmt: skip
        [what] = self.chance.choices([*acts, *clicks], [*acts.values(), *clicks.values()])
        if isinstance(what, str):
            self.click(what)
        else:
            what()
        self.settle()
        return what if isinstance(what, str) else what.__name__

    def settle(self) -> None:
        self.player.run("pass")  # after it, Python has dealt with all that was asked before
        self.page.wait_for_function(
            """() => {
              const { player } = document.querySelector(".ds-player");
              return !player.next && !player.view.pending;
            }"""
        )

    def all_the_way(self, name: str) -> list[str]:
        """Press undo or redo until nothing is left; return what is on show then, as Python."""
        while self.player.button(name).is_enabled():
            self.player.button(name).click()
            self.settle()
        return self.root.evaluate("({ player }) => player.view.scripts")


SHOWN = """({ player }) => ({
  script: player.view.scripts[player.active], link: player.view.links[player.active],
  t: player.t, duration: player.run.duration, problem: player.view.problem,
  ended: [...player.run.flights.ended], faults: player.run.faults.map((fault) => fault.text),
})"""


@pytest.mark.parametrize("seed", [3])
def test_whatever_is_done_the_page_shows_what_its_python_makes(watch: Any, seed: int) -> None:
    names: dict[str, Any] = {}
    exec(SETUP, names)
    player = watch()
    walker = Walker(player, seed)
    done = []
    for _ in range(STEPS):
        done.append(walker.step())
        shown = player.root.evaluate(SHOWN)
        scripted = eval(shown["script"], names | FAULTS)
        linked = names["Player"](names["scenario"], link=shown["link"])
        assert scripted.trace.digest() == linked.trace.digest(), done
        assert list(columns_of(scripted.trace)["flights"]["ended"]) == shown["ended"], done
        assert [str(fault) for fault in scripted.faults] == shown["faults"], done
        assert 0 <= shown["t"] <= shown["duration"], done
        assert (shown["problem"], player.page.errors) == ("", []), done
    there = walker.all_the_way("Redo")
    assert walker.all_the_way("Undo the last change") == ["Player(scenario, seed=0, faults=[])"]
    assert walker.all_the_way("Redo") == there
