// Moves a notebook as little as possible to bring something into view.

import { hasFailed } from "./cells.js";
import { hasLoadingWidget, stopScrollingBack } from "./internals.js";

const MARGIN = 6; // px
const SETTLE_MS = 2000; // widgets take their height some time after their cell has run
export const LOAD_MS = 15_000; // a widget that is still empty by then may stay so
export const MODIFIERS = ["Shift", "Control", "Alt", "Meta"];

const following = new WeakMap(); // by notebook

export const scrollerOf = (notebook) => notebook.node.querySelector(".jp-WindowedPanel-outer") ?? notebook.node;

export const isFollowing = (notebook) => following.get(notebook)?.signal.aborted === false;

export const stopFollowing = (notebook) => following.get(notebook)?.abort();

export const hasOutput = ({ model }) => model.outputs?.length > 0 && !hasFailed(model);

/** Whether a cell takes up room. Jupyter may leave out a distant cell, or flatten it if it is selected. */
export const isInPage = (cell) => !cell.isPlaceholder() && cell.node.clientHeight > 0;

/** How far to scroll so that a box is in view, or its top if it does not fit. */
function distanceTo(notebook, { top, bottom }) {
  const view = scrollerOf(notebook).getBoundingClientRect();
  if (top >= view.top && bottom <= view.bottom) return 0;
  return Math.min(top - view.top - MARGIN, Math.max(0, bottom - view.bottom + MARGIN));
}

export function showBox(notebook, box) {
  stopFollowing(notebook);
  stopScrollingBack(notebook);
  scrollerOf(notebook).scrollBy(0, distanceTo(notebook, box));
}

export async function showCell(notebook, cell) {
  if (!isInPage(cell)) await notebook.scrollToItem(notebook.widgets.indexOf(cell)).catch(() => {});
  if (!cell.isDisposed) showBox(notebook, cell.node.getBoundingClientRect());
}

/** The part of a cell below its code, without the room that is reserved for it. */
function outputBox(cell) {
  const top = cell.node.querySelector(".jp-Cell-inputWrapper").getBoundingClientRect().bottom;
  const parts = [...cell.outputArea.node.children, ...cell.node.querySelectorAll(":scope > .ds-saved")].map((part) => part.getBoundingClientRect().bottom);
  return { top, bottom: Math.max(top, ...parts) };
}

async function widgetsLoaded(area, signal) {
  const deadline = Date.now() + LOAD_MS;
  while (!signal.aborted && Date.now() < deadline && hasLoadingWidget(area)) await new Promise(requestAnimationFrame);
}

/** Return a signal that ends when the learner does something, or another cell is followed. */
function untilInterrupted(notebook) {
  const control = new AbortController();
  stopFollowing(notebook);
  following.set(notebook, control);
  const stop = ({ key }) => MODIFIERS.includes(key) || control.abort();
  for (const type of ["wheel", "pointerdown", "keydown"]) addEventListener(type, stop, { capture: true, passive: true, signal: control.signal });
  return control;
}

/**
 * Keep a cell's output in view while `start()` runs it and its widgets grow. It stays in place if
 * cells above change their height. Resolves to whether the learner has waited for the run.
 */
export async function followOutput(notebook, cell, start) {
  const control = untilInterrupted(notebook);
  const scroller = scrollerOf(notebook);
  const area = cell.outputArea.node;
  // Without this room, the text below would flash by, and the browser would then keep it in place.
  area.style.setProperty("--ds-room", `${area.offsetHeight}px`);
  let last;
  const correct = () => {
    if (control.signal.aborted || cell.isDisposed) return;
    requestAnimationFrame(correct);
    if (!isInPage(cell)) return;
    stopScrollingBack(notebook);
    // The picture is what has to stay, also when the bar above it goes.
    const position = () => outputBox(cell).top + (area.querySelector(":scope > .ds-saved")?.offsetHeight ?? 0);
    const layout = () => `${Math.round(outputBox(cell).top + scroller.scrollTop)} ${scroller.scrollHeight}`;
    // The same layout at another offset: something else has scrolled, such as the table of contents.
    if (last?.layout === layout() && last.offset !== scroller.scrollTop) return control.abort();
    const drift = last ? position() - last.position : 0;
    if (Math.abs(drift) >= 1) scroller.scrollBy(0, drift);
    const isShown = (hasOutput(cell) && !cell.outputHidden) || cell.node.querySelector(".ds-saved"); // the bar has the progress
    if (last && isShown) scroller.scrollBy(0, distanceTo(notebook, outputBox(cell)));
    last = { position: position(), layout: layout(), offset: scroller.scrollTop };
  };
  if (!isInPage(cell)) notebook.scrollToItem(notebook.widgets.indexOf(cell)).catch(() => {});
  correct();
  await Promise.resolve(start()).catch(() => {});
  widgetsLoaded(area, control.signal).then(() => {
    area.style.removeProperty("--ds-room");
    setTimeout(() => control.abort(), !cell.isDisposed && hasOutput(cell) ? SETTLE_MS : 0);
  });
  return !control.signal.aborted && !cell.isDisposed;
}

/**
 * Keep a cell at the top of the pane until the learner does something, and call `onArrival` when it
 * is there. There is no deadline, because saved widgets above it may get their height at any time.
 */
export function holdAtTop(notebook, cell, onArrival) {
  const control = untilInterrupted(notebook);
  const scroller = scrollerOf(notebook);
  const distance = () => cell.node.getBoundingClientRect().top - scroller.getBoundingClientRect().top;
  const layout = () => `${Math.round(distance() + scroller.scrollTop)} ${scroller.scrollHeight}`;
  let last;
  const observer = new ResizeObserver(() => {
    if (cell.isDisposed) return control.abort();
    if (!isInPage(cell)) return;
    scroller.scrollBy(0, distance());
    if (!last) onArrival();
    last = { layout: layout(), offset: scroller.scrollTop };
  });
  for (const { node } of notebook.widgets) observer.observe(node);
  control.signal.addEventListener("abort", () => observer.disconnect());
  // A screen reader, for example, scrolls without a key or a pointer.
  const onScroll = () => last?.layout === layout() && last.offset !== scroller.scrollTop && control.abort();
  scroller.addEventListener("scroll", onScroll, { signal: control.signal });
  // Other modes add the cell by themselves, and would scroll to it even after the learner has moved on.
  if (notebook.notebookConfig.windowingMode === "full") notebook.scrollToItem(notebook.widgets.indexOf(cell), "start", 0).catch(() => {});
}

/** After Tab, show all of the focused player if it fits. The browser considers only the control. */
export function framePlayersOnTab(notebook) {
  const frame = () => {
    const control = document.activeElement;
    const player = control.closest(".ds-player");
    if (!notebook.node.contains(player)) return;
    const bar = player.closest(".jp-Cell").querySelector(".ds-saved"); // it sticks to the top of the pane
    const top = player.getBoundingClientRect().top - (bar?.offsetHeight ?? 0);
    const bottom = Math.max(...[player, control].map((node) => node.getBoundingClientRect().bottom)); // a menu may stick out
    if (bottom - top <= scrollerOf(notebook).clientHeight) showBox(notebook, { top, bottom });
  };
  notebook.node.addEventListener("keydown", ({ key }) => key === "Tab" && requestAnimationFrame(frame), true);
}
