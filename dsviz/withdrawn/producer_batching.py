"""Withdrawn from `dsviz.concepts.producer_batching.lab`."""

from __future__ import annotations

from dsviz.concepts.producer_batching.lab._properties import leaves_in_time, small_batches

LIMITS = (small_batches, leaves_in_time)
WITHIN = 140  # ms until a record is stored when nothing fails
