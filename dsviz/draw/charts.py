"""Charts of a run or of many: each returns a `Picture` whose caption is made from the data.

>>> from dsviz import charts
>>> charts.history(trace, highlight=verdict)                 # what clients saw
>>> charts.availability(trace)                               # answered, failed, unknown over time
>>> charts.dashboard(trace, 2_000, 4_000)                    # as on duty
>>> charts.cdf({"R=1": [0.4, 0.9], "R=2": [1.1, 1.7]})       # latencies in ms
>>> charts.heatmap({(1, 1): 0.5, (1, 2): 0.0})               # a number for each (R, W)
>>> charts.law([1, 2, 3], {"law": [0.3, 0.6, 0.7]}, {"law": ([1, 2], [0.3, 0.6], lo, hi)})
>>> charts.gantt({"p0": [(0, 40, "c1"), (50, 90, "c2")]}, 100)  # who owned what, and when
>>> charts.series({"p0": [(0, 0), (40, 7), (90, 0)]}, y_label="lag")  # a number over time
>>> charts.series({"b1": trace.shown("b1", "end")}, steps=True)   # what a node showed, over time
>>> charts.bars({"3 nodes": 0.9997, "4 nodes": 0.9994})
>>> charts.parts({"T = 10 s": {"detect": 10_000, "vote": 30}}, unit="ms")  # what adds up to what

All take ``theme="light"`` or ``"dark"`` and raise `DsvizError` for data they cannot draw.
All take ``caption="…"``, which replaces the generated caption.
"""

from __future__ import annotations

from dsviz.draw.chart_types.availability import availability
from dsviz.draw.chart_types.curves import cdf, law
from dsviz.draw.chart_types.dashboard import dashboard
from dsviz.draw.chart_types.history import history
from dsviz.draw.chart_types.parts import parts
from dsviz.draw.chart_types.series import series
from dsviz.draw.chart_types.spans import gantt
from dsviz.draw.chart_types.tables import bars, heatmap

__all__ = [
    "availability", "bars", "cdf", "dashboard", "gantt", "heatmap", "history", "law", "parts",
    "series",
]  # fmt: skip
