// A notebook opens at its top, so it offers a button to the place where the learner stopped.

import { outputsOf } from "./cells.js";
import { WIDGET_VIEW } from "./internals.js";
import { holdAtTop } from "./scrolling.js";

const NEAR_THE_TOP = 8; // cells

export async function offerLastPlace(notebook) {
  // The course ships no live widget, so the learner has run any cell that has one.
  const index = notebook.widgets.findLastIndex(({ model }) => outputsOf(model).some(({ data }) => data[WIDGET_VIEW]));
  const [first, last] = [notebook.widgets[0], notebook.widgets[index]];
  if (index < NEAR_THE_TOP) return;
  const onclick = () => {
    if (last.isDisposed) return button.remove();
    notebook.deselectAll();
    notebook.activeCellIndex = notebook.widgets.indexOf(last);
    holdAtTop(notebook, last, () => {
      last.node.focus({ preventScroll: true });
      button.remove();
    });
  };
  const button = Object.assign(document.createElement("button"), { type: "button", className: "ds-last-place", textContent: "Go to where you stopped ↓", onclick });
  await first.ready;
  if (!first.isDisposed) first.node.querySelector(".jp-Cell-inputWrapper").before(button);
}
