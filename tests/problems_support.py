"""For the tests of design problems: their designs, and the first rule that a design breaks."""

import tomllib
from functools import partial

from labtools import CONCEPTS

from dsviz.content._steps import is_problem
from dsviz.grading._lab_data.designs import OBVIOUS, REFERENCES, source_of
from dsviz.grading._search.explorer import Explorer
from dsviz.grading.lab import all_labs
from dsviz.grading.run import Runs, played
from dsviz.grading.source import compiled, executed

PROBLEMS = {slug: lab for slug, lab in all_labs().items() if is_problem(slug)}


def independent(slug):
    """Return the designs that were written from a problem's text alone, by name."""
    paths = sorted((CONCEPTS / slug / "right").glob("*.py"))
    return {path.stem: path.read_text(encoding="utf-8") for path in paths}


def _whole(slug):
    return {name: source_of(slug, name) for name in REFERENCES} | independent(slug)


def _changed(slug, file):
    """Yield the name, the source and the table of each design in a file of changes."""
    bases = _whole(slug) | {OBVIOUS: source_of(slug, OBVIOUS)}
    for name, about in tomllib.loads((CONCEPTS / slug / file).read_text("utf-8")).items():
        source = bases[about.get("base", "a")]
        for change in about["change"]:
            was, now = change["was"].strip("\n"), change["now"].strip("\n")
            assert source.count(was) == 1, f"{slug}, {name}: {was!r} must appear exactly once"
            source = source.replace(was, now)
        yield name, source, about


def correct(slug):
    """Return the references, the independent designs and those of ``right.toml``, by name."""
    return _whole(slug) | {name: source for name, source, _ in _changed(slug, "right.toml")}


def wrong(slug):
    """Return each design of ``wrong.toml`` by name, with the rules of which it breaks one."""
    return {
        name: (name, source, {about["rule"], *about.get("or_rules", ())})
        for name, source, about in _changed(slug, "wrong.toml")
    }


def classes_in(lab, source):
    return executed(compiled({"given": lab.given, "design": source}))


def replayed(lab, source, run):
    """Return the verdict on a run, which is the number of a search followed by a recipe."""
    search = lab._searches[run[0]]
    case = search.case(classes_in(lab, source), run[1:])
    return played(search.replaying(lab.checks[-1], ()), case)[1]


def violation(lab, source, share=1.0):
    """Return the first failed verdict of the graded checks, or of a `share` of each search.

    It comes with its run, if a search found it.
    """
    classes, runs = classes_in(lab, source), Runs()
    hidden = lab.checks[-1]  # it repeats the visible ones
    for case in lab.cases(hidden, classes, hidden=True):
        if not (verdict := played(hidden, case, runs)[1]).ok:
            return verdict, None
    for number, search in enumerate(lab._searches):
        explorer = Explorer(search, partial(dict, classes), lab.hidden_seeds[-1])
        if not all(explorer.passes() for _ in range(round(share * search.runs))):
            run = [number, *explorer.recipe]
            return replayed(lab, source, run), run
    return None
