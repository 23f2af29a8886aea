// The line above a saved view, with the button that makes it live.

import { resume } from "./resume.js";

const REASONS = {
  new: ["Not run yet.", "Continue makes this live, by running this cell and the cells that it needs."],
  saved: ["Saved view.", "Continue makes it live, by running this cell and the cells that it needs."],
  player: ["Saved view.", "Continue runs this cell and the cells that it needs. The player starts afresh, without your faults or settings."],
  undefined: ["A cell above may not have run yet.", "Continue runs the cells that this one needs, and then this one."],
};
const SETTLE_MS = 2000; // widgets take their height some time after their cell has run

const element = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** Keep an output where it is on the screen until `work` is done, or the learner scrolls away. */
function holdInPlace(cell, bar, work) {
  const scroller = cell.node.closest(".jp-WindowedPanel-outer");
  const area = cell.outputArea.node;
  const hold = new AbortController();
  const position = () => area.getBoundingClientRect().top + bar.offsetHeight;
  const top = position();
  area.style.minHeight = `${area.offsetHeight}px`;
  for (const type of ["wheel", "pointerdown", "keydown"]) addEventListener(type, () => hold.abort(), { capture: true, signal: hold.signal });
  const correct = () => {
    if (hold.signal.aborted) return;
    const drift = area.offsetParent ? position() - top : 0;
    if (Math.abs(drift) >= 1) scroller?.scrollBy(0, drift);
    requestAnimationFrame(correct);
  };
  correct();
  work.then((problem) => {
    setTimeout(() => {
      hold.abort();
      area.style.minHeight = "";
    }, problem ? 0 : SETTLE_MS);
  });
}

/** Return a function that puts what the learner has typed or chosen into the next widget. */
function rememberFields(area) {
  const isAnswer = ({ type, checked, value }) => (type === "radio" ? checked : ["text", "number", "textarea"].includes(type) && value);
  const fields = [...area.querySelectorAll(".ds-kit [data-key][data-edited]")].filter(isAnswer);
  return function refill(tries = 100) {
    if (!fields.length || !tries) return;
    if (!area.querySelector(".ds-kit")) return void setTimeout(refill, 100, tries - 1);
    for (const { dataset, value, checked } of fields) {
      const field = area.querySelector(`[data-key="${CSS.escape(dataset.key)}"]`);
      if (!field) continue;
      Object.assign(field, { value, checked });
      for (const type of ["input", "change"]) field.dispatchEvent(new Event(type));
    }
  };
}

export class ContinueBar {
  #app;
  #panel;
  #cell;
  #reason;
  #isRunning = false;
  #node = element("div", { className: "ds-saved", tabIndex: -1 });
  #text = element("span", { role: "status" });
  #button = element("button", { type: "button", textContent: "Continue", onclick: () => this.#run() });

  constructor(app, panel, cell) {
    this.#app = app;
    this.#panel = panel;
    this.#cell = cell;
    this.#node.dataset.lmSuppressShortcuts = "true"; // or Enter would edit the cell
    this.#node.append(this.#button, this.#text);
    cell.outputArea.node.addEventListener("input", ({ target }) => (target.dataset.edited = ""));
    cell.outputArea.node.addEventListener("dsviz:offline", (event) => {
      if (!this.#reason) return;
      event.preventDefault();
      if (!this.#isRunning) this.#say("Click Continue first.", "A saved view cannot respond to that.", true);
    });
  }

  /** Show the bar for one of the `REASONS`, or hide it. */
  show(reason) {
    if (reason === this.#reason) return;
    this.#reason = reason;
    if (!this.#isRunning) this.#draw();
  }

  #draw() {
    if (!this.#reason) return this.#node.remove();
    this.#say(...REASONS[this.#reason]);
    // Last in the DOM, because the output area inserts its children by position.
    this.#cell.outputArea.node.append(this.#node);
  }

  #say(headline, text, isUrgent = false) {
    this.#text.replaceChildren(element("b", { textContent: headline }), ` ${text} `);
    this.#node.toggleAttribute("data-urgent", isUrgent);
  }

  async #run() {
    if (this.#isRunning) return;
    this.#isRunning = this.#button.disabled = true;
    this.#node.focus({ preventScroll: true }); // so that Shift+Enter cannot overtake the cells
    const refill = rememberFields(this.#cell.outputArea.node);
    this.#say("Waiting for Python…", "");
    const work = resume(this.#app, this.#panel, this.#cell, (number, total) => this.#say(`Running cell ${number} of ${total}…`, ""));
    holdInPlace(this.#cell, this.#node, work);
    const problem = await work;
    this.#isRunning = this.#button.disabled = false;
    if (this.#cell.isDisposed) return;
    if (document.activeElement === this.#node) this.#cell.node.focus({ preventScroll: true });
    this.#draw();
    if (!problem) return refill();
    this.#say(problem.headline, problem.text, true);
    if (!problem.cell) return;
    const onclick = () => this.#goTo(problem.cell);
    this.#text.append(element("button", { type: "button", textContent: "Show that cell", onclick }));
    if (problem.failed) setTimeout(onclick);
  }

  #goTo(cell) {
    const notebook = this.#panel.content;
    if (cell.isDisposed) return;
    cell.inputHidden = false;
    notebook.activeCellIndex = notebook.widgets.indexOf(cell);
    notebook.scrollToItem(notebook.activeCellIndex, "end");
  }
}
