"""Records the README's animation from the real player: `make pictures`."""

from __future__ import annotations

import io
import shutil
from collections.abc import Iterator
from pathlib import Path

from conftest import CHROMIUM_FLAGS, ROOT
from lesson_code_support import lesson_code
from PIL import Image
from playwright.sync_api import Page, sync_playwright

from dsviz import Crash, Player
from dsviz.concepts.producer_acks import demos, stops
from dsviz.narration import Stop, fault

_BROWSERS = ("chromium-headless-shell", "chromium", "chromium-browser")
_START = 191.0  # ms of the run, just after the producer has sent m2
_FRAME = 70  # ms for which a moving frame is shown
#: For each stop, the number of frames that lead to it, and the ms for which it is shown.
_PACE = ((1, 500), (14, 1400), (1, 1400), (22, 1700), (12, 3200))

# Each frame is drawn on request, so that a busy machine records the same ones.
_SHOW = """(root, [t, playing]) => {
  const { player } = root;
  player.requestFrame = () => {};
  cancelAnimationFrame(player.frame);
  player.playing = playing;
  player.showPlay();
  player.seek(t);
  player.drawNow();
}"""


def _player() -> Player:
    """Return lesson 12's lost record, with two more stops for those who have not read it."""
    lesson = lesson_code("12-producer-acks", "idea-code")
    scenario = demos.leader_crash(lesson.Broker(), lesson.Controller(), acks=1)
    acknowledged, *rest = stops.LOST_RECORD
    write = Stop(_START, "Write", "The producer sends record m2 to the leader, broker 1.")
    crash = Stop(fault(Crash), "Crash", "Broker 1 crashes before a follower has copied m2.")
    story = (write, acknowledged, crash, *rest)
    return Player(scenario, seed=1, title="Kafka with acks=1", stops=story)


def _moments(times: list[float]) -> Iterator[tuple[float, bool, int]]:
    """Yield each frame's time in the run, whether the player is playing, and its duration."""
    for start, end, (count, pause) in zip([_START, *times[:-1]], times, _PACE, strict=True):
        for step in range(1, count):
            yield round(start + (end - start) * step / count, 1), True, _FRAME
        yield end, False, pause


def _record(page: Page, path: Path) -> None:
    root = page.locator(".ds-player")
    times = root.evaluate("(root) => root.player.guide.stops.map(({ at }) => at)")
    root.screenshot()  # waits until the layout has settled
    frames, durations = [], []
    for t, playing, duration in _moments(times):
        root.evaluate(_SHOW, [t, playing])
        shot = page.screenshot(clip=root.bounding_box(), animations="disabled")
        frames.append(Image.open(io.BytesIO(shot)).convert("RGB"))
        durations.append(duration)
    assert len({frame.size for frame in frames}) == 1, "the player changed its size"
    # With one palette and no dithering, a frame stores only the pixels that have changed.
    palette = _palette([one for one, ms in zip(frames, durations, strict=True) if ms > _FRAME])
    first, *rest = (one.quantize(palette=palette, dither=Image.Dither.NONE) for one in frames)
    first.save(path, save_all=True, append_images=rest, duration=durations, loop=0, optimize=True)
    print(f"{path.relative_to(ROOT)}: {sum(durations) / 1000} s, {path.stat().st_size:,} bytes")


def _palette(frames: list[Image.Image]) -> Image.Image:
    width, height = frames[0].size
    strip = Image.new("RGB", (width, height * len(frames)))
    for number, frame in enumerate(frames):
        strip.paste(frame, (0, height * number))
    return strip.quantize(255, Image.Quantize.FASTOCTREE)  # the last color marks unchanged pixels


def main() -> None:
    """Write ``pictures/player-light.gif`` and ``pictures/player-dark.gif``."""
    program, player = next(filter(None, map(shutil.which, _BROWSERS))), _player()
    with sync_playwright() as started:
        browser = started.chromium.launch(
            executable_path=program, args=[*CHROMIUM_FLAGS, "--no-sandbox", "--disable-lcd-text"]
        )
        for theme in ("light", "dark"):
            size = {"width": 1024, "height": 900}
            page = browser.new_page(viewport=size, device_scale_factor=2, color_scheme=theme)
            page.set_content(player.to_html(theme=theme))
            _record(page, ROOT / "pictures" / f"player-{theme}.gif")
        browser.close()


if __name__ == "__main__":
    main()
