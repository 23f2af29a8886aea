"""Problem P1 as a lab."""

from dsviz.grading.kit import estimate
from dsviz.problems._declare import design_problem
from dsviz.problems.url_shortener.lab._search import SEARCHES
from dsviz.problems.url_shortener.lab._workloads import WORKLOADS, one_link

LAB = design_problem(
    "P1-url-shortener",
    "A URL shortener",
    SEARCHES,
    WORKLOADS,
    (
        estimate(
            "redirects per second",
            100e6 * 100 / (30 * 86_400),
            "how many redirects are there in a month, and how many seconds?",
        ),
        estimate(
            "terabytes",
            100e6 * 12 * 10 * 500 / 1e12,
            "how many links exist after ten years, and how large is each?",
        ),
    ),
    warm_up=one_link,
)
