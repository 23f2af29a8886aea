"""Tunes and validates a lab's search. See docs/search.md.

tests/search.py 11 bugs [NAME...]   after how many runs the search alone finds each wrong answer
tests/search.py 11 bugs --store     the same, and store the failing runs for CI
tests/search.py 11 alarms [NAME...] whether the correct answers survive many times the budget
tests/search.py 11 steps            whether the correct answers pass the steps' runs
tests/search.py 11 mistakes         whether each step rejects the mistakes that it mentions
tests/search.py 11 sandbox          grade the reference, as a class is graded
"""

import argparse
import json
import sys
import time
import tomllib
from dataclasses import replace
from pathlib import Path

if __name__ == "__main__":
    sys.path.insert(0, str(Path(__file__).parent))

from labtools import CONCEPTS, ROOT, answers, guided_labs, independent_bugs, independent_solutions
from marked import solution

from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.judging import last_hidden, step_runs
from dsviz.grading._search.loading import Loader
from dsviz.grading.grade import grade
from dsviz.grading.lab import lab_named, table
from dsviz.grading.run import Runs, run_check
from dsviz.grading.source import compiled, executed
from dsviz.sim.garbage import garbage_seldom

REFERENCE_TIMES, OTHER_TIMES = 20, 3


def wrong_answers(lab):
    """Return the wrong answers by name. The rare ones are left to the search."""
    found = [*answers("rare", lab.slug), *answers("wrong", lab.slug), *independent_bugs(lab.slug)]
    return {answer.name: answer.code() for answer in found}


def correct_answers(lab):
    """Return the correct answers by name."""
    others = [*answers("right", lab.slug), *answers("stronger", lab.slug)]
    others += independent_solutions(lab.slug)
    return {"reference": solution(lab).code()} | {answer.name: answer.code() for answer in others}


@garbage_seldom()
def find(lab, code, seed, share=1.0):
    """Return how many runs were made, and the search and the recipe of the one that failed."""
    codes, made = compiled(code), 0
    for search in lab._searches:
        explorer = Explorer(search, Loader(codes), seed)
        for _ in range(round(search.runs * share)):
            made += 1
            if not explorer.passes():
                return made, search, explorer.recipe
    return made, None, None


def judge(lab, check, code, runs=None):
    """Return the mark of a check, with a shrunk run but without its cause."""
    classes = executed(compiled(code))
    needed = {name: classes[name] for name in check.needs}
    return run_check(lab, check, needed, True, lambda: 0.0, runs=runs, author=Reporter({}))


def replayed(lab, code, search, recipe):
    return judge(lab, search.replaying(last_hidden(lab), [tuple(recipe)]), code)


def failed_step(lab, code):
    """Return the mark of the first of the steps' runs that the finished classes fail."""
    runs = Runs()
    marks = (judge(lab, check, code, runs) for check in step_runs(lab, last_hidden(lab)))
    return next((mark for mark in marks if not mark.holds), None)


def failed_check(lab, code, step):
    """Return the mark of the first check of a step that the step's own classes fail."""
    marks = (judge(lab, check, code) for check in lab.checks if check.step == step)
    return next((mark for mark in marks if not mark.holds), None)


def stored(lab):
    """Return the search and the recipe of a failing run, for each wrong answer that has one."""
    path, searches = _store(lab), {search.name: search for search in lab._searches}
    runs = tomllib.loads(path.read_text("utf-8")) if path.exists() else {}
    return {name: (searches[search], tuple(recipe)) for name, (search, *recipe) in runs.items()}


def _store(lab):
    return CONCEPTS / lab.slug / "golden" / "failing_runs.toml"


def _shown(mark):
    return mark.report.as_text() if mark.report else mark.sentence


def print_bugs(lab, asked):
    chosen = {n: code for n, code in wrong_answers(lab).items() if _is_asked(n, asked.names)}
    found, rare = {}, {answer.name for answer in answers("rare", lab.slug)}
    for name, code in chosen.items():
        share = 1.0 if asked.store and name in rare else asked.share
        made, search, recipe = find(lab, code, asked.seed or lab.hidden_seeds[-1], share)
        print(f"{'found ' if search else 'MISSED'} {made:5} {name}", flush=True)
        if search:
            found[name] = made, [search.name, *recipe]
        if search and asked.show:
            print(_shown(replayed(lab, code, search, recipe)))
    print(f"{len(found)} of {len(chosen)} found")
    if asked.store:
        lines = [
            f'"{name}" = {json.dumps(found[name][1])}\n' for name in sorted(found, key=found.get)
        ]
        head = "# Written by tests/search.py. The answers that are found soonest come first.\n"
        _store(lab).write_text(head + "".join(lines), encoding="utf-8")
    return 0


def print_alarms(lab, asked):
    for name, code in correct_answers(lab).items():
        if not _is_asked(name, asked.names):
            continue
        began, total = time.process_time(), 0
        times = asked.times or (REFERENCE_TIMES if name == "reference" else OTHER_TIMES)
        for seed in range(asked.seed, asked.seed + times):
            made, search, recipe = find(lab, code, f"{name}/{seed}", asked.share)
            total += made
            if search:
                print(f"FALSE ALARM {name}, --seed {seed}, {search.name}, after {total} runs")
                print(_shown(replayed(lab, code, search, recipe)))
                return 1
        seconds = time.process_time() - began
        print(f"ok {name}: {total} runs, {seconds / times:.1f} s a search", flush=True)
    return 0


def print_steps(lab, asked):
    status, stepwise = 0, {"reference", *(one.name for one in independent_solutions(lab.slug))}
    for name, code in correct_answers(lab).items():
        for step in dict.fromkeys(check.step for check in lab.checks if check.step):
            alone = [check for check in lab.checks if check.step in (None, step)]
            if _is_asked(name, asked.names):
                mark = failed_step(replace(lab, checks=tuple(alone)), code)
                if name in stepwise:
                    mark = mark or failed_check(lab, code, step)
                if mark:
                    print(f"FALSE ALARM {name}, step {step}: {mark.sentence}")
                    status = 1
    return status


def print_mistakes(lab, asked):
    status = 0
    for answer in answers("step_mistakes", lab.slug):
        if _is_asked(answer.name, asked.names):
            mark = failed_check(lab, answer.code(), answer.about["step"])
            print(f"{'caught' if mark else 'MISSED'} {answer.name}: {mark and mark.sentence}")
            status |= mark is None
    return status


def print_sandbox(lab, asked):
    began = time.monotonic()
    print(table(grade(solution(lab)).marks))
    print(f"{time.monotonic() - began:.1f} s")
    return 0


def _is_asked(name, names):
    return not names or any(part in name for part in names)


def main():
    commands = {
        "bugs": print_bugs,
        "alarms": print_alarms,
        "steps": print_steps,
        "mistakes": print_mistakes,
        "sandbox": print_sandbox,
    }
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("lab", help="the beginning of its slug, as in 11")
    parser.add_argument("command", choices=commands)
    parser.add_argument("names", nargs="*", help="only the answers with one of these in their name")
    parser.add_argument("--seed", type=int, default=0, help="the first seed to use")
    parser.add_argument("--share", type=float, default=1.0, help="of the budget, for a quick look")
    parser.add_argument("--times", type=int, help="how many searches a correct answer gets")
    parser.add_argument("--only", help="only the searches with this in their name")
    parser.add_argument("--show", action="store_true", help="print each failing run")
    parser.add_argument("--store", action="store_true")
    asked = parser.parse_args()
    if asked.store and (asked.names or asked.only):
        parser.error("--store replaces all of the lab's stored runs, so it takes no names")
    labs = [lab_named(path.parent.name) for path in sorted(ROOT.glob(f"labs/{asked.lab}*/*.ipynb"))]
    if not labs:
        parser.error(f"there is no lab {asked.lab}; there are: {', '.join(guided_labs())}")
    if asked.only:
        labs = [
            replace(lab, _searches=tuple(one for one in lab._searches if asked.only in one.name))
            for lab in labs
        ]
    return max(commands[asked.command](lab, asked) for lab in labs)


if __name__ == "__main__":
    sys.exit(main())
