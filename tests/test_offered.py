"""What the releases offered is still there: see `offered.py`."""

import ast
import inspect
import subprocess
import sys
import textwrap
from collections.abc import Iterable, Iterator
from functools import cache, reduce
from importlib import import_module
from importlib.util import find_spec
from inspect import Parameter, Signature
from pathlib import Path
from types import ModuleType
from typing import Any

import pytest
from offered import NOT_IMPORTABLE, attributes, offered, public

from dsviz import old_names, tour

GOLDEN = Path(__file__).parent / "golden"
RELEASES = (
    "e4beee7",
    "9be3350",
    "5eb8cae",
    "d798838",
    "13901e9",
    "b866c33c",
    "62c91224",
    "ab59f6c4",
    "8300e5bd",
    "748643d1",
    "fc513375",
    "c7889839",
)
POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)
VARIADIC = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


def recorded(release: str) -> dict[str, list[str]]:
    return modules((GOLDEN / f"offered-{release}.txt").read_text(encoding="utf-8").splitlines())


def modules(lines: Iterable[str]) -> dict[str, list[str]]:
    """Return the lines of each module in what `offered` yields."""
    found: dict[str, list[str]] = {}
    for line in lines:
        if line.startswith(" "):
            found[next(reversed(found))].append(line.strip())
        else:
            found[line] = []
    return found


@cache
def signature(line: str) -> Signature:
    """Return the signature in a line such as ``run(seed, faults=...)``."""
    return inspect.signature(eval(f"lambda {line.partition('(')[2][:-1]}: None"))


@cache
def instance_attributes(cls: type) -> set[str]:
    """Return the attributes that a class declares or assigns to ``self``."""
    try:
        source = textwrap.dedent(inspect.getsource(cls))
    except (OSError, TypeError):  # a built-in class
        return set()
    return {*inspect.get_annotations(cls), *attributes(ast.parse(source))}


def has(owner: Any, name: str) -> bool:
    if hasattr(owner, name) or name in getattr(owner, "__annotations__", {}):
        return True
    return any(name in instance_attributes(cls) for cls in getattr(owner, "__mro__", ()))


def missing(module: ModuleType, lines: Iterable[str]) -> Iterator[str]:
    """Yield what a program that uses these names would miss."""
    for line in lines:
        name = line.partition("(")[0]
        *owners, last = name.split(".")
        owner = reduce(lambda outer, part: getattr(outer, part, None), owners, module)
        if not has(owner, last):
            yield f"{name} is gone"
        elif name != line and not callable(thing := getattr(owner, last, None)):
            yield f"{name} cannot be called"
        elif name != line:
            new = list(inspect.signature(thing).parameters.values())
            if owners and inspect.isfunction(inspect.getattr_static(owner, last, None)):
                new = new[new[0].kind in POSITIONAL :]  # without self
            yield from changed(name, signature(line), Signature(new))


def missing_from_source(source: str, lines: Iterable[str]) -> Iterator[str]:
    """Like `missing`, for a module that cannot be imported."""
    now = {line.partition("(")[0]: line for line in public(source)}
    for line in lines:
        name = line.partition("(")[0]
        if name not in now:
            yield f"{name} is gone"
        elif name != line:
            yield from changed(name, signature(line), signature(now[name]))


def changed(name: str, old: Signature, new: Signature) -> Iterator[str]:
    """Yield why a call that fits the old signature might not fit the new one."""
    kinds = {one.kind for one in new.parameters.values()}
    positions = [one.name for one in new.parameters.values() if one.kind in POSITIONAL]
    for position, one in enumerate(old.parameters.values()):
        if one.kind in VARIADIC:
            if one.kind not in kinds:
                yield f"{name} no longer takes {one}"
        elif one.name not in new.parameters:
            if Parameter.VAR_KEYWORD not in kinds or (
                one.kind in POSITIONAL
                and (Parameter.VAR_POSITIONAL not in kinds or position < len(positions))
            ):
                yield f"{name} no longer takes {one.name}"
        elif one.kind in POSITIONAL and positions[position : position + 1] != [one.name]:
            yield f"{name} takes {one.name} in another position"
        elif new.parameters[one.name].kind < one.kind == Parameter.POSITIONAL_OR_KEYWORD:
            yield f"{name} no longer takes {one.name} as a keyword"
    for one in new.parameters.values():
        before = old.parameters.get(one.name)
        was_required = before is not None and before.default is Parameter.empty
        if one.default is Parameter.empty and one.kind not in VARIADIC and not was_required:
            yield f"{name} now requires {one.name}"


def problems(module: str, lines: list[str]) -> Iterator[str]:
    if NOT_IMPORTABLE.search(module):
        name = module.removeprefix("dsviz.")
        path = Path(find_spec(f"dsviz.{old_names.MODULES.get(name, name)}").origin)
        return missing_from_source(path.read_text(encoding="utf-8"), lines)
    return missing(import_module(module), lines)


def broken(promised: dict[str, list[str]]) -> list[str]:
    return [f"{name}.{one}" for name, lines in promised.items() for one in problems(name, lines)]


@pytest.mark.parametrize("release", RELEASES)
def test_every_name_of_a_release_still_works(release: str) -> None:
    promised = recorded(release)
    assert len(promised) > 150
    found = broken(promised)
    assert not found, "\n".join(found)


def test_this_version_can_be_recorded_without_what_its_modules_import() -> None:
    promised = modules(offered())
    assert not broken(promised)
    assert "run" in promised["dsviz.real"]  # imported, but listed in `__all__`
    assert "Trace.to_jsonl()" in promised["dsviz.trace"]
    assert not {"annotations", "defaultdict"} & {one for part in promised.values() for one in part}


RELEASED = """
from typing import NamedTuple
LIMIT, REST = 3, 100
class Batch(NamedTuple):
    begin: float
    end: float
class Page:
    title = ""
    def __init__(self, lesson):
        self.session = None
    def progress(self, answers): pass
def strip(trace, verdicts, n=2, *, theme="light", **more): pass
"""


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        ("LIMIT, REST = 3, 100", "LIMIT = 3", "REST is gone"),
        ("def progress", "def advance", "Page.progress is gone"),
        ("    def progress", "    @property\n    def progress", "Page.progress cannot be called"),
        ("title =", "heading =", "Page.title is gone"),
        ("self.session", "self.kernel", "Page.session is gone"),
        ("class Page", "class Sheet", "Page.progress is gone"),
        ("end: float", "end: float\n    retried: bool", "Batch now requires retried"),
        ("self, lesson", "self, lesson, post", "Page now requires post"),
        ("self, answers", "self, given", "Page.progress no longer takes answers"),
        ("self, answers", "self", "Page.progress no longer takes answers"),
        ("answers)", "answers, /)", "Page.progress no longer takes answers as a keyword"),
        ("n=2", "n", "strip now requires n"),
        ("n=2", "stops=(), n=2", "strip takes n in another position"),
        ("n=2, *", "*, n=2", "strip takes n in another position"),
        ("n=2", "count=2", "strip no longer takes n"),
        ("theme=", "stops, theme=", "strip now requires stops"),
        (", **more", "", "strip no longer takes **more"),
        ("n=2", "n=2, stops=()", None),
        ("end: float", "end: float\n    retried: bool = False", None),
    ],
)
def test_each_kind_of_change_is_noticed(
    old: str, new: str, problem: str | None, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def load(name: str, source: str) -> ModuleType:
        module = ModuleType(name)
        module.__file__ = str(tmp_path / f"{name}.py")
        Path(module.__file__).write_text(source, encoding="utf-8")
        monkeypatch.setitem(sys.modules, name, module)
        exec(compile(source, module.__file__, "exec"), vars(module))
        return module

    assert old in RELEASED
    lines = public(RELEASED, load("released", RELEASED))
    found = list(missing(load("edited", RELEASED.replace(old, new)), lines))
    assert problem in found if problem else not found


def test_a_change_to_a_module_that_cannot_be_imported_is_noticed() -> None:
    edited = RELEASED.replace("REST", "PAUSE").replace("n=2", "n")
    found = list(missing_from_source(edited, public(RELEASED)))
    assert found == ["REST is gone", "strip now requires n"]


def test_withdrawn_constants_keep_their_values() -> None:
    from dsviz.concepts.immutability.lab import LOOK
    from dsviz.concepts.load_balancing.lab import LIMIT, MOST, PATIENCE, PRICE, REST
    from dsviz.concepts.producer_batching.lab import WITHIN

    assert (LOOK, LIMIT, MOST, PATIENCE, PRICE, REST, WITHIN) == (20, 3, 30, 40, 10, 100, 140)


def defined(path):
    """Return the public names that a file defines, as opposed to those that it imports."""
    body = ast.parse(path.read_text(encoding="utf-8")).body
    targets = [
        one for node in body for one in getattr(node, "targets", [getattr(node, "target", node)])
    ]
    names = {getattr(one, "id", getattr(one, "name", "_")) for one in targets}
    return {name for name in names if not name.startswith("_")}


def shadowed(package):
    """Return the withdrawn names that old notebooks cannot reach, because they are in use again."""
    old = package / "withdrawn"
    pairs = ((path, package / path.relative_to(old)) for path in old.rglob("*.py"))
    return {name for path, new in pairs if new.exists() for name in defined(path) & defined(new)}


def test_no_withdrawn_name_has_a_new_meaning():
    assert shadowed(Path(old_names.__file__).parent) == set()


def test_a_reused_name_is_noticed(tmp_path):
    (tmp_path / "withdrawn").mkdir()
    (tmp_path / "withdrawn/stops.py").write_text("import math\nRING = 1\nHOT = 2\ndef run(): ...")
    (tmp_path / "stops.py").write_text("import math\nRING: int = 3\nclass run: ...")
    assert shadowed(tmp_path) == {"RING", "run"}


def test_a_film_strip_without_stops_shows_the_key_moments() -> None:
    from dsviz.draw.cluster import film_strip_png
    from dsviz.widgets.stored import film_strip

    trace = tour.cluster().run(1)
    assert film_strip(trace, ()) == film_strip_png(trace, (), n=2)


def test_a_page_counts_progress_from_saved_answers() -> None:
    from dsviz.web.browser import Page

    page = Page.__new__(Page)  # the constructor needs the browser's file system
    found = page.progress('{"04-quorum/E1": 3, "04-quorum/Q1": {"tried": ["a"]}}')
    assert [part[:2] for part in found["04-quorum"]["parts"]] == [
        ["predictions", 1],
        ["quiz", 1],
        ["interview", 0],
    ]
    assert found["04-quorum"]["share"] > found["03-failover"]["share"] == 0


def test_old_and_new_name_are_one_module():
    program = """
import dsviz.systems.quorum as old
from dsviz.systems import quorum_runs
from dsviz.concepts.quorum import nodes, runs
assert old is nodes and quorum_runs is runs
assert nodes.__spec__.name == nodes.__name__ == "dsviz.withdrawn.concepts.quorum.nodes"
from dsviz.grading.labs.quorum import LAB
import pickle
assert pickle.loads(b"cdsviz.systems.quorum\\nReplica\\n.") is nodes.Replica
"""
    subprocess.run([sys.executable, "-c", program], check=True)


def test_old_names_lead_somewhere():
    for old, new in old_names.MODULES.items():
        assert find_spec(f"dsviz.{new}")
        if "child" not in old:  # the sandbox's script changes the process that imports it
            assert import_module(f"dsviz.{old}") is import_module(f"dsviz.{new}")


def test_a_module_still_runs_under_its_old_name():
    command = [sys.executable, "-m", "dsviz.engines.haproxy_worker"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert str(Path("haproxy", "worker.py")) in done.stderr  # it ran, and missed its arguments


def test_a_misspelt_old_name_is_refused_as_ever():
    with pytest.raises(ModuleNotFoundError, match="quroum"):
        import_module("dsviz.systems.quroum")
