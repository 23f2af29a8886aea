"""The player: watch a run, break it, and see the other future beside the first.

A click never touches a running simulation. It adds a fault to a list; the scenario runs again
from the start with that list and the new picture replaces the old one. So every click is a line
of Python, can be undone, and the run as scripted stays beside it for comparison.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

from dsviz._what_if.notes import notes_of
from dsviz.check.random_search.found import Found, NotFound
from dsviz.check.why import Why, why
from dsviz.draw.chips import chip
from dsviz.draw.export import page, save
from dsviz.errors import DsvizError, listed
from dsviz.narration import Stop
from dsviz.notices import collected_notices
from dsviz.sim._settling import latest_fault
from dsviz.sim.faults import Fault, fault_from_dict
from dsviz.sim.garbage import garbage_later
from dsviz.sim.scenario import Scenario
from dsviz.sim.values import plain_number
from dsviz.trace import Trace
from dsviz.widgets._outages import restarts_of
from dsviz.widgets.branches import Branches
from dsviz.widgets.futures import Faults, Future, Runs, State
from dsviz.widgets.guide import Guide
from dsviz.widgets.links import opened_by
from dsviz.widgets.screen import Screen
from dsviz.widgets.told import answered, explained


class Player(Screen):
    """Plays a scenario and lets its viewer inject faults.

    `faults` is the script; by default the scenario's own. `at` is the moment (ms) to show first,
    `speed` a factor (0.1 to 16; by default 1, in a long run so much that it is over in a minute or
    so), `height` the stage's height in px, `lanes` the nodes whose values
    are shown over time below the axis (the button "values …" changes it), `checks` functions from a
    trace to a `Verdict` (default: the scenario's). `link` is what "copy link" copied: the same
    futures of this scenario at the same moment. `tasks` are sentences that say what to do with it:
    they stay in view beside the controls. What a click does is also a method: `inject`,
    `remove`, `move`, `what_if`, `show`, `close`, `undo`, `redo`, `reset`, `seed`, `why`,
    `explain`. `what_if` opens a what-if run beside the script, with these faults in its place.

    `stops` make a guided run: each is a `dsviz.narration.Stop`, or (ms, name, sentence). The player
    opens at the first, and a run whose faults differ from the script keeps only the stops before
    the difference. The course's own stops are shown only on the run that they were written for.
    Without stops or `at`, it opens just before the first violation or fault.
    Heartbeats are hidden at first, unless `heartbeats` is true. `zoom` is the part of the run,
    (from, to) in ms, that the time axis shows at first.

    Beside the run as scripted, which is future 0, there are as many as are opened: what-if 1, 2
    and so on. Two are compared at a time. Raises DsvizError for a fault that does not fit the
    scenario, and for a link of another one.
    """

    _on_solution: Callable[[Any], None] | None = None  # set by the list of its missions

    def __init__(
        self,
        scenario: Scenario | Found,
        seed: int = 0,
        faults: Iterable[Fault] | Fault | None = None,
        *,
        title: str | None = None,
        at: float | None = None,
        speed: float | None = None,
        height: int | None = None,
        lanes: Iterable[str] = (),
        checks: Iterable[Callable[[Trace], Any]] | None = None,
        link: str | None = None,
        tasks: Iterable[str] = (),
        stops: Iterable[Stop | tuple[float, str, str]] = (),
        heartbeats: bool = False,
        zoom: tuple[float, float] | None = None,
        what_if: Iterable[Fault] | None = None,
    ) -> None:
        if isinstance(scenario, Found):
            scenario, seed = scenario.scenario, scenario.seed
        if isinstance(scenario, NotFound):
            raise DsvizError(f"there is no run to play. {scenario}")
        seed = plain_number(seed)
        if not isinstance(scenario, Scenario):
            raise DsvizError(f"scenario={scenario!r} is not a Scenario; for a trace use Player.of")
        self._scenario: Scenario | None = scenario
        self._checks = None if checks is None else tuple(checks)
        faults = (faults,) if isinstance(faults, Fault) else faults
        script = scenario.faults if faults is None else tuple(faults)
        branches = Branches(script, seed)
        if what_if is not None:
            branches.now = branches.with_faults(tuple(what_if))
        if link is not None:
            opened = opened_by(link, scenario.name)
            at = opened["at"] if at is None else at
            branches = Branches(
                *(opened[k] for k in ("script", "seed", "futures", "shown", "beside"))
            )
        runs = Runs(scenario, self._checks)._follow(script)
        self._guide = Guide(stops, scenario, script, seed, lambda: runs.of(script, seed).trace)
        self._runs: Runs | None = runs._follow(branches.script)  # a link has its own script
        look = {"at": at, "speed": speed, "height": height, "lanes": lanes}
        look |= _opening(self._guide, scenario.duration, at, heartbeats, zoom)
        self._prepare(branches, title or scenario.name, list(scenario.nodes), look)
        self._rerun()
        self._open()
        self.set_tasks([{"text": text} for text in tasks])
        self.on_msg(self._on_message)

    @classmethod
    def of(
        cls,
        trace: Trace,
        verdicts: Iterable[Any] = (),
        *,
        title: str | None = None,
        at: float | None = None,
        speed: float | None = None,
        height: int | None = None,
        lanes: Iterable[str] = (),
        stops: Iterable[Stop | tuple[float, str, str]] = (),
        heartbeats: bool = False,
        zoom: tuple[float, float] | None = None,
    ) -> Player:
        """Return a player of a trace alone: it plays, but faults cannot be injected."""
        player = cls.__new__(cls)
        player._scenario = player._checks = player._runs = None
        player._guide = Guide(stops, trace, (), trace.seed)
        look = {"at": at, "speed": speed, "height": height, "lanes": lanes}
        look |= _opening(player._guide, trace.duration, at, heartbeats, zoom)
        branches = Branches((), trace.seed)
        player._prepare(branches, title or trace.name, list(trace.nodes), look)
        known = list(verdicts)
        checks = [lambda _, verdict=verdict: verdict for verdict in known]
        player._first, player._second = Future(trace, checks, {}), None
        player._open()
        player.on_msg(player._on_message)
        return player

    # What a click does --------------------------------------------------------------------------

    def inject(self, fault: Fault) -> None:
        """Add a fault and run again. Raises DsvizError when it does not fit the scenario."""
        self._change((*self._branches.faults, fault), f"player.inject({fault!r})")

    def remove(self, index: int) -> None:
        """Take away the fault with this number in `faults` and run again."""
        self._branches.fault(index)
        faults = self._branches.faults
        self._change(faults[:index] + faults[index + 1 :], f"player.remove({index})")

    def move(self, index: int, at: float) -> None:
        """Let the fault with this number begin at `at` ms instead and run again."""
        moved = fault_from_dict(self._branches.fault(index).to_dict() | {"at": at})
        faults = self._branches.faults
        changed = (*faults[:index], moved, *faults[index + 1 :])
        self._change(changed, f"player.move({index}, at={at:g})")

    def seed(self, n: int) -> None:
        """Run both futures with another seed."""
        if isinstance(n, bool) or not isinstance(n, int):
            raise DsvizError(f"seed={n!r} must be an integer")
        branches = self._branches
        self._become(branches.with_faults(branches.faults, n), f"player.seed({n})")

    def what_if(self) -> None:
        """Open one more future: for now the same as the one on show."""
        self._become(self._branches.one_more(), "player.what_if()")

    def show(self, future: int, beside: int | None = None) -> None:
        """Show a future (0 is the run as scripted), compared with the one numbered `beside`.

        Raises DsvizError for a number that no future has.
        """
        state = self._branches.showing(future, beside)
        line = f"player.show({future}" + ("" if beside is None else f", beside={beside}") + ")"
        self._become(state, line, undoable=False)

    def close_future(self, future: int) -> None:
        """Forget a future. The run as scripted stays. Raises DsvizError for no such future."""
        self._become(self._branches.without(future), f"player.close_future({future})")

    def reset(self) -> None:
        """Go back to the run as scripted, and forget all other futures."""
        self._become(self._branches.as_scripted(), "player.reset()")

    def follow(self, link: str) -> None:
        """Show the futures of a link instead of these; `undo` brings these back.

        Raises DsvizError for a link of another scenario.
        """
        if self._scenario is None:
            raise DsvizError("this player shows a recorded trace; a link needs a scenario")
        self._become(self._branches.linked(opened_by(link, self._scenario.name)), "")

    def why(self, operation: int, future: int | None = None) -> Why:
        """Explain an operation: what led to its end, and what was missing.

        `future` is the number of the one on show (default) or of the one it is compared with.
        Raises DsvizError when there is no operation with this id, or another future is meant.
        """
        now = self._branches.now
        if future not in (None, now.shown, now.beside):
            raise DsvizError(f"run {future!r} is not displayed; call player.show({future!r}) first")
        beside = self._second is not None and future not in (None, now.shown)
        run = self._first if beside else self._second or self._first
        found = why(run.trace, operation)
        self._why = explained(found, run) | {"run": self._on_show.index(run)}
        self._line = f"player.why({operation}{f', future={future}' if beside else ''})"
        self._revision += 1
        self._publish()
        return replace(found, summary=self._why["summary"], _cast=run.trace._cast)

    def explain(self) -> list[tuple[float, str, str]]:
        """Tell the story of the what-if on show, and return its stops as (ms, name, sentence).

        Raises DsvizError if the run on show has the faults of the script.
        """
        run = self._on_show[-1]
        if run._answer is None:
            raise DsvizError("this is the original run; add, move or remove a fault first")
        with garbage_later():
            stops = run._story
        self._explained, self._why, self._line = run, None, f"{self._lead}player.explain()"
        self._revision += 1
        self._publish()
        return [(stop["at"], stop["name"], stop["text"]) for stop in stops]

    def undo(self) -> None:
        """Take back the last change. Does nothing when there is none."""
        self._travel(self._branches.past, self._branches.undone, "player.undo()")

    def redo(self) -> None:
        """Do again what was taken back. Does nothing when there is nothing."""
        self._travel(self._branches.undone, self._branches.past, "player.redo()")

    def to_html(self, path: str | Path | None = None, theme: str = "auto") -> str:
        """Return the futures on show as one page that plays without a kernel or a network.

        Writes it to `path` if given. An address that ends in ``#`` and a copied link opens the
        page at the same moment.
        """
        runs = [self._first, *([self._second] if self._second else [])]
        view = self._state()["_view"] | {"live": False, "theme": theme, "menus": {}, "pasted": {}}
        columns = [run.columns | {"verdicts": run.lamps} for run in runs]
        return page(self._settings["title"], {"runs": columns, "view": view}, path)

    def save(self, path: str | Path, theme: str = "auto") -> Path:
        """Write the run on show to a file: ``.html``, ``.gif``, ``.png``, ``.txt`` or ``.jsonl``.

        The page holds both futures that are compared, the others the one on show. `theme` is
        ``light``, ``dark`` or ``auto``: for a page what its reader's system prefers, for pictures
        light. Returns the path; raises DsvizError for another ending and for a folder that does not
        exist.
        """
        if Path(path).suffix == ".html" and Path(path).parent.is_dir():
            self.to_html(path, theme)
            return Path(path)
        return save(self.trace, path, self.verdicts, theme)

    def load(self, scenario: Scenario, title: str | None = None, keep: bool = False) -> None:
        """Show another scenario, with its own faults and the same seed.

        What was injected so far is forgotten, or with `keep` injected there too, where it fits; the
        player then says what did not.
        """
        kept = self._kept()
        self._scenario, self._runs = scenario, Runs(scenario, self._checks)
        self._branches, notice = self._carried(scenario, keep)
        try:
            self._settings = self._settings | {"title": title or scenario.name}
            self._line, self._problem, self._notice, self._why = "", "", notice, None
            self._revision += 1
            self._present()
        except BaseException:  # also when the learner interrupts it
            self._restore(kept)
            raise

    def _start_over(self, scenario: Scenario, seed: int, title: str, at: float | None) -> None:
        """Like `load`, but with another seed, and the viewer is moved to the time `at`."""
        self._branches = Branches(scenario.faults, seed)
        self._guide = Guide((), scenario, scenario.faults, seed)
        opening = {"at": at and round(at, 3), "scene": self._revision + 1}
        self._settings = self._settings | opening
        self.load(scenario, title)

    def _carried(self, scenario: Scenario, keep: bool) -> tuple[Branches, str]:
        """Return the futures in a new scenario, and a sentence on the faults that have no place."""
        if not keep:
            return Branches(scenario.faults, self._branches.now.seed), ""
        misfits: dict[str, None] = {}  # the same fault may be in several futures

        def fits(fault: Fault) -> bool:
            try:
                fault.check(scenario.nodes, latest_fault(scenario, notes_of(scenario).settle_ms))
            except DsvizError:
                misfits[f"{chip(fault)} at {fault.at:,g} ms"] = None
                return False
            return True

        branches = self._branches.carried_to(scenario.faults, fits)
        gone = f"Removed {listed(misfits)}, because the new scenario has no such node or time."
        return branches, gone if misfits else ""

    def _delete(self, index: int) -> None:
        """Remove a fault together with its restarts, as one step to undo."""
        self._branches.fault(index)
        faults = self._branches.faults
        gone = sorted({index, *restarts_of(index, faults, self.trace)}, reverse=True)
        kept = tuple(fault for number, fault in enumerate(faults) if number not in gone)
        self._change(kept, "; ".join(f"player.remove({number})" for number in gone))

    def _restart(self) -> None:
        """Restart the nodes that the what-if on show is waiting for."""
        if restarts := self._on_show[-1]._restarts:  # a second click finds none
            lines = (f"player.inject({fault!r})" for fault in restarts)
            self._change((*self._branches.faults, *restarts), "; ".join(lines))

    def _try_restarts(self) -> None:
        """Find out which restarts the runs on show can offer."""
        with garbage_later():
            for run in self._on_show:
                _ = run._restarts
        self._view = self._view | {"answers": [answered(run) for run in self._on_show]}

    def _change(self, faults: Faults, line: str) -> None:
        self._become(self._branches.with_faults(faults), line)

    def _become(self, state: State, line: str, undoable: bool = True) -> None:
        """Take over a state and show it."""
        before = self._branches.now

        def note() -> None:
            if undoable:
                self._branches.past.append(before)
                self._branches.undone.clear()

        self._settle(state, line, note)

    def _travel(self, source: list[State], target: list[State], line: str) -> None:
        if not source:
            return
        before = self._branches.now

        def note() -> None:
            source.pop()
            target.append(before)

        self._settle(source[-1], line, note)

    def _settle(self, state: State, line: str, note: Callable[[], None]) -> None:
        """Run what a state needs, `note` the way back, and show it.

        When a run or a check raises, everything is as it was before.
        """
        if self._scenario is None:
            raise DsvizError("this player shows a recorded trace; faults need a scenario")
        kept = self._kept()
        try:
            self._branches.now = state
            note()
            self._line, self._problem, self._notice, self._why = self._lead + line, "", "", None
            self._revision += 1
            self._present()
        except BaseException:  # also when the learner interrupts it
            self._restore(kept)
            raise

    def _kept(self) -> dict[str, Any]:
        branches = self._branches
        ways = (branches.now, list(branches.past), list(branches.undone))
        names = (
            "_scenario", "_runs", "_settings", "_branches", "_first", "_second", "_line",
            "_problem", "_notice", "_why",
        )  # fmt: skip
        return {name: getattr(self, name) for name in names} | {"ways": ways}

    def _restore(self, kept: dict[str, Any]) -> None:
        ways = kept.pop("ways")
        for name, value in kept.items():
            setattr(self, name, value)
        self._branches.now, self._branches.past, self._branches.undone = ways
        if self._view["pending"]:  # the other picture is out already
            self._revision += 1
            self._publish()

    def _present(self) -> None:
        """Run what is on show: the picture goes out at once, then what the checks say."""
        with garbage_later():
            self._show_what_is_in_view()
            self._rerun()
            if not all(run.judged for run in self._on_show):
                self._publish(judged=False)
        self._publish()

    def _rerun(self) -> None:
        now = self._branches.now
        assert self._runs is not None
        first = self._runs.of(self._branches.base, now.seed)
        same = now.shown == now.beside
        self._second = None if same else self._runs.of(self._branches.faults, now.seed)
        self._first = first

    def _show_what_is_in_view(self) -> None:
        """Show of a long run what its viewer sees, before the rest is made."""
        now = self._branches.now
        if self._in_view is None or now.shown == now.beside:
            return
        assert self._runs is not None
        first = self._runs.of(self._branches.base, now.seed)
        seen = self._runs.in_view(self._branches.faults, now.seed, *self._in_view, first)
        if seen:
            self._first, self._second = first, seen
            self._publish(judged=False)

    # What JavaScript asks for -------------------------------------------------------------------

    def _on_message(self, _: Any, content: Any, buffers: Any = None) -> None:
        """A click. Whatever goes wrong becomes one sentence in the player."""
        self._in_view = _a_stretch(content.get("view") if isinstance(content, dict) else None)
        try:
            with collected_notices() as notices:
                self._do(content)
            if notices:  # for example, a completed mission could not be saved
                self._problem = " ".join(notices)
                self._publish()
        except DsvizError as error:
            self._problem = str(error)
            self._publish()
        except KeyboardInterrupt:
            self._problem = "Python was interrupted before the run and its checks finished."
            self._publish()
        except Exception as error:  # the learner's own code, for example a check
            self._problem = f"The run failed with {type(error).__name__}: {error}"
            self._publish()
        finally:
            self._in_view, self._lead = None, ""

    def _turn_to(self, future: Any, revision: Any) -> None:
        """Show the future that a click means: its viewer may look at the one beside.

        Not after a click that the picture with this revision does not show yet: both mean the same.
        """
        now = self._branches.now
        if revision == self._revision and future == now.beside != now.shown:
            self.show(future, now.shown)
            self._lead = f"{self._line}; "

    def _seen(self, content: dict[str, Any]) -> Any:
        """Return the number of the fault that was clicked, in the list as it is by now."""
        seen = content.get("seen")
        return self._branches.place(content.get("index"), seen and fault_from_dict(_a_dict(seen)))

    def _do(self, content: Any) -> None:
        verbs = {
            "inject": lambda: self.inject(fault_from_dict(_a_dict(content.get("fault")))),
            "remove": lambda: self._delete(self._seen(content)),
            "move": lambda: self.move(self._seen(content), content.get("at")),
            "seed": lambda: self.seed(content.get("n")),
            "undo": self.undo,
            "redo": self.redo,
            "reset": self.reset,
            "what if": self.what_if,
            "follow": lambda: self.follow(content.get("link")),
            "show": lambda: self.show(content.get("future"), content.get("beside")),
            "close": lambda: self.close_future(content.get("future")),
            "explain": self.explain,
            "restart": self._restart,
            "try restarts": self._try_restarts,
            "why": lambda: self.why(content.get("operation"), content.get("future")),
        }
        if self._on_solution:
            verbs["solution"] = lambda: self._on_solution(content.get("number"))
        verb = content.get("do") if isinstance(content, dict) else None
        if not isinstance(verb, str) or verb not in verbs:
            raise DsvizError(f"the player cannot do {verb!r}; it can do {', '.join(verbs)}")
        if verb in ("inject", "remove", "move", "what if", "explain", "restart"):
            self._turn_to(content.get("looking"), content.get("revision"))
        verbs[verb]()


def _opening(
    guide: Guide, duration: float, at: float | None, heartbeats: bool, zoom: Any
) -> dict[str, Any]:
    """Return the settings that a player opens with."""
    at = guide.stops[0].at if at is None and guide.stops else at
    # The page has rounded times, so it could otherwise open just before the event that is meant.
    look: dict[str, Any] = {} if at is None else {"at": round(at, 3)}
    look |= {"heartbeats": True} if heartbeats else {}
    if zoom is not None:
        look["zoom"] = _a_stretch(zoom)
        if look["zoom"] is None or look["zoom"][0] >= duration:
            raise DsvizError(
                f"zoom={zoom!r} must be two times, (from, to), within the {duration:,g} ms of the "
                "run"
            )
    return look


def _a_dict(value: Any) -> dict[str, Any]:
    if not isinstance(value, dict):
        raise DsvizError(f"fault={value!r} is not a fault")
    return value


def _a_stretch(value: Any) -> tuple[float, float] | None:
    """Return the stretch of time that a message names, if it does."""
    try:
        since, until = map(float, value)
    except (TypeError, ValueError):
        return None
    return (since, until) if 0 <= since < until else None
