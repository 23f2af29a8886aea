"""Slips that each step of lab 12 rejects, even where the graded checks tolerate them."""

import pytest

from dsviz.concepts.producer_acks.lab import LAB
from dsviz.grading.kit import packed
from dsviz.grading.run import judged
from dsviz.grading.source import compiled, executed

CELLS = packed.place(LAB.slug)
SLIPS = [
    ("fetch", "self.fetched[msg.src] = msg.offset", "pass"),
    ("fetch", "self.send_records(msg)", "pass"),
    ("commit", "max(self.high_watermark, self.replicated())", "self.replicated()"),
    ("commit", "offset < self.high_watermark", "offset <= self.high_watermark"),
    ("commit", "offset < self.high_watermark", "offset + 1 < self.high_watermark"),
    ("commit", "self.waiting.remove((offset, request))", "pass"),
    ("commit", ", default=len(self.log)", ""),
    ("retry", "return offset", "return record.sequence"),
    ("retry", "return offset", "return 0"),
    ("retry", "enumerate(self.log)", "list(enumerate(self.log))[-1:]"),
    ("shrink", "if msg.offset == len(self.log):", "if True:"),
    ("shrink", "self.caught_up[follower] = self.now", "pass"),
    ("shrink", "in self.followers_in_sync if", "in self.isr if"),
    ("shrink", "if msg.epoch == self.epoch:", "if True:"),
    ("shrink", "if slow:", "if True:"),
    ("minimum", "len(self.isr) < MIN", "len(self.isr) <= MIN"),
    ("minimum", "len(self.isr) >= MIN", "len(self.isr) > MIN"),
    ("minimum", "len(self.isr) >= MIN_INSYNC_REPLICAS", "True"),
    ("rejoin", "[*self.isr, follower]", "[follower, *self.isr]"),
    ("rejoin", " and follower not in self.isr", ""),
    ("rejoin", "{*self.isr, *self.proposed_isr}", "{*(self.proposed_isr or self.isr)}"),
    ("repeat", "self.proposed_isr or isr", "isr"),
    ("repeat", "self.propose_isr(self.proposed_isr)", "super().shrink_isr()"),
    ("decide", "(self.epoch, self.isr, self.elr)", "(self.epoch - 1, self.isr, self.elr)"),
    ("decide", "self.announce()", "pass"),
    ("elect", "left if len(isr) < MIN_INSYNC_REPLICAS else ()", "left"),
    ("elect", "for b in self.candidates() if", "for b in self.isr if"),
    ("elect", "if set(self.candidates()) != {broker}:", "if True:"),
    ("elect", "self.elr = tuple(b for b in self.elr if b != broker)", "pass"),
    ("report", "add(msg.re)", "add(len(self.refused[msg.sequence]))"),
]


def violations(check, cells):
    classes = executed(compiled(cells))
    verdicts = (judged(check, case)[1] for case in LAB.cases(check, classes, False))
    return [verdict for verdict in verdicts if verdict.status == "violated"]


@pytest.mark.parametrize(("step", "was", "now"), SLIPS)
def test_a_slip_fails_its_own_step(step, was, now):
    cells = dict(packed.read(CELLS))
    assert cells[step].count(was) == 1
    cells[step] = cells[step].replace(was, now)
    assert any(violations(check, cells) for check in LAB.checks if check.step == step)
