// Paper cannot be unfolded or scrolled, so explanations are opened and pictures are loaded for it.

const IDLE_MS = 4000;
let opened = [];

addEventListener("beforeprint", () => {
  // The code that a lesson folds stays folded, but the code that teaches is printed from a phone too.
  // So is a player's code that covers.js has closed, because its result is printed.
  opened = [...document.querySelectorAll(".bd-article :is(.text, .outputs) details:not([open]), .cell:is(.teaching, [data-results]) > details:not([open])")];
  for (const fold of opened) fold.open = true;
});

addEventListener("afterprint", () => {
  for (const fold of opened) fold.open = false;
});

document.querySelector("button.print")?.addEventListener("click", () => print());

// Not every browser waits for lazy pictures when the reader prints from its menu.
function loadPictures() {
  for (const image of document.querySelectorAll(".bd-article img")) image.loading = "eager";
}

if (!navigator.connection?.saveData) setTimeout(loadPictures, IDLE_MS);
