// What Shift+Enter shows: the output of the cell that it runs, each stop, and each text.

import { hasSeveralSelected } from "./cells.js";
import { enterWidget, guideIn } from "./focus.js";
import { withoutScrollingAway } from "./internals.js";
import { MODIFIERS, followOutput, hasOutput, isFollowing, isInPage, scrollerOf, showBox, showCell } from "./scrolling.js";

const GLANCE_MS = 300; // text that flies by has not been on the screen
const SLACK = 12; // px of a cell's padding
const FAR = 0.25; // of the pane: after a longer scroll, the reader has to look at a player first
const HEADINGS = "h1, h2, h3, h4, h5, h6";
const PAGE = 0.8; // of the pane, so that the reader can find the last line again

export class Reader {
  #notebook;
  #folds;
  #seen = new WeakMap(); // a text cell's top and bottom
  #opening; // ends when the reader goes on, or the awaited widget is there
  #takesFocus = false; // whether that widget is to get the focus
  #left; // the cell whose widget the reader has just left with Escape

  constructor(notebook, folds) {
    this.#notebook = notebook;
    this.#folds = folds;
    let timer;
    const onScroll = () => {
      clearTimeout(timer);
      timer = setTimeout(() => notebook.isDisposed || isFollowing(notebook) || this.#noteWhatIsSeen(), GLANCE_MS);
    };
    notebook.node.addEventListener("scroll", onScroll, { capture: true, passive: true });
    for (const type of ["focusin", "pointerdown"]) notebook.node.addEventListener(type, () => (this.#left = undefined), true);
  }

  /** Whether the reader is waiting for an output. */
  get isOpening() {
    return this.#opening?.signal.aborted === false;
  }

  /** Run the selected cell through `execute`, which is Jupyter's command. */
  run(execute, advances, isShiftEnter) {
    const notebook = this.#notebook;
    const cell = notebook.activeCell;
    if (!cell || hasSeveralSelected(notebook)) return execute();
    const isReading = advances && isShiftEnter && notebook.mode !== "edit";
    if (isReading && cell === this.#left) return Promise.resolve(this.goOn(cell));
    if (cell.model.type === "markdown" && advances && cell.rendered && this.#showMoreOf(cell)) return Promise.resolve(true);
    const showNext = () => advances && showCell(notebook, notebook.activeCell);
    let done;
    const start = () => (done = withoutScrollingAway(notebook, execute));
    if (cell.model.type === "code") this.open(cell, start, isReading).then((hasWaited) => hasWaited && !hasOutput(cell) && showNext());
    else start().then(showNext, () => {});
    return done;
  }

  /** Keep the output of a cell in view while `start()` runs it, and then put the focus into its widget. */
  async open(cell, start, takesFocus = true) {
    const next = this.#after(cell);
    if (next) this.#seen.delete(next); // it is about the output that is still to come
    this.#opening?.abort();
    this.#takesFocus = takesFocus;
    const control = (this.#opening = new AbortController());
    const stop = ({ key }) => MODIFIERS.includes(key) || control.abort();
    for (const type of ["pointerdown", "keydown"]) addEventListener(type, stop, { capture: true, signal: control.signal });
    const hasWaited = await followOutput(this.#notebook, cell, start);
    if (takesFocus) enterWidget(this.#notebook, cell, control.signal).finally(() => control.abort());
    else control.abort();
    return hasWaited;
  }

  /** A cell has not run after all. Select it again, unless the reader has gone on. */
  stayAt(cell) {
    if (!this.isOpening) return;
    this.#opening.abort();
    this.#select(cell);
  }

  /** A prompt has taken the reader away from a cell. Go back, and follow its output until its run has `ended`. */
  async returnTo(cell, selected, ended) {
    this.#select(selected);
    await showCell(this.#notebook, cell);
    if (!cell.isDisposed) this.open(cell, () => ended, this.#takesFocus);
  }

  /** Give the focus back to a cell. Shift+Enter would otherwise run it, and enter its widget again. */
  leave(cell, wasInWidget) {
    cell.node.focus({ preventScroll: true });
    if (wasInWidget) this.#left = cell;
  }

  /** Show a result that is still folded because its question was skipped. Returns whether there was one. */
  showSkippedResult(cell) {
    const widget = cell.node.querySelector(".ds-kit[data-folded]");
    if (widget) this.open(cell, () => widget.dispatchEvent(new Event("dsviz:unfold")));
    return Boolean(widget);
  }

  /** Show the next stop of a cell's guided player. Returns whether there was one. */
  showNextStop(cell) {
    const guide = guideIn(document.fullscreenElement?.parentNode ?? cell.node);
    if (!guide) return false;
    const scroller = scrollerOf(this.#notebook);
    const before = scroller.scrollTop;
    if (!document.fullscreenElement) showBox(this.#notebook, guide.player.getBoundingClientRect());
    guide.next.focus({ preventScroll: true });
    if (Math.abs(scroller.scrollTop - before) < FAR * scroller.clientHeight) guide.next.click();
    return true;
  }

  /** Select the cell after this one, if there is one, and return it. */
  selectNext(cell) {
    const next = this.#after(cell);
    this.#select(next ?? cell);
    return next;
  }

  #select(cell) {
    const notebook = this.#notebook;
    notebook.deselectAll();
    notebook.activeCellIndex = notebook.widgets.indexOf(cell);
    notebook.mode = "command";
    cell.node.focus({ preventScroll: true });
  }

  /** Leave a cell without running it. */
  goOn(cell) {
    const next = this.selectNext(cell);
    if (next) showCell(this.#notebook, next);
  }

  #after(cell) {
    const { widgets } = this.#notebook;
    return widgets[widgets.indexOf(cell) + 1];
  }

  #noteWhatIsSeen() {
    const view = scrollerOf(this.#notebook).getBoundingClientRect();
    for (const cell of this.#notebook.widgets) {
      if (cell.model.type !== "markdown" || !isInPage(cell)) continue;
      const seen = this.#seen.get(cell) ?? {};
      if (this.#folds.isCovered(cell) && !seen.hasJumped) continue;
      const { top, bottom } = cell.node.getBoundingClientRect();
      seen.top ||= top >= view.top - SLACK && top + 4 * SLACK <= view.bottom;
      seen.bottom ||= bottom <= view.bottom + SLACK && bottom - 4 * SLACK >= view.top;
      if (top >= view.top - SLACK && bottom <= view.bottom + SLACK) seen.top = seen.bottom = true;
      this.#seen.set(cell, seen);
    }
  }

  /** Show a part of a text that has not been on the screen. Returns whether there was one. */
  #showMoreOf(cell) {
    const notebook = this.#notebook;
    if (cell.isHidden) return false; // under a collapsed heading
    const view = scrollerOf(notebook).getBoundingClientRect();
    const isInView = (node) => node.getBoundingClientRect().top >= view.top - SLACK && node.getBoundingClientRect().bottom <= view.bottom;
    // A reader who is at a heading, as after a jump from the table of contents, goes on from there.
    const isAtHeading = cell.node.getBoundingClientRect().top < view.top - SLACK && [...cell.node.querySelectorAll(HEADINGS)].some(isInView);
    if (isAtHeading && !this.#seen.get(cell)?.top) this.#seen.set(cell, { top: true, hasJumped: true });
    this.#noteWhatIsSeen();
    const seen = this.#seen.get(cell) ?? {};
    if (this.#folds.isCovered(cell) && (!seen.hasJumped || isInView(cell.node.querySelector(".ds-cover") ?? cell.node))) this.#folds.open(cell);
    else if (seen.top && seen.bottom) return false;
    const { bottom } = cell.node.getBoundingClientRect();
    const top = Math.max(view.top + PAGE * view.height, cell.node.getBoundingClientRect().top);
    if (seen.top && bottom > view.bottom) showBox(notebook, { top, bottom });
    else if (seen.top) showBox(notebook, { top: bottom - 4 * SLACK, bottom });
    else showCell(notebook, cell);
    this.#seen.set(cell, { ...seen, top: true });
    return true;
  }
}
