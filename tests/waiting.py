"""Waits for a browser by what it has done. A wait by the test's own clock proves nothing on a slow
machine, where the page may not have got that far."""

import time

AFTER_TIMERS = """async ms => {
  await new Promise((done) => setTimeout(done, ms));
  for (const _ of "12") await new Promise(requestAnimationFrame);
}"""


def after_timers(page, ms=0):
    """Wait until the page's timers of up to `ms` have fired, and their effects are drawn.

    A page runs its timers in order. Anything else that it waits for needs a signal of its own.
    """
    page.evaluate(AFTER_TIMERS, ms)


def until(page, condition, seconds=60):
    """Wait for something in this process, such as a route's handler, while Playwright runs."""
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, "it did not happen"
        page.wait_for_timeout(50)
