// The front page's cluster. It plays by itself, and its button shows runs that the build computed.

import { fetched, mountStored, showComputed } from "./widgets.js";

const nextFrame = () => new Promise(requestAnimationFrame);

/** Start the cluster. `guarded` wraps a listener so that the reader is told what went wrong. */
export async function startCluster(button, guarded) {
  const cell = document.getElementById("cell-cluster");
  await mountStored(cell);
  const place = cell.querySelector(".widget");
  const { player } = place.querySelector(".ds-player");
  const times = button.dataset.times.split(",").map(Number);
  const [label, opensAt] = [button.textContent, player.t];
  const calm = { state: { ...place.model.state }, link: place.model.get("_view").links[0] };
  let isCrashed = false;

  async function playFrom(time, run) {
    await showComputed(place, run);
    await nextFrame(); // the player takes its new runs with the next frame
    player.goTo(time);
    player.play();
    await nextFrame();
    place.scrollIntoView({ block: "nearest" }); // its answer makes the player taller
  }

  button.onclick = guarded(async () => {
    if (isCrashed) await playFrom(opensAt, calm);
    else {
      const at = times.find((time) => time >= player.t) ?? times.at(-1);
      await playFrom(at - 1, await (await fetched(`index/crash-${at}.json`)).json());
    }
    isCrashed = !isCrashed;
    button.textContent = isCrashed ? "Undo the crash" : label;
  });
  button.disabled = false;
  if (!matchMedia("(prefers-reduced-motion: reduce)").matches) player.play();
}
