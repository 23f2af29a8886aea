// ---- A player in a frame on a slide. This follows the player's own script, in the same module. ----

const DECK_KEYS = ["ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown", "PageUp", "PageDown", "s", "o"];
const LEAST_STAGE = 0.7; // of the height that a cluster asks for
const screenRatio = window.devicePixelRatio;
const tellDeck = (message) => window.parent.postMessage(message, "*");

/** Close Inspect for good, whatever this browser remembers, and without changing what it remembers. */
function keepCalm(player) {
  player.setInspecting(false);
  player.toggleInspect = () => {};
  player.choose(player.active);
}

/** Whether the cluster is squeezed, or the data does not fit at one of the stops. */
function isCramped(player) {
  const wanted = parseFloat(player.root.style.getPropertyValue("--ds-stage-height"));
  if (player.stage.box.clientHeight < LEAST_STAGE * wanted) return true;
  const { data, guide, run } = player;
  if (!data.shown) return false;
  const overflows = [...guide.stops.map(({ at }) => at), run.duration].some((at) => {
    data.draw(at);
    return data.box.scrollHeight > data.box.clientHeight + 1;
  });
  data.draw(player.t);
  return overflows;
}

function startInFrame() {
  const { player } = mount(document.body, window.savedRun);
  keepCalm(player);
  const measure = () => {
    player.resized();
    if (isCramped(player)) tellDeck({ crampedAt: window.innerHeight });
  };

  window.addEventListener("message", ({ source, data }) => {
    if (source !== window.parent) return;
    if (data.toggle) player.toggle();
    const stop = player.guide.stops[data.stop];
    if (stop) player.goTo(stop.at);
    if (data.scale) {
      // The canvases take their resolution from this, and would be blurry on a scaled slide.
      // A fraction would leave a hairline along their edges.
      window.devicePixelRatio = Math.ceil(screenRatio * Math.max(1, data.scale));
      measure();
    }
  });
  window.addEventListener("resize", measure);

  // After a click on the player, a clicker and the arrow keys must still move through the slides.
  window.addEventListener("keydown", (event) => {
    if (!DECK_KEYS.includes(event.key) || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target.matches("input, select") && !event.key.startsWith("Page")) return;
    event.preventDefault();
    event.stopPropagation();
    tellDeck({ keyCode: event.keyCode });
  }, { capture: true });

  tellDeck({ ready: true });
}

// A script element can load a file:// address, which fetch() cannot.
if (/^\?[\w-]+\/[\w-]+$/.test(window.location.search)) {
  const data = document.createElement("script");
  data.src = `${window.location.search.slice(1)}.js`;
  data.onload = startInFrame;
  document.head.append(data);
}
