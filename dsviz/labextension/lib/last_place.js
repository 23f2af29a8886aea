// A notebook opens at its top, so it offers a button to the place where the learner stopped.

import { outputsOf } from "./cells.js";
import { WIDGET_VIEW } from "./internals.js";
import { holdAtTop } from "./scrolling.js";

const NEAR_THE_TOP = 8; // cells
const REACHED = "dsviz_reached"; // the id of the furthest cell that has run

const indexOf = (model, id) => [...model.cells].findIndex((cell) => cell.id === id);

/** Outputs cannot tell which plain cells have run, because the course comes with them. */
export function notePlace(model, cell) {
  if (indexOf(model, cell.id) > indexOf(model, model.getMetadata(REACHED))) model.setMetadata(REACHED, cell.id);
}

export async function offerLastPlace(notebook) {
  // The course ships no live widget, so the learner has run any cell that has one.
  const shown = notebook.widgets.findLastIndex(({ model }) => outputsOf(model).some(({ data }) => data[WIDGET_VIEW]));
  const index = Math.max(shown, indexOf(notebook.model, notebook.model.getMetadata(REACHED)));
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
