"""Injects the faults of the menus into every player of a lesson or deep dive.

`test_what_ifs.py` asserts on this sweep. To read its results, run this file: docs/what-ifs.md.
"""

import argparse
import contextlib
import io
import re
import tomllib
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cache, cached_property
from inspect import signature
from random import Random
from unittest.mock import MagicMock

import nbformat
from labtools import ROOT
from what_if_rules import RULES, visible

from dsviz._cells.needs import needs
from dsviz._what_if.story import blame
from dsviz.sim.faults import FAULTS, Restart, fault_from_dict
from dsviz.trace import _exception_note
from dsviz.widgets.controls import Playground
from dsviz.widgets.futures import Runs
from dsviz.widgets.menus import menus

LESSONS = [path.stem for path in sorted(ROOT.glob("course/[0-9][0-9]-*.ipynb"))][1:]
DIVES = [path.name for path in sorted(ROOT.glob("course/deep-dives/[A-Z]-*"))]
ENTRIES = [entry["fault"] for entries in menus(1, 1).values() for entry in entries]
KINDS = [*ENTRIES, "Crash+Restart", "PowerLoss+Restart", "seed"]
PILED_UP = ["Crash, Crash", "Crash, Crash+Restart", "Partition, Crash+Restart"]
LONG = 1000  # events, from which a player gets fewer what-ifs
#: Ids that are also words or usual keys. Whether they stand for a node takes a reader to tell.
WORDS = {"a", "b", "x", "in", "out", "count", "map", "post", "mail", "lock", "store", "sink", "job"}


def notebooks_of(slug):
    dive = sorted((ROOT / "course" / "deep-dives" / slug).glob("*.ipynb"))
    paths = dive or [ROOT / "course" / f"{slug}.ipynb"]
    return [nbformat.read(path, as_version=nbformat.NO_CONVERT) for path in paths]


@cache
def expectations(slug):
    path = ROOT / "tests" / "concepts" / slug / "what_ifs.toml"
    return tomllib.loads(path.read_text(encoding="utf-8")) if path.exists() else {}


@dataclass(frozen=True, eq=False)
class Subject:
    """What a cell passes to its player."""

    cell: str
    scenario: object
    seed: int = 0
    script: tuple = ()
    checks: object = None
    zoom: object = None
    playground: object = None

    @cached_property
    def runs(self):
        return Runs(self.scenario, self.checks)._follow(self.script)

    @cached_property
    def original(self):
        return self.runs.of(self.script, self.seed)

    def with_settings(self, settings):
        if not settings:
            return self
        play = self.playground()
        play.set(**settings)
        return replace(self, scenario=play.player.scenario, script=play.player.scenario.faults)

    def what_if(self, faults, seed=None, keep_script=True):
        script = self.script if keep_script else ()
        return self.runs.of((*script, *faults), self.seed if seed is None else seed)

    def draw(self, kind, random, nodes=(), at=None):
        """Return the faults and the seed of a random what-if, as the menus would offer it."""
        if kind == "seed":
            return (), self.seed + random.randrange(1, 1000)
        if "," in kind:
            drawn = [self.draw(one, random, nodes)[0] for one in kind.split(", ")]
            return sum(drawn, ()), self.seed
        name, _, restart = kind.partition("+")
        columns, duration = self.original.columns, self.scenario.duration
        names = list(self.scenario.nodes)
        offered = menus(duration, columns["pace"])
        where, entry = next((w, e) for w in offered for e in offered[w] if e["fault"] == name)
        since, until = self.zoom or (0, min(duration, self.original.trace.records[-1][0]))
        is_timed = at is not None
        at = (
            at
            if is_timed
            else round(random.uniform(since, min(until, duration)), 0 if until > 50 else 1)
        )
        node = random.choice([one for one in names if one in (nodes or names)])
        stored = {"fault": name, "at": at}
        for field in (one for one in entry["fields"] if one["default"] is not None):
            scale = 1 if field["name"] in ("p", "factor") else random.choice((0.25, 1, 1))
            stored[field["name"]] = field["default"] * scale
        if where == "link":
            links = [(names[a], names[b]) for a, b in columns["edges"]]
            links = [link for link in links if not nodes or set(link) & set(nodes)]
            if not links:
                return (), self.seed
            stored["src"], stored["dst"] = random.sample(random.choice(links), 2)
        elif name == "Restart":
            down = [e for e in self.original.trace.select("crash") if e.node in (nodes or names)]
            crash = random.choice(down) if down else None
            stored["node"] = crash.node if crash else node
            stored["at"] = (
                round(random.uniform(crash.time, duration)) if crash and not is_timed else at
            )
        else:
            key = {"PowerLoss": "targets", "Partition": "a"}.get(name, "node")
            stored[key] = node if key == "node" else [node]
        back = at + round(random.choice((0.05, 0.2, 0.4)) * (min(until, duration) - since), 1)
        faults = [fault_from_dict(stored), *[Restart(node, at=back)] * bool(restart)]
        return tuple(faults), self.seed


@cache
def subjects(slug):
    """Return the players of a lesson by the id of their cell, with the notebook's own classes."""
    return {one.cell: one for notebook in notebooks_of(slug) for one in _subjects_in(notebook)}


def _subjects_in(notebook):
    cells = [cell for cell in notebook.cells if cell.cell_type == "code"]
    sources = [cell.source for cell in cells]
    shown = [n for n, source in enumerate(sources) if re.search(r"\b(Player|Playground)\(", source)]
    needed, found, names = needs(sources), [], {}

    def player(scenario, seed=0, faults=None, *, checks=None, zoom=None, **_):
        script = scenario.faults if faults is None else tuple(faults)
        found.append(Subject(cells[number].id, scenario, seed, script, checks, zoom))

    def playground(build, _, **controls):
        used = {name: one for name, one in controls.items() if name in signature(build).parameters}
        player(Playground(build, list, **used).player.scenario)
        found[-1] = replace(found[-1], playground=lambda: Playground(build, list, **used))

    ignored = ("reveal", "predict", "missions", "display", "charts", "run_book", "console")
    spies = dict.fromkeys(ignored, MagicMock()) | {"Player": player, "Playground": playground}
    with contextlib.redirect_stdout(io.StringIO()):
        for number in sorted({*shown, *(earlier for n in shown for earlier in needed[n])}):
            names.update(spies)
            exec(sources[number], names)
    return found


def sweep(slug, rounds, kinds_per_round=None):
    """Yield (subject, kind, what-if). Each round tries every kind of fault, or so many of them."""
    every = KINDS + PILED_UP
    for subject in subjects(slug).values():
        random = Random(f"{slug}/{subject.cell}")
        share = min(1, LONG / len(subject.original.trace))
        kinds = [kind for _ in range(rounds) for kind in random.sample(every, len(every))]
        count = rounds * (kinds_per_round or len(every))
        for kind in kinds[: max(1, round(share * count))]:
            yield subject, kind, subject.what_if(*subject.draw(kind, random))


def survivals(slug, rounds, kinds_per_round=None):
    """Yield (claim, subject, what-if) for the faults that the lesson says a design survives."""
    for number, claim in enumerate(expectations(slug).get("survives", ())):
        for cell in claim["cells"]:
            subject = subjects(slug)[cell].with_settings(claim.get("settings"))
            random = Random(f"{slug}/{cell}/{number}")
            for _ in range(rounds):
                kinds = random.sample(claim["faults"], len(claim["faults"]))
                for kind in kinds[:kinds_per_round]:
                    faults, seed = subject.draw(kind, random, claim.get("nodes", ()))
                    yield claim, subject, subject.what_if(faults, seed, claim.get("script", True))


def withdrawals(slug, kinds=tuple(KINDS[:-1]), rounds=0):
    """Yield a report for each violation that a fault just before the end takes back.

    The violations are those of the scripts, and of so many rounds of the sweep.
    """
    cases = [(subject, subject.original, kinds) for subject in subjects(slug).values()]
    for subject, _, future in sweep(slug, rounds) if rounds else ():
        if future._answer and _damage(future._what_if) - _damage(subject.original._what_if):
            cases.append((subject, future, ("Crash", "PowerLoss+Restart")))
    for subject, future, some in cases:
        run, random = future._what_if, Random(f"{slug}/{subject.cell}")
        pairs = [(kind, node) for kind in some for node in subject.scenario.nodes]
        if len(run.trace) > LONG:  # each node crashes, and any other kind of fault hits one of them
            chosen = {kind: random.choice(list(subject.scenario.nodes)) for kind in some}
            pairs = [(k, node) for k, node in pairs if k.startswith("Crash") or chosen[k] == node]
        for kind, node in pairs if _damage(run) else ():
            late = subject.draw(kind, random, [node], run.trace.duration - 1)[0]
            after = run.with_faults((*run.faults, *late))
            for check in _damage(run) - _damage(after):
                if not _returns(slug, subject.cell, check, kind, node):
                    yield f"{subject.cell} “{check}” is withdrawn: {after.added}"


def _damage(run):
    return {one.check for one in run.findings if one.status == "violated"} - {*run.notes.progress}


def _returns(slug, cell, check, kind, node):
    """Return whether the lesson's tests list this as a case in which the data really returns."""
    return any(
        one["reason"]
        and cell in one["cells"]
        and check == one["check"]
        and kind in one["faults"]
        and node in one["nodes"]
        for one in expectations(slug).get("returns", ())
    )


def broken_promises(slug, rounds):
    """Yield a report for each what-if whose promised repair fails with the same faults."""
    for subject in subjects(slug).values():
        random = Random(f"{slug}/{subject.cell}")
        for repair in subject.original._what_if.notes.repairs:
            if subject.scenario.name not in repair.players:
                continue
            kinds = [kind for kind in KINDS if kind.partition("+")[0] in repair.withstands]
            for added in [(), *(subject.draw(kind, random)[0] for kind in kinds * rounds)]:
                for faults in {added, (*subject.script, *added)}:
                    yield from broken_promise(slug, subject.original._what_if.with_faults(faults))


def broken_promise(slug, run):
    """Replay a what-if's faults on each repaired design that its player would recommend."""
    for repair in run.notes.repairs:
        cell = repair.players.get(run.scenario.name)
        for number, verdict in enumerate(run.findings if cell else ()):
            if verdict.status != "violated" or verdict.check not in repair.checks:
                continue
            repaired = subjects(slug)[cell].original._what_if
            assert set(repaired.scenario.nodes) == set(run.scenario.nodes), cell
            statuses = {one.check: one.status for one in repaired.with_faults(run.faults).unexcused}
            if (
                statuses[verdict.check] == "violated"
                and repair.promise in blame(run, number, run.trace.duration)[1]
            ):
                yield f"{cell} also violates “{verdict.check}”: {run.faults}"


def failures(claim, future):
    """Return the verdicts that contradict a claim of `survivals`."""
    verdicts = [v for v in future.verdicts if v.check in claim.get("checks", [v.check])]
    assert verdicts, f"no check decides {claim}"
    return [verdict for verdict in verdicts if verdict.status != "ok"]


def faults_in(code):
    return tuple(eval(f"[{code}]", dict(FAULTS)))


def texts_of(future):
    """Return everything that the player says about a run."""
    texts = [lamp["sentence"] for lamp in future.lamps]
    if answer := future._answer:
        texts += [visible(future), *answer.details]
        texts += [stop["text"] for stop in future._story]
    return [text for text in texts if text]


def accidents(future):
    """Return what is wrong with a what-if, whatever its verdicts are."""
    run, found = future._what_if, []
    if not run.notes.settle_ms:
        found.append("the scenario has no Cast, or its lesson no settle_ms")
    if future._answer:
        found += [problem for rule in RULES for problem in rule(future)]
        if "no requests to compare" in visible(future) and not run.is_outside_the_model:
            found.append("nothing says what the users experienced")
    if run.is_outside_the_model:
        texts_of(future)
        return found
    for audit in run.notes.audits:  # the player ignores one that raises
        run.notes.function(audit)(future.trace)
    raised = _exception_note(future.trace)
    if raised and not (_exception_note(run.original.trace) and run.is_changed):
        found.append(raised)
    errors = [track for track in future.trace.views if track["kind"] == "error"]
    found += [f"data_views() of {track['node']} raised: {track['frames']}" for track in errors]
    cast = future.trace._cast
    named = {word.lower() for member in cast.values() for word in member["name"].split()}
    ids = {id for id in cast if id.lower() not in named | WORDS}
    for text in texts_of(future):
        # The picture calls a record p1-248, too.
        words = re.findall(r"\w+(?:-\d+)?", re.sub(r"“.*?”|'s\b", "", text))
        found += [f"the id {id} is in: {text}" for id in ids.intersection(words)]
    return found


def described(subject, future, story=True):
    """Return a what-if as its player tells it."""
    run = future._what_if
    lines = [f"{subject.cell}, seed {run.seed}: {', '.join(map(repr, run.added)) or 'no fault'}"]
    if answer := future._answer:
        lines += [f"  {visible(future)}", *(f"    - {text}" for text in answer.details)]
    lines += [
        f"  [{one.status}] {one.check}: {'' if answer else one.sentence}" for one in run.findings
    ]
    for stop in future._story if answer and story else ():
        lines.append(f"  {stop['at']:9,.0f}  {stop['name']}. {stop['text']}")
    return "\n".join(lines)


def _groups(subject, kind, future):
    """Yield the groups of a what-if: its accidents, its changed verdicts, or how its users fare."""
    yield from (("ACCIDENT", re.sub(r"\d+", "N", text)[:50], "") for text in accidents(future))
    before = subject.original._what_if.findings
    changed = [
        v for v, was in zip(future._what_if.findings, before, strict=True) if v.status != was.status
    ]
    for status in ("violated", "undecided"):
        if checks := [verdict.check for verdict in changed if verdict.status == status]:
            yield status, ", ".join(checks), kind
    answer = future._answer
    if answer and not changed and any(change.is_stall for change in answer.changes):
        yield "stuck", "", kind


def _report(slug, rounds, wanted, story):
    groups = defaultdict(list)
    for subject, kind, future in sweep(slug, rounds):
        for group in _groups(subject, kind, future):
            notes = accidents(future) if group[0] == "ACCIDENT" else []
            groups[group].append(
                (subject.cell, "\n  ".join([described(subject, future, story), *notes]))
            )
    for claim, subject, future in survivals(slug, rounds):
        if failures(claim, future):
            group = "DOES NOT SURVIVE", claim["quote"][:40], ""
            groups[group].append((subject.cell, described(subject, future, story)))
    for group, found in sorted(groups.items()):
        title = " / ".join(filter(None, group))
        if re.search(wanted or "", title):
            print(f"\n== {title}: {len(found)} in {', '.join(dict(found))}")
            print(*(text for _, text in (found if wanted else found[:1])), sep="\n")


def _main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("slug", choices=LESSONS + DIVES)
    parser.add_argument("cell", nargs="?", help="tell one what-if of this cell's player")
    parser.add_argument("faults", nargs="?", default="", help="as in 'Crash(\"b2\", at=150)'")
    parser.add_argument("--seed", type=int)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--group", help="print every what-if of the groups that match this pattern")
    parser.add_argument("--story", action="store_true", help="print the groups' stories too")
    parser.add_argument("--trace", action="store_true", help="print the what-if's events too")
    parser.add_argument("--no-script", action="store_true", help="remove the scripted faults")
    given = parser.parse_args()
    if not given.cell:
        return _report(given.slug, given.rounds, given.group, given.story)
    subject = subjects(given.slug)[given.cell]
    future = subject.what_if(faults_in(given.faults), given.seed, not given.no_script)
    print(described(subject, future), future.trace.transcript() if given.trace else "", sep="\n")


if __name__ == "__main__":
    _main()
