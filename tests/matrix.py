"""The kill matrix: labs × answers × checks, as text. ``make matrix`` prints and stores it.

``x`` is a check that refuses the answer, ``.`` one that accepts it. A line per answer, with the
first check that refuses it and what the hint says; answers that promise more than was asked are
named as such, and those that are nearly right and pass. Beside them, mutants of the solution made
by cosmic-ray's operators. It also stores which failures each hint fits.

    tests/matrix.py 04             the matrix of lab 04 only
    tests/matrix.py 04 --mutants   which check refuses each mutant
    tests/matrix.py --cases 04     which case refuses which wrong answer to lab 04, and at what cost
"""

from __future__ import annotations

import argparse
import dataclasses
import sys
import warnings
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

if __name__ == "__main__":
    sys.path.insert(0, str(Path(__file__).parent))

from hint_evidence import hint_evidence
from labtools import CONCEPTS, answers, guided_labs
from marked import result, solution

from dsviz.errors import DsvizError
from dsviz.grading._feedback.hint_fit import path_of
from dsviz.grading._feedback.reporter import Reporter
from dsviz.grading._search.judging import last_hidden
from dsviz.grading.grade import Bench
from dsviz.grading.lab import _UNCHECKED, Case, Check, Classes, Lab, Result
from dsviz.grading.run import Runner, Runs, Stopped, identity, judged, one_by_one
from dsviz.grading.sandbox.judge import Host
from dsviz.grading.sandbox.nursery import InfrastructureError
from dsviz.grading.sandbox.stand_in import NotLoadedError
from dsviz.grading.source import compiled, executed
from dsviz.grading.submission import Submission, code_of

KINDS = ("right", "stronger", "wrong")


@dataclass(frozen=True)
class Line:
    """One answer: the names of the checks that refused it."""

    kind: str
    name: str
    refused: tuple[str, ...]


def paid(lab: Lab) -> list[Check]:
    return [check for check in lab.checks if check.points]


def lines(lab: Lab) -> Iterator[Line]:
    """Yield a line for every answer to a lab, apart from its solution."""
    for kind in KINDS:
        for answer in answers(kind, lab.slug):
            yield _line(lab, kind, answer.name, result(answer, brief=kind == "wrong"))


def _line(lab: Lab, kind: str, name: str, found: Result) -> Line:
    failed = {mark.name for mark in found.marks if not mark.ok}
    return Line(kind, name, tuple(check.name for check in paid(lab) if check.name in failed))


def refuses(
    lab: Lab,
    check: Check,
    classes: Classes,
    runs: Runs,
    runner: Runner = one_by_one,
    ignored: str = "",
) -> bool:
    """Whether a check refuses these classes: as `run_check` does, without asking why."""
    judge = partial(judged, check, runs=runs)
    return any(
        isinstance(result, Stopped) or not (result[1].ok or result[1].check == ignored)
        for _, result in runner(judge, lab.cases(check, classes, hidden=True))
    )


def as_text(lab: Lab, found: list[Line]) -> str:
    """Return one lab's part of the matrix."""
    checks = paid(lab)
    width = max(len(line.name) for line in found)
    out = [f"{lab.slug} · {lab.title}", ""]
    for number, check in enumerate(checks, 1):
        out.append(f"  {number}  {check.name}{'' if check.visible else ' (hidden)'}")
    numbers = "".join(str(number) for number in range(1, len(checks) + 1))
    out += ["", f"  {'':<{width}}  {'':<8}  {numbers}"]
    for line in found:
        cells = "".join("x" if check.name in line.refused else "." for check in checks)
        out.append(f"  {line.name:<{width}}  {line.kind:<8}  {cells}")
    wrong = [line for line in found if line.kind == "wrong"]
    visible = {check.name for check in checks if check.visible}
    seen = sum(bool(visible & set(line.refused)) for line in wrong)
    out += ["", f"  {len(wrong)} wrong answers, {seen} of them refused by the visible checks."]
    return "\n".join(out) + "\n"


def golden(lab: Lab) -> Path:
    """Return where a lab's part is stored."""
    return CONCEPTS / lab.slug / "golden" / "kill_matrix.txt"


# Cases ----------------------------------------------------------------------------------------

SEEDS = (1, 17, 118, 2026)


def cases_of(lab: Lab, classes: Classes) -> Iterator[tuple[Check, Case]]:
    """Yield every case of the marks, each with its first check."""
    seen = set()
    for check in paid(lab):
        for case in check.cases(classes, lab.seeds(check, hidden=True)):
            if (key := identity(case.scenario, case.seed)) not in seen:
                seen.add(key)
                yield check, case


def by_case(lab: Lab) -> str:
    """Say for each kind of case which wrong answers it refuses.

    ``#`` at every one of `SEEDS`, ``+`` at some. A line without a ``#`` of its own costs runs and
    finds nothing that the others miss.
    """
    found: dict[str, dict[str, set[int]]] = {}  # by case and answer, the seeds that refuse it
    runs: Counter[str] = Counter()
    wrong = answers("wrong", lab.slug)
    for answer in wrong:
        classes = executed(compiled(answer.code()))
        for seed in SEEDS:
            alike = dataclasses.replace(lab, hidden_seeds=(seed,), visible_seeds=(seed,))
            for check, case in cases_of(alike, classes):
                runs[case.name] += 1
                refused = found.setdefault(case.name, {}).setdefault(answer.name, set())
                if not judged(check, case)[1].ok:
                    refused.add(seed)
    out = [f"{number:3}  {answer.name}" for number, answer in enumerate(wrong)]
    for name, by_answer in found.items():
        seeds = [len(by_answer.get(answer.name, ())) for answer in wrong]
        cells = "".join("#" if n == len(SEEDS) else "+" if n else "." for n in seeds)
        out.append(f"{cells}  {runs[name] / len(wrong) / len(SEEDS):4.1f} runs  {name}")
    return "\n".join(out)


# Mutants --------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Mutant:
    """The solution with one change, named by cosmic-ray's operator, the cell and the line."""

    lab: Lab
    cell: str
    line: int
    before: str
    after: str
    code: dict[str, str]

    @property
    def name(self) -> str:
        return f"{self.cell}: {self.before}  →  {self.after}"


def mutants(lab: Lab, every: int = 1) -> list[Mutant]:
    """Return every mutant of the solution that differs from it and is Python.

    With ``every=7`` only each seventh kind of change is made, in a tenth of the time.
    """
    from cosmic_ray.ast import ast_nodes, get_ast
    from cosmic_ray.mutating import mutate_code
    from cosmic_ray.plugins import get_operator, operator_names

    cells = solution(lab).code()
    found: dict[str, Mutant] = {}
    # A starter cell holds another lab's code, which that lab's mutants cover.
    answered = [step.id for step in lab._guide.steps] if lab._guide else lab.classes.values()
    for cell in dict.fromkeys(answered):
        nodes = list(ast_nodes(get_ast(cells[cell])))  # mutate_code parses anew at every call
        for operator_name in sorted(operator_names())[::every]:
            operator = get_operator(operator_name)
            arguments = (
                operator.arguments() if callable(getattr(operator, "arguments", None)) else ()
            )
            if arguments:
                continue
            places = sum(1 for node in nodes for _ in operator().mutation_positions(node))
            for occurrence in range(min(places, 200)):
                changed = mutate_code(cells[cell], operator(), occurrence)
                mutant = _mutant(lab, cells, cell, changed)
                if mutant is not None:
                    found.setdefault(changed, mutant)
    return sorted(found.values(), key=lambda mutant: (mutant.cell, mutant.line, mutant.after))


def _mutant(lab: Lab, cells: dict[str, str], cell: str, changed: str) -> Mutant | None:
    try:
        with warnings.catch_warnings(action="ignore", category=SyntaxWarning):  # for `x is 1`
            compile(changed, "mutant", "exec")
    except SyntaxError:
        return None
    old, new = cells[cell].splitlines(), changed.splitlines()
    for number, (before, after) in enumerate(zip(old, new, strict=False), 1):
        if before != after and '"""' not in before:
            code = code_of(lab, {**cells, cell: changed})
            return Mutant(lab, cell, number, before.strip(), after.strip(), code)
    return None


def killed(mutant: Mutant, seeds: tuple[int, ...] = (1, 118)) -> str | None:
    """Return the check that refuses a mutant, or None. It runs in the sandbox: it may not end."""
    lab = dataclasses.replace(mutant.lab, hidden_seeds=seeds, visible_seeds=seeds, hints=())
    with Host(mutant.code) as host:
        try:
            classes = host.classes(list(lab.classes))
        except NotLoadedError as error:  # it cannot even be loaded
            return type(error).__name__
        except Stopped as stopped:
            return str(stopped)
        runs = Runs()
        # Only its own check runs a method that a later step replaces.
        steps = [check for check in lab.checks if check.step and lab._guide]
        # The steps before the changed cell rarely run it, so they come last.
        own = next((i for i, check in enumerate(steps) if check.step == mutant.cell), 0)
        for check in (*steps[own:], *paid(lab), *steps[:own]):
            try:
                if refuses(lab, check, classes, runs, host.ahead, ignored=_UNCHECKED):
                    return check.name
            except InfrastructureError:
                raise
            except DsvizError as error:  # as for an option that the mutant lacks
                return type(error).__name__
    searched = Submission(mutant.lab, mutant.code)
    with Bench(searched, author=Reporter({})) as bench:
        found = bench.mark(last_hidden(mutant.lab))
    return None if found.holds or found._needs_review else "the search"


def equivalent(lab: Lab) -> dict[str, list[str]]:
    """Return the mutants that change nothing a judge could see, by name: a reason for each, as
    lines of the solution may be alike."""
    path = CONCEPTS / lab.slug / "equivalent.txt"
    found: dict[str, list[str]] = {}
    if path.exists():
        for line in path.read_text(encoding="utf-8").splitlines():
            if line and not line.startswith("#"):
                name, _, reason = line.partition("  |  ")
                found.setdefault(name.strip(), []).append(reason.strip())
    return found


def print_mutants(lab: Lab, texts: list[str]) -> None:
    """Print the fate of each mutant whose name has one of `texts`, or of all without any."""
    excused = equivalent(lab)
    for mutant in mutants(lab):
        if not texts or any(text in mutant.name for text in texts):
            if by := killed(mutant):
                print(f"killed      {mutant.name}  ({by})", flush=True)
            else:
                fate = "equivalent" if mutant.name in excused else "ALIVE"
                print(f"{fate:<10}  {mutant.name}", flush=True)


def main() -> int:
    """Print the matrix and store it, or what an option asks for."""
    parser = argparse.ArgumentParser(description=main.__doc__)
    parser.add_argument("lab", nargs="?", default="", help="only this lab, as in 04")
    parser.add_argument(
        "--mutants",
        nargs="*",
        metavar="TEXT",
        help="which check refuses each mutant, or only those whose name has one of these texts",
    )
    parser.add_argument("--cases", metavar="NN", help="which case refuses which answer to lab NN")
    asked = parser.parse_args()
    prefix = asked.cases or asked.lab
    labs = [lab for slug, lab in guided_labs().items() if slug.startswith(prefix)]
    if not labs:
        parser.error(f"there is no lab {prefix}; there are: {', '.join(guided_labs())}")
    for lab in labs:
        if asked.cases:
            print(by_case(lab))
        elif asked.mutants is not None:
            print_mutants(lab, asked.mutants)
        else:
            path_of(lab.slug).write_text(hint_evidence(lab), encoding="utf-8")
            made = as_text(lab, list(lines(lab)))
            golden(lab).parent.mkdir(exist_ok=True)
            golden(lab).write_text(made, encoding="utf-8")
            print(made)
    return 0


if __name__ == "__main__":
    sys.exit(main())
