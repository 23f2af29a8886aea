"""The usual mistakes with async and with estimates are named, at the learner's own line."""

from fractions import Fraction

import pytest
from problems_support import PROBLEMS

from dsviz import DsvizError
from dsviz.grading.grade import mark
from dsviz.grading.kit import estimate
from dsviz.grading.submission import Submission, literal

LAB = PROBLEMS["P1-url-shortener"]
DESIGN = """import asyncio, time
class Links:
    async def on_shorten(self, request):
        {}
        await self.db.put("001", request.url)
        self.reply(request, "ok", value="001")

    async def on_resolve(self, request):
        self.reply(request, "ok", value=await self.db.get(request.code))

class Server(Links, Service):
    pass
"""


def marked(line):
    return mark(Submission(LAB, {"design": DESIGN.format(line)}), LAB._warm_ups[0])


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("await asyncio.sleep(1)", "asyncio does not work"),
        ("await asyncio.sleep(0)", "asyncio does not work"),
        ("await asyncio.gather(self.db.get(1))", "asyncio does not work"),
        ("await self.db.put(1, self.db.get(2))", "`await` is probably missing"),
        ("f'{self.db.add(1, 1):03}'", "`await` is probably missing"),
        ("if self.db.get(1) is None: pass", "put `await` before"),
        ("won = self.db.compare_and_set(1, 2, 3); assert not won", "put `await` before"),
        ("time.sleep(0.1)", "await self.sleep(ms)"),
        ("await self.db.put(1, object())", "plain data"),
    ],
)
def test_a_mistake_is_named_at_its_line(line, says):
    sentence = marked(line).sentence
    assert "on_shorten, line 4" in sentence
    assert says in sentence


@pytest.mark.parametrize(
    "line",
    [
        "await self.spawn(self.db.get(1))",
        "await (None or self.db.get(1))",
        "load = self.db.get(1); await load if load else None",
    ],
)
def test_other_uses_of_a_future_work_also_in_a_mixin(line):
    assert marked(line).holds


def test_an_estimate_can_use_names_from_its_cell():
    assert literal("day = 86_400\nmonth = 30 * day\nN = [round(1e10 / month), 7 // 2]", "N") == [
        3858,
        3,
    ]
    for source in ("x = 1\nx += 1\nN = x", "x = 9\n" + "x = x * x\n" * 50 + "N = x"):
        with pytest.raises(DsvizError, match="write the result itself"):
            literal(source, "N")


@pytest.mark.parametrize(
    ("answer", "says"), [("4k", "without quotes"), (Fraction(6), "plain number")]
)
def test_an_estimate_of_another_type_is_told_how_to_write_it(answer, says):
    assert says in estimate("size", 6, "").problem(answer)
