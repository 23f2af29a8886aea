"""What a stepwise lab has besides its checks: the steps, the opening run and the benchmark."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass

from dsviz.content._steps import Step
from dsviz.errors import DsvizError, listed
from dsviz.grading._checking.budgets import Workload
from dsviz.narration import Stop
from dsviz.sim.node import Node
from dsviz.sim.scenario import Scenario
from dsviz.trace import Trace

#: The version of the stepwise format, which a lab's notebook records in its metadata.
VERSION = 2

Build = Callable[[Mapping[str, type[Node]]], Scenario]


@dataclass(frozen=True)
class Demo:
    """The guided run that a lab opens with. `scenario` builds it from the finished classes."""

    scenario: Build
    stops: Sequence[Stop]
    seed: int = 1
    zoom: tuple[float, float] | None = None
    heartbeats: bool = False


@dataclass(frozen=True)
class Benchmark:
    """A run without faults, in which costs are counted for each `operation` of the clients.

    `noun` is what the table calls one of them, if not by the operation's name. In a system without
    clients, `latencies` returns the time in ms that each completed operation took. `key_value`
    says that its servers can also serve Redis clients.
    """

    scenario: Build
    operation: str
    noun: str = ""
    latencies: Callable[[Trace], Sequence[float]] | None = None
    key_value: bool = False


@dataclass(frozen=True)
class Guide:
    """`finished` names the classes that make up the complete program.

    Only a design problem has `workloads`. It has no `demo`, which would give a design away.
    """

    steps: tuple[Step, ...]
    finished: tuple[str, ...]
    demo: Demo | None
    benchmark: Benchmark
    workloads: tuple[Workload, ...] = ()
    warm_ups: tuple[Step, ...] = ()

    def step(self, id: str) -> Step:
        """Return a step. Raises DsvizError if the lab has none with this id."""
        for step in (*self.warm_ups, *self.steps):
            if step.id == id:
                return step
        ids = listed(step.id for step in self.steps)
        raise DsvizError(f"step={id!r} is not a step of this lab; the steps are {ids}")

    def step_of(self, cls: str) -> Step | None:
        """Return the step that defines the class with this name."""
        return next((step for step in self.steps if cls in step.classes), None)
