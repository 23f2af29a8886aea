"""``make real-runs``: records the labs' solutions as real processes, for the web edition."""

from __future__ import annotations

import gzip
import json
import re
import sys
from typing import Any

from dsviz import real
from dsviz.authoring.lesson_files import ROOT
from dsviz.content._steps import is_problem
from dsviz.errors import DsvizError
from dsviz.grading._lab_data import deployment
from dsviz.grading.kit import packed
from dsviz.grading.lab import Case, Lab, all_labs, lab_named
from dsviz.grading.source import compiled, executed
from dsviz.lesson._lab import _real_runs

_LONG_FRACTION = re.compile(r"(\d\.\d{3})\d+(?=[],])")  # random digits do not compress


def record(lab: Lab) -> None:
    """Record whatever a lab's notebook runs as real processes."""
    notebook = (ROOT / "solutions" / lab.slug / f"{lab.slug}.ipynb").read_text(encoding="utf-8")
    classes = executed(compiled(packed.read(packed.place(lab.slug))))
    parts: dict[str, Any] = {}
    if "lab.run_as_processes(" in notebook and not is_problem(lab.slug):
        parts["run"] = _run(lab, deployment.situation(lab, classes))
    if "lab.compare_with_etcd(" in notebook:
        parts["comparison"] = _real_runs.comparison(deployment.servers(lab, classes), "Reference")
    if parts:
        _real_runs.place(lab).write_bytes(gzip.compress(json.dumps(parts).encode(), mtime=0))
        print(_real_runs.place(lab).relative_to(ROOT))


def _run(lab: Lab, case: Case) -> dict[str, Any]:
    scale = deployment.time_scale_for(case.scenario)
    trace = real.run(case.scenario, case.seed, time_scale=scale)
    verdicts = _real_runs.verdicts_of(case, trace)
    if not verdicts[0].ok:
        raise DsvizError(f"lab {lab.slug} was not recorded, because a check failed: {verdicts[0]}")
    return {
        "name": case.name,
        "about": _real_runs.description(case, scale),
        "passed": [(verdict.title, verdict.sentence) for verdict in verdicts],
        "views": trace.views,
        "trace": _LONG_FRACTION.sub(r"\1", trace.to_jsonl()),
    }


if __name__ == "__main__":
    try:
        for slug in sys.argv[1:] or all_labs():
            record(lab_named(slug))
    except DsvizError as error:
        sys.exit(str(error))
