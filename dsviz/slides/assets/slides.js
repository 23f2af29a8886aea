// Starts reveal.js, fits each slide's content, and connects the player of the current slide.

// The player's text is sized for a desk, so it is laid out small and enlarged: less so if it is crowded.
const [PLAYER_ZOOM, LEAST_PLAYER_ZOOM] = [1.6, 1];
const [SMALLEST, LARGEST] = [0.5, 1.2]; // factors for the size of text
let player = null; // {box, frame, zoom}

/** Make the text of a slide as large as fits. Fonts differ, so only the browser can decide this. */
function fit(slide) {
  for (const box of slide.querySelectorAll("h3, .body:not(.beside), .caption")) {
    if (box.querySelector(".player")) continue;
    const overflows = () => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1;
    let scale = box.matches("h3, .caption") ? 1 : LARGEST;
    box.style.setProperty("--fit", scale);
    while (overflows() && scale > SMALLEST) {
      scale -= 0.02;
      box.style.setProperty("--fit", scale.toFixed(2));
    }
  }
}

// A player runs in a frame. reveal.js scales slides with a CSS transform, which would put the
// player's pointer coordinates off. Inside a frame, the browser corrects for it.
function mountPlayer(slide) {
  const box = slide.querySelector(".player");
  if (box === (player?.box ?? null)) return;
  if (player) {
    if (document.activeElement === player.frame) window.focus();
    player.frame.remove();
  }
  player = null;
  if (!box) return;
  const frame = document.createElement("iframe");
  frame.title = box.dataset.title;
  frame.src = `assets/player.html?${box.dataset.run}`;
  player = { box, frame, zoom: PLAYER_ZOOM };
  zoomPlayer();
  box.append(frame);
}

function tellPlayer(message) {
  player?.frame.contentWindow?.postMessage(message, "*"); // a file:// page has no origin to name
}

function zoomPlayer() {
  if (!player) return;
  const { box, frame, zoom } = player;
  frame.style.width = frame.style.height = `${100 / zoom}%`;
  frame.style.transform = `scale(${zoom})`;
  box.style.setProperty("--fit", zoom.toFixed(2));
  tellPlayer({ scale: zoom * Reveal.getScale() });
}

function showStop() {
  if (player) tellPlayer({ stop: player.box.querySelectorAll(".fragment.visible").length });
}

window.addEventListener("message", ({ source, data }) => {
  if (!player || source !== player.frame.contentWindow) return;
  if (data.ready) {
    zoomPlayer();
    showStop();
  }
  // The zoom only decreases, so that the picture does not jump back and forth during a run.
  // A report about an earlier size of the frame is out of date.
  if (Math.abs(data.crampedAt - player.frame.clientHeight) <= 1 && player.zoom > LEAST_PLAYER_ZOOM) {
    player.zoom = Math.max(LEAST_PLAYER_ZOOM, player.zoom - 0.1);
    zoomPlayer();
  }
  if (data.keyCode) {
    window.focus();
    Reveal.triggerKey(data.keyCode);
  }
});

function showSlide() {
  const slide = Reveal.getCurrentSlide();
  fit(slide);
  mountPlayer(slide);
}

Reveal.on("ready", showSlide);
Reveal.on("slidechanged", showSlide);
Reveal.on("overviewhidden", showSlide);
Reveal.on("resize", zoomPlayer);
Reveal.on("fragmentshown", showStop);
Reveal.on("fragmenthidden", showStop);
Reveal.initialize({
  width: 1280,
  height: 720,
  margin: 0,
  maxScale: 4,
  center: false,
  controls: false,
  hash: true,
  navigationMode: "linear",
  scrollActivationWidth: null,
  slideNumber: "c/t",
  transition: "none",
  plugins: [RevealNotes],
  keyboard: { 75: () => tellPlayer({ toggle: true }) }, // K, as in the player itself
});
