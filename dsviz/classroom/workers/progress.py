"""Says how long a class will take to grade, before it begins and while it goes on."""

from __future__ import annotations

import sys
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from math import ceil
from typing import TypeVar

from tqdm import tqdm

from dsviz._prose import counted
from dsviz.classroom.workers.work import Task
from dsviz.grading._search.explorer import Explorer
from dsviz.grading._search.loading import Loader
from dsviz.grading.kit import packed
from dsviz.grading.lab import Lab
from dsviz.grading.source import compiled
from dsviz.sim.garbage import garbage_seldom

T = TypeVar("T")

_SAMPLED = 0.04  # of a normal search's runs, which take a fraction of a second
_OTHER_WORK = 1.2  # the judge's own runs, as a multiple of a normal search's time
_LINE_EVERY_S = 60  # in a log, where a bar would be of no use


def with_progress(
    results: Iterable[T],
    tasks: Sequence[Task],
    jobs: int,
    clock: Callable[[], float] = time.monotonic,
) -> Iterator[T]:
    """Yield the tasks' results as they come, and write the time that is left to stderr."""
    if not tasks:
        return
    jobs = min(jobs, len(tasks))
    work = f"Grading {counted(len(tasks), 'notebook')} on {counted(jobs, 'core')}"
    print(f"{work} will take {_in_words(_seconds_for(tasks) / jobs)}.", file=sys.stderr, flush=True)
    began = last = clock()
    with tqdm(total=len(tasks), unit="notebook", smoothing=0, disable=None) as bar:
        for done, result in enumerate(results, 1):
            bar.update()
            if bar.disable and done < len(tasks) and clock() - last >= _LINE_EVERY_S:
                last = clock()
                left = _in_words((last - began) / done * (len(tasks) - done))
                print(f"{done} of {len(tasks)} graded, {left} left.", file=sys.stderr, flush=True)
            yield result


def _seconds_for(tasks: Sequence[Task]) -> float:
    """Return the CPU time for correct notebooks. One with a bug usually takes less."""
    labs = {task.lab: task.submission().lab for task in tasks}
    counts = Counter(task.lab for task in tasks)
    return sum(count * _seconds_for_one(labs[slug]) for slug, count in counts.items())


@garbage_seldom()
def _seconds_for_one(lab: Lab) -> float:
    """Time a few runs of each search on this machine, with our own solution."""
    if not (solution := packed.solution_of(lab)):
        return 0.0
    load = Loader(compiled(solution))
    seconds = 0.0
    for search in (one for one in lab._searches if not one.part):
        explorer, runs = Explorer(search, load, 0), ceil(_SAMPLED * search.runs)
        began = time.process_time()
        for _ in range(runs):
            explorer.passes()
        total = sum(one.runs for one in lab._searches if one.name == search.name)
        seconds += (time.process_time() - began) / runs * (total + _OTHER_WORK * search.runs)
    return seconds


def _in_words(seconds: float) -> str:
    minutes = round(seconds / 60)
    if minutes >= 120:
        return f"about {round(minutes / 30) / 2:g} hours"
    return f"about {counted(minutes, 'minute')}" if minutes else "less than a minute"
