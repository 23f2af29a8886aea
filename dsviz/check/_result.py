"""What the results of `hunt`, `sweep` and `exhaust` have in common."""

from __future__ import annotations

import os
import sys
from abc import ABC, abstractmethod

from dsviz.check.verdict import Verdict
from dsviz.errors import DsvizError


class Result(ABC):
    """The result of a search. A pass has to be earned: what was not tested is not `ok`."""

    @property
    def verdict(self) -> Verdict:
        """The violation that was found, or else ``ok`` or ``undecided`` with the reason."""
        violation = self._violation()
        if violation is not None:
            return violation
        return Verdict(self._title(), "ok" if self._is_conclusive() else "undecided", str(self))

    @property
    def ok(self) -> bool:
        """Whether nothing failed, each kind of operation succeeded and each check was decided."""
        is_ok = self.verdict.ok
        # pytest abbreviates the objects in a failed assert, but shows all that was printed.
        if not is_ok and "PYTEST_CURRENT_TEST" in os.environ:
            print(self._for_a_test(), file=sys.stderr)
        return is_ok

    def __bool__(self) -> bool:
        raise DsvizError(
            "this result is neither true nor false; test `result.ok`, which is true only if "
            "nothing failed and everything was tested"
        )

    @abstractmethod
    def _violation(self) -> Verdict | None:
        """Return the verdict on a run that failed, if there is one."""

    def _is_conclusive(self) -> bool:
        """Return whether the lack of a violation is a pass."""
        return False

    def _title(self) -> str:
        return "search"

    def _for_a_test(self) -> str:
        return str(self)
